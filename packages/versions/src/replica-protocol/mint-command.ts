import type { RowKey } from "@coterie/core";
import type { Dot } from "@coterie/vector-clock";
import type { Era } from "../era.ts";
import type { HlcTimestamp } from "../hlc-timestamp.ts";
import type { Mode, ValueEncoding, WriteContent } from "../version.ts";
import type { Refused } from "./refusal.ts";

/** The settings of a bucket that its rows depend on. */
export interface BucketRules {
  readonly n: number;
  readonly mode: Mode;
}

/** Asks for a higher timestamp for an `lww` write that has lost to a version from a clock that ran ahead. */
interface Restamp {
  /** The timestamp of the version that has won at another replica. */
  readonly above: HlcTimestamp;
  /** Whether the client of the write was answered already. */
  readonly isAcknowledged: boolean;
}

/**
 * A client's put, delete (`tombstone`) or update (`isUpdate`). Coordinators pass the same record to the shard that
 * mints the version.
 */
export interface MintCommand extends WriteContent {
  readonly type: "mint";
  /** The epoch of the ring under which the coordinator chose this replica. */
  readonly epoch: number;
  /** A row key (`rowKey`, or checked by `parseRowKey`). */
  readonly rowKey: RowKey;
  readonly bucket: BucketRules;
  /**
   * The causal context of the read that the write is based on, an encoded `IntervalClock`. Empty if the client has seen
   * nothing.
   */
  readonly encodedContext: Uint8Array;
  /** The timestamp in the context. In `lww` the new version gets a higher one. */
  readonly contextTimestamp: HlcTimestamp | undefined;
  /** Ids of operations that the client has seen and that may come up again under other dots. */
  readonly follows: readonly string[];
  /** 32 hexadecimal digits. A retry has the same id, and asks for the same version. */
  readonly operationId: string;
  /** An earlier attempt of the operation may have been carried out, here or on another node. */
  readonly retry: boolean;
  /**
   * When the operation began, in milliseconds since the Unix epoch. It is the same for all attempts. Undefined if not
   * known.
   */
  readonly begunAtMs?: number | undefined;
  /**
   * The time that dates writes, when the command was passed to the shard. The row has nothing that came later. It
   * decides the timestamp, and whether the attempt is late. Default: the shard's clock.
   */
  readonly nowMs?: number | undefined;
  /** The time of the cluster. What expires later still lives, whatever this shard's clock says. Default: that clock. */
  readonly clusterMs?: number | undefined;
  /**
   * Set if another replica has said that this write has lost there (docs/decisions/0023). There are two cases:
   * - The write is still in the row here. It gets a timestamp above the winner's.
   * - The winner has replaced it here, too. It is written again only if it is not acknowledged yet.
   */
  readonly restamp?: Restamp | undefined;
  readonly encoding: ValueEncoding;
  /**
   * The value is a list of changes (`encodeChanges` of `@coterie/data-types`), which are applied to a key with data
   * types. `encoding` means nothing then.
   */
  readonly isUpdate?: boolean | undefined;
  /** The value is the encoded set that a read of an `lww` key has found. Its version shall live until `expiresAtMs`. */
  readonly isTouch?: boolean | undefined;
  /** More updates of the row, which are applied after this one. The row is decoded and stored once for all. */
  readonly furtherUpdates?: readonly Update[] | undefined;
  /** The era of the partition at the node that received the request, at that moment. Undefined: the first era. */
  readonly era?: Era | undefined;
  /**
   * This node is asked as a fallback, because no primary can be reached. It keeps the version as a hint for all
   * primaries.
   */
  readonly asFallback?: boolean | undefined;
}

export interface Minted {
  readonly type: "minted";
  /** The complete new version set of the row, which is sent to the other replicas. */
  readonly versions: Uint8Array;
  /** What the client has seen now: the context of its request and the new dot. An encoded `IntervalClock`. */
  readonly encodedContext: Uint8Array;
  /** The new `follows` of the client: see `MintCommand`. */
  readonly follows: readonly string[];
  readonly timestamp: HlcTimestamp;
  readonly dot: Dot;
  /**
   * Nothing was minted, because the row already had this operation or a later write that wins over it. `timestamp` and
   * `dot` are those of the version that was there. `versions` must be replicated again all the same.
   */
  readonly wasStoredBefore: boolean;
  /**
   * Readers do not see the value of this operation. An earlier attempt was carried out, and its version was deleted or
   * replaced since, or has expired. Or, in `lww`, another write began later and has won already.
   */
  readonly superseded?: true | undefined;
  /**
   * For a command with `furtherUpdates`: the result of each update, that of the command itself first.
   * `wasStoredBefore` above then says whether any of them was stored before.
   */
  readonly updates?: readonly UpdateResult[] | undefined;
  /** This replica may lack data of the row's partition. */
  readonly recovering: boolean;
  /** The era in which it was minted. Undefined: the first. */
  readonly era?: Era | undefined;
}

/** What differs between the updates of one `MintCommand`. */
export type Update = Pick<
  MintCommand,
  | "value"
  | "encodedContext"
  | "contextTimestamp"
  | "follows"
  | "operationId"
  | "retry"
  | "begunAtMs"
>;

/** What one of these updates has done. One that is refused leaves no trace, and does not stop the others. */
export type UpdateResult =
  | Pick<
      Minted,
      "type" | "encodedContext" | "follows" | "timestamp" | "dot" | "wasStoredBefore" | "superseded"
    >
  | Refused;
