import { compareBallots } from "@coterie/caspaxos";
import { compareBytes, type NodeId } from "@coterie/core";
import type { LinearizableBucket, RingView } from "@coterie/hash-ring";
import { type Layout, layoutsOf } from "@coterie/hash-ring/internal";
import { homeRingOf, LINEARIZABLE_RULES, type ScannedLinearizableKey } from "@coterie/shard-engine";
import {
  type AcceptedKey,
  create,
  type ScanLinearizableKeysResult,
  ScanLinearizableKeysSchema,
} from "@coterie/wire";
import { bucketNameOf } from "../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../cluster/core/core.ts";
import { recoverySources } from "../cluster/peers/recovery-sources.ts";
import { AS_TRANSFER } from "../cluster/peers/transfer-window.ts";
import type { CopyPurpose } from "../cluster/replicas/copy-pace.ts";
import { PAGE_ROWS } from "../cluster/replicas/read-partition.ts";
import { RowSizes } from "../cluster/replicas/row-sizes.ts";
import { askInEpoch, pagesAt } from "../cluster/ring/installed/ask-in-epoch.ts";
import type { Obstacle } from "../local/background/obstacle.ts";
import { StoreFailure } from "../local/storage/store-failure.ts";
import { ballotFromWire } from "./linearizable-messages.ts";
import { keyOf, scanWholePartition } from "./partition-keys.ts";

export type LinearizableCopierParts = CoreWith<
  "peers" | "ringGossip" | "cluster" | "store" | "copyPace"
>;

/** States that are stored here, by `stateName`. */
export type TakenStates = Set<string>;

interface CopyOptions {
  readonly purpose?: CopyPurpose;
  readonly acceptsLoss?: boolean;
  readonly mayGoOn?: () => boolean;
  /** The states that other sources have sent of this partition. They are not fetched again, and new ones are added. */
  readonly taken?: TakenStates;
  /** Gets each page of the source when it is stored. */
  readonly onPage?: (keys: readonly AcceptedKey[]) => void;
}

interface Scan {
  readonly epoch: number;
  readonly partition: number;
  readonly acceptsLoss: boolean;
  readonly isLostCopy: boolean;
}

interface Page {
  /** With their states. */
  readonly keys: readonly AcceptedKey[];
  /** Further keys of the source, whose states are here already. */
  readonly known?: readonly AcceptedKey[];
  readonly droppedBefore: number;
  readonly busyWithLostCopy?: boolean | undefined;
}

/** A key that this replica had before it recovers. */
interface OwnKey extends Pick<ScannedLinearizableKey, "rowKey" | "ballot"> {
  readonly layout: Layout;
  /** The newest state that a source has. It is older than this one. */
  theirs?: AcceptedKey;
}

const SMALL_STATE_BYTES = 256;
const FORGOTTEN_AT_ONCE = 256;
const NOTHING = new Uint8Array(0);

/**
 * Copies the linearizable keys of whole partitions to this node: those that it gains in a ring change, and those that
 * it may have lost.
 */
export class LinearizableCopier {
  readonly #parts: LinearizableCopierParts;
  readonly #rowSizes = new RowSizes();

  constructor(parts: LinearizableCopierParts) {
    this.#parts = parts;
  }

  /**
   * Takes what `source` has accepted in a partition, if that is newer than what is here. Sources that are recovering
   * refuse, unless `acceptsLoss` is set.
   */
  async copy(
    source: NodeId,
    partition: number,
    { purpose = "other", acceptsLoss = false, mayGoOn, onPage, taken }: CopyOptions = {},
  ): Promise<Obstacle | undefined> {
    const { cluster, store, clock, copyPace } = this.#parts;
    const { ring } = cluster;
    const { epoch, linearizable } = ring.record;
    if (linearizable === undefined) return undefined;
    let dropped = 0;
    const scan = { epoch, partition, acceptsLoss, isLostCopy: purpose === "lostCopy" };
    const copy = { purpose, mayGoOn };
    const pages =
      taken?.size && this.#areStatesLarge
        ? this.#otherStates(source, scan, taken)
        : this.#allStates(source, scan);
    for await (const page of pages) {
      if (typeof page === "string") return page;
      const { keys, droppedBefore, known = [] } = page;
      copyPace.noteSource(source, page);
      const beganMs = clock.monotonicMs();
      const stored = await Promise.all(
        keys.map((each) => this.#take(each, ring, partition, linearizable)),
      );
      if (stored.includes(false)) return "some of its linearizable keys could not be stored";
      for (const each of keys) taken?.add(stateName(epoch, each));
      onPage?.([...known, ...keys]);
      const bytes = keys.reduce((sum, { rowKey, state }) => sum + rowKey.length + state.length, 0);
      copyPace.spend(copy, bytes);
      this.#rowSizes.note(bytes, keys.length);
      const obstacle =
        keys.length > 0 ? await copyPace.rest(copy, source, beganMs, keys.length) : undefined;
      if (obstacle !== undefined) return obstacle;
      dropped = Math.max(dropped, droppedBefore);
    }
    if (dropped > 0) await store.noteDroppedKeys(partition, dropped);
    return undefined;
  }

  /** Small states take no more room than a list of their ballots. */
  get #areStatesLarge(): boolean {
    return this.#rowSizes.meanBytes > SMALL_STATE_BYTES;
  }

