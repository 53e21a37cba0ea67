import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import type { HintReport, NodeRingReport, Side } from "./report.ts";

/** A node that a ring change waits for. */
export interface ChangeBlocker {
  readonly node: NodeId;
  /** Follows the node's name in a message: "it is still to copy 12 partitions". */
  readonly reason: string;
}

/** Groups blocked partitions into one line for each node and reason. */
export class BlockedPartitions {
  readonly #partitions = new Map<NodeId, Map<string, Set<number>>>();

  /** `reason` is the beginning of a phrase. `list` completes it with a number: "it is still to copy 12 partitions". */
  add(node: NodeId, reason: string, { partition }: { readonly partition: number }): void {
    const reasons = this.#partitions.get(node) ?? new Map<string, Set<number>>();
    this.#partitions.set(node, reasons);
    reasons.set(reason, (reasons.get(reason) ?? new Set()).add(partition));
  }

  /** Sorted by node. */
  list(): readonly ChangeBlocker[] {
    return [...this.#partitions]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([node, reasons]) =>
        [...reasons].map(([reason, { size }]) => ({
          node,
          reason: `${reason} ${size} partition${size === 1 ? "" : "s"}`,
        })),
      );
  }
}

/** The owners that will not come back. The operator said so with `remove` or `replace`. */
export function nodesToRemove({ change }: RingRecord): readonly NodeId[] {
  if (change?.kind === "remove") return change.nodes;
  return change?.kind === "replace" ? change.nodes.slice(0, 1) : [];
}

/**
 * The nodes whose data a change with `--accept-loss` gives up: those that it removes, and those that `ring force` has
 * `givenUp`. Nothing waits for them, neither a copy nor a recovery.
 */
export function nodesAcceptedAsLost(
  record: RingRecord,
  givenUp: Iterable<NodeId> = [],
): readonly NodeId[] {
  return record.change?.acceptLoss ? [...nodesToRemove(record), ...givenUp] : [];
}

const HANDOVER_REASONS = {
  copying: "it is still saving linearizable keys that have lost replicas",
  lastCopy: "it has the last copies of linearizable keys, and would erase them",
};

/** Nodes because of which linearizable keys would be lost if the change ended now with the owners of `side`. */
export function handoverBlockers(
  reports: ReadonlyMap<NodeId, NodeRingReport>,
  side: Side,
): readonly ChangeBlocker[] {
  return [...reports].flatMap(([node, { handover: { [side]: state } = {} }]) =>
    state === undefined ? [] : [{ node, reason: HANDOVER_REASONS[state] }],
  );
}

/** Nodes that still have rows of partitions that they gave up, and owners with which they cannot compare them. */
export function leftoverBlockers(
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): readonly ChangeBlocker[] {
  const blockers: ChangeBlocker[] = [];
  for (const [node, { leftovers }] of [...reports].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const { partitions, obstacles } = leftovers;
    if (partitions === 0) continue;
    const held = `${partitions} partition${partitions === 1 ? "" : "s"}`;
    // A node also reports 1 until it has looked at its rows under this ring.
    const work = partitions === 1 && obstacles.size === 0 ? "check for data" : `delete ${held}`;
    blockers.push({ node, reason: `it still has to ${work} that it no longer owns` });
    for (const [other, why] of obstacles) {
      blockers.push({ node: other, reason: `${node} cannot compare with it: ${why}` });
    }
  }
  return blockers;
}

/**
 * Nodes that have left, or are about to, and still keep hints. The change waits for them, because such a node is
 * stopped afterwards, and its hints may exist nowhere else.
 *
 * Call this only in `switched` or `stable`. Then these nodes accept no new hints (`RingView.mayKeepHints`), so a report
 * of no hints under the current epoch is final.
 */
export function hintBlockers(
  ring: RingView,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): readonly ChangeBlocker[] {
  const { change, epoch } = ring.record;
  const gone = nodesToRemove(ring.record);
  const blockers: ChangeBlocker[] = [];
  const block = (node: NodeId, reason: string) => blockers.push({ node, reason });
  for (const node of nodesBarredFromHints(ring, reports)) {
    const report = reports.get(node);
    if (report === undefined) {
      // A silent node blocks, unless it is being removed or the operator has accepted the loss.
      if (!gone.includes(node) && !change?.acceptLoss) block(node, SILENT);
    } else if (report.hints !== undefined) {
      if (report.hints.kept > 0)
        block(node, `it still keeps ${inWords(report.hints)}: do not stop it`);
      else if (change !== undefined && !gone.includes(node) && report.epoch < epoch) {
        block(node, `it has not learned of epoch ${epoch}, and may keep hints`);
      }
    }
  }
  return blockers;
}

/** Nodes that still owe hints to a primary that answers. Where loss is accepted, a hint may be the last copy. */
export function lastHintBlockers(
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): readonly ChangeBlocker[] {
  return [...reports].flatMap(([node, { hints }]) => {
    const owed = [...(hints?.lacking.keys() ?? [])].filter((id) => reports.has(id));
    const reason = `it is still delivering hints to ${nodesInWords(owed.sort())}, which may be last copies`;
    return owed.length === 0 ? [] : [{ node, reason }];
  });
}

const SILENT =
  "it does not answer, and may keep hints that no other node has (see `coterie ring resume --accept-loss`)";

/**
 * The nodes that may keep no hints, sorted by id. In a stable ring, these are the nodes that reported and own nothing.
 */
function nodesBarredFromHints(
  ring: RingView,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): readonly NodeId[] {
  const { owners, change } = ring.record;
  const ids = change === undefined ? [...reports.keys()] : owners.map(({ id }) => id);
  return ids.filter((id) => !ring.mayKeepHints(id)).sort();
}

/** For example "3 hints, for n1 (3) and n2 (1)". */
function inWords({ kept, lacking }: HintReport): string {
  const hints = `${kept} hint${kept === 1 ? "" : "s"}`;
  const names = [...lacking].sort().map(([node, missed]) => `${node} (${missed})`);
  return names.length === 0 ? hints : `${hints}, for ${nodesInWords(names, " and ")}`;
}
