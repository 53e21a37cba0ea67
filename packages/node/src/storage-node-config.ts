import type { AntiEntropyOptions } from "@coterie/anti-entropy";
import type { NodeId } from "@coterie/core";
import type { TlsMode } from "./cluster/access/access.ts";

export interface StorageNodeConfig {
  /** Only needed at the first start of a data directory, which draws an id if there is none. */
  readonly id?: NodeId;
  /** What a new data directory takes in place of a drawn id. Unlike `id`, it need not fit one that exists. */
  readonly idIfNew?: NodeId;
  /** Where others reach this node, `host:port`. */
  readonly address: string;
  readonly limits: ClientLimits;
  /** Default: off. Then everybody who can connect may do everything. */
  readonly tls?: TlsMode;
  /** N of new buckets that name none. Default 3. */
  readonly replicasDefault?: number;
  /** Requests that take at least this long are reported as events. Default: none. */
  readonly slowRequestMs?: number;
  /** Whether these events, and traces, have the keys of requests. Default: no, because keys may be secrets. */
  readonly showKeys?: boolean;
  /** When deleted rows are removed for good. */
  readonly collection?: CollectionOptions;
  /** Bytes per second for all copies of this node, unless a ring change has a throttle. Default 0: no limit. */
  readonly throttleBytes?: number;
  /** How often replicas are compared. */
  readonly antiEntropy?: Pick<AntiEntropyOptions, "intervalMs" | "settleMs">;
  /**
   * The highest feature level that this node takes part in. Default: the newest that this version knows. With a lower
   * one it stands for a node of an earlier release, in simulations of upgrades.
   */
  readonly featureLevel?: number;
  /** The node keeps its totals of this many counters in memory. Default 100,000. Simulations use a few. */
  readonly countersMax?: number;
}

/** Limits of clients' requests, as configured by the operator. */
export interface ClientLimits {
  /** Deadline of a request that does not name one. */
  readonly requestTimeoutMs: number;
  /** Longer deadlines are shortened to this. */
  readonly requestTimeoutMsMax: number;
  readonly valueBytesMax: number;
  /** Requests that may run at the same time; more are refused. Default 8,192. */
  readonly requestsMax?: number;
}

/** The default of `CollectionOptions.graceMs`. */
export const GRACE_MS = 3_600_000;

/** When tombstones are removed. Every number has a default. */
export interface CollectionOptions {
  /**
   * How long a tombstone must stand unchanged before it is collected. Default 1 hour. 0 is safe among nodes. But if the
   * network delays a client's first attempt for longer than this, and the key was written, deleted and collected
   * meanwhile, that attempt counts as a new write.
   */
  readonly graceMs?: number;
  /**
   * Time between two passes over the partitions that this node leads. Default 10 minutes. A shorter time frees space
   * sooner, but reads more.
   */
  readonly intervalMs?: number;
}
