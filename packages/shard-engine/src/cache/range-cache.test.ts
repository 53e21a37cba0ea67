import { COUNTERS } from "@coterie/caspaxos";
import { VirtualTime } from "@coterie/core/testing";
import { FIRST_KEY } from "@coterie/versions";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { mintOf, ringOf, start } from "../../test/fixture.ts";
import type { MintCommand, WriteCommand } from "../commands/shard-commands.ts";
import { promisedWrite } from "../commands/shard-listeners.ts";
import type { AnswerTo, QuestionOf } from "../commands/shard-questions.ts";
import { LocalMailbox } from "../local/local-mailbox.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import { CommittedRowCache } from "./committed-row-cache.ts";

type Kind = "range" | "linearizableRange";
type Question = Partial<QuestionOf<"range">>;

const NO_BOUND = new Uint8Array(0);
const TOMBSTONE = { tombstone: true, encoding: "bytes", value: new Uint8Array(0) } as const;
const rowOf = (key: Uint8Array): Uint8Array => encodeRowKey("cached", key, 0, Uint8Array.of(7));
/** Each odd key is the first one after the key before it. */
const keyOf = (at: number): Uint8Array =>
  at % 2 === 0 ? Uint8Array.of(at) : Uint8Array.of(at - 1, 0);
const putOf = (at: number, fields: Partial<MintCommand> = {}): MintCommand =>
  mintOf("x", { mode: "lww", rowKey: rowOf(keyOf(at)), ...fields });

function open(keys: readonly number[], rangeBytesMax = 1 << 20) {
  const time = new VirtualTime();
  const { engine } = start({ time, ring: ringOf(1, ["a", "b", "c"], 2) });
  for (const at of keys) engine.stage(putOf(at));
  engine.commit();
  const shard = new LocalMailbox(engine, { timers: time, commitMs: () => 10 });
  const asked = vi.spyOn(shard, "ask");
  const cache = new CommittedRowCache(shard, { bytesMax: 1 << 12, rangeBytesMax });
  const write = async (command: WriteCommand): Promise<void> => {
    promisedWrite(cache, command);
    await time.run(20);
  };
  /** Expects the answer of the shard, and resolves to whether the cache had it. */
  const isCached = async (fields: Question = {}, kind: Kind = "range"): Promise<boolean> => {
    const question = {
      ...{ n: fields.bucket?.n ?? 3, withStates: !fields.causalityOnly },
      ...{ epoch: 1, rowKey: rowOf(FIRST_KEY), bucket: { n: 3 }, nowMs: time.nowMs(), limit: 100 },
      ...{ from: NO_BOUND, to: NO_BOUND, reverse: false, causalityOnly: false, asFallback: false },
      ...fields,
    };
    asked.mockClear();
    const answer = cache.ask(kind, question);
    await time.run(1);
    expect(shown(await answer)).toEqual(shown(engine.ask(kind, question)));
    engine.commit();
    return asked.mock.calls.length === 0;
  };
  return { time, write, isCached };
}

function shown(answer: AnswerTo<Kind>): string {
  return JSON.stringify(Object.entries({ ...answer, lasting: undefined }).sort());
}

test("a page is cut out of earlier pages with other bounds", async () => {
  const { isCached } = open([0, 1, 2, 3, 4, 5, 6, 7]);
  await isCached({ limit: 4 });
  expect(await isCached({ limit: 4 })).toBe(true);
  expect(await isCached({ from: keyOf(2), limit: 4 })).toBe(false);
  expect(await isCached({ from: keyOf(1), to: keyOf(5) })).toBe(true);
});

test("a write removes only the pages around its key", async () => {
  const { write, isCached } = open([0, 2, 4, 6, 8]);
  const [low, high] = [{ to: keyOf(3) }, { from: keyOf(5) }];
  for (const question of [low, high]) await isCached(question);
  await write(putOf(7));
  expect([await isCached(low), await isCached(high)]).toEqual([true, false]);
});

test.each<[string, WriteCommand]>([
  ["a new ring", { type: "installRing", self: "a", record: ringOf(2, ["a", "b", "c"], 2) }],
  ["a recovery", { type: "setRecovering", partition: "all", recovering: true }],
])("after %s, the shard answers", async (_, command) => {
  const { write, isCached } = open([0]);
  await isCached();
  await write(command);
  expect([await isCached(), await isCached()]).toEqual([false, false]);
});

