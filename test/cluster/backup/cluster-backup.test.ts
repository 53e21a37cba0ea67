import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  openBackup,
  type PlainManifest,
  type RestoreOptions,
  readManifest,
  restoreCluster,
  writeManifest,
} from "@coterie/backup";
import { counter, type Store, set } from "@coterie/client";
import { encodeUtf8 } from "@coterie/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { localDirectory } from "../../../apps/cli/src/backup/local-directory.ts";
import { sayNotes } from "../../../apps/cli/src/backup/note-text.ts";
import { withCluster } from "../../../apps/cli/src/backup/remote-cluster.ts";
import { type Load, startLoad } from "../../support/load.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

let cluster: MemoryCluster;
let store: Store;
let load: Load;
const directory = temporaryDirectory();
const monday = join(directory.path, "monday");

beforeAll(async () => {
  cluster = await MemoryCluster.start(5, { partitions: 32 });
  store = await cluster.connect();
  load = startLoad({ via: cluster.nodes.map(({ address }) => address), pace: { perSecond: 50 } });
});

afterAll(async () => {
  await load.stop();
  await store.close();
  await cluster.stop();
  directory.remove();
});

const KEYS: Readonly<Record<string, string>> = {
  notes: "two",
  sessions: "first",
  baskets: "alice",
  visits: "alice",
};
const FAR_MS = 4_102_444_800_000;

/** What was acknowledged before the backup of the first test began. */
let before: ReadonlyMap<string, string>;
let fence: number;

test("five nodes under load are saved while one of them dies", async () => {
  const notes = store.bucket<string>("notes");
  await notes.put("two", "milk", "unseen");
  await notes.put("two", "eggs", "unseen");
  await notes.put("gone", "bread", "unseen");
  await notes.delete("gone", await notes.get("gone"));
  const sessions = store.bucket<string>("sessions", { merge: "lww" });
  await sessions.put("first", "old");
  await sessions.put("first", "new", { expiresAtMs: FAR_MS });
  await store.bucket("baskets", { type: set<string>() }).add("alice", "milk");
  const visits = store.bucket("visits", { type: counter() });
  await visits.increment("alice", 2);
  await visits.increment("alice");
  for (const words of ["set till --write carts", "set bob --admin *", "revoke eve"]) {
    await cluster.changeUser(...words.split(" "));
  }
  const lock = await store.lock("plan");
  await lock.release();
  fence = lock.token;
  await store.bucket("plans", { mode: "linearizable" }).delete("today", { fence });
  await load.acknowledge(150);
  before = new Map(load.acknowledged);
  const saving = cluster.run(["backup", "--whole-cluster", monday, "--json"]);
  await cluster.kill("n5");
  expect(await saving).toMatchObject({ code: 0, stderr: "" });
  await load.stop();
  const facts = JSON.parse((await saving).stdout);
  expect(facts).toMatchObject({ directory: monday, incompletePartitions: [] });
  expect(facts.rows).toBeGreaterThanOrEqual(before.size + 2);
});

test("a damaged file is refused by its name, and only --accept-loss restores the others", async () => {
  const { files } = await manifestIn(monday);
  const { name } = files.find(({ rows }) => rows > 0)!;
  const file = join(monday, name);
  const bytes = readFileSync(file);
  const bad = Uint8Array.from(bytes);
  bad[bad.length >> 1]! ^= 1;
  writeFileSync(file, bad);
  for (const args of [["--check"], ["--merge"]]) {
    const refused = await cluster.run(["restore", monday, ...args]);
    expect(refused).toMatchObject({ code: 4, stdout: "" });
    expect(refused.stderr).toContain(`${file} is damaged: its SHA-256`);
  }
  const lone = await MemoryCluster.start(1, { partitions: 16 });
  try {
    const rest = await lone.run(["restore", monday, "--accept-loss", "--json"]);
    const rows = files.reduce((sum, each) => sum + (each.name === name ? 0 : each.rows), 0);
    expect(JSON.parse(rest.stdout)).toMatchObject({ rows, damagedFiles: [name] });
    expect(rest.stderr).toContain(`${name} is damaged, so its`);
  } finally {
    await lone.stop();
  }
  writeFileSync(file, bytes);
  expect(await cluster.run(["restore", monday, "--check"])).toMatchObject({ code: 0, stderr: "" });
});

async function manifestIn(path: string): Promise<PlainManifest> {
  return (await readManifest(localDirectory(path))) as PlainManifest;
}

/** A restore that reads all keys of a backup, and then fails. */
async function restoreInPart(
  into: MemoryCluster,
  path: string,
  options: Pick<RestoreOptions, "merge" | "buckets" | "onNote">,
): Promise<unknown> {
  const backup = await openBackup(localDirectory(path));
  const mark = backup.timeline.newest;
  const keys = backup.keysAt(mark);
  backup.keysAt = async function* () {
    yield* keys;
    throw new Error("interrupted");
  };
  return withCluster({ cluster: into.addresses, timeoutMs: 60_000 }, (cluster) =>
    restoreCluster({ cluster, backup, mark, patienceMs: 60_000, onProgress: () => {}, ...options }),
  );
}