  /** The pages of all keys that the source has. An obstacle ends them. */
  async *#allStates(source: NodeId, scan: Scan): AsyncGenerator<Page | Obstacle> {
    let from: Uint8Array = NOTHING;
    do {
      const page = await this.#statesFrom(source, scan, from);
      yield page;
      if (typeof page === "string") return;
      from = page.next.slice();
    } while (from.length > 0);
  }

  /** The same for a further source, which mostly has the same states. Its ballots show which ones must be fetched. */
  async *#otherStates(
    source: NodeId,
    scan: Scan,
    taken: TakenStates,
  ): AsyncGenerator<Page | Obstacle> {
    const lists = pagesAt(this.#parts, source, "scanLinearizableKeys", (from) =>
      create(ScanLinearizableKeysSchema, { ...scan, from, ballots: true }),
    );
    const isTaken = (key: AcceptedKey): boolean => taken.has(stateName(scan.epoch, key));
    /** The states before this row were fetched. */
    let fetchedTo: Uint8Array | undefined;
    for await (const list of lists) {
      if (list.type !== "answer") return yield list.reason;
      const { keys, droppedBefore } = list.value;
      yield { keys: [], known: keys.filter(isTaken), droppedBefore };
      for (const key of keys) {
        if (isTaken(key) || (fetchedTo && compareBytes(key.rowKey, fetchedTo) < 0)) continue;
        const page = await this.#statesFrom(source, scan, key.rowKey);
        yield page;
        if (typeof page === "string" || page.next.length === 0) return;
        fetchedTo = page.next;
      }
    }
  }

  async #statesFrom(
    source: NodeId,
    scan: Scan,
    from: Uint8Array,
  ): Promise<ScanLinearizableKeysResult | Obstacle> {
    const limit = this.#rowSizes.rowsIn(this.#parts.peers.pageBytes(source), PAGE_ROWS);
    const request = create(ScanLinearizableKeysSchema, { ...scan, from, limit });
    const page = await askInEpoch(
      this.#parts,
      source,
      "scanLinearizableKeys",
      request,
      AS_TRANSFER,
    );
    return page.type === "answer" ? page.value : page.reason;
  }

  /**
   * Brings back the linearizable keys of a partition that this replica may have lost. With an obstacle, the recovery
   * has to go on.
   *
   * What is here already stays, unless enough whole replicas show that it was never chosen, or was dropped.
   *
   * `acceptsLoss`: an operator lets the recovery end although there are too few of them. It then also reads those that
   * are recovering, and keeps the newest state of each key that any of them has.
   */
  async recover(partition: number, acceptsLoss: boolean): Promise<Obstacle | undefined> {
    const { self, cluster } = this.#parts;
    const { ring } = cluster;
    const { epoch, linearizable } = ring.record;
    if (linearizable === undefined) return undefined;
    const ownOnly = new Map<string, OwnKey>();
    const onPage = (keys: readonly AcceptedKey[]): undefined => {
      for (const each of keys) {
        const own = ownOnly.get(keyOf(each));
        if (own === undefined || each.ballot === undefined) continue;
        if (compareBallots(each.ballot, own.ballot) >= 0) ownOnly.delete(keyOf(each));
        else if (!own.theirs || compareBallots(each.ballot, own.theirs.ballot!) > 0)
          own.theirs = each;
      }
    };
    const taken: TakenStates = new Set();
    const isOneByOne = (): boolean => this.#areStatesLarge;
    const whole = new Sources(isOneByOne, (source) =>
      this.copy(source, partition, { purpose: "lostCopy", onPage, taken }),
    );
    const all = new Sources(isOneByOne, (source) =>
      this.copy(source, partition, { purpose: "lostCopy", acceptsLoss: true, taken }),
    );
    const groups = layoutsOf(ring.record)
      .filter(({ n, home }) => ring.atHome(home).isPrimary(self, partition, n))
      .map((layout) => ({
        layout,
        ...recoverySources(
          ring.atHome(layout.home),
          { self, partition, n: layout.n },
          cluster.givenUp,
          (group) => LINEARIZABLE_RULES.sourcesNeeded(group, layout.n),
        ),
      }));
    // All of them before any source is read, because one source may be read for keys of several layouts at once.
    for (const { layout } of groups) {
      const own = await this.#ownKeys(epoch, partition, layout);
      if (typeof own === "string") return own;
      for (const each of own) ownOnly.set(keyOf(each), each);
    }
    for (const { layout, others, required, survivors, isLossAccepted } of groups) {
      const readsAll = acceptsLoss || isLossAccepted;
      let missing = required - (await whole.read(others, required));
      if (missing <= 0) await this.#forget(ring, partition, layout, ownOnly);
      else if (readsAll) {
        missing = survivors.length - (await all.read(survivors, survivors.length));
      }
      if (missing > 0) {
        const { obstacles } = readsAll ? all : whole;
        return `linearizable keys need ${missing} more of ${others.join(", ") || "no other replicas"} (${obstacles})`;
      }
    }
    // All sources must be read in one epoch.
    if (this.#parts.cluster.ring.record.epoch === epoch) return undefined;
    return "the ring has changed while linearizable keys were read";
  }

  /** What is here before others are read. A string says why the recovery has to begin anew. */
  async #ownKeys(epoch: number, partition: number, layout: Layout): Promise<OwnKey[] | string> {
    const { store } = this.#parts;
    const scan = { epoch, partition, ...layout, want: "ballot", evenRecovering: true } as const;
    const own = await scanWholePartition(store, scan);
    if (own.type === "keys")
      return own.keys.map(({ rowKey, ballot }) => ({ rowKey, ballot, layout }));
    if (own.reason !== "storage") return own.detail;
    await store.clearLinearizableKeys({ epoch, partition, which: "damaged" });
    return "damaged linearizable keys were dropped: their partition has to recover anew";
  }

  /** Replaces the keys of this layout by those of the sources, if any, unless they were written since the loss. */
  async #forget(
    ring: RingView,
    partition: number,
    layout: Layout,
    ownOnly: ReadonlyMap<string, OwnKey>,
  ): Promise<void> {
    const { store } = this.#parts;
    const { epoch, linearizable = [] } = ring.record;
    const keys = [...ownOnly.values()].filter((each) => each.layout === layout);
    for (let at = 0; at < keys.length; at += FORGOTTEN_AT_ONCE) {
      const writes = keys.slice(at, at + FORGOTTEN_AT_ONCE).map(({ rowKey, ballot }) => {
        const forget = { type: "linearizable", step: "forget", epoch, state: NOTHING } as const;
        return store.write({ ...forget, rowKey, ballot, n: layout.n }).committed;
      });
      const failed = (await Promise.all(writes)).find(({ type }) => type === "failed");
      if (failed?.type === "failed") throw new StoreFailure(failed.detail);
    }
    for (const { theirs } of keys) {
      if (theirs !== undefined && !(await this.#take(theirs, ring, partition, linearizable)))
        throw new StoreFailure("a linearizable key could not be stored");
    }
  }

  /** Returns false if the copy could not be stored. */
  async #take(
    { rowKey, ballot, state }: AcceptedKey,
    ring: RingView,
    partition: number,
    buckets: readonly LinearizableBucket[],
  ): Promise<boolean> {
    const { self, store } = this.#parts;
    const bucket = bucketNameOf(rowKey);
    const n = buckets.find(({ name }) => name === bucket)?.n;
    if (n === undefined || ballot === undefined) return false;
    if (!homeRingOf(ring, rowKey).isPrimary(self, partition, n)) return true;
    const { epoch } = ring.record;
    const copy = { epoch, rowKey, n, ballot: ballotFromWire(ballot), state };
    const write = store.write({ type: "linearizable", step: "copy", ...copy });
    return (await write.committed).type === "committed";
  }
}

