import {
  ByteReader,
  ByteWriter,
  decodeUtf8,
  encodeUtf8,
  type NodeId,
  type RowKey,
} from "@coterie/core";
import type { ScanReport } from "@coterie/rebalance";
import type { Obstacle } from "../../local/background/obstacle.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";

type MetaStore = Pick<NodeStore, "meta" | "putMeta" | "recoveringPartitions">;

/** Keys under `once/` are dropped from a restored copy, because the copy lacks what was copied later. */
const PREFIX = "once/copied/";
/** Followed by change, partition and source. The value is the first row that is not copied yet. */
const POSITION_PREFIX = "once/copying/";
/**
 * The entry of a partition has its number as its key. Entries of many partitions have numbers from here on, which are
 * no partitions. Releases that do not know such entries copy these partitions again.
 */
const FIRST_OF_MANY = 65_536;

interface Copied {
  readonly whole: Set<NodeId>;
  readonly partial: Set<NodeId>;
}

/**
 * The partitions that this node has copied for the running ring change, and from whom. This is durable, so a crash
 * costs at most a few pages of the partitions that were being copied.
 */
export class CopiedPartitions {
  readonly #store: MetaStore;
  /** The id of the ring change. Empty if none is running. */
  #change = "";
  /** By partition. */
  readonly #copied = new Map<number, Copied>();
  /** The numbers of the entries on disk. */
  readonly #entries = new Set<number>();
  /** By their keys on disk. */
  readonly #positions = new Map<string, RowKey>();
  /** Sources that the present pass could not read. */
  readonly obstacles = new Map<NodeId, Obstacle>();
  /** Sources that were recovering, and are not recorded because their linearizable keys cannot be copied yet. */
  readonly recovering = new Set<NodeId>();
  /** See `ScanReport.skipped`. After a restart, the node finds out anew whether it has room. */
  readonly skipped = new Map<NodeId, Set<number>>();

  constructor(store: MetaStore) {
    this.#store = store;
  }

