import { type RingRecord, RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import type { ChangeVerdict } from "@coterie/rebalance";
import { beforeEach, describe, expect, test } from "vitest";
import type { RecoveringPartition } from "../../local/storage/node-store.ts";
import { RecoveryEpochs } from "./recovery-epochs.ts";

const OWNERS = ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" }));

describe("the epoch that a recovery waits for", () => {
  let timeMs = 0;
  let register: RingRecord;
  let steps: number[];
  let marks: Map<number, number>;
  let isReachable: boolean;
  let writes: number;
  let reads: number;
  let onStep: () => void;
  /** The ring that the node has. Undefined: the newest one. */
  let known: RingRecord | undefined;

  let steppedMs: number;

  beforeEach(() => {
    timeMs = 0;
    steppedMs = 0;
    register = stableRing({ epoch: 7, partitions: 16, owners: OWNERS });
    steps = [];
    marks = new Map([
      [1, 0],
      [2, 0],
    ]);
    isReachable = true;
    writes = 0;
    reads = 0;
    onStep = () => {};
    known = undefined;
  });

  function start(): RecoveryEpochs {
    const store = {
      recoveringPartitions: async (): Promise<readonly RecoveringPartition[]> =>
        [...marks].map(([partition, epoch]) => ({ partition, epoch, mark: 1 })),
      endAllRecovery: async () => marks.clear(),
      writeGate: { isRingDistrusted: false, trustRing: () => {} },
      setRecoveryEpoch: async (epoch: number, of: readonly RecoveringPartition[]) => {
        writes++;
        for (const { partition } of of) marks.set(partition, epoch);
      },
    };
    const unreachable = { type: "failed", reason: "1 of a, b, c promised" } as const;
    const newestRecord = async () => {
      if (!isReachable) return unreachable;
      reads++;
      return { type: "ok", record: register } as const;
    };
    const replaceRecord = async (change: (record: RingRecord) => ChangeVerdict) => {
      if (!isReachable) return unreachable;
      reads++;
      const verdict = change(register);
      if (verdict.type === "refused") return verdict;
      onStep();
      steppedMs = timeMs;
      register = verdict.record;
      steps.push(register.epoch);
      return { type: "done", record: register } as const;
    };
    return new RecoveryEpochs({
      self: "a",
      clock: { nowMs: () => timeMs, monotonicMs: () => timeMs },
      timers: {
        after: (_, run) => {
          queueMicrotask(run);
          return { cancel: () => {} };
        },
      },
      store,
      cluster: {
        get ring() {
          return new RingView(known ?? register);
        },
      },
      peers: { isUp: (id) => isReachable || id === "b" },
      installedRing: {
        untilInstalled: async () => {},
        get isEpochOld() {
          return timeMs - steppedMs >= 1_800_000;
        },
      },
      ringRegister: { newestRecord, replaceRecord },
    });
  }

  const all = () => true;

  test("comes with one epoch step for all marked partitions", async () => {
    const before = register;
    const epochs = start();
    await epochs.prepare(all);
    expect(steps).toEqual([8]);
    expect(register).toEqual({ ...before, epoch: 8 });
    expect([...marks.values()]).toEqual([8, 8]);
    expect(epochs.obstacle(1)).toBeUndefined();
    await epochs.prepare(all);
    expect(steps).toEqual([8]);
  });

  test("comes only twice an hour for a disk that never stops losing data, and at once again after a rest", async () => {
    const epochs = start();
    const stepsIn = async (minutes: number): Promise<number> => {
      steps = [];
      for (let left = minutes; left > 0; left--, timeMs += 60_000) {
        marks.set(1, 0);
        await epochs.prepare(all);
      }
      return steps.length;
    };
    expect(await stepsIn(100)).toBe(100);
    expect(await stepsIn(601)).toBe(20);
    expect(epochs.obstacle(1)).toMatch(/replace its disk/);
    timeMs += 3 * 86_400_000;
    expect(await stepsIn(10)).toBe(3);
  });

  test("is durable before the step is asked for, so that a crash in between costs no second one", async () => {
    onStep = () => {
      throw new Error("crash");
    };
    await expect(start().prepare(all)).rejects.toThrow("crash");
    expect([...marks.values()]).toEqual([8, 8]);
    onStep = () => {};
    await start().prepare(all);
    expect(steps).toEqual([8]);
    expect(writes).toBe(1);
  });

  test("may come with a step that another node takes", async () => {
    marks = new Map([[1, 8]]);
    register = { ...register, epoch: 8 };
    const epochs = start();
    await epochs.prepare(all);
    expect(steps).toEqual([]);
    expect(epochs.obstacle(1)).toBeUndefined();
  });

  test("is asked for once in ten seconds, however often data is lost", async () => {
    const epochs = start();
    await epochs.prepare(all);
    for (timeMs = 1_000; timeMs < 10_000; timeMs += 1_000) {
      marks.set(3, 0);
      await epochs.prepare(all);
      expect(epochs.obstacle(3)).toBe("it waits for a new epoch of the ring");
      expect(epochs.obstacle(1), "others go on").toBeUndefined();
    }
    expect(steps).toEqual([8]);
    await epochs.prepare(all);
    expect(steps).toEqual([8, 9]);
    expect(epochs.obstacle(3)).toBeUndefined();
  });

  test("is asked for before a node that may know an old ring confirms anything, and only then", async () => {
    let asked = 0;
    const asks = async (epoch: number): Promise<boolean> => {
      marks = new Map([[1, epoch]]);
      asked = reads;
      await start().catchUp();
      return reads > asked;
    };
    expect(await asks(0), "no epoch is set: its disk was lost just now").toBe(true);
    expect(await asks(8), "it was, and the node stopped before it had the ring").toBe(true);
    expect(await asks(7)).toBe(false);
    expect(steps).toEqual([]);
  });

  test("is the newest one for partitions that this node does not own, without a step", async () => {
    const epochs = start();
    await epochs.prepare(() => false);
    expect(steps).toEqual([]);
    expect(epochs.obstacle(1)).toBeUndefined();
  });

  test("is still missing if this node has an old ring, also for partitions that it does not own there", async () => {
    known = { ...register, epoch: 6 };
    const epochs = start();
    await epochs.prepare(() => false);
    expect(epochs.obstacle(1)).toBe("it waits for a new epoch of the ring");
    known = register;
    await epochs.prepare(() => false);
    expect(epochs.obstacle(1)).toBeUndefined();
    expect(steps).toEqual([]);
  });

  test("is unknown without a majority of the owners, also for partitions that this node does not own", async () => {
    isReachable = false;
    const epochs = start();
    await epochs.prepare(() => false);
    expect(epochs.obstacle(1)).toContain("c cannot be reached");
  });

  test("is not waited for by a newcomer: it owns nothing in the newest ring, and has lost nothing", async () => {
    const owners = OWNERS.filter(({ id }) => id !== "a");
    register = { ...register, owners };
    await start().catchUp();
    expect(marks.size).toBe(0);
    expect(steps).toEqual([]);
  });

  test("is waited for by an owner that an old ring does not name", async () => {
    const owners = OWNERS.filter(({ id }) => id !== "a");
    known = { ...register, epoch: 6, owners };
    await start().catchUp();
    expect(marks.size).toBe(2);
    isReachable = false;
    known = undefined;
    register = { ...register, owners };
    await start().catchUp();
    expect(marks.size, "no majority has told the newest ring").toBe(2);
  });

  test("cannot come without a majority of the owners, and the obstacle names the missing nodes", async () => {
    isReachable = false;
    const epochs = start();
    await epochs.prepare(all);
    expect(epochs.obstacle(1)).toBe(
      "a new epoch of the ring needs a majority of the owners, and c cannot be reached",
    );
    isReachable = true;
    await epochs.prepare(all);
    expect(epochs.obstacle(1)).toBeUndefined();
  });
});
