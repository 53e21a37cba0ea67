import {
  type CallQueue,
  CoterieError,
  mapConcurrently,
  type RawBucket,
} from "@coterie/client/core";
import { type Random, randomBytes, toHex, whyNotJson } from "@coterie/core";
import { undoEntries } from "@coterie/data-types";
import { parseRowKey } from "@coterie/shard-engine";
import {
  EMPTY_VERSIONS,
  encodeVersions,
  type KeyToUndo,
  UndoDots,
  type Undone,
  type UndoRun,
  undoValues,
  type VersionSet,
} from "@coterie/versions";
import { type Bucket, BucketMode } from "@coterie/wire";
import { pagesOf, partsToSend } from "../files/sorted-keys.ts";
import { type Cluster, readRows } from "../ports/cluster.ts";

export interface LiveBucketParts {
  readonly cluster: Cluster;
  readonly definition: Bucket;
  readonly raw: RawBucket;
  readonly queue: CallQueue;
  readonly random: Random;
  readonly timeoutMs: number;
}

export interface OfRow {
  readonly rowKey: Uint8Array;
}

/** What to write in place of the state that was read. */
export interface KeyWrite extends OfRow {
  readonly now: VersionSet;
  readonly set: VersionSet;
}

/** Keys are read in pages of at most this many keys and about this many bytes, and this many pages at the same time. */
const PAGE = { items: 256, bytes: 512 << 10 };
export const PAGES_AT_ONCE = 8;
const WRITES_AT_ONCE = 8;
const REFUSALS: ReadonlySet<string> = new Set(["VERSION_MISMATCH", "INVALID"]);

/** A bucket of a running cluster, as an undo reads and writes it. */
export class LiveBucket {
  readonly #parts: LiveBucketParts;
  readonly #dots: UndoDots;

  constructor(parts: LiveBucketParts) {
    this.#parts = parts;
    this.#dots = new UndoDots(toHex(randomBytes(parts.random, 8)));
  }

  get definition(): Bucket {
    return this.#parts.definition;
  }

  get hasDataTypes(): boolean {
    return this.definition.mode === BucketMode.TYPES;
  }

  get isLinearizable(): boolean {
    return this.definition.mode === BucketMode.LINEARIZABLE;
  }

  /** What `oppositeOf` needs at present, for a window that has ended at this time. */
  async runUntil(endMs: number): Promise<UndoRun> {
    return { nowMs: Math.max(0, await this.#parts.cluster.passedMs()), endMs, dots: this.#dots };
  }

  oppositeOf(key: KeyToUndo, run: UndoRun): Undone {
    if (this.hasDataTypes) return undoEntries(key, run);
    if (!this.isLinearizable)
      return undoValues(this.definition.mode === BucketMode.LWW ? "lww" : "siblings", key, run);
    // A linearizable key gets a new version when its value expires, which is no write of a client.
    const hasExpired = (key.after.siblings[0]?.expiresAtMs ?? Infinity) <= run.nowMs;
    return undoValues("lww", hasExpired ? { ...key, after: EMPTY_VERSIONS } : key, run);
  }

  /** Yields the keys with their present states, as many at a time as one answer has. */
  read<Key extends OfRow>(keys: readonly Key[]): AsyncGenerator<[Key, VersionSet][]> {
    return readRows(this.#parts.cluster, this.definition.generation, keys);
  }

  /**
   * Returns the writes that were not made, each with its error. Only linearizable keys refuse a write: if a client has
   * come first, or if the bucket no longer allows the old value. In other buckets, every write merges.
   */
  async write<Write extends KeyWrite>(writes: readonly Write[]): Promise<[Write, CoterieError][]> {
    if (this.isLinearizable) {
      const refused: [Write, CoterieError][] = [];
      const swap = (write: Write): Promise<void> =>
        this.#swap(write).catch((error: unknown) => {
          if (!(error instanceof CoterieError && REFUSALS.has(error.code))) throw error;
          refused.push([write, error]);
        });
      for await (const _ of mapConcurrently(writes, WRITES_AT_ONCE, swap));
      return refused;
    }
    const rows = writes.map(({ rowKey, set }) => ({ rowKey, versions: encodeVersions(set) }));
    const { cluster } = this.#parts;
    // A large row has a page of its own.
    for await (const page of inPages([rows], ({ versions }) => versions.length)) {
      const sent = page.map(({ rowKey, versions }) => ({ row: rowKey, versions }));
      const { row, versions } = sent[0]!;
      if (sent.length > 1) await cluster.write("restoreRows", { rows: sent });
      else
        for (const part of partsToSend(versions))
          await cluster.write("restoreRows", { rows: [{ row, versions: part }] });
    }
    return [];
  }

  /** Writes a linearizable key if it still has the version that was read. Its fence stays. */
  async #swap({ rowKey, now, set }: KeyWrite): Promise<void> {
    const { raw, queue, timeoutMs } = this.#parts;
    const { key, keyGroup } = parseRowKey(rowKey);
    const bucket = keyGroup ? raw.group(keyGroup) : raw;
    const { tombstone, value: bytes, encoding, expiresAtMs, operationId } = set.siblings[0]!;
    const ifVersion = now.siblings[0]?.dot.counter ?? 0;
    const options = { ifVersion, operationId, firstAttempt: true, timeoutMs };
    // Earlier releases have stored any bytes as JSON. Nodes take such a value only as bytes.
    const isBytes =
      encoding === "entry" || (encoding === "json" && whyNotJson(bytes) !== undefined);
    const value = { bytes, encoding: isBytes ? "bytes" : encoding } as const;
    const write = () =>
      tombstone
        ? bucket.delete(key, { context: new Uint8Array(0) }, options)
        : bucket.put(key, value, "unseen", { expiresAtMs, ...options });
    await queue.run(write, { sentBytes: bytes.length });
  }
}

/** Gathers keys into pages for `LiveBucket.read`. */
export function inPages<Key extends OfRow>(
  batches: AsyncIterable<readonly Key[]> | Iterable<readonly Key[]>,
  bytesOf: (key: Key) => number,
): AsyncGenerator<Key[]> {
  return pagesOf(batches, (key) => key.rowKey.length + bytesOf(key), PAGE);
}
