import { counter, type Key, type Store } from "@coterie/client/core";
import type { GetRangeResponse, ListResponse } from "@coterie/wire";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

export const MODES = ["siblings", "lww", "types", "linearizable"] as const;
export type Mode = (typeof MODES)[number];

/** The bucket "b" of a new cluster, as a program uses it. */
export class ListedBucket {
  /** What nodes have answered to listings. */
  readonly pages: ListResponse[] = [];
  readonly ranges: GetRangeResponse[] = [];
  readonly scenario: Scenario;
  readonly mode: Mode;
  store!: Store;

  private constructor(scenario: Scenario, mode: Mode) {
    this.scenario = scenario;
    this.mode = mode;
  }

  static async begin(mode: Mode, options: ScenarioOptions = {}): Promise<ListedBucket> {
    const listed = new ListedBucket(await Scenario.begin({ nodes: 3, ...options }), mode);
    const { world, cluster } = listed.scenario;
    const process = await SdkProcess.start({
      ...{ name: "app", world, cluster, random: world.random },
      storeOptions: { defaults: { timeoutMs: 10_000 } },
      onReply: (_, body) => {
        if (body.case === "list") listed.pages.push(body.value);
        if (body.case === "getRange") listed.ranges.push(body.value);
      },
    });
    listed.store = process.store;
    await listed.scenario.run(200);
    await listed.done(listed.put("first"));
    await listed.done(listed.delete("first"));
    return listed;
  }

  get raw() {
    return this.store.rawBucket("b");
  }

  done<T>(call: Promise<T>): Promise<T> {
    return this.scenario.world.until(call, 600_000);
  }

  all<T>(items: AsyncIterable<T>): Promise<T[]> {
    const collect = async () => {
      const all: T[] = [];
      for await (const item of items) all.push(item);
      return all;
    };
    return this.done(collect());
  }

  /** The keys of a listing, each after its group. */
  async names(options: Parameters<typeof this.raw.keys>[0] = {}): Promise<string[]> {
    const keys = await this.all(this.raw.keys(options));
    return keys.map(({ group, key }) => (group === undefined ? key : `${group}/${key}`));
  }

  async put(key: Key, group?: Key, value = "v", options: { ttlMs?: number } = {}): Promise<void> {
    const { store, mode } = this;
    const within = <B extends { group(name: Key): B }>(bucket: B): B =>
      group === undefined ? bucket : bucket.group(group);
    if (mode === "types")
      await within(store.bucket("b", { type: counter() })).increment(key, 1, options);
    else if (mode === "siblings")
      await within(store.bucket<string>("b")).put(key, value, "unseen", options);
    else if (mode === "lww")
      await within(store.bucket<string>("b", { mode })).put(key, value, options);
    else await within(store.bucket<string>("b", { mode })).put(key, value, options);
  }

  async delete(key: Key, group?: Key): Promise<void> {
    const bucket = this.mode === "types" ? this.store.bucket("b", { type: counter() }) : undefined;
    if (bucket)
      return void (await (group === undefined ? bucket : bucket.group(group)).delete(key));
    const raw = group === undefined ? this.raw : this.raw.group(group);
    await raw.delete(key, await raw.get(key));
  }

  /** Puts the keys `prefix` + 000 and so on. */
  async fill(count: number, prefix = "k", group?: Key): Promise<string[]> {
    const keys = Array.from({ length: count }, (_, i) => prefix + `${i}`.padStart(3, "0"));
    for (let at = 0; at < count; at += 50)
      await this.done(Promise.all(keys.slice(at, at + 50).map((key) => this.put(key, group))));
    return keys;
  }
}
