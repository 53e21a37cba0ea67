// The kinds of calls that a crowd makes.
import { counter, record, type Store } from "@coterie/client/core";
import { below } from "@coterie/core";
import type { CrowdCall } from "../../src/clients/crowds/crowd.ts";

export interface PreparedCall extends CrowdCall {
  /** Writes what the call needs. */
  fill?(store: Store): Promise<unknown>;
}

const KEYS = 2_000;
/** So many that a client rarely has two puts of one key, of which it would send only the later one. */
const PLAIN_KEYS = 50_000;
/** Fewer keys, so that they are cheap to fill, and large values need little memory. */
const FEW_KEYS = 200;
const QUERY_MATCHES = 10;
const LARGE_VALUE = "x".repeat(64 << 10);
const MAP_FIELDS = 500;

const lww = (store: Store, name: string) => store.bucket<unknown>(name, { mode: "lww" });
const accounts = (store: Store) => store.bucket<number>("accounts", { mode: "linearizable" });
const polls = (store: Store) => store.bucket("polls", { type: record(counter()) });
const items = (store: Store) =>
  store.bucket<{ rank: number }>("items", { mode: "lww", indexes: { byRank: ["rank"] } });
const entries = <T>(value: (i: number) => T) =>
  Array.from({ length: FEW_KEYS }, (_, i) => ({ key: `${i}`, value: value(i) }));

const put: PreparedCall = {
  isWrite: true,
  make: (store, random) => lww(store, "plain").put(`${below(random, PLAIN_KEYS)}`, 1),
};

const get: PreparedCall = {
  isWrite: false,
  fill: (store) => lww(store, "plain").putMany(entries(() => 1)),
  make: (store, random) => lww(store, "plain").get(`${below(random, FEW_KEYS)}`),
};

const linearizable: PreparedCall = {
  isWrite: true,
  make: (store, random) => accounts(store).put(`${below(random, KEYS)}`, 1),
};

const transfer: PreparedCall = {
  isWrite: true,
  make(store, random) {
    const first = below(random, KEYS);
    const [from, to] = [`${first}`, `${(first + 1 + below(random, KEYS - 1)) % KEYS}`];
    return accounts(store).transact(async (tx) => {
      const [source = 0, target = 0] = await Promise.all([tx.get(from), tx.get(to)]);
      tx.put(from, source - 1);
      tx.put(to, target + 1);
    });
  },
};

const query: PreparedCall = {
  isWrite: false,
  fill: (store) => items(store).putMany(entries((i) => ({ rank: Math.floor(i / QUERY_MATCHES) }))),
  make: (store, random) =>
    items(store)
      .index("byRank")
      .range({ equals: [below(random, FEW_KEYS / QUERY_MATCHES)] }),
};

const large: PreparedCall = {
  isWrite: true,
  make: (store, random) => lww(store, "large").put(`${below(random, FEW_KEYS)}`, LARGE_VALUE),
};

const hotMap: PreparedCall = {
  isWrite: true,
  fill: (store) =>
    polls(store).update("hot", (votes) => {
      for (let i = 0; i < MAP_FIELDS; i++) votes.at(`${i}`).increment();
    }),
  make: (store, random) =>
    polls(store).update("hot", (votes) => votes.at(`${below(random, MAP_FIELDS)}`).increment()),
};

const times = (length: number, call: PreparedCall): PreparedCall[] =>
  Array.from({ length }, () => call);

export const MIXES = {
  put: [put],
  get: [get],
  linearizable: [linearizable],
  transfer: [transfer],
  query: [query],
  large: [large],
  "hot-map": [hotMap],
  mix: [
    ...times(8, get),
    ...times(5, put),
    ...times(3, linearizable),
    transfer,
    query,
    large,
    hotMap,
  ],
} satisfies Record<string, readonly PreparedCall[]>;

export type MixName = keyof typeof MIXES;
