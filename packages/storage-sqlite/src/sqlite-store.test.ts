import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StorageError } from "@coterie/shard-engine";
import { orderedStoreContract } from "@coterie/shard-engine/testing";
import Database from "better-sqlite3";
import { afterAll, describe, expect, test, vi } from "vitest";
import { flipBitNear } from "../test/damage-files.ts";
import { SqliteStore } from "./sqlite-store.ts";

const directory = mkdtempSync(join(tmpdir(), "coterie-store-"));
afterAll(() => rmSync(directory, { recursive: true }));
let files = 0;
const newFile = (): string => join(directory, `${files++}.sqlite`);

orderedStoreContract({ describe, test, expect }, "SqliteStore", () => {
  const file = newFile();
  const store = SqliteStore.open(file);
  return {
    store,
    reopen: () => {
      store.close();
      return SqliteStore.open(file);
    },
  };
});

describe("SqliteStore", () => {
  const KEY = Uint8Array.of(1);

  test("a file has one connection: a second one is refused, also of this process", () => {
    const store = SqliteStore.open(newFile());
    expect(() => SqliteStore.open(store.file)).toThrow(`${store.file} is in use`);
    store.close();
    SqliteStore.open(store.file).close();
  });

  test("says how much it holds and how long its commits took", () => {
    const store = SqliteStore.open(newFile());
    const transaction = store.begin();
    transaction.put("rows", KEY, new Uint8Array(20_000));
    transaction.delete("meta", KEY);
    transaction.commit();
    const stats = store.stats();
    expect(stats).toMatchObject({ commits: 1, failedCommits: 0, writes: 2 });
    expect(stats.walBytes).toBeGreaterThan(20_000);
    expect(stats.commitMs).toBeGreaterThan(0);
    expect(stats.commitMsMax).toBe(stats.commitMs);
    store.close();
    expect(SqliteStore.open(store.file).stats()).toMatchObject({ commits: 0, walBytes: 0 });
  });

  test("the space of deleted rows is counted as free and used again", () => {
    let store = SqliteStore.open(newFile());
    const fill = (space: "rows" | "hints", isThere: boolean): void => {
      const transaction = store.begin();
      for (let i = 0; i < 200; i++) {
        const key = Uint8Array.of(i);
        if (isThere) transaction.put(space, key, new Uint8Array(20_000));
        else transaction.delete(space, key);
      }
      transaction.commit();
    };
    /** Closing moves the log into the file. */
    const size = (): number => {
      store.close();
      store = SqliteStore.open(store.file);
      return store.stats().fileBytes;
    };
    fill("rows", true);
    const full = size();
    expect(full).toBeGreaterThan(4_000_000);
    expect(store.stats().reusableBytes).toBe(0);
    fill("rows", false);
    expect(size()).toBe(full);
    expect(store.stats().reusableBytes).toBeGreaterThan(4_000_000);
    fill("hints", true);
    expect(size()).toBe(full);
    expect(store.stats().reusableBytes).toBeLessThan(100_000);
    store.close();
  });

  test("a directory that is not there is refused with the file's name", () => {
    const file = join(directory, "nowhere", "x.sqlite");
    expect(() => SqliteStore.open(file)).toThrow(file);
    expect(() => SqliteStore.open(file)).toThrow(StorageError);
  });

  test("every sync goes through the drive's cache, also on macOS, where SQLite has to be told", () => {
    const pragma = vi.spyOn(Database.prototype, "pragma");
    try {
      for (const durability of ["full", "normal"] as const) {
        const store = SqliteStore.open(newFile(), { durability });
        const connection = pragma.mock.contexts.at(-1) as Database.Database;
        expect(connection.name).toBe(store.file);
        expect(connection.pragma("fullfsync", { simple: true })).toBe(1);
        expect(connection.pragma("checkpoint_fullfsync", { simple: true })).toBe(1);
        const synchronous = connection.pragma("synchronous", { simple: true });
        expect(synchronous).toBe(durability === "full" ? 2 : 1);
        store.close();
      }
    } finally {
      pragma.mockRestore();
    }
  });

  test("a store whose commits do not wait for the disk can be told to, also after a sync has failed", () => {
    const store = SqliteStore.open(newFile(), { durability: "normal" });
    const transaction = store.begin();
    transaction.put("meta", KEY, KEY);
    transaction.commit();
    store.sync();
    rmSync(`${store.file}-wal`);
    expect(() => store.sync()).toThrow(StorageError);
    store.sync();
    // What this process has not written elsewhere is gone with its log.
    copyFileSync(store.file, `${store.file}.copy`);
    store.close();
    const again = SqliteStore.open(`${store.file}.copy`);
    expect([...again.begin().get("meta", KEY)!]).toEqual([1]);
    again.close();
  });

  test.each(["rows", "hints"] as const)(
    "a range that ends with a key out of order is an error, because no search finds that key (%s)",
    (space) => {
      const store = SqliteStore.open(newFile());
      const keys = Array.from({ length: 12 }, (_, i) => Buffer.from(`key ${i + 10}`));
      const transaction = store.begin();
      for (const key of keys) transaction.put(space, key, KEY);
      transaction.commit();
      store.close();
      flipBitNear(store.file, keys[3]!, 4, 64);
      const damaged = SqliteStore.open(store.file);
      const rangeOf = (limit: number) => damaged.begin().range(space, KEY, undefined, limit);
      expect(() => rangeOf(4)).toThrow(/its keys are out of order.*coterie quarantine/);
      const downwards = () => damaged.begin().rangeDescending(space, KEY, undefined, 8);
      expect(downwards).toThrow("its keys are out of order");
      expect(rangeOf(3)).toHaveLength(3);
      damaged.close();
    },
  );

  test("both durabilities keep what was committed over a reopen", () => {
    for (const durability of ["full", "normal"] as const) {
      const store = SqliteStore.open(newFile(), { durability });
      const transaction = store.begin();
      transaction.put("rows", KEY, KEY);
      transaction.commit();
      store.close();
      const again = SqliteStore.open(store.file, { durability });
      expect([...again.begin().get("rows", KEY)!]).toEqual([1]);
      again.close();
    }
  });
});
