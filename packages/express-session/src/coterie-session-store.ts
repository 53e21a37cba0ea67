// A session has two keys, and exists while both do. Each save writes `data/ID`. Only the first save writes `live/ID`,
// and all later calls touch it. A touch never undoes a delete. So a request that has loaded a session before the logout
// cannot bring it back, however late it ends.
import type { ServerResponse } from "node:http";
import session, { type SessionData } from "express-session";

/** What the adapter needs of the SDK. It is a shape, so that the stores of `@coterie/client` and `coterie` both fit. */
interface Store {
  bucket(name: string, options: { merge: "lww"; encoding: "utf8"; regions: Regions }): Bucket;
  rawBucket(name: string): { readNumbers: Record<"n" | "r" | "rMin" | "w", number> | undefined };
  callQueue(bucket: string, limits: Limits): Queue;
}

/** A call that is refused as `OVERLOADED` waits in it, until no call of the queue has succeeded for a time limit. */
interface Queue {
  run<T>(call: () => Promise<T>): Promise<T>;
}

type Limits = { timeoutMs?: number | undefined };

interface Bucket {
  get(key: string, options: Strict): Promise<Read>;
  put(key: string, value: string, options: Strict & { ttlMs: number }): Promise<unknown>;
  touch(key: string, options: Strict & { ttlMs: number }): Promise<boolean>;
  delete(key: string, options: Strict): Promise<unknown>;
  keys(options: Strict & { prefix: string }): AsyncIterable<{ key: string }>;
  clear(options: Strict & { prefix: string }): Promise<unknown>;
}

type Read = ({ kind: "value"; value: string } | { kind: "absent" }) & {
  receipt: { regions?: readonly string[] };
};
type Regions = CoterieSessionStoreOptions["regions"];

export interface CoterieSessionStoreOptions {
  /** An `lww` bucket. Its first use creates it. Default: `express-sessions`. */
  readonly bucket?: string | undefined;
  /** How long an idle session lives if its cookie has no `maxAge`, in milliseconds. Default: one day. */
  readonly ttlMs?: number | undefined;
  /** Which writes wait for every region: all (`each`) or none (`local`). Default: only logouts. */
  readonly regions?: "local" | "each" | undefined;
}

type Callback<T = void> = (error: unknown, result?: T) => void;

/**
 * `storedAs` tells a session that was loaded or saved from a new one. express-session keeps unknown properties of the
 * cookie during a request, but neither sends nor serializes them.
 */
type MarkedSession = SessionData & { cookie: { storedAs?: string } };

/** The longest time to live that a cluster takes: 100 years. People write "never" as the year 9999. */
const TTL_MS_MAX = 3_155_760_000_000;
/** A sloppy read could miss a logout. */
const STRICT = { strict: true } as const;
const LOCAL = { ...STRICT, regions: "local" } as const;
/** During a cut, a visitor with an unknown cookie waits this long for an answer, and as long for room. */
const EVERYWHERE = { ...STRICT, regions: "each", timeoutMs: 1_500 } as const;
type Strict = typeof STRICT & { regions?: Regions; level?: "all" | "quorum" | undefined };

const DATA = "data/";
const LIVE = "live/";
const DAY_MS = 86_400_000;

/** The `store` for express-session. It never closes the store that it is given. */
export class CoterieSessionStore extends session.Store {
  readonly #bucket: Bucket;
  /** Each load gets its own queue, so that new requests fail during a long overload, and do not pile up. */
  readonly #newQueue: (limits: Limits) => Queue;
  /** All writes share a queue, so that a request that has begun is finished. */
  readonly #writeQueue: Queue;
  readonly #definition: ReturnType<Store["rawBucket"]>;
  readonly #ttlMs: number;
  readonly #logoutRegions: Regions;
  /** The last running save or logout of each session. Later calls wait for it. It never rejects. */
  readonly #writes = new Map<string, Promise<void>>();

