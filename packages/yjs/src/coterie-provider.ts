// A document is one key, and each of its siblings is a Yjs update. Updates can be applied in any order, and twice.
//
// A save adds a sibling. When there are many, it compacts instead: it writes the whole document, based on a read whose
// siblings it has applied. A put replaces only what its basis has seen. So a concurrent update stays, and two
// concurrent compactions leave two siblings. No lock is needed.
import {
  applyUpdate,
  Doc,
  decodeStateVector,
  encodeStateAsUpdate,
  encodeStateVector,
  encodeStateVectorFromUpdate,
  mergeUpdates,
} from "yjs";

/** What the provider needs of the SDK. It is a shape, so that the stores of `@coterie/client` and `coterie` fit. */
interface Store {
  bucket(name: string, options: { encoding: "bytes"; regions: Regions }): Bucket;
  rawBucket(name: string): Definition;
  callQueue(bucket: string): Queue;
}

interface Definition {
  readonly name: string;
  /** As of the last read. */
  readonly ttlMs?: number | undefined;
}

interface Queue {
  run<T>(call: () => Promise<T>): Promise<T>;
}

type Regions = CoterieProviderOptions["regions"];

interface Bucket {
  get(key: string, options: { regions: Regions }): Promise<Read>;
  put(key: string, value: Uint8Array, basis: Read | "unseen"): Promise<unknown>;
  watch(
    key: string,
    options: { regions: Regions; signal: AbortSignal; onRetry: (error: Error) => void },
  ): AsyncIterable<Read>;
}

interface Read {
  readonly context: Uint8Array;
  readonly value?: Uint8Array;
  readonly siblings?: readonly Uint8Array[];
  readonly expiresAtMs?: unknown;
  readonly siblingsExpireAtMs?: unknown;
}

type Failure = Error & { retryable?: boolean; refusal?: { byReplica?: boolean } };

export interface CoterieProviderOptions {
  /** A bucket with siblings. Its first use creates it. Default: `yjs`. */
  readonly bucket?: string | undefined;
  /** With `each`, a save waits for every region. Default: `local`. */
  readonly regions?: "local" | "each" | undefined;
  /** Gets each failure in the background. Default: a warning of the process, unless the provider tries again. */
  readonly onError?: ((error: Error) => void) | undefined;
}

/** Nodes allow 128 siblings with 2 MiB together. The rest is room for editors that save at the same time. */
const COMPACT_AT = { siblings: 16, bytes: 2 ** 20 };
/** Merging more updates than this is slow, so the whole document is saved instead. */
const UNSAVED_MAX = 256;
const EMPTY_UPDATE_BYTES = 2;
const ATTEMPTS_MAX = 8;
const RETRY_MS = 1_000;
const LOCAL = { regions: "local" } as const;
/** Follows an update of a document whose deleted text must stay. Yjs does not read beyond the end of an update. */
const HISTORY_MARK = Buffer.from("coterie:history");
/**
 * A sync that is refused as `OVERLOADED` waits as long as others in its queue succeed. So all providers of a store
 * share one queue, and any number of them can close at once.
 */
const queues = new WeakMap<Store, Queue>();

