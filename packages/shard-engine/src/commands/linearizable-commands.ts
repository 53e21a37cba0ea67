import type { Ballot, LinearizableProposal, PaxosReply } from "@coterie/caspaxos";
import type { RowKey } from "@coterie/core";
import type { KeyRange } from "@coterie/versions";
import type { Lasting } from "./lasting.ts";
import type { Refused } from "./refusal.ts";

export type { LinearizableProposal, PaxosReply, PaxosRequest } from "@coterie/caspaxos";

/** What every command on one linearizable key has. */
interface OfLinearizableKey {
  /** The epoch of the ring in which the round, the read or the copy belongs. */
  readonly epoch: number;
  /** See `rowKey`. */
  readonly rowKey: RowKey;
  /** The N of its bucket. */
  readonly n: number;
}

/**
 * Writes one linearizable key.
 * - `prepare`, `accept`: the two phases of a round.
 * - `copy`: takes what another replica has accepted, if it is newer.
 * - `drop`: deletes a linearizable key whose value was deleted, if all its primaries held `ballot` in the epoch
 *   `agreedIn`.
 * - `forget`: while this replica recovers, deletes what it had before and no other replica has. An old copy of its disk
 *   may have brought that back.
 */
export interface WriteLinearizableCommand extends OfLinearizableKey {
  readonly type: "linearizable";
  readonly step: "prepare" | "accept" | "copy" | "drop" | "forget";
  readonly ballot: Ballot;
  /** Empty for `prepare`, `drop` and `forget`. */
  readonly state: Uint8Array;
  /** Only for `drop`: the epoch in which all primaries held `ballot`. */
  readonly agreedIn?: number;
}

/**
 * Deletes linearizable keys of one partition.
 * - `damaged`: those whose checksum is wrong. Their promises are lost, so the partition recovers.
 * - `leftover`: what this node does not own any more, and promises of earlier epochs without a value.
 *
 * If there are many, the result is `collected`. The caller then repeats the command until it is `accepted`.
 */
export interface ClearLinearizableCommand {
  readonly type: "clearLinearizableKeys";
  readonly epoch: number;
  readonly partition: number;
  readonly which: "damaged" | "leftover";
}

/**
 * Another replica of the partition has dropped deleted keys. `before` is the epoch that its answers name:
 * see `LinearizableScanResult`.
 */
export interface NoteDroppedKeysCommand {
  readonly type: "noteDroppedKeys";
  readonly partition: number;
  readonly before: number;
}

/** The vote in the open transaction. It counts when `CommitResult` says that it is durable. */
export interface Voted {
  readonly type: "voted";
  readonly reply: PaxosReply;
}

export interface ReadLinearizableCommand extends OfLinearizableKey {
  /** `ballot`: the state is left out. */
  readonly want: "state" | "ballot";
}

export type LinearizableRead =
  | {
      readonly type: "key";
      /** Undefined if the replica has accepted nothing. */
      readonly accepted: LinearizableProposal | undefined;
      /** It has accepted a state, and has promised nothing in this epoch: see `LINEARIZABLE_RULES.isUnanimous`. */
      readonly isDormant: boolean;
      readonly epoch: number;
    }
  | Refused;

/** Reads linearizable keys of one partition, in their order, to copy them. */
export interface LinearizableScan {
  readonly epoch: number;
  readonly partition: number;
  /** The `next` of the previous slice. Undefined: from the start. */
  readonly from: Uint8Array | undefined;
  /** The highest number of keys. A slice also ends after 1 MiB. */
  readonly limit: number;
  /** `ballot`: the states are left out. `head`: each state is cut after `STATE_HEAD_BYTES`. */
  readonly want: "state" | "head" | "ballot";
  /** Only keys of buckets with this N. */
  readonly n?: number;
  /** Only keys of buckets with this home. */
  readonly home?: string | undefined;
  /** Also reads what a replica has that may lack keys. Otherwise it refuses. */
  readonly evenRecovering?: boolean;
}

export interface ScannedLinearizableKey extends LinearizableProposal {
  readonly rowKey: RowKey;
}

export type LinearizableScanResult =
  | {
      readonly type: "keys";
      readonly keys: readonly ScannedLinearizableKey[];
      /** Where the next slice starts. Undefined if this was the last. */
      readonly next: Uint8Array | undefined;
      readonly epoch: number;
      /**
       * Keys of this slice that were only asked for: nothing was written, but their rows have a promise. It is needed
       * until the next epoch.
       */
      readonly promisedOnly: number;
      /** See `droppedBefore`. */
      readonly droppedBefore: number;
    }
  | Refused;

/** Asks for the keys at the start of a range of one group. `rowKey` is that of the group's `FIRST_KEY`. */
export interface LinearizableRange extends OfLinearizableKey, KeyRange {
  /** The list ends after this many keys that have a value. */
  readonly limit: number;
  readonly withStates: boolean;
}

/** The keys are two arrays of bytes, so threads and nodes pass them on without work for each: see `ListedKey`. */
export interface ListedKeys {
  readonly type: "listedKeys";
  readonly epoch: number;
  readonly index: Uint8Array;
  readonly states: Uint8Array;
  /** The last key that the replica has looked at. Undefined: it has reached the end of the range. */
  readonly bound: Uint8Array | undefined;
  readonly lookedAt: number;
  /** Set if all keys that the replica has looked at have a value. A cache may keep such a list. */
  readonly lasting?: Lasting | undefined;
}
