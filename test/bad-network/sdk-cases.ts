// One case for each call of the SDK, by the class that defines it.
import assert from "node:assert/strict";
import {
  type BucketIndex,
  CoterieError,
  connect,
  counter,
  flag,
  map,
  type RawEntry,
  register,
  type Store,
  set,
} from "@coterie/client";
import {
  type Attempt,
  type Case,
  collect,
  filled,
  indexed,
  KEYS,
  keysOf,
  type Trial,
  valueIn,
} from "./trial.ts";

/** These exports send nothing. */
export const WITHOUT_NETWORK: readonly string[] = [
  ...["contextFromText", "contextToText", "sortable", "CoterieError", "ManyError"],
  ...["counter", "flag", "map", "record", "register", "set"],
];

/** Every case makes these calls. */
export const IN_EVERY_CASE: readonly string[] = ["connect", "Store.ready", "Store.close"];

const PASSING = ["UNAVAILABLE", "IN_DOUBT", "OVERLOADED"];
const HOUR_MS = 3_600_000;

/** Connects through the bad network, and makes the call. Every third trial does without discovery. */
function sdk<T>({ name, way }: Trial, call: (store: Store) => Promise<T>): Attempt<T> {
  const discover = (Number(name.split("-").at(-1)) + way.seed) % 3 !== 0;
  const { address, timeoutMs } = way;
  return async () => {
    try {
      await using store = await connect(address, {
        discover,
        timeoutMs,
        connectTimeoutMs: timeoutMs,
      });
      return { type: "done", value: await call(store) };
    } catch (error) {
      if (!(error instanceof CoterieError && PASSING.includes(error.code))) throw error;
      return { type: error.inDoubt ? "inDoubt" : "failed", message: error.message };
    }
  };
}

const own = (store: Store, { name }: Trial) =>
  store.bucket(name, { merge: "lww", encoding: "utf8" });
const lww = (store: Store) => store.bucket("lww", { merge: "lww", encoding: "utf8" });
const siblings = (store: Store) => store.bucket("siblings", { encoding: "utf8" });
const exact = (store: Store) => store.bucket("exact", { mode: "linearizable", encoding: "utf8" });
const counters = (store: Store) => store.bucket("types", { type: counter() });
const sets = (store: Store) => store.bucket("types", { type: set<string>() });
const flags = (store: Store) => store.bucket("types", { type: flag() });
const registers = (store: Store) => store.bucket("types", { type: register<string>() });
const maps = (store: Store) => store.bucket("types", { type: map({ likes: counter() }) });
const raw = (store: Store) => store.rawBucket("siblings");

/** A case for a call that changes the key of its trial. `prepare` gives the key its first value. */
function onKey<Bucket extends { readonly name: string }>(
  open: (store: Store) => Bucket,
  call: (bucket: Bucket, key: string, value: string) => Promise<unknown>,
  after: (value: string) => unknown,
  prepare?: (bucket: Bucket, key: string) => Promise<unknown>,
): Case {
  return async (trial) => {
    const { judge, name: key } = trial;
    const value = trial.largeValue("new");
    await prepare?.(open(judge), key);
    const stored = judge.rawBucket(open(judge).name);
    const look = async (): Promise<unknown> => {
      const read = await stored.get(key, stored.isLinearizable ? {} : trial.everywhere);
      const texts = read.siblings.map(({ bytes }) => Buffer.from(bytes).toString());
      const values = stored.hasDataTypes ? texts.map((text) => JSON.parse(text)) : texts;
      return values.length > 1 ? { siblings: values } : values[0];
    };
    await trial.changes(
      sdk(trial, (store) => call(open(store), key, value)),
      look,
      after(value),
    );
  };
}

const same = (value: string) => value;
const absent = () => undefined;
const appended = (value: string) => `old${value}`;
const old = (bucket: { put(key: string, value: string): Promise<unknown> }, key: string) =>
  bucket.put(key, "old");
const oldSibling = (bucket: ReturnType<typeof siblings>, key: string) =>
  bucket.put(key, "old", "unseen");

function touches(open: (store: Store) => Pick<ReturnType<typeof lww>, "touch">): Case {
  return async (trial) => {
    const { judge, name: key } = trial;
    await lww(judge).put(key, "old", { ttlMs: HOUR_MS });
    const isExtended = async (): Promise<boolean> => {
      const read = await lww(judge).get(key, trial.everywhere);
      return read.kind === "value" && read.expiresAtMs! > Date.now() + 2 * HOUR_MS;
    };
    const touch = sdk(trial, (store) => open(store).touch(key, { ttlMs: 3 * HOUR_MS }));
    await trial.changes(touch, isExtended, true);
  };
}

