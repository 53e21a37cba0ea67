import type { NodeStatus } from "@coterie/wire";

/** `left`: it was stopped in good order. `unknown`: nobody has heard of it since the node that answers has started. */
export const GONE: ReadonlySet<string> = new Set(["dead", "left", "unknown"]);

/** Whether the node and its disk have answered in time. Otherwise nobody knows whether it lacks data now. */
export function hasAnswered({ uptimeMs, diskSilent }: NodeStatus): boolean {
  return uptimeMs > 0 && !diskSilent;
}

/** What an operator should know of a node that seems to run and has not answered in time. Undefined: nothing. */
export function silenceOf(node: NodeStatus): string | undefined {
  if (hasAnswered(node) || GONE.has(node.state)) return undefined;
  return node.uptimeMs === 0 ? "does not answer" : "its disk does not answer";
}
