// The jobs that go through all pages of a bucket or a group.
import { bytesOfRead, type CallQueue, type QueuedCall } from "../attempts/call-queue.ts";
import { LIMITS } from "../messages/range-messages.ts";
import { checkBound, checkCallOptions } from "../options/option-checks.ts";
import type { LiveKey } from "../values/key.ts";
import type { CountOptions, GroupsOptions, KeysOptions, KeysSize, LiveGroup } from "./key-range.ts";
import {
  type KeyWithRead,
  type Page,
  readPage,
  type ScanOptions,
  type ScanParts,
} from "./pages.ts";

export type { LiveKey };

const PAGE: QueuedCall<Page> = {
  receivedBytes: ({ entries }) =>
    entries.reduce((sum, { keyBytes, read }) => sum + keyBytes.length + bytesOfRead(read), 0),
  endsWork: true,
};

/** The pages of up to `limit` keys. The first one is small, for callers that stop early. */
async function* pagesOf(
  parts: ScanParts,
  { limit: left = Number.POSITIVE_INFINITY, ...options }: ScanOptions,
  queue: CallQueue,
): AsyncGenerator<Page, void, undefined> {
  checkCallOptions(options);
  checkBound("limit", left, 1);
  checkBound("concurrency", options.concurrency ?? 1, 1);
  let next: Uint8Array | undefined;
  let most = options.countOnly ? LIMITS.max : LIMITS.usual;
  do {
    const asked = { ...options, limit: Math.min(most, left) };
    const page = await queue.run(() => readPage(parts, asked, next), PAGE);
    yield page;
    ({ next } = page);
    left -= page.entries.length;
    most = LIMITS.max;
  } while (next !== undefined && left > 0);
}

/** The live keys with their reads, in order. A key that is written or deleted meanwhile may be included or not. */
export async function* liveEntries(
  parts: ScanParts,
  options: ScanOptions,
  queue: CallQueue = parts.newQueue(options),
): AsyncGenerator<KeyWithRead, void, undefined> {
  for await (const { entries } of pagesOf(parts, options, queue)) {
    for (const entry of entries) {
      parts.kvClient.sender.throwIfEnded(options.signal);
      yield entry;
    }
  }
}

export async function* liveKeys(
  parts: ScanParts,
  options: KeysOptions,
): AsyncGenerator<LiveKey, void, undefined> {
  for await (const { read: _, ...names } of liveEntries(parts, { keysOnly: true, ...options }))
    yield names;
}

export async function* liveGroups(
  parts: ScanParts,
  { prefix, after: afterGroup, ...options }: GroupsOptions,
): AsyncGenerator<LiveGroup, void, undefined> {
  const asked = {
    ...(prefix !== undefined && { groupPrefix: prefix }),
    afterGroup,
    keysOnly: true,
    groupsOnly: true,
    ...options,
  };
  for await (const { group, groupBytes } of liveEntries(parts, asked))
    yield { group: group!, groupBytes: groupBytes! };
}

/** With `keysOnly`, the bytes are only those of the keys. */
export async function sizeOf(
  parts: ScanParts,
  { onProgress, ...options }: CountOptions & Pick<ScanOptions, "keysOnly">,
): Promise<KeysSize> {
  let [keys, bytes] = [0, 0];
  // A range has no monotonic form, so the SDK gets each of its keys.
  const countOnly = !(options.monotonic && parts.group);
  const pages = pagesOf(parts, { countOnly, ...options }, parts.newQueue(options));
  for await (const { entries, count } of pages) {
    keys += entries.length + (count?.keys ?? 0);
    bytes += count?.bytes ?? 0;
    for (const { keyBytes, read } of entries)
      bytes += read.siblings.reduce((sum, each) => sum + each.bytes.length, keyBytes.length);
    onProgress?.(keys);
  }
  return { keys, bytes };
}
