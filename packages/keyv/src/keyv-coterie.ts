/** What the adapter needs of the SDK. It is a shape, so that the stores of `@coterie/client` and `coterie` both fit. */
interface Store {
  bucket(name: string, options: { merge: "lww"; encoding: "utf8"; regions: Regions }): Bucket;
  callQueue(bucket: string): Queue;
}

/** A call that is refused as `OVERLOADED` waits in it, until no call of the queue has succeeded for a time limit. */
interface Queue {
  run<T>(call: () => Promise<T>): Promise<T>;
}

type Write = () => Promise<unknown>;

type Regions = KeyvCoterieOptions["regions"];

interface Bucket {
  get(
    key: string,
    options: { regions: Regions },
  ): Promise<{ kind: "value"; value: string } | { kind: "absent" }>;
  put(key: string, value: string, options: { ttlMs?: number }): Promise<unknown>;
  delete(key: string): Promise<unknown>;
  clear(options: { prefix: string }): Promise<unknown>;
  entries(options: { prefix: string }): AsyncIterable<{ key: string; value: string }>;
}

export interface KeyvCoterieOptions {
  /** An `lww` bucket. Its first use creates it. Default: `keyv`. */
  readonly bucket?: string | undefined;
  /** With `each`, a write waits for every region, so that reads find it everywhere. Default: `local`. */
  readonly regions?: "local" | "each" | undefined;
}

/** The longest time to live that a cluster takes: 100 years. People write "never" as the year 9999. */
const TTL_MS_MAX = 3_155_760_000_000;
/** Calls at the same time for a list of keys, so that a long list leaves room for other calls. */
const BATCH_SIZE = 64;
const SHARED =
  "one KeyvCoterie cannot keep the namespaces of several Keyv apart: give each Keyv a new KeyvCoterie(store)";

/** A storage adapter for one Keyv: `new Keyv({ store: new KeyvCoterie(store) })`. It never closes the store. */
export class KeyvCoterie {
  /** Keyv 5 offers `iterator()` only if the dialect is one of seven that it knows. It uses it for nothing else. */
  readonly opts = { dialect: "etcd" };
  readonly #bucket: Bucket;
  /** Each read or list of reads gets its own queue, so that reads do not pile up during a long overload. */
  readonly #newQueue: () => Queue;
  /** All writes share a queue, so that a burst of any size is stored. */
  readonly #writeQueue: Queue;
  /** For each key with running writes: their number, and the one that came last. */
  readonly #writes = new Map<string, { count: number; last: Write }>();
  /** The last running delete of each key. A delete reads first, so later calls wait for it. It never rejects. */
  readonly #deletes = new Map<string, Promise<unknown>>();
  /** Empty unless several Keyv with different namespaces share this adapter. */
  readonly #namespaces = new Set<string | undefined>();
  /** Where these namespaces had their values when a further Keyv came. They stay there. */
  readonly #earlierPrefixes = new Map<string | undefined, string>();
  #namespace: string | undefined;
  #keyvCount = 0;
  #isUsed = false;
  #isKeyv6 = false;

  constructor(store: Store, { bucket = "keyv", regions, ...unknown }: KeyvCoterieOptions = {}) {
    if (typeof store?.bucket !== "function") {
      throw new TypeError("KeyvCoterie needs a store: pass the result of `await connect()`");
    }
    for (const [name, value] of Object.entries(unknown)) {
      if (value === undefined) continue;
      throw new TypeError(
        `KeyvCoterie has no option "${name}". Its options are bucket and regions. Pass ttl and namespace to Keyv`,
      );
    }
    this.#bucket = store.bucket(bucket, { merge: "lww", encoding: "utf8", regions });
    this.#newQueue = () => store.callQueue(bucket);
    this.#writeQueue = this.#newQueue();
  }

  /** Each Keyv calls this once, which tells a second Keyv from a renamed one. The adapter emits no events. */
  on(_event: string, _listener: unknown): this {
    this.#keyvCount++;
    return this;
  }

  /** Only Keyv 6 asks for this. It expects another result of `deleteMany` than Keyv 5. */
  get capabilities(): { expires: false } {
    this.#isKeyv6 = true;
    return { expires: false };
  }

  /** Set by Keyv. */
  get namespace(): string | undefined {
    return this.#namespace;
  }

  set namespace(namespace: string | undefined) {
    if (this.#keyvCount > 1 && namespace !== this.#namespace) {
      process.emitWarning(SHARED);
      for (const each of this.#namespaces.add(this.#namespace)) {
        if (this.#isUsed && !this.#earlierPrefixes.has(each))
          this.#earlierPrefixes.set(each, this.#prefix);
      }
      this.#namespaces.add(namespace);
    }
    this.#namespace = namespace;
  }

  /** Keyv's own prefix is optional, and with it the namespace `a` would include `a:b`. */
  get #prefix(): string {
    return `${encodeURIComponent(this.#namespace ?? "")}/`;
  }

