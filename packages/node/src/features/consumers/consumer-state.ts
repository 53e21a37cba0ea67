import { base64Decode } from "@bufbuild/protobuf/wire";
import { bytesEqual, decodeUtf8, fromHex, toHex } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import {
  type ConsumerId,
  type ConsumerPosition,
  type ConsumerState,
  ConsumerState_TaskSchema,
  ConsumerStateSchema,
  create,
  type GetResponse,
  taskOf,
} from "@coterie/wire";
import type { FeedReader } from "../feed/feed-reader.ts";
import type { JournalEntry } from "../feed/journal-round.ts";

/** What the lock and the place of a consumer say. */
interface Records {
  readonly state: ConsumerState;
  /** Empty if the consumer has none yet. */
  readonly cursor: Uint8Array;
  /** In the middle of a page: the keys that are left of it, and the cursor after it. */
  readonly rest: { readonly cursor: Uint8Array; readonly keys: readonly string[] } | undefined;
  readonly savedMs: number;
}

/** A call of the handler that takes longer counts as stuck. */
const CALL_MS_MAX = 60_000;
const TEXT_LENGTH_MAX = 500;

/** Undefined if neither key has a value, or if a client has written something else there. */
export function readRecords(
  id: ConsumerId,
  lock: GetResponse,
  saved: GetResponse,
  nowMs: number,
): Records | undefined {
  const ageOf = (sinceMs: number): number => Math.max(0, nowMs - sinceMs) || 0;
  try {
    const runner = runnerOf(lock, nowMs);
    const [stored] = saved.siblings;
    if (stored === undefined && runner === undefined) return undefined;
    const place: ConsumerPosition = stored ? JSON.parse(decodeUtf8(stored.value)) : { cursor: "" };
    const { cursor, listing, rest, prefix } = place;
    const savedMs = stored?.writtenAtMs ?? nowMs;
    const state = create(ConsumerStateSchema, {
      ...id,
      group: bytesOf(id.group),
      prefix: bytesOf(prefix),
      runner,
      listing: listing !== undefined || cursor === "",
    });
    state.lagMs = state.listing ? ageOf(listing?.sinceMs ?? savedMs) : 0;
    const task = taskOf(place);
    // A skip ends no call that hangs. The process saves its token again when the call has returned.
    const stillHangs =
      task?.skip !== undefined && !task.error && runner !== undefined && place.token === undefined;
    if (task !== undefined && (!task.skip || stillHangs)) {
      const error = stillHangs
        ? "the key is skipped, but its handler still hangs: restart the process"
        : task.error;
      const forMs = ageOf(task.sinceMs);
      state.task = create(ConsumerState_TaskSchema, {
        key: bytesOf(task.key?.[0]),
        group: bytesOf(task.key?.[1]),
        attempts: task.attempts >>> 0,
        forMs,
        error: textOf(error),
        stuck: error !== undefined || (runner !== undefined && ageOf(savedMs) > CALL_MS_MAX),
      });
    }
    const left = rest?.keys && { cursor: base64Decode(rest.cursor), keys: rest.keys.map(String) };
    return { state, cursor: base64Decode(cursor), rest: left, savedMs };
  } catch {
    return undefined;
  }
}

/** Adds how far the consumer is behind the journals. Only keys of its group and with its prefix count. */
export async function addBacklog(
  { state, cursor, rest, savedMs }: Records,
  feeds: Pick<FeedReader, "backlog">,
  nowMs: number,
): Promise<void> {
  if (cursor.length === 0) return;
  const [all, afterPage = all] = await Promise.all([
    feeds.backlog(state.bucket, cursor),
    rest ? feeds.backlog(state.bucket, rest.cursor) : undefined,
  ]);
  if (typeof all === "string" || typeof afterPage === "string") {
    state.expired = all === "expired";
    state.lagMs = state.expired ? Math.max(state.task?.forMs ?? 0, nowMs - savedMs) : undefined;
    return;
  }
  const keys = afterPage.entries.flatMap((entry) => nameIfTaken(state, entry) ?? []);
  state.keysBehind = new Set([...keys, ...(rest ? rest.keys : [])]).size;
  state.moreBehind = afterPage.more;
  // Behind the entries that were read, the next one may be the consumer's.
  const oldest =
    all.entries.find((entry) => nameIfTaken(state, entry)) ??
    (all.more ? all.entries.at(-1) : undefined);
  state.lagMs = Math.max(state.lagMs ?? 0, nowMs - (oldest?.writtenAtMs ?? nowMs));
}

/** The key as a place names it, if the consumer takes it. */
function nameIfTaken(
  { group, prefix }: ConsumerState,
  { rowKey }: JournalEntry,
): string | undefined {
  const { key, keyGroup } = parseRowKey(rowKey);
  const isInGroup = group.length === 0 || (keyGroup !== undefined && bytesEqual(keyGroup, group));
  if (!isInGroup || !bytesEqual(key.subarray(0, prefix.length), prefix)) return undefined;
  return String((keyGroup ? [key, keyGroup] : [key]).map(toHex));
}

/** The lock of a process that has crashed stays until somebody takes it over. */
function runnerOf({ siblings: [held] }: GetResponse, nowMs: number): string | undefined {
  if (held === undefined) return undefined;
  const { about, ttlMs } = JSON.parse(decodeUtf8(held.value));
  return nowMs - held.writtenAtMs < ttlMs ? textOf(about) : undefined;
}

function bytesOf(hex = ""): Uint8Array {
  return fromHex(String(hex)) ?? new Uint8Array(0);
}

function textOf(text: unknown = ""): string {
  return String(text).slice(0, TEXT_LENGTH_MAX);
}
