import { ByteReader, bytesEqual, compareBytes } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import {
  decodeVersions,
  EMPTY_VERSIONS,
  JoinedParts,
  partOfVersions,
  type VersionSet,
} from "@coterie/versions";
import { type BackupPage, type BackupRow, BackupRowSchema, create } from "@coterie/wire";
import type { Stop } from "../ports/stop.ts";
import type { RowFileWriter } from "./row-file.ts";

/** The state of one key in a backup. */
export interface SavedKey {
  readonly rowKey: Uint8Array;
  /** The step of the log in which the key got this state. A higher step replaces a lower one. */
  readonly step: number;
  /** Nearly always one row. Large concurrent values need several, which have to be merged. None: the key is absent. */
  readonly parts: readonly BackupRow[];
}

/**
 * States in the order of their row keys, and then of their steps. All work on a backup is a merge of such streams, so
 * its memory does not grow with the data. The states come in batches, because an `await` for each would be slow.
 */
export type SortedKeys = AsyncIterable<readonly SavedKey[]> | Iterable<readonly SavedKey[]>;

/** A key with two different states. */
export interface KeyChange {
  readonly rowKey: Uint8Array;
  readonly before: SavedKey["parts"];
  readonly after: SavedKey["parts"];
}

/** A deleted linearizable key that has a fence is not absent. */
function partsOf(row: BackupRow): BackupRow[] {
  return row.versions.length === 0 && row.fence === 0 ? [] : [row];
}

export function bytesOfKey({ rowKey, parts }: Omit<SavedKey, "step">): number {
  return parts.reduce((sum, { versions }) => sum + versions.length, rowKey.length);
}

/** What a state takes in a file, with the tags and lengths around it. */
export function storedBytesOf(key: Omit<SavedKey, "step">): number {
  return bytesOfKey(key) + 16;
}

/** The version set that the parts of a key make. It shares no buffer with them: see `copyOf`. */
export function versionsOf(parts: SavedKey["parts"]): VersionSet {
  const [first, second] = parts;
  if (first === undefined || first.versions.length === 0) return EMPTY_VERSIONS;
  if (second === undefined) return decodeVersions(copyOf(first.versions));
  const whole = new JoinedParts();
  for (const { versions } of parts) whole.add(copyOf(versions));
  return decodeVersions(whole.versions);
}

/** The most bytes of versions in one message, which may have 8 MiB. */
const MESSAGE_BYTES = 7 << 20;

/** An encoded version set in as few parts as messages allow. */
export function* partsToSend(versions: Uint8Array): Generator<Uint8Array> {
  for (const sent = new JoinedParts(); ;) {
    const part = partOfVersions(versions, sent.have, MESSAGE_BYTES);
    yield part.versions;
    if (!part.more) return;
    sent.add(part.versions);
  }
}

/**
 * The bytes of a row are a view of all that was read with it. Whoever gathers a few rows of many must copy them, or
 * keeps the whole file in memory.
 */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

/** Gathers items into pages. A page has at most this many items and bytes, or one item that is larger. */
export async function* pagesOf<Item>(
  batches: AsyncIterable<readonly Item[]> | Iterable<readonly Item[]>,
  bytesOf: (item: Item) => number,
  max: { readonly items: number; readonly bytes: number },
): AsyncGenerator<Item[]> {
  let page: Item[] = [];
  let bytes = 0;
  for await (const batch of batches) {
    for (const item of batch) {
      const own = bytesOf(item);
      if (page.length === max.items || (page.length > 0 && bytes + own > max.bytes)) {
        yield page;
        [page, bytes] = [[], 0];
      }
      page.push(item);
      bytes += own;
    }
  }
  if (page.length > 0) yield page;
}

/** Which share of all keys comes before this one, from 0 to 1. Row keys begin with a hash, so they spread evenly. */
export function shareBefore(rowKey: Uint8Array): number {
  return new ByteReader(rowKey).uint32() / 2 ** 32;
}

/** The states in sorted pages. Rows for which a page names no step get `defaultStep`. */
export async function* keysIn(
  pages: AsyncIterable<BackupPage>,
  defaultStep = 0,
): AsyncGenerator<SavedKey[]> {
  let last: (SavedKey & { parts: BackupRow[] }) | undefined;
  for await (const { rows, steps } of pages) {
    const batch: SavedKey[] = [];
    for (const [at, row] of rows.entries()) {
      const step = steps[at] ?? defaultStep;
      if (last?.step === step && bytesEqual(last.rowKey, row.row)) {
        last.parts.push(row);
        continue;
      }
      if (last !== undefined) batch.push(last);
      last = { rowKey: row.row, step, parts: partsOf(row) };
    }
    yield batch;
  }
  if (last !== undefined) yield [last];
}

/** Writes states so that `keysIn` returns them. With `step`, all of them get that step. */
export async function writeKeys(
  writer: RowFileWriter,
  keys: SortedKeys,
  step?: number,
): Promise<void> {
  for await (const batch of keys) {
    const rows: BackupRow[] = [];
    const steps: number[] = [];
    for (const key of batch) {
      for (const part of key.parts.length > 0
        ? key.parts
        : [create(BackupRowSchema, { row: key.rowKey })]) {
        rows.push(part);
        steps.push(step ?? key.step);
      }
    }
    await writer.write(rows, steps);
  }
}

export async function* filterKeys(
  keys: SortedKeys,
  isWanted: (key: SavedKey) => boolean,
): AsyncGenerator<SavedKey[]> {
  for await (const batch of keys) yield batch.filter(isWanted);
}

