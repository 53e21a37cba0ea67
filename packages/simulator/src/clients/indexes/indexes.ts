import { below, decodeUtf8, pick } from "@coterie/core";
import { BucketMode } from "@coterie/wire";
import {
  type AnsweredQuery,
  type Field,
  faultOfQuery,
  placeOf,
  type Query,
} from "../../checkers/queries.ts";
import { faultOfEntries } from "../../cluster/index-faults.ts";
import type { Harness } from "../harness.ts";
import type { OptionalWorkload } from "../workload.ts";
import { ExpiryTimes } from "./expiry-times.ts";
import { IndexedKeys, type IndexedMode, noteOf, RANKS, TAGS, valuesOf } from "./indexed-keys.ts";
import { WireCaller } from "./wire-caller.ts";

const MODES: Readonly<Record<IndexedMode, BucketMode>> = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  linearizable: BucketMode.LINEARIZABLE,
};
const INDEXES = [
  { name: "byRank", fields: ["rank"] },
  { name: "byTag", fields: ["tags", "rank"] },
  { name: "byNote", fields: ["note", "rank"] },
];
/** More than an index has, so that a node reads them in one step. */
const ALL_ENTRIES = 1_000;
const LAST_TRIES = { tries: 120 };

type Index = (typeof INDEXES)[number];

/** Clients change JSON values in a bucket of each mode and query them, while an operator adds and drops the indexes. */
export const indexes: OptionalWorkload = {
  help: "more clients query indexes, while values change and indexes are added and dropped",
  stream: 71 * 2 ** 46,
  async begin(harness, facts) {
    const { world, cluster, random } = harness;
    const caller = new WireCaller(harness);
    const times = new ExpiryTimes(harness, facts.areClocksRight);
    const home =
      world.geography.regions.length > 0
        ? pick(random, [...cluster.ring.regions, "all"])
        : undefined;
    const clients: QueryClient[] = [];
    for (const mode of Object.keys(MODES) as IndexedMode[]) {
      const keys = new IndexedKeys(harness, facts, caller, mode);
      await harness.createBucket(keys.bucket, mode, {}, home);
      clients.push(
        new QueryClient(harness, caller, times, keys, mode === "linearizable" ? home : undefined),
      );
    }
    // In the other seeds, the indexes are built amid faults.
    if (below(random, 4) > 0) for (const client of clients) await harness.until(client.open());
    for (const client of clients) {
      harness.repeat(150, () => client.keys.change());
      harness.repeat(300, () => client.keys.change());
      harness.repeat(400, () => client.browse());
      harness.repeat(800, () => client.browseDuringEdit());
      harness.repeat(3_000, () => client.administer());
    }
    return { judge: () => harness.until(judge(harness, clients)) };
  },
};

async function judge(harness: Harness, clients: readonly QueryClient[]): Promise<void> {
  const { world, cluster } = harness;
  await Promise.all(clients.map((client) => client.judge()));
  const buckets = clients.map(({ keys }) => keys.bucket);
  const fields = INDEXES.map((index) => index.fields);
  for (const { id } of cluster.ring.record.owners) {
    const faultNow = () => faultOfEntries(cluster.node(id).disk, buckets, fields);
    for (let { tries } = LAST_TRIES; tries > 0 && faultNow(); tries--) await world.sleep(500);
    const fault = faultNow();
    harness.blame("entries", undefined, fault && `at ${id}, ${fault}`);
  }
}

class QueryClient {
  readonly keys: IndexedKeys;
  readonly #harness: Harness;
  readonly #caller: WireCaller;
  readonly #times: ExpiryTimes;
  readonly #home: string | undefined;

  constructor(
    harness: Harness,
    caller: WireCaller,
    times: ExpiryTimes,
    keys: IndexedKeys,
    home: string | undefined,
  ) {
    this.#times = times;
    this.keys = keys;
    this.#harness = harness;
    this.#caller = caller;
    this.#home = home;
  }

