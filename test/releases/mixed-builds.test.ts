import { rmSync } from "node:fs";
import { join } from "node:path";
import { connect, type Store } from "@coterie/client";
import { FEATURE_LEVEL } from "@coterie/shard-engine";
import { beforeAll, expect, test } from "vitest";
import { CoterieProcess, program } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { CheckedLoad } from "./checked-load.ts";
import { type ReleasedBuild, releasedBuild, withoutRelease } from "./released-build.ts";
import { expectSharedKeys } from "./shared-keys.ts";

/** Few partitions and short times, so that tombstones are collected and replicas compared while builds are mixed. */
const OPTIONS = [
  ...["--partitions", "64"],
  ...["--collect-grace-ms", "500", "--collect-interval-ms", "500"],
  ...["--repair-interval-s", "5"],
];

/** Expects that the first node answers operators' commands of another build. */
async function expectAnswers(cluster: RealCluster, command: string): Promise<void> {
  // Commands of the present build need no process. The tests share one environment, so the cluster must be named.
  const options = command === program ? {} : { program: command };
  const end = ["--json", "--cluster", cluster.addresses];
  for (const words of ["status", "members", "ring status", "hints list", "explain notes-0 0-1"]) {
    const { code, stderr } = await cluster.run([...words.split(" "), ...end], options);
    expect({ words, code, stderr }).toEqual({ words, code: 0, stderr: "" });
  }
}

/** Two nodes run the present build, and n3 runs the release. Replaces n3 as well, and ends the upgrade. */
async function finalizeUpgrade(cluster: RealCluster): Promise<void> {
  const finalize = () =>
    cluster.run(["upgrade", "finalize", "--json", "--cluster", cluster.addresses]);
  const early = await finalize();
  expect(JSON.parse(early.stderr).error.blockers).toMatchObject([{ node: "n3" }]);
  cluster.programOf = () => program;
  await cluster.end("n3");
  await cluster.restart("n3");
  await cluster.settled();
  expect(JSON.parse((await finalize()).stdout)).toEqual({
    featureLevel: FEATURE_LEVEL,
    existed: false,
  });
}

/** Expects that a feed delivers a new write. */
async function expectFeed(store: Store): Promise<void> {
  const bucket = store.bucket<number>("followed", { mode: "lww" });
  await eventually(() => bucket.enableFeed());
  const cursor = await bucket.feedCursor();
  await bucket.put("k", 1, { strict: true });
  const delivered: unknown[] = [];
  for await (const { entries, caughtUp } of bucket.feed({ cursor })) {
    delivered.push(...entries);
    if (caughtUp) break;
  }
  expect(delivered[0]).toMatchObject({ key: "k", read: { value: 1 } });
}

/** Expects that a new group is counted, and listed without its values, whichever build answers. */
async function expectGroupListed(store: Store, name: string): Promise<void> {
  const group = store.bucket<number>("grouped").group(name);
  const all = { w: 3, strict: true };
  await group.put("both", 1, "unseen", all);
  await group.put("both", 2, "unseen", all);
  await group.put("one", 1, "unseen", all);
  await group.put("gone", 1, "unseen", all);
  await group.delete("gone", await group.get("gone", { r: 3 }), all);
  const { entries } = await store.rawBucket("grouped").group(name).range({ keysOnly: true });
  expect(entries.map(({ siblings }) => siblings.length)).toEqual([2, 1]);
  expect(await group.count()).toBe(2);
}

/** Starts the release once more, as a new node and on data of the present build. */
async function expectReleaseRefused(cluster: RealCluster, released: ReleasedBuild): Promise<void> {
  const where = ["--listen", "127.0.0.1:0", "--data", join(cluster.directory, "n4")];
  const args = ["node", "--id", "n4", ...where, "--join", cluster.addresses];
  const newcomer = new CoterieProcess(args, { program: released.program });
  cluster.programOf = () => released.program;
  await cluster.end("n3");
  await expect(cluster.restart("n3")).rejects.toThrow(/has format \d+,? and this version reads/);
  await eventually(() =>
    expect(newcomer.stderr).toMatch(/its cluster needs release [\d.]+ or newer/),
  );
  newcomer.signal("SIGTERM");
  await newcomer.finished;
  cluster.programOf = () => program;
  await cluster.restart("n3");
  await cluster.settled({ recovered: true });
}

let released: ReleasedBuild;
beforeAll(async () => {
  if (withoutRelease === undefined) released = await releasedBuild();
});