/** Throws the reason of a stop in place of the next batch. */
export async function* untilStopped(
  keys: SortedKeys,
  stop: Stop,
): AsyncGenerator<readonly SavedKey[]> {
  for await (const batch of keys) {
    stop.throwIfStopped();
    yield batch;
  }
}

/** All states of all streams. It holds about one batch of each stream. */
export function mergeKeys(streams: readonly SortedKeys[]): SortedKeys {
  if (streams.length <= 1) return streams[0] ?? [];
  const half = streams.length >> 1;
  return zip(
    mergeKeys(streams.slice(0, half)),
    mergeKeys(streams.slice(half)),
    (a, b) => compareBytes(a.rowKey, b.rowKey) || a.step - b.step,
    (a, b) => b ?? a,
  );
}

/** The last state of each key, also if the key is absent then. */
export async function* latestKeys(keys: SortedKeys): AsyncGenerator<SavedKey[]> {
  let last: SavedKey | undefined;
  for await (const batch of keys) {
    const latest: SavedKey[] = [];
    for (const key of batch) {
      if (last !== undefined && !bytesEqual(last.rowKey, key.rowKey)) latest.push(last);
      last = key;
    }
    yield latest;
  }
  if (last !== undefined) yield [last];
}

/** The keys whose rows differ between two streams, each of which has one state for a key. */
export function differences(before: SortedKeys, after: SortedKeys): AsyncGenerator<KeyChange[]> {
  return zip(
    before,
    after,
    (a, b) => compareBytes(a.rowKey, b.rowKey),
    (a, b) => {
      const change = { rowKey: (a ?? b)!.rowKey, before: a?.parts ?? [], after: b?.parts ?? [] };
      return isSame(change) ? undefined : change;
    },
  );
}

function isSame({ before, after }: KeyChange): boolean {
  return (
    before.length === after.length &&
    before.every(
      ({ versions, fence }, at) =>
        fence === after[at]!.fence && bytesEqual(versions, after[at]!.versions),
    )
  );
}

/** Walks through two streams side by side. `join` gets the lower state, or both if they are equal in the order. */
async function* zip<T>(
  left: SortedKeys,
  right: SortedKeys,
  compare: (a: SavedKey, b: SavedKey) => number,
  join: (a: SavedKey | undefined, b: SavedKey | undefined) => T | undefined,
): AsyncGenerator<T[]> {
  const [a, b] = [new Position(left), new Position(right)];
  try {
    for (;;) {
      await a.fill();
      await b.fill();
      if (a.isOver && b.isOver) return;
      const batch: T[] = [];
      do {
        const order = a.isOver ? 1 : b.isOver ? -1 : compare(a.head, b.head);
        const joined = join(order <= 0 ? a.take() : undefined, order >= 0 ? b.take() : undefined);
        if (joined !== undefined) batch.push(joined);
      } while (!a.needsBatch && !b.needsBatch);
      yield batch;
    }
  } finally {
    await Promise.all([a.close(), b.close()]);
  }
}

/** How far a stream has been read. */
class Position {
  isOver = false;
  readonly #batches: AsyncIterator<readonly SavedKey[]> | Iterator<readonly SavedKey[]>;
  #batch: readonly SavedKey[] = [];
  #at = 0;

  constructor(keys: SortedKeys) {
    this.#batches =
      Symbol.asyncIterator in keys ? keys[Symbol.asyncIterator]() : keys[Symbol.iterator]();
  }

  get needsBatch(): boolean {
    return !this.isOver && this.#at === this.#batch.length;
  }

  get head(): SavedKey {
    return this.#batch[this.#at]!;
  }

  take(): SavedKey {
    return this.#batch[this.#at++]!;
  }

  async fill(): Promise<void> {
    while (this.needsBatch) {
      const next = await this.#batches.next();
      this.isOver = next.done === true;
      this.#batch = next.done ? [] : next.value;
      this.#at = 0;
    }
  }

  async close(): Promise<void> {
    await this.#batches.return?.();
  }
}

/** About what the objects around a row take in memory. */
const ROW_OVERHEAD_BYTES = 400;

/** Collects the rows of `ReadBackupChanges` in memory, until they are written as one sorted file. */
export class ChangedKeys {
  /** The memory that the rows take. A replaced row counts, because it shares its buffer with others. */
  bytes = 0;
  readonly #keys = new Map<string, { rowKey: Uint8Array; parts: BackupRow[] }>();

  get storedBytes(): number {
    return [...this.#keys.values()].reduce((sum, key) => sum + storedBytesOf(key), 0);
  }

  add(rows: readonly BackupRow[]): void {
    for (const each of rows) {
      const { row: rowKey } = each;
      const id: string = Reflect.apply(String.fromCharCode, undefined, rowKey);
      const known = each.continues ? this.#keys.get(id) : undefined;
      if (known !== undefined) known.parts.push(each);
      else this.#keys.set(id, { rowKey, parts: partsOf(each) });
      this.bytes += rowKey.length + each.versions.length + ROW_OVERHEAD_BYTES;
    }
  }

  /** Forgets the rows of a bucket that was dropped. */
  drop(bucket: string): void {
    for (const [id, { rowKey }] of this.#keys) {
      if (parseRowKey(rowKey).bucket === bucket) this.#keys.delete(id);
    }
  }

  sorted(step: number): SavedKey[] {
    return [...this.#keys.keys()].sort().map((id) => ({ step, ...this.#keys.get(id)! }));
  }
}
