// Small programs that together make every call of the SDK.
import { counter, flag, map, register, type Store, set } from "@coterie/client/core";
import type { World } from "../../src/world/world.ts";
import type { Stopwatch } from "./stopwatch.ts";

interface Site extends Pick<Stopwatch, "time" | "timed" | "failed"> {
  readonly world: World;
  readonly store: Store;
  /** Another process, which makes the changes that `store` waits for. */
  readonly other: Store;
  /** Starts a further process. */
  readonly connect: () => Store;
}

/** Rounds begin at a steady rate, however long the earlier ones take. Each has a new key. */
type Round = (key: string) => Promise<unknown>;
/** Prepares the cluster while all nodes are healthy. */
type Program = (site: Site) => Round | Promise<Round>;

const HOUR = { ttlMs: 3_600_000 };
const BYTES = { bytes: Uint8Array.of(49), encoding: "json" } as const;
/** A watch rests this long before the change, so that the fault finds some of them waiting at the bad node. */
const REST_MS = 600;

const lww = (store: Store, name = "lww") => store.bucket<number>(name, { merge: "lww" });
const exact = (store: Store, name = "exact") =>
  store.bucket<number>(name, { mode: "linearizable" });
const pair = (key: string) => [`${key}a`, `${key}b`];

async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}

/** Times the first state of a watch, and the time from the acknowledgement of a change until the next state. */
async function watch<T>(
  { time, world }: Site,
  call: string,
  states: AsyncGenerator<unknown, void>,
  change: () => Promise<T>,
): Promise<T> {
  await time(call, states.next());
  const next = states.next();
  next.catch(() => {});
  await world.sleep(REST_MS);
  const changed = await change();
  await time(`${call} wakes`, next);
  await states.return();
  return changed;
}

const watches =
  (open: typeof lww | typeof exact): Program =>
  (site) =>
  (key) => {
    const [here, there] = [open(site.store), open(site.other)];
    return Promise.all([
      watch<unknown>(site, "ReadableBucket.watch", here.watch(key), () => there.put(key, 1)),
      watch<unknown>(site, "ReadableBucket.watchRange", here.group(key).watchRange(), () =>
        there.group(key).put("k", 1),
      ),
    ]);
  };

const listings =
  (open: typeof lww | typeof exact): Program =>
  async ({ store, time }) => {
    const bucket = open(store, `listed-${open.name}`);
    for (const key of "abcd") await bucket.put(key, 1);
    return async () => {
      await time("ReadableBucket.keys", drain(bucket.keys()));
      await time("ReadableBucket.entries", drain(bucket.entries()));
      await time("ReadableBucket.groups", drain(bucket.groups()));
      await time("ReadableBucket.count", bucket.count());
      await time("ReadableBucket.size", bucket.size());
    };
  };

/** One loop follows a bucket throughout. A round times from the acknowledgement of a put until its key arrives. */
const follows =
  (
    method: string,
    loop: (
      bucket: ReturnType<typeof lww>,
      arrive: (entry: { key: unknown }) => void,
    ) => Promise<void>,
  ): Program =>
  async ({ store, other, world, time, failed }) => {
    const waiting = new Map<unknown, () => void>();
    await lww(store, method).enableFeed();
    loop(lww(store, method), ({ key }) => waiting.get(key)?.()).catch(failed);
    await world.sleep(REST_MS);
    return async (key) => {
      const arrived = new Promise<void>((resolve) => waiting.set(key, resolve));
      await lww(other, method).put(key, 1);
      await time(`ReadableBucket.${method} wakes`, arrived);
    };
  };