test.concurrent("a cluster of the last release is replaced node by node, rolled back, replaced again and finalized: no call fails, nothing acknowledged is lost", async ({
  skip,
}) => {
  if (withoutRelease !== undefined) skip(withoutRelease);
  const cluster = await RealCluster.start(3, OPTIONS, 3, () => released.program);
  try {
    await using present = await connect(cluster.addresses, { timeoutMs: 15_000 });
    await using earlier = await released.client.connect(cluster.addresses, {
      timeoutMs: 15_000,
    });
    const load = CheckedLoad.begin([present, earlier], ["strict", "sloppy"]);
    await load.addTransactions();
    // Each build keeps the entries that the other one has written.
    const indexes = { byItem: ["items.sku", "items.n"] } as const;
    const orders = present.bucket("orders", { mode: "lww", indexes });
    let ordered = 0;
    const order = () => orders.put(`${ordered++}`, { items: [{ sku: "tea", n: 1 }] }, { w: 3 });
    await order();
    await expectGroupListed(present, "first");
    await load.goesOn(200);
    const there = [program, released.program] as const;
    const back = [released.program, program] as const;
    for (const [build, earlierBuild] of [there, back]) {
      cluster.programOf = () => build;
      for (const { id } of cluster.nodes) {
        // The other build must also open what a crash has left.
        if (id === "n2") await cluster.kill(id);
        else await cluster.end(id);
        await load.goesOn(50);
        await cluster.restart(id);
        await cluster.settled({ recovered: true });
        load.addBuckets();
        await load.goesOn(100);
        if (id === "n1") await expectAnswers(cluster, earlierBuild);
        await expectFeed(id === "n2" ? earlier : present);
        await order();
        await expectGroupListed(present, `after ${ordered}`);
      }
    }
    cluster.programOf = () => program;
    for (const id of ["n1", "n2"]) {
      await cluster.end(id);
      await cluster.restart(id);
      await cluster.settled();
    }
    await finalizeUpgrade(cluster);
    await eventually(async () => {
      const { entries } = await orders.index("byItem").range({ equals: ["tea", 1] });
      expect(entries).toHaveLength(ordered);
    });
    await expectFeed(present);
    await expectSharedKeys(present, earlier);
    load.addBuckets();
    await load.goesOn(100);
    await expectReleaseRefused(cluster, released);
    await load.goesOn(100);
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(load.misses).toEqual([]);
  } finally {
    await cluster.stop();
  }
});

test.concurrent("in a cluster of the last release and the present build nodes join, lose their disk and leave: nothing acknowledged is lost", {
  tags: "long",
}, async ({ skip }) => {
  if (withoutRelease !== undefined) skip(withoutRelease);
  const programOf = (id: string) => (id === "n2" || id === "n4" ? program : released.program);
  const cluster = await RealCluster.start(4, OPTIONS, 3, programOf);
  const change = async (...words: string[]): Promise<void> => {
    const at = ["--cluster", cluster.addresses, "--timeout-ms", "120000"];
    const { code, stderr } = await cluster.run(["ring", ...words, ...at]);
    expect(code, stderr).toBe(0);
  };
  try {
    await using present = await connect(cluster.addresses, { timeoutMs: 15_000 });
    await using earlier = await released.client.connect(cluster.addresses, {
      timeoutMs: 15_000,
    });
    const load = CheckedLoad.begin([present, earlier], ["strict"]);
    await load.addTransactions();
    await load.goesOn(200);
    await change("join", "n4");
    await load.goesOn(50);
    // One node of each build gets its data from the others.
    for (const id of ["n2", "n3"]) {
      await cluster.end(id);
      rmSync(cluster.node(id).dataDirectory, { recursive: true });
      await cluster.restart(id);
      await cluster.settled({ recovered: true });
      await load.goesOn(50);
    }
    await change("leave", "n1");
    await load.goesOn(50);
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(load.misses).toEqual([]);
  } finally {
    await cluster.stop();
  }
});

test("the released SDK and the command line write, read and list in each of two regions of mixed builds", {
  tags: "long",
}, async ({ skip, onTestFinished }) => {
  if (withoutRelease !== undefined) skip(withoutRelease);
  const programOf = (id: string) => (id === "n1" || id === "n3" ? released.program : program);
  // With N=1 and two owners in a region, a client that computes wrong primaries lists too few keys.
  const cluster = await RealCluster.start(4, ["--replicas-default", "1"], 2, programOf);
  onTestFinished(() => cluster.stop());
  const run = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await cluster.run(line.split(" "));
    expect(code, stderr).toBe(0);
    return stdout + stderr;
  };
  await run("ring name-region eu");
  await run("ring join n3 n4 --region us");
  const keys: string[] = ["first"];
  expect(await run("put notes first 0 --each-region")).toContain("w=1 in eu and us");
  const { receipt } = JSON.parse(await run("get notes first --json"));
  expect(receipt.regions).toEqual(["eu"]);

  for (const near of [
    ["n1", "n2"],
    ["n3", "n4"],
  ]) {
    await using store = await released.client.connect(cluster.node(near[0]!).address, {
      timeoutMs: 15_000,
    });
    const notes = store.bucket<number>("notes");
    for (let value = 0; value < 12; value++) {
      const key = `key${keys.length}`;
      keys.push(key);
      const written = await notes.put(key, value, "unseen", { strict: true });
      expect(near).toContain(written.receipt.coordinator);
      expect(await notes.get(key, { strict: true })).toMatchObject({ value });
    }
    await eventually(async () => {
      const listed: string[] = [];
      for await (const { key } of notes.entries()) listed.push(key);
      expect(listed.sort()).toEqual(keys.toSorted());
    });
  }
});
