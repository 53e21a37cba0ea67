import { statSync } from "node:fs";
import { join } from "node:path";
import { below, pick, SeededRandom } from "@coterie/core";
import type { LinkedSpace, OrderedTransaction } from "@coterie/shard-engine";
import { orderedStoreContract } from "@coterie/shard-engine/testing";
import Database from "better-sqlite3";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { destroyLeaf, flipBits } from "../../test/damage-files.ts";
import { temporaryDirectory } from "../../test/temporary-directory.ts";
import { SqliteStore } from "../sqlite-store.ts";
import { BLOCK_BYTES } from "./log-blocks.ts";
import { SPACES as TABLES } from "./tree.ts";

const directory = temporaryDirectory();
let files = 0;
const newFile = (): string => join(directory, `${files++}.sqlite`);
const open = (file = newFile()): SqliteStore => SqliteStore.open(file, { durability: "normal" });
const bytes = (text: string): Uint8Array => Buffer.from(text);
const text = (value: Uint8Array | undefined) => value && Buffer.from(value).toString();

function upgraded(): SqliteStore {
  const store = open();
  store.upgradeLayout();
  return store;
}

/** Closes a store without draining its log, which an open transaction prevents. */
function abandon(store: SqliteStore): string {
  store.begin();
  store.close();
  return store.file;
}

function put(store: SqliteStore, keys: readonly string[], value: string): void {
  const transaction = store.begin();
  for (const key of keys) transaction.put("rows", bytes(key), bytes(value));
  transaction.commit();
}

function get(store: SqliteStore, key: string): string | undefined {
  const transaction = store.begin();
  const value = transaction.get("rows", bytes(key));
  transaction.rollback();
  return text(value);
}

function sql(file: string, source: string): unknown {
  const database = new Database(file);
  const statement = database.prepare(source);
  const result = statement.reader ? statement.pluck().get() : statement.run();
  database.close();
  return result;
}

const keysFrom = (first: number, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `key ${100_000 + first + i}`);
const LOG_BYTES = "SELECT total(length(block)) FROM commit_log";

orderedStoreContract({ describe, test, expect }, "SqliteStore with a commit log", () => {
  const store = upgraded();
  const reopen = (): SqliteStore => {
    store.close();
    return open(store.file);
  };
  return { store, reopen };
});

test("a bulk row bypasses the log, and a replay of the key's earlier entries does not hide it", () => {
  const store = upgraded();
  put(store, ["key"], "old");
  const transaction = store.begin();
  transaction.delete("rows", bytes("key"));
  transaction.put("rows", bytes("key"), bytes("copied"), true);
  transaction.commit();
  const file = abandon(store);
  expect(sql(file, `SELECT count(*) FROM ${TABLES.rows.table}`)).toBe(1);
  const reopened = open(file);
  expect(get(reopened, "key")).toBe("copied");
  reopened.close();
});

