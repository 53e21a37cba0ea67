import type { NodeId } from "@coterie/core";
import { checkOptions, isNodeName, NODE_NAME_FORM, OPTION } from "@coterie/core";
import { HashRing } from "@coterie/hash-ring";
import { checkMethods, type QuorumStore } from "./quorum-store.ts";
import type { StoresOfKey } from "./store-repair.ts";

/** The stores by their names. If there are more than n, the names decide which of them keep a key. */
export type Stores =
  Readonly<Record<string, QuorumStore>> | ReadonlyMap<string, QuorumStore> | readonly QuorumStore[];

/** The options of `replicated`. All processes that share stores need the same n and the same names. */
export interface ReplicatedOptions<T> {
  /** How many stores keep each key. Default: 3, or all if there are fewer. */
  readonly n?: number | undefined;
  /** How many must answer a read. With r + w > n, a read sees every confirmed write. Default: a majority of n. */
  readonly r?: number | undefined;
  /** How many must confirm a write. Default: a majority of n. */
  readonly w?: number | undefined;
  /** Asks no fallbacks: a request fails if too few of the key's own stores answer. Default: false. */
  readonly strict?: boolean | undefined;
  /** Makes the `value` of a read that finds several siblings. They come in the order of their writers' clocks. */
  readonly merge?: ((siblings: T[]) => T) | undefined;
  /** How long a store may take for one read or one write, until it counts as failed. Default: 2,000. */
  readonly timeoutMs?: number | undefined;
}

interface Settings {
  readonly named: ReadonlyMap<NodeId, QuorumStore>;
  readonly storesOf: (key: string) => StoresOfKey;
  readonly n: number;
  readonly r: number;
  readonly w: number;
  readonly strict: boolean;
  readonly timeoutMs: number;
}

/** Checks the arguments of `replicated`, and fills in the defaults. */
export function settingsOf<T>(stores: Stores, options: ReplicatedOptions<T>): Settings {
  const named = byName(stores);
  const n = options?.n ?? Math.min(3, named.size);
  checkOptions("replicated", options, {
    n: { ...OPTION.count(1, named.size), otherNames: ["replicas", "copies", "replicationFactor"] },
    r: { ...OPTION.count(1, n), otherNames: ["read", "readQuorum"] },
    w: { ...OPTION.count(1, n), otherNames: ["write", "writeQuorum", "required", "quorum"] },
    strict: { ...OPTION.flag, otherNames: ["sloppy", "fallbacks"] },
    merge: { ...OPTION.callback, otherNames: ["resolve", "resolver", "onConflict"] },
    timeoutMs: OPTION.positive,
  });
  if (Array.isArray(stores) && named.size > n) {
    throw new TypeError(
      `replicated: with more than n = ${n} stores, their names decide where a key is kept. Pass an object such as { a: storeA, b: storeB }, not an array`,
    );
  }
  const majority = Math.floor(n / 2) + 1;
  const { r = majority, w = majority, strict = false, timeoutMs = 2_000 } = options;
  return { named, storesOf: placementOf([...named.keys()], n), n, r, w, strict, timeoutMs };
}

/** Checks the options of `repair`. A slip in them could let it report success while a leaving store is still needed. */
export function leavingStoresOf(
  options: { readonly leaving?: Stores | undefined },
  listed: ReadonlyMap<NodeId, QuorumStore>,
): ReadonlyMap<NodeId, QuorumStore> {
  const { leaving, ...others } = Object(options) as typeof options;
  const named = entriesOf(leaving);
  const isOneStore = typeof Object(leaving).compareAndSet === "function";
  if (Object.keys(others).length > 0 || isOneStore || typeof (leaving ?? {}) !== "object")
    throw new TypeError(
      "repair has one option, with stores by their names: repair({ leaving: { c } })",
    );
  for (const [name, store] of named) {
    checkMethods(`repair: the leaving store ${name}`, store);
    if (listed.has(name) || [...listed.values()].includes(store))
      throw new TypeError(
        `repair: the leaving store ${name} is still in the list that replicated() got. Take it out there. If a new store has taken its name, give the leaving one another name`,
      );
  }
  return named;
}

function entriesOf(stores: Stores | undefined): ReadonlyMap<NodeId, QuorumStore> {
  return new Map(stores instanceof Map ? stores : Object.entries(stores ?? {}));
}

function byName(stores: Stores): ReadonlyMap<NodeId, QuorumStore> {
  const named = entriesOf(stores);
  if (typeof stores !== "object" || named.size === 0)
    throw new TypeError("replicated needs at least one store, as in replicated({ a, b, c })");
  const names = new Map<QuorumStore, NodeId>();
  for (const [name, store] of named) {
    if (!isNodeName(name))
      throw new TypeError(
        `replicated: ${JSON.stringify(name)} cannot name a store: use ${NODE_NAME_FORM}`,
      );
    checkMethods(`replicated: the store ${name}`, store);
    // It would count twice for a quorum.
    if (names.has(store))
      throw new TypeError(`replicated: ${names.get(store)} and ${name} are the same store`);
    names.set(store, name);
  }
  return named;
}

/** A key has at most n fallbacks, which bounds the time of a request. */
function placementOf(names: readonly NodeId[], n: number): (key: string) => StoresOfKey {
  if (names.length === n) return () => ({ primaries: names, fallbacks: [] });
  const ring = new HashRing(names, { replicas: 2 * n });
  return (key) => {
    const stores = ring.replicas(key);
    return { primaries: stores.slice(0, n), fallbacks: stores.slice(n) };
  };
}
