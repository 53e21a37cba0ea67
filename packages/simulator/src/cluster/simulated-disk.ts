import { bytesEqual, fraction, type NodeId, type Random, type RowKey, toHex } from "@coterie/core";
import { firstStartOfRestoredNode } from "@coterie/node";
import {
  copyMeta,
  type Entry,
  leaveCluster,
  type MemorySnapshot,
  MemoryStore,
  markAllRecovering,
  markReplacement,
  type StoreStats,
} from "@coterie/shard-engine";

const COMMIT_MS = 2;
const ROWS_MAX = 100_000;
/** Half of the places that faults draw. */
const LOSING_PLACE = 500;

/** How the sync of a commit fails. */
interface FailedSync {
  /** The next start finds what the commit wrote, unless a later commit has overwritten it. */
  readonly comesBack: boolean;
  /** Called when the commit begins. It fails `afterMs` later. */
  readonly onCommit: (afterMs: number) => void;
}

/** A store that can be full except for its reserve, as that of a real node. */
class ReservingStore extends MemoryStore {
  whyFull: string | undefined;

  stats(): StoreStats | undefined {
    const { whyFull } = this;
    const work = { commits: 0, failedCommits: 0, writes: 0, commitMs: 0, commitMsMax: 0 };
    return whyFull === undefined ? undefined : { whyFull, fileBytes: 0, walBytes: 0, ...work };
  }
}