test("three new nodes get all that was acknowledged before the backup, also when the restore was interrupted", async () => {
  const smaller = await MemoryCluster.start(3, { partitions: 16 });
  try {
    const refused = await cluster.run(["restore", monday]);
    const way = /has data already.* or add --merge to keep this data/;
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(way) });
    const notes: string[] = [];
    const onNote = sayNotes((sentence) => notes.push(sentence));
    const interrupted = restoreInPart(smaller, monday, { merge: false, onNote });
    await expect(interrupted).rejects.toThrow("interrupted");
    expect(notes).toEqual([]);
    await smaller.changeUser("set", "bob", "--read", "notes");
    const restored = await smaller.run(["restore", monday]);
    expect(restored).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/ and 3 users restored in /),
    });
    expect(restored.stderr).toMatch(/continuing after [\d,]+ rows/);
    expect(restored.stderr).toMatch(/other permissions than in the backup stay in force for bob: /);
    const { stdout: users } = await smaller.run(["user", "list", "--json"]);
    expect(JSON.parse(users).users).toEqual([
      { name: "bob", read: ["notes"], write: [], admin: [] },
      { name: "eve", read: [], write: [], admin: [] },
      { name: "till", read: [], write: ["carts"], admin: [] },
    ]);

    await using other = await smaller.connect();
    const plans = other.bucket("plans", { mode: "linearizable" });
    await expect(plans.put("today", 1, { fence: fence - 1 })).rejects.toMatchObject({
      code: "FENCED",
    });
    const [later, next] = await Promise.all([store.lock("plan"), other.lock("plan")]);
    await Promise.all([later.release(), next.release()]);
    expect(next.token).toBeGreaterThan(later.token + 1_000 * 2 ** 32);
    const loaded = other.bucket<string>("load", { encoding: "utf8" });
    const read = await loaded.getMany([...before.keys()]);
    const lost = [...before].filter(([key, value]) => {
      const found = read.get(key);
      return found?.kind !== "value" || found.value !== value;
    });
    expect(lost).toEqual([]);
    const notesThere = other.bucket<string>("notes");
    expect(await notesThere.get("two")).toMatchObject({
      siblings: expect.arrayContaining(["milk", "eggs"]),
    });
    expect(await notesThere.get("gone")).toMatchObject({ kind: "absent" });
    const { siblings } = await other.rawBucket("sessions").get("first");
    expect(siblings).toMatchObject([{ bytes: encodeUtf8('"new"'), expiresAtMs: FAR_MS }]);
    const definitions = await Promise.all([store.buckets(), other.buckets()]);
    expect(definitions[1]).toEqual(definitions[0]);
  } finally {
    await smaller.stop();
  }
});

test("a cluster with nothing but linearizable keys has data, and is refused", async () => {
  const single = await MemoryCluster.start(1, { partitions: 16 });
  try {
    await using other = await single.connect();
    await other.bucket<number>("accounts", { mode: "linearizable" }).put("alice", 1);
    const refused = await single.run(["restore", monday]);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(/has data already/) });
    expect((await other.buckets()).map(({ name }) => name)).toEqual(["accounts"]);
  } finally {
    await single.stop();
  }
});

test("what was deleted by mistake comes back from the backup, and only where it is asked for", async () => {
  for (const name of Object.keys(KEYS)) expect(await store.rawBucket(name).clear()).toBe(1);
  const held = async (): Promise<string[][]> =>
    Promise.all(
      Object.entries(KEYS).map(async ([name, key]) => {
        const { siblings } = await store.rawBucket(name).get(key);
        return siblings.map(({ bytes }) => Buffer.from(bytes).toString()).sort();
      }),
    );
  const merged = await cluster.run(["restore", monday, "--merge"]);
  expect(merged).toMatchObject({ code: 4, stdout: expect.stringMatching(/ restored in /) });
  expect(merged.stderr).toMatch(/^coterie: 4 keys of the backup stay deleted, .* --undelete\b/m);
  expect(await held()).toEqual([[], [], [], []]);
  expect(await cluster.run(["restore", monday, "--merge", "--no-undelete"])).toMatchObject({
    code: 0,
  });
  const notes = await cluster.run(["restore", monday, "--undelete", "--bucket", "notes", "--json"]);
  expect(notes).toMatchObject({ code: 0, stderr: "" });
  expect(JSON.parse(notes.stdout)).toMatchObject({ rows: 1, deleted: { restored: 1, kept: 0 } });
  const both = ['"eggs"', '"milk"'];
  expect(await held()).toEqual([both, [], [], []]);
  expect(await cluster.run(["restore", monday, "--undelete"])).toMatchObject({ code: 0 });
  expect(await held()).toEqual([both, ['"new"'], ['["milk"]'], ["3"]]);
});

