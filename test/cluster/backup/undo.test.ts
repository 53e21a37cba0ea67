import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openBackup } from "@coterie/backup";
import { counter, type Store, set } from "@coterie/client";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { localDirectory } from "../../../apps/cli/src/backup/local-directory.ts";
import { valueIn } from "../../bad-network/trial.ts";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

let cluster: MemoryCluster;
let store: Store;
const directory = temporaryDirectory();

beforeAll(async () => {
  cluster = await MemoryCluster.start(3, { partitions: 16 });
  store = await cluster.connect();
});

afterAll(async () => {
  await store.close();
  await cluster.stop();
  directory.remove();
});

async function run(...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(words);
  expect(code, stderr).toBe(0);
  return stdout;
}

/** For an undo that leaves one key alone. */
async function runAndLeave(...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(words);
  expect(code, stderr).toBe(4);
  expect(stderr).toContain("has left a later write in 1 key");
  return stdout;
}

test("a saved plan repairs every kind of bucket, keeps later writes, and counts once when it runs twice", async () => {
  const backup = join(directory.path, "monday");
  const modes = ["siblings", "lww", "linearizable"];
  const keys = ["overwritten", "deleted", "created", "again"];
  const put = async (name: string, key: string, text: string | undefined): Promise<void> => {
    const bucket = store.rawBucket(name).group("shop");
    const read = await bucket.get(key);
    if (text === undefined) await bucket.delete(key, read);
    else await bucket.put(key, { bytes: Buffer.from(text), encoding: "utf8" }, read);
  };
  for (const mode of modes) await run("bucket", "create", mode, "--mode", mode);
  await store.buckets();
  for (const mode of modes)
    for (const key of ["overwritten", "deleted", "again"]) await put(mode, key, "good");
  const visits = store.bucket("visits", { type: counter() });
  const carts = store.bucket("carts", { type: set<string>() });
  await visits.increment("home", 100);
  await carts.add("alice", "milk");
  await run("backup", "--whole-cluster", backup);

  for (const mode of modes)
    for (const key of keys) await put(mode, key, key === "deleted" ? undefined : "bad");
  await visits.increment("home", 30);
  await carts.remove("alice", "milk");
  await carts.add("alice", "junk");
  const names = [...modes, "visits", "carts"];
  const planOf = (name: string): string => join(directory.path, `${name}.ndjson`);
  for (const name of names)
    await run("undo", backup, "--bucket", name, "--save-plan", planOf(name));

  for (const mode of modes) await put(mode, "again", "bad");
  await visits.increment("home", 2);
  await carts.add("alice", "tea");
  expect(await cluster.run(["undo", "--run-plan", planOf("lww")])).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("3 keys to get the old value back"),
    stderr: expect.stringContaining("add --yes"),
  });
  for (const name of [...names, ...names])
    await (modes.includes(name) ? runAndLeave : run)("undo", "--run-plan", planOf(name), "--yes");

  for (const mode of modes) {
    const reads = await Promise.all(
      keys.map((key) => store.rawBucket(mode).group("shop").get(key)),
    );
    const values = reads.map(({ siblings }) =>
      siblings.map(({ bytes }) => `${Buffer.from(bytes)}`),
    );
    expect(values, mode).toEqual([["good"], ["good"], [], ["bad"]]);
  }
  expect(await visits.get("home")).toMatchObject({ value: 102 });
  expect(await run("get", "carts", "alice")).toContain('["milk","tea"]');

  writeFileSync(planOf("lww"), readFileSync(planOf("lww"), "utf8").replace('"good"', '"fine"'));
  expect(await cluster.run(["undo", "--run-plan", planOf("lww"), "--yes"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("was changed"),
  });
  expect(
    await cluster.run(["undo", backup, "--bucket", "lww", "--from", "1s ago", "--yes"]),
  ).toMatchObject({ code: 2, stderr: expect.stringContaining("leave out --from") });
  expect(await run("undo", backup, "--bucket", "lww", "--yes")).toContain("1 key undone");
});

