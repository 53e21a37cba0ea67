import type { NodeId, Token } from "@coterie/core";
import type { ClientCall, ClientReply } from "@coterie/wire";
import type { ProcessTime } from "@coterie/wire/internal";
import type { CallProgress } from "../time/call-time.ts";
import type { FullKey } from "../values/key.ts";
import type { Policy } from "./attempts.ts";
import type { Operation } from "./operation.ts";

/** A key in its bucket. */
export interface Place {
  readonly bucket: string;
  readonly key: FullKey;
}

/**
 * `bound`: the request relies on earlier quorums of the client's region, so by default it does not fail over. `far`:
 * the node waits for another region, so a late answer or a failure says nothing about that node.
 */
export type Reach = "bound" | "far";

/** Where a request goes. `ClusterView.routeOf` makes that of a key. */
export interface Route {
  /** Whose load the request is. Requests without a bucket count as one bucket. */
  readonly bucket?: string;
  /** The nodes to ask first. Called for each attempt, because keys may have moved. */
  readonly primaries: () => readonly NodeId[];
  /** All owners in their order. If no primary answers, the first of them that does coordinates the request. */
  readonly preferenceList?: (() => readonly NodeId[]) | undefined;
  readonly reach?: Reach | undefined;
  /** A hash of its key. */
  readonly token?: Token;
  /** Ask only this node. For facts that one replica reports about itself. */
  readonly only?: NodeId;
}

export const ANY_NODE: Route = { primaries: () => [] };

/**
 * A `begun` request needs no credit, and busy nodes begin it before the `new` ones. Otherwise they would do first steps
 * whose second step is refused.
 */
export type Priority = "new" | "begun";

/** A claim to a lock begins with a read, so a flood of claims waits like any other. */
export function priorityOf({ keepsLock, policy, progress }: Request): Priority {
  return keepsLock && policy.writes ? "begun" : (progress?.priority ?? "new");
}

/** One request to the cluster. `RequestSender` may send it several times. */
export interface Request {
  /**
   * Makes the message for each attempt, with the time that is left until the deadline. `retry`: an earlier attempt may
   * have been carried out. `process`: who is to get an increment.
   */
  readonly body: (timeoutMs: number, retry: boolean, process?: ProcessTime) => ClientCall["body"];
  /** One of `POLICY`. The message of a write must make a second attempt the same write. */
  readonly policy: Policy;
  /**
   * Whether a reply is one to this request. Otherwise nothing was done that matters to it, and other nodes are asked.
   * Default: every reply is.
   */
  readonly accepts?: (body: ClientReply["body"]) => boolean;
  readonly route: Route;
  /** Whether to ask the first node of `preferenceList` that answers, unless it is avoided. */
  readonly prefersFirstPrimary?: boolean;
  /** Whether a node serves many such requests for one key together: see `BURST_CALLS`. */
  readonly isBatched?: boolean;
  /**
   * The write that the request belongs to. It learns how the request ends, and errors name its id. Undefined for a
   * write that nobody can repeat.
   */
  readonly operation?: Operation;
  /** The date of a write that may win or lose by it. A second copy waits for `NodesClock.repeatableAtMs`. */
  readonly dateMs?: number | undefined;
  /** It belongs to a lock. Such requests are few, so `callsMax` does not refuse them. */
  readonly keepsLock?: boolean;
  /**
   * Makes it a long poll: the node may wait this long for a change, on top of `timeoutMs`. It counts
   * for no limit, budget or latency.
   */
  readonly waitMs?: number | undefined;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Of the caller's call, if that may take several requests. */
  readonly progress?: CallProgress | undefined;
  /** The span of this request, if a trace is recorded. */
  readonly traceparent?: string | undefined;
}

/** The reply to a request, and the number of attempts. */
export interface Performed {
  readonly body: ClientReply["body"];
  /** If this is more than 1, other nodes may carry out the request, too. */
  readonly attempts: number;
  /** The epoch of the ring that the node had when it replied. */
  readonly epoch: number;
  /** The generation of the bucket in which a request for a key was carried out. */
  readonly generation: number;
}
