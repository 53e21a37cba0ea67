import { create } from "@bufbuild/protobuf";
import { xxh64 } from "@coterie/core";
import { readContextToken } from "@coterie/versions";
import {
  ReadFeedRequestSchema,
  type ReadFeedResponse,
  Regions,
  type FeedEntry as WireEntry,
} from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import type { BucketAdmin } from "../definitions/bucket-admin.ts";
import type { Readiness } from "../definitions/bucket-guard.ts";
import { siblingOf } from "../messages/key-messages.ts";
import type { KvClient } from "../messages/kv-client.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import { Recent } from "../recent.ts";
import type { CallLimits } from "../time/call-time.ts";
import { idOfKey, KeyInGroup, namesOf } from "../values/key.ts";
import { printedBriefly, printedWithValues } from "../values/printed.ts";
import { lastExpiryOf, type RawRead } from "../values/raw-value.ts";
import { type ListOptions, shown, shownInList } from "../values/shown.ts";

/** Options of `enableFeed`. */
export interface EnableFeedOptions extends CallLimits {
  /** How long a consumer may be away, in milliseconds: at least 1,000. Default: as before, or 24 hours. */
  readonly keepMs?: number | undefined;
}

/** Options of `feed`. `timeoutMs` limits each request, not the loop. */
export interface FeedOptions extends CallLimits, ListOptions {
  /** From `feedCursor`, or of the last page that was handled. */
  readonly cursor: string;
  /** The highest number of entries in a page, from 1 to 1,000, which is the default. */
  readonly limit?: number | undefined;
  /** Gets each failure after which the loop goes on. If it throws, the loop ends. */
  readonly onRetry?: ((error: CoterieError) => void) | undefined;
}

/** A key that has changed. `R` is the result of the bucket's `get`. */
export interface FeedEntry<R> extends LiveKey {
  /** The state of the key. If it is absent, it was deleted or has expired. */
  readonly read: WithoutReceipt<R>;
  /** When its last value expires, in milliseconds since the Unix epoch. The feed tells of the expiry only later. */
  readonly expiresAtMs: number | undefined;
}

/** Some changes of a bucket, or none. */
export interface FeedPage<R> {
  readonly entries: readonly FeedEntry<R>[];
  /** Save it after the entries are handled. */
  readonly cursor: string;
  /** All strict writes have been delivered that were acknowledged before this page was asked for. */
  readonly caughtUp: boolean;
}

type WithoutReceipt<R> = R extends unknown ? Omit<R, "receipt"> : never;
export type Decode<R> = (read: RawRead) => R | Promise<R>;

export interface Change {
  readonly key: Uint8Array | KeyInGroup;
  readonly read: WithoutReceipt<RawRead>;
}

/** A changed key whose values did not fit into the answer of the node. */
export interface LargeChange extends Pick<Change, "key"> {
  readonly readWhole: () => Promise<Change>;
}

/** A page before its repeats are dropped and its values decoded. */
interface RawPage<C> extends Omit<FeedPage<never>, "entries"> {
  readonly changes: readonly C[];
}

type RawPageOptions = Omit<FeedOptions, "limit" | "onUnreadable"> & {
  /** Asked before each page. */
  readonly limit: () => number;
};

interface FeedParts {
  readonly bucket: string;
  readonly sender: RequestSender;
  readonly admin: BucketAdmin;
  readonly kvClient: KvClient;
  readonly gate: OptionGate;
  readonly ready: Readiness;
  /** The default time limit of a call. */
}

const PAGE_ENTRIES_MAX = 1_000;
/** Each request asks all owners once, so a longer wait makes an idle consumer cheaper. */
const WAIT_MS = 30_000;
/** A consumer that cannot catch up waits for this share of the time that it has stood still. */
const STALLED_SHARE = 0.25;
/** After a request that has brought the consumer no further. */
const PAUSE_MS = 250;

/** The feed of one bucket (docs/feed.md). */
export class Feed {
  readonly #parts: FeedParts;

  constructor(parts: FeedParts) {
    this.#parts = parts;
  }

