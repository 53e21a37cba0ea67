import { spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** The commands through which nodes and clients are started. Both are empty if they share all cores. */
export interface Cores {
  readonly nodes: string[];
  readonly clients: string[];
}

/** Gives the nodes the first core that this process may use, and the clients the second, if that is possible. */
export function separateCores(): Cores {
  const [first, second] = allowedCores();
  if (second === undefined || spawnSync("taskset", ["--version"]).status !== 0)
    return { nodes: [], clients: [] };
  return { nodes: ["taskset", "-c", `${first}`], clients: ["taskset", "-c", `${second}`] };
}

/** So many busy processes leave the nodes about half of their core. */
const RIVALS = 3;
/** They end by themselves if this process is killed. */
const RIVAL_SECONDS_MAX = 600;

/**
 * Makes the nodes slower during the work. A call costs its client about as much CPU as all nodes together, so a core of
 * clients could not offer more than a whole core of nodes can do.
 */
export async function withSlowNodes<T>(work: () => Promise<T>, count = RIVALS): Promise<T> {
  const spin = ["timeout", `${RIVAL_SECONDS_MAX}`, "sh", "-c", "while :; do :; done"];
  const [taskset, ...core] = separateCores().nodes;
  // Linux may share a core by session, and each node has one of its own.
  const rivals = Array.from({ length: taskset === undefined ? 0 : count }, () =>
    spawn(taskset!, [...core, ...spin], { stdio: "ignore", detached: true }),
  );
  const end = (): void => {
    process.off("exit", end);
    for (const rival of rivals) rival.kill();
  };
  process.once("exit", end);
  return work().finally(end);
}

/** A sentence for the output. */
export function coresToText(): string {
  return separateCores().nodes.length > 0
    ? "All nodes share one core, and all clients another."
    : "The clients take CPU from the nodes, because `taskset` or a second core is missing. So the figures under overload are too low.";
}

/** Linux lists them like `0-3,8`. */
function allowedCores(): number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync("/proc/self/status", "utf8"))![1]!;
  return list.split(",").flatMap((range) => {
    const [from = 0, to = from] = range.split("-").map(Number);
    return Array.from({ length: to - from + 1 }, (_, index) => from + index);
  });
}