/** Other replicas, each of which is read once. */
class Sources {
  readonly #isOneByOne: () => boolean;
  readonly #copy: (source: NodeId) => Promise<Obstacle | undefined>;
  readonly #answers = new Map<NodeId, Obstacle | undefined>();

  /** `isOneByOne`: whether to read one source after the other, so that each state comes only once. */
  constructor(isOneByOne: () => boolean, copy: (source: NodeId) => Promise<Obstacle | undefined>) {
    this.#isOneByOne = isOneByOne;
    this.#copy = copy;
  }

  /** Reads until `required` of these have been read, up to as many at a time as are missing. Returns how many were. */
  async read(sources: readonly NodeId[], required: number): Promise<number> {
    const isRead = (id: NodeId): boolean =>
      this.#answers.has(id) && this.#answers.get(id) === undefined;
    for (;;) {
      const read = sources.filter(isRead).length;
      const missing = Math.max(0, required - read);
      const next = sources
        .filter((id) => !this.#answers.has(id))
        .slice(0, this.#isOneByOne() ? Math.min(1, missing) : missing);
      if (next.length === 0) return read;
      const answers = await Promise.all(next.map((id) => this.#copy(id)));
      for (const [i, id] of next.entries()) this.#answers.set(id, answers[i]);
    }
  }

  get obstacles(): string {
    const failed = [...this.#answers].filter(([, why]) => why !== undefined);
    return failed.map(([source, why]) => `${source}: ${why}`).join("; ");
  }
}

/** Two replicas that have accepted the same ballot for a key have the same state. */
function stateName(epoch: number, { rowKey, ballot }: AcceptedKey): string {
  const { counter, proposer } =
    ballot === undefined ? { counter: 0, proposer: "" } : ballotFromWire(ballot);
  return `${epoch} ${counter} ${proposer} ${keyOf({ rowKey })}`;
}