  async set(call: "enableFeed" | "disableFeed", options: EnableFeedOptions): Promise<void> {
    const { bucket, admin, gate, ready } = this.#parts;
    const taken = gate.take(call, options);
    const { keepMs } = taken;
    if (keepMs !== undefined && !(Number.isSafeInteger(keepMs) && keepMs >= 1_000)) {
      throw new CoterieError(
        "INVALID",
        `keepMs is a whole number of milliseconds from 1000 on, not ${keepMs}`,
      );
    }
    const asked = { bucket, enabled: call === "enableFeed", keepMs: keepMs ?? 0 };
    await ready(taken, (left) => admin.setFeed(asked, left));
  }

  async cursor(options: CallLimits): Promise<string> {
    const { gate, ready } = this.#parts;
    const ask = (left: CallLimits) => this.#ask({ fromNow: true, waitMs: 0 }, left);
    return cursorToText((await ready(gate.take("feedCursor", options), ask)).cursor);
  }

  pages<R>(options: FeedOptions, decode: Decode<R>): AsyncGenerator<FeedPage<R>, void, undefined> {
    return this.#parts.gate.list("feed", options, (taken) => this.#pages(taken, decode));
  }

  async *#pages<R>(
    { cursor, limit = PAGE_ENTRIES_MAX, onRetry, onUnreadable, ...limits }: FeedOptions,
    decode: Decode<R>,
  ): AsyncGenerator<FeedPage<R>, void, undefined> {
    if (!Number.isInteger(limit) || limit < 1 || limit > PAGE_ENTRIES_MAX) {
      throw new CoterieError(
        "INVALID",
        `limit is a whole number from 1 to ${PAGE_ENTRIES_MAX}, not ${limit}`,
      );
    }
    const { bucket, sender } = this.#parts;
    const delivered = new DeliveredStates(sender.tableSize);
    const options = { cursor, limit: () => limit, onRetry, ...limits };
    for await (const { changes, ...page } of this.rawPages(options, "read")) {
      const decoding = newEntries(bucket, changes, delivered, decode, { onUnreadable });
      const entries = await sender.unlessEnded(decoding, limits.signal);
      yield printedWithValues({ entries, ...page });
    }
  }

  /** Large keys are either read here, or only named, so that a page has all keys that its cursor passes. */
  rawPages(options: RawPageOptions, large: "read"): AsyncGenerator<RawPage<Change>>;
  rawPages(options: RawPageOptions, large: "named"): AsyncGenerator<RawPage<Change | LargeChange>>;
  async *rawPages(
    { cursor, limit, onRetry, ...limits }: RawPageOptions,
    large: "read" | "named",
  ): AsyncGenerator<RawPage<Change | LargeChange>> {
    const { ready, sender } = this.#parts;
    let caughtUp = false;
    let stalledMs = 0;
    for (;;) {
      // A consumer that is behind hears at once that it has caught up. As a long poll, a full page is not hedged.
      const waitMs = caughtUp
        ? WAIT_MS
        : Math.min(WAIT_MS, 1 + Math.floor(STALLED_SHARE * stalledMs));
      const asked = { cursor: cursorFromText(cursor), limit: limit(), waitMs };
      const before = cursor;
      let changes: (Change | LargeChange)[] = [];
      try {
        const answer: ReadFeedResponse = await ready(limits, (left) => this.#ask(asked, left));
        const named: typeof changes = [];
        for (const entry of answer.entries) {
          const readWhole = (): Promise<Change> => this.#readWhole(entry, limits);
          if (!entry.entry!.tooLarge) named.push(changeOf(entry));
          else if (large === "named") named.push({ key: changeOf(entry).key, readWhole });
          // Each large key gets a page of its own, which bounds the memory. The cursor moves when all have come.
          else yield { changes: [await readWhole()], cursor, caughtUp: false };
        }
        changes = named;
        cursor = cursorToText(answer.cursor);
        caughtUp = answer.caughtUp;
        stalledMs = caughtUp || cursor !== before ? 0 : stalledMs + asked.waitMs + PAUSE_MS;
      } catch (error) {
        if (!(error instanceof CoterieError && error.retryable)) throw error;
        onRetry?.(error);
        caughtUp = false;
        stalledMs = 0;
      }
      yield { changes, cursor, caughtUp };
      if (!caughtUp && cursor === before) await sender.pause(PAUSE_MS, limits.signal);
    }
  }

  async #ask(
    asked: { cursor?: Uint8Array; fromNow?: true; limit?: number; waitMs: number },
    limits: CallLimits,
  ): Promise<ReadFeedResponse> {
    const { bucket, sender } = this.#parts;
    return sender.perform({
      call: sender.beginAt({ reach: "bound" }, limits),
      kind: "readFeed",
      policy: asked.waitMs > 0 ? POLICY.unhedgedRead : POLICY.read,
      waitMs: asked.waitMs,
      message: (timeoutMs) => create(ReadFeedRequestSchema, { bucket, timeoutMs, ...asked }),
      read: (answer) => answer,
    });
  }

  /** Reads as the node does for the feed, so that the key does not go backwards. */
  async #readWhole(entry: WireEntry, limits: CallLimits): Promise<Change> {
    const { bucket, kvClient } = this.#parts;
    const { key } = changeOf(entry);
    const regions = entry.regions === Regions.EACH ? "each" : "local";
    return {
      key,
      read: await kvClient.get(bucket, key, {
        strict: true,
        monotonic: true,
        r: entry.r,
        regions,
        ...limits,
      }),
    };
  }
}

