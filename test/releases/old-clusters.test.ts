// A cluster whose data is older than the last release raises its feature level at its start, whoever is there.
//
// The nodes listen at other addresses than those that wrote the data. While owners are missing, such a node waits a
// minute for their objections. So the tests run side by side.
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { connect } from "@coterie/client";
import { LEVEL_OF, LOWEST_RUNNING_LEVEL } from "@coterie/core";
import { FEATURE_LEVEL } from "@coterie/shard-engine";
import { adminClient, GrpcDialer } from "@coterie/transport-grpc";
import { NodeHelloSchema, ReplicaService } from "@coterie/wire";
import { expect, type TestContext, test } from "vitest";
import { command, program } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";
import {
  expectReads,
  expectResumed,
  STORED_CLUSTERS,
  type StoredCluster,
  unpackCluster,
} from "./stored-clusters.ts";

const WAITS = "serves when a majority of the owners has agreed to raise the feature level to 10";
const STEPS = "Stop all nodes, install 0.11.0 on each, and start them again";
const OBJECTIONS_MS = 60_000;

function ofLevel(level: number): StoredCluster {
  return STORED_CLUSTERS.find(({ featureLevel }) => featureLevel === level)!;
}

async function open(stored: StoredCluster, context: TestContext, spares = 0): Promise<RealCluster> {
  const cluster = await unpackCluster(stored, spares);
  context.onTestFinished(() => cluster.stop());
  return cluster;
}

const idsOf = ({ nodes }: RealCluster): string[] => nodes.map(({ id }) => id);
const addressesOf = ({ nodes }: RealCluster): string[] => nodes.map(({ address }) => address);

/** Starts nodes, and does not wait until they serve. */
function launch(cluster: RealCluster, ids: readonly string[]): void {
  for (const id of ids) cluster.process(id).start();
}

/** Repeats a command at the first node until it succeeds, and returns what it has printed. */
function run(cluster: RealCluster, line: string): Promise<string> {
  return eventually(async () => {
    const { address } = cluster.nodes[0]!;
    const { code, stdout, stderr } = await command(
      [...line.split(" "), "--cluster", address],
      address,
    );
    // `status` ends with 4 while reads and writes fail, and still prints what it has found.
    const hasReported = line === "status" && code === 4 && stdout !== "";
    if (!hasReported) expect(code, `${line}: ${stderr}`).toBe(0);
    return stdout;
  }, OBJECTIONS_MS + PATIENCE_MS);
}

async function levelOf(cluster: RealCluster): Promise<number> {
  return JSON.parse(await run(cluster, "upgrade --json")).featureLevel;
}

/** Kills the nodes as soon as one of them has a newer ring than its stored one. Its files are being converted then. */
async function killAtRaise(cluster: RealCluster, ids: readonly string[]): Promise<void> {
  const hasRaised = (id: string): boolean =>
    cluster.log(id).split("a new ring is in use").length > 2;
  const untilMs = performance.now() + OBJECTIONS_MS + PATIENCE_MS;
  while (!ids.some(hasRaised) && performance.now() < untilMs) await sleep(5);
  await cluster.kill(...ids);
  expect(ids.some(hasRaised), cluster.log(ids[0]!)).toBe(true);
}

async function expectReadsAfterFinalize(
  stored: StoredCluster,
  cluster: RealCluster,
): Promise<void> {
  await run(cluster, "upgrade finalize");
  await cluster.end(...idsOf(cluster));
  await cluster.restart(...idsOf(cluster));
  await cluster.settled();
  expect(await levelOf(cluster)).toBe(FEATURE_LEVEL);
  await expectReads(stored, addressesOf(cluster));
}

/** Whether the node has finished a repair that verifies, since its start. */
async function hasVerified(cluster: RealCluster, id: string): Promise<boolean> {
  const admin = adminClient(cluster.node(id).address, { timeoutMs: PATIENCE_MS });
  const result = await admin.getRepair({}).finally(() => admin.close());
  if (result.type === "failed") throw new Error(result.error.message);
  const { running, verification } = result.response.nodes.find(({ nodeId }) => nodeId === id)!;
  return !running && verification !== undefined;
}

