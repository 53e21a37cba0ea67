import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { command } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
const backup = join(directory.path, "backup");
const LOCKS = ["doors", "gates", "hatches"];
let old: MemoryCluster;

beforeAll(async () => {
  old = await MemoryCluster.start(2, { partitions: 16 });
  for (const line of [
    "put users ada tea",
    "feed enable users --keep 7d",
    "bucket create towns --n 1 --mode lww --index byLand=land,zip",
    'put towns Mitte {"land":"de","zip":"10115"} --json-value',
    "index add towns byZip zip",
    ...LOCKS.map((name) => `bucket create ${name} --mode linearizable --n 1`),
  ])
    expect(await old.run(line.split(" "))).toMatchObject({ code: 0 });
  expect(await old.run(["backup", "--whole-cluster", backup])).toMatchObject({ code: 0 });
});

afterAll(async () => {
  await old.stop();
  directory.remove();
});

async function shown(cluster: MemoryCluster, bucket: string): Promise<string> {
  return (await cluster.run(["bucket", "show", bucket, "--json"])).stdout;
}

async function expectTowns(cluster: MemoryCluster, bucket: string): Promise<void> {
  const { indexes } = JSON.parse(await shown(cluster, bucket)).bucket;
  expect(indexes).toEqual({ byLand: ["land", "zip"], byZip: ["zip"] });
  await eventually(async () =>
    expect((await cluster.run(["query", bucket, "byLand", "de", "--prefix", "101"])).stdout).toBe(
      'Mitte\t{"land":"de","zip":"10115"}\n',
    ),
  );
}

/** Runs the command that a message names in quotes. */
async function follow(cluster: MemoryCluster, message: string): Promise<void> {
  const words = /"coterie ([^"]+)"/.exec(message)![1]!.split(" ");
  expect(await cluster.run(words)).toMatchObject({ code: 0 });
}

test("a single node gets the feed and the indexes back, and the restore says how to meet R and W", async () => {
  const single = await MemoryCluster.start(1, { partitions: 16 });
  onTestFinished(() => single.stop());
  await single.run(
    "bucket create towns --n 1 --mode lww --ttl 1d --index byLand=land,zip".split(" "),
  );
  const { stderr } = await single.run(["restore", backup]);
  expect(stderr).toContain("keeps them (ttlMs=86400000, not none)");
  expect(stderr).toContain('bucket "towns" has its index "byZip" again');
  expect(await shown(single, "users")).toContain('"feedKeepMs":604800000');
  expect(stderr).toContain('bucket "users" has R=2 and W=2, which 1 node cannot meet');
  await follow(single, stderr);
  await expectTowns(single, "towns");
  expect((await single.run(["get", "users", "ada"])).stdout).toBe("tea");
});

test("backup.json has indexes beside its buckets, where earlier releases ignore them", () => {
  const { buckets, indexes } = JSON.parse(readFileSync(join(backup, "backup.json"), "utf8"));
  expect(JSON.stringify(buckets)).not.toMatch(/indexes/i);
  expect(indexes).toContainEqual({ bucket: "towns", name: "byZip", fields: ["zip"] });
});

test("an import creates its bucket with the indexes of the export, or says how to add them", async () => {
  const file = join(directory.path, "towns.ndjson");
  await old.run(["export", "towns", file]);
  expect(await old.run(["import", "copy", file])).toMatchObject({ code: 0 });
  await expectTowns(old, "copy");
  expect((await old.run(["index", "drop", "copy", "byZip"])).stdout).toContain(
    "no index byZip now",
  );
  await follow(old, (await old.run(["import", "copy", file])).stderr);
  expect((await old.run(["bucket", "show", "copy"])).stdout).toContain(
    "index byZip on zip: ready; 1 entry",
  );
});

test("a query that takes a word for a number says how to ask for text", async () => {
  const advice = expect.stringContaining(`'"10115"'`);
  const query = (word: string) => old.run(["query", "towns", "byZip", word]);
  expect(await query("10115")).toMatchObject({ code: 0, stdout: "", stderr: advice });
  expect((await query('"10115"')).stdout).toContain("Mitte");
  expect((await old.run(["explain", "towns", "Mitte"])).stdout).toContain('byZip: ["10115"]');
});

test("an index without entries gets a warning, and a merge names an index that differs", async () => {
  await old.run(["index", "drop", "towns", "byZip"]);
  const lacking = await old.run(["restore", backup, "--merge"]);
  const warning = expect.stringContaining("no value has an entry in index byZip");
  await eventually(async () => {
    const added = await old.run(["index", "add", "towns", "byZip", "zpi"]);
    expect(added).toMatchObject({ stdout: expect.stringContaining("0 entries"), stderr: warning });
    expect((await old.run(["bucket", "show", "towns"])).stderr).toEqual(warning);
  });
  const explained = await old.run(["explain", "towns", "Mitte"]);
  expect(explained.stdout).toContain('no entry, because the field "zpi" is missing');
  const differing = await old.run(["restore", backup, "--merge"]);
  expect(differing.stderr).toContain("keeps its fields zpi. In the backup it has zip");
  await old.run(["index", "drop", "towns", "byZip"]);
  await follow(old, lacking.stderr);
  await expectTowns(old, "towns");
  expect((await old.run(["index", "list", "towns"])).stderr).toContain("bucket show");
});

test("a merge leaves a feed as it is, and says how to enable one that is off", async () => {
  expect(await old.run(["restore", backup, "--merge"])).toMatchObject({ code: 0, stderr: "" });
  await old.run(["feed", "disable", "users"]);
  const { stderr } = await old.run(["restore", backup, "--merge"]);
  expect(await shown(old, "users")).not.toContain("feedKeepMs");
  await follow(old, stderr);
  expect(await shown(old, "users")).toContain('"feedKeepMs":604800000');
});

test("buckets whose home is missing get the region of the node that was asked", async () => {
  const regions = await MemoryCluster.start(2, { regions: ["eu", "ap"], replicasDefault: 1 });
  onTestFinished(() => regions.stop());
  const only = LOCKS.flatMap((name) => ["--bucket", name]);
  expect(
    await command(["restore", backup, ...only, "--cluster", regions.node("n2").address]),
  ).toMatchObject({ code: 0 });
  for (const name of LOCKS) expect(await shown(regions, name)).toContain('"home":"ap"');
});