  /** Declares indexes, as a program does at its start. Returns whether the bucket has them. */
  async open(indexes: Index[] = INDEXES): Promise<boolean> {
    const { bucket: name, mode } = this.keys;
    const request = { name, mode: MODES[mode], home: this.#home, indexes };
    return (await this.#caller.call("define", request)).outcome === "ok";
  }

  async administer(): Promise<void> {
    const { random } = this.#harness;
    const index = pick(random, INDEXES);
    const change = pick(random, [
      { dropIndexes: [index.name] },
      { addIndexes: [index] },
      undefined,
      undefined,
    ]);
    if (change === undefined) await this.open(pick(random, [[], [index], INDEXES]));
    else await this.#caller.call("alterBucket", { name: this.keys.bucket, ...change });
  }

  async browse(): Promise<void> {
    const { random } = this.#harness;
    const index = pick(random, INDEXES);
    const first = index.name === "byTag" ? pick(random, TAGS) : noteOf(below(random, RANKS));
    const equals = index.fields.length > 1 && below(random, 2) === 0 ? [first] : [];
    const bound = (rank: number): Field | undefined => {
      if (below(random, 2) === 0) return undefined;
      const bounds: Record<string, Field | undefined> = {
        rank,
        note: noteOf(rank),
        tags: TAGS[rank >> 2],
      };
      return bounds[index.fields[equals.length]!];
    };
    const [from, to] = [below(random, RANKS), below(random, RANKS)].sort().map(bound);
    const options = { reverse: below(random, 2) === 0, strict: below(random, 4) > 0 };
    await this.#query(
      index,
      { equals, from, to, ...options },
      pick(random, [2, 5, 8, ALL_ENTRIES]),
    );
  }

  async browseDuringEdit(): Promise<void> {
    const whole = { equals: [], reverse: false, strict: true };
    await Promise.all([this.#query(INDEXES[0]!, whole, ALL_ENTRIES), this.keys.promote()]);
  }

  /**
   * In the end, each index must show what gets show, also the writes that were sloppy or in doubt. Such a write may
   * still be on one replica alone, so a query that lacks it is repeated.
   */
  async judge(): Promise<void> {
    const harness = this.#harness;
    const { bucket, writes } = this.keys;
    // A drop that was in doubt may still take effect, so each attempt declares the indexes again.
    const compare = async (index: Index): Promise<boolean> => {
      // Only small pages show whether the shards have sorted the long texts.
      const limit = index.name === "byNote" ? 1 : ALL_ENTRIES;
      const whole = { equals: [], reverse: false, strict: true };
      const answered = (await this.open()) ? await this.#query(index, whole, limit) : undefined;
      if (!answered?.isWhole) return false;
      const reachedMs = this.#times.reachedMs("healed");
      const found = new Set(answered.matches.map(({ key }) => key));
      for (const [key, all] of writes) {
        if (found.has(key) || all.every(({ isRefused }) => isRefused)) continue;
        const values = await this.keys.read(key);
        if (values === undefined) return false;
        // A node with a slow clock shows a value that has expired, so a get may show more than the query.
        const lasts = (id: number): boolean =>
          all.some((each) => each.value?.id === id && each.expiresAtMs > reachedMs);
        const missed = values.find((value) => lasts(value.id) && placeOf(value, answered));
        if (missed === undefined) continue;
        harness.world.log.add(harness.name, `${index.name} still lacks value ${missed.id}`, key);
        return false;
      }
      return true;
    };
    for (const index of INDEXES)
      await harness.insist(
        undefined,
        `${index.name} of ${bucket} cannot be read, or lacks a value that gets show`,
        () => compare(index),
        LAST_TRIES,
      );
  }

  /** Reads all pages, each at any node, and checks them together. */
  async #query(index: Index, asked: Omit<Query, "fields">, limit: number): Promise<AnsweredQuery> {
    const harness = this.#harness;
    const { bucket, writes } = this.keys;
    const beganMs = harness.world.time.monotonicMs();
    const [from, to] = [asked.from, asked.to].map((each) => JSON.stringify(each));
    const equals = asked.equals.map((each) => JSON.stringify(each));
    const request = { bucket, index: index.name, limit, ...asked, equals, from, to };
    const matches: AnsweredQuery["matches"][number][] = [];
    let isWhole = false;
    let isOnePage = limit === ALL_ENTRIES;
    for (let after: Uint8Array = new Uint8Array(), failures = 0; !isWhole && failures < 2;) {
      const { value: page } = await this.#caller.call("queryIndex", { ...request, after });
      if (page === undefined) {
        failures++;
        continue;
      }
      if (page.matches.length > limit)
        harness.blame("queries", undefined, "a page exceeds its limit");
      for (const { group, entry } of page.matches) {
        const key = (group.length > 0 ? `${decodeUtf8(group)}/` : "") + decodeUtf8(entry!.key);
        matches.push({ key, values: valuesOf(entry!.siblings) });
      }
      after = page.next;
      isWhole = after.length === 0;
      isOnePage &&= isWhole;
    }
    const expired = {
      surelyMs: this.#times.passedMs(beganMs),
      perhapsMs: this.#times.reachedMs("amid faults"),
    };
    const answered = {
      ...asked,
      fields: index.fields,
      beganMs,
      expired,
      isWhole,
      isOnePage,
      matches,
    };
    harness.count("query", isWhole ? "ok" : "failed");
    const fault = faultOfQuery(answered, writes);
    if (fault !== undefined) {
      const shown = matches.map(({ key, values }) => `${key}:${values.map(({ id }) => id)}`);
      const about = `${JSON.stringify(request).replace(/(note){2,}/g, "…")} from ${beganMs.toFixed(1)} ms`;
      harness.blame("queries", fault[0], `${fault[1]}: ${about} gave [${shown.join(" ")}]`);
    }
    return answered;
  }
}
