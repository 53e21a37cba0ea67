import { join } from "node:path";
import type { OrderedTransaction } from "@coterie/shard-engine";
import { type Gap, LostKeys } from "@coterie/shard-engine";
import { orderedStoreContract } from "@coterie/shard-engine/testing";
import Database from "better-sqlite3";
import { describe, expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../test/temporary-directory.ts";
import { SqliteStore } from "../sqlite-store.ts";

const directory = temporaryDirectory();
let files = 0;
const open = (file = join(directory, `${files++}.sqlite`)) =>
  SqliteStore.open(file, { durability: "normal" });
const bytes = (text: string) => Buffer.from(text);
const KEYS = Array.from({ length: 2_000 }, (_, i) => `key ${1_000 + i}`);

orderedStoreContract({ describe, test, expect }, "SqliteStore with links", () => {
  const store = open();
  store.upgradeLayout(5);
  const reopen = () => {
    store.close();
    return open(store.file);
  };
  return { store, reopen };
});

function write(store: SqliteStore, work: (transaction: OrderedTransaction) => void): void {
  const transaction = store.begin();
  work(transaction);
  transaction.commit();
  store.drainLog();
}

/** A store that was converted from the first format, and has then lost this key without a trace. */
function without(key: string): SqliteStore {
  const before = open();
  write(before, (transaction) => {
    for (const each of KEYS) transaction.put("rows", bytes(each), bytes("value"));
  });
  before.upgradeLayout(5);
  for (let step = 0; step < 10; step++) before.maintain();
  before.close();
  const database = new Database(before.file);
  database.prepare("DELETE FROM rows WHERE key = ?").run(bytes(key));
  database.close();
  const store = open(before.file);
  onTestFinished(() => store.close());
  return store;
}

/** The gap that a read meets. Undefined if it succeeds. */
function gapOf(
  store: SqliteStore,
  read: (transaction: OrderedTransaction) => unknown,
): Gap | undefined {
  const transaction = store.begin();
  try {
    read(transaction);
  } catch (error) {
    if (error instanceof LostKeys) return error.gap;
    throw error;
  }
  transaction.rollback();
  return undefined;
}

const gapAt = (store: SqliteStore, key: string) =>
  gapOf(store, (reading) => reading.get("rows", bytes(key)));
const named = (gap: Gap | undefined) =>
  [gap?.before, gap?.next].map((key) => key && `${Buffer.from(key)}`);

test.each([0, 512, 1_000, 1_999])(
  "each read that would miss key number %i fails, and no other one",
  (at) => {
    const store = without(KEYS[at]!);
    const reads: ((transaction: OrderedTransaction) => unknown)[] = [
      (reading) => reading.get("rows", bytes(KEYS[at]!)),
      (reading) => reading.range("rows", bytes(""), undefined, 5_000),
      (reading) => reading.range("rows", bytes(KEYS[at]!), bytes(`${KEYS[at]}~`), 1),
      (reading) => reading.range("rows", bytes(KEYS[at - 1] ?? ""), bytes(`${KEYS[at]}~`), 9),
      (reading) => reading.rangeDescending("rows", bytes(""), undefined, 5_000),
      (reading) => reading.rangeDescending("rows", bytes(""), bytes(`${KEYS[at]}~`), 1),
      (reading) => reading.rangeDescending("rows", bytes(KEYS[at]!), undefined, 5_000),
    ];
    for (const read of reads)
      expect(named(gapOf(store, read))).toEqual([KEYS[at - 1], KEYS[at + 1]]);
    expect(gapAt(store, "key 1700, absent")).toBeUndefined();
    expect(
      gapOf(store, (reading) => reading.range("rows", bytes("key 1700"), undefined, 99)),
    ).toBeUndefined();
  },
);

test("writes beside a lost key do not hide the loss, and only mending ends it", () => {
  const store = without("key 1500");
  write(store, (transaction) => {
    for (const key of ["key 1499+", "key 1500+", "key 1499"])
      transaction.put("rows", bytes(key), bytes("new"));
  });
  const gap = gapAt(store, "key 1500")!;
  expect(named(gap)).toEqual(["key 1499+", "key 1500+"]);

  const undone = store.begin();
  undone.mend(gap);
  undone.rollback();
  expect(gapAt(store, "key 1500")).toEqual(gap);
  write(store, (transaction) => transaction.mend(gap));
  expect(gapAt(store, "key 1500")).toBeUndefined();
});

test("the store tells which share of its keys has no links yet, also after a restart", () => {
  let store = open();
  onTestFinished(() => store.close());
  write(store, (transaction) => {
    for (let i = 0; i < 2_048; i++)
      transaction.put("rows", Uint8Array.of(i >> 3, (i & 7) << 5, 0, 0), bytes("value"));
  });
  expect(store.stats().unlinked).toMatchObject({ rows: 1 });
  store.upgradeLayout(5);
  store.close();
  store = open(store.file);
  store.drainLog();
  const shares = new Set<number | undefined>();
  for (let step = 0; step < 20; step++) {
    shares.add(store.stats().unlinked?.rows);
    store.maintain();
  }
  expect([...shares]).toEqual([0.75, 0.5, 0.25, undefined]);
  expect(store.stats().unlinked).toEqual({});
  expect(store.stats().wasLinking).toBe(true);
});

test("the delete of a neighbour widens the gap", () => {
  const store = without("key 1500");
  write(store, (transaction) => {
    for (const key of ["key 1499", "key 1501"]) transaction.delete("rows", bytes(key));
  });
  expect(named(gapAt(store, "key 1500"))).toEqual(["key 1498", "key 1502"]);
});