  /** In a shared adapter, only Keyv's own prefix tells which Keyv is calling. A call without it is refused. */
  #storedKey(key: string): string {
    const caller = [...this.#namespaces].find((each) => key.startsWith(`${each}:`));
    if (caller === undefined && this.#namespaces.size > 0) throw new Error(SHARED);
    this.#isUsed = true;
    return (this.#earlierPrefixes.get(caller) ?? this.#prefix) + key;
  }

  async get(key: string): Promise<string | undefined> {
    return this.#read(key, this.#newQueue());
  }

  async #read(key: string, queue: Queue): Promise<string | undefined> {
    const stored = this.#storedKey(key);
    await this.#deletes.get(stored);
    const read = await queue.run(() => this.#bucket.get(stored, { regions: "local" }));
    return read.kind === "value" ? read.value : undefined;
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined;
  }

  async set(key: string, value: string, ttlMs?: number): Promise<boolean> {
    const stored = this.#storedKey(key);
    await this.#deletes.get(stored);
    await this.#write(stored, () => {
      if (!ttlMs || ttlMs === Infinity) return this.#bucket.put(stored, value, {});
      if (ttlMs < 0) return this.#bucket.delete(stored);
      return this.#bucket.put(stored, value, { ttlMs: Math.min(Math.ceil(ttlMs), TTL_MS_MAX) });
    });
    return true;
  }

  /** A write that has waited for room must not undo a later one. So each attempt sends the last write of the key. */
  async #write(stored: string, write: Write): Promise<void> {
    const running = this.#writes.get(stored) ?? { count: 0, last: write };
    this.#writes.set(stored, running);
    running.last = write;
    running.count++;
    try {
      await this.#writeQueue.run(() => running.last());
    } finally {
      if (--running.count === 0) this.#writes.delete(stored);
    }
  }

  /** Returns whether the key had a value. */
  async delete(key: string): Promise<boolean> {
    const stored = this.#storedKey(key);
    const deleted = this.#read(key, this.#writeQueue).then(async (value) => {
      // Also if the read has found nothing: another replica may have a value.
      await this.#write(stored, () => this.#bucket.delete(stored));
      return value !== undefined;
    });
    const ended = deleted.catch(() => {});
    this.#deletes.set(stored, ended);
    await ended;
    if (this.#deletes.get(stored) === ended) this.#deletes.delete(stored);
    return deleted;
  }

  async getMany(keys: readonly string[]): Promise<(string | undefined)[]> {
    const queue = this.#newQueue();
    return inBatches(keys, (key) => this.#read(key, queue));
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return (await this.getMany(keys)).map((value) => value !== undefined);
  }

  async setMany(
    entries: readonly { key: string; value: string; ttl?: number }[],
  ): Promise<boolean[]> {
    return inBatches(entries, ({ key, value, ttl }) => this.set(key, value, ttl));
  }

  /** Returns whether all keys had a value, or to Keyv 6 whether each had one. */
  async deleteMany<Result extends boolean | boolean[] = boolean>(
    keys: readonly string[],
  ): Promise<Result> {
    const existed = await inBatches(keys, (key) => this.delete(key));
    return (this.#isKeyv6 ? existed : existed.every(Boolean)) as Result;
  }

  /** Deletes the keys of this namespace. */
  async clear(): Promise<void> {
    await this.#bucket.clear({ prefix: this.#storedKey("") });
  }

  /** Keyv 5 fetches this once, when it is made. So the function knows which Keyv calls it. */
  get iterator(): () => AsyncGenerator<[key: string, value: string], void> {
    const keyv = this.#keyvCount;
    return () => this.#entries(keyv);
  }

  async *#entries(keyv: number): AsyncGenerator<[key: string, value: string], void> {
    const isLastKeyv = keyv === this.#keyvCount && !this.#isKeyv6;
    if (this.#namespaces.size > 0 && !isLastKeyv) throw new Error(SHARED);
    const prefix = this.#prefix;
    const own = this.#namespaces.size > 0 ? `${this.#namespace}:` : "";
    for await (const { key, value } of this.#bucket.entries({ prefix: prefix + own })) {
      yield [key.slice(prefix.length), value];
    }
  }
}

async function inBatches<T, R>(items: readonly T[], call: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += BATCH_SIZE) {
    results.push(...(await Promise.all(items.slice(start, start + BATCH_SIZE).map(call))));
  }
  return results;
}
