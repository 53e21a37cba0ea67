import type { Ballot } from "@coterie/caspaxos";
import { coversMajorities, type LinearizableProposal } from "@coterie/caspaxos";
import type { Clock, NodeId } from "@coterie/core";
import { inAskingOrder } from "../lateness.ts";
import { listenTo } from "../replica-calls.ts";
import type {
  AcceptedRead,
  LinearizableKey,
  LinearizableReplicas,
} from "./linearizable-replicas.ts";
import { isExpired, type LinearizableState } from "./linearizable-state.ts";
import { type LinearizablePlacement, nodesOf, readVerdict } from "./round.ts";
import { readableState } from "./state-codec.ts";

/** What the replicas say of a key. */
export type Found =
  | {
      readonly type: "settled";
      /** Undefined: the key was never written, or its delete was collected. */
      readonly state: LinearizableState | undefined;
      readonly acknowledged: readonly NodeId[];
      /** The state is of an older epoch, so all primaries had to answer. */
      readonly isDormant: boolean;
    }
  /** Too few replicas have the same state, or can say so. Only a round can tell. */
  | { readonly type: "unsettled" };

export interface MajorityReadParts {
  readonly clock: Pick<Clock, "nowMs">;
  readonly replicas: Pick<
    LinearizableReplicas,
    "self" | "lateness" | "rank" | "readAcceptedFor" | "roundTripMs"
  >;
  readonly key: LinearizableKey;
  readonly placement: LinearizablePlacement;
  /** No replica is waited for any longer than this. On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /** Called once. */
  readonly onFound: (found: Found) => void;
}

const UNSETTLED: Found = { type: "unsettled" };
/** A read of a dormant key may take this many times as long as that of any other key. */
const FARTHER = 1.25;

/**
 * Reads a key without a round. That works if a majority has accepted the same state in this epoch. It asks as many
 * primaries as are needed for that, this node first, and only the first one for the state itself.
 *
 * A state of an older epoch needs the answers of all primaries. If one of them is late or far away, a round is better,
 * because the reads after it do without that primary.
 */
export class MajorityRead {
  readonly #parts: MajorityReadParts;
  /** The primaries that were not asked yet, the best first. */
  readonly #others: NodeId[];
  /** The one that is asked for the state. */
  readonly #teller: NodeId;
  readonly #ballots = new Map<NodeId, Ballot | undefined>();
  #dormant: Set<NodeId> | undefined;
  #told: LinearizableProposal | undefined;
  readonly #failed: NodeId[] = [];
  #open = 0;
  #hasEnded = false;

  constructor(parts: MajorityReadParts) {
    const { replicas, placement } = parts;
    this.#parts = parts;
    this.#others = inAskingOrder(replicas, nodesOf(placement.writeGroups));
    this.#teller = this.#others[0]!;
  }

