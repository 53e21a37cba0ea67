import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  watch,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { compact, openShards, SqliteStore } from "@coterie/storage-sqlite";
import Database from "better-sqlite3";
import { describe, expect, test } from "vitest";
import { destroyLeaf } from "./damage-files.ts";
import { rowOf } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { mountTmpfs } from "./tmpfs.ts";

const root = temporaryDirectory();
const hasSmallDisk = mountTmpfs(join(root, "small"), 16);
const FILE = "shard-0-of-1.sqlite";
const KEPT = 50;
const SECRETS = 1_000;

/** Every other value needs pages of its own. */
function storedValue(name: string, i: number): Buffer {
  return Buffer.alloc(i % 2 === 0 ? 100 : 10_000, `${name}-value-${i};`);
}

function change(store: SqliteStore, how: "put" | "delete", name: string, count: number): void {
  const transaction = store.begin();
  for (let i = 0; i < count; i++) transaction[how]("rows", rowOf(name + i), storedValue(name, i));
  transaction.commit();
}

function filled(name: string): SqliteStore {
  mkdirSync(join(root, name), { recursive: true });
  const store = SqliteStore.open(join(root, name, FILE));
  change(store, "put", "secret", SECRETS);
  change(store, "put", "kept", KEPT);
  return store;
}

function expectKept(file: string): void {
  const store = SqliteStore.open(file);
  store.checkPages();
  const transaction = store.begin();
  for (let i = 0; i < KEPT; i++) {
    expect(storedValue("kept", i).equals(transaction.get("rows", rowOf(`kept${i}`))!)).toBe(true);
  }
  store.close();
}

function shrinkFor(store: SqliteStore, ms: number, between = (): void => {}): void {
  for (let atMs = 0; atMs < ms; atMs += Math.max(100, store.shrink(atMs))) between();
}

function hasSecret(file: string): boolean {
  return readFileSync(file).includes("secret");
}

describe("an open file", () => {
  test.each([1_000, 10_000])("reuses the space of %i-byte rows that become tombstones", (bytes) => {
    const file = join(root, `tombstones-${bytes}.sqlite`);
    const write = (name: string, length: number): number => {
      const store = SqliteStore.open(file);
      const transaction = store.begin();
      for (let i = 0; i < 2_000_000 / bytes; i++)
        transaction.put("rows", rowOf(name + i), Buffer.alloc(length));
      transaction.commit();
      store.close();
      return statSync(file).size;
    };
    const sizes = [..."abcdef"].flatMap((name) => [write(name, bytes), write(name, 70)]);
    expect(sizes.at(-1)).toBeLessThan(2 * sizes[0]!);
  });

  test("gives back the space of deleted rows, and that of its WAL", () => {
    const store = filled("shrinks");
    change(store, "delete", "secret", SECRETS);
    shrinkFor(store, 200_000);
    expect(store.stats()).toMatchObject({ walBytes: 0, reusableBytes: 0 });
    expect(store.stats().fileBytes).toBeLessThan(700_000);
    store.close();
    expectKept(store.file);
  });

  test("keeps the space that new rows are about to fill", () => {
    const store = filled("refills");
    change(store, "delete", "secret", SECRETS);
    let batch = 0;
    shrinkFor(store, 12_000, () => change(store, "put", `new${batch++}-`, 30));
    expect(store.stats().reusableBytes).toBeGreaterThan(2_500_000);
    store.close();
  });

  test("moves no rows while many are being deleted", () => {
    const store = filled("falling");
    let deleted = 0;
    shrinkFor(store, 40_000, () => change(store, "delete", "secret", 10 * deleted++));
    expect(store.stats().reusableBytes).toBeGreaterThan(1_500_000);
    store.close();
  });

  test("has no deleted value in its WAL after an hour", () => {
    const store = SqliteStore.open(join(root, "hourly.sqlite"));
    change(store, "put", "secret", 1);
    change(store, "delete", "secret", 1);
    expect(hasSecret(`${store.file}-wal`)).toBe(true);
    shrinkFor(store, 3_620_000);
    expect(hasSecret(`${store.file}-wal`)).toBe(false);
    store.close();
  });
});

describe("compact", () => {
  test("leaves no trace of deleted rows, and names the files that it does not erase", async () => {
    const store = filled("erases");
    change(store, "delete", "secret", SECRETS);
    store.close();
    const quarantined = join(dirname(store.file), "quarantine-1");
    mkdirSync(quarantined);
    expect(hasSecret(store.file)).toBe(true);
    const report = await compact(dirname(store.file));
    expect(hasSecret(store.file)).toBe(false);
    expect(readdirSync(dirname(store.file))).toEqual(["quarantine-1", FILE, `${FILE}-witness`]);
    expect(statSync(store.file).mode & 0o777).toBe(0o600);
    expect(report.bytesAfter).toBeLessThan(report.bytesBefore / 10);
    expect(report.notErased).toEqual([quarantined]);
    expectKept(store.file);
  });

  test("erases the earlier values that a crash has left in the commit log", async () => {
    const store = filled("logged");
    store.upgradeLayout();
    change(store, "put", "secret", SECRETS);
    change(store, "delete", "secret", SECRETS);
    change(store, "put", "kept", KEPT);
    const crashed = join(root, "crashed");
    cpSync(dirname(store.file), crashed, { recursive: true });
    store.close();
    await compact(crashed);
    expect(readdirSync(crashed)).toEqual([FILE, `${FILE}-witness`]);
    expect(hasSecret(join(crashed, FILE))).toBe(false);
    expectKept(join(crashed, FILE));
  });

  test("lets a file of an older release shrink from then on", async () => {
    const old = filled("old");
    old.close();
    new Database(old.file).exec("PRAGMA auto_vacuum = NONE; VACUUM").close();
    await compact(dirname(old.file));
    const store = SqliteStore.open(old.file);
    change(store, "delete", "secret", SECRETS);
    shrinkFor(store, 200_000);
    expect(store.stats().fileBytes).toBeLessThan(700_000);
    store.close();
  });

  test("refuses a damaged file", async () => {
    const store = filled("damaged");
    store.close();
    destroyLeaf(store.file, ["secret-value-500;"], 8192);
    await expect(compact(dirname(store.file))).rejects.toThrow(/is damaged.*coterie quarantine/s);
    expect(readdirSync(dirname(store.file))).toEqual([FILE, `${FILE}-witness`]);
  });

  test.skipIf(!hasSmallDisk)("refuses a disk without room for the copy", async () => {
    const store = filled("small");
    store.close();
    writeFileSync(join(root, "small", "other"), Buffer.alloc(6 << 20));
    await expect(compact(dirname(store.file))).rejects.toThrow(
      /too little room.*needs up to \d+ MiB/,
    );
    expectKept(store.file);
  });

  test("loses nothing if it is killed while it copies, and the next start deletes the copy", async () => {
    const store = filled("killed");
    store.close();
    const directory = dirname(store.file);
    const copy = `${store.file}.compacting`;
    const script = `import("@coterie/storage-sqlite").then((m) => m.compact(process.argv[1]))`;
    const child = spawn(process.execPath, ["-e", script, directory], { cwd: import.meta.dirname });
    let hasBegun = false;
    const watcher = watch(directory, (_, name) => {
      hasBegun ||= name === `${FILE}.compacting-journal`;
      if (hasBegun) child.kill("SIGKILL");
    });
    await once(child, "close");
    watcher.close();
    expect(hasBegun).toBe(true);
    expectKept(store.file);
    const opened = await openShards({ directory });
    expect(existsSync(copy)).toBe(false);
    await opened.close();
  });
});
