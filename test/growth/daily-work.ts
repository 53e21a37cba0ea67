// What programs do all day: every feature of the SDK, on the same few keys.
import { CoterieError, counter, flag, map, register, type Store, set } from "@coterie/client/core";
import { below, pick, type Random } from "@coterie/core";

const KEYS = [..."abcd"];
const MINUTE_MS = 60_000;

let operations = 0;

type Call = (key: string, value: number) => Promise<unknown>;

async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}

function bucketsOf(store: Store) {
  return {
    carts: store.bucket<number>("carts"),
    merged: store.bucket<number>("merged", { merge: (a, b) => Math.max(a, b) }),
    prices: store.bucket<number>("prices", { merge: "lww" }),
    sessions: store.bucket<number>("sessions", { merge: "lww", definition: { ttlMs: MINUTE_MS } }),
    accounts: store.bucket<number>("accounts", { mode: "linearizable" }),
    people: store.bucket<{ age: number }>("people", { mode: "lww", indexes: { byAge: ["age"] } }),
    visits: store.bucket("visits", { type: counter() }),
    rates: store.bucket("rates", { type: counter(), definition: { ttlMs: MINUTE_MS } }),
    tags: store.bucket("tags", { type: set<number>() }),
    profiles: store.bucket("profiles", { type: map({ name: register<number>(), isOn: flag() }) }),
  };
}

/** The calls of one program. It keeps its buckets, as programs do, so that their tables last. */
export function callsOf(store: Store): Readonly<Record<string, Call>> {
  const { carts, merged, prices, sessions, accounts, people, visits, rates, tags, profiles } =
    bucketsOf(store);
  const bookmark = store.bookmark();
  const orders = prices.group("orders");
  const entries = accounts.group("entries");
  return {
    put: async (key, value) => carts.put(key, value, await carts.get(key)),
    "put a sibling": (key, value) => carts.put(key, value, "unseen"),
    // The store remembers each of these as a repeat. Faults alone would take weeks to fill that table.
    "with an operation id": (key, value) =>
      carts.put(key, value, "unseen", { operationId: `${++operations}`.padStart(32, "0") }),
    delete: async (key) => carts.delete(key, await carts.get(key)),
    merge: (key, value) => merged.update(key, () => value),
    "with a bookmark": async (key, value) => {
      await prices.put(key, value, { bookmark });
      await prices.get(key, { bookmark });
    },
    "in a group": (key, value) => (value % 3 === 0 ? orders.delete(key) : orders.put(key, value)),
    range: () => Promise.all([orders.range(), entries.range()]),
    "many keys": async (_, value) => {
      await sessions.putMany(KEYS.map((key) => ({ key, value })));
      await sessions.getMany(KEYS);
    },
    touch: (key) => sessions.touch(key),
    list: (_, value) => drain(value % 2 === 0 ? prices.entries() : accounts.keys()),
    clear: () => sessions.clear(),
    "compare and set": (key, value) => entries.update(key, () => value),
    "linearizable delete": (key) => entries.delete(key),
    "linearizable expiry": (key, value) => entries.put(key, value, { ttlMs: MINUTE_MS }),
    commit: (key, value) => accounts.atomic().put(key, value).put("last", value).commit(),
    transact: (key) =>
      accounts.transact(async (tx) => {
        await tx.get("setting");
        tx.put(key, ((await tx.get(key)) ?? 0) + 1);
        tx.in(entries).put(key, 1);
      }),
    "indexed put": (key, age) => (age % 3 === 0 ? people.delete(key) : people.put(key, { age })),
    query: (_, from) => people.index("byAge").range({ from }),
    count: (key) => visits.increment(key),
    "count in a window": (key) => rates.increment(key),
    add: (key, value) => tags.add(key, value % 4),
    remove: (key, value) => tags.remove(key, value % 4),
    map: (key, value) =>
      profiles.update(key, ({ name, isOn }) => {
        name.set(value);
        if (value % 2 === 0) isOn.enable();
        else isOn.disable();
      }),
    "delete a data type": (_, value) => [visits, tags, profiles][value % 3]!.delete("a"),
    lock: async (key) => (await store.lock(key, { ttlMs: 2_000, waitMs: 3_000 })).release(),
    lease: async (key) => {
      const lease = store.lease(`lease ${key}`);
      await lease.release((await lease.take({ ttlMs: 2_000, waitMs: 3_000 })).token);
    },
    "short watch": async (key) => {
      for await (const _ of prices.watch(key)) break;
    },
  };
}

/** Makes one call, and returns its name if it has succeeded. Faults may let it fail. */
export async function callOne(
  calls: Readonly<Record<string, Call>>,
  random: Random,
): Promise<string | undefined> {
  const name = pick(random, Object.keys(calls));
  try {
    await calls[name]!(pick(random, KEYS), 100 + below(random, 900));
    return name;
  } catch (error) {
    if (!(error instanceof CoterieError) || error.code === "INVALID") throw error;
    return undefined;
  }
}

/** Watches and feeds that last as long as their program. If one fails, the process ends. */
export async function followForEver(store: Store): Promise<void> {
  const { prices, accounts, carts } = bucketsOf(store);
  const loops: AsyncIterable<unknown>[] = [carts.watch("a"), accounts.watch("a")];
  loops.push(prices.group("orders").watchRange(), store.election("boss").follow());
  for (const bucket of [prices, accounts]) {
    // A journal ages only while its node runs.
    await bucket.enableFeed({ keepMs: 20_000 });
    loops.push(bucket.feed({ cursor: await bucket.feedCursor() }));
  }
  for (const loop of loops) void drain(loop);
}

/** What happens once a day. */
export async function chores(store: Store): Promise<void> {
  await (await store.election("boss").campaign("me")).resign();
  await store.bucket<{ age: number }>("scratch", { merge: "lww" }).put("a", { age: 1 });
  await store.alterBucket("scratch", { w: 3, addIndexes: { byAge: ["age"] } });
  await store.dropBucket("scratch");
}
