import type { NodeId } from "@coterie/core";

/**
 * The primaries of a row under one ring. `required` distinct ones of them must answer. During a ring change a request
 * has two groups, and each must reach its number.
 */
export interface ReplicaGroup {
  readonly primaries: readonly NodeId[];
  readonly required: number;
}

/** The role of a node in a request. A fallback stands in for a primary that cannot be reached. */
export type Role = "primary" | "fallback";

/** The nodes of a request, and how many of them must answer. */
export interface QuorumShape {
  readonly groups: readonly ReplicaGroup[];
  /** Only primaries count. */
  readonly strict: boolean;
  /** Nodes that may stand in for primaries, unless `strict`. */
  readonly fallbacks: readonly NodeId[];
}

/** The state of a quorum. `unreachable` has the numbers of the group that lacks the most answers. */
export type QuorumOutcome =
  | { readonly type: "pending" }
  | { readonly type: "reached" }
  | { readonly type: "unreachable"; readonly required: number; readonly received: number };

const NOBODY: readonly NodeId[] = [];
const PENDING: QuorumOutcome = { type: "pending" };
const REACHED: QuorumOutcome = { type: "reached" };

/**
 * Counts the answers of distinct nodes for each group. A node is *open* until `add` says that it has answered or
 * failed. Invariant: the `received + open` of a group never grows, and its `received` never falls. So `reached` and
 * `unreachable` are final, and the order of the replies does not matter.
 */
export class QuorumTally {
  readonly #shape: QuorumShape;
  readonly #received: number[];
  readonly #open: number[];
  #closed: readonly NodeId[] = NOBODY;
  #outcome: QuorumOutcome;

  constructor(shape: QuorumShape) {
    this.#shape = shape;
    const { groups } = shape;
    this.#received = groups.map(() => 0);
    this.#open = groups.map((group) => openIn(group, shape));
    this.#outcome = this.#evaluate();
  }

  get outcome(): QuorumOutcome {
    return this.#outcome;
  }

  /** The numbers of the group that lacks the most answers. */
  get progress(): { readonly required: number; readonly received: number } {
    let worst = { required: 0, received: 0 };
    for (const [i, { required }] of this.#shape.groups.entries()) {
      const received = this.#received[i]!;
      if (required - received > worst.required - worst.received || i === 0) {
        worst = { required, received };
      }
    }
    return worst;
  }

  isOpen(node: NodeId): boolean {
    return !this.#closed.includes(node);
  }

  /** Adds the answer of `node`, or its failure if it does not count. False if the node was not open any more. */
  add(node: NodeId, role: Role, counts: boolean): boolean {
    if (this.#closed.includes(node)) return false;
    this.#closed = [...this.#closed, node];
    for (let i = 0; i < this.#shape.groups.length; i++) {
      if (!this.belongs(node, role, i)) continue;
      this.#open[i]!--;
      if (counts) this.#received[i]!++;
    }
    this.#outcome = this.#evaluate();
    return true;
  }

  /** Whether an answer of `node` counts for group `index`. */
  belongs(node: NodeId, role: Role, index: number): boolean {
    const { groups, strict, fallbacks } = this.#shape;
    if (groups[index]!.primaries.includes(node)) return true;
    return role === "fallback" && !strict && fallbacks.includes(node);
  }

  #evaluate(): QuorumOutcome {
    let reached = true;
    for (let i = 0; i < this.#shape.groups.length; i++) {
      const { required } = this.#shape.groups[i]!;
      const received = this.#received[i]!;
      if (received + this.#open[i]! < required) return { type: "unreachable", ...this.progress };
      if (received < required) reached = false;
    }
    return reached ? REACHED : PENDING;
  }
}

/** Groups that all require the same number. */
export function groupsOf(
  lists: readonly (readonly NodeId[])[],
  required: number,
): readonly ReplicaGroup[] {
  if (lists.length === 1) return [{ primaries: lists[0]!, required }];
  return lists.map((primaries) => ({ primaries, required }));
}

/** How many nodes may answer for the group. */
function openIn({ primaries }: ReplicaGroup, { strict, fallbacks }: QuorumShape): number {
  let open = primaries.length;
  if (!strict) for (const node of fallbacks) if (!primaries.includes(node)) open++;
  return open;
}
