import { encodeUtf8 } from "@coterie/core";
import { expect, test } from "vitest";
import { mint, mintOf, put, restart, ringOf, start } from "../../test/fixture.ts";
import type { BucketCounts } from "../commands/shard-questions.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";

function at(key: number, bucket = "carts", generation = 0) {
  return { rowKey: encodeRowKey(bucket, encodeUtf8(`k${key}`), generation), mode: "lww" } as const;
}

function counted(engine: ShardEngine): BucketCounts {
  const answer = engine.ask("bucketCounts", undefined);
  engine.commit();
  if (answer.type === "refused") throw new Error(answer.detail);
  return answer;
}

/** Returns how many of the keys belong to this node. */
function fill(engine: ShardEngine, from: number, to: number): number {
  let stored = 0;
  for (let key = from; key < to; key++) {
    if (engine.stage(mintOf("milk", at(key))).type === "minted") stored++;
  }
  engine.commit();
  return stored;
}

test("each generation of each bucket has its own count, in which a deleted key is a tombstone", () => {
  const { engine } = start();
  fill(engine, 0, 3);
  put(engine, "", { ...at(0), tombstone: true });
  put(engine, "x".repeat(5_000), at(0, "carts", 2));
  put(engine, "x".repeat(1_000), at(0, "carts", 2));
  put(engine, "ada", at(0, "users"));
  expect(counted(engine).counts).toMatchObject([
    { bucket: "carts", generation: 0, keys: 2, tombstones: 1 },
    { bucket: "carts", generation: 2, keys: 1, bytes: expect.closeTo(1_080, -2) },
    { bucket: "users", keys: 1, tombstones: 0 },
  ]);
});

test("a clean restart keeps the counts, without the batch that was rolled back", () => {
  const first = start();
  fill(first.engine, 0, 3_000);
  const before = counted(first.engine);
  mint(first.engine, "eggs", at(-1));
  first.engine.close();
  expect(counted(restart(first).engine)).toEqual({ ...before, estimated: false });
});

test("after a run that stored no counts, they are estimated, and become exact while writes go on", () => {
  const first = start({ ring: ringOf(1, ["a", "b", "c", "d", "e"]) });
  let keys = fill(first.engine, 0, 100);
  first.engine.close();
  const second = restart(first);
  keys += fill(second.engine, 100, 10_000);
  second.store.close();
  const { engine } = restart(second);
  const { estimated, counts } = counted(engine);
  expect(estimated).toBe(true);
  expect(counts[0]!.keys / keys).toBeCloseTo(1, 1);
  for (let key = 10_000; key < 10_600; key += 10) {
    keys += fill(engine, key, key + 10);
    engine.scrub(256);
  }
  expect(counted(engine)).toMatchObject({ estimated: false, counts: [{ keys }] });
});

test("old counts are not used again, however many runs have stored none", () => {
  let opened = start();
  fill(opened.engine, 0, 1);
  opened.engine.close();
  for (let keys = 1; keys < 70; keys++) {
    opened = restart(opened);
    expect(counted(opened.engine).counts).toMatchObject([{ keys }]);
    fill(opened.engine, keys, keys + 1);
    opened.store.close();
  }
});

test("the keys of a group are no sample of their bucket, so an estimate does not multiply them", () => {
  const first = start();
  for (let key = 0; key < 5_000; key++) {
    const rowKey = encodeRowKey("carts", encodeUtf8(`k${key}`), 0, encodeUtf8("room"));
    first.engine.stage(mintOf("milk", { rowKey, mode: "lww" }));
  }
  first.engine.commit();
  first.store.close();
  const { engine } = restart(first);
  const estimates = Array.from({ length: 8 }, () => counted(engine));
  expect(estimates[0]!.estimated).toBe(true);
  expect(Math.max(...estimates.map(({ counts }) => counts[0]!.keys))).toBe(5_000);
});

test("a key that is written over its damaged row counts once", () => {
  const { engine, store } = start();
  fill(engine, 0, 3);
  const transaction = store.begin();
  transaction.put("rows", at(1).rowKey, new Uint8Array(40));
  transaction.commit();
  put(engine, "eggs", at(1));
  expect(counted(engine).counts).toMatchObject([{ keys: 3 }]);
});

test("the size of linearizable keys is known, after a crash too, without a question for the counts", () => {
  const first = start();
  const ballot = { counter: 2 ** 40, proposer: "p" };
  const accept = { type: "linearizable", step: "accept", epoch: 1, n: 3, ballot } as const;
  for (const key of [1, 2, 3])
    first.engine.stage({
      ...accept,
      rowKey: at(key, "accounts").rowKey,
      state: new Uint8Array(10_000),
    });
  first.engine.commit();
  const { linearizableBytes } = first.engine.stats();
  expect(linearizableBytes).toBeCloseTo(30_000, -3);
  first.store.close();
  const { engine } = restart(first);
  for (let step = 0; step < 100; step++) engine.scrub(256);
  expect(engine.stats().linearizableBytes).toBe(linearizableBytes);
});
