import type { NodeId } from "@coterie/core";
import {
  atMostCan,
  inRegions,
  type QuorumOutcome,
  type QuorumShape,
  QuorumTally,
  type Role,
} from "../quorum-tally.ts";
import type { Acknowledgement } from "../write/write-quorum.ts";

/** How one replica's answer counts for a read. */
export interface ReadReply {
  readonly node: NodeId;
  readonly role: Role;
  /** `recovering`: it answered, but its data may be incomplete. A replica that lost its disk would say "not found". */
  readonly type: "counted" | "recovering" | "failed";
}

/** A node that a read may ask. Lists of them start with the best. */
export interface Candidate {
  readonly node: NodeId;
  readonly role: Role;
}

/**
 * Decides when a read is complete and which nodes it must ask: R distinct nodes of every group must answer. Pure.
 * Recovering replicas never count. A node is *in play* from the moment it is asked until it fails, turns out to be
 * recovering, or is set aside.
 */
export class ReadQuorum {
  readonly #shape: QuorumShape;
  readonly #tally: QuorumTally;
  readonly #inPlay: number[];
  #asked: readonly NodeId[] = [];
  #counted: readonly Acknowledgement[] = [];

  constructor(shape: QuorumShape) {
    this.#shape = shape;
    this.#tally = new QuorumTally(shape);
    this.#inPlay = shape.groups.length === 1 ? [0] : shape.groups.map(() => 0);
  }

  get outcome(): QuorumOutcome {
    return this.#tally.outcome;
  }

  /** The count of the group that lacks the most. */
  get progress(): { readonly required: number; readonly received: number } {
    return this.#tally.progress;
  }

  /** The regions that lack answers, for error messages (`inRegions`). */
  get where(): string {
    return inRegions(this.#tally.lacking);
  }

  /** Says why the read has failed, after its subject: "needs 3 answers, and at most 2 nodes can answer (…)". */
  whyTooFew(causes: readonly string[]): string {
    const { required, received } = this.progress;
    const { possible } = this.#tally;
    const needs = `needs ${required} ${required === 1 ? "answer" : "answers"}${this.where}`;
    if (possible !== undefined) {
      const advice =
        required > 1 ? ". Try again when the nodes are back, or ask for fewer answers" : "";
      return `${needs}, and ${atMostCan(possible)} answer (${causes.join("; ")})${advice}`;
    }
    const silent = this.awaited.map((node) => `${node}: no answer yet`);
    return `${needs}, and got ${received} (${[...causes, ...silent].join("; ")})`;
  }

  /** Nodes whose answers counted, in the order of the answers. */
  get acknowledged(): readonly Acknowledgement[] {
    return this.#counted;
  }

  /** Nodes that were asked and have neither answered nor failed. */
  get awaited(): readonly NodeId[] {
    return this.#asked.filter((node) => this.#tally.isOpen(node));
  }

  /**
   * Chooses as few of the candidates as needed, the best first. The quorum is reached if all that were asked answer.
   */
  choose(candidates: readonly Candidate[]): readonly Candidate[] {
    let chosen: readonly Candidate[] = [];
    for (const candidate of candidates) {
      if (this.#asked.includes(candidate.node) || !this.#helps(candidate)) continue;
      this.ask(candidate);
      chosen = [...chosen, candidate];
    }
    return chosen;
  }

  #helps({ node, role }: Candidate): boolean {
    const { groups } = this.#shape;
    for (let i = 0; i < groups.length; i++) {
      if (this.#inPlay[i]! < groups[i]!.required && this.#tally.belongs(node, role, i)) return true;
    }
    return false;
  }

  /** The best candidate that was not asked yet. While answers are missing, it is of a region that lacks some. */
  spare(candidates: readonly Candidate[]): Candidate | undefined {
    const tally = this.#tally;
    const isPending = tally.outcome.type === "pending";
    const isOfUse = ({ node, role }: Candidate): boolean =>
      this.#shape.groups.some(
        ({ region }, i) =>
          region === undefined || (tally.belongs(node, role, i) && (!isPending || tally.lacks(i))),
      );
    return candidates.find((each) => !this.#asked.includes(each.node) && isOfUse(each));
  }

  /** Marks a candidate as asked that `choose` did not return. */
  ask(candidate: Candidate): void {
    this.#asked = [...this.#asked, candidate.node];
    this.#count(candidate, 1);
  }

  /** Stops waiting for a node that was asked. It can still answer, and `expect` waits for it again. */
  setAside(candidate: Candidate): void {
    this.#count(candidate, -1);
  }

  /** Waits again for a node that was set aside. */
  expect(candidate: Candidate): void {
    this.#count(candidate, 1);
  }

  /** Adds the answer of a node in play. A second answer of the same node changes nothing. */
  add(reply: ReadReply): QuorumOutcome {
    const counts = reply.type === "counted";
    if (!this.#tally.add(reply.node, reply.role, counts)) return this.outcome;
    if (counts) this.#counted = [...this.#counted, { node: reply.node, role: reply.role }];
    else this.#count(reply, -1);
    return this.outcome;
  }

  #count({ node, role }: Candidate, by: 1 | -1): void {
    for (let i = 0; i < this.#inPlay.length; i++) {
      if (this.#tally.belongs(node, role, i)) this.#inPlay[i]! += by;
    }
  }
}
