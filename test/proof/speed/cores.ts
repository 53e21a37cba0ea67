import { spawnSync } from "node:child_process";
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
