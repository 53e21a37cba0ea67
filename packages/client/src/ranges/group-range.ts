import type { Sender } from "../attempts/call.ts";
import { bytesOfRead, type CallQueue, type QueuedCall } from "../attempts/call-queue.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Readiness } from "../definitions/bucket-guard.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { KvClient } from "../messages/kv-client.ts";
import {
  type GroupBounds,
  LIMITS,
  type PageOptions,
  type RawPage,
} from "../messages/range-messages.ts";
import type { ReadOptions } from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { CallLimits } from "../time/call-time.ts";
import type { Key } from "../values/key.ts";
import { textOfKey } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import type { ListOptions } from "../values/shown.ts";
import type { Operations } from "../writes/operations.ts";
import { decodeCursor, encodeCursor, isCursor } from "./range-cursor.ts";

export interface ScanParts {
  readonly bucket: string;
  /** Set if the calls are for one group of the bucket. */
  readonly group?: Uint8Array | undefined;
  readonly kvClient: KvClient;
  readonly operations: Operations;
  readonly view: ClusterView;
  readonly ready: Readiness;
  /** For one piece of bulk work, whose calls have these limits. */
  readonly newQueue: (limits: CallLimits) => CallQueue;
}

/** Options of `range`. The bounds only narrow one another. */
export interface RangeOptions
  extends Omit<ReadOptions, "monotonic" | "bookmark" | "ifBehind">,
    GroupBounds,
    ListOptions {
  /** Only keys that begin with this. */
  readonly prefix?: Key | undefined;
  /** Only keys after this one, in the direction of the read. */
  readonly after?: Key | undefined;
  /** `next` of the page before, from the same group and direction. It takes the place of `after`. */
  readonly cursor?: string | undefined;
  /** The highest key comes first. */
  readonly reverse?: boolean | undefined;
  /** The highest number of entries: 1 to 1,000. Default 100. */
  readonly limit?: number | undefined;
  /** The page may end before `limit` once its values have this many bytes, or a few MiB more. Default: never. */
  readonly bytesMax?: number | undefined;
}

/** Keys of a group, in order. */
export interface RangePage<Entry> {
  readonly entries: Entry[];
  /** Pass it as `cursor` to read on. It is safe in a URL. Undefined: the range ends here. */
  readonly next: string | undefined;
}

export interface KeyWithRead {
  readonly key: string;
  readonly keyBytes: Uint8Array;
  readonly read: RawRead;
}

/** Reads one page. A node may answer with fewer entries, so this asks on until it has the limit or the end. */
export async function readRange(
  { bucket, group, kvClient, view, ready }: ScanParts,
  options: RangeOptions,
  sender?: Sender,
): Promise<RangePage<KeyWithRead>> {
  if (group === undefined) throw needsGroup("range");
  const { limit = LIMITS.usual, bytesMax = Number.POSITIVE_INFINITY, cursor, reverse } = options;
  checkBound("bytesMax", bytesMax, 1);
  refuseCursorAsKey(options);
  const scope = { clusterId: view.topology.clusterId, bucket, group, reverse };
  const first = cursor === undefined ? options : { ...options, after: decodeCursor(cursor, scope) };
  let page = await ready(first, (left) => kvClient.getRange(bucket, group, left, sender));
  const entries = page.entries.map(named);
  while (page.next !== undefined && entries.length < limit && bytesIn(entries) < bytesMax) {
    const rest = { after: page.next, limit: limit - entries.length };
    page = await kvClient.getRange(bucket, group, { ...options, ...rest }, sender);
    entries.push(...page.entries.map(named));
  }
  return { entries, next: page.next && encodeCursor(page.next, scope) };
}

const PAGE: QueuedCall<RawPage> = {
  receivedBytes: ({ entries }) =>
    entries.reduce((sum, { key, read }) => sum + key.length + bytesOfRead(read), 0),
  endsWork: true,
};

/** Every live key of a range, in order. The first page is small, for callers that stop early. */
export async function* groupEntries(
  { bucket, kvClient, ready }: ScanParts,
  group: Uint8Array,
  options: PageOptions,
  queue: CallQueue,
): AsyncGenerator<KeyWithRead, void, undefined> {
  refuseCursorAsKey(options);
  let { after } = options;
  let limit = LIMITS.usual;
  do {
    const asked = { ...options, after, limit };
    const read = () => ready(asked, (left) => kvClient.getRange(bucket, group, left));
    const page = await queue.run(read, PAGE);
    for (const entry of page.entries) {
      kvClient.sender.throwIfEnded(options.signal);
      yield named(entry);
    }
    after = page.next;
    limit = LIMITS.max;
  } while (after !== undefined);
}

/** Throws a `CoterieError` for options that need an order, which a whole bucket does not have. */
export function refuseOrder(options: PageOptions): void {
  const name = (["from", "to", "reverse"] as const).find(
    (each) => (options[each] ?? false) !== false,
  );
  if (name !== undefined) throw needsGroup(`the option "${name}"`);
}

function needsGroup(what: string): CoterieError {
  return new CoterieError(
    "INVALID",
    `${what} needs a group, because only its keys have an order: use bucket.group(name)`,
  );
}

function bytesIn(entries: readonly KeyWithRead[]): number {
  const values = entries.flatMap(({ read }) => read.siblings);
  return values.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

function named({ key, read }: RawPage["entries"][number]): KeyWithRead {
  return { key: textOfKey(key), keyBytes: key, read };
}

function refuseCursorAsKey({ after, from, to }: PageOptions): void {
  if ([after, from, to].some(isCursor))
    throw new CoterieError(
      "INVALID",
      "`after`, `from` and `to` take keys: pass `next` of a page to range() as `cursor`",
    );
}
