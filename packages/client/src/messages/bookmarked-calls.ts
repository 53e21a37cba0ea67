import { Backoff, ByteWriter, compareTokens, type Token, xxh64 } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import {
  EMPTY_VERSIONS,
  encodeContextToken,
  joinContextTokens,
  readContextToken,
} from "@coterie/versions";
import { type AtLeast, BucketMode, type ClientCall, type Receipt } from "@coterie/wire";
import type { KeyCallRecord, Kind, Performed, Request, RequestOf } from "../attempts/call.ts";
import { NOTHING } from "../attempts/key-fields.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { type Bookmark, BookmarkEntries } from "../bookmarks/bookmark.ts";
import type { Entry } from "../bookmarks/bookmark-text.ts";
import { CoterieError } from "../coterie-error.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { ReadOptions } from "../options/call-options.ts";
import { waitInTime } from "../time/call-time.ts";
import { KeyInGroup } from "../values/key.ts";

/** Between the requests of a call that is behind. The pause doubles. */
const PAUSE_MS = { first: 100, max: 800 };
const NO_MODE = "no node has said in time which mode the bucket has: nothing was done";

export type Keystream = (secret: Uint8Array, length: number) => Uint8Array;

interface Bookmarked {
  readonly call: KeyCallRecord;
  readonly key: Token;
  readonly bookmark: BookmarkEntries;
  /** The entry of the key when the call began. All attempts send it. */
  readonly sent: Entry | undefined;
  readonly returnIfBehind: boolean;
}

/** Sends the entry of a key with its request, and advances the bookmark with the answer. */
export class BookmarkedCalls {
  readonly #sender: RequestSender;
  readonly #view: ClusterView;
  readonly #keystream: Keystream | undefined;

  constructor(sender: RequestSender, view: ClusterView, keystream?: Keystream) {
    this.#sender = sender;
    this.#view = view;
    this.#keystream = keystream;
  }