/** A machine's disk. It outlives processes. It may be slow, full or broken, and may be lost. */
export class SimulatedDisk {
  #store = new ReservingStore();
  /** The mean duration of one commit. */
  commitMs = COMMIT_MS;
  /** No commit succeeds. */
  isFull = false;
  #failsNext = false;
  #failedSync: FailedSync | undefined;
  /** Damaged rows by key, with their values after the damage. */
  readonly #rotten = {
    rows: new Map<string, string>(),
    linearizableKeys: new Map<string, string>(),
  };
  #everRotted = false;

  /** Another object or number whenever the contents may have changed. */
  get revision(): readonly [store: object, revision: number] {
    return [this.#store, this.#store.revision];
  }

  /** Opens the store for a process that starts now. */
  open(): MemoryStore {
    const store = this.#store.reopen();
    this.#failIfDue();
    return store;
  }

  /** Begins a commit, and returns its duration in milliseconds. */
  begin(random: Random): number {
    const tookMs = this.commitMs * (0.5 + fraction(random));
    this.#failIfDue();
    const failed = this.#failedSync;
    this.#failedSync = undefined;
    if (failed === undefined) return tookMs;
    this.#store.failNextSync(failed.comesBack);
    failed.onCommit(tookMs);
    return tookMs;
  }

  /** The disk takes no more data until it is healed. Its reserve still takes deletions, and the node's own facts. */
  fillToReserve(): void {
    this.#store.whyFull = "there is no space left, except for a reserve";
  }

  failNextCommit(): void {
    this.#failsNext = true;
  }

  /** The next commit is in doubt. */
  failNextSync(failed: FailedSync): void {
    this.#failedSync = failed;
  }

  /** Makes the disk quick again, with free space. */
  heal(): void {
    this.commitMs = COMMIT_MS;
    this.isFull = false;
    this.#store.whyFull = undefined;
    this.#failsNext = false;
    this.#failedSync = undefined;
  }

  #rows(space: "rows" | "linearizableKeys" | "hints" | "indexEntries" = "rows"): readonly Entry[] {
    return this.#store.snapshot().spaces[space]!.range(new Uint8Array(), undefined, ROWS_MAX);
  }

  #failIfDue(): void {
    if (this.isFull) this.#store.failNextCommit("full");
    else if (this.#failsNext) this.#store.failNextCommit("io");
    this.#failsNext = false;
  }

  /** The keys of all durable rows, whoever owns them. */
  rowKeys(): Uint8Array[] {
    return this.#rows().map(({ key }) => key);
  }

  /** The process died. What was not committed is lost. */
  crash(): void {
    this.#store.crash();
  }

  copy(): MemorySnapshot {
    return this.#store.snapshot();
  }

  /** The data directory is lost. The next start finds an empty one. */
  wipe(): void {
    this.#store = new ReservingStore();
  }

  /**
   * Flips one bit in each of these rows and in one linearizable key, and returns how many rows that are. Places are
   * taken modulo the number of rows. If the first place is `LOSING_PLACE` or higher, they are lost instead, and so are
   * one hint and one entry of an index.
   */
  rot(rows: readonly number[]): number {
    const entries = this.#rows();
    this.#everRotted ||= entries.length > 0;
    const picked = new Set(rows.map((row) => row % Math.max(1, entries.length)));
    const [place = 0] = rows;
    const isLost = place >= LOSING_PLACE;
    for (const [at, { key }] of entries.entries()) {
      if (!picked.has(at)) continue;
      if (isLost) this.#store.loseKey("rows", key);
      else this.#store.flipBit("rows", key, 8 * at + 7);
      this.#rotten.rows.set(toHex(key), toHex(this.#rows()[at]!.value));
    }
    this.#rotLinearizableKey(place, isLost);
    const hints = isLost ? this.#rows("hints") : [];
    if (hints.length > 0) this.#store.loseKey("hints", hints[place % hints.length]!.key);
    if (isLost) this.loseIndexEntry(place);
    return entries.length === 0 ? 0 : picked.size;
  }

  /** Damages one linearizable key, if there are any. */
  #rotLinearizableKey(place: number, isLost: boolean): void {
    const entries = this.#rows("linearizableKeys");
    const damaged = entries[place % Math.max(1, entries.length)];
    if (damaged === undefined) return;
    if (isLost) this.#store.loseKey("linearizableKeys", damaged.key);
    else this.#store.flipBit("linearizableKeys", damaged.key, 8 * place + 7);
    const after = this.#rows("linearizableKeys").find(({ key }) => bytesEqual(key, damaged.key))!;
    this.#rotten.linearizableKeys.set(toHex(damaged.key), toHex(after.value));
  }

  /** Hides one entry of an index, if there are any. The place is taken modulo their number. */
  loseIndexEntry(place: number): void {
    const entries = this.#rows("indexEntries");
    if (entries.length === 0) return;
    this.#everRotted = true;
    this.#store.loseKey("indexEntries", entries[place % entries.length]!.key);
  }

  /** Flips one bit in the key of a row. The row is then found under another key, or not at all. */
  rotKey(rowKey: RowKey, bit: number): void {
    this.#everRotted = true;
    this.#store.flipKeyBit("rows", rowKey, bit);
  }

  /** The page with this row cannot be read any more. */
  breakPage(rowKey: RowKey): void {
    this.#everRotted = true;
    this.#store.breakPage("rows", rowKey, rowKey);
  }

  /** An operator puts the damaged file of a stopped node aside, as `coterie quarantine` does. */
  quarantine(): void {
    const damaged = this.#store.reopen();
    this.#store = new ReservingStore();
    copyMeta(damaged, this.#store);
    markAllRecovering(this.#store);
  }

  /** Whether any row was ever damaged. */
  get everRotted(): boolean {
    return this.#everRotted;
  }

  /** Whether a damaged row has not been overwritten yet. */
  get isRotten(): boolean {
    for (const space of ["rows", "linearizableKeys"] as const) {
      const rotten = this.#rotten[space];
      const rows = rotten.size === 0 ? [] : this.#rows(space);
      if (rows.some(({ key, value }) => rotten.get(toHex(key)) === toHex(value))) return true;
      rotten.clear();
    }
    return false;
  }

  /** Takes over a plain copy of another disk, such as a snapshot of a volume. Nothing marks it as a copy. */
  copyFrom(copy: MemorySnapshot): void {
    this.#store = new ReservingStore();
    this.#store.restore(copy);
  }

  /** An operator restores an older copy of the directory in the documented way. All of it is marked as recovering. */
  restore(copy: MemorySnapshot): void {
    this.copyFrom(copy);
    markAllRecovering(this.#store.reopen());
    markReplacement(this.#store.reopen());
  }

  /** An operator restores a copy as another node, with this id, in a cluster of its own. */
  restoreAsNew(copy: MemorySnapshot, id: NodeId, random: Random): void {
    this.copyFrom(copy);
    leaveCluster(this.#store.reopen(), (firstStart) =>
      firstStartOfRestoredNode(firstStart, id, random),
    );
  }
}
