import { type IndexDefinition, identityOf, isKeyOrder, KEY_ORDERS } from "@coterie/shard-engine";
import { indexesOf } from "../../cluster/buckets/index-definitions.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import { storedIndexOf } from "../../requests/queries/queried-bucket.ts";

type Parts = CoreWith<"cluster" | "store" | "buckets" | "isQuiet">;

/** How soon the node sees that a shard has begun a damaged index anew, or tries a step again that has failed. */
const IDLE_PAUSE_MS = 1_000;
/**
 * Rows or entries in one step, for which the other work of a shard waits. Steps begin small and double, so that work
 * which has just begun does not surprise the clients.
 */
const STEP_SIZE = { first: 8, besideClients: 512, max: 8_192 };
/** While clients use the node, each step is followed by a pause this many times as long. */
const REST_FACTOR = 3;

/**
 * Tells the shards which indexes the buckets have, and lets them build the new ones and delete the entries of dropped
 * ones. The shards store how far they have come, so nothing here needs to survive a restart. The loop rests while the
 * shards have the order of their keys, and nothing of any other index.
 */
export class IndexMaintenance {
  readonly #parts: Parts;
  readonly #loop: PassLoop;
  /** Before the start, the buckets may not be loaded. Their indexes would seem to be dropped. */
  #isStarted = false;
  #hasAskedForCounts = false;
  #isWoken = false;
  #stepSize = STEP_SIZE.first;
  #pauseMs = IDLE_PAUSE_MS;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#loop = new PassLoop({
      timers: parts.timers,
      pauseMs: () => (this.#isNeeded ? this.#pauseMs : undefined),
      pass: () => this.#pass(),
    });
  }

  start(): void {
    this.#isStarted = true;
    this.followDefinitions();
  }

  stop(): void {
    this.#loop.stop();
  }

  /** It does not pause first: an index that comes before the first row of its bucket needs no building. */
  followDefinitions(): void {
    if (this.#isNeeded) this.#loop.passNow();
  }

  /** A shard has found an index unbuilt. It may have begun it anew, because it was damaged. */
  wake(): void {
    this.#isWoken = true;
    this.#loop.start();
  }

  get #isNeeded(): boolean {
    const { cluster, store } = this.#parts;
    if (!this.#isStarted || !cluster.hasRing) return false;
    const isAtRest = store.lastStats?.every(
      ({ indexes = [], droppedIndexes }) =>
        !droppedIndexes &&
        indexes.length === KEY_ORDERS.length &&
        indexes.every((index) => isKeyOrder(index) && index.builtShare === 1),
    );
    return !isAtRest || this.#isWoken || this.#indexes().length > 0;
  }

  #indexes(): IndexDefinition[] {
    const { buckets, cluster } = this.#parts;
    const { linearizable = [] } = cluster.ring.record;
    return [...buckets.list(), ...linearizable].flatMap((bucket) =>
      indexesOf(bucket).map((index) => storedIndexOf(bucket, index)),
    );
  }

  async #pass(): Promise<void> {
    const { clock, store, isQuiet } = this.#parts;
    this.#pauseMs = IDLE_PAUSE_MS;
    if (store.lastStats === undefined) await store.stats();
    this.#isWoken = false;
    const indexes = this.#indexes();
    await this.#tellShards([...KEY_ORDERS, ...indexes]);
    // After a crash, a shard counts its rows only when it is asked. Until then it cannot tell that a bucket is new.
    if (!this.#hasAskedForCounts && indexes.length > 0) {
      await store.askEachShard("bucketCounts", () => undefined);
      this.#hasAskedForCounts = true;
    }
    const shards = await store.stats();
    // On a full disk, only deleting works, and it makes room for building.
    const mustRemove = shards.some(({ droppedIndexes }) => droppedIndexes);
    const mustBuild = shards.some(({ indexes }) =>
      indexes?.some(({ builtShare }) => builtShare < 1),
    );
    if (!mustRemove && !mustBuild) {
      this.#stepSize = STEP_SIZE.first;
      return;
    }
    const size = Math.min(this.#stepSize, isQuiet() ? STEP_SIZE.max : STEP_SIZE.besideClients);
    const beganMs = clock.monotonicMs();
    // To delete an entry takes several times as long as to write one.
    if (mustRemove) await store.changeIndexes({ type: "removeEntries", entriesMax: size / 4 });
    if (mustBuild) await store.changeIndexes({ type: "buildIndexes", rowsMax: size });
    const restMs = isQuiet() ? 0 : REST_FACTOR * (clock.monotonicMs() - beganMs);
    this.#pauseMs = Math.min(restMs, IDLE_PAUSE_MS);
    this.#stepSize = 2 * size;
  }

  async #tellShards(indexes: readonly IndexDefinition[]): Promise<void> {
    const { store } = this.#parts;
    const wanted = new Set(indexes.map(identityOf));
    const isKnown = store.lastStats?.every(
      ({ indexes: held = [] }) =>
        held.length === wanted.size && held.every((each) => wanted.has(identityOf(each))),
    );
    if (!isKnown) await store.changeIndexes({ type: "setIndexes", indexes });
  }
}
