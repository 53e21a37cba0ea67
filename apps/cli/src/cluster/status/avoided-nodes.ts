// Each node reports whom it avoids. `coterie status` and the console show by whom a node is avoided.
import { nodesInWords } from "@coterie/core";
import type { NodeStatus } from "@coterie/wire";
import { durationToText } from "../../shared/output/table.ts";

interface Avoided {
  /** It includes the node itself if that avoids its own disk. */
  readonly by: readonly string[];
  /** The longest time and the lowest share among these nodes. */
  readonly forMs: number;
  readonly share: number;
}

/** A restart or a busy moment of a machine is over sooner, and must not make the cluster look unhealthy. */
const LASTING_MS = 60_000;

/** Undefined if nobody avoids the node. */
export function avoidanceOf(node: NodeStatus, all: readonly NodeStatus[]): Avoided | undefined {
  const views = all.flatMap(({ id: by, avoids }) =>
    (avoids?.nodes ?? []).filter(({ id }) => id === node.id).map((view) => ({ ...view, by })),
  );
  if (views.length === 0) return undefined;
  return {
    by: views.map(({ by }) => by),
    forMs: Math.round(Math.max(...views.map(({ forMs }) => forMs))),
    share: Math.min(...views.map(({ share }) => share)),
  };
}

/** Whether the node needs attention for it. The time before its last start does not count. */
export function isAvoidedForLong(node: NodeStatus, all: readonly NodeStatus[]): boolean {
  return Math.min(avoidanceOf(node, all)?.forMs ?? 0, node.uptimeMs) >= LASTING_MS;
}

/** Sentences that follow the id of the node. */
export function avoidanceInWords(node: NodeStatus, all: readonly NodeStatus[]): string | undefined {
  const avoided = avoidanceOf(node, all);
  if (avoided === undefined) return undefined;
  const { by, forMs, share } = avoided;
  const others = by.filter((id) => id !== node.id);
  const how =
    others.length > 0 ? `been avoided by ${nodesInWords(others)}` : "avoided its own disk";
  const fact = `has ${how} for ${durationToText(forMs)}`;
  if (share > 0)
    return `${fact}. It answers in time again, and has ${Math.floor(100 * share)} % of its requests back.`;
  const suspects = by.includes(node.id) ? "its disk" : "its process, CPU, disk and network";
  return `${fact}, because it answers late. If this lasts, check ${suspects}.`;
}