export const PROGRAMS: Readonly<Record<string, Program>> = {
  lww:
    ({ store, timed }) =>
    async (key) => {
      const bucket = timed(lww(store));
      await bucket.put(key, 1);
      await bucket.get(key);
      await bucket.update(key, () => 2);
      await bucket.delete(key);
    },
  siblings:
    ({ store, timed }) =>
    async (key) => {
      const bucket = timed(store.bucket<number>("siblings"));
      await bucket.put(key, 1, "unseen");
      await bucket.update(key, () => 2);
      await bucket.delete(key, await bucket.get(key));
    },
  many:
    ({ store, timed }) =>
    async (name) => {
      const [merged, siblings] = [timed(lww(store)), timed(store.bucket<number>("siblings"))];
      const keys = pair(name);
      await merged.putMany(keys.map((key) => ({ key, value: 1 })));
      await merged.deleteMany(keys);
      await siblings.putMany(keys.map((key) => ({ key, value: 1, basis: "unseen" as const })));
      const reads = await siblings.getMany(keys);
      await siblings.deleteMany([...reads].map(([key, { context }]) => ({ key, context })));
    },
  raw:
    ({ store, timed, time }) =>
    async (key) => {
      const bucket = timed(store.rawBucket("story"));
      await bucket.put(key, BYTES, "unseen");
      await bucket.delete(key, await bucket.get(key));
      await timed(exact(store)).put(key, 1, { ifVersion: 0 });
      await timed(store.rawBucket("exact")).increment(key);
      await time("RawBucket.atomic", store.rawBucket("exact").atomic().delete(key).commit());
    },
  expiry:
    ({ store, timed, world }) =>
    async (key) => {
      const bucket = timed(lww(store));
      await bucket.put(key, 1, HOUR);
      await timed(store.rawBucket("lww")).touch(key, HOUR);
      await bucket.touch(key, { ttlMs: 1_000 });
      await timed(exact(store)).put(key, 1, { ttlMs: 1_000 });
      await world.sleep(1_100);
      await Promise.all([bucket.get(key), timed(exact(store)).get(key)]);
    },
  bookmarks:
    ({ store, other, timed }) =>
    async (key) => {
      const written = other.bookmark();
      await timed(lww(other).group(key)).put("k", 1, { bookmark: written });
      const [group, bookmark] = [timed(lww(store).group(key)), store.bookmark(`${written}`)];
      await Promise.all([group.get("k", { bookmark }), group.range({ bookmark })]);
    },
  groups:
    ({ store, timed }) =>
    async (key) => {
      const group = timed(lww(store).group(key));
      await group.put("k", 1);
      await group.range();
      await group.clear();
    },
  counters:
    ({ store, timed }) =>
    (key) =>
      timed(store.bucket("types", { type: counter() })).increment(key),
  sets:
    ({ store, timed }) =>
    async (key) => {
      const sets = timed(store.bucket("types", { type: set<string>() }));
      await sets.add(key, "a");
      await sets.updateAndGet(key, (items) => items.add("b"));
      await sets.remove(key, "a");
      await sets.delete(key);
    },
  types:
    ({ store, timed }) =>
    async (key) => {
      const flags = timed(store.bucket("types", { type: flag() }));
      const maps = timed(store.bucket("types", { type: map({ seen: flag() }) }));
      await flags.enable(key);
      await flags.disable(key);
      await timed(store.bucket("types", { type: register<number>() })).set(`${key}r`, 1);
      await maps.update(`${key}m`, ({ seen }) => seen.enable());
      await maps.deleteMany([`${key}m`]);
    },
  linearizable:
    ({ store, timed }) =>
    async (key) => {
      const group = timed(exact(store).group(key));
      await group.put("k", 1);
      await group.get("k");
      await group.increment("n");
      await group.update("k", () => 2);
      await group.range();
      await group.delete("k");
      await group.putMany([{ key: "l", value: 1 }]);
      await group.deleteMany(["l"]);
    },
  transactions:
    ({ store, timed, time }) =>
    async (key) => {
      await time(
        "LinearizableBucket.atomic",
        exact(store).atomic().put(`${key}a`, 1).put(`${key}b`, 1).commit(),
      );
      await timed(exact(store)).transact(async (tx) => {
        for (const each of pair(key)) tx.put(each, (await tx.get(each))! + 1);
      });
    },
  locks:
    ({ store, other, timed, time, world, failed }) =>
    async (key) => {
      const lock = await timed(store).lock(key);
      const next = other.lock(key);
      next.catch(failed);
      await world.sleep(REST_MS);
      await time("Lock.release", lock.release());
      const passed = await time("Store.lock wakes", next);
      await time("Lock.release", passed.release());
    },
  leases:
    ({ store, timed }) =>
    async (key) => {
      const lease = timed(store.lease(key));
      const { token } = await lease.take();
      await lease.renew(token);
      await lease.holder();
      await lease.release(token);
    },
  elections: (site) => async (key) => {
    const election = site.timed(site.store.election(key));
    const leaders = site.other.election(key).follow();
    const lead = await watch(site, "Election.follow", leaders, () => election.campaign("app"));
    await election.leader();
    await site.time("Leadership.resign", lead.resign());
  },
  watches: watches(lww),
  "linearizable-watches": watches(exact),
  listings: listings(lww),
  "linearizable-listings": listings(exact),
  indexes: async ({ store, timed, time }) => {
    const bucket = store.bucket<{ n: number }>("indexed", {
      merge: "lww",
      indexes: { byN: ["n"] },
    });
    for (const n of [1, 2, 3]) await bucket.put(`k${n}`, { n });
    const index = timed(bucket.index("byN"));
    await index.ready();
    return () =>
      Promise.all([
        index.ready(),
        index.range({ limit: 2 }),
        index.count(),
        time("BucketIndex.entries", drain(index.entries())),
      ]);
  },
  feeds: follows("feed", async (bucket, arrive) => {
    for await (const { entries } of bucket.feed({ cursor: await bucket.feedCursor() }))
      entries.forEach(arrive);
  }),
  consumers: follows("consume", (bucket, arrive) => bucket.consume("app", arrive)),
  connections:
    ({ connect, timed }) =>
    async (key) => {
      const store = timed(connect());
      await store.ready(5_000);
      await timed(lww(store)).get(key);
      await store.buckets();
      await store.bucketInfo("absent");
      store.close();
    },
  buckets: ({ store, timed }) => {
    // Changes of buckets hold one another up in a healthy cluster too, so one round runs at a time.
    let running: Promise<void> | undefined;
    const round = async (name: string): Promise<void> => {
      const bucket = timed(lww(store, name));
      await bucket.enableFeed();
      await bucket.feedCursor();
      await bucket.disableFeed();
      await timed(store).alterBucket(name, HOUR);
      await timed(store).dropBucket(name);
    };
    return (name) => (running ??= round(name).finally(() => (running = undefined)));
  },
};