  /** Performs a request for a key, with the bookmark of its call if that has one. */
  perform<K extends Kind, R>(
    request: RequestOf<K, R> & { call: KeyCallRecord<ReadOptions> },
  ): Promise<R> {
    const { call } = request;
    return call.options.bookmark === undefined
      ? this.#sender.perform(request)
      : this.around(request, call, () => this.#sender.perform(request));
  }

  /** The keys of a group that the holders of a bookmark have written or deleted. */
  writtenIn(bookmark: Bookmark, bucket: string, group: Uint8Array): Uint8Array[] {
    const writes = BookmarkEntries.of(bookmark, this.#view.topology.clusterId).writes();
    return writes.flatMap(({ key: hash, keyInGroup }) => {
      if (keyInGroup === undefined) return [];
      // A store without a keystream has noted the key itself.
      const readings = [this.#cipher(keyInGroup, hash), new Uint8Array(keyInGroup)];
      return (
        readings.find((key) => compareTokens(hash, hashInGroup(bucket, group, key)) === 0) ?? []
      );
    });
  }

  /** Encrypts or decrypts a key. The secret is the cluster's random id, of which a bookmark shows 4 bytes in 16. */
  #cipher(bytes: Uint8Array, { high, low }: Token): Uint8Array {
    const secret = new ByteWriter().block(this.#view.topology.clusterId).uint32(high).uint32(low);
    const stream = this.#keystream?.(secret.finish(), bytes.length);
    return Uint8Array.from(bytes, (byte, i) => byte ^ (stream?.[i] ?? 0));
  }

  /** For a value that the caller got from this client's memory, and not from a node. */
  noteSeen(bookmark: Bookmark, call: KeyCallRecord, context: Uint8Array): void {
    const { generation } = this.#view.generationOf(call.bucket);
    const atMs = this.#view.nodesClock.latestMs;
    const seen = { key: hashOf(call), context, epoch: 0, generation, isWritten: false, atMs };
    BookmarkEntries.of(bookmark, this.#view.topology.clusterId).join(seen);
  }

  /** Adds the bookmark of the call to its request, and calls `send` until the nodes are no longer behind. */
  async around<R>(
    request: Request,
    call: KeyCallRecord<ReadOptions>,
    send: () => Promise<R>,
  ): Promise<R> {
    const sender = this.#sender;
    const { operation, policy } = request;
    const { options, progress } = call;
    const bookmark = BookmarkEntries.of(options.bookmark!, this.#view.topology.clusterId);
    const returnIfBehind = options.ifBehind === "return";
    const key = hashOf(call);
    // The repeat of a write must not win over what the bookmark has seen since its first attempt.
    const now = { sent: operation?.unknownSinceMs ? undefined : bookmark.entryOf(key) };
    const { sent } = operation?.recall("bookmarked") ?? operation?.choose("bookmarked", now) ?? now;
    const marked: Bookmarked = { call, key, bookmark, sent, returnIfBehind };
    request.extension = {
      complete: (body) => this.#complete(marked, body),
      note: (performed) => this.#advance(marked, performed, policy.writes),
    };
    if (sent && policy.writes && this.#modeOf(marked) === undefined)
      await waitInTime(this.#view.refresh(), call, sender, NO_MODE);
    const { priority } = progress;
    const backoff = new Backoff(PAUSE_MS);
    for (let behind: CoterieError | undefined; ; progress.priority = priority) {
      try {
        return await send();
      } catch (error) {
        behind = behindOrThrow(error, behind);
      }
      const pauseMs = backoff.nextMs();
      if (call.timeoutMs < pauseMs + PAUSE_MS.first) throw behind;
      await sender.pause(pauseMs, call.signal);
    }
  }

  #complete(marked: Bookmarked, body: ClientCall["body"]): void {
    if (body.case === "get" || body.case === "touch") {
      body.value.atLeast = atLeastOf(marked);
    } else if (body.case === "update") {
      const { value } = body;
      value.atLeast = atLeastOf(marked);
      if (!value.lookUp && value.changes.some(({ act }) => act.case === "set"))
        value.context = withTimestamp(value.context, marked.sent);
    } else if (body.case === "delete" && this.#modeOf(marked) !== BucketMode.LWW) {
      body.value.atLeast = atLeastOf(marked);
    } else if (body.case === "put" || body.case === "delete") {
      body.value.context = withTimestamp(body.value.context, marked.sent);
    }
  }

  #advance(marked: Bookmarked, { body, generation }: Performed, isWritten: boolean): void {
    const { bookmark, key, call, sent } = marked;
    if (body.case === "get" && body.value.next.length > 0) return;
    const { context = NOTHING, receipt, covers } = body.value as KeyAnswer;
    // A touch may have only read.
    const epoch = epochOf(receipt, isWritten && body.case !== "touch");
    // An answer that is behind does not renew the entry, or that of a lost write would never go.
    const atMs = covers === false && sent ? sent.atMs : this.#view.nodesClock.latestMs;
    const keyInGroup =
      isWritten && call.key instanceof KeyInGroup ? this.#cipher(call.key.key, key) : undefined;
    const seen = { key, keyInGroup, context, epoch, generation, isWritten, atMs };
    if (isWritten) bookmark.join(seen, this.#modeOf(marked) === BucketMode.LWW);
    else if (covers === false) bookmark.join(seen);
    else bookmark.replace(sent, seen);
  }

  #modeOf({ call }: Bookmarked): BucketMode | undefined {
    return this.#view.generationOf(call.bucket).mode;
  }
}

interface KeyAnswer {
  readonly context?: Uint8Array;
  readonly receipt?: Receipt;
  readonly covers?: boolean;
}

/** Primaries have all of a context if one has confirmed the write, or if only they have answered the read. */
function epochOf(receipt: Receipt | undefined, isWrite: boolean): number {
  if (receipt === undefined) return 0;
  return receipt.primaries >= (isWrite ? 1 : receipt.acknowledged.length) ? receipt.epoch : 0;
}

function atLeastOf({ sent, returnIfBehind }: Bookmarked): AtLeast {
  return {
    $typeName: "coterie.v1.AtLeast",
    context: sent?.context ?? NOTHING,
    epoch: sent?.epoch ?? 0,
    generation: sent?.generation,
    returnIfBehind,
  };
}

/**
 * Where timestamps decide, a write wins over what the bookmark has seen. It takes no dots of the entry: it would
 * replace siblings that this process has never seen.
 */
function withTimestamp(basis: Uint8Array, entry: Entry | undefined): Uint8Array {
  // A damaged basis stays as it is, for the node to refuse.
  if (entry === undefined || (basis.length > 0 && !readContextToken(basis))) return basis;
  const { timestamp, token } = readContextToken(entry.context)!;
  const timestampOnly = encodeContextToken(
    { context: EMPTY_VERSIONS.context, timestamp, follows: [] },
    token,
  );
  return joinContextTokens(basis, timestampOnly);
}

/** Returns the error of a call that may ask again. Its last request has little time, and may fail for that alone. */
function behindOrThrow(error: unknown, before: CoterieError | undefined): CoterieError {
  if (!(error instanceof CoterieError)) throw error;
  if (error.code === "BEHIND") return error;
  throw error.code === "UNAVAILABLE" ? (before ?? error) : error;
}

function hashOf({ bucket, key, route }: KeyCallRecord): Token {
  return key instanceof KeyInGroup ? hashInGroup(bucket, key.group, key.key) : route.token!;
}

function hashInGroup(bucket: string, group: Uint8Array, key: Uint8Array): Token {
  const token = keyToken(bucket, NOTHING, group);
  const { high, low } = xxh64(key);
  return { high: (token.high ^ high) >>> 0, low: (token.low ^ low) >>> 0 };
}
