import { compareBytes, decodeUtf8, encodeUtf8, type RowKey } from "@coterie/core";
import { hasValue } from "@coterie/versions";
import type { RowChange, RowObserver } from "../changes/row-changer.ts";
import type { IndexDefinition } from "../commands/index-commands.ts";
import type { BucketCount, BucketCounts } from "../commands/shard-questions.ts";
import { hasLinearizableValue } from "../linearizable/linearizable-row-codec.ts";
import { BUCKET_COUNTS, decodeMeta, putMeta } from "../meta/meta-space.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { causalityOfRow, decodeFoundRow, type StoredRow } from "../row-format/row-codec.ts";
import { bucketIdOf, bucketIdsOf, parseRowKey, tokenOf } from "../row-format/row-key.ts";
import { entriesOf, successor } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { SmallBuckets } from "./small-buckets.ts";

/** A question reads this many uncounted rows itself. So a small shard is exact at once, and others have a sample. */
const SAMPLE_ROWS = 2_048;
/** A step over large rows ends early: it may read this many bytes for each row that it may read. */
const BYTES_PER_ROW = 4_096;
const STEP_PAUSE_MS = 5;
/** A bucket with more bytes is too large to be read in one transaction, however few rows it has. */
const SMALL_BYTES_MAX = 16 * 1_024 * 1_024;

type Sums = Pick<BucketCount, "keys" | "tombstones" | "bytes">;
type Count = BucketCount & { n: number; isGrouped: boolean };

interface CountedSpace {
  readonly space: RowChange["space"];
  /** By `bucketIdOf`. */
  counts: Map<string, Count>;
  /** The first row key that is not counted yet. Undefined when all are. */
  cursor: RowKey | undefined;
  small: SmallBuckets;
}

/** The number of the shard's actors, and the counts of each space. */
type Saved = [actors: number, spaces: [string, Count][][]];

/**
 * Counts the keys and bytes of each bucket in a shard. The counts follow every change in memory, and are stored only
 * when the shard closes. Every start of any release adds an actor, so stored counts are valid while the number of
 * actors is the same.
 *
 * Otherwise (after a crash, a run of an older release, or damage) the rows are counted again, in steps, once somebody
 * asks. Linearizable keys are counted without that, because nothing else knows their size. Rows lie in the order of
 * their hashes, so those before the cursor are a fair sample of all. That does not hold for groups, whose keys share
 * one hash. So grouped keys are not extrapolated.
 */