/** Loads a Yjs document, saves its changes and applies those of other editors, until `close`. */
export class CoterieProvider {
  readonly #bucket: Bucket;
  readonly #definition: Definition;
  readonly #queue: Queue;
  readonly #name: string;
  readonly #doc: Doc;
  readonly #onError: (error: Error) => void;
  readonly #closed = new AbortController();
  /** What the cluster may lack: these updates, or any part of the document. */
  #unsaved: Uint8Array[] | "all";
  /** Whether Yjs held back updates that wait for others, when stored ones were last applied. */
  #hadGaps = false;
  /** The end of the last sync. It never rejects. */
  #idle: Promise<void> = Promise.resolve();
  /** The sync that has not begun yet. All callers share it. */
  #nextSync: Promise<void> | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    store: Store,
    name: string,
    doc: Doc,
    { bucket = "yjs", regions, onError = warnIfLasting, ...unknown }: CoterieProviderOptions = {},
  ) {
    if (typeof store?.bucket !== "function") {
      throw new TypeError("CoterieProvider needs a store: pass the result of `await connect()`");
    }
    if (typeof name !== "string" || name === "" || typeof doc?.transact !== "function") {
      throw new TypeError("after the store, CoterieProvider needs a document's name and a Y.Doc");
    }
    if (!(doc instanceof Doc)) {
      throw new TypeError(
        "the Y.Doc comes from another copy of Yjs, which would damage its text: install one version of yjs, and load it and @coterie/yjs both with import or both with require",
      );
    }
    for (const [option, value] of Object.entries(unknown)) {
      if (value === undefined) continue;
      throw new TypeError(
        `CoterieProvider has no option "${option}". Its options are bucket, regions and onError`,
      );
    }
    this.#bucket = store.bucket(bucket, { encoding: "bytes", regions });
    this.#definition = store.rawBucket(bucket);
    this.#queue = queues.get(store) ?? store.callQueue(bucket);
    queues.set(store, this.#queue);
    this.#name = name;
    this.#doc = doc;
    this.#onError = (error) => catching(() => onError(error), process.emitWarning);
    this.#unsaved = encodeStateAsUpdate(doc).length > EMPTY_UPDATE_BYTES ? "all" : [];
    doc.on("update", this.#onUpdate);
    doc.on("destroy", this.#onDestroy);
    this.#follow().catch(this.#onError);
    this.#saveAfter(0);
  }

  /** Loads what is stored, and saves all changes so far. If it rejects, the changes wait for the next save. */
  sync(): Promise<void> {
    this.#nextSync ??= this.#idle.then(() => {
      this.#nextSync = undefined;
      return this.#syncWithRetries();
    });
    this.#idle = this.#nextSync.catch((error) => {
      if (mayPass(error)) this.#saveAfter(RETRY_MS);
    });
    return this.#nextSync;
  }

  /** Stops, and saves the last changes. If that fails, it rejects and can be called again. The store stays open. */
  async close(): Promise<void> {
    this.#closed.abort();
    clearTimeout(this.#timer);
    this.#doc.off("update", this.#onUpdate);
    this.#doc.off("destroy", this.#onDestroy);
    await this.#idle;
    this.#resumeEvents();
    if (this.#hasUnsaved) await this.sync();
  }

  get #hasUnsaved(): boolean {
    return this.#unsaved === "all" || this.#unsaved.length > 0;
  }

  readonly #onUpdate = (update: Uint8Array, origin: unknown): void => {
    // When a stored update fills a gap, the event also has what waited for it. That may come from another provider.
    if (origin === this && !this.#hadGaps) return;
    if (this.#unsaved !== "all" && this.#unsaved.length < UNSAVED_MAX) this.#unsaved.push(update);
    else this.#unsaved = "all";
    this.#saveAfter(0);
  };

  readonly #onDestroy = (): void => {
    this.close().catch((cause) =>
      this.#onError(
        new Error(`the last changes of "${this.#name}" may be lost: ${cause}`, { cause }),
      ),
    );
  };

  #saveAfter(delayMs: number): void {
    if (this.#closed.signal.aborted) return;
    this.#timer ??= setTimeout(async () => {
      await this.#idle;
      this.#timer = undefined;
      if (this.#hasUnsaved && !this.#closed.signal.aborted) this.sync().catch(this.#onError);
    }, delayMs);
  }

  async #follow(): Promise<void> {
    const options = { ...LOCAL, signal: this.#closed.signal, onRetry: this.#onError };
    for await (const read of this.#bucket.watch(this.#name, options)) {
      catching(() => this.#apply(read), this.#onError);
    }
  }

  /** If other editors have filled the key since the read, a replica refuses the put. A new read lets it compact. */
  async #syncWithRetries(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#queue.run(() => this.#loadAndSave());
      } catch (error) {
        if (!(error as Failure).refusal?.byReplica || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }

  async #loadAndSave(): Promise<void> {
    const known = decodeStateVector(encodeStateVector(this.#doc));
    const read = await this.#bucket.get(this.#name, LOCAL);
    this.#apply(read);
    if (!this.#hasUnsaved) return;
    const update = this.#unsaved === "all" ? undefined : mergeUpdates(this.#unsaved);
    this.#unsaved = [];
    try {
      // With a TTL, an update would expire by itself, while the older ones may stay.
      if (update && !this.#definition.ttlMs && canAppend(read, update, known)) {
        await this.#bucket.put(this.#name, marked(update, this.#doc), "unseen");
      } else await this.#bucket.put(this.#name, compacted(read, this.#doc), read);
    } catch (error) {
      this.#unsaved = "all";
      throw error;
    }
  }

  /** Throws only for a bad value. What the program's observers and listeners throw goes to `onError`. */
  #apply(read: Read): void {
    const doc = this.#doc;
    this.#hadGaps = doc.store.pendingStructs !== null || doc.store.pendingDs !== null;
    let cause: unknown;
    const applyAll = (): void => {
      try {
        for (const update of updatesOf(read)) applyUpdate(doc, update, this);
      } catch (error) {
        cause = error;
      }
    };
    this.#resumeEvents();
    catching(() => doc.transact(applyAll, this), this.#onError);
    this.#resumeEvents();
    if (cause !== undefined) {
      const fact = `the value of "${this.#name}" is no Yjs document`;
      throw new Error(`${fact}: choose another name or bucket`, { cause });
    }
    if (!doc.isSynced) catching(() => doc.emit("sync", [true, doc]), this.#onError);
  }

  /** After an `update` listener has thrown, Yjs keeps that transaction in its queue, and reports no later change. */
  #resumeEvents(): void {
    const unreported = this.#doc._transactionCleanups.splice(0);
    if (unreported.every(({ origin }) => origin === this)) return;
    this.#unsaved = "all";
    this.#saveAfter(0);
  }
}

function catching(work: () => void, onError: (error: Error) => void): void {
  try {
    work();
  } catch (cause) {
    onError(cause instanceof Error ? cause : new Error(String(cause), { cause }));
  }
}

function updatesOf({ value, siblings = [] }: Read): readonly Uint8Array[] {
  return value === undefined ? siblings : [value];
}

/**
 * An update is of no use without the earlier ones. So these must not expire before it, and must all be stored, which
 * they may not be after a drop or a restore. `known` is the document's state vector from before the read.
 */
function canAppend(read: Read, update: Uint8Array, known: Map<number, number>): boolean {
  const stored = updatesOf(read);
  const bytes = stored.reduce((sum, { length }) => sum + length, update.length);
  const isFull = stored.length >= COMPACT_AT.siblings || bytes > COMPACT_AT.bytes;
  if (stored.length === 0 || isFull || read.expiresAtMs || read.siblingsExpireAtMs) return false;
  const reached = decodeStateVector(encodeStateVectorFromUpdate(mergeUpdates([...stored, update])));
  return [...known].every(([client, clock]) => clock <= (reached.get(client) ?? 0));
}

/** The state includes the updates that Yjs holds back, so it has everything that the read has seen. */
function compacted(read: Read, doc: Doc): Uint8Array {
  const state = encodeStateAsUpdate(doc);
  const stored = updatesOf(read);
  const hasHistory = stored.some((each) =>
    HISTORY_MARK.equals(each.subarray(-HISTORY_MARK.length)),
  );
  if (!hasHistory || !doc.gc) return marked(state, doc);
  const history = new Doc({ gc: false });
  // The state comes last, because Yjs keeps the first form of each item that it gets.
  for (const update of [...stored, state]) applyUpdate(history, update);
  return marked(encodeStateAsUpdate(history), history);
}

function marked(update: Uint8Array, { gc }: Doc): Uint8Array {
  return gc ? update : Buffer.concat([update, HISTORY_MARK]);
}

function mayPass({ retryable, refusal }: Failure): boolean {
  return retryable === true || refusal?.byReplica === true;
}

function warnIfLasting(error: Error): void {
  if (!mayPass(error)) process.emitWarning(error);
}
