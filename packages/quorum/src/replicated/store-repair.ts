import { type Clock, inLanes, type NodeId, surplusKeys } from "@coterie/core";
import { EMPTY_VERSIONS, mergeVersions } from "@coterie/versions";
import type { Held, StoreFailure, StoreLink } from "./store-link.ts";

/** The stores that keep a key, and those that may stand in for them. */
export interface StoresOfKey {
  readonly primaries: readonly NodeId[];
  readonly fallbacks: readonly NodeId[];
}

/** The result of `repair`. */
export interface RepairResult {
  /** How many records were written to stores that lacked something. */
  readonly copied: number;
  /** The first failure of each store that had one. If this is empty, the repair is complete. */
  readonly failures: readonly { readonly store: string; readonly reason: string }[];
}

/** As many missed keys are remembered for each store. Older ones wait for a read or for `repairAll`. */
const MISSED_MAX = 10_000;
/** As many keys are repaired at the same time. */
const LANES = 16;
/** After a store has failed to catch up, the next attempt waits this long. It may answer reads and refuse writes. */
const PAUSE_MS = 1_000;

/** One pass over many keys. A store that fails is not asked again in it, so a silent one costs its timeout once. */
class Pass {
  copied = 0;
  readonly reasons = new Map<NodeId, string>();
  readonly down = new Set<NodeId>();
  /** Stores that are only read, because they are no longer in the list. */
  readonly leaving: ReadonlyMap<NodeId, StoreLink>;

  constructor(leaving: ReadonlyMap<NodeId, StoreLink> = new Map()) {
    this.leaving = leaving;
  }

  fail(store: NodeId, { reason, isOfKey }: StoreFailure): void {
    if (!this.reasons.has(store)) this.reasons.set(store, reason);
    if (!isOfKey) this.down.add(store);
  }
}

/**
 * Brings copies to the primaries of their key, and then removes them from all other stores (hinted handoff, Dynamo
 * §4.6). It only copies what some store holds, so it cannot make a failed write appear.
 */
export class StoreRepair {
  readonly #links: ReadonlyMap<NodeId, StoreLink>;
  readonly #storesOf: (key: string) => StoresOfKey;
  readonly #clock: Clock;
  /** For each store, the keys that it may lack, or of which it may hold the only copy. The oldest come first. */
  readonly #missed = new Map<NodeId, Set<string>>();
  /** When each store may catch up again. Infinite while it does. */
  readonly #pausedUntilMs = new Map<NodeId, number>();

  constructor(
    links: ReadonlyMap<NodeId, StoreLink>,
    storesOf: (key: string) => StoresOfKey,
    clock: Clock,
  ) {
    this.#links = links;
    this.#storesOf = storesOf;
    this.#clock = clock;
    for (const store of links.keys()) this.#missed.set(store, new Set());
  }

  noteMissed(store: NodeId, key: string): void {
    const missed = this.#missed.get(store)!.add(key);
    for (const oldest of surplusKeys(missed, MISSED_MAX)) missed.delete(oldest);
  }

  /** To be called when a store has answered a request. Repairs the keys that it has missed. So no timer is needed. */
  async catchUp(store: NodeId): Promise<void> {
    const missed = this.#missed.get(store)!;
    const isPaused = this.#clock.monotonicMs() < (this.#pausedUntilMs.get(store) ?? 0);
    if (missed.size === 0 || isPaused) return;
    this.#pausedUntilMs.set(store, Number.POSITIVE_INFINITY);
    const pass = new Pass();
    await inLanes(
      [...missed],
      () => LANES,
      async (key) => {
        if (pass.down.has(store)) return;
        missed.delete(key);
        const { primaries, fallbacks } = this.#storesOf(key);
        const sources = [...primaries, ...fallbacks];
        await this.#bringHome(key, sources, pass);
        for (const other of sources) if (pass.down.has(other)) this.noteMissed(other, key);
      },
    );
    this.#pausedUntilMs.set(store, pass.down.has(store) ? this.#clock.monotonicMs() + PAUSE_MS : 0);
  }

  /** Repairs every key of every store. It holds only a few keys at a time. */
  async repairAll(leaving: ReadonlyMap<NodeId, StoreLink>): Promise<RepairResult> {
    const pass = new Pass(leaving);
    for (const [store, link] of [...leaving, ...this.#links]) {
      const pages = inPages(async () => link.store.keys!());
      while (!pass.down.has(store)) {
        const page = await link.inTime(() => pages.next());
        if ("type" in page) pass.fail(store, page);
        else if (page.done) break;
        else await Promise.all(page.value.map((key) => this.#bringHome(key, [store], pass)));
      }
      // Lets the store close its cursor. A store that hangs would never end this.
      void pages.return().catch(() => {});
    }
    const failures = [...pass.reasons].map(([store, reason]) => ({ store, reason }));
    return { copied: pass.copied, failures };
  }

  /** Merges what the `sources` hold of a key into its primaries. */
  async #bringHome(key: string, sources: readonly NodeId[], pass: Pass): Promise<void> {
    const { primaries } = this.#storesOf(key);
    const found = new Map<NodeId, Held>();
    await this.#atEach(sources, pass, async (link, store) => {
      const held = await link.read(key);
      if (held.type === "held" && held.record !== undefined) found.set(store, held);
      return held;
    });
    if (found.size === 0) return;
    let set = EMPTY_VERSIONS;
    for (const held of found.values()) set = mergeVersions("siblings", set, held.set);
    const isHome = await this.#atEach(primaries, pass, async (link) => {
      const stored = await link.merge(key, set);
      if (stored.type === "durable" && stored.isChanged) pass.copied++;
      return stored;
    });
    if (!isHome) return;
    const others = [...found.keys()].filter(
      (store) => !primaries.includes(store) && !pass.leaving.has(store),
    );
    await this.#atEach(others, pass, (link, store) => link.remove(key, found.get(store)!));
  }

  /** Calls the stores that are not down, all at once. Returns whether every store was called and has succeeded. */
  async #atEach(
    stores: readonly NodeId[],
    pass: Pass,
    call: (link: StoreLink, store: NodeId) => Promise<{ type: "held" | "durable" } | StoreFailure>,
  ): Promise<boolean> {
    const results = await Promise.all(
      stores.map(async (store) => {
        if (pass.down.has(store)) return false;
        const result = await call(this.#links.get(store) ?? pass.leaving.get(store)!, store);
        if ("reason" in result) pass.fail(store, result);
        return !("reason" in result);
      }),
    );
    return !results.includes(false);
  }
}

async function* inPages(
  list: () => Promise<Iterable<string> | AsyncIterable<string>>,
): AsyncGenerator<string[], void> {
  let page: string[] = [];
  for await (const key of await list()) {
    if (typeof key !== "string") throw new TypeError("keys() must yield strings, one at a time");
    if (page.push(key) < LANES) continue;
    yield page;
    page = [];
  }
  yield page;
}
