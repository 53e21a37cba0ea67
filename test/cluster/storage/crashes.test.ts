import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { type Load, startLoad } from "../../support/load.ts";
import { RealCluster } from "../../support/real-cluster.ts";

describe("three nodes at N=3 R=W=2", () => {
  let cluster: RealCluster;

  beforeAll(async () => {
    cluster = await RealCluster.start();
  });

  afterAll(() => cluster.stop());

  async function expectNothingLost(load: Load): Promise<void> {
    for (const index of cluster.nodes.keys()) {
      expect(await load.lostThrough([cluster.nodes[index]!.address])).toEqual([]);
    }
  }

  test("two nodes killed: a quorum call fails long before its deadline and says what is missing; once one is back it succeeds", async () => {
    // A new bucket needs a majority.
    expect((await cluster.run(["put", "carts", "alice", "milk"])).code).toBe(0);
    await cluster.kill("n2", "n3");
    const alone = cluster.node("n1").address;
    const beganMs = Date.now();
    const put = ["put", "carts", "bob", "bread", "--cluster", alone, "--json"];
    const failed = await cluster.run([...put, "--timeout-ms", "20000"]);
    expect(Date.now() - beganMs).toBeLessThan(20_000);
    expect([4, 5]).toContain(failed.code);
    const { error } = JSON.parse(failed.stderr);
    expect(error).toMatchObject({ required: 2 });
    expect(error.received).toBeLessThan(2);
    const get = await cluster.run(["get", "carts", "bob", "--cluster", alone]);
    expect(get.code).toBe(4);
    const one = await cluster.run(["get", "carts", "bob", "--r", "1", "--cluster", alone]);
    expect([0, 3]).toContain(one.code);

    await cluster.restart("n3");
    await eventually(async () => expect((await cluster.run(put)).code).toBe(0));
    await cluster.restart("n2");
    await cluster.settled();
  });

  test("all three killed under load and restarted: every acknowledged write is there", async () => {
    const load = startLoad({
      via: cluster.nodes.map(({ address }) => address),
      pace: { clients: 12 },
    });
    await load.acknowledge(300);
    await cluster.kill("n1", "n2", "n3");
    const acknowledged = load.acknowledged.size;
    await cluster.restart("n1", "n2", "n3");
    await cluster.settled();
    await load.acknowledge(50);
    await load.stop();
    expect(acknowledged).toBeGreaterThanOrEqual(300);
    expect(load.acknowledged.size).toBeGreaterThan(acknowledged);
    await expectNothingLost(load);
  });
});

test("a node whose log was damaged while it was down says at each start where it keeps that log", async () => {
  const cluster = await RealCluster.start(1);
  onTestFinished(() => cluster.stop());
  const { dataDirectory } = cluster.node("n1");
  const logs = () => readdirSync(dataDirectory).filter((name) => name.includes("-wal"));
  for (let i = 0; i < 20; i++) await cluster.run(["put", "carts", `${i}`, "milk"]);
  await cluster.kill("n1");
  const log = join(dataDirectory, logs()[0]!);
  const bytes = readFileSync(log);
  const page = 8_192 + 24;
  bytes[bytes.length - 10 * page + 5_000]! ^= 16;
  writeFileSync(log, bytes);

  for (const starts of [1, 2]) {
    await cluster.restart("n1");
    const told = cluster
      .log("n1")
      .split("\n")
      .filter((line) => line.includes("files were damaged"));
    const kept = logs().filter((name) => name.includes("damaged"));
    expect(kept).toHaveLength(1);
    expect(told.map((line) => JSON.parse(line).file)).toEqual(
      new Array(starts).fill(join(dataDirectory, kept[0]!)),
    );
    await cluster.end("n1");
  }
});