/** A case for a call that reads `KEYS` from a bucket, or from a group of it. */
function onFilled(
  read: (bucket: ReturnType<typeof own>) => Promise<readonly (readonly [string, unknown])[]>,
  group?: string,
): Case {
  return async (trial) => {
    await filled(trial, group);
    const call = async (store: Store) =>
      (await read(group ? own(store, trial).group(group) : own(store, trial))).toSorted();
    await trial.reads(
      sdk(trial, call),
      KEYS.map((key) => [key, trial.value(key)] as const),
    );
  };
}

/** Returns the first state after a change that `isNew` accepts. The change is made when the first state has come. */
async function afterChange<T>(
  states: AsyncIterable<T>,
  change: () => Promise<unknown>,
  isNew: (state: T) => boolean,
): Promise<T> {
  let changed: Promise<unknown> | undefined;
  for await (const state of states) {
    if (changed !== undefined && isNew(state)) return state;
    changed ??= change();
    await changed;
  }
  assert.fail("the loop has ended by itself");
}

const hasFeed = async (trial: Trial): Promise<boolean> =>
  own(trial.judge, trial)
    .feedCursor()
    .then(
      () => true,
      (error: CoterieError) => (error.code === "INVALID" ? false : Promise.reject(error)),
    );

/** The bucket of the trial, as a majority of the owners knows it. */
async function infoOf({ judge, name }: Trial) {
  return (await judge.buckets()).find((bucket) => bucket.name === name);
}

/** Whether the judge can take the lock at once. */
async function isFree({ judge, name }: Trial): Promise<boolean> {
  try {
    await (await judge.lock(name, { waitMs: 0 })).release();
    return true;
  } catch (error) {
    if (error instanceof CoterieError && error.code === "LOCKED") return false;
    throw error;
  }
}

/** Holds a lock while the judge tries to take it. Returns whether that has failed, or the holder was told in time. */
const locks: Case = (trial) =>
  trial.reads(
    sdk(trial, async (store) => {
      const lock = await store.lock(trial.name, { ttlMs: 2 * trial.way.timeoutMs });
      const holder = await trial.judge.rawBucket("locks").get(trial.name);
      await lock.release();
      if (!trial.way.isLossy) assert(await isFree(trial));
      return holder.siblings.length;
    }),
    1,
  );

const leases: Case = (trial) =>
  trial.completes(
    sdk(trial, async (store) => {
      const lease = store.lease(trial.name);
      const { token } = await lease.take({ ttlMs: 2 * trial.way.timeoutMs });
      await lease.renew(token);
      assert.equal((await lease.holder())?.token, token);
      await lease.release(token);
    }),
    () => trial.judge.lease(trial.name).holder(),
    undefined,
  );

const leads: Case = (trial) =>
  trial.reads(
    sdk(trial, async (store) => {
      const lead = await store.election(trial.name, { ttlMs: HOUR_MS }).campaign("far");
      const leader = await trial.judge.election(trial.name).leader();
      await lead.resign();
      if (!trial.way.isLossy)
        assert.equal(await trial.judge.election(trial.name).leader(), undefined);
      return leader?.about;
    }),
    "far",
  );

