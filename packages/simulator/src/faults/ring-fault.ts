import type { NodeId } from "@coterie/core";

/**
 * What operators do to the ring of a run. `at` is the node that gets the order. Nodes are named by their places, so if
 * a node was given up, the one that took its place is meant.
 */
export const RING_FAULT_KINDS = [
  "ringMove",
  "ringRivals",
  "ringWeight",
  "ringPause",
  "ringAbort",
  "ringReplace",
  "ringRemove",
  "ringForce",
] as const;

export type RingFaultKind = (typeof RING_FAULT_KINDS)[number];

/** Ring changes that need no node to be lost or down. They also fit runs without any other fault. */
export const PEACEFUL_RING_FAULTS: readonly RingFaultKind[] = [
  "ringMove",
  "ringRivals",
  "ringWeight",
  "ringPause",
  "ringAbort",
];

export type RingFault =
  /** If the first node is an owner, the nodes leave. Otherwise they join. */
  | { readonly kind: "ringMove"; readonly nodes: readonly NodeId[]; readonly at: NodeId }
  /** Two operators let a node leave or join at the same moment, each another one. */
  | {
      readonly kind: "ringRivals";
      readonly nodes: readonly [NodeId, NodeId];
      readonly at: readonly [NodeId, NodeId];
    }
  | {
      readonly kind: "ringWeight";
      readonly node: NodeId;
      readonly weight: number;
      readonly at: NodeId;
    }
  | { readonly kind: "ringPause"; readonly at: NodeId; readonly forMs: number }
  | { readonly kind: "ringAbort"; readonly at: NodeId }
  /** Only in runs with cells. It counts as `ringMove`. `asOne`: all owners become one cell. */
  | { readonly kind: "ringRegroup"; readonly asOne: boolean; readonly at: NodeId }
  /** A node is killed for good. Another one takes its place on the ring, or the others share what it held. */
  | {
      readonly kind: "ringReplace" | "ringRemove";
      readonly node: NodeId;
      readonly at: NodeId;
      /** The node's directory is lost as well. Otherwise the node is started once more after it was removed. */
      readonly wiped: boolean;
      /** How long the removed node then runs. */
      readonly againMs: number;
    }
  /** A majority of the owners stops, and an operator forces the ring without them. Then they come back one by one. */
  | {
      readonly kind: "ringForce";
      /** All places in random order. The first owners among them stop. */
      readonly nodes: readonly NodeId[];
      readonly power: boolean;
      /** Time until the operator gives them up. */
      readonly downMs: number;
      /** One of them never comes back. Its replacement is ordered as soon as the ring is forced. */
      readonly replaces?: boolean;
    };
