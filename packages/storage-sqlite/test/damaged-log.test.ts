import {
  copyFileSync,
  cpSync,
  existsSync,
  linkSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisedWrite } from "@coterie/shard-engine";
import { openShards, quarantine, reclaim } from "@coterie/storage-sqlite";
import Database from "better-sqlite3";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type Durability, SqliteStore } from "../src/sqlite-store.ts";
import { installRing, put, read } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { mountTmpfs } from "./tmpfs.ts";

vi.mock("node:fs", async (original) => {
  const fs = await original<typeof import("node:fs")>();
  return { ...fs, linkSync: vi.fn(fs.linkSync) };
});

const root = temporaryDirectory();
let files = 0;
const newFile = (): string => join(root, `${files++}.sqlite`);

const LOG_HEADER = 32;
const FRAME = 24 + 8192;
/** A small commit writes a page of rows, and the page with its number. */
const COMMIT = 2 * FRAME;
const ENDS = ["", "-wal", "-witness"];

function commit(store: SqliteStore, key: number, bytes = 100): void {
  const transaction = store.begin();
  transaction.put("rows", Uint8Array.of(key), new Uint8Array(bytes).fill(key));
  transaction.commit();
}

/** What `kill -9` would leave of an open store now. */
function killed({ file }: { readonly file: string }): string {
  const copy = newFile();
  for (const end of ENDS) copyFileSync(file + end, copy + end);
  return copy;
}

/** Flips a bit of the log, `at` bytes after its beginning, or before its end if negative. */
function damageLog(file: string, at: number): void {
  const log = readFileSync(`${file}-wal`);
  log[at < 0 ? log.length + at : at]! ^= 16;
  writeFileSync(`${file}-wal`, log);
}

/** Opens a store that was killed. Returns how many rows it has, and whether it knows that it lacks some. */
function found(file: string, durability?: Durability) {
  const store = SqliteStore.open(file, durability && { durability });
  const transaction = store.begin();
  const rows = transaction.range("rows", new Uint8Array(), undefined, 1000).length;
  const recovers = transaction.range("meta", new Uint8Array(), undefined, 1).length > 0;
  transaction.rollback();
  // The log stays as a killed process leaves it.
  const left = killed(store);
  store.close();
  return { rows, recovers, left };
}

/** A killed store with a commit for each of 20 rows. */
function filled(durability: Durability = "full"): string {
  const store = SqliteStore.open(newFile(), { durability });
  for (let key = 0; key < 20; key++) commit(store, key);
  const file = killed(store);
  store.close();
  return file;
}

describe("a log in which a bit has flipped", () => {
  test.each([
    ["a page", -10 * COMMIT + 5000, 10],
    ["the salts of a frame", -10 * COMMIT + 9, 10],
    ["the checksum of a frame", -10 * COMMIT + 17, 10],
    ["the log's first page", LOG_HEADER + 100, 1],
    ["the salts of the log", 17, 1],
    ["the checksum of the log", 25, 1],
    ["the last commit", -5000, 19],
  ])("in %s lets the store recover, because later commits are lost", (_, at, rows) => {
    const file = filled();
    damageLog(file, at);
    expect(found(file)).toMatchObject({ rows, recovers: true });
  });

  test("lets the store recover with `normal`, if the lost commits had been synced", () => {
    const store = SqliteStore.open(newFile(), { durability: "normal" });
    for (let key = 0; key < 20; key++) commit(store, key);
    store.sync();
    const file = killed(store);
    store.close();
    damageLog(file, -10 * COMMIT + 5000);
    expect(found(file, "normal")).toMatchObject({ rows: 10, recovers: true });
  });

  test("lets all partitions of the shard recover, once", async () => {
    const opened = await openShards({ directory: join(root, "node"), shards: 1 });
    await installRing(opened.mailboxes);
    for (let i = 0; i < 20; i++) await put(opened.mailboxes[0]!, `${i}`, "v");
    const file = join(root, "node", "shard-0-of-1.sqlite");
    const copy = killed({ file });
    await opened.close();
    for (const end of ENDS) copyFileSync(copy + end, file + end);
    damageLog(file, -10 * COMMIT + 5000);

    const again = await openShards({ directory: join(root, "node") });
    const shard = again.mailboxes[0]!;
    expect(await read(shard, "19")).toEqual({ values: [], recovering: true });
    expect((await shard.stats()).recoveringPartitions).toHaveLength(16);
    await promisedWrite(shard, { type: "setRecovering", partition: "all", recovering: false })
      .committed;
    await again.close();
    // What the log still has may be the only copy.
    expect(readdirSync(join(root, "node")).join()).toContain("-wal.damaged-");
    const last = await openShards({ directory: join(root, "node") });
    expect((await last.mailboxes[0]!.stats()).recoveringPartitions).toEqual([]);
    await last.close();
  });
});

