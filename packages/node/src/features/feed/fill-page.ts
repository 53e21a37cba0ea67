import type { RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { contextOwnerOf, parseRowKey } from "@coterie/shard-engine";
import { create, type FeedEntry, ReceiptSchema, Regions, type Sibling } from "@coterie/wire";
import { entryOf } from "../../linearizable/linearizable-messages.ts";
import { ROOM_BYTES } from "../../local/wire/message-room.ts";
import { typedAnswer } from "../../requests/data-types/typed-answer.ts";
import { readAnswer } from "../../requests/read-answer.ts";
import type { JournalEntry, Source } from "./journal-round.ts";
import type { LinearizableKeyState } from "./linearizable-state-reader.ts";
import type { KeyState } from "./state-reader.ts";

type AnyState = KeyState | LinearizableKeyState;

interface Reader {
  readonly leftMs: number;
  /** Undefined for a key that cannot be read now. */
  read(rows: readonly RowKey[]): Promise<readonly (AnyState | undefined)[]>;
}

export interface PageOptions {
  readonly mode: Bucket["mode"] | "linearizable";
  readonly limit: number;
  readonly keysOnly: boolean;
  /** Decides which values have expired. */
  readonly nowMs: number;
  /** Whether this node cannot tell if a value of the key has expired. */
  isUnsure(state: AnyState): boolean;
}

export const PAGE_BYTES = 1 << 20;
/** A page without values, or of data types, reads more than it delivers. */
const HELD_BYTES_MAX = 8 * PAGE_BYTES;
/** Keys that are read at a time. The first ones show whether the rows have grown since their entries. */
const WAVE_KEYS = { first: 8, growth: 8, max: 256 };
const OVERHEAD_BYTES = 64;
const NO_BYTES = new Uint8Array(0);
const NO_RECEIPT = create(ReceiptSchema);

/**
 * Delivers each key that the entries name once, and moves the positions of their sources. A source stops before its
 * first entry that is not delivered. The others go on. Undefined if the page would begin with an unsure key.
 */
export async function fillPage(
  entries: readonly JournalEntry[],
  reader: Reader,
  options: PageOptions,
): Promise<FeedEntry[] | undefined> {
  const page = new Map<string, FeedEntry>();
  const states = new Map<string, AnyState | undefined>();
  const stopped = new Set<Source>();
  let bytes = 0;
  let heldBytes = 0;
  let isFull = false;
  let hasMetUnsure = false;
  let waveKeys = WAVE_KEYS.first;

  const readWave = async (from: number): Promise<void> => {
    const rows = new Map<string, RowKey>();
    const wanted = Math.min(waveKeys, options.limit - page.size);
    let roomBytes = PAGE_BYTES - bytes;
    for (let at = from; at < entries.length && rows.size < wanted && roomBytes >= 0; at++) {
      const { name, rowKey, source, rowBytes } = entries[at]!;
      if (states.has(name) || rows.has(name) || stopped.has(source)) continue;
      rows.set(name, rowKey);
      roomBytes -= rowBytes;
    }
    const read = await reader.read([...rows.values()]);
    for (const [i, name] of [...rows.keys()].entries()) states.set(name, read[i]);
    const readBytes = read.reduce((sum, state) => sum + (state ? bytesHeldBy(state) : 0), 1);
    heldBytes += readBytes;
    isFull ||= heldBytes > HELD_BYTES_MAX;
    const fitting = Math.floor((rows.size * (PAGE_BYTES - bytes - readBytes)) / readBytes);
    waveKeys = Math.max(1, Math.min(fitting, waveKeys * WAVE_KEYS.growth, WAVE_KEYS.max));
  };

  const deliver = ({ name, rowKey, source }: JournalEntry): boolean => {
    const state = states.get(name);
    if (state === undefined || state.ahead.includes(source.node)) return false;
    if (page.has(name)) return true;
    if (options.isUnsure(state)) {
      hasMetUnsure = true;
      return false;
    }
    if (page.size === options.limit || bytes > PAGE_BYTES) return false;
    const delivered = feedEntryOf(rowKey, state, options);
    bytes += rowKey.length + delivered.entry!.context.length + bytesOf(delivered.entry!.siblings);
    if (bytes <= PAGE_BYTES || page.size === 0) page.set(name, delivered);
    isFull ||= bytes > PAGE_BYTES || page.size === options.limit;
    return page.has(name);
  };

  for (const [at, entry] of entries.entries()) {
    const { source, name, position } = entry;
    if (stopped.has(source)) continue;
    if (!states.has(name) && !isFull && reader.leftMs > 0) await readWave(at);
    if (deliver(entry)) source.position = position;
    else stopped.add(source);
    // If the others ran ahead of this journal, it would name their keys again on the next page.
    isFull ||= source.position === source.end && source.page.more;
  }
  return hasMetUnsure && page.size === 0 ? undefined : [...page.values()];
}

function feedEntryOf(
  rowKey: RowKey,
  state: AnyState,
  { mode, keysOnly, nowMs }: PageOptions,
): FeedEntry {
  const { key, keyGroup: group = NO_BYTES } = parseRowKey(rowKey);
  if ("state" in state) {
    const entry = entryOf(key, state.state, false);
    if (keysOnly) entry.siblings = entry.siblings.map(withoutValue);
    return { $typeName: "coterie.v1.FeedEntry", group, entry };
  }
  const token = contextOwnerOf(rowKey);
  const { siblings: whole, context } =
    mode === "types"
      ? typedAnswer(state, [], token, NO_RECEIPT, nowMs)
      : readAnswer(state.versions, [], token, NO_RECEIPT, nowMs);
  const siblings = keysOnly ? whole.map(withoutValue) : whole;
  const tooLarge = bytesOf(siblings) > ROOM_BYTES;
  return {
    $typeName: "coterie.v1.FeedEntry",
    group,
    r: tooLarge ? state.r : undefined,
    regions: tooLarge && state.eachRegion ? Regions.EACH : undefined,
    entry: {
      $typeName: "coterie.v1.RangeEntry",
      key,
      siblings: tooLarge ? [] : siblings,
      context: tooLarge ? NO_BYTES : context,
      tooLarge,
    },
  };
}

function bytesOf(siblings: readonly Sibling[]): number {
  return siblings.reduce((sum, { value }) => sum + OVERHEAD_BYTES + value.length, 0);
}

function withoutValue(sibling: Sibling): Sibling {
  return { ...sibling, value: NO_BYTES };
}

function bytesHeldBy(read: AnyState): number {
  return "state" in read ? (read.state?.content?.value.length ?? 0) : read.versions.length;
}