export const SDK_CASES: Readonly<Record<string, Case>> = {
  "Store.buckets": async (trial) => {
    const names = async (store: Store) => (await store.buckets()).map(({ name }) => name);
    await trial.reads(
      sdk(trial, async (store) => (await names(store)).includes("lww")),
      true,
    );
  },
  "Store.bucketInfo": async (trial) => {
    const isAbsent = async (store: Store) => (await store.bucketInfo(trial.name)) === undefined;
    await trial.reads(sdk(trial, isAbsent), true);
  },
  "Store.alterBucket": async (trial) => {
    await filled(trial);
    const alter = sdk(trial, (store) => store.alterBucket(trial.name, { ttlMs: HOUR_MS }));
    await trial.changes(alter, async () => (await infoOf(trial))?.ttlMs, HOUR_MS);
  },
  "Store.dropBucket": async (trial) => {
    await filled(trial);
    const drop = sdk(trial, (store) => store.dropBucket(trial.name));
    await trial.changes(drop, async () => (await infoOf(trial))?.name, undefined);
  },
  "Store.lock": locks,
  "Lock.release": locks,
  "Lease.take": leases,
  "Lease.renew": leases,
  "Lease.release": leases,
  "Lease.holder": leases,
  "Election.campaign": leads,
  "Leadership.resign": leads,
  "Election.leader": async (trial) => {
    await using _ = await trial.judge.election(trial.name, { ttlMs: HOUR_MS }).campaign("near");
    const ask = async (store: Store) => (await store.election(trial.name).leader())?.about;
    await trial.reads(sdk(trial, ask), "near");
  },
  "Election.follow": async (trial) => {
    const campaign = () => trial.judge.election(trial.name, { ttlMs: HOUR_MS }).campaign("near");
    const follow = async (store: Store) =>
      (await afterChange(store.election(trial.name).follow(), campaign, Boolean))?.about;
    await trial.reads(sdk(trial, follow), "near");
  },

  "ReadableBucket.get": async (trial) => {
    const { judge, name: key } = trial;
    const value = trial.largeValue("old");
    await Promise.all([lww(judge).put(key, value), exact(judge).put(key, value)]);
    for (const open of [lww, exact])
      await trial.reads(
        sdk(trial, async (store) => valueIn(await open(store).get(key))),
        value,
      );
  },
  "ReadableBucket.watch": async (trial) => {
    const { judge, name: key } = trial;
    for (const open of [lww, exact]) {
      const change = () => open(judge).put(key, trial.value("new"));
      const watch = async (store: Store) => {
        const states: AsyncIterable<{ kind: string }> = open(store).watch(key);
        return valueIn(await afterChange(states, change, ({ kind }) => kind === "value"));
      };
      await trial.reads(sdk(trial, watch), trial.value("new"));
    }
  },
  "ReadableBucket.keys": async (trial) => {
    await filled(trial);
    await trial.reads(
      sdk(trial, (store) => keysOf(own(store, trial))),
      [...KEYS],
    );
    const prefix = `${trial.name}/`;
    await Promise.all(KEYS.map((key) => exact(trial.judge).put(prefix + key, "old")));
    const list = (store: Store) => keysOf({ keys: () => exact(store).keys({ prefix }) });
    await trial.reads(
      sdk(trial, list),
      KEYS.map((key) => prefix + key),
    );
  },
  "ReadableBucket.count": async (trial) => {
    await filled(trial);
    await trial.reads(
      sdk(trial, (store) => own(store, trial).count()),
      KEYS.length,
    );
  },
  "ReadableBucket.size": async (trial) => {
    const size = await (await filled(trial)).size();
    await trial.reads(
      sdk(trial, (store) => own(store, trial).size()),
      { ...size, keys: KEYS.length },
    );
  },
  "ReadableBucket.groups": async (trial) => {
    await filled(trial, "group");
    const list = async (store: Store) =>
      (await collect(own(store, trial).groups())).map(({ group }) => group);
    await trial.reads(sdk(trial, list), ["group"]);
  },
  "ReadableBucket.getMany": onFilled(async (bucket) =>
    [...(await bucket.getMany(KEYS))].map(([key, read]) => [key, valueIn(read)]),
  ),
  "ReadableBucket.entries": onFilled(async (bucket) =>
    (await collect(bucket.entries())).map(({ key, value }) => [key, value]),
  ),
  "ReadableBucket.range": onFilled(async (bucket) => {
    const entries: [string, string][] = [];
    let cursor: string | undefined;
    do {
      const page = await bucket.range({ cursor, limit: 5 });
      for (const { key, value } of page.entries) entries.push([key, value]);
      cursor = page.next;
    } while (cursor !== undefined);
    return entries;
  }, "group"),
  "ReadableBucket.watchRange": async (trial) => {
    const change = () => lww(trial.judge).group(trial.name).put("key", trial.value("new"));
    const watch = async (store: Store) => {
      const pages = lww(store).group(trial.name).watchRange();
      return (await afterChange(pages, change, ({ entries }) => entries.length > 0)).entries[0]
        ?.value;
    };
    await trial.reads(sdk(trial, watch), trial.value("new"));
  },
  "ReadableBucket.clear": async (trial) => {
    const bucket = await filled(trial);
    await filled(trial, "group");
    await trial.completes(
      sdk(trial, (store) => own(store, trial).clear()),
      () => keysOf(bucket),
      [],
    );
  },
  "ReadableBucket.enableFeed": async (trial) => {
    await filled(trial);
    const enable = sdk(trial, (store) => own(store, trial).enableFeed());
    await trial.changes(enable, () => hasFeed(trial), true);
  },
  "ReadableBucket.disableFeed": async (trial) => {
    await (await filled(trial)).enableFeed();
    const disable = sdk(trial, (store) => own(store, trial).disableFeed());
    await trial.changes(disable, () => hasFeed(trial), false);
  },
  "ReadableBucket.feedCursor": followsFeed,
  "ReadableBucket.feed": followsFeed,
  "ReadableBucket.consume": async (trial) => {
    await (await filled(trial)).enableFeed();
    const consume = async (store: Store): Promise<string[]> => {
      const keys = new Set<string>();
      const finished = new AbortController();
      const onRetry = (error: unknown): void => {
        // The case only reads the bucket, whatever has become of the consumer's lock and cursor.
        throw new CoterieError("UNAVAILABLE", String(error));
      };
      await own(store, trial).consume(
        "case",
        ({ key }) => keys.add(key).size === KEYS.length && finished.abort(),
        { signal: finished.signal, ttlMs: HOUR_MS, onRetry },
      );
      return [...keys].sort();
    };
    await trial.reads(sdk(trial, consume), [...KEYS]);
  },
  "BucketIndex.range": onIndex(async (index) => (await index.range({ from: 0 })).entries),
  "BucketIndex.entries": onIndex((index) => collect(index.entries({ from: 0 }))),
  "BucketIndex.count": async (trial) => {
    await indexed(trial);
    const count = (store: Store) => store.rawBucket(trial.name).index("byRank").count({ from: 0 });
    await trial.reads(sdk(trial, count), KEYS.length);
  },
  "BucketIndex.ready": onIndex((index) => index.ready().then(() => collect(index.entries()))),

  "SiblingBucket.put": onKey(
    siblings,
    (bucket, key, value) => bucket.put(key, value, "unseen"),
    same,
  ),
  "SiblingBucket.update": onKey(
    siblings,
    (bucket, key, value) => bucket.update(key, (read) => `${valueIn(read)}${value}`),
    appended,
    oldSibling,
  ),
  "SiblingBucket.delete": onKey(
    siblings,
    async (bucket, key) => bucket.delete(key, await bucket.get(key)),
    absent,
    oldSibling,
  ),
  "SiblingBucket.putMany": async (trial) => {
    const open = (store: Store) => siblings(store).group(trial.name);
    const entries = KEYS.map((key) => ({ key, value: trial.value(key), basis: "unseen" as const }));
    const put = sdk(trial, (store) => open(store).putMany(entries));
    await trial.completes(put, () => keysOf(open(trial.judge)), [...KEYS]);
  },
  "SiblingBucket.deleteMany": async (trial) => {
    const open = (store: Store) => siblings(store).group(trial.name);
    const near = open(trial.judge);
    const entries = await Promise.all(
      KEYS.map(async (key) => ({ key, context: (await oldSibling(near, key)).context })),
    );
    await trial.completes(
      sdk(trial, (store) => open(store).deleteMany(entries)),
      () => keysOf(near),
      [],
    );
  },

  "MergedBucket.put": onKey(lww, (bucket, key, value) => bucket.put(key, value), same),
  "MergedBucket.update": onKey(
    lww,
    (bucket, key, value) => bucket.update(key, (was) => was + value),
    appended,
    old,
  ),
  "MergedBucket.delete": onKey(lww, (bucket, key) => bucket.delete(key), absent, old),
  "MergedBucket.touch": touches(lww),
  "MergedBucket.putMany": async (trial) => {
    const entries = KEYS.map((key) => ({ key, value: trial.value(key) }));
    const put = sdk(trial, (store) => own(store, trial).putMany(entries));
    await trial.completes(put, () => keysOf(own(trial.judge, trial)), [...KEYS]);
  },
  "MergedBucket.deleteMany": async (trial) => {
    const bucket = await filled(trial);
    const remove = sdk(trial, (store) => own(store, trial).deleteMany(KEYS));
    await trial.completes(remove, () => keysOf(bucket), []);
  },

  "LinearizableBucket.atomic": onKey(
    exact,
    (bucket, key, value) => bucket.atomic().put(`${key}/first`, "new").put(key, value).commit(),
    same,
  ),
  "LinearizableBucket.transact": onKey(
    exact,
    (bucket, key, value) =>
      bucket.transact(async (tx) => {
        tx.put(key, (await tx.get(key)) + value);
        tx.put(`${key}/other`, "new");
      }),
    appended,
    old,
  ),
  "RawBucket.atomic": onKey(
    (store) => store.rawBucket("exact"),
    (bucket, key) => bucket.atomic().delete(key).delete(`${key}/other`).commit(),
    absent,
    (bucket, key) => bucket.put(key, { bytes: Buffer.from("old"), encoding: "utf8" }, "unseen"),
  ),
  "LinearizableBucket.put": onKey(
    exact,
    (bucket, key, value) => bucket.put(key, value, { ifVersion: 0 }),
    same,
  ),
  "LinearizableBucket.putMany": onKey(
    exact,
    (bucket, key, value) => bucket.putMany([{ key, value, ifVersion: 0 }]),
    same,
  ),
  "LinearizableBucket.deleteMany": onKey(
    exact,
    (bucket, key) => bucket.deleteMany([key]),
    absent,
    old,
  ),
  "LinearizableBucket.update": onKey(
    exact,
    (bucket, key, value) => bucket.update(key, (was) => was + value),
    appended,
    old,
  ),
  "LinearizableBucket.delete": onKey(exact, (bucket, key) => bucket.delete(key), absent, old),

  "RawBucket.put": onKey(
    raw,
    (bucket, key, value) =>
      bucket.put(key, { bytes: Buffer.from(value), encoding: "utf8" }, "unseen"),
    same,
  ),
  "RawBucket.delete": onKey(
    raw,
    async (bucket, key) => bucket.delete(key, await bucket.get(key)),
    absent,
    (bucket, key) => bucket.put(key, { bytes: Buffer.from("old"), encoding: "utf8" }, "unseen"),
  ),
  "RawBucket.touch": touches((store) => store.rawBucket("lww")),

  "TypedBucket.update": onKey(
    maps,
    (bucket, key) => bucket.update(key, ({ likes }) => likes.increment(2)),
    () => ({ likes: 2 }),
  ),
  "TypedBucket.updateAndGet": onKey(
    sets,
    (bucket, key) => bucket.updateAndGet(key, (items) => items.add("new")),
    () => ["new"],
  ),
  "TypedBucket.delete": onKey(
    sets,
    (bucket, key) => bucket.delete(key),
    absent,
    (bucket, key) => bucket.add(key, "old"),
  ),
  "TypedBucket.deleteMany": async (trial) => {
    const open = (store: Store) => sets(store).group(trial.name);
    const near = open(trial.judge);
    await Promise.all(KEYS.map((key) => near.add(key, "old")));
    await trial.completes(
      sdk(trial, (store) => open(store).deleteMany(KEYS)),
      () => keysOf(near),
      [],
    );
  },
  "CounterBucket.increment": onKey(
    counters,
    (bucket, key) => bucket.increment(key, 2),
    () => 3,
    (bucket, key) => bucket.increment(key),
  ),
  "SetBucket.add": onKey(
    sets,
    (bucket, key) => bucket.add(key, "new"),
    () => ["new"],
  ),
  "SetBucket.remove": onKey(
    sets,
    (bucket, key) => bucket.remove(key, "old"),
    absent,
    (bucket, key) => bucket.add(key, "old"),
  ),
  "RegisterBucket.set": onKey(
    registers,
    (bucket, key) => bucket.set(key, "new"),
    () => "new",
  ),
  "FlagBucket.enable": onKey(
    flags,
    (bucket, key) => bucket.enable(key),
    () => true,
  ),
  "FlagBucket.disable": onKey(
    flags,
    (bucket, key) => bucket.disable(key),
    absent,
    (bucket, key) => bucket.enable(key),
  ),
};

/** A query that finds all keys. */
function onIndex(query: (index: BucketIndex<RawEntry>) => Promise<RawEntry[]>): Case {
  return async (trial) => {
    await indexed(trial);
    const keys = async (store: Store) =>
      (await query(store.rawBucket(trial.name).index("byRank"))).map(({ key }) => key);
    await trial.reads(sdk(trial, keys), KEYS.toReversed());
  };
}

/** Takes a cursor, and reads the keys that the judge writes afterwards. */
async function followsFeed(trial: Trial): Promise<void> {
  const near = own(trial.judge, trial);
  await near.enableFeed();
  const follow = async (store: Store): Promise<string[]> => {
    const cursor = await own(store, trial).feedCursor();
    await filled(trial);
    const keys = new Set<string>();
    for await (const { entries } of own(store, trial).feed({ cursor })) {
      for (const { key } of entries) keys.add(key);
      if (keys.size >= KEYS.length) break;
    }
    return [...keys].sort();
  };
  await trial.reads(sdk(trial, follow), [...KEYS]);
}