describe("a file that is missing or old", () => {
  test.each([["-wal"], ["-wal", "-witness"], ["-witness"]])(
    "lets a killed store recover: %s %s",
    (...ends) => {
      const file = filled();
      for (const end of ends) rmSync(file + end);
      expect(found(file).recovers).toBe(true);
    },
  );

  test("lets a store recover that was closed in order, also if the last-commit file is gone with it", () => {
    const store = SqliteStore.open(newFile());
    commit(store, 1);
    store.close();
    const [alone, old] = [newFile(), newFile()];
    for (const copy of [alone, old]) copyFileSync(store.file, copy);
    const later = SqliteStore.open(store.file);
    commit(later, 2);
    later.close();
    copyFileSync(old, store.file);
    expect(found(store.file)).toMatchObject({ rows: 1, recovers: true });
    expect(found(alone)).toMatchObject({ rows: 1, recovers: true });
  });

  test.each(["", "-wal"])(
    "is refused at every start if SQLite would mix it with the other: file%s",
    (end) => {
      const store = SqliteStore.open(newFile());
      store.upgradeLayout();
      // The file does not grow later. Otherwise SQLite itself would notice the mix.
      for (let key = 0; key < 200; key++) commit(store, key);
      const old = killed(store);
      for (let i = 0; i < 300; i++) commit(store, i % 200);
      const file = killed(store);
      store.close();
      copyFileSync(old + end, file + end);
      for (const _ of [1, 2])
        expect(() => SqliteStore.open(file)).toThrow("were from different times");
    },
  );

  test("lets other shards take the older ring that the first one remembers", async () => {
    const directory = join(root, "set back");
    const first = join(directory, "shard-0-of-2.sqlite");
    const old = newFile();
    for (const epoch of [1, 2]) {
      const opened = await openShards({ directory, shards: 2 });
      await installRing(opened.mailboxes, epoch);
      await opened.close();
      if (epoch === 1) copyFileSync(first, old);
    }
    copyFileSync(old, first);
    expect(await recoveringPartitions(directory)).toEqual([8, 8]);
  });
});

/** The data of a node with two shards that was killed. The log of one of them is damaged. */
async function killedNode(name: string, damagedShard: number) {
  const [original, directory] = [join(root, "killed"), join(root, name)];
  if (!existsSync(original)) await fillAndKill(original);
  cpSync(original, directory, { recursive: true });
  const paths = pathsIn(directory);
  const file = paths[damagedShard]!;
  damageLog(file, -10 * COMMIT + 5000);
  return { directory, paths, log: readFileSync(`${file}-wal`) };
}

function pathsIn(directory: string): string[] {
  return [0, 1].map((shard) => join(directory, `shard-${shard}-of-2.sqlite`));
}

