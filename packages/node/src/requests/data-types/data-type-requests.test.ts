import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { encodeRowKey } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { encodeContextToken } from "@coterie/versions";
import {
  ChangeSchema,
  create,
  type UpdateRequest,
  UpdateRequestSchema,
  UpdateResponseSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { defaultBucket } from "../../cluster/buckets/bucket-definition.ts";
import { DataTypeRequests, type DataTypeRequestsParts } from "./data-type-requests.ts";
import { Tallies } from "./tallies.ts";

/** What a client is told whose element has this many entries. All were minted by one node, one after the other. */
function contextOf(entries: number): Uint8Array {
  let context = IntervalClock.EMPTY;
  for (let counter = 1; counter <= entries; counter++) {
    context = context.add({ actor: "0".repeat(16), counter });
  }
  const timestamp = { wallMs: 1, logical: 0 };
  return encodeContextToken({ context, timestamp, follows: [] }, { high: 0, low: 0 });
}

test("the many entries of an element that is added again and again without a context are joined", async () => {
  const random = new SeededRandom(1);
  const sent: UpdateRequest[] = [];
  let entries = 7;
  const time = new VirtualTime();
  const requests = new DataTypeRequests({
    clock: time,
    random,
    clockCheck: {
      startOfTtl: () => 0,
      likeliestMs: 0,
      get agreedMs() {
        return time.nowMs();
      },
    },
    increments: new Tallies(time, time, random),
    removalFinder: { find: () => Promise.reject(new Error("nothing is removed")) },
    router: {
      route: async ({ message: request }) => {
        sent.push(request as UpdateRequest);
        return create(UpdateResponseSchema, { context: contextOf(entries + sent.length) });
      },
    } as DataTypeRequestsParts["router"],
  });
  const bucket = { ...defaultBucket("tags", 3), mode: "types" } as const;
  const target = {
    bucket,
    rowKey: encodeRowKey("tags", Uint8Array.of(1)),
    deadlineMs: 10_000,
    era: undefined,
  };
  const value = Uint8Array.of(0x31);
  const add = create(ChangeSchema, { act: { case: "add", value } });
  const name = create(ChangeSchema, { path: ["name"], act: { case: "set", value } });
  const update = (changes: (typeof add)[], context: Uint8Array = new Uint8Array()) =>
    requests.update(create(UpdateRequestSchema, { changes, context }), target);

  await update([add]);
  expect(sent).toHaveLength(1);
  entries = 20;
  await update([add], contextOf(1));
  expect(sent).toHaveLength(2);
  await update([name]);
  expect(sent).toHaveLength(3);
  const answer = await update([add, name]);
  expect(sent).toHaveLength(5);
  // With it the client can remove what stands for its own entry now.
  expect(answer).toMatchObject({ context: contextOf(25) });
  // A register is not written again, because somebody else may have written it meanwhile.
  expect(sent[4]).toMatchObject({
    changes: [{ act: add.act }],
    context: contextOf(24),
    retry: false,
  });
  expect(sent[4]!.changes[0]!.untilMs).toBe(time.nowMs() + 150);
  expect(sent[4]!.operationId).not.toEqual(sent[3]!.operationId);
});

test("entries are joined neither after a slow write nor in a request that also removes something", async () => {
  const random = new SeededRandom(1);
  const sent: UpdateRequest[] = [];
  const time = new VirtualTime();
  let tookMs = 0;
  const requests = new DataTypeRequests({
    clock: time,
    random,
    clockCheck: {
      startOfTtl: () => 0,
      likeliestMs: 0,
      get agreedMs() {
        return time.nowMs();
      },
    },
    increments: new Tallies(time, time, random),
    removalFinder: {
      find: async ({ changes }) => create(UpdateResponseSchema, { changes }),
    },
    router: {
      route: async ({ message: request, ...target }) => {
        time.advance(tookMs);
        sent.push(request as UpdateRequest);
        expect(target.deadlineMs).toBeGreaterThan(time.monotonicMs());
        return create(UpdateResponseSchema, { context: contextOf(50) });
      },
    } as DataTypeRequestsParts["router"],
  });
  const bucket = { ...defaultBucket("tags", 3), mode: "types" } as const;
  const rowKey = encodeRowKey("tags", Uint8Array.of(1));
  const target = { bucket, rowKey, deadlineMs: 10_000, era: undefined };
  const add = create(ChangeSchema, { act: { case: "add", value: Uint8Array.of(0x31) } });
  const remove = create(ChangeSchema, { act: { case: "remove", value: Uint8Array.of(0x31) } });
  const countOf = async (changes: (typeof add)[]): Promise<number> => {
    sent.length = 0;
    await requests.update(create(UpdateRequestSchema, { changes }), target);
    return sent.length;
  };
  expect(await countOf([add])).toBe(2);
  expect(await countOf([add, remove])).toBe(1);
  const request = { changes: [add], begunAtMs: time.nowMs() - 150 };
  sent.length = 0;
  await requests.update(create(UpdateRequestSchema, request), target);
  await requests.update(create(UpdateRequestSchema, { changes: [add], retry: true }), target);
  expect(sent).toHaveLength(2);
  tookMs = 150;
  // The client may have asked another node meanwhile, and may have removed the element there.
  expect(await countOf([add])).toBe(1);
});
