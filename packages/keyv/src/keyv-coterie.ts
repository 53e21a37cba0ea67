/** What the adapter needs of the SDK. It is a shape, so that the stores of `@coterie/client` and `coterie` both fit. */
interface Store {
  bucket(name: string, options: { merge: "lww"; encoding: "utf8" }): Bucket;
}

interface Bucket {
  get(key: string): Promise<{ kind: "value"; value: string } | { kind: "absent" }>;
  put(key: string, value: string, options: { ttlMs?: number }): Promise<unknown>;
  delete(key: string): Promise<unknown>;
  clear(options: { prefix: string }): Promise<unknown>;
  entries(options: { prefix: string }): AsyncIterable<{ key: string; value: string }>;
}

export interface KeyvCoterieOptions {
  /** An `lww` bucket. Its first use creates it. Default: `keyv`. */
  readonly bucket?: string | undefined;
}

/** Calls at the same time for a list of keys. A store refuses thousands as `OVERLOADED`. */
const BATCH_SIZE = 64;

/** A storage adapter for one Keyv: `new Keyv({ store: new KeyvCoterie(store) })`. It never closes the store. */
export class KeyvCoterie {
  /** Keyv 5 offers `iterator()` only if the dialect is one of seven that it knows. It uses it for nothing else. */
  readonly opts = { dialect: "etcd" };
  /** Set by Keyv. */
  namespace: string | undefined = undefined;
  readonly #bucket: Bucket;

  constructor(store: Store, { bucket = "keyv" }: KeyvCoterieOptions = {}) {
    if (typeof store?.bucket !== "function") {
      throw new TypeError("KeyvCoterie needs a store: pass the result of `await connect()`");
    }
    this.#bucket = store.bucket(bucket, { merge: "lww", encoding: "utf8" });
  }

  /** Keyv's own prefix is optional, and with it the namespace `a` would include `a:b`. */
  get #prefix(): string {
    return `${encodeURIComponent(this.namespace ?? "")}/`;
  }

  async get(key: string): Promise<string | undefined> {
    const read = await this.#bucket.get(this.#prefix + key);
    return read.kind === "value" ? read.value : undefined;
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined;
  }

  async set(key: string, value: string, ttlMs?: number): Promise<boolean> {
    if (!ttlMs || ttlMs === Infinity) await this.#bucket.put(this.#prefix + key, value, {});
    else if (ttlMs < 0) await this.delete(key);
    else await this.#bucket.put(this.#prefix + key, value, { ttlMs: Math.ceil(ttlMs) });
    return true;
  }

  /** Returns whether the key had a value. */
  async delete(key: string): Promise<boolean> {
    const existed = await this.has(key);
    // Also if the read has found nothing: another replica may have a value.
    await this.#bucket.delete(this.#prefix + key);
    return existed;
  }

  async getMany(keys: readonly string[]): Promise<(string | undefined)[]> {
    return inBatches(keys, (key) => this.get(key));
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return inBatches(keys, (key) => this.has(key));
  }

  async setMany(
    entries: readonly { key: string; value: string; ttl?: number }[],
  ): Promise<boolean[]> {
    return inBatches(entries, ({ key, value, ttl }) => this.set(key, value, ttl));
  }

  /** Returns whether all keys had a value. */
  async deleteMany(keys: readonly string[]): Promise<boolean> {
    return (await inBatches(keys, (key) => this.delete(key))).every(Boolean);
  }

  /** Deletes the keys of this namespace. */
  async clear(): Promise<void> {
    await this.#bucket.clear({ prefix: this.#prefix });
  }

  async *iterator(): AsyncGenerator<[key: string, value: string], void> {
    const prefix = this.#prefix;
    for await (const { key, value } of this.#bucket.entries({ prefix })) {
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