async function fillAndKill(directory: string): Promise<void> {
  const opened = await openShards({ directory, shards: 2 });
  await installRing(opened.mailboxes);
  const paths = pathsIn(directory);
  for (const [shard, mailbox] of opened.mailboxes.entries()) {
    for (let i = 0; i < 20; i++) {
      const value = Uint8Array.of(i);
      await promisedWrite(mailbox, { type: "putMeta", key: `fact ${shard}`, value }).committed;
    }
  }
  const copies = paths.map((file) => killed({ file }));
  await opened.close();
  for (const [i, copy] of copies.entries()) {
    for (const end of ENDS) copyFileSync(copy + end, paths[i]! + end);
  }
}

async function recoveringPartitions(directory: string): Promise<number[]> {
  const { mailboxes, close } = await openShards({ directory });
  await installRing(mailboxes);
  const stats = await Promise.all(mailboxes.map((mailbox) => mailbox.stats()));
  await close();
  return stats.map((each) => each.recoveringPartitions.length);
}

describe("the loss is remembered, and the damaged log is kept and named,", () => {
  test("if a quarantine finds it, because another shard's file is lost", async () => {
    const { directory, paths, log } = await killedNode("quarantined", 1);
    truncateSync(paths[0]!);
    await expect(openShards({ directory })).rejects.toThrow("coterie quarantine");
    const { shards, damagedLogs } = await quarantine(directory);
    expect(shards.map(({ shard }) => shard)).toEqual([0]);
    expect(damagedLogs).toEqual([expect.stringContaining(`${paths[1]}-wal.damaged-`)]);
    expect(readFileSync(damagedLogs[0]!).equals(log)).toBe(true);
    expect(await recoveringPartitions(directory)).toEqual([8, 8]);
  });

  test("if a quarantine finds nothing else", async () => {
    const { directory } = await killedNode("checked", 0);
    expect(await quarantine(directory)).toMatchObject({ shards: [], damagedLogs: [{}] });
    expect(await recoveringPartitions(directory)).toEqual([8, 0]);
  });

  test("if a refused start finds it, because a later shard's file is missing", async () => {
    const { directory, paths } = await killedNode("refused", 0);
    rmSync(paths[1]!);
    await expect(openShards({ directory })).rejects.toThrow("coterie quarantine");
    const { shards, damagedLogs } = await quarantine(directory);
    expect(shards.map(({ shard }) => shard)).toEqual([1]);
    expect(damagedLogs).toEqual([expect.stringContaining(`${paths[0]}-wal.damaged-`)]);
    expect(await recoveringPartitions(directory)).toEqual([8, 8]);
  });

  test("if a reclaim finds it", async () => {
    const { directory } = await killedNode("reclaimed", 0);
    await reclaim(directory);
    expect((await quarantine(directory)).damagedLogs).toHaveLength(1);
  });

  test("if the start that found it was interrupted before it had marked the store", () => {
    const file = filled();
    damageLog(file, -10 * COMMIT + 5000);
    linkSync(`${file}-wal`, `${file}-wal.damaged`);
    // SQLite does this when it closes a file.
    new Database(file).exec("SELECT count(*) FROM rows").close();
    expect(found(file)).toMatchObject({ rows: 10, recovers: true });
    expect(found(file)).toMatchObject({ rows: 10, recovers: true });
  });
});

const mounted = join(root, "disk");
const ballast = join(mounted, "ballast");