for (const stored of STORED_CLUSTERS) {
  const { commit, archive, featureLevel } = stored;
  const isOld = featureLevel < LOWEST_RUNNING_LEVEL;
  const longUnlessOf = (level: number) => ({ tags: stored === ofLevel(level) ? [] : ["long"] });

  test.concurrent(
    `${archive} of ${commit} is read whole without its third node, after kills during the conversion, with that node, and after finalizing`,
    longUnlessOf(1),
    async (context) => {
      const cluster = await open(stored, context);
      const late = idsOf(cluster)[2]!;
      const first = idsOf(cluster).filter((id) => id !== late);
      launch(cluster, first);
      if (isOld) await killAtRaise(cluster, first);
      else await run(cluster, "status");
      await cluster.restart(...first);
      expect(await levelOf(cluster)).toBe(LOWEST_RUNNING_LEVEL);
      // The program of 0.3.0 has a bucket whose reads need all three replicas.
      if (commit !== "92ca22a") await expectReads(stored, addressesOf(cluster));

      launch(cluster, [late]);
      if (isOld) await killAtRaise(cluster, [late]);
      await cluster.restart(late);
      await cluster.settled({ recovered: true });
      // The node verifies although it was raised in its previous start.
      const mustVerify = featureLevel < LEVEL_OF.linkedKeys;
      await eventually(async () => expect(await hasVerified(cluster, late)).toBe(mustVerify));
      await expectReads(stored, addressesOf(cluster));
      await expectReadsAfterFinalize(stored, cluster);
      expect(await hasVerified(cluster, late)).toBe(false);
      await expectResumed(stored, addressesOf(cluster));
    },
  );

  test.concurrent(
    `${archive} of ${commit} is read whole after the ring was forced with one survivor of each cell and region`,
    longUnlessOf(5),
    async (context) => {
      const cluster = await open(stored, context);
      const survivors = idsOf(cluster).filter((_, index) => index % 3 === 0);
      const lost = idsOf(cluster).filter((id) => !survivors.includes(id));
      // Five owners have no cells, so no two of them have all keys. There, n5 comes back with its data.
      const wiped = cluster.nodes.length === 5 ? lost.slice(0, -1) : lost;
      for (const id of wiped) rmSync(cluster.node(id).dataDirectory, { recursive: true });
      launch(cluster, survivors);
      await run(cluster, "ring status");
      if (isOld) {
        const advice = new RegExp(
          `${WAITS}: start ${lost[0]}.* with release 0.11.0.*coterie ring status`,
        );
        await eventually(async () => expect(await run(cluster, "status")).toMatch(advice));
        const put = await cluster.run([
          "put",
          "notes",
          "early",
          "1",
          "--timeout-ms",
          "3000",
          "--cluster",
          cluster.nodes[0]!.address,
        ]);
        expect(put.stderr).toContain(WAITS);
        expect(await levelOf(cluster)).toBe(featureLevel);
      }
      await run(cluster, `ring force ${lost.join(" ")} --yes`);
      await cluster.restart(...survivors);
      expect(await levelOf(cluster)).toBe(LOWEST_RUNNING_LEVEL);

      await cluster.restart(...lost);
      await cluster.settled();
      await run(cluster, "repair --accept-loss");
      await cluster.settled({ recovered: true });
      await expectReads(stored, addressesOf(cluster));
      await expectReadsAfterFinalize(stored, cluster);
    },
  );
}

/** Lets the last release run on the data of the one before it. It leaves the feature level as it is. */
async function underLastRelease(
  stored: StoredCluster,
  context: TestContext,
  spares = 0,
): Promise<RealCluster> {
  if (withoutRelease !== undefined) context.skip(withoutRelease);
  const released = await releasedBuild();
  const cluster = await open(stored, context, spares);
  cluster.programOf = () => released.program;
  await cluster.restart(...idsOf(cluster));
  await cluster.settled();
  expect(await levelOf(cluster)).toBe(stored.featureLevel);
  return cluster;
}

test.concurrent("one upgraded node raises a cluster of the last release that was not finalized, and can go back", async (context) => {
  const stored = ofLevel(LOWEST_RUNNING_LEVEL - 1);
  const cluster = await underLastRelease(stored, context);
  await using store = await connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
  // At its level, a value with several lists gets no entries.
  const indexes = { byItem: ["items.sku", "items.n"] } as const;
  const orders = store.bucket("orders", { mode: "lww", indexes });
  const teas = async () => (await orders.index("byItem").range({ equals: ["tea", 1] })).entries;
  await orders.put("1", { items: [{ sku: "tea", n: 1 }] }, { w: 3 });
  expect(await teas()).toEqual([]);
  for (const build of [program, cluster.programOf("n2")]) {
    await cluster.end("n2");
    cluster.programOf = () => build;
    await cluster.restart("n2");
    await cluster.settled();
    expect(await levelOf(cluster)).toBe(LOWEST_RUNNING_LEVEL);
    await expectReads(stored, addressesOf(cluster));
    await eventually(async () => expect(await teas()).toMatchObject([{ key: "1" }]));
  }
});