export class BucketCounter implements RowObserver {
  readonly #meta: ShardMeta;
  readonly #spaces: readonly [CountedSpace, CountedSpace] = [
    { space: "rows", counts: new Map(), cursor: undefined, small: new SmallBuckets() },
    { space: "linearizableKeys", counts: new Map(), cursor: undefined, small: new SmallBuckets() },
  ];
  /** The counts that the open transaction has changed, with their sums before it. */
  readonly #undo = new Map<Count, Sums>();
  /** The spaces that `step` goes on counting. */
  #counting: readonly CountedSpace[] = [];
  /** The mean size of a linearizable key before the counts were last forgotten. */
  #formerMeanBytes = 0;

  /** To be called before the actor of this start is stored. */
  constructor(transaction: OrderedTransaction, meta: ShardMeta) {
    this.#meta = meta;
    if (meta.actors.length === 0) return;
    const sealed = transaction.get("meta", encodeUtf8(BUCKET_COUNTS));
    const bytes = sealed && decodeMeta(sealed);
    const [actors, spaces]: Saved = bytes ? JSON.parse(decodeUtf8(bytes)) : [0, []];
    // `leaveCluster` deletes the ring, and changes rows without a start.
    if (actors !== meta.actors.length || meta.shardRing === undefined) this.forget();
    else for (const [i, space] of this.#spaces.entries()) space.counts = new Map(spaces[i]);
    if (!this.#isComplete && meta.linearizableKeys > 0) this.#counting = [this.#spaces[1]];
  }

  /** Whether counts are wanted that need further calls of `step`. */
  get isCounting(): boolean {
    return this.#counting.length > 0;
  }

  /** The size of all linearizable keys with their states. It is an estimate while they are counted. */
  get linearizableBytes(): number {
    return Math.round(this.#meanBytes * this.#meta.linearizableKeys);
  }

  get #meanBytes(): number {
    let [rows, allBytes] = [0, 0];
    for (const { keys, tombstones, bytes } of this.#spaces[1].counts.values()) {
      rows += keys + tombstones;
      allBytes += bytes;
    }
    return rows > 0 ? allBytes / rows : this.#formerMeanBytes;
  }

  changed(_: OrderedTransaction, { space, rowKey, before, after, cause }: RowChange): void {
    if (before.state === "damaged" || cause === "damaged") this.forget();
    const counted = this.#spaces[space === "rows" ? 0 : 1];
    const stored = after ?? before.stored;
    if (stored === undefined) return;
    if (counted.cursor !== undefined && compareBytes(rowKey, counted.cursor) >= 0) return;
    if (before.stored === undefined) noteNewRow(counted, rowKey);
    const count = countOf(counted, rowKey, stored);
    if (!this.#undo.has(count)) this.#undo.set(count, scaled(count, 1));
    if (before.stored !== undefined) add(count, rowKey, before.stored, -1);
    if (after !== undefined) add(count, rowKey, after, 1);
  }

  afterTransaction(committed: boolean): void {
    if (!committed) for (const [count, before] of this.#undo) Object.assign(count, before);
    // Otherwise each bucket that was ever dropped would leave a count.
    for (const [count] of this.#undo) {
      if (count.bytes > 0) continue;
      for (const space of this.#spaces) {
        space.counts = new Map(entriesWithRows(space));
        space.small.keepOnly(space.counts);
      }
      break;
    }
    this.#undo.clear();
  }

  /** Called when the store has lost or damaged rows, which cannot be subtracted. */
  forget(): void {
    this.#formerMeanBytes = this.#meanBytes;
    for (const space of this.#spaces) {
      space.counts = new Map();
      space.cursor = new Uint8Array(0);
      space.small = new SmallBuckets();
    }
  }

  /** Counts up to `rowsMax` further committed rows of each space that is being counted. */
  step(transaction: OrderedTransaction, rowsMax: number): void {
    try {
      for (const space of this.#counting) countOn(transaction, space, rowsMax);
    } catch (thrown) {
      // If the disk fails, counting rests until the next question. A read that is only put off comes again.
      if (thrown instanceof Error) this.#counting = [];
      throw thrown;
    }
    if (this.#counting.every(({ cursor }) => cursor === undefined)) this.#counting = [];
  }

  pauseMs(): number {
    return STEP_PAUSE_MS;
  }

  /** `further`: what the buckets take beside their rows. */
  answer(transaction: OrderedTransaction, further: readonly BucketCount[]): BucketCounts {
    this.#counting = this.#spaces;
    this.step(transaction, SAMPLE_ROWS);
    const counts = this.#spaces.flatMap((space) =>
      entriesWithRows(space).map(([, { n, isGrouped, ...count }]) => ({
        ...count,
        ...scaled(count, isGrouped ? 1 : 1 / this.#shareBefore(space.cursor, n)),
      })),
    );
    return { type: "bucketCounts", counts: [...counts, ...further], estimated: !this.#isComplete };
  }

  /** The keys of all rows of an empty or small bucket, and perhaps of deleted ones. Undefined if they are not known. */
  knownRows({ bucket, generation, linearizable }: IndexDefinition): RowKey[] | undefined {
    const { cursor, counts, small } = this.#spaces[linearizable ? 1 : 0];
    if (cursor !== undefined) return undefined;
    const all: RowKey[] = [];
    for (const id of bucketIdsOf(bucket, generation).filter((each) => counts.has(each))) {
      const rows = small.rowsOf(id);
      if (rows === undefined || counts.get(id)!.bytes > SMALL_BYTES_MAX) return undefined;
      all.push(...rows);
    }
    return all;
  }

  /** Stores the counts for the next start. No row may change afterwards. */
  save(transaction: OrderedTransaction): void {
    if (!this.#isComplete || this.#meta.shardRing === undefined) return;
    const saved: Saved = [this.#meta.actors.length, this.#spaces.map(entriesWithRows)];
    putMeta(transaction, BUCKET_COUNTS, encodeUtf8(JSON.stringify(saved)));
  }

  get #isComplete(): boolean {
    return this.#spaces.every(({ cursor }) => cursor === undefined);
  }

  /** The share before the cursor, of the tokens that this shard stores for buckets with this N. */
  #shareBefore(cursor: RowKey | undefined, n: number): number {
    const { shardRing, shard, shards } = this.#meta;
    if (cursor === undefined || shardRing === undefined) return 1;
    const { partitions } = this.#meta;
    const reached = (tokenOf(cursor).high / 2 ** 32) * partitions;
    let owned = 0;
    let read = 0;
    for (let partition = shard; partition < partitions; partition += shards) {
      if (!shardRing.primaryOf.has(partition, n)) continue;
      owned++;
      read += Math.min(1, Math.max(0, reached - partition));
    }
    return read > 0 ? read / owned : 1;
  }
}

function countOn(transaction: OrderedTransaction, counted: CountedSpace, rowsMax: number): void {
  if (counted.cursor === undefined) return;
  let rows = 0;
  let bytes = 0;
  for (const { key, value } of entriesOf(transaction, counted.space, counted.cursor, undefined)) {
    const stored = decodeFoundRow(key, value);
    if (stored !== undefined) add(countOf(counted, key, stored), key, stored, 1);
    counted.cursor = successor(key);
    bytes += value.length;
    if (++rows >= rowsMax || bytes >= rowsMax * BYTES_PER_ROW) return;
  }
  counted.cursor = undefined;
}

function noteNewRow({ cursor, counts, small }: CountedSpace, rowKey: RowKey): void {
  const id = bucketIdOf(rowKey);
  if (cursor === undefined && !counts.has(id)) small.begin(id);
  small.add(id, rowKey);
}

function countOf({ space, counts }: CountedSpace, rowKey: RowKey, { n }: StoredRow): Count {
  const id = bucketIdOf(rowKey);
  let count = counts.get(id);
  if (count === undefined) {
    const { bucket, generation = 0, keyGroup } = parseRowKey(rowKey);
    const linearizable = space === "linearizableKeys";
    const isGrouped = keyGroup !== undefined;
    count = { bucket, generation, linearizable, n, isGrouped, keys: 0, tombstones: 0, bytes: 0 };
    counts.set(id, count);
  }
  return count;
}

function add(count: Count, rowKey: RowKey, stored: StoredRow, sign: 1 | -1): void {
  const { versions } = stored;
  const isValue = count.linearizable
    ? hasLinearizableValue(versions)
    : hasValue(versions, causalityOfRow(stored));
  if (isValue) count.keys += sign;
  else count.tombstones += sign;
  count.bytes += sign * (rowKey.length + versions.length);
}

function scaled({ keys, tombstones, bytes }: Sums, factor: number): Sums {
  return { keys: keys * factor, tombstones: tombstones * factor, bytes: bytes * factor };
}

function entriesWithRows({ counts }: CountedSpace): [string, Count][] {
  return [...counts].filter(([, { bytes }]) => bytes > 0);
}
