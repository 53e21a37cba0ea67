import type { Store } from "@coterie/client/core";
import type { NodeId } from "@coterie/core";
import type { GetStatusResponse } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { QUORUMS } from "../../../src/clients/harness.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { forgetCells } from "../without-cells.ts";

const ONE_OF_EACH = ["n2", "n6", "n7"];
const KEYS = Array.from({ length: 40 }, (_, i) => `k${i}`).sort();
const STRICT = { strict: true } as const;
const PARTITIONS = 16;
let scenario: Scenario;
let store: Store;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const node = (id: NodeId) => scenario.machine(id).storageNode!;
const prices = () => store.bucket<number>("prices", { merge: "lww" });
const putAll = () => done(Promise.all(KEYS.map((key) => prices().put(key, 1, STRICT))));
const status = async (at = "n1") => (await done(node(at).operators.status())) as GetStatusResponse;

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 9, partitions: PARTITIONS, ...options });
  const { world, cluster } = scenario;
  store = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
}
afterEach(() => scenario.close());

async function lose(...nodes: string[]): Promise<void> {
  scenario.crash(...nodes);
  await scenario.run(15_000);
}

describe("while one node of each cell is down", () => {
  it("a strict read of a bucket that does not exist finds nothing, and creates no bucket", async () => {
    await begin();
    await lose(...ONE_OF_EACH);
    const nowhere = store.rawBucket("nowhere");
    for (const key of KEYS)
      expect(await done(nowhere.get(key, STRICT))).toMatchObject({ siblings: [] });
    expect((await done(store.buckets())).map(({ name }) => name)).toEqual(["story"]);
  });

  it.each([ONE_OF_EACH, ["n1", "n4", "n8"], ["n3", "n5", "n9"]])(
    "a listing during which %s, %s and %s die does not wait for them",
    async (...dying) => {
      await begin();
      await putAll();
      const listed: string[] = [];
      const list = async () => {
        for await (const { key } of prices().keys({ strict: true, timeoutMs: 30_000 }))
          listed.push(key);
      };
      await done(list());
      listed.length = 0;
      for (const { id } of scenario.cluster.nodes)
        scenario.world.network.delay(`${id}/clients`, "app", 20);
      const beganMs = scenario.world.time.monotonicMs();
      const listing = list();
      // The first page is under way.
      await scenario.run(1);
      expect(listed).toEqual([]);
      scenario.crash(...dying);
      await done(listing);
      expect(listed.sort()).toEqual(KEYS);
      expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(10_000);
    },
  );

  it("a bucket is changed and dropped", async () => {
    await begin();
    await putAll();
    await lose(...ONE_OF_EACH);
    expect(await done(store.alterBucket("prices", { r: 1 }))).toMatchObject({ bucket: { r: 1 } });
    await done(store.dropBucket("prices"));
    expect((await done(store.buckets())).map(({ name }) => name)).toEqual(["story"]);
  });
});

describe("the status", () => {
  it("names the mates of each node that is down, and counts the partitions without a majority", async () => {
    await begin();
    const whole = { spareNodes: 1, survivesOnePerCell: true, survivesZone: false };
    expect(await status()).toMatchObject({ couldRegroup: false, margins: [whole] });
    await lose("n2", "n6");
    const criticalNodes = ["n1", "n3", "n4", "n5"];
    expect((await status()).margins).toMatchObject([
      { spareNodes: 0, partitionsWithoutMajority: 0, criticalNodes, survivesOnePerCell: false },
    ]);
    await lose("n5");
    const partitionsWithoutMajority = scenario.cluster.ring.ownersRing(3).partitionsOf("n4").length;
    expect((await status()).margins).toMatchObject([
      { partitionsWithoutMajority, criticalNodes: ["n1", "n3"] },
    ]);
  });

  it("knows that a cluster without cells survives a zone, and could be regrouped", async () => {
    await begin({ nodes: 6, cell: "all", zones: ["a", "b", "c"] });
    expect(await status()).toMatchObject({ couldRegroup: false });
    await forgetCells(scenario);
    expect(await status()).toMatchObject({ couldRegroup: true, margins: [{ survivesZone: true }] });
    await lose("n3");
    expect((await status()).margins[0]!.criticalNodes).not.toContain("n6");
  });

  it("ignores buckets with one copy, and has a margin for each region and for the home all", async () => {
    await begin({ regions: { eu: 6, us: 3 }, bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } });
    const accounts = { ...QUORUMS, name: "accounts", mode: "linearizable" } as const;
    await createBucket(scenario.world, scenario.cluster, accounts, "all");
    expect((await status("eu1")).margins).toMatchObject([
      { region: "eu", spareNodes: 1, survivesOnePerCell: true },
      { region: "us", spareNodes: 1 },
      { region: "all", spareNodes: 1, survivesOnePerCell: false },
    ]);
  });
});
