import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { counter, type Store, set } from "@coterie/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RealCluster, temporaryDirectory } from "../support/real-cluster.ts";

let cluster: RealCluster;
let store: Store;
const directory = temporaryDirectory();

beforeAll(async () => {
  cluster = await RealCluster.start(3, ["--partitions", "16"]);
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
  expect(await cluster.run(["undo", "--plan", planOf("lww")])).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("3 keys to get the old value back"),
    stderr: expect.stringContaining("add --yes"),
  });
  for (const name of [...names, ...names]) await run("undo", "--plan", planOf(name), "--yes");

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
  expect(await cluster.run(["undo", "--plan", planOf("lww"), "--yes"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("was changed"),
  });
  expect(await run("undo", backup, "--bucket", "lww", "--yes")).toContain("1 key undone");
});
