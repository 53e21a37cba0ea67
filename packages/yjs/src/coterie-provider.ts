// A document is one key, and each of its siblings is a Yjs update. Updates can be applied in any order, and twice.
//
// A save adds a sibling. When there are many, it compacts instead: it writes the whole document, based on a read whose
// siblings it has applied. A put replaces only what its basis has seen. So a concurrent update stays, and two
// concurrent compactions leave two siblings. No lock is needed.
import { applyUpdate, type Doc, encodeStateAsUpdate, mergeUpdates } from "yjs";

/** What the provider needs of the SDK. It is a shape, so that the stores of `@coterie/client` and `coterie` fit. */
interface Store {
  bucket(name: string, options: { encoding: "bytes" }): Bucket;
}

interface Bucket {
  get(key: string): Promise<Read>;
  put(key: string, value: Uint8Array, basis: Read | "unseen"): Promise<unknown>;
  watch(
    key: string,
    options: { signal: AbortSignal; onRetry: (error: Error) => void },
  ): AsyncIterable<Read>;
}

interface Read {
  readonly context: Uint8Array;
  readonly value?: Uint8Array;
  readonly siblings?: readonly Uint8Array[];
}

type Failure = Error & { retryable?: boolean; refusal?: { byReplica?: boolean } };

export interface CoterieProviderOptions {
  /** A bucket with siblings. Its first use creates it. Default: `yjs`. */
  readonly bucket?: string | undefined;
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

/** Loads a Yjs document, saves its changes and applies those of other editors, until `close`. */
export class CoterieProvider {
  readonly #bucket: Bucket;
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
    { bucket = "yjs", onError = warnIfLasting }: CoterieProviderOptions = {},
  ) {
    if (typeof store?.bucket !== "function") {
      throw new TypeError("CoterieProvider needs a store: pass the result of `await connect()`");
    }
    if (typeof name !== "string" || name === "" || typeof doc?.transact !== "function") {
      throw new TypeError("after the store, CoterieProvider needs a document's name and a Y.Doc");
    }
    this.#bucket = store.bucket(bucket, { encoding: "bytes" });
    this.#name = name;
    this.#doc = doc;
    this.#onError = onError;
    this.#unsaved = encodeStateAsUpdate(doc).length > EMPTY_UPDATE_BYTES ? "all" : [];
    doc.on("update", this.#onUpdate);
    doc.on("destroy", this.#onDestroy);
    this.#follow().catch(onError);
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
    const options = { signal: this.#closed.signal, onRetry: this.#onError };
    for await (const read of this.#bucket.watch(this.#name, options)) this.#apply(read);
  }

  /** If other editors have filled the key since the read, a replica refuses the put. A new read lets it compact. */
  async #syncWithRetries(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#loadAndSave();
      } catch (error) {
        if (!(error as Failure).refusal?.byReplica || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }

  async #loadAndSave(): Promise<void> {
    const read = await this.#bucket.get(this.#name);
    this.#apply(read);
    if (!this.#hasUnsaved) return;
    const update = this.#unsaved === "all" ? undefined : mergeUpdates(this.#unsaved);
    this.#unsaved = [];
    try {
      if (update && canAppend(read, update)) await this.#bucket.put(this.#name, update, "unseen");
      // The state includes the updates that Yjs holds back, so it has everything that the read has seen.
      else await this.#bucket.put(this.#name, encodeStateAsUpdate(this.#doc), read);
    } catch (error) {
      this.#unsaved = "all";
      throw error;
    }
  }

  #apply(read: Read): void {
    const doc = this.#doc;
    this.#hadGaps = doc.store.pendingStructs !== null || doc.store.pendingDs !== null;
    const applyAll = (): void => {
      try {
        for (const update of updatesOf(read)) applyUpdate(doc, update, this);
      } catch (cause) {
        throw new Error(
          `the value of "${this.#name}" is no Yjs document: choose another name or bucket`,
          { cause },
        );
      }
    };
    doc.transact(applyAll, this);
  }
}

function updatesOf({ value, siblings = [] }: Read): readonly Uint8Array[] {
  return value === undefined ? siblings : [value];
}

/** An absent key needs the whole document, because an update is of no use without the earlier ones. */
function canAppend(read: Read, update: Uint8Array): boolean {
  const stored = updatesOf(read);
  const bytes = stored.reduce((sum, { length }) => sum + length, update.length);
  return stored.length > 0 && stored.length < COMPACT_AT.siblings && bytes <= COMPACT_AT.bytes;
}

function mayPass({ retryable, refusal }: Failure): boolean {
  return retryable === true || refusal?.byReplica === true;
}

function warnIfLasting(error: Error): void {
  if (!mayPass(error)) process.emitWarning(error);
}
