// Keeps messages readable in a large cluster. Commands to paste and JSON name every node, and do not use this.
import type { NodeId } from "./node-id.ts";

/** Up to this many nodes are named one by one. */
const NAMED_MAX = 10;
/** Of a longer list, so many are named. */
const EXAMPLES = 5;

interface NodeReason {
  readonly node: string;
  readonly reason: string;
}

/** `n1, n2`, or `n1, n2, n3, n4, n5 and 28 more`. */
export function nodesInWords(ids: readonly NodeId[], separator: string = ", "): string {
  if (ids.length <= NAMED_MAX) return ids.join(separator);
  return `${ids.slice(0, EXAMPLES).join(separator)} and ${ids.length - EXAMPLES} more`;
}

/**
 * Makes one entry of all whose reasons differ only in numbers and in the node's own id. So one rare reason stands out
 * among many equal ones. A short list stays as it is.
 */
export function groupByReason(entries: readonly NodeReason[]): readonly NodeReason[] {
  if (entries.length <= NAMED_MAX) return entries;
  const groups = new Map<string, NodeReason[]>();
  for (const entry of entries) {
    // biome-ignore lint/plugin: equal sentences are shown once, whatever they say
    const kind = entry.reason.replaceAll(entry.node, "").replace(/\d[\d.,]*/g, "");
    groups.set(kind, [...(groups.get(kind) ?? []), entry]);
  }
  return [...groups.values()].map((group) => {
    const { node, reason } = group[0]!;
    const isSame = group.every((each) => each.reason === reason);
    return {
      node: nodesInWords([...new Set(group.map((each) => each.node))]),
      reason: isSame ? reason : `${reason} (at ${node}, and ${group.length - 1} similar)`,
    };
  });
}
