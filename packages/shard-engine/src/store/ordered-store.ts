/**
 * The ordered key spaces of a shard: its rows, its linearizable keys (`linearizableKeys`), the hints that it keeps for
 * other nodes, and facts about itself.
 */
export type Space = "rows" | "linearizableKeys" | "hints" | "meta";

/** The spaces in which a store may notice lost keys. Only some stores have entries: see `hasIndexEntries`. */
export type LinkedSpace = Space | "indexEntries";

/** Includes the journal of the feeds, which only some stores have: see `OrderedStore.hasJournal`. */
export type AnySpace = LinkedSpace | "journal";

/** One key and its value. Both belong to the store: read them, do not change them. */
export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Two neighbouring keys between which a store may have lost others. Undefined stands for an end of the space. */
export interface Gap {
  readonly space: LinkedSpace;
  readonly before: Uint8Array | undefined;
  readonly next: Uint8Array | undefined;
}

/**
 * One transaction over the spaces of a store. Keys are ordered as unsigned bytes, and a prefix comes first. Every
 * method may throw `StorageError`. Then the transaction is over, and nothing of it was written.
 */
export interface OrderedTransaction<S extends AnySpace = Space> {
  get(space: S, key: Uint8Array): Uint8Array | undefined;
  /**
   * The store copies both arrays, so the caller may use them again. `isBulk` promises that the key is absent, and says
   * that its neighbours are written, too. A store may ignore it.
   */
  put(space: S, key: Uint8Array, value: Uint8Array, isBulk?: boolean): void;
  /** Deleting a key that does not exist is no error. */
  delete(space: S, key: Uint8Array): void;
  /**
   * Returns at most `limit` entries in ascending order, from `from` (inclusive) to `to` (exclusive, or to the end if
   * undefined). They include the writes of this transaction. Keys that are out of order on the disk are an error.
   */
  range(space: S, from: Uint8Array, to: Uint8Array | undefined, limit: number): readonly Entry[];
  /** Like `range`, with the same bounds, but it begins with the highest key. */
  rangeDescending(
    space: S,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[];
  /** From now on, the keys in this gap are absent, and no longer lost (`LostKeys`). */
  mend(gap: Gap): void;
  /**
   * Makes the transaction durable as a whole. If it throws `StorageError`, the store is as before. If that error is in
   * doubt, the next start may find the transaction, unless a later transaction with writes has been committed.
   */
  commit(): void;
  rollback(): void;
}

/** Numbers about a store's files and its work since it was opened. */
export interface StoreStats {
  /** Bytes of the main file. */
  readonly fileBytes: number;
  /** The part of the main file that is free for later rows. Deletes enlarge it, until the file shrinks. */
  readonly reusableBytes?: number;
  /** Size of the write-ahead log. It shrinks when a checkpoint starts it again. */
  readonly walBytes: number;
  /** Set while new data is refused, because only a reserve is left of the disk. A sentence. */
  readonly whyFull?: string;
  /** For each space that has keys without links (see `mend`), about which share of its keys these are. */
  readonly unlinked?: Readonly<Partial<Record<Space, number>>>;
  /** Whether keys of an earlier format are being linked, or were. */
  readonly wasLinking?: boolean;
  readonly commits: number;
  /** Transactions that failed, at their commit or before. */
  readonly failedCommits: number;
  /** Number of rows that were put or deleted. */
  readonly writes: number;
  /** Time spent in commits, including the wait for the disk, and the longest commit. */
  readonly commitMs: number;
  readonly commitMsMax: number;
}

/**
 * The port to the disk. There is one transaction at a time.
 *
 * It is a low-level port on purpose: an ordered map with a commit. With `put(version)`, the simulated store would need
 * a copy of the code that is to be tested. So merging, placement and recovery are in `ShardEngine`, above this port.
 */
export interface OrderedStore {
  begin(): OrderedTransaction;
  /** Rolls back an open transaction. The store cannot be used afterwards. */
  close(): void;
  /**
   * Called when the disk may differ from what the store returned lately. A store with a cache must read its rows again.
   */
  forget?(): void;
  stats?(): StoreStats | undefined;
  /** See `StoreStats.whyFull`. */
  readonly whyFull?: string | undefined;
  /** Whether reads wait for the disk at present, because the data is not in the system's cache. */
  readonly isSlow?: boolean;
  /**
   * Waits until everything committed so far is on the disk. It matters if commits do not wait for it. Throws
   * `StorageError`.
   */
  sync(): void;
  /**
   * Allows the store a layout that releases before this feature level cannot read. Its contents stay the same. Called
   * between transactions, once level 3 or a higher one is durable. Throws `StorageError`, and may then be called again.
   */
  upgradeLayout(featureLevel?: number): void;
  /** Whether transactions take the space "journal", which feeds need. It may become true with `upgradeLayout`. */
  readonly hasJournal: boolean;
  /** The same for the space "indexEntries". Such a store should notice lost keys. */
  readonly hasIndexEntries: boolean;
  /**
   * Checks a little of what only a start would read. `isThorough`: all of it, and later reads go to the disk again.
   * Called between transactions. Throws `StorageError` for damage that the store cannot repair.
   */
  scrub?(isThorough?: boolean): void;
}

/**
 * - `full`: no space is left.
 * - `readonly`: the file cannot be written.
 * - `io`: the disk failed.
 * - `corrupt`: the data cannot be right.
 * - `foreign`: the data is valid, but belongs to another program, a newer version or another shard.
 */
export type StorageErrorKind = "full" | "io" | "corrupt" | "readonly" | "foreign";

/** The store could not carry out an operation. The message is a sentence for an operator. */
export class StorageError extends Error {
  override readonly name = "StorageError";
  readonly kind: StorageErrorKind;
  /** Only for a commit: the next start may find what it wrote. If false, nothing was written. */
  readonly inDoubt: boolean;

  constructor(
    kind: StorageErrorKind,
    message: string,
    options?: { cause?: unknown; inDoubt?: boolean },
  ) {
    super(message, options);
    this.kind = kind;
    this.inDoubt = options?.inDoubt === true;
  }
}
