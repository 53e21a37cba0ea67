import {
  cpSync,
  existsSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { compareBytes } from "@coterie/core";
import { promisedWrite } from "@coterie/shard-engine";
import { openShards, quarantine, reclaim, SqliteStore } from "@coterie/storage-sqlite";
import Database from "better-sqlite3";
import { describe, expect, test, vi } from "vitest";
import { encodeCommitRecord } from "../src/files/commit-counter.ts";
import { damageMeta, destroyLeaf, flipBitNear, flipBits, overwrite } from "./damage-files.ts";
import { installRing, put, putOf, read, rowOf } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const root = temporaryDirectory();
const VALUES = Array.from({ length: 300 }, (_, i) => `the value of key ${i}.`);
let directories = 0;

async function fill(directory: string, shards: number): Promise<void> {
  const opened = await openShards({ directory, shards });
  await installRing(opened.mailboxes);
  await promisedWrite(opened.mailboxes[0]!, {
    type: "putMeta",
    key: "birth",
    value: Uint8Array.of(1),
  }).committed;
  if (shards === 1) {
    const [shard] = opened.mailboxes;
    await Promise.all(VALUES.map((value, i) => put(shard!, `key ${i}`, value)));
  }
  await opened.close();
}

/** A closed directory with this many shards and 300 rows, and its files. */
async function filled(shards = 1): Promise<{ directory: string; files: string[] }> {
  const [original, directory] = [join(root, `original-${shards}`), join(root, `${directories++}`)];
  if (!existsSync(original)) await fill(original, shards);
  cpSync(original, directory, { recursive: true });
  const files = Array.from({ length: shards }, (_, i) =>
    join(directory, `shard-${i}-of-${shards}.sqlite`),
  );
  return { directory, files };
}

const PAGE = 8192;
/** How long a test waits for the background work of a shard. */
const WAIT = { timeout: 60_000, interval: 20 };

describe("a damaged or wrong file is refused with advice", () => {
  const refusal = async (directory: string): Promise<string> =>
    openShards({ directory }).then(
      () => "opened",
      (error: Error) => error.message,
    );

  test("when its header is damaged", async () => {
    const { directory, files } = await filled();
    overwrite(files[0]!, 0, new Uint8Array(16).fill(7));
    const message = await refusal(directory);
    expect(message).toContain(`${files[0]} is damaged (file is not a database`);
    expect(message).toContain(`"coterie quarantine ${directory}"`);
  });

  test("when its page size is damaged", async () => {
    const { directory, files } = await filled();
    overwrite(files[0]!, 16, Uint8Array.of(3, 3));
    expect(await refusal(directory)).toContain(`${files[0]} is damaged (file is not a database`);
  });

  test("when a page that the start reads is damaged", async () => {
    const { directory, files } = await filled();
    for (let page = 2; page < 5; page++) {
      overwrite(files[0]!, page * PAGE, new Uint8Array(PAGE).fill(255));
    }
    expect(await refusal(directory)).toMatch(/is damaged .*malformed/);
  });

  test("when its commit log has lost a record, and a quarantine keeps its metadata", async () => {
    const { directory, files } = await filled();
    const database = new Database(files[0]!);
    database.exec("DELETE FROM commit_log");
    database.close();
    expect(await refusal(directory)).toMatch(/its commit log cannot be read.*coterie quarantine/);
    expect((await quarantine(directory)).shards).toMatchObject([{ metaKept: true }]);
  });

  test("when it was cut short", async () => {
    const { directory, files } = await filled();
    writeFileSync(files[0]!, new Uint8Array(50));
    expect(await refusal(directory)).toContain("is damaged");
  });

  test.each([0, 1])("when nothing is left of it (shard %i of 2)", async (shard) => {
    const { directory, files } = await filled(2);
    truncateSync(files[shard]!);
    expect(await refusal(directory)).toContain(
      `${files[shard]} is empty): run "coterie quarantine`,
    );
    const { shards } = await quarantine(directory);
    expect(shards).toEqual([{ shard, reason: `${files[shard]} is empty`, metaKept: false }]);
    const opened = await openShards({ directory });
    await installRing(opened.mailboxes);
    const stats = await Promise.all(opened.mailboxes.map((mailbox) => mailbox.stats()));
    const recovering = stats.map(({ recoveringPartitions }) => recoveringPartitions.length);
    expect(recovering).toEqual(shard === 0 ? [8, 0] : [0, 8]);
    await opened.close();
  });

  test("when nothing is left of the only one but its log", async () => {
    const { directory, files } = await filled();
    truncateSync(files[0]!);
    writeFileSync(`${files[0]}-wal`, "the last writes of a node that was killed");
    expect(await refusal(directory)).toContain(`${files[0]} is empty`);
    expect(existsSync(`${files[0]}-wal`)).toBe(true);
  });

  test("when it is another program's", async () => {
    const { directory, files } = await filled();
    const database = new Database(files[0]!);
    database.pragma("application_id = 77");
    database.close();
    expect(await refusal(directory)).toMatch(/its header has changed.*coterie quarantine/);
    rmSync(`${files[0]}-witness`);
    expect(await refusal(directory)).toContain("is a database of another program");
  });

  test("when a newer version wrote it", async () => {
    const { directory, files } = await filled();
    const database = new Database(files[0]!);
    database.pragma("user_version = 5");
    database.close();
    writeFileSync(`${files[0]}-witness`, encodeCommitRecord({ number: 1, detail: 5 }));
    expect(await refusal(directory)).toContain(
      "has format 5 and this version reads up to 4: it was written by a newer version",
    );
    await expect(quarantine(directory)).rejects.toMatchObject({ kind: "foreign" });
  });

  test("when it is the other shard's", async () => {
    const { directory, files } = await filled(2);
    renameSync(files[0]!, `${files[0]}.aside`);
    renameSync(files[1]!, files[0]!);
    renameSync(`${files[0]}.aside`, files[1]!);
    expect(await refusal(directory)).toContain("it cannot be opened as 0 of 2");
  });

  test("when a database is there that holds something else", () => {
    const file = join(root, "else.sqlite");
    new Database(file).exec("CREATE TABLE notes (text)").close();
    expect(() => SqliteStore.open(file)).toThrow("is a database of another program");
  });
});

describe("rot in a single row", () => {
  test("is found by its checksum, is reported, and does not affect other rows", async () => {
    const { directory, files } = await filled();
    flipBits(files[0]!, "the value of key 7.");
    const opened = await openShards({ directory });
    const shard = opened.mailboxes[0]!;
    expect(await read(shard, "key 7")).toEqual({ values: [], recovering: true });
    expect(await read(shard, "key 8")).toEqual({
      values: ["the value of key 8."],
      recovering: false,
    });
    expect(await shard.stats()).toMatchObject({ suspectRows: 1 });
    await opened.close();
  });

  test("is found by the scrub without a read", async () => {
    const { directory, files } = await filled();
    flipBits(files[0]!, "the value of key 9.");
    const opened = await openShards({ directory });
    const shard = opened.mailboxes[0]!;
    while (!(await shard.stats()).counted) await new Promise(setImmediate);
    expect(await shard.stats()).toMatchObject({ rows: 300, suspectRows: 1 });
    await opened.close();
  });
});

describe("a bit that flips beside the value", () => {
  const opened = async (offset: number, bit?: number) => {
    const { directory, files } = await filled();
    flipBitNear(files[0]!, rowOf("key 7"), offset, bit);
    const shards = await openShards({ directory });
    return { directory, shard: shards.mailboxes[0]!, close: () => shards.close() };
  };

  test.each([
    ["bucket", 10, 1],
    ["key", 17, 1],
    ["token", 7, 1],
  ])("in the %s: the row is missing, and its partition recovers", async (_, offset, bit) => {
    const { shard, close } = await opened(offset, bit);
    await vi.waitUntil(async () => (await shard.stats()).recoveringPartitions.length > 0, WAIT);
    expect(await read(shard, "key 7")).toEqual({ values: [], recovering: true });
    expect(await shard.stats()).toMatchObject({ suspectRows: 0, readFault: undefined });
    await close();
  });

  test("in the type of the value: the row is damaged", async () => {
    const { shard, close } = await opened(-1);
    expect(await read(shard, "key 7")).toEqual({ values: [], recovering: true });
    expect(await shard.stats()).toMatchObject({ suspectRows: 1 });
    await close();
  });

  test.each([
    ["type of the key", -3, 1],
    ["first bits of the token, which order the rows", 0, 128],
    ["next bits of the token", 0, 16],
  ])("in the %s: the file is reported, and other rows can be read", async (_, offset, bit) => {
    const { directory, shard, close } = await opened(offset, bit);
    await vi.waitUntil(async () => (await shard.stats()).readFault !== undefined, WAIT);
    expect((await shard.stats()).readFault).toContain("its keys are out of order");
    await vi.waitUntil(async () => (await shard.stats()).scrubbedPartitions > 10, WAIT);
    await close();
    expect((await quarantine(directory)).shards).toMatchObject([{ shard: 0, metaKept: true }]);
  });
});

test("a row whose damaged key sorts after its successors is reported, wherever the scrub reads it", async () => {
  const { directory, files } = await filled();
  const rows = VALUES.map((_, i) => rowOf(`key ${i}`)).sort(compareBytes);
  const partition = rows.filter((rowKey) => rowKey[0]! >> 4 === 3);
  // The scrub reads four rows first. With this bit, the last of them sorts after the next ones.
  const rowKey = partition[3]!;
  const bit = [8, 4, 2, 1].find((each) => (rowKey[0]! & each) === 0)!;
  const moved = rowKey.with(0, rowKey[0]! | bit);
  expect(compareBytes(moved, partition[4]!)).toBeGreaterThan(0);
  flipBitNear(files[0]!, rowKey, 0, bit);

  const opened = await openShards({ directory });
  const shard = opened.mailboxes[0]!;
  await vi.waitUntil(async () => (await shard.stats()).readFault !== undefined, WAIT);
  const { readFault, recoveringPartitions } = await shard.stats();
  expect(readFault).toContain("its keys are out of order");
  expect(recoveringPartitions).toEqual([3]);
  // The partition is not read again and again.
  await vi.waitUntil(async () => (await shard.stats()).scrubbedPartitions > 10, WAIT);
  expect((await shard.stats()).storage!.commits).toBeLessThan(10);
  await opened.close();
});

describe("a page that turns out to be damaged while the node runs", () => {
  test("makes only reads and writes of this page fail, with advice", async () => {
    const { directory, files } = await filled();
    const text = destroyLeaf(files[0]!, VALUES, PAGE);
    const key = `key ${VALUES.indexOf(text)}`;
    const opened = await openShards({ directory });
    const shard = opened.mailboxes[0]!;
    await expect(read(shard, key)).rejects.toThrow(`"coterie quarantine ${directory}"`);
    // They are handed over together, so they share a transaction.
    const batch = [putOf("new 1", "v"), putOf(key, "again"), putOf("new 2", "v")];
    const [first, failed, second] = batch.map((command) => promisedWrite(shard, command));
    expect(await failed!.staged).toMatchObject({ type: "refused", reason: "storage" });
    expect(await Promise.all([first!.committed, second!.committed])).toEqual([
      { type: "committed" },
      { type: "committed" },
    ]);
    expect((await read(shard, "new 2")).values).toEqual(["v"]);
    const others = await Promise.allSettled(VALUES.map((_, i) => read(shard, `key ${i}`)));
    const well = others.filter(({ status }) => status === "fulfilled");
    expect(well.length).toBeGreaterThan(100);
    await opened.close();
  });
});

test("a reclaim that stops halfway leaves no mark by which other nodes would accept the directory", async () => {
  const { directory, files } = await filled(2);
  overwrite(files[1]!, 0, new Uint8Array(PAGE).fill(7));
  await expect(reclaim(directory)).rejects.toThrow("is damaged");
  await quarantine(directory);
  const halfway = await openShards({ directory });
  expect(await halfway.mailboxes[0]!.ask("meta", "replaced")).toMatchObject({ entries: [] });
  await halfway.close();
  await reclaim(directory);
  const opened = await openShards({ directory });
  expect(await opened.mailboxes[0]!.ask("meta", "replaced")).toMatchObject({
    entries: [{ key: "replaced" }],
  });
  await opened.close();
});

describe("quarantine", () => {
  test("moves damaged files away. The shard then starts empty and recovering, and keeps its identity", async () => {
    const { directory, files } = await filled();
    destroyLeaf(files[0]!, VALUES, PAGE);
    const size = statSync(files[0]!).size;
    const report = await quarantine(directory);
    expect(report.shards).toMatchObject([{ shard: 0, metaKept: true }]);
    expect(statSync(join(report.movedTo!, "shard-0-of-1.sqlite")).size).toBe(size);

    const opened = await openShards({ directory });
    const shard = opened.mailboxes[0]!;
    expect(opened.created).toBe(false);
    expect(await shard.stats()).toMatchObject({ epoch: 1, rows: 0 });
    expect((await shard.stats()).recoveringPartitions).toHaveLength(16);
    expect(await read(shard, "key 7")).toEqual({ values: [], recovering: true });
    expect(await shard.ask("meta", "")).toMatchObject({ entries: [{ key: "birth" }] });
    expect((await put(shard, "key 7", "again")).recovering).toBe(true);
    await opened.close();
  });

  test("continues without the facts of the node if the header is lost, and says so", async () => {
    const { directory, files } = await filled();
    overwrite(files[0]!, 0, new Uint8Array(PAGE).fill(7));
    expect((await quarantine(directory)).shards).toMatchObject([{ shard: 0, metaKept: false }]);
    const opened = await openShards({ directory });
    await installRing(opened.mailboxes);
    expect((await opened.mailboxes[0]!.stats()).recoveringPartitions).toHaveLength(16);
    await opened.close();
  });

  test("replaces a file of which only a fact of the shard is damaged, and a sum is no fault", async () => {
    const { directory, files } = await filled();
    damageMeta(files[0]!, "leaves/3");
    expect(await quarantine(directory)).toMatchObject({ shards: [] });
    damageMeta(files[0]!, "ring");
    await expect(openShards({ directory })).rejects.toThrow(
      `the metadata of the shard is damaged ("ring"): stop the node and put the file aside with "coterie quarantine ${directory}"`,
    );
    expect(await quarantine(directory)).toMatchObject({ shards: [{ shard: 0, metaKept: false }] });
    await (await openShards({ directory })).close();
  });

  test("keeps the facts of a node though sums beside them are damaged", async () => {
    const { directory, files } = await filled();
    damageMeta(files[0]!, "leaves/3");
    destroyLeaf(files[0]!, VALUES, PAGE);
    expect(await quarantine(directory)).toMatchObject({ shards: [{ shard: 0, metaKept: true }] });
  });

  test("leaves whole files alone", async () => {
    const { directory, files } = await filled(2);
    overwrite(files[1]!, 0, new Uint8Array(PAGE).fill(7));
    const report = await quarantine(directory);
    expect(report.shards.map(({ shard }) => shard)).toEqual([1]);
    expect(await quarantine(directory)).toEqual({
      movedTo: undefined,
      shards: [],
      damagedLogs: [],
    });
    const opened = await openShards({ directory });
    const [first, second] = await Promise.all(opened.mailboxes.map((shard) => shard.stats()));
    expect(first).toMatchObject({ epoch: 1, recoveringPartitions: [] });
    expect(second).toMatchObject({ epoch: 0 });
    await opened.close();
  });

  test("that was interrupted is refused at the start and ends when it is run again", async () => {
    const { directory, files } = await filled();
    const aside = join(directory, "quarantine-1");
    renameSync(files[0]!, `${files[0]}.new`);
    await expect(openShards({ directory })).rejects.toThrow("a quarantine was interrupted");
    await quarantine(directory);
    expect(existsSync(aside)).toBe(false);
    expect(readdirSync(directory).filter((name) => name.endsWith(".new"))).toEqual([]);
    const opened = await openShards({ directory });
    expect((await opened.mailboxes[0]!.stats()).recoveringPartitions).toHaveLength(16);
    await opened.close();
  });

  test.each([
    ["quarantine", quarantine],
    ["reclaim", reclaim],
  ] as const)(
    "%s of a directory without data is refused, names it, and makes none",
    async (_, command) => {
      const nowhere = join(root, "nowhere");
      await expect(command(nowhere)).rejects.toThrow(`${nowhere} does not exist: name`);
      expect(existsSync(nowhere)).toBe(false);
      await expect(command(root)).rejects.toThrow(`${root} holds no data of a node: name`);
      await expect(command(import.meta.filename)).rejects.toThrow("is no directory: name");
    },
  );

  test("is refused while the node runs", async () => {
    const { directory } = await filled();
    const opened = await openShards({ directory });
    await expect(quarantine(directory)).rejects.toThrow("is in use by this process already");
    await opened.close();
  });
});
