import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import type { MemberChange } from "@coterie/swim";
import type { SlowRequestEvent } from "./local/observation/slow-requests.ts";

/** Events of a node that an operator may want to know. Observing them changes nothing. */
export type NodeEvent =
  /** This node has founded a cluster. */
  | { readonly type: "born"; readonly clusterId: string; readonly owners: number }
  | { readonly type: "joining"; readonly seed: string }
  | { readonly type: "joinRefused"; readonly seed: string; readonly reason: string }
  /** `advice`: what is left to be done by an operator. */
  | {
      readonly type: "joined";
      readonly via: string;
      readonly recovering: boolean;
      readonly advice?: string;
    }
  | {
      readonly type: "member";
      readonly id: NodeId;
      readonly address: string;
      readonly change: MemberChange["type"];
    }
  /** The circuit of a peer opened or closed. */
  | {
      readonly type: "circuit";
      readonly id: NodeId;
      readonly isOpen: boolean;
      readonly reason: string;
    }
  /** This node has avoided a late member for `forMs`, or gives it all its requests again. Its own id means its disk. */
  | {
      readonly type: "avoidanceBegan" | "avoidanceEnded";
      readonly id: NodeId;
      readonly forMs: number;
    }
  /** This node became slow, or (without a reason) is fast again. */
  | { readonly type: "degraded"; readonly reason: string | undefined }
  /** The disk of this node stopped taking writes, or (without a reason) takes them again. */
  | { readonly type: "disk"; readonly reason: string | undefined }
  /**
   * A damaged log of the database has lost writes, at this start or an earlier one. The node recovers them from other
   * replicas. The log is kept in `file`, and is reported at each start until an operator deletes it.
   */
  | { readonly type: "damagedLog"; readonly file: string }
  /** This node's clock differs from those of most others, or (without a reason) is right again. */
  | { readonly type: "clock"; readonly reason: string | undefined }
  | { readonly type: "peerRefused"; readonly id: NodeId; readonly reason: string }
  /** Why the node does not serve yet, and what to do about it. */
  | { readonly type: "waiting"; readonly reason: string }
  /** Another cluster answers at the addresses of this cluster's members. This node goes on. */
  | { readonly type: "secondCluster"; readonly reason: string }
  /** The members refuse this node, although it belongs to their cluster. It should be stopped. */
  | { readonly type: "barred"; readonly reason: string }
  /**
   * Another node has heard of more than this node's disk has, so this node has stopped serving. Mark its directory as
   * `coterie reclaim` does, and start it again.
   */
  | { readonly type: "wentBack"; readonly witness: NodeId }
  | { readonly type: "bucketKnown"; readonly name: string; readonly n: number }
  | { readonly type: "bucketDropped"; readonly name: string }
  /** This node has no rows of dropped buckets any more. */
  | { readonly type: "droppedRowsRemoved" }
  | { readonly type: "hintsDrained"; readonly drained: number; readonly waiting: number }
  | {
      readonly type: "recoveryRound";
      readonly recovered: number;
      readonly blocked: number;
      readonly fetched: number;
      readonly blockers: readonly string[];
    }
  /**
   * Recoveries have ended, but writes to these buckets that only this node had are lost, if there were any. One replica
   * is enough to confirm a strict write to them. At most 20 are named; `count` is the number of all.
   */
  | {
      readonly type: "recoveredInPart";
      readonly buckets: readonly string[];
      readonly count: number;
    }
  /** Two replicas differed for longer than a write takes to arrive. The counts say how many rows went each way. */
  | {
      readonly type: "replicasDiffered";
      readonly partition: number;
      readonly peer: NodeId;
      readonly pulled: number;
      readonly pushed: number;
    }
  | {
      readonly type: "collectionRound";
      readonly partition: number;
      readonly outcome: "collected" | "unequal" | "blocked";
      readonly detail: string;
    }
  | {
      readonly type: "ringInstalled";
      readonly epoch: number;
      readonly phase: RingRecord["phase"];
      /** Only if the ring is near its last epoch. */
      readonly warning?: string;
    }
  | SlowRequestEvent
  /** A connection was refused before its first request: the other end has no valid certificate of this cluster. */
  | { readonly type: "connectionRefused"; readonly from: string; readonly reason: string }
  /** While a cluster changes over to TLS: somebody has connected without it. */
  | { readonly type: "plainConnection"; readonly from: string }
  /** This node uses a new certificate from now on. */
  | { readonly type: "certificate"; readonly name: string; readonly expires: string }
  /** The certificate of this node expires soon, or a new one cannot be used. */
  | { readonly type: "certificateFault"; readonly reason: string }
  /** A user has connected with a certificate that expires soon. */
  | { readonly type: "clientCertificateExpires"; readonly user: string; readonly reason: string }
  /** The process can open no further file or connection. */
  | { readonly type: "noDescriptors"; readonly reason: string }
  /** The settings of this node need more memory than it may use. */
  | { readonly type: "lowMemory"; readonly reason: string }
  /** No other machine can reach this node at the address that it listens on. */
  | { readonly type: "hidden"; readonly reason: string }
  /** A client has asked for something that it has no permission to. Without `isEnforced` it got it all the same. */
  | {
      readonly type: "accessDenied";
      readonly who: string;
      readonly from: string;
      readonly reason: string;
      readonly isEnforced: boolean;
    }
  /** An operator has asked for a change of the cluster. */
  | {
      readonly type: "administered";
      readonly who: string;
      readonly from: string;
      readonly call: string;
      readonly request: string;
    }
  /** A setting or an environment variable has no effect. */
  | { readonly type: "settingIgnored"; readonly reason: string }
  /** The traces of requests do not reach their collector. Reported once until they do. */
  | { readonly type: "tracesLost"; readonly reason: string }
  /** `thrown`: the class of an error that nobody expected there. */
  | {
      readonly type: "fault";
      readonly doing: string;
      readonly detail: string;
      readonly thrown?: string;
    };

/** The event for something thrown that ended what the node was doing. */
export function faultEvent(doing: string, thrown: unknown): NodeEvent {
  if (!(thrown instanceof Error)) return { type: "fault", doing, detail: String(thrown) };
  const detail = thrown.stack ?? thrown.message;
  return { type: "fault", doing, detail, thrown: thrown.constructor.name };
}