describe("a store and a plain map", () => {
  const FIRST: LinkedSpace[] = ["rows", "rows", "rows", "hints", "linearizableKeys", "meta"];
  const SPACES: LinkedSpace[] = [...FIRST, "indexEntries", "indexEntries"];
  type Transaction = OrderedTransaction<LinkedSpace>;
  type Model = Map<string, string>;

  function expectRange(
    transaction: Transaction,
    model: Model,
    space: LinkedSpace,
    [from, to, limit]: [string, string, number],
  ): void {
    const keys = [...model.keys()].filter((key) => key >= space + from && key < space + to);
    const found = transaction.range(space, bytes(from), bytes(to), limit);
    expect(found.map(({ key, value }) => [space + text(key), text(value)])).toEqual(
      keys
        .sort()
        .slice(0, limit)
        .map((key) => [key, model.get(key)]),
    );
    const downwards = transaction.rangeDescending(space, bytes(from), bytes(to), limit);
    expect(downwards.map(({ key }) => space + text(key))).toEqual(keys.reverse().slice(0, limit));
  }

  function operate(
    transaction: Transaction,
    model: Model,
    spaces: LinkedSpace[],
    random: SeededRandom,
  ): void {
    const anyKey = () =>
      pick(random, ["", "a long prefix "]) + below(random, pick(random, [9, 700]));
    const [space, key, dice] = [pick(random, spaces), anyKey(), below(random, 100)];
    if (dice < 65) {
      const size = pick(random, [0, 20, 200, 900, 1_900, 1_900, 1_901, 9_000]);
      const value = "".padEnd(
        space === "indexEntries" ? size % 15 : size,
        `${below(random, 1e9)} `,
      );
      transaction.put(space, bytes(key), bytes(value));
      model.set(space + key, value);
    } else if (dice < 80) {
      transaction.delete(space, bytes(key));
      model.delete(space + key);
    } else if (dice < 98) {
      expect(text(transaction.get(space, bytes(key)))).toBe(model.get(space + key));
    } else expectRange(transaction, model, space, [key, anyKey(), below(random, 30)]);
  }

  for (const seed of [1, 2, 3])
    test(`agree through three upgrades, rollbacks, moves and restarts (seed ${seed})`, {
      tags: seed === 1 ? [] : ["long"],
    }, () => {
      const random = new SeededRandom(seed);
      let store = open();
      let model: Model = new Map();
      for (let round = 0; round < 150; round++) {
        if (round === 20) store.upgradeLayout();
        if (round === 70) store.upgradeLayout(5);
        if (round === 90) store.upgradeLayout(6);
        const transaction = store.begin();
        const changed = new Map(model);
        for (let n = pick(random, [1, 5, 30, 400]); n > 0; n--)
          operate(transaction, changed, store.hasIndexEntries ? SPACES : FIRST, random);
        if (below(random, 5) > 0) model = changed;
        if (model === changed) transaction.commit();
        else transaction.rollback();
        const dice = below(random, 50);
        if (dice < 20) store.maintain();
        else if (dice < 23) store = open(abandon(store));
        else if (dice < 24) store.drainLog();
      }
      store.drainLog();
      const reading = store.begin();
      for (const space of new Set(SPACES)) expectRange(reading, model, space, ["", "~", 10_000]);
      store.close();
      const large = [...model].filter(
        ([key, value]) => !key.startsWith("meta") && value.length > 1_900,
      );
      expect(sql(store.file, "SELECT count(*) FROM large_values")).toBe(large.length);
      expect(sql(store.file, LOG_BYTES)).toBe(BLOCK_BYTES);
    });
});

