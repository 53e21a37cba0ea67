import { assert, bytesEqual, compareBytes } from "@coterie/core";
import { LostKeys } from "./lost-keys.ts";
import {
  type AnySpace,
  type Entry,
  type Gap,
  type LinkedSpace,
  type OrderedStore,
  type OrderedTransaction,
  type Space,
  StorageError,
  type StorageErrorKind,
} from "./ordered-store.ts";
import { SortedMap } from "./sorted-map.ts";

type Spaces = Record<AnySpace, SortedMap>;

/** The value of a key that the disk has lost. No checksum fits it. */
const LOST = new Uint8Array(0);

interface Write {
  readonly space: AnySpace;
  readonly key: Uint8Array;
  /** The value before the write. Undefined if there was none. */
  before: Uint8Array | undefined;
}

/** A key that a doubtful commit has left on the disk. `value` is undefined if the commit deleted it. */
interface LeftBehind {
  readonly space: AnySpace;
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** The next commit fails in this way. */
interface CommitFailure {
  readonly kind: StorageErrorKind;
  readonly inDoubt: boolean;
  readonly comesBack: boolean;
}

/** A part of the disk that cannot be read: the keys from `from` to `to`, both included. */
interface BrokenPage {
  readonly space: AnySpace;
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  readonly kind: StorageErrorKind;
}

/** The contents of a store at one moment. */
export interface MemorySnapshot {
  readonly spaces: Readonly<Record<Space, SortedMap> & Partial<Spaces>>;
  readonly isLayoutUpgraded?: boolean;
}

export interface MemoryStoreOptions {
  /** If false, commits stay in the unsynced layer until `sync`, and `crash` loses them. Default true. */
  readonly syncOnCommit?: boolean;
}

/**
 * A disk in memory, for tests and the simulator: a sorted map that can undo every write that was not synced. It
 * outlives its engine: after `crash` or `close` the next start calls `reopen`.
 */
export class MemoryStore implements OrderedStore {
  syncOnCommit: boolean;
  #spaces: Spaces = emptySpaces();
  /** The writes of each transaction that is committed and not synced, the oldest first. */
  #unsynced: Write[][] = [];
  #open: MemoryTransaction | undefined;
  #closed = false;
  #failure: CommitFailure | undefined;
  #isNextSyncLost = false;
  /** What a commit in doubt has left on the disk for the next start, until another commit overwrites it. */
  #leftBehind: readonly LeftBehind[] = [];
  readonly #brokenPages: BrokenPage[] = [];
  #revision = 0;
  #isLayoutUpgraded = false;

  constructor(options: MemoryStoreOptions = {}) {
    this.syncOnCommit = options.syncOnCommit ?? true;
  }

  /** Another number whenever the contents may have changed. */
  get revision(): number {
    return this.#revision;
  }

