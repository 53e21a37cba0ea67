import type { RowKey } from "@coterie/core";
import type { ActorId } from "@coterie/vector-clock";
import type { Era, RoundNumber } from "@coterie/versions";
import type { Refused } from "./refusal.ts";

/** What all steps of one collection round have in common. */
export interface RoundIdentity {
  /** The epoch of the stable ring under which the round runs. */
  readonly epoch: number;
  readonly partition: number;
  readonly roundId: RoundId;
}

/**
 * The sweep of a collection round at one owner. All versions that the owner reads or mints afterwards carry this
 * round's number in their era. The owner refuses while it keeps hints of the partition or is recovering it.
 */
export interface SweepCommand extends RoundIdentity {
  readonly type: "sweep";
  /** It is higher than every sweep that a primary has answered for this partition. */
  readonly roundNumber: RoundNumber;
  /** The last closed round that any primary knows. */
  readonly lastClosed: RoundNumber;
  /**
   * The receiver's actor at its vote. If its actor is different now, it may have restarted on an older disk, so it
   * refuses the sweep. Undefined if it did not vote.
   */
  readonly actorAtVote?: string | undefined;
}

/**
 * A row that a round is to delete, or whose clock it is to shorten. The round acts only if every primary votes for it.
 */
export type CollectableRow = DeletableRow | FoldableRow;

interface RowAtVote {
  readonly rowKey: RowKey;
  /** The row's causality (`causalityOf`) at the leader. A deleted row stays if it has another one. */
  readonly causality: Uint8Array;
}

/** A row without live versions. The round deletes it. */
interface DeletableRow extends RowAtVote {
  /** There is no shorter clock to store, because the whole row goes. `isDeletable` tests this. */
  readonly folded: undefined;
}

/** A row with live versions. The round shortens its clock. */
interface FoldableRow extends RowAtVote {
  /** The shorter clock (`foldClock`), with the dots that stay, encoded. See `foldOf`. */
  readonly folded: Uint8Array;
}

export function isDeletable(row: CollectableRow): row is DeletableRow {
  return row.folded === undefined;
}

/** A row that a shard offers for a round. */
export type Candidate = CollectableRow & {
  /** When the row changed last, in milliseconds since the Unix epoch. */
  readonly changedAtMs: number;
  /** Of a row without live versions: whether it still has an expired value. */
  readonly hasValue?: boolean;
};

/** Closes a round at an owner that has answered its sweep. The owner refuses older versions from now on. */
interface CloseCommand extends RoundIdentity {
  readonly type: "close";
}

/** The last step of a round, at a primary: deletes or folds the rows that have not changed since the vote. */
export interface DeleteCommand extends RoundIdentity {
  readonly type: "delete";
  readonly rows: readonly CollectableRow[];
}

/** Outside of any round: turns expired rows into tombstones, unless they have changed since the vote. */
export interface RemoveExpiredValuesCommand {
  readonly type: "removeExpiredValues";
  readonly partition: number;
  readonly rows: readonly CollectableRow[];
}

/**
 * Tells a node that round `lastClosed` is closed. If the node has missed the sweep of that round, it discards its rows
 * of the partition.
 */
export interface AdoptEraCommand {
  readonly type: "adoptEra";
  readonly partition: number;
  /** The number of the last closed round. */
  readonly lastClosed: RoundNumber;
  /** The `swept` of the sender. It is used only together with `gainedIn`. */
  readonly swept: RoundNumber;
  /**
   * Set if this node copies the partition in a ring change: the epoch of the phase `joining`. The gainer may then take
   * over `swept` without a sweep. That is safe for two reasons. No round runs in that phase. And if the gainer has
   * missed a closed round, it first discards its old rows of the partition, so they never get the new era.
   */
  readonly gainedIn?: number | undefined;
}

/** The steps of a round that change something. The vote is a `CollectionQuestion`. */
export type RoundCommand = SweepCommand | CloseCommand | DeleteCommand;

/** The result of a collection round at one primary. */
export interface Collected {
  readonly type: "collected";
  readonly deleted: number;
  readonly folded: number;
  /** Rows that have changed since the vote. They stay. */
  readonly kept: number;
}

/** What a collection round asks about committed rows. */
export type CollectionQuestion =
  /** Asks for rows that a round could delete or shorten. */
  | {
      readonly type: "candidates";
      readonly epoch: number;
      readonly partition: number;
      readonly from: Uint8Array | undefined;
      /** The highest number of rows that are looked at. */
      readonly limit: number;
      /** The actors that may still mint. Clocks can forget dots of others. Undefined if they are not known. */
      readonly living: readonly ActorId[] | undefined;
      /** Spent notes of counters may be dropped when they are this old, in milliseconds. Undefined: they stay. */
      readonly notesGraceMs?: number | undefined;
      /** See `MintCommand.clusterMs`. */
      readonly clusterMs?: number;
    }
  /**
   * Asks whether this node holds exactly the rows to be deleted, dead by its own clock, and can fold the others.
   */
  | {
      readonly type: "vote";
      readonly epoch: number;
      readonly partition: number;
      readonly rows: readonly CollectableRow[];
      /** See `MintCommand.clusterMs`. */
      readonly clusterMs?: number;
    };

export type CollectionAnswer =
  | {
      readonly type: "candidates";
      readonly rows: readonly Candidate[];
      /** Number of these rows that are to be deleted. */
      readonly tombstones: number;
      readonly next: Uint8Array | undefined;
      /** When the next version of these rows expires, in milliseconds since the Unix epoch. Undefined if none does. */
      readonly expiryMs: number | undefined;
    }
  | {
      readonly type: "vote";
      /** One answer for each row, in the same order. */
      readonly holds: readonly boolean[];
      readonly era: Era;
      /** This node may lack data of the partition, so its vote does not count. */
      readonly recovering: boolean;
      /**
       * The actor that mints at this node now. It changes with a restart or a commit in doubt. If it differs at the
       * sweep, the node refuses.
       */
      readonly actor: ActorId | undefined;
    }
  | Refused;

/** The id of a round: 16 hexadecimal digits, drawn by the node that leads it. */
export type RoundId = string;
