import type { LinearizableProposal, PaxosReply, PaxosRequest } from "@coterie/caspaxos";
import type { NodeId, RowKey } from "@coterie/core";
import type { Listener } from "../replica-calls.ts";
import type { ReplicaRefused, Unanswered } from "../replica-failure.ts";
import type { Replicas } from "../replicas.ts";
import type { LinearizablePlacement } from "./round.ts";

/** One linearizable key. */
export interface LinearizableKey {
  /** See `rowKey`. */
  readonly rowKey: RowKey;
  /** The N of its bucket. */
  readonly n: number;
}

/** No answer to a question. */
export type NoAnswer = ReplicaRefused | Unanswered;

/** What a replica has accepted last. */
export type AcceptedRead =
  | {
      readonly type: "accepted";
      readonly accepted: LinearizableProposal | undefined;
      /** It has promised nothing for the key in the present epoch. If it does not say so, the read may take a round. */
      readonly isDormant?: boolean;
    }
  | NoAnswer;

export interface ReplicaCallOptions {
  readonly epoch: number;
  /** On the monotonic clock, in milliseconds. The port answers by then. */
  readonly deadlineMs: number;
  /** Whether the round has its majority without this call. If so, the port may give the call up as `notSent`. */
  readonly isSpare?: (() => boolean) | undefined;
}

/** A coordinator's access to the replicas of linearizable keys. Errors are results. */
export interface LinearizableReplicas
  extends Pick<
    Replicas,
    "self" | "lateness" | "rank" | "expectedLatencyMs" | "isDown" | "agreeOnEpoch"
  > {
  /** What the distance of a node adds to each call. */
  roundTripMs(node: NodeId): number;
  /** The primaries of the key under the newest ring that this node has made durable. */
  placement(key: LinearizableKey): LinearizablePlacement;
  /**
   * Sends a message of a round to a node, this one included. `onVote` is called when the vote is durable there. A
   * refusal may come before this method has returned.
   */
  voteFor(
    to: NodeId,
    key: LinearizableKey,
    request: PaxosRequest,
    options: ReplicaCallOptions,
    onVote: Listener<PaxosReply | NoAnswer>,
  ): void;
  /**
   * Reads what a node has accepted. `ballot`: the state is left out. Returns the answer if it is in this node's memory.
   * If not, `onRead` gets it.
   */
  readAcceptedFor(
    from: NodeId,
    key: LinearizableKey,
    want: "state" | "ballot",
    options: ReplicaCallOptions,
    onRead: Listener<AcceptedRead>,
  ): AcceptedRead | undefined;
  /** Hears that a state without a value was chosen, which the replicas cannot tell by themselves. */
  onDeleted?(
    key: LinearizableKey,
    state: { readonly version: number; readonly intent?: unknown },
  ): void;
  /**
   * Asks for a later epoch of the ring. That may do nothing while the present one is young, so callers ask again.
   * `isUrgent`: a key has nearly used up its ballots, and cannot wait.
   */
  requestEpoch(isUrgent?: boolean): void;
}
