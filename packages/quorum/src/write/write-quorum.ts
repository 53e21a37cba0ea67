import { assert, type NodeId } from "@coterie/core";
import {
  inRegions,
  type QuorumOutcome,
  type QuorumShape,
  QuorumTally,
  type Role,
} from "../quorum-tally.ts";

/** The result of the write at one node that was asked. */
export interface WriteReply {
  readonly node: NodeId;
  readonly role: Role;
  /** `refused` and `notSent`: certainly not written. `lost`: it may be written. */
  readonly type: "durable" | "refused" | "notSent" | "lost";
}

/** A node whose answer counted. */
export interface Acknowledgement {
  readonly node: NodeId;
  readonly role: Role;
}

/** What the caller may be told about a write. */
export type WriteVerdict = "ok" | "failed" | "inDoubt";

/**
 * Decides when a write is complete (Dynamo §4.5): W distinct nodes of every group have it on disk. It only counts
 * replies, and sends nothing.
 */
export class WriteQuorum {
  readonly #tally: QuorumTally;
  #acknowledged: readonly Acknowledgement[] = [];
  /** Number of nodes that were asked and may have the write. */
  #possibleHolders: number;

  /** `mayBeStored`: an earlier fan-out of this write, under another ring, may have stored it somewhere. */
  constructor(shape: QuorumShape, mayBeStored = false) {
    this.#tally = new QuorumTally(shape);
    this.#possibleHolders = mayBeStored ? 1 : 0;
  }

  get outcome(): QuorumOutcome {
    return this.#tally.outcome;
  }

  /** The numbers of the group that lacks the most copies. */
  get progress(): { readonly required: number; readonly received: number } {
    return this.#tally.progress;
  }

  /** See `QuorumTally.possible`. */
  get possible(): number | undefined {
    return this.#tally.possible;
  }

  /** The regions that lack answers, for error messages (`inRegions`). */
  get where(): string {
    return inRegions(this.#tally.lacking);
  }

  /** Nodes that have the write on disk, in the order of their answers. */
  get acknowledged(): readonly Acknowledgement[] {
    return this.#acknowledged;
  }

  /** Whether any node may have the write, or may still get it. */
  get mayBeStored(): boolean {
    return this.#possibleHolders > 0;
  }

  /** `failed` promises that the write will never appear. If this cannot be proved, the write is in doubt. */
  get verdict(): WriteVerdict {
    if (this.outcome.type === "reached") return "ok";
    return this.mayBeStored ? "inDoubt" : "failed";
  }

  /** To be called once for each node that is sent the write. From then on it may have it. */
  noteSent(): void {
    this.#possibleHolders++;
  }

  /** Takes back a `noteSent` for a relay. That node may still get the write from another relay. */
  noteNotSent(): void {
    this.#possibleHolders--;
  }

  /** Adds the reply of a node that was asked. A second reply of the same node changes nothing. */
  add(reply: WriteReply): QuorumOutcome {
    const durable = reply.type === "durable";
    if (!this.#tally.add(reply.node, reply.role, durable)) return this.outcome;
    if (durable)
      this.#acknowledged = [...this.#acknowledged, { node: reply.node, role: reply.role }];
    if (reply.type === "refused" || reply.type === "notSent") {
      assert(
        this.#possibleHolders > 0,
        `${reply.node} replied to a write that nobody was asked for`,
      );
      this.#possibleHolders--;
    }
    return this.outcome;
  }
}

/**
 * Says why a write cannot succeed, if that is known before anything is sent. Undefined if it may succeed. A write that
 * is refused here has certainly failed; if it were tried, it would end in doubt.
 */
export function whyUnreachable(
  shape: QuorumShape,
  isDown: (node: NodeId) => boolean,
): string | undefined {
  for (const { primaries, required, region } of shape.groups) {
    const down = primaries.filter(isDown);
    let up = primaries.length - down.length;
    if (up >= required) continue;
    if (!shape.strict) {
      up += (region ?? shape).fallbacks.filter(
        (node) => !primaries.includes(node) && !isDown(node),
      ).length;
      if (up >= required) continue;
    }
    if (down.length > 0) {
      return `only ${up} of them can be reached: ${down.join(", ")} ${down.length > 1 ? "are" : "is"} down`;
    }
    return tooFewOwners(up);
  }
  return undefined;
}

/** The message for a cluster in which too few nodes store data. Only an operator can change that. */
export function tooFewOwners(owners: number): string {
  const nodes = owners === 1 ? "1 node stores" : `${owners} nodes store`;
  return `only ${nodes} data: add others with "coterie ring join", or use a bucket with fewer copies (--n ${owners}). Nodes with --replicas-default ${owners} create such buckets`;
}