test.concurrent("a join that began at an old feature level ends after the raise", async (context) => {
  const stored = ofLevel(LOWEST_RUNNING_LEVEL - 1);
  const cluster = await underLastRelease(stored, context, 1);
  await run(cluster, "ring join n4 --throttle 1KB --no-wait");
  await run(cluster, "ring pause");
  await cluster.kill(...idsOf(cluster));
  cluster.programOf = () => program;
  await cluster.restart(...idsOf(cluster));
  expect(JSON.parse(await run(cluster, "ring status --json"))).toMatchObject({ phase: "joining" });
  expect(await levelOf(cluster)).toBe(LOWEST_RUNNING_LEVEL);
  await expectReads(stored, addressesOf(cluster));
  for (const line of ["ring throttle auto", "ring resume", "ring status --follow"])
    await run(cluster, line);
  expect(JSON.parse(await run(cluster, "ring --json")).owners).toHaveLength(4);
  await expectReads(stored, addressesOf(cluster));
});

test.concurrent("a node that waits for the raise refuses an older one, and both are told what to do", async (context) => {
  const cluster = await open(ofLevel(9), context);
  launch(cluster, ["n1"]);
  const old = { protocolVersion: 1, nodeId: "n2", version: "0.9.0", featureLevel: 9 };
  const hello = create(NodeHelloSchema, { ...old, address: cluster.node("n2").address });
  const dialer = new GrpcDialer(ReplicaService.method.exchange);
  const refusal = await eventually(
    () =>
      new Promise((resolve, reject) => {
        const channel = dialer.dial(cluster.nodes[0]!.address, {
          frame: (answer) => resolve(answer.hello?.refused?.message),
          closed: reject,
        });
        channel.send({ hello, requests: [] }, () => {});
      }),
  );
  expect(refusal).toMatch(new RegExp(`node n2 at \\S+ runs release 0.9.0.*${STEPS}`));
  await eventually(() => expect(cluster.log("n1")).toContain(STEPS));
});

const FIRST = ["n1", "n2", "n3"];

/**
 * Founds a cluster of 0.9.0 with one key. Of its owners, only `FIRST` run. `coterie init` waits until they have their
 * votes on the ring. An owner that is stopped before that counts as never started.
 */
async function foundOld(owners: readonly string[], context: TestContext): Promise<RealCluster> {
  if (withoutRelease !== undefined) context.skip(withoutRelease);
  const old = await releasedBuild(ofLevel(9).commit);
  const cluster = await RealCluster.unstarted(owners);
  context.onTestFinished(() => cluster.stop());
  cluster.programOf = () => old.program;
  launch(cluster, FIRST);
  await eventually(async () => {
    const at = addressesOf(cluster).slice(0, FIRST.length).join(",");
    const words = ["init", "--owners", owners.join(","), "--partitions", "64", "--cluster", at];
    expect(await cluster.run(words, old)).toMatchObject({ code: 0 });
  });
  await run(cluster, "put carts alice milk");
  return cluster;
}

test.concurrent("nodes of 0.9.0 are refused by the first upgraded one, which serves when the second is upgraded", {
  tags: "long",
}, async (context) => {
  const cluster = await foundOld(FIRST, context);
  cluster.programOf = () => program;
  await cluster.end("n1");
  launch(cluster, ["n1"]);
  for (const id of ["n1", "n2"]) await eventually(() => expect(cluster.log(id)).toContain(STEPS));
  // Longer than a node goes on asking seeds that refuse it.
  await sleep(20_000);
  expect(await run(cluster, "status")).toContain(`${WAITS}: start n2, n3`);
  await cluster.end("n2");
  await cluster.restart("n1", "n2");
  expect(await run(cluster, "get carts alice")).toContain("milk");
  await eventually(() => expect(cluster.log("n3")).toContain("needs release 0.10.0 or newer"));
});

for (const cure of ["starts", "is removed"])
  test.concurrent(`the raise waits for a first owner that was never started, until it ${cure}`, {
    tags: "long",
  }, async (context) => {
    const cluster = await foundOld([...FIRST, "n4"], context);
    await cluster.end(...FIRST);
    cluster.programOf = () => program;
    launch(cluster, FIRST);
    await eventually(async () =>
      expect(await run(cluster, "status")).toContain("n4 was never started"),
    );
    if (cure === "starts") await cluster.restart("n4");
    else await run(cluster, "ring remove n4");
    await cluster.restart(...FIRST);
    expect(await levelOf(cluster)).toBe(LOWEST_RUNNING_LEVEL);
    expect(await run(cluster, "get carts alice")).toContain("milk");
  });