function changeOf({ group, entry }: WireEntry): Change {
  const { key, siblings, context, version } = entry!;
  return {
    key: group.length === 0 ? key : new KeyInGroup(group, key),
    read: { siblings: siblings.map(siblingOf), context, ...(version !== undefined && { version }) },
  };
}

/** The last states of recent keys. Each replica names a write, so most states would otherwise come several times. */
export class DeliveredStates {
  readonly #size: number;
  #fingerprints: Recent<string | undefined>;

  constructor(size: number) {
    this.#size = size;
    this.#fingerprints = new Recent(size);
  }

  clear(): void {
    this.#fingerprints = new Recent(this.#size);
  }

  /** Returns false for a repeat. */
  add({ key, read }: Change): boolean {
    const id = idOfKey(key);
    const fingerprint = fingerprintOf(read);
    if (fingerprint !== undefined && this.#fingerprints.get(id) === fingerprint) return false;
    this.#fingerprints.keep(id, fingerprint);
    return true;
  }
}

/** Decodes the changes that differ from the last delivered state of their key. */
async function newEntries<R>(
  bucket: string,
  changes: readonly Change[],
  delivered: DeliveredStates,
  decode: Decode<R>,
  options: ListOptions,
): Promise<FeedEntry<R>[]> {
  const entries: FeedEntry<R>[] = [];
  for (const change of changes) {
    if (!delivered.add(change)) continue;
    const entry = await entryOf(bucket, change, decode, options);
    if (entry !== undefined) entries.push(entry);
  }
  return entries;
}

/** Decodes a change. Undefined if `onUnreadable` has taken it. */
export async function entryOf<R>(
  bucket: string,
  change: Change,
  decode: Decode<R>,
  options: ListOptions,
): Promise<FeedEntry<R> | undefined> {
  // The decoders of buckets only pass a receipt on, and the feed has none.
  const show = () => shown(decode, change.read as RawRead, bucket, change.key);
  const names = namesOf(change.key);
  const decoded = await shownInList(show, names, options);
  if (decoded === undefined) return undefined;
  const { receipt: _, ...read } = decoded as R & { receipt: unknown };
  const expiresAtMs = lastExpiryOf(change.read.siblings);
  return printedBriefly({ read: printedBriefly(read as WithoutReceipt<R>), expiresAtMs, ...names });
}

/**
 * What a repeat has in common with the state before it. The context alone is not enough: a touch or an expiry may leave
 * it as it is. Undefined for a collected key, which looks the same after it was written and collected again.
 */
function fingerprintOf({ context, siblings, version }: Change["read"]): string | undefined {
  if (siblings.length === 0 && (readContextToken(context)?.context.isEmpty ?? true))
    return undefined;
  const values = siblings.map(({ bytes, expiresAtMs }) => [xxh64(bytes), expiresAtMs]);
  return JSON.stringify([xxh64(context), version, values]);
}

function cursorToText(cursor: Uint8Array): string {
  return Buffer.from(cursor).toString("base64url");
}

function cursorFromText(text: string): Uint8Array {
  if (typeof text !== "string" || text === "") {
    throw new CoterieError(
      "INVALID",
      "feed needs a cursor: pass the text from feedCursor() or from the last page",
    );
  }
  const bytes = Buffer.from(text, "base64url");
  if (cursorToText(bytes) === text.trim()) return new Uint8Array(bytes);
  throw new CoterieError(
    "INVALID",
    "the cursor is damaged: this text is not one that a feed gives",
  );
}