/** Starts a follower. The function waits for its next mark, and returns the two times of that mark. */
function follow(path: string, bucket: string): () => Promise<{ first: string; second: string }> {
  const env = { COTERIE_CLUSTER: cluster.addresses, COTERIE_TIMEOUT_MS: `${PATIENCE_MS}` };
  const follower = new CoterieProcess(["backup", "--whole-cluster", path, "--follow"], { env });
  onTestFinished(async () => {
    follower.signal("SIGKILL");
    await follower.finished;
  });
  return () => {
    const nowMs = Date.now();
    return eventually(async () => {
      const { firstMs, secondMs, incompleteBuckets } = (
        await openBackup(localDirectory(path))
      ).timeline.marks.at(-1)!;
      expect(firstMs, follower.stderr).toBeGreaterThan(nowMs);
      expect(incompleteBuckets).not.toContain(bucket);
      const [first, second] = [Math.floor(firstMs), Math.ceil(secondMs)];
      return { first: new Date(first).toISOString(), second: new Date(second).toISOString() };
    });
  };
}

test("one command repairs the half of a bucket that a program has spoiled, and later writes stay", async () => {
  const live = join(directory.path, "live");
  const nextMark = follow(live, "prices");
  const prices = store.bucket<number>("prices", { mode: "lww" });
  const keys = Array.from({ length: 20 }, (_, number) => `item ${number}`);
  const values = () => Promise.all(keys.map(async (key) => valueIn(await prices.get(key))));
  for (const key of keys) await prices.put(key, 5);
  const { second: from } = await nextMark();
  for (const key of keys.slice(0, 10)) await prices.put(key, 0);
  const { first: to } = await nextMark();
  await prices.put(keys[0]!, 0);
  await prices.put(keys[19]!, 7);
  const { second: beforeUndo } = await nextMark();

  const undo = ["undo", live, "--bucket", "prices", "--from", from, "--to", to, "--yes"];
  const said = await runAndLeave(...undo);
  expect(said).toMatch(/widen the window.*9 keys undone.*a later write stays in 1 key/s);
  expect(said.match(/may build on a wrong value/g)).toHaveLength(1);
  expect(await values()).toEqual([0, ...Array(18).fill(5), 7]);
  expect(await run(...undo, "--overwrite")).toContain("1 key undone");
  expect(await values()).toEqual([...Array(19).fill(5), 7]);

  expect(await run("undo", live, "--bucket", "prices", "--from", beforeUndo, "--yes")).toContain(
    "10 keys undone",
  );
  expect(await values()).toEqual([...Array(10).fill(0), ...Array(9).fill(5), 7]);

  expect(await runAndLeave(...undo)).toContain("9 keys undone");
  expect(await values()).toEqual([0, ...Array(18).fill(5), 7]);
  expect(await cluster.run([...undo, "--key", "itme 1"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('has no key "itme 1"'),
  });

  expect(await run("restore", live, "--check")).toMatch(
    /^sound: \d+ moments from .*newest moment has .*prices/s,
  );
  expect(await cluster.run(["restore", live, "--at", "2020-01-01"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("before the oldest moment"),
  });
  await run("bucket", "drop", "prices", "--yes");
  expect(await run("restore", live, "--bucket", "prices", "--at", from)).toMatch(
    /^20 rows of prices/,
  );
  expect(await run("get", "prices", keys[1]!)).toMatch(/^5\b/);
});

test("an undo of linearizable keys prints the window that takes it back, and can then be made again", async () => {
  const live = join(directory.path, "accounts");
  const nextMark = follow(live, "accounts");
  const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
  const values = () =>
    Promise.all(
      ["alice", "bob"].map(async (key) => {
        const read = await accounts.get(key);
        return read.kind === "value" ? read.value : undefined;
      }),
    );
  for (const key of ["alice", "bob"]) await accounts.put(key, 5);
  const { second: from } = await nextMark();
  await accounts.put("alice", 0);
  await accounts.delete("bob");
  const { second: to } = await nextMark();
  const undo = (...[begin, end]: string[]) =>
    run("undo", live, "--bucket", "accounts", "--from", begin!, "--to", end!, "--yes");

  expect(await undo(from, to)).toMatch(
    /take back this undo.* --bucket accounts --from '.+' --to '/,
  );
  await undo(to, (await nextMark()).second);
  expect(await values()).toEqual([0, undefined]);
  await undo(from, to);
  expect(await values()).toEqual([5, 5]);
});
