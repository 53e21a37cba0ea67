import type { NodeId } from "@coterie/core";
import type { RegionPlacement } from "./replicas.ts";

/**
 * The primaries of a row under one ring. `required` distinct ones of them must answer. During a ring change a request
 * has two groups, and each must reach its number.
 */
export interface ReplicaGroup {
  readonly primaries: readonly NodeId[];
  readonly required: number;
  /** Only the fallbacks of its region count for the group. */
  readonly region?: RegionPlacement | undefined;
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

  /**
   * How many nodes can count at most in the group that is furthest from its number. Undefined while every group can
   * reach it. A request fails as soon as that is certain, so some of these nodes may not have answered yet.
   */
  get possible(): number | undefined {
    const counts = this.#shape.groups.flatMap(({ required }, i) => {
      const count = this.#received[i]! + this.#open[i]!;
      return count < required ? count : [];
    });
    return counts.length === 0 ? undefined : Math.min(...counts);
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
    const { primaries, region } = groups[index]!;
    if (primaries.includes(node)) return true;
    return role === "fallback" && !strict && (region?.fallbacks ?? fallbacks).includes(node);
  }

  /** Whether group `index` has fewer answers than it needs. */
  lacks(index: number): boolean {
    return this.#received[index]! < this.#shape.groups[index]!.required;
  }

  /** The groups that are to blame for a failure: those that cannot be completed, or else those that are not. */
  get lacking(): readonly ReplicaGroup[] {
    const isLost = this.#outcome.type === "unreachable";
    return this.#shape.groups.filter(
      ({ required }, i) => this.#received[i]! + (isLost ? this.#open[i]! : 0) < required,
    );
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
  regions: readonly RegionPlacement[] | undefined,
): readonly ReplicaGroup[] {
  if (regions === undefined && lists.length === 1)
    return [{ primaries: lists[0]!, required, region: undefined }];
  return lists.map((primaries) => ({ primaries, required, region: regionOf(primaries, regions) }));
}

export function regionOf(
  group: readonly NodeId[],
  regions: readonly RegionPlacement[] | undefined,
): RegionPlacement | undefined {
  return regions?.find(({ primaries }) => primaries.includes(group[0]!));
}

/** Names the regions of these groups for an error message: " in region us". Empty if they have none. */
export function inRegions(groups: readonly ReplicaGroup[]): string {
  const names = [...new Set(groups.flatMap(({ region }) => region?.name ?? []))];
  if (names.length === 0) return "";
  return ` in ${names.length === 1 ? "region" : "each of the regions"} ${names.join(", ")}`;
}

/** Says how many nodes can do what a request needs: "at most 2 nodes can". */
export function atMostCan(possible: number): string {
  if (possible === 0) return "no node can";
  return `at most ${possible} ${possible === 1 ? "node" : "nodes"} can`;
}

/** How many nodes may answer for the group. */
function openIn({ primaries, region }: ReplicaGroup, { strict, fallbacks }: QuorumShape): number {
  let open = primaries.length;
  if (!strict)
    for (const node of region?.fallbacks ?? fallbacks) if (!primaries.includes(node)) open++;
  return open;
}
