// Steps that move partitions between real nodes. Each resolves to the seconds that it took.
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "./eventually.ts";
import type { Cluster, RealCluster } from "./real-cluster.ts";

const MOVE_MS_MAX = 1_800_000;
const POLL_MS = 200;
/** While a tenth of the rows or more is missing. Each look takes CPU from the nodes. */
const EARLY_POLL_MS = 1_000;

interface NodeStatus {
  readonly id: string;
  readonly rows: number;
  readonly recoveringPartitions: number;
}

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return (performance.now() - beganMs) / 1_000;
}

export async function succeed(cluster: Cluster, ...args: string[]): Promise<void> {
  const { code, stderr } = await cluster.run(args);
  if (code !== 0) throw new Error(`${args.join(" ")} ended with ${code}: ${stderr}`);
}

export function join(cluster: RealCluster, id: string): Promise<number> {
  return secondsOf(() => succeed(cluster, "ring", "join", id, "--timeout-ms", String(MOVE_MS_MAX)));
}

/** Kills a node, and gives its partitions to another one. The time counts from the moment that it is called dead. */
export async function replace(cluster: RealCluster, dead: string, id: string): Promise<number> {
  await cluster.kill(dead);
  await eventually(async () => {
    await sleep(POLL_MS);
    await succeed(cluster, "ring", "replace", dead, id, "--plan");
  });
  const args = ["ring", "replace", dead, id, "--timeout-ms", String(MOVE_MS_MAX)];
  return secondsOf(() => succeed(cluster, ...args));
}

export async function wipeAndRecover(cluster: RealCluster, id: string): Promise<number> {
  const rows = await rowsAt(cluster, id);
  await cluster.kill(id);
  rmSync(cluster.node(id).dataDirectory, { recursive: true });
  return secondsOf(async () => {
    await cluster.restart(id);
    let pollMs = POLL_MS;
    await eventually(async () => {
      await sleep(pollMs);
      const now = await statusOf(cluster, id);
      pollMs = now.rows < 0.9 * rows ? EARLY_POLL_MS : POLL_MS;
      if (now.recoveringPartitions > 0 || now.rows < rows)
        throw new Error(`${id} is recovering, and has ${now.rows} of ${rows} rows`);
    }, MOVE_MS_MAX);
  });
}

export async function rowsAt(cluster: RealCluster, id: string): Promise<number> {
  return (await eventually(() => statusOf(cluster, id))).rows;
}

async function statusOf(cluster: RealCluster, id: string): Promise<NodeStatus> {
  const nodes: NodeStatus[] = JSON.parse((await cluster.run(["status", "--json"])).stdout).nodes;
  const node = nodes.find((each) => each.id === id);
  if (typeof node?.rows !== "number") throw new Error(`${id} does not answer`);
  return node;
}
