import type { Clock, RowKey } from "@coterie/core";
import type { HintStore } from "../hints/hint-store.ts";
import type { ShardIndexes } from "../indexes/shard-indexes.ts";
import type { ShardJournals } from "../journal/shard-journals.ts";
import type { DamagedRows } from "../leaves/damaged-rows.ts";
import type { MerkleLeaves } from "../leaves/merkle-leaves.ts";
import type { LinearizableStore } from "../linearizable/linearizable-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import type { RowDropper } from "../rows/row-dropper.ts";
import { isSameGap, LostKeys } from "../store/lost-keys.ts";
import {
  type Gap,
  type OrderedStore,
  type OrderedTransaction,
  StorageError,
} from "../store/ordered-store.ts";

/**
 * How long an error of the disk is reported after a read. The scrub tries again sooner, so an error that lasts is
 * reported all the time.
 */
const READ_FAULT_MS = 120_000;
/** At most this many findings of each kind wait for their commit. Further ones are found again. */
const WAITING_MAX = 1_024;
/** Removing damage can reveal more. After this many commits in a row, the rest waits for the scrub. */
const COMMITS_MAX = 64;

interface Parts {
  readonly store: OrderedStore;
  readonly meta: ShardMeta;
  readonly leaves: MerkleLeaves;
  readonly damagedRows: DamagedRows;
  readonly dropper: RowDropper;
  readonly linearizable: LinearizableStore;
  readonly hints: HintStore;
  readonly journals: ShardJournals;
  readonly indexes: ShardIndexes;
  readonly clock: Pick<Clock, "nowMs">;
  /** Makes the shard forget what it has cached or counted of its rows. */
  readonly forget: () => void;
  /** Commits what `stage` writes, between two batches. Returns the error, if any. */
  readonly commit: (stage: (transaction: OrderedTransaction) => void) => StorageError | undefined;
}

/**
 * Collects the damage that reads have met, and removes it in a transaction of its own:
 *
 * | lost or damaged | what follows |
 * |---|---|
 * | rows, linearizable keys | their partitions recover from other replicas |
 * | hints | they are dropped. The comparison of replicas brings their writes |
 * | a part of a journal | the journal begins anew, as after a lost disk |
 * | entries of an index | the index is built again from the rows |
 * | metadata, or a page that cannot be read | the file is reported, and an operator puts it aside |
 *
 * Invariant: a gap is mended only in a transaction that marks all partitions which it touches. Until then, the store
 * refuses every read of the gap. So the shard never says that a key which it has lost is absent.
 */
export class DamageHandler {
  readonly #parts: Parts;
  #gaps: Gap[] = [];
  #damagedKeys: { readonly space: "linearizableKeys" | "hints"; readonly rowKey: RowKey }[] = [];
  #found = 0;
  /** The last error of the disk in a read, and when it occurred. */
  #readFault: { readonly detail: string; readonly wallMs: number } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** In how many places the shard has found lost or damaged data since its start. */
  get found(): number {
    const { damagedRows, leaves, journals, indexes } = this.#parts;
    return this.#found + damagedRows.found + leaves.losses + journals.damaged + indexes.mismatches;
  }

  /** Why the disk could not return something lately. */
  get readFault(): string | undefined {
    const fault = this.#readFault;
    const isRecent =
      fault !== undefined && this.#parts.clock.nowMs() - fault.wallMs < READ_FAULT_MS;
    return isRecent ? fault.detail : undefined;
  }

  /** Whether reads, feeds or queries fail until `remove` has run. */
  get isUrgent(): boolean {
    const { journals, indexes } = this.#parts;
    return this.#gaps.length > 0 || journals.mustRenew || indexes.mustRenew;
  }

  /** To be called for each error with which the store ends a read. */
  noteError(error: StorageError): void {
    if (!(error instanceof LostKeys)) {
      this.#readFault = { detail: error.message, wallMs: this.#parts.clock.nowMs() };
    } else if (
      this.#gaps.length < WAITING_MAX &&
      !this.#gaps.some((gap) => isSameGap(gap, error.gap))
    ) {
      this.#gaps.push(error.gap);
    }
  }

  /** To be called for a stored value whose checksum fails. `DamagedRows` has those of rows. */
  noteDamaged(space: "linearizableKeys" | "hints", rowKey: RowKey): void {
    if (this.#damagedKeys.length < WAITING_MAX)
      this.#damagedKeys.push({ space, rowKey: new Uint8Array(rowKey) });
  }

  /** Lets the store check what only it knows of. To be called between transactions. */
  scrubStore(isThorough: boolean): void {
    const failure = failureOf(() => this.#parts.store.scrub?.(isThorough));
    if (failure !== undefined) this.noteError(failure);
  }

  /**
   * Removes the damage that was found, and counts the hints if that is due. To be called between transactions. Returns
   * the error that has prevented it, if any.
   */
  remove(): StorageError | undefined {
    for (let commits = 1; ; commits++) {
      const failure = this.#commitFindings() ?? failureOf(() => this.#countHints());
      if (failure?.kind === "corrupt") this.noteError(failure);
      if (!(failure instanceof LostKeys) || commits === COMMITS_MAX) return failure;
    }
  }

  #commitFindings(): StorageError | undefined {
    const { leaves, damagedRows, commit, forget } = this.#parts;
    const keys = this.#damagedKeys.length + damagedRows.withDamagedKeys.length;
    if (!this.isUrgent && keys + leaves.lost.size === 0) return undefined;
    const failure = commit((transaction) => this.#stage(transaction));
    if (failure !== undefined) return failure;
    this.#found += this.#gaps.length + this.#damagedKeys.length;
    if (this.#gaps.length > 0) forget();
    this.#gaps = [];
    this.#damagedKeys = [];
    return undefined;
  }

  #countHints(): void {
    const { store, hints } = this.#parts;
    if (hints.isCounted) return;
    const transaction = store.begin();
    hints.count(transaction);
    transaction.rollback();
  }

  #stage(transaction: OrderedTransaction): void {
    const { leaves, dropper, linearizable, hints } = this.#parts;
    for (const gap of this.#gaps) this.#mend(transaction, gap);
    dropper.dropRowsWithDamagedKeys(transaction);
    for (const partition of leaves.lost) dropper.recoverLost(transaction, partition);
    for (const { space, rowKey } of this.#damagedKeys) {
      if (space === "hints")
        hints.drop(transaction, { type: "dropHint", rowKey, versions: new Uint8Array() });
      else linearizable.dropIfDamaged(transaction, rowKey);
    }
  }

  #mend(transaction: OrderedTransaction, gap: Gap): void {
    const { meta, dropper, hints, indexes } = this.#parts;
    transaction.mend(gap);
    if (gap.space === "indexEntries") {
      indexes.noteLoss(gap);
      return;
    }
    if (gap.space === "hints") {
      hints.doubtCounts();
      return;
    }
    const { partitions, shard, shards } = meta;
    if (partitions === 0) meta.stageRecovering(transaction, "all", true);
    const first = gap.before === undefined ? 0 : partitionOfRow(gap.before, partitions || 1);
    const last = gap.next === undefined ? partitions : partitionOfRow(gap.next, partitions || 1);
    for (let partition = shard; partition < partitions; partition += shards) {
      if (partition < first || partition > last) continue;
      if (gap.space === "rows") dropper.recoverLost(transaction, partition);
      else meta.stageRecovering(transaction, partition, true);
    }
  }
}

function failureOf(work: () => void): StorageError | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    if (error instanceof StorageError) return error;
    throw error;
  }
}
