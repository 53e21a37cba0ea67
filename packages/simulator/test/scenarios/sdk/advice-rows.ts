// The cluster, the buckets and the kinds of rows that the table in advice-invalid.test.ts uses.
import { type Store, set } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
export let store: Store;

export const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);

export function open(name: string, more = {}): Store {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 10_000, ...more };
  return new SdkProcess({ name, world, cluster, random: world.random, storeOptions }).store;
}

export async function begin(): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3 });
  store = open("app");
  await done(store.ready(10_000));
  for (const bucket of [notes(), last(), bank(), sets()]) await done<unknown>(bucket.get("k"));
  await done(last().enableFeed());
}

export const end = (): void => scenario.close();

export const notes = () => store.bucket<number>("notes");
export const last = (name = "last") => store.bucket<unknown>(name, { mode: "lww" });
export const bank = (name = "bank") => store.bucket<number>(name, { mode: "linearizable" });
export const sets = () => store.bucket("sets", { type: set<string>() });
export const raw = (name: string) => store.rawBucket(name);
export const json = (text: string) => ({ bytes: encodeUtf8(text), encoding: "json" }) as const;
export const texts = (length: number): string[] => Array.from({ length }, (_, i) => `${i}`);
export const big = (kiB: number, letter = "x"): string => letter.repeat(kiB << 10);
export const TTL = { ttlMs: 60_000 };
export const ID = "0123456789abcdef".repeat(2);

/** Does what `coterie bucket create` does. */
export function create(name: string, mode: "lww" | "linearizable"): Promise<void> {
  const bucket = { name, n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode };
  return createBucket(scenario.world, scenario.cluster, bucket);
}

export async function nextOf(group: string): Promise<string> {
  for (const key of "ab") await last().group(group).put(key, 1);
  return (await last().group(group).range({ limit: 1 })).next!;
}

export function putAll(keys: string[]): Promise<unknown> {
  return keys.reduce((atomic, key) => atomic.put(key, 1), bank().atomic()).commit();
}

/** `k` is a name that only this row uses, for its keys, groups, locks and buckets. */
export type Call = (k: string) => unknown;
export type Row = readonly [
  advice: string,
  wrong: Call,
  advised: Call,
  before?: (k: string) => Promise<unknown>,
];

export const stored = (advice: string, wrong: unknown, advised: unknown): Row => [
  advice,
  (k) => last().put(k, { v: wrong }),
  (k) => last().put(k, { v: advised }),
];
export const written = (
  advice: string,
  wrong: object,
  advised: object,
  bucket: typeof bank | typeof last = last,
): Row => [advice, (k) => bucket().put(k, 1, wrong), (k) => bucket().put(k, 1, advised)];
export const opened = (advice: string, wrong: object, advised: object): Row => [
  advice,
  (k) => store.bucket(k, wrong).get("k"),
  (k) => store.bucket(k, advised).get("k"),
];
