import { decodeVersions } from "@coterie/versions";
import { describe, expect, test } from "vitest";
import { Replicas, value } from "../test/replicas.ts";
import {
  Recovery,
  type RecoveryPass,
  type RecoveryPorts,
  recoverPartition,
  type SourceDemand,
} from "./recovery.ts";

function scene(demand: Partial<SourceDemand> = {}, accepts = false) {
  const replicas = new Replicas();
  const { down, recovering, time, moved } = replicas;
  recovering.add("a");
  const ports: RecoveryPorts = {
    timers: time,
    recovering: async () => (recovering.has("a") ? [7] : []),
    demands: () => [{ n: 3, others: ["b", "c"], required: 2, ...demand }],
    compare: replicas.ports("a"),
    acceptsLoss: () => accepts,
    recovered: async () => {
      if (down.has("a's disk")) return "this node's disk is full";
      recovering.delete("a");
      return undefined;
    },
  };
  return { replicas, down, recovering, moved, ports, time };
}

describe("recovery of a partition", () => {
  test("an empty replica ends with everything that any of the sources has", async () => {
    const { replicas, ports, recovering } = scene();
    for (const name of ["k1", "k2", "k3", "k4", "k5"]) replicas.set(name, value(), "b");
    replicas.set("k3", value(), "c");
    replicas.set("k9", value(), "c");
    const outcome = await recoverPartition(ports, 7, () => false);
    expect(outcome).toEqual({ type: "recovered", fetched: 7 });
    expect(replicas.ranges[0], "an empty replica is told of no key").toBe("5 rows b>a");
    expect([...replicas.of("a").keys()].sort()).toEqual(["k1", "k2", "k3", "k4", "k5", "k9"]);
    expect(decodeVersions(replicas.of("a").get("k3")!).siblings).toHaveLength(2);
    expect(recovering.has("a")).toBe(false);
  });

  test("rows that are already here are not fetched again", async () => {
    const { replicas, ports, moved } = scene();
    replicas.set("k1", value(), "a", "b", "c");
    replicas.set("k2", value(), "a");
    replicas.set("k3", value(), "b", "c");
    await recoverPartition(ports, 7, () => false);
    expect(moved).toEqual(["k3 b>a"]);
  });

  test("with fewer sources than N - wMin + 1 it goes on recovering, and names the missing ones", async () => {
    const { ports, down, recovering } = scene();
    down.add("c");
    expect(await recoverPartition(ports, 7, () => false)).toEqual({
      type: "blocked",
      fetched: 0,
      blockers: ["c: it is away"],
    });
    expect(recovering.has("a")).toBe(true);
  });

  test("a source that is recovering itself gives what it has and does not count", async () => {
    const { replicas, ports, recovering } = scene();
    recovering.add("c");
    replicas.set("k1", value(), "c");
    const outcome = await recoverPartition(ports, 7, () => false);
    expect(outcome).toMatchObject({ type: "blocked", fetched: 1 });
  });

  test("where the loss is accepted, sources that recover themselves count, and those that are away do not", async () => {
    const { replicas, ports, recovering, down } = scene({}, true);
    recovering.add("b");
    recovering.add("c");
    down.add("c");
    replicas.set("k1", value(), "b");
    replicas.set("k2", value(), "c");
    const blocked = { type: "blocked", fetched: 1, blockers: ["c: it is away"] };
    expect(await recoverPartition(ports, 7, () => false)).toEqual(blocked);
    down.delete("c");
    const recovered = { type: "recovered", fetched: 1 };
    expect(await recoverPartition(ports, 7, () => false)).toEqual(recovered);
    expect([...replicas.of("a").keys()].sort()).toEqual(["k1", "k2"]);
  });

  test("where the loss is accepted, the only replica counts as it is", async () => {
    const { ports } = scene({ others: [], required: 1 }, true);
    expect(await recoverPartition(ports, 7, () => false)).toMatchObject({ type: "recovered" });
  });

  test("no more sources are read than are needed", async () => {
    const { replicas, ports, moved } = scene({ required: 1 });
    replicas.set("k1", value(), "b");
    replicas.set("k2", value(), "c");
    expect(await recoverPartition(ports, 7, () => false)).toMatchObject({ type: "recovered" });
    expect(moved).toEqual(["k1 b>a"]);
  });

  test("a replica whose disk refuses to end the recovery goes on recovering", async () => {
    const { ports, down, recovering } = scene();
    down.add("a's disk");
    expect(await recoverPartition(ports, 7, () => false)).toEqual({
      type: "blocked",
      fetched: 0,
      blockers: ["this node's disk is full"],
    });
    expect(recovering.has("a")).toBe(true);
  });

  test("while there is an obstacle, rows are fetched, but the recovery does not end", async () => {
    const { replicas, ports, recovering } = scene();
    replicas.set("k1", value(), "b");
    let obstacle: string | undefined = "it waits";
    const recover = () =>
      recoverPartition({ ...ports, obstacle: () => obstacle }, 7, () => {
        obstacle = undefined;
        return false;
      });
    expect(await recover()).toEqual({ type: "blocked", fetched: 1, blockers: ["it waits"] });
    expect(recovering.has("a")).toBe(true);
    expect(await recover()).toMatchObject({ type: "recovered" });
  });

  test("where the loss is accepted no obstacle counts", async () => {
    const { ports } = scene({}, true);
    const stuck = { ...ports, obstacle: () => "it waits" };
    expect(await recoverPartition(stuck, 7, () => false)).toMatchObject({ type: "recovered" });
  });

  test("a demand that no cluster can meet stays blocked, with the reason and the way out", async () => {
    const { ports } = scene({ others: [], required: 1 });
    expect(await recoverPartition(ports, 7, () => false)).toMatchObject({
      stuck: "noCopy",
      blockers: [
        expect.stringMatching(/^no other node has .* N=3: `coterie repair --accept-loss`/),
      ],
    });
  });

  test("a demand can take what recovering sources have. It still waits for those that are away, and names no others", async () => {
    const { replicas, ports, recovering, down } = scene({ evenRecovering: true });
    recovering.add("b");
    down.add("c");
    replicas.set("k1", value(), "b");
    const blocked = { type: "blocked", fetched: 1, blockers: ["c: it is away"] };
    expect(await recoverPartition(ports, 7, () => false)).toEqual(blocked);
    down.delete("c");
    expect(await recoverPartition(ports, 7, () => false)).toMatchObject({ type: "recovered" });
  });

  test("a recovering source that counts for one demand does not count for another", async () => {
    const { ports, recovering } = scene();
    const others = ["b", "c"];
    const demands = () => [
      { n: 3, others, required: 2, evenRecovering: true },
      { n: 3, others, required: 2 },
    ];
    recovering.add("b");
    expect(await recoverPartition({ ...ports, demands }, 7, () => false)).toMatchObject({
      type: "blocked",
      blockers: ["b: it is recovering itself"],
    });
  });
});