test("a deleted key comes back with all its concurrent values, also if they are too large for one message", async () => {
  const single = await MemoryCluster.start(1, { valueBytesMax: 4 << 20 });
  try {
    await using other = await single.connect();
    const drafts = other.bucket<string>("drafts", { encoding: "utf8" });
    for (const letter of "abc") await drafts.put("long", letter.repeat(2_600_000), "unseen");
    const saved = join(directory.path, "drafts");
    expect(await single.run(["backup", "--whole-cluster", saved])).toMatchObject({ code: 0 });
    await drafts.delete("long", await drafts.get("long"));
    const merged = await single.run(["restore", saved, "--merge"]);
    expect(merged.stderr).toMatch(/^coterie: 1 key of the backup stays deleted/m);
    const restored = await single.run(["restore", saved, "--undelete", "--json"]);
    expect(restored).toMatchObject({ code: 0 });
    expect(JSON.parse(restored.stdout)).toMatchObject({ deleted: { restored: 1, kept: 0 } });
    const { siblings } = await other.rawBucket("drafts").get("long");
    const letters = siblings.map(({ bytes }) => String.fromCharCode(bytes[0]!));
    expect(letters.sort()).toEqual(["a", "b", "c"]);
  } finally {
    await single.stop();
  }
});

test("with two nodes down, the backup says which partitions may lack writes, and the same command completes it later", async () => {
  const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
  const names = Array.from({ length: 40 }, (_, number) => `account ${number}`);
  for (const name of names) await accounts.put(name, 1);
  await cluster.kill("n4");
  const tuesday = join(directory.path, "tuesday");
  const save = (...more: string[]) => cluster.run(["backup", "--whole-cluster", tuesday, ...more]);
  const refused = await save();
  expect(refused).toMatchObject({ code: 4, stdout: "" });
  expect(refused.stderr).toMatch(/may be only on n4 \(.*n5 \(.*in 32 of 32 partitions \(0-31\)/);
  expect(await save("--timeout-ms", "2000")).toMatchObject({ code: 4 });
  const single = await MemoryCluster.start(1, { partitions: 16 });
  try {
    const restore = ["restore", tuesday, "--bucket", "accounts"];
    await single.run("bucket create accounts --mode linearizable --n 1".split(" "));
    expect(await single.run(restore)).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/not complete.*--accept-loss.*only n4, n5 had/),
    });
    expect(await single.run([...restore, "--accept-loss"])).toMatchObject({ code: 0 });
    await using restored = await single.connect();
    const copies = restored.bucket<number>("accounts", { mode: "linearizable" });
    for (const name of names) expect(await copies.get(name)).toMatchObject({ value: 1 });
  } finally {
    await single.stop();
  }
  const accepted = await save("--accept-loss");
  expect(accepted).toMatchObject({ code: 0, stderr: expect.stringMatching(/as you accepted/) });
  expect((await manifestIn(tuesday)).incompleteBuckets).toContain("accounts");
  const wednesday = join(directory.path, "wednesday");
  const later = ["backup", "--whole-cluster", wednesday];
  expect(await cluster.run(later)).toMatchObject({ code: 4 });
  await cluster.restart("n4", "n5");
  await cluster.settled({ recovered: true });
  const completed = await cluster.run(later);
  expect(completed).toMatchObject({ code: 0, stderr: expect.stringMatching(/^continuing/) });
  expect((await cluster.run(["restore", wednesday, "--check"])).stdout).toMatch(/^sound: /);
  const rows = async (from: string): Promise<number> =>
    (await manifestIn(from)).files.reduce((sum, file) => sum + file.rows, 0);
  // Some accounts have two of their three replicas on the nodes that were down. The third one had them.
  expect(await rows(tuesday)).toBe(await rows(wednesday));
  expect(await cluster.run(["restore", tuesday, "--check"])).toMatchObject({
    stdout: expect.stringMatching(/^incomplete: /),
    stderr: expect.stringMatching(/keys of accounts.* that had no majority/),
  });
});

test("a stopped backup or restore does not go on over the drop of a bucket", async () => {
  const single = await MemoryCluster.start(1, { partitions: 16 });
  try {
    const run = (line: string) => single.run(line.split(" "));
    const [whole, half] = [join(directory.path, "whole"), join(directory.path, "half")];
    await run("bucket create parts --n 1");
    await run("put parts bolt 7");
    for (const each of [whole, half]) await single.run(["backup", "--whole-cluster", each]);
    const { endedAt: _, ...unfinished } = await manifestIn(half);
    await writeManifest(localDirectory(half), unfinished);
    const stopped = restoreInPart(single, whole, {
      merge: true,
      buckets: ["parts"],
      onNote: () => {},
    });
    await expect(stopped).rejects.toThrow("interrupted");
    await run("bucket drop parts --keep-settings --yes");
    await single.run(["restore", whole, "--merge", "--bucket", "parts"]);
    expect.soft(await run("keys parts")).toMatchObject({ stdout: "bolt\n" });
    const refused = await single.run(["backup", "--whole-cluster", half]);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("was dropped") });
  } finally {
    await single.stop();
  }
});
