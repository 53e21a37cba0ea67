import type { Store } from "@coterie/client/core";
import type { NodeId } from "@coterie/core";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const KEYS = Array.from({ length: 100 }, (_, i) => `k${i}`);
const STRICT = { mode: "strict" } as const;
let s: Scenario;
let store: Store;
afterEach(() => s.close());

const forAllKeys = <T>(call: (key: string) => Promise<T>) =>
  s.world.until(Promise.all(KEYS.map(call)), 60_000);
const story = () => store.bucket<string>("story");
const exact = () => store.bucket<string>("exact", { mode: "linearizable" });
const phase = () => s.cluster.ring.record.phase;
const primaries = (key: string) => s.nodesOf(key).slice(0, 3);
const holds = (node: NodeId, key: string) => s.stored(node).some((row) => row.key === key);

async function join(id: NodeId, waitMs = 30_000): Promise<void> {
  const nodes = [{ id, weight: 1, zone: "", cell: "c2" }];
  expect(await s.changeRing("n3", { kind: "join", nodes })).toBe("done");
  await s.run(waitMs);
}

/** Cells of three and of two owners. When n6 completes the second one, the first three owners gain partitions. */
async function begin(options: ScenarioOptions = {}): Promise<void> {
  s = await Scenario.begin({ nodes: 6, owners: 3, partitions: 32, ...options });
  await join("n4");
  await join("n5");
  const { world, cluster } = s;
  store = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
}

describe("a join in which an old owner with a full disk gains partitions", () => {
  it("ends, frees that owner of rows, and gives it the others when it has room", async () => {
    await begin();
    await forAllKeys((key) => story().put(key, key, "unseen", STRICT));
    await s.run(2_000);
    const had = KEYS.filter((key) => holds("n1", key));
    s.machine("n1").disk.fillToReserve();

    await join("n6");

    expect(phase()).toBe("stable");
    const owned = KEYS.filter((key) => primaries(key).includes("n1"));
    const kept = had.filter((key) => owned.includes(key));
    expect(kept.length).toBeLessThan(Math.min(had.length, owned.length));
    expect(KEYS.filter((key) => holds("n1", key))).toEqual(kept);
    s.machine("n1").disk.heal();
    await s.run(15_000);
    expect(KEYS.filter((key) => holds("n1", key))).toEqual(owned);
  });

  it("switches only when a write quorum of the new primaries has each write", async () => {
    await begin({ hintBytesMax: 0 });
    s.machine("n2").disk.fillToReserve();
    await forAllKeys((key) => story().put(key, key, "unseen", STRICT));
    await s.run(1_000);
    s.machine("n2").disk.heal();
    s.machine("n1").disk.fillToReserve();

    await join("n6", 0);
    for (let step = 0; step < 1_000 && phase() === "joining"; step++) await s.run(20);

    expect(phase()).toBe("switched");
    const nodes = ["n1", "n2", "n3", "n4", "n5", "n6"];
    const holders = KEYS.map((key) => nodes.filter((node) => holds(node, key)));
    await s.run(30_000);
    const copies = KEYS.map(
      (key, i) => primaries(key).filter((node) => holders[i]!.includes(node)).length,
    );
    expect(Math.min(...copies)).toBe(2);
  });

  it("keeps the linearizable writes that an owner that stays has missed", async () => {
    await begin();
    s.crash("n2");
    await s.run(15_000);
    // Linearizable keys have no hints, so n2 still lacks them during the join.
    await forAllKeys((key) => exact().put(key, key));
    s.machine("n1").disk.fillToReserve();
    await s.start("n2");
    await s.run(2_000);

    await join("n6");

    expect(phase()).toBe("stable");
    s.crash("n3");
    s.machine("n1").disk.heal();
    await s.run(15_000);
    const reads = await forAllKeys((key) => exact().get(key));
    expect(reads.map((read) => read.kind === "value" && read.value)).toEqual(KEYS);
  });

  it("waits for room if a bucket needs every replica for a write", async () => {
    await begin({ bucket: { r: 1, rMin: 1, w: 3, wMin: 3 } });
    await forAllKeys((key) => story().put(key, key, "unseen", STRICT));
    s.machine("n1").disk.fillToReserve();

    await join("n6");

    expect(phase()).toBe("joining");
    s.machine("n1").disk.heal();
    await s.run(15_000);
    expect(phase()).toBe("stable");
    expect(KEYS.filter((key) => !primaries(key).every((node) => holds(node, key)))).toEqual([]);
  });
});