  begin(): OrderedTransaction<AnySpace> {
    assert(!this.#closed, "a closed store was used");
    assert(this.#open === undefined, "a store has one transaction at a time");
    this.#open = new MemoryTransaction(this.#spaces, this.#brokenPages, (...end) =>
      this.#end(...end),
    );
    return this.#open;
  }

  close(): void {
    this.#open?.rollback();
    this.#closed = true;
  }

  /** Returns the store as the next start of the process finds it. */
  reopen(): this {
    this.close();
    this.#closed = false;
    this.#revision++;
    for (const { space, key, value } of this.#leftBehind) {
      if (value === undefined) this.#spaces[space].delete(key);
      else this.#spaces[space].set(key, value);
    }
    this.#leftBehind = [];
    return this;
  }

  /** Lets every commit so far survive `crash`. */
  sync(): void {
    if (this.#isNextSyncLost) {
      this.#isNextSyncLost = false;
      throw new StorageError("io", "the disk did not take what was written", { inDoubt: true });
    }
    this.#unsynced = [];
  }

  /** Whether releases before 0.3.0 would refuse this disk. */
  get isLayoutUpgraded(): boolean {
    return this.#isLayoutUpgraded;
  }

  get hasJournal(): boolean {
    return this.#isLayoutUpgraded;
  }

  get hasIndexEntries(): boolean {
    return this.#isLayoutUpgraded;
  }

  upgradeLayout(): void {
    assert(this.#open === undefined, "the layout changes between transactions");
    this.#isLayoutUpgraded = true;
  }

  /** Lets the next `sync` fail. The commits stay unsynced. */
  loseNextSync(): void {
    this.#isNextSyncLost = true;
  }

  /** Number of commits that are not synced. */
  get unsyncedCommits(): number {
    return this.#unsynced.length;
  }

  /** Simulates a power cut. The unsynced commits are lost, except the first `survivors` of them. Then call `reopen`. */
  crash(survivors = 0): void {
    this.close();
    this.#revision++;
    // The doubtful commit was written after the commits that are now lost.
    if (this.#unsynced.length > survivors) this.#leftBehind = [];
    for (const writes of this.#unsynced.splice(survivors).reverse()) undo(this.#spaces, writes);
    this.#unsynced = [];
  }

  /** Lets the next commit that writes anything fail, without a change to the store. */
  failNextCommit(kind: StorageErrorKind): void {
    this.#failure = { kind, inDoubt: false, comesBack: false };
  }

  /**
   * Lets the next commit that writes anything fail in its sync. `comesBack`: the next start finds what it wrote, unless
   * another commit has overwritten it by then.
   */
  failNextSync(comesBack: boolean): void {
    this.#failure = { kind: "io", inDoubt: true, comesBack };
  }

  /** A copy of the disk as it is now, synced or not, without the open transaction. */
  snapshot(): MemorySnapshot {
    const spaces = copySpaces(this.#spaces);
    if (this.#open !== undefined) undo(spaces, this.#open.writes);
    return { spaces, isLayoutUpgraded: this.#isLayoutUpgraded };
  }

  /** Replaces the contents with an older copy, as an operator does with a backup. Then call `reopen`. */
  restore(snapshot: MemorySnapshot): void {
    this.close();
    this.#revision++;
    this.#spaces = copySpaces(snapshot.spaces);
    this.#isLayoutUpgraded = snapshot.isLayoutUpgraded === true;
    this.#unsynced = [];
    this.#leftBehind = [];
  }

  /** Simulates damage on disk: flips one bit of a stored value. */
  flipBit(space: AnySpace, key: Uint8Array, bit: number): void {
    const written = this.#open?.writes.find(
      (write) => write.space === space && bytesEqual(write.key, key),
    );
    this.#revision++;
    const value = (written === undefined ? this.#spaces[space].get(key) : written.before)?.slice();
    assert(value !== undefined, "there is nothing to damage");
    const at = (bit >>> 3) % value.length;
    value[at] = value[at]! ^ (1 << (bit & 7));
    if (written === undefined) this.#spaces[space].set(key, value);
    else written.before = value;
  }

  /**
   * Simulates damage on disk: flips one bit of a stored key, and returns the key under which the value is found from
   * now on. Undefined if the open transaction has written the key.
   */
  flipKeyBit(space: AnySpace, key: Uint8Array, bit: number): Uint8Array | undefined {
    const entries = this.#spaces[space];
    const value = entries.get(key);
    if (this.#open?.writes.some((write) => bytesEqual(write.key, key))) return undefined;
    assert(value !== undefined, "there is nothing to damage");
    this.#revision++;
    const at = (bit >>> 3) % key.length;
    const damaged = key.with(at, key[at]! ^ (1 << (bit & 7)));
    entries.delete(key);
    entries.set(damaged, value);
    return damaged;
  }

  /**
   * Simulates damage that hides a key from a store which notices that: reads throw `LostKeys` until the gap is mended.
   * It does nothing if the open transaction has written the key.
   */
  loseKey(space: LinkedSpace, key: Uint8Array): void {
    if (this.#open?.writes.some((write) => bytesEqual(write.key, key))) return;
    this.#revision++;
    this.#spaces[space].set(key, LOST);
  }

  /** Simulates a page of the disk that cannot be read. What needs a key from `from` to `to` fails. */
  breakPage(
    space: AnySpace,
    from: Uint8Array,
    to: Uint8Array,
    kind: StorageErrorKind = "corrupt",
  ): void {
    this.#brokenPages.push({ space, from, to, kind });
  }

  /** The disk returns all pages again, as after an error that did not last. */
  mendPages(): void {
    this.#brokenPages.length = 0;
  }

  #end(transaction: MemoryTransaction, writes: Write[], keep: boolean): void {
    assert(this.#open === transaction, "a transaction that is over was used");
    this.#open = undefined;
    if (writes.length > 0) this.#revision++;
    const failure = keep && writes.length > 0 ? this.#failure : undefined;
    if (keep && writes.length > 0 && (failure === undefined || failure.inDoubt)) {
      this.#leftBehind = failure?.comesBack === true ? this.#written(writes) : [];
    }
    if (!keep || failure !== undefined) undo(this.#spaces, writes);
    else if (!this.syncOnCommit && writes.length > 0) this.#unsynced.push(writes);
    else if (this.syncOnCommit) this.sync();
    if (failure === undefined) return;
    this.#failure = undefined;
    const { kind, inDoubt } = failure;
    throw new StorageError(kind, `the commit was made to fail (${kind})`, { inDoubt });
  }

  #written(writes: readonly Write[]): LeftBehind[] {
    return writes.map(({ space, key }) => ({ space, key, value: this.#spaces[space].get(key) }));
  }
}

function undo(spaces: Spaces, writes: readonly Write[]): void {
  for (const { space, key, before } of writes.toReversed()) {
    if (before === undefined) spaces[space].delete(key);
    else spaces[space].set(key, before);
  }
}

/** Writes in place, and remembers the old values. */
class MemoryTransaction implements OrderedTransaction<AnySpace> {
  readonly #spaces: Spaces;
  readonly #brokenPages: readonly BrokenPage[];
  readonly writes: Write[] = [];
  readonly #end: (transaction: MemoryTransaction, writes: Write[], keep: boolean) => void;
  #over = false;

  constructor(
    spaces: Spaces,
    brokenPages: readonly BrokenPage[],
    end: (transaction: MemoryTransaction, writes: Write[], keep: boolean) => void,
  ) {
    this.#spaces = spaces;
    this.#brokenPages = brokenPages;
    this.#end = end;
  }

  get(space: AnySpace, key: Uint8Array): Uint8Array | undefined {
    this.#check();
    this.#need(space, key, key);
    const value = this.#spaces[space].get(key);
    if (value === LOST) this.#failAtLost(space, key);
    return value;
  }

  put(space: AnySpace, key: Uint8Array, value: Uint8Array): void {
    const kept = key.slice();
    this.#remember(space, kept);
    this.#spaces[space].set(kept, value.slice());
  }

  delete(space: AnySpace, key: Uint8Array): void {
    this.#remember(space, key.slice());
    this.#spaces[space].delete(key);
  }

  range(
    space: AnySpace,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    this.#check();
    const entries = this.#spaces[space].range(from, to, limit);
    this.#need(space, from, entries.length < limit ? to : entries.at(-1)?.key);
    return this.#unlessLost(space, entries);
  }

  rangeDescending(
    space: AnySpace,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): readonly Entry[] {
    this.#check();
    const entries = this.#spaces[space].rangeDescending(from, to, limit);
    this.#need(space, entries[limit - 1]?.key ?? from, to);
    return this.#unlessLost(space, entries);
  }

  mend({ space, before = new Uint8Array(0), next }: Gap): void {
    for (const { key, value } of this.#spaces[space].range(before, next, Infinity)) {
      if (value === LOST) this.delete(space, key);
    }
  }

  commit(): void {
    this.#finish(true);
  }

  rollback(): void {
    this.#finish(false);
  }

  #remember(space: AnySpace, key: Uint8Array): void {
    this.#check();
    this.#need(space, key, key);
    this.writes.push({ space, key, before: this.#spaces[space].get(key) });
  }

  /** Fails if a page from `from` to `to` is broken. Like every failure, this ends the transaction. */
  #need(space: AnySpace, from: Uint8Array, to: Uint8Array | undefined): void {
    const isNeeded = (page: BrokenPage): boolean =>
      page.space === space &&
      compareBytes(page.to, from) >= 0 &&
      (to === undefined || compareBytes(page.from, to) <= 0);
    const broken = this.#brokenPages.find(isNeeded);
    if (broken === undefined) return;
    this.#finish(false);
    throw new StorageError(broken.kind, "a page of the disk cannot be read");
  }

  #unlessLost(space: AnySpace, entries: readonly Entry[]): readonly Entry[] {
    for (const { key, value } of entries) if (value === LOST) this.#failAtLost(space, key);
    return entries;
  }

  #failAtLost(space: AnySpace, lost: Uint8Array): never {
    assert(space !== "journal", "only the spaces of `loseKey` lose keys");
    const keyOf = (entries: Entry[]) => entries.find(({ value }) => value !== LOST)?.key;
    const before = keyOf(this.#spaces[space].rangeDescending(new Uint8Array(0), lost, Infinity));
    const next = keyOf(this.#spaces[space].range(lost, undefined, Infinity));
    this.#finish(false);
    throw new LostKeys("the disk has lost keys", { space, before, next });
  }

  #finish(keep: boolean): void {
    this.#check();
    this.#over = true;
    this.#end(this, this.writes, keep);
  }

  #check(): void {
    assert(!this.#over, "a transaction that is over was used");
  }
}

function emptySpaces(): Spaces {
  return {
    rows: new SortedMap(),
    linearizableKeys: new SortedMap(),
    hints: new SortedMap(),
    meta: new SortedMap(),
    journal: new SortedMap(),
    indexEntries: new SortedMap(),
  };
}

function copySpaces(spaces: MemorySnapshot["spaces"]): Spaces {
  return {
    rows: spaces.rows.copy(),
    linearizableKeys: spaces.linearizableKeys.copy(),
    hints: spaces.hints.copy(),
    meta: spaces.meta.copy(),
    journal: spaces.journal?.copy() ?? new SortedMap(),
    indexEntries: spaces.indexEntries?.copy() ?? new SortedMap(),
  };
}