describe("Recovery", () => {
  test("tries again in each pass until the sources are back", async () => {
    const { ports, down, recovering, time } = scene();
    const passes: RecoveryPass[] = [];
    down.add("b");
    const recovery = new Recovery(ports, {
      intervalMs: 100,
      onRound: (pass) => passes.push(pass),
    });
    recovery.start();
    await time.run(250);
    expect(recovering.has("a")).toBe(true);
    down.delete("b");
    await time.run(100);
    expect(recovering.has("a")).toBe(false);
    await time.run(500);
    recovery.stop();
    expect(passes.map(({ recovered, blocked }) => [recovered, blocked])).toEqual([
      [0, 1],
      [0, 1],
      [1, 0],
    ]);
  });

  test("does nothing after stop", async () => {
    const { ports, recovering, time } = scene();
    const recovery = new Recovery(ports, { intervalMs: 100 });
    recovery.start();
    recovery.stop();
    await time.run(1_000);
    expect(recovering.has("a")).toBe(true);
  });

  test("partitions that are empty at the sources are not read", async () => {
    const { replicas, ports, time } = scene();
    replicas.set("k1", value(), "b");
    const left = new Set([7, 8, 9]);
    const read: number[] = [];
    const recovery = new Recovery({
      ...ports,
      recovering: async () => [...left],
      // Only partition 7 has something.
      askEmpty: async (_, partitions) => new Set(partitions.filter((each) => each !== 7)),
      compare: {
        ...ports.compare,
        tree: (of) => {
          read.push(of.partition);
          return ports.compare.tree(of);
        },
      },
      recovered: async (partition) => {
        left.delete(partition);
        return undefined;
      },
    });
    recovery.start();
    await time.run(2_500);
    recovery.stop();
    expect([...left]).toEqual([]);
    expect([...new Set(read)]).toEqual([7]);
  });

  test("a source that was empty before the obstacle was gone is asked again", async () => {
    const { ports, recovering, time } = scene();
    let obstacle: string | undefined = "it waits for a new epoch of the ring";
    const recovery = new Recovery(
      {
        ...ports,
        obstacle: () => obstacle,
        askEmpty: async (_, partitions) => {
          obstacle = undefined;
          return new Set(partitions);
        },
      },
      { intervalMs: 100 },
    );
    recovery.start();
    await time.run(150);
    expect(recovering.has("a")).toBe(true);
    await time.run(100);
    recovery.stop();
    expect(recovering.has("a")).toBe(false);
  });
});