  /** Reads what was copied before this start. */
  async load(): Promise<void> {
    for (const { key, value } of await this.#store.meta(POSITION_PREFIX))
      this.#positions.set(key, value);
    for (const { key, value } of await this.#store.meta(PREFIX)) {
      const entry = Number(key.slice(PREFIX.length));
      const reader = new ByteReader(value);
      this.#change = decodeUtf8(reader.block());
      this.#entries.add(entry);
      const sources = { whole: readIds(reader), partial: readIds(reader) };
      if (entry < FIRST_OF_MANY) this.#know(entry, sources);
      else for (const [partition, whole] of readMany(reader)) this.#know(partition, { whole });
    }
  }

  /** Begins another change, and forgets the copies for the one before. Undefined if no change is running. */
  async begin(change: string | undefined): Promise<void> {
    const outdated = [...this.#positions.keys()].filter(
      (key) => !key.startsWith(`${POSITION_PREFIX}${change}/`),
    );
    await Promise.all(outdated.map((key) => this.#store.putMeta(key, undefined)));
    for (const key of outdated) this.#positions.delete(key);
    if (this.#change === (change ?? "")) return;
    // All at once, so that they share a commit. If it fails, the next attempt deletes what is left.
    const deleted = [...this.#entries].map(async (entry) => {
      await this.#store.putMeta(PREFIX + entry, undefined);
      this.#entries.delete(entry);
    });
    const failed = (await Promise.allSettled(deleted)).find(({ status }) => status === "rejected");
    if (failed?.status === "rejected") throw failed.reason;
    this.#copied.clear();
    this.#change = change ?? "";
    this.obstacles.clear();
    this.recovering.clear();
    this.skipped.clear();
  }

  /** Whether the source was read to its end: as a whole replica, or as one that was recovering (`partial`). */
  has(source: NodeId, partition: number, how: "whole" | "partial"): boolean {
    return this.#copied.get(partition)?.[how].has(source) ?? false;
  }

  /** Whether any source of the partition was read to its end. */
  hasAny(partition: number): boolean {
    return this.#copied.has(partition);
  }

  isSkipped(partition: number): boolean {
    return [...this.skipped.values()].some((partitions) => partitions.has(partition));
  }

  /** Where the copy from this source goes on. Undefined: at the start. */
  positionIn(source: NodeId, partition: number): RowKey | undefined {
    return this.#positions.get(this.#positionKey(source, partition));
  }

  async savePosition(source: NodeId, partition: number, next: RowKey): Promise<void> {
    const key = this.#positionKey(source, partition);
    // A copy, because a view would keep its whole page in memory.
    this.#positions.set(key, new Uint8Array(next));
    await this.#store.putMeta(key, next);
  }

  #positionKey(source: NodeId, partition: number): string {
    return `${POSITION_PREFIX}${this.#change}/${partition}/${source}`;
  }

  /** Adds sources that were read to their end. */
  async add(
    partition: number,
    { whole, partial }: { whole: readonly NodeId[]; partial: readonly NodeId[] },
  ): Promise<void> {
    const known = this.#copied.get(partition);
    const writer = new ByteWriter(128).block(encodeUtf8(this.#change));
    writeIds(writer, new Set([...(known?.whole ?? []), ...whole]));
    writeIds(writer, new Set([...(known?.partial ?? []), ...partial]));
    await this.#put(partition, writer);
    this.#know(partition, { whole, partial });
  }

  /** Records for many partitions, in one entry, the sources that have nothing of them. These count as read. */
  async addMany(wholeOf: ReadonlyMap<number, readonly NodeId[]>): Promise<void> {
    if (wholeOf.size === 0) return;
    let entry = FIRST_OF_MANY;
    while (this.#entries.has(entry)) entry++;
    const writer = new ByteWriter(1_024).block(encodeUtf8(this.#change));
    writeIds(writer, new Set());
    writeIds(writer, new Set());
    writer.varint(wholeOf.size);
    for (const [partition, whole] of wholeOf) writeIds(writer.varint(partition), new Set(whole));
    await this.#put(entry, writer);
    for (const [partition, whole] of wholeOf) this.#know(partition, { whole });
  }

  async #put(entry: number, value: ByteWriter): Promise<void> {
    this.#entries.add(entry);
    await this.#store.putMeta(PREFIX + entry, value.finish());
  }

  #know(
    partition: number,
    { whole, partial = [] }: { whole: Iterable<NodeId>; partial?: Iterable<NodeId> },
  ): void {
    const copied = this.#copied.get(partition) ?? { whole: new Set(), partial: new Set() };
    for (const source of whole) copied.whole.add(source);
    for (const source of partial) copied.partial.add(source);
    this.#copied.set(partition, copied);
  }

  /**
   * Recovering partitions are left out, because this node may still lack rows of them. The list of them is read again
   * for each report, because any write can find a missed collection or a damaged row.
   */
  async report(self: NodeId): Promise<ScanReport | undefined> {
    if (this.#change === "") return undefined;
    const obstacles = new Map(this.obstacles);
    for (const source of this.recovering) obstacles.set(source, "it is recovering");
    const recovering = await this.#store.recoveringPartitions();
    if (recovering.length > 0) obstacles.set(self, "it is recovering (see `coterie status`)");
    const waiting = new Set(recovering.map(({ partition }) => partition));
    return {
      change: this.#change,
      whole: this.#bySource("whole", waiting),
      partial: this.#bySource("partial", waiting),
      ...(this.skipped.size > 0 && { skipped: this.skipped }),
      obstacles,
    };
  }

  #bySource(
    how: "whole" | "partial",
    waiting: ReadonlySet<number>,
  ): Map<NodeId, ReadonlySet<number>> {
    const bySource = new Map<NodeId, Set<number>>();
    for (const [partition, copied] of this.#copied) {
      if (waiting.has(partition)) continue;
      for (const source of copied[how]) {
        const partitions = bySource.get(source);
        if (partitions === undefined) bySource.set(source, new Set([partition]));
        else partitions.add(partition);
      }
    }
    return bySource;
  }
}

function writeIds(writer: ByteWriter, ids: ReadonlySet<NodeId>): void {
  writer.varint(ids.size);
  for (const id of ids) writer.block(encodeUtf8(id));
}

function readIds(reader: ByteReader): Set<NodeId> {
  const ids = new Set<NodeId>();
  for (let left = reader.varint(); left > 0; left--) ids.add(decodeUtf8(reader.block()));
  return ids;
}

function* readMany(reader: ByteReader): Generator<readonly [number, ReadonlySet<NodeId>]> {
  for (let left = reader.varint(); left > 0; left--) yield [reader.varint(), readIds(reader)];
}
