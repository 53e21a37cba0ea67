import type { Store } from "@coterie/client/core";
import type { NodeId } from "@coterie/core";
import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { backUp } from "../backup/back-up.ts";
import { operatorAt } from "./ring-operator.ts";

const KEYS = Array.from({ length: 100 }, (_, i) => `k${i}`);
const STRICT = { strict: true } as const;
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

describe("an owner that has skipped partitions", () => {
  const WRITE_ALL = { bucket: { r: 1, rMin: 1, w: 3 } };
  const SORTED = KEYS.toSorted();
  const done = <T>(call: Promise<T>) => s.world.until(call, 120_000);
  const recovering = async (node: NodeId) =>
    (await done(s.machine(node).stats())).recoveringPartitions;
  const keysOf = (listed: AsyncIterable<{ key: string }>): Promise<string[]> => {
    const collect = async (): Promise<string[]> => {
      const keys: string[] = [];
      for await (const { key } of listed) keys.push(key);
      return keys.sort();
    };
    return done(collect());
  };

  /** Writes all keys, and lets n6 join while the disk of n1 is full. From then on, the client asks only n1. */
  async function skipAtN1(
    write: (key: string) => Promise<unknown> = (key) => story().put(key, key, "unseen", STRICT),
  ): Promise<void> {
    await forAllKeys(write);
    s.machine("n1").disk.fillToReserve();
    await join("n6");
    expect(phase()).toBe("stable");
    const { world, cluster } = s;
    const only = { address: s.machine("n1").address, storeOptions: { discover: false } };
    const options = { name: "beside n1", world, cluster, random: world.random, ...only };
    store = (await SdkProcess.start(options)).store;
  }

  async function missedKeys(options: { strict: boolean }): Promise<string[]> {
    const reads = await forAllKeys((key) => story().get(key, options));
    return KEYS.filter((_, i) => reads[i]!.kind !== "value");
  }

  it.each([true, false])("does not count for gets with R=1 (strict: %s)", async (strict) => {
    await begin(WRITE_ALL);
    await skipAtN1();

    expect(await missedKeys({ strict })).toEqual([]);
  });

  it("does not count after a restart, nor for a W that only the call has named", async () => {
    await begin({ bucket: { rMin: 1 } });
    await skipAtN1((key) => story().put(key, key, "unseen", { ...STRICT, level: "all" }));
    s.crash("n1");
    await s.start("n1");
    s.machine("n1").disk.fillToReserve();
    await s.run(5_000);

    const reads = await forAllKeys((key) => story().get(key, { ...STRICT, r: 1 }));
    expect(reads.filter(({ kind }) => kind !== "value")).toEqual([]);
  });

  it.each(["keys", "entries"] as const)("does not count for a listing of %s", async (call) => {
    await begin(WRITE_ALL);
    await skipAtN1();

    expect(await keysOf(story()[call](STRICT))).toEqual(SORTED);
  });

  it("does not count for ranges of groups", async () => {
    await begin(WRITE_ALL);
    await skipAtN1((key) => story().group(key).put("k", key, "unseen", STRICT));

    const pages = await forAllKeys((key) => story().group(key).range(STRICT));
    expect(KEYS.filter((_, i) => pages[i]!.entries.length === 0)).toEqual([]);
  });

  it("does not count for queries", async () => {
    await begin(WRITE_ALL);
    const indexed = () =>
      store.bucket<{ rank: number }>("story", { indexes: { byRank: ["rank"] } });
    await done(indexed().index("byRank").ready());
    await skipAtN1((key) => indexed().put(key, { rank: 1 }, "unseen", STRICT));

    expect(await keysOf(indexed().index("byRank").entries(STRICT))).toEqual(SORTED);
  });

  it("hides no write from a feed or a backup", async () => {
    await begin(WRITE_ALL);
    await done(story().enableFeed());
    const cursor = await done(story().feedCursor());
    await skipAtN1();
    async function* changes() {
      for await (const { entries, caughtUp } of story().feed({ cursor })) {
        yield* entries;
        if (caughtUp) return;
      }
    }

    expect([...new Set(await keysOf(changes()))]).toEqual(SORTED);
    const { rows, incomplete } = await backUp(s, "n1");
    expect({ rows: rows.length, incomplete }).toEqual({ rows: KEYS.length, incomplete: [] });
  });

  it("recovers from one other replica when it has room, so that a lost disk needs no operator", async () => {
    await begin(WRITE_ALL);
    await skipAtN1();
    const skipped = KEYS.find((key) => primaries(key).includes("n1") && !holds("n1", key))!;
    const lost = primaries(skipped).find((node) => node !== "n1")!;
    s.crash(lost);
    s.machine(lost).wipe();
    await s.start(lost);

    s.machine("n1").disk.heal();
    await s.run(30_000);

    expect([await recovering("n1"), await recovering(lost)]).toEqual([[], []]);
    expect(await missedKeys({ strict: true })).toEqual([]);
  });

  it("stops recovering them if the join is aborted", async () => {
    await begin();
    await forAllKeys((key) => story().put(key, key, "unseen", STRICT));
    s.machine("n1").disk.fillToReserve();
    await join("n6", 0);
    s.crash("n6");
    await s.run(10_000);
    expect(await recovering("n1")).not.toEqual([]);

    await operatorAt(s, "n3").amend(Order.ABORT);
    await s.run(10_000);

    expect(await recovering("n1")).toEqual([]);
  });
});