  constructor(
    store: Store,
    {
      bucket = "express-sessions",
      ttlMs = DAY_MS,
      regions,
      ...unknown
    }: CoterieSessionStoreOptions = {},
  ) {
    super();
    if (typeof store?.bucket !== "function") {
      throw new TypeError(
        "CoterieSessionStore needs a store: pass the result of `await connect()`",
      );
    }
    if (!Number.isSafeInteger(ttlMs) || ttlMs <= 0) {
      throw new RangeError(
        `ttlMs must be a whole number above 0, not the ${typeof ttlMs} ${ttlMs}`,
      );
    }
    for (const [name, value] of Object.entries(unknown)) {
      if (value === undefined) continue;
      throw new TypeError(
        `CoterieSessionStore has no option "${name}". Its options are bucket, regions and ttlMs, in milliseconds`,
      );
    }
    this.#bucket = store.bucket(bucket, { merge: "lww", encoding: "utf8", regions });
    this.#newQueue = (limits) => store.callQueue(bucket, limits);
    this.#writeQueue = this.#newQueue({});
    this.#definition = store.rawBucket(bucket);
    this.#logoutRegions = regions ?? "each";
    this.#ttlMs = ttlMs;
  }

  get(id: string, callback: Callback<SessionData | null>): void {
    answer(this.#load(id), callback);
  }

  /** Does nothing if the session has ended since `data` was loaded. */
  set(id: string, data: SessionData, callback?: Callback): void {
    // express-session sends the headers while it saves, and a browser follows a redirect at once, to any server.
    // So the response stays in its socket until the session is stored.
    const response = (data as { req?: { res?: ServerResponse } }).req?.res;
    response?.socket?.cork();
    const saved = this.#save(id, data).finally(() => response?.socket?.uncork());
    answer(saved, callback);
  }

  override touch(id: string, data: SessionData, callback?: Callback): void {
    answer(this.#extend(id, data), callback);
  }

  destroy(id: string, callback?: Callback): void {
    answer(this.#end(id), callback);
  }

  /** No other region knows a session that was never stored. So a login without one works during a cut. */
  override regenerate(...[req, callback]: Parameters<session.Store["regenerate"]>): void {
    const data = req.session as MarkedSession | undefined;
    if (data === undefined || data.cookie.storedAs === req.sessionID) {
      super.regenerate(req, callback);
      return;
    }
    answer(this.#end(req.sessionID, "local"), (error) => {
      req.sessionStore.generate(req);
      callback(error);
    });
  }

  /** All sessions by their ids. */
  override all(callback: Callback<Record<string, SessionData>>): void {
    answer(this.#loadAll().then(Object.fromEntries), callback);
  }

  override length(callback: Callback<number>): void {
    answer(
      this.#loadAll().then(({ size }) => size),
      callback,
    );
  }

  override clear(callback?: Callback): void {
    answer(this.#endAll(), callback);
  }

  async #load(id: string): Promise<SessionData | null> {
    await this.#writes.get(id);
    const read = (options: Strict & Limits): Promise<[Read, Read]> => {
      const queue = this.#newQueue({ timeoutMs: options.timeoutMs });
      const get = (key: string): Promise<Read> => queue.run(() => this.#bucket.get(key, options));
      return Promise.all([get(LIVE + id), get(DATA + id)]);
    };
    const here = await read(LOCAL);
    // The login may be on its way from another region. Express would begin a new session, and a logout would end that.
    const mayBeFar =
      this.#logoutRegions === "each" &&
      here.some(({ kind, receipt }) => kind === "absent" && receipt.regions !== undefined);
    const [live, stored] = mayBeFar ? await read(EVERYWHERE).catch(() => here) : here;
    if (live.kind === "absent" || stored.kind === "absent") return null;
    const data: MarkedSession = JSON.parse(stored.value);
    data.cookie.storedAs = id;
    return data;
  }

  async #save(id: string, data: MarkedSession): Promise<void> {
    const options = { ...STRICT, ttlMs: this.#ttlOf(data) };
    if (options.ttlMs <= 0) return this.#end(id);
    const text = JSON.stringify(data);
    await this.#inOrder(id, async () => {
      const isNew = data.cookie.storedAs !== id;
      const queue = this.#writeQueue;
      if (!isNew && !(await queue.run(() => this.#bucket.touch(LIVE + id, options)))) return;
      await queue.run(() => this.#bucket.put(DATA + id, text, options));
      if (isNew) await queue.run(() => this.#bucket.put(LIVE + id, "", options));
      data.cookie.storedAs = id;
    });
  }

  async #extend(id: string, data: SessionData): Promise<void> {
    const options = { ...STRICT, ttlMs: this.#ttlOf(data) };
    if (options.ttlMs <= 0) return this.#end(id);
    await this.#writeBoth(id, (key) => this.#bucket.touch(key, options));
  }

  async #writeBoth(id: string, write: (key: string) => Promise<unknown>): Promise<void> {
    await Promise.all([LIVE, DATA].map((prefix) => this.#writeQueue.run(() => write(prefix + id))));
  }

  /** The own region comes first, so that the session ends here even if another region is cut off. */
  #end(id: string, regions: Regions = this.#logoutRegions): Promise<void> {
    return this.#inOrder(id, async () => {
      const hasRegions = (await this.#delete(id, LOCAL)).regions !== undefined;
      if (!hasRegions || regions !== "each") return;
      await this.#delete(id, { ...STRICT, regions }).catch((error: Error) => {
        error.message = `the session has ended in this region. As for the others, ${error.message}`;
        throw error;
      });
    });
  }

  async #delete(id: string, options: Strict): Promise<Read["receipt"]> {
    // A delete wins over what this client has read, also if the clocks of the nodes differ.
    const { receipt } = await this.#writeQueue.run(() => this.#bucket.get(LIVE + id, options));
    const lasting = { ...options, level: this.#logoutLevel };
    await this.#writeBoth(id, (key) => this.#bucket.delete(key, lasting));
    return receipt;
  }

  /** In a bucket with R + W <= N, a logout needs more copies than W, or a read could miss it. */
  get #logoutLevel(): Strict["level"] {
    const numbers = this.#definition.readNumbers;
    if (numbers === undefined) return undefined;
    const unread = numbers.n - Math.max(numbers.r, numbers.rMin);
    if (numbers.w > unread) return undefined;
    return unread > numbers.n / 2 ? "all" : "quorum";
  }

  async #inOrder(id: string, write: () => Promise<void>): Promise<void> {
    const written = this.#writes.get(id)?.then(write) ?? write();
    const ended = written.catch(() => {});
    this.#writes.set(id, ended);
    await ended;
    if (this.#writes.get(id) === ended) this.#writes.delete(id);
    return written;
  }

  async #loadAll(): Promise<Map<string, SessionData>> {
    const found = new Map<string, SessionData>();
    for await (const { key } of this.#bucket.keys({ ...STRICT, prefix: LIVE })) {
      const id = key.slice(LIVE.length);
      const data = await this.#load(id);
      if (data !== null) found.set(id, data);
    }
    return found;
  }

  async #endAll(): Promise<void> {
    const options = { ...STRICT, regions: this.#logoutRegions, level: this.#logoutLevel };
    for (const prefix of [LIVE, DATA]) await this.#bucket.clear({ ...options, prefix });
  }

  /** Not from `cookie.expires`: a touch leaves the stored date as it is, so it may have passed in a live session. */
  #ttlOf({ cookie: { originalMaxAge } }: SessionData): number {
    const ttlMs = Number.isFinite(originalMaxAge) ? Math.ceil(originalMaxAge!) : this.#ttlMs;
    return Math.min(ttlMs, TTL_MS_MAX);
  }
}

function answer<T>(work: Promise<T>, callback: Callback<T> = warnOfError): void {
  work.then((result) => callback(null, result), callback);
}

function warnOfError(error: unknown): void {
  if (error instanceof Error) process.emitWarning(error);
}
