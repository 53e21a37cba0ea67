import { ByteReader, decodeUtf8, encodeUtf8 } from "@coterie/core";
import { decodeRingRecord, encodeRingRecord } from "@coterie/hash-ring/internal";
import { expect, test } from "vitest";
import { merge, mint, type Opened, put, restart, ringOf, start } from "../../test/fixture.ts";
import { markAllRecovering } from "../offline-store.ts";
import { encodeRowKey, parseRowKey } from "../row-format/row-key.ts";

const FEED = { name: "carts", generation: 0, n: 3, keepMs: 100_000, firstEpoch: 1 };
const at = (key: string, bucket = "carts", generation = 0) => ({
  rowKey: encodeRowKey(bucket, encodeUtf8(key), generation),
});
const ring = (epoch: number, feeds = [FEED]) =>
  encodeRingRecord({ ...decodeRingRecord(ringOf(epoch, ["a", "b", "c"])), featureLevel: 3, feeds });
const stored = ({ store }: Opened) =>
  store.snapshot().spaces.journal!.range(new Uint8Array(), undefined, 10_000);

function begin(): Opened {
  const opened = start({ ring: ring(1) });
  maintain(opened, 1);
  return opened;
}

function maintain({ engine }: Opened, ticks: number): void {
  for (let i = 0; i < ticks; i++) {
    engine.stage({ type: "maintainJournals", tick: true });
    engine.commit();
  }
}

function read({ engine }: Opened, from = { journal: 0, position: 0 }) {
  const cursor = { journals: [from.journal], positions: [from.position], cursorEpoch: 1 };
  const page = engine.ask("journal", {
    epoch: engine.epoch,
    feed: 1,
    limit: 1e6,
    bytesMax: 1e9,
    ...cursor,
  });
  engine.commit();
  if (page.type === "refused") throw new Error(page.detail);
  const keys: string[] = [];
  let position = page.after;
  for (const { first, rows } of page.runs) {
    position = first - 1;
    for (const reader = new ByteReader(rows); reader.remaining > 0; position++) {
      keys.push(decodeUtf8(parseRowKey(reader.block()).key));
    }
  }
  return { ...page, keys, position };
}

test("only committed changes of the feed's own bucket are entered", () => {
  const shard = begin();
  const { versions } = put(shard.engine, "v", at("a"));
  merge(shard.engine, versions, at("a").rowKey);
  put(shard.engine, "v", at("b", "users"));
  put(shard.engine, "v", at("c", "carts", 1));
  shard.store.failNextCommit("full");
  put(shard.engine, "v", at("d"));
  put(shard.engine, "v", at("e"));
  expect(read(shard)).toMatchObject({ keys: ["a", "e"], gap: "", more: false });
});

test("positions that a power cut has taken are not used again", () => {
  let shard = begin();
  let cursor = read(shard);
  for (const key of ["a", "b", "c"]) {
    const synced = shard.store.snapshot();
    put(shard.engine, "v", at(key));
    cursor = read(shard, cursor);
    expect(cursor).toMatchObject({ keys: [key], gap: "" });
    shard.store.crash();
    shard.store.restore(synced);
    shard = restart(shard);
  }
});

test.each([
  [1, "damaged"],
  [2, "lost"],
  [3, "damaged"],
  [3, "lost"],
])("if block %i of three is %s, the journal begins anew with all keys", (block, how) => {
  const shard = begin();
  for (const key of ["a", "b", "c"]) put(shard.engine, "v", at(key));
  const cursor = read(shard);
  const { key } = stored(shard)[block]!;
  shard.store.flipBit("journal", key, 100);
  const transaction = shard.store.begin();
  if (how === "lost") transaction.delete("journal", key);
  transaction.commit();
  expect(() => read(shard)).toThrow("its journal is damaged");
  maintain(shard, 1);
  const anew = read(shard, cursor);
  expect(anew.journal).not.toBe(cursor.journal);
  expect([anew.keys.toSorted(), anew.gap]).toEqual([["a", "b", "c"], ""]);
});

test("a position beyond the end is a gap", () => {
  const shard = begin();
  expect(read(shard, { ...read(shard), position: 1 }).gap).toContain("set back");
});

test("a journal with a damaged head begins anew, and is no witness of that epoch", () => {
  const first = begin();
  put(first.engine, "v", at("a"));
  const cursor = read(first);
  first.store.flipBit("journal", stored(first)[0]!.key, 70);
  first.engine.close();
  const shard = restart(first);
  shard.engine.stage({ type: "installRing", self: "a", record: ring(2) });
  maintain(shard, 1);
  expect(read(shard, cursor)).toMatchObject({ keys: ["a"], witnessed: [] });
});

test("the running time of several starts adds up until an entry is trimmed", () => {
  const first = begin();
  put(first.engine, "v", at("a"));
  maintain(first, 60);
  first.engine.close();
  const shard = restart(first);
  maintain(shard, 40);
  expect(read(shard).keys).toEqual(["a"]);
  expect(shard.engine.stats().journals?.ageMs).toBe(99_000);
  maintain(shard, 1);
  expect(read(shard).gap).toContain("older");
  expect(shard.engine.stats().journals?.bytes).toBe(0);
});

test("a refill takes bounded steps, and goes on after a restart", () => {
  const first = begin();
  for (let key = 0; key < 1_200; key++) mint(first.engine, "v", at(`k${key}`));
  first.engine.commit();
  first.engine.close();
  markAllRecovering(first.store.reopen());
  const second = restart(first);
  maintain(second, 1);
  expect(read(second).more).toBe(true);
  expect(read(second).keys.length).toBeLessThan(600);
  second.engine.close();
  const third = restart(second);
  maintain(third, 2);
  expect(read(third)).toMatchObject({ more: false, keys: { length: 1_200 } });
});

test("the journal of a disabled feed is deleted, also after a restart", () => {
  const first = begin();
  put(first.engine, "v", at("a"));
  first.engine.stage({ type: "installRing", self: "a", record: ring(2, []) });
  first.engine.commit();
  first.engine.close();
  const shard = restart(first);
  maintain(shard, 2);
  expect([stored(shard), shard.engine.stats().journals]).toEqual([[], undefined]);
});