// Mounting a small file system needs root and Linux. Elsewhere these tests are reported as skipped.
describe.runIf(mountTmpfs(mounted, 8))("on a full disk", () => {
  /** A killed store with a damaged log. Its last 20 commits have this size, and then so much space is left. */
  function killedWith(rowBytes: number, freeBytes: number): { readonly file: string } {
    const store = SqliteStore.open(join(mounted, "store.sqlite"));
    for (let i = 0; i < 300; i++) commit(store, 1, 100 + i);
    for (let key = 0; key < 20; key++) commit(store, key, rowBytes);
    const copy = killed(store);
    store.close();
    for (const end of ENDS) copyFileSync(copy + end, store.file + end);
    damageLog(store.file, -20 * COMMIT + 5000);
    const { bavail, bsize } = statfsSync(mounted);
    writeFileSync(ballast, new Uint8Array(bavail * bsize - freeBytes));
    return store;
  }
  afterEach(() => {
    vi.mocked(linkSync).mockReset();
    for (const name of readdirSync(mounted)) rmSync(join(mounted, name));
  });
  const withoutLinks = (): void => {
    vi.mocked(linkSync).mockImplementation(() => {
      throw new Error("EPERM: operation not permitted, link");
    });
  };

  test.each([
    ["with hard links", () => {}],
    ["without hard links", withoutLinks],
  ])("%s, a damaged log is kept, and needs no space for a copy", (_, prepare) => {
    const { file } = killedWith(100, 256 << 10);
    const log = readFileSync(`${file}-wal`);
    prepare();
    expect(found(file).recovers).toBe(true);
    const kept = readdirSync(mounted).find((name) => name.includes("-wal.damaged-"))!;
    expect(readFileSync(join(mounted, kept)).equals(log)).toBe(true);
  });

  test("a refused start leaves a damaged log to the next one", () => {
    const { file } = killedWith(50_000, 64 << 10);
    withoutLinks();
    expect(() => SqliteStore.open(file)).toThrow("no space");
    rmSync(ballast);
    expect(found(file).recovers).toBe(true);
  });
});

describe("no commit counts as lost", () => {
  test("if the log is whole, or its last commit was interrupted", () => {
    expect(found(filled())).toMatchObject({ rows: 20, recovers: false });
    const store = SqliteStore.open(newFile());
    for (let key = 0; key < 19; key++) commit(store, key);
    const lastCommit = readFileSync(`${store.file}-witness`);
    commit(store, 19);
    const interrupted = killed(store);
    store.close();
    writeFileSync(`${interrupted}-witness`, lastCommit);
    damageLog(interrupted, -5000);
    const { left, ...first } = found(interrupted);
    expect(first).toEqual({ rows: 19, recovers: false });
    expect(found(left)).toMatchObject({ rows: 19, recovers: false });
  });

  test("if the log began anew, and older commits are behind the new ones", () => {
    const database = new Database(filled());
    database.pragma("wal_checkpoint(RESTART)");
    const insert = database.prepare("INSERT INTO rows VALUES (?, ?)");
    for (let key = 20; key < 25; key++) insert.run(Buffer.of(key), Buffer.of(key));
    const left = killed({ file: database.name });
    database.close();
    expect(found(left)).toMatchObject({ rows: 25, recovers: false });
  });

  test("if commits were written over longer ones whose sync had failed", () => {
    const file = filled();
    const logAfter = (...bytes: number[]): Buffer => {
      const store = SqliteStore.open(killed({ file }));
      for (const [i, each] of bytes.entries()) commit(store, 100 + i, each);
      const log = readFileSync(`${store.file}-wal`);
      store.close();
      return log;
    };
    const logs = [logAfter(100, 100), logAfter(200_000), logAfter(400_000)];
    const written = logs.map((log, i) => log.subarray(logs[i - 1]?.length ?? 0));
    writeFileSync(`${file}-wal`, Buffer.concat(written));
    expect(found(file)).toMatchObject({ rows: 22, recovers: false });
  });

  test("if commits did not wait for the disk: then a power cut can undo the last ones", () => {
    const file = filled("normal");
    damageLog(file, -10 * COMMIT + 5000);
    const again = killed({ file });
    expect(found(file, "normal")).toMatchObject({ rows: 10, recovers: false });
    // Also after the option has changed.
    const { left, ...first } = found(again);
    expect(first).toEqual({ rows: 10, recovers: false });
    expect(found(left)).toMatchObject({ rows: 10, recovers: false });
  });
});