test("hints and another N are not answered with the cached rows", async () => {
  const { isCached } = open([0]);
  await isCached();
  expect(await isCached({ asFallback: true })).toBe(false);
  expect(await isCached({ bucket: { n: 1 } })).toBe(false);
});

test("the cache begins anew when its memory is used up", async () => {
  const { isCached } = open([0, 2, 4, 6], 1_000);
  const [low, high] = [{ to: keyOf(3) }, { from: keyOf(3) }];
  for (const question of [low, high]) await isCached(question);
  expect([await isCached(high), await isCached(low)]).toEqual([true, false]);
});

test("the cache answers as the shard does, whatever is read and written", async () => {
  const key = fc.nat(15);
  const bound = fc.option(key.map(keyOf), { nil: NO_BOUND, freq: 3 });
  const read = fc.record({ from: bound, to: bound, limit: fc.integer({ min: 1, max: 6 }) });
  const act = fc.constantFrom("put", "put", "delete", "expire");
  const step = fc.oneof(
    { weight: 12, arbitrary: fc.record({ read, isOtherKind: fc.nat(5).map((n) => n === 5) }) },
    { weight: 2, arbitrary: fc.record({ key, act }) },
    { weight: 1, arbitrary: fc.record({ waitMs: fc.constant(40_000) }) },
  );
  const steps = fc.array(step, { minLength: 40, maxLength: 60 });
  let hits = 0;
  await fc.assert(
    fc.property(
      fc.array(key, { size: "medium" }),
      fc.boolean(),
      steps,
      async (keys, reverse, all) => {
        const { time, write, isCached } = open(keys);
        for (const each of all) {
          if ("waitMs" in each) await time.run(each.waitMs);
          else if ("read" in each)
            hits += Number(
              await isCached({ ...each.read, reverse, causalityOnly: each.isOtherKind }),
            );
          else {
            const expiresAtMs = each.act === "expire" ? time.nowMs() + 70_000 : undefined;
            await write(putOf(each.key, each.act === "delete" ? TOMBSTONE : { expiresAtMs }));
          }
        }
      },
    ),
    { seed: 74, numRuns: 50, endOnFailure: true },
  );
  expect(hits).toBeGreaterThan(250);
});

test("the cache lists linearizable keys as the shard does, whatever is promised and accepted", async () => {
  const key = fc.nat(15);
  const bound = fc.option(key.map(keyOf), { nil: NO_BOUND, freq: 3 });
  const read = fc.record({ from: bound, to: bound, limit: fc.integer({ min: 1, max: 6 }) });
  const act = fc.constantFrom("prepare", "copy", "copy", "accept", "accept", "accept", "delete");
  const vote = fc.record({ key, act });
  const step = fc.oneof(
    { weight: 6, arbitrary: fc.record({ read, other: fc.nat(7) }) },
    { weight: 1, arbitrary: vote },
  );
  const votes = fc.array(vote, { minLength: 8 });
  const steps = fc.array(step, { minLength: 40, maxLength: 60 });
  let hits = 0;
  await fc.assert(
    fc.property(votes, fc.boolean(), steps, async (first, reverse, later) => {
      const { write, isCached } = open([0, 5]);
      for (const [at, each] of [...first, ...later].entries()) {
        if ("read" in each) {
          const question = { ...each.read, reverse, causalityOnly: each.other === 6 };
          const kind = each.other === 7 ? "range" : "linearizableRange";
          hits += Number((await isCached(question, kind)) && kind !== "range");
          continue;
        }
        // A copy has a ballot of an earlier epoch, so that a later promise changes the list.
        const ballot = { counter: (each.act === "copy" ? 0 : COUNTERS) + at + 1, proposer: "p" };
        const state = Uint8Array.of(1, 0, 0, 0, at, each.act === "delete" ? 3 : 0);
        const step = each.act === "delete" ? "accept" : each.act;
        const rowKey = rowOf(keyOf(each.key));
        await write({ type: "linearizable", step, epoch: 1, rowKey, n: 3, ballot, state });
      }
    }),
    { seed: 75, numRuns: 50, endOnFailure: true },
  );
  expect(hits).toBeGreaterThan(100);
});
