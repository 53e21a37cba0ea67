import type { AntiEntropyOptions } from "@coterie/anti-entropy";
import type { NodeId } from "@coterie/core";
import type { TlsMode } from "./access/access.ts";
import type { CollectionOptions } from "./collection/collection-leader.ts";
import type { ClientLimits } from "./requests/client-service.ts";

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
  /** How often replicas are compared. */
  readonly antiEntropy?: Pick<AntiEntropyOptions, "intervalMs" | "settleMs">;
  /**
   * The highest feature level that this node takes part in. Default: the newest that this version knows. With a lower
   * one it stands for a node of an earlier release, in simulations of upgrades.
   */
  readonly featureLevel?: number;
}