describe("the commit log", () => {
  test.each([
    ["the same keys", () => keysFrom(0, 50)],
    ["ascending keys", (i: number) => keysFrom(50 * i, 50)],
  ])("stays bounded without background work when %s are written", (_, keysOf) => {
    const store = upgraded();
    put(store, ["a", "z"], "once");
    for (let i = 0; i < 200; i++) put(store, keysOf(i), "x".repeat(1_800));
    expect(sql(abandon(store), LOG_BYTES)).toBeLessThan(7 << 20);
  });

  test.each([
    [32, 500],
    [256, 1_000],
  ])("gives up %i rows in a background step, %i ms after the last write", (rows, ms) => {
    const now = vi.spyOn(performance, "now").mockReturnValue(0);
    onTestFinished(() => now.mockRestore());
    const store = upgraded();
    put(store, keysFrom(0, 300), "value");
    now.mockReturnValue(ms);
    store.maintain();
    expect(sql(abandon(store), "SELECT count(*) FROM rows")).toBe(rows);
  });

  test("is part of a backup, also while rows move", async () => {
    const store = upgraded();
    const keys = keysFrom(0, 3_000);
    put(store, keys, "x".repeat(100));
    const backup = newFile();
    const copying = store.backUp(backup, 4);
    for (let i = 0; i < 5; i++) {
      await new Promise(setImmediate);
      store.maintain();
    }
    await copying;
    store.close();
    const copy = open(backup);
    expect(keys.filter((key) => get(copy, key) === undefined)).toEqual([]);
    copy.close();
  });

  function withThreeRecords(): string {
    const store = upgraded();
    for (const name of ["first", "second", "third"]) put(store, [`${name} key`], `${name} value`);
    return abandon(store);
  }

  test.each([
    "DELETE FROM commit_log WHERE id = 0",
    "DELETE FROM commit_log WHERE id = 1",
    "DELETE FROM commit_log WHERE id = 2",
    "DELETE FROM commit_log",
    "DELETE FROM commit_log_start",
    // The position of the second record.
    "UPDATE commit_log_start SET position = 34",
    "REPLACE INTO commit_log SELECT * FROM earlier",
  ])("lets no row be read after %s", (damage) => {
    const file = withThreeRecords();
    sql(file, "CREATE TABLE earlier AS SELECT * FROM commit_log");
    let store = open(file);
    put(store, keysFrom(0, 20), "x".repeat(1_000));
    sql(abandon(store), damage);
    store = open(file);
    expect(() => get(store, "first key")).toThrow(/commit log.*coterie quarantine/);
    expect(() => store.checkPages()).toThrow("commit log");
    store.close();
  });

  test("with a damaged key lets no row be read", () => {
    const file = withThreeRecords();
    flipBits(file, "second key");
    const store = open(file);
    expect(() => get(store, "second key")).toThrow("commit log cannot be read from byte 34");
    store.close();
  });

  test("is read back whole, wherever in a block a record ends", () => {
    for (let length = 826; length < 842; length++) {
      let store = upgraded();
      put(store, keysFrom(0, 4), "x".repeat(1_800));
      put(store, ["edge"], "y".repeat(length));
      store = open(abandon(store));
      put(store, ["next"], "z");
      store = open(abandon(store));
      expect([get(store, "edge")?.length, get(store, "next")]).toEqual([length, "z"]);
      store.close();
    }
  });

  /** A store that has read a log of 1 MB, and keeps none of its pages in memory. */
  function running(): SqliteStore {
    const first = upgraded();
    put(first, keysFrom(0, 1_000), "x".repeat(1_000));
    const store = SqliteStore.open(abandon(first), { durability: "normal", cacheMiB: 0 });
    get(store, "any");
    return store;
  }

  function scrubAll(store: SqliteStore): void {
    for (let step = 0; step < 5; step++) store.scrub();
  }

  test("is left alone by the scrub while it is intact", () => {
    const store = running();
    scrubAll(store);
    expect(sql(abandon(store), LOG_BYTES)).toBeGreaterThan(1e6);
  });

  test("that rots in a running store is repaired by the scrub", () => {
    let store = running();
    flipBits(store.file, "key 100700");
    scrubAll(store);
    store = open(abandon(store));
    expect(keysFrom(0, 1_000).filter((key) => get(store, key)?.length !== 1_000)).toEqual([]);
    store.close();
  });

  test("with a destroyed page is reported by the scrub, and reads go on", () => {
    const store = running();
    destroyLeaf(store.file, ["key 100700"], 8192);
    expect(() => scrubAll(store)).toThrow("coterie quarantine");
    expect(get(store, "key 100700")).toHaveLength(1_000);
    store.close();
  });

  test("leaves a damaged value to the checksum of its row", () => {
    const file = withThreeRecords();
    flipBits(file, "second value");
    const store = open(file);
    expect([get(store, "second key"), get(store, "third key")]).toEqual([
      "sacond value",
      "third value",
    ]);
    store.close();
  });

  test("keeps a row whose page is damaged, and stays bounded", () => {
    let store = upgraded();
    put(store, keysFrom(0, 1_000), "old".repeat(50));
    store.drainLog();
    store.close();
    sql(store.file, "VACUUM");
    const key = destroyLeaf(store.file, keysFrom(500, 1), 8192);
    store = open(store.file);
    put(store, [key], "new");
    expect(() => store.drainLog()).toThrow("is damaged");
    for (let i = 0; i < 200; i++) put(store, keysFrom(2_000 + 50 * i, 50), "x".repeat(1_800));
    expect(sql(abandon(store), LOG_BYTES)).toBeLessThan(7 << 20);
    store = open(store.file);
    expect(get(store, key)).toBe("new");
    store.close();
  });
});

describe("a large value", () => {
  test.each([
    ["is missing", "DELETE FROM large_values WHERE id = 1"],
    ["has the id of another", "UPDATE rows SET value = 2"],
  ])("that %s reads as damaged, and can be written again", (_, damage) => {
    let store = upgraded();
    for (const key of ["a", "b"]) put(store, [key], key.repeat(5_000));
    store.drainLog();
    store.close();
    sql(store.file, damage);
    store = open(store.file);
    expect(get(store, "a")).toBe("");
    put(store, ["a"], "c".repeat(5_000));
    store.drainLog();
    expect([get(store, "a"), get(store, "b")]).toEqual(["c".repeat(5_000), "b".repeat(5_000)]);
    store.close();
  });

  test("of format 1 leaves its tree in the background, across restarts, and the file hardly grows", () => {
    let store = open();
    put(store, keysFrom(0, 100), "x".repeat(50_000));
    store.upgradeLayout();
    store.close();
    const { size } = statSync(store.file);
    const moved: unknown[] = [];
    for (let step = 0; step < 5; step++) {
      store = open(store.file);
      expect(get(store, "key 100050")).toBe("x".repeat(50_000));
      store.maintain();
      moved.push(sql(abandon(store), "SELECT count(*) FROM large_values"));
    }
    expect(moved).toEqual([21, 42, 63, 84, 100]);
    expect(statSync(store.file).size).toBeLessThan(1.1 * size);
  });
});
