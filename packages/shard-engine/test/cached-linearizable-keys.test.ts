import { COUNTERS } from "@coterie/caspaxos";
import { VirtualTime } from "@coterie/core/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { CommittedRowCache } from "../src/cache/committed-row-cache.ts";
import type {
  ReadLinearizableCommand,
  WriteLinearizableCommand,
} from "../src/commands/linearizable-commands.ts";
import type { WriteCommand } from "../src/commands/shard-commands.ts";
import { promisedWrite } from "../src/commands/shard-listeners.ts";
import { LocalMailbox } from "../src/local/local-mailbox.ts";
import { promisedKey, promisedRow } from "../src/local/promised-reads.ts";
import { encodeRowKey } from "../src/row-format/row-key.ts";
import { mintOf, ringOf, start } from "./fixture.ts";

const ROWS = [0, 1, 2].map((key) => encodeRowKey("accounts", Uint8Array.of(key)));

function open() {
  const time = new VirtualTime();
  const { engine, store } = start({ time, ring: ringOf(1, ["a", "b", "c"], 2) });
  const shard = new LocalMailbox(engine, { timers: time, commitMs: () => 10 });
  const cache = new CommittedRowCache(shard, { bytesMax: 4_000 });
  const write = async (command: WriteCommand) => {
    const { committed } = promisedWrite(cache, command);
    await time.run(20);
    return committed;
  };
  const vote = (step: WriteLinearizableCommand["step"], counter: number, fields = {}) => {
    const ballot = { counter: engine.epoch * COUNTERS + counter, proposer: "p" };
    const state = step === "accept" || step === "copy" ? Uint8Array.of(counter) : new Uint8Array();
    const place = { epoch: engine.epoch, rowKey: ROWS[0]!, n: 3 };
    return write({ type: "linearizable", step, ...place, ballot, state, ...fields });
  };
  /** What the cache says, and what the shard says. Asked in one turn. */
  const read = async (fields: Partial<ReadLinearizableCommand> = {}) => {
    const asked = {
      epoch: engine.epoch,
      rowKey: ROWS[0]!,
      n: 3,
      want: "state",
      ...fields,
    } as const;
    const both = Promise.all([promisedKey(cache, asked), promisedKey(shard, asked)]);
    await time.run(20);
    return both;
  };
  return { engine, store, cache, write, vote, read };
}

test("a key that was read is known, and stays so while it changes", async () => {
  const { cache, vote, read } = open();
  await vote("accept", 1);
  for (const want of ["state", "ballot"] as const) await read({ want });
  const { hits } = cache;
  await vote("accept", 2);
  for (const want of ["state", "ballot"] as const) {
    const [cached, real] = await read({ want });
    expect(cached).toEqual(real);
    expect(cached).toMatchObject({ accepted: { ballot: { counter: COUNTERS + 2 } } });
  }
  expect(cache.hits).toBe(hits + 2);
});

test("a replica that recovers tells nothing, whatever it accepts meanwhile", async () => {
  const { engine, write, vote, read } = open();
  await vote("accept", 1);
  await read();
  await write({ type: "setRecovering", partition: "all", recovering: true });
  await write({ type: "setRecoveryEpoch", epoch: 2, mark: engine.stats().recoveryMark });
  await write({ type: "installRing", self: "a", record: ringOf(2, ["a", "b", "c"], 2) });
  expect(await vote("accept", 1)).toEqual({ type: "committed" });
  expect((await read())[0]).toMatchObject({ type: "refused", reason: "recovering" });
});

test("no read of an ordinary row finds a linearizable key", async () => {
  const { cache, vote, read } = open();
  await vote("accept", 1);
  await read();
  const bucket = { n: 3, mode: "siblings" } as const;
  const row = promisedRow(cache, { epoch: 1, rowKey: ROWS[0]!, bucket, want: "versions" });
  await read();
  expect(await row).toMatchObject({ type: "row", versions: undefined });
});

test("the cache always says what the shard says", async () => {
  const act = fc.record({
    kind: fc.constantFrom(
      ...(["accept", "accept", "accept", "prepare", "copy", "drop"] as const),
      ...(["fail", "recover", "recovered", "ring", "clear", "damageRow"] as const),
    ),
    want: fc.constantFrom("state", "ballot"),
    row: fc.nat(ROWS.length - 1),
  });
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 30 }), async (acts) => {
      const { engine, store, write, vote, read } = open();
      for (const [index, { kind, row, want }] of acts.entries()) {
        const { epoch } = engine;
        const at = { rowKey: ROWS[row]! };
        if (kind === "fail") store.failNextCommit("io");
        else if (kind === "recover" || kind === "recovered") {
          await write({ type: "setRecovering", partition: "all", recovering: kind === "recover" });
        } else if (kind === "ring") {
          await write({
            type: "installRing",
            self: "a",
            record: ringOf(epoch + 1, ["a", "b", "c"], 2),
          });
        } else if (kind === "clear") {
          const which = (["damaged", "leftover"] as const)[row % 2]!;
          await write({ type: "clearLinearizableKeys", epoch, partition: row % 2, which });
        } else if (kind === "damageRow") {
          const ordinary = { rowKey: encodeRowKey("notes", Uint8Array.of(row)), epoch };
          const { type } = await write(mintOf("v", ordinary));
          if (type === "committed") store.flipBit("rows", ordinary.rowKey, 99);
          await write(mintOf("w", ordinary));
        } else
          await vote(kind, index + 1, { ...at, ...(kind === "drop" && { agreedIn: epoch - 1 }) });
        const [cached, real] = await read({ ...at, want });
        expect(cached).toEqual(real);
      }
    }),
    { numRuns: 200 },
  );
});