  begin(): void {
    const { placement, key } = this.#parts;
    const first = new Set<NodeId>();
    while (this.#others.length > 0 && !coversMajorities(placement.writeGroups, first, key.n)) {
      first.add(this.#others.shift()!);
    }
    this.#open = first.size;
    for (const id of first) this.#ask(id);
  }

  /** Asks the remaining primaries as well, because the first ones are slow, fail or differ. */
  askOthers(): void {
    if (this.#hasEnded) return;
    const others = this.#others.splice(0);
    this.#open += others.length;
    for (const id of others) this.#ask(id);
  }

  /** To be called when a node was found late. */
  goAround(): void {
    const { lateness } = this.#parts.replicas;
    if (this.#hasEnded || !this.#awaited.some((node) => lateness?.isLate(node))) return;
    this.askOthers();
    if (!this.#hasEnded && this.#isRoundQuicker()) this.#end(UNSETTLED);
  }

  get #awaited(): readonly NodeId[] {
    return nodesOf(this.#parts.placement.writeGroups).filter(
      (id) => !this.#others.includes(id) && !this.#ballots.has(id) && !this.#failed.includes(id),
    );
  }

  /** Whether a majority has answered and differs, and all other replicas are late. */
  #isRoundQuicker(): boolean {
    const { replicas, placement, key } = this.#parts;
    return (
      coversMajorities(placement.writeGroups, this.#ballots, key.n) &&
      this.#awaited.every((node) => replicas.lateness?.isLate(node))
    );
  }

  #ask(node: NodeId): void {
    const { replicas, key, placement, deadlineMs } = this.#parts;
    const want = node === this.#teller ? "state" : "ballot";
    const { epoch } = placement;
    const options = { epoch, deadlineMs };
    const onRead = (answer: AcceptedRead): void => this.#take(node, answer);
    const read = replicas.readAcceptedFor(node, key, want, options, onRead);
    if (read === undefined) return;
    // An answer from memory is taken at once if another one is still needed. So `onFound` never comes within `begin`.
    if (read.type === "accepted" && !read.isDormant && this.#open > 1) onRead(read);
    else listenTo(Promise.resolve(read), onRead);
  }

  #take(node: NodeId, answer: AcceptedRead): void {
    if (this.#hasEnded) return;
    this.#open--;
    if (answer.type === "accepted") {
      if (node === this.#teller) this.#told = answer.accepted;
      this.#ballots.set(node, answer.accepted?.ballot);
      if (answer.isDormant) this.#dormant = (this.#dormant ?? new Set<NodeId>()).add(node);
      const { placement, key } = this.#parts;
      const verdict = readVerdict(placement, key.n, this.#ballots, this.#dormant);
      if (verdict?.isReadable === true) {
        this.#end(this.#foundWith(verdict.ballot));
        return;
      }
      if (answer.isDormant && this.#isRestFarther()) {
        this.#end(UNSETTLED);
        return;
      }
      if (verdict !== undefined || answer.isDormant) this.askOthers();
    } else {
      this.#failed.push(node);
      this.askOthers();
    }
    if (this.#hasEnded) return;
    if (this.#open === 0 || !this.#isPossible() || this.#isRoundQuicker()) this.#end(UNSETTLED);
  }

  /** Whether a primary that was not asked is much farther away than all that were. */
  #isRestFarther(): boolean {
    const { replicas } = this.#parts;
    const tripMs = (nodes: readonly NodeId[]): number =>
      Math.max(0, ...nodes.map((node) => replicas.roundTripMs(node)));
    const restMs = tripMs(this.#others);
    return restMs > 0 && restMs > FARTHER * tripMs([...this.#ballots.keys(), ...this.#awaited]);
  }

  /** Whether a majority could still answer. */
  #isPossible(): boolean {
    if (this.#failed.length === 0) return true;
    const { placement, key } = this.#parts;
    const left = new Set(placement.writeGroups.flat().filter((id) => !this.#failed.includes(id)));
    return coversMajorities(placement.writeGroups, left, key.n);
  }

  /** The state that a majority has accepted with this ballot, if the first replica has told the same one. */
  #foundWith(ballot: Ballot | undefined): Found {
    const acknowledged = [...this.#ballots.keys()];
    const isDormant = this.#dormant?.size === acknowledged.length;
    if (ballot === undefined) return { type: "settled", state: undefined, acknowledged, isDormant };
    const told = this.#told;
    if (told?.ballot.counter !== ballot.counter || told.ballot.proposer !== ballot.proposer) {
      return UNSETTLED;
    }
    const state = readableState(told.state);
    // `nowMs` compares the clocks of all nodes, so it is called only for a value that can expire.
    const expires = state?.content?.expiresAtMs !== undefined;
    const isUsable =
      state !== undefined && !(expires && isExpired(state, this.#parts.clock.nowMs()));
    return isUsable ? { type: "settled", state, acknowledged, isDormant } : UNSETTLED;
  }

  #end(found: Found): void {
    this.#hasEnded = true;
    this.#parts.onFound(found);
  }
}
