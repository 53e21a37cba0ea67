// @module-tag long
// A release and the present build share linearizable keys while nodes freeze, before and after an upgrade.
import { setTimeout as sleep } from "node:timers/promises";
import { type CoterieError, connect, type Store } from "@coterie/client";
import { expect, onTestFinished, test } from "vitest";
import { program } from "../support/coterie-process.ts";
import { succeed } from "../support/moves.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";

const KEYS = ["a", "b", "c"];
const FREEZES_MS = [60, 150, 400, 900];

interface Call {
  key: string;
  isWrite: boolean;
  value: string;
  version: number;
  beganMs: number;
  endedMs: number;
}

/** Puts and gets through all stores, while each node freezes for each of the times. */
async function callsUnderFreezes(cluster: RealCluster, stores: Store[]): Promise<Call[]> {
  const calls: Call[] = [];
  let isOver = false;
  const run = async (store: Store) => {
    const bucket = store.bucket<string>("shared", { mode: "linearizable" });
    for (let turn = 0; !isOver; turn++) {
      const [key, value] = [KEYS[turn % KEYS.length]!, crypto.randomUUID()];
      const [isWrite, beganMs] = [turn % 2 === 0, performance.now()];
      try {
        const answer = isWrite
          ? { value, ...(await bucket.put(key, value)) }
          : await bucket.get(key);
        if ("value" in answer)
          calls.push({ ...answer, key, isWrite, beganMs, endedMs: performance.now() } as Call);
      } catch (error) {
        // No read may find a write that was refused. No real version is negative.
        if (isWrite && !(error as CoterieError).inDoubt)
          calls.push({ key, isWrite, value, version: -1, beganMs: -1, endedMs: Infinity });
      }
      await sleep(5);
    }
  };
  const loads = [...stores, ...stores].map(run);
  for (const ms of FREEZES_MS) {
    for (const { id } of cluster.nodes) {
      await sleep(300);
      process.kill(cluster.process(id).pid!, "SIGSTOP");
      await sleep(ms);
      process.kill(cluster.process(id).pid!, "SIGCONT");
    }
  }
  isOver = true;
  await Promise.all(loads);
  return calls;
}

/** Versions order the writes of a key. Each write has one, and they follow the order in time. */
function contradictions(calls: Call[]): Call[][] {
  const contradicts = (a: Call, b: Call) =>
    (a.value === b.value ? a.version !== b.version : a.version === b.version && a.version >= 0) ||
    (a.endedMs < b.beganMs && (b.isWrite ? b.version <= a.version : b.version < a.version));
  return calls.flatMap((a) =>
    calls.filter((b) => a.key === b.key && contradicts(a, b)).map((b) => [a, b]),
  );
}

test.skipIf(withoutRelease !== undefined)(
  "keys stay linearizable under short freezes, with a node of the last release and with both SDKs after the upgrade",
  async () => {
    const released = await releasedBuild();
    const cluster = await RealCluster.start(3, ["--partitions", "64"], 3, (id) =>
      id === "n1" ? released.program : program,
    );
    onTestFinished(() => cluster.stop());
    await using present = await connect(cluster.addresses, { timeoutMs: 15_000 });
    await using earlier = await released.client.connect(cluster.addresses, { timeoutMs: 15_000 });
    const mixed = await callsUnderFreezes(cluster, [present, earlier]);
    cluster.programOf = () => program;
    await cluster.end("n1");
    await cluster.restart("n1");
    await cluster.settled();
    await succeed(cluster, "upgrade", "finalize");
    const upgraded = await callsUnderFreezes(cluster, [present, earlier]);
    for (const calls of [mixed, upgraded])
      expect(calls.filter(({ isWrite, version }) => isWrite && version > 0).length).toBeGreaterThan(
        20,
      );
    expect(contradictions([...mixed, ...upgraded]).slice(0, 3)).toEqual([]);
  },
);
