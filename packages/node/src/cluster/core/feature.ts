import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import type { Error as Failure } from "@coterie/wire";
import type {
  PeerAnswers,
  PeerCallKind,
  PeerRequests,
  RequestKind,
} from "../../local/wire/request-kinds.ts";

/** How a node has come into its cluster. */
export interface Arrival {
  readonly bootstrapNode: NodeId;
  /** The addresses of the members that it dials first. */
  readonly members: readonly string[];
  readonly isFounding: boolean;
}

/** A part that works in the background while the node serves. */
interface Background {
  readonly start?: (arrival: Arrival) => void;
  readonly stop?: () => void;
}

/** The calls that `PeerService` answers itself: those of every put and get, of a session, and of clients. */
export type DirectKind = "merge" | "read" | "linearizableKey" | "awaitChange" | "relayed";

/** Who answers each call of a node. Forwarded requests of clients are in the table of operations. */
export type Answerers = {
  readonly [Kind in Exclude<PeerCallKind, DirectKind | RequestKind>]: (
    request: PeerRequests[Kind],
    fromAddress: string,
  ) => PeerAnswers[Kind] | Failure | Promise<PeerAnswers[Kind] | Failure>;
};

/** What a feature wants from the node. Each hook is called for all features, in the order of their list. */
export interface Feature {
  /**
   * The feature touches no key, and the raise of an old ring needs it. The other features get no hook but `load` until
   * `Cluster.isRaised`.
   */
  readonly runsBeforeRaise?: true;
  /** Reads what the feature has stored, when the node is opened. */
  readonly load?: () => Promise<void>;
  /** Started when the node begins to serve, and stopped when it refuses new requests. */
  readonly work?: readonly Background[];
  /** A ring is in force. The stored ring is announced before `load`. */
  readonly onRing?: (record: RingRecord) => void;
  readonly onBucketsChanged?: () => void;
  /** A link to this member has connected. */
  readonly onPeerUp?: (id: NodeId) => void;
  /** The node stops, and the running requests have had their time. */
  readonly close?: () => void;
  readonly answers?: Partial<Answerers>;
}

/** A feature that answers these calls. */
export interface Answering<Kind extends keyof Answerers> extends Feature {
  readonly answers: Pick<Answerers, Kind>;
}

type AnsweredBy<Each> = Each extends { answers: infer Table }
  ? keyof Table & keyof Answerers
  : never;

/** The type of the result has only the calls that a feature answers, so a missing answerer does not compile. */
export function answerersOf<Each extends Feature>(
  features: readonly Each[],
): Pick<Answerers, AnsweredBy<Each>> {
  return Object.assign({}, ...features.map(({ answers }) => answers));
}
