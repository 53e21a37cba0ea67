import { below, pick } from "@coterie/core";
import { type Bucket, BucketMode, Error_Code } from "@coterie/wire";
import type { CallBody } from "../client-links.ts";
import { homeFor } from "../create-bucket.ts";
import type { Harness } from "../harness.ts";
import { DAY_MS, type LifecycleClient } from "./lifecycle-client.ts";

export const TENANT = "tenant";

/** Drops one bucket again and again, creates it anew and changes its settings. Checks that each order holds. */
export class BucketOperator {
  readonly #harness: Harness;
  readonly #client: LifecycleClient;
  readonly #modes: readonly BucketMode[];
  /** An order is sent until it is confirmed. */
  #order: CallBody | undefined;
  /** Generations below this one may have been dropped. */
  #orderedBelow = 0;
  /** Generations below this one are dropped. */
  droppedBelow = 0;
  /** The bucket as it was seen last. Clients use it. */
  known: Bucket;
  /** The answer to the last change of settings. */
  #changed: Bucket | undefined;

  constructor(harness: Harness, client: LifecycleClient, modes: readonly BucketMode[]) {
    this.#harness = harness;
    this.#client = client;
    this.#modes = modes;
    this.known = this.views[0]!;
  }

  /** The bucket as each node lists it. Undefined for a node that is down or has none. */
  get views(): readonly (Bucket | undefined)[] {
    return this.#harness.cluster.nodes.map(({ storageNode }) =>
      storageNode?.operators.listBuckets().buckets.find(({ name }) => name === TENANT),
    );
  }

  /** The bucket, if all nodes run and agree about it. */
  get agreed(): Bucket | undefined {
    const { views } = this;
    return new Set(views.map((view) => JSON.stringify(view))).size === 1 ? views[0] : undefined;
  }

  /** No node has a later generation. That of a linearizable bucket also skips the drops of other buckets. */
  get generationMax(): number {
    const seen = this.views.map((view) => view?.generation ?? 0);
    return Math.max(this.known.generation, this.#orderedBelow, ...seen);
  }

  async act(): Promise<void> {
    this.#order ??= await this.#drawOrder();
    const order = this.#order;
    if (order === undefined) return;
    const answer = await this.#client.call(order, JSON.stringify(order.value));
    if (answer.case === undefined) return;
    if (answer.case === "error" && !FINAL_CODES.includes(answer.value.code)) return;
    this.#order = undefined;
    if (answer.case === "define") this.known = answer.value;
    if (answer.case === "alterBucket") this.#changed = answer.value.bucket;
    if (answer.case === "dropBucket") {
      this.droppedBelow = this.#orderedBelow;
      this.#client.maybeRepeat(order);
    }
  }

  async #drawOrder(): Promise<CallBody | undefined> {
    const { random } = this.#harness;
    const name = TENANT;
    const found = await this.#client.call({ case: "dropBucket", value: { name, lookUp: true } });
    const ttlMs = DAY_MS * (1 + below(random, 9));
    if (found.case === "error" && found.value.code === Error_Code.BUCKET_UNKNOWN) {
      this.check(undefined);
      const mode = pick(random, this.#modes);
      const settings = mode === BucketMode.LINEARIZABLE ? {} : { r: 2, w: 2, ttlMs };
      return {
        case: "define",
        value: { name, mode, n: 3, home: homeFor(this.#harness, mode), ...settings },
      };
    }
    if (found.case !== "dropBucket") return undefined;
    const bucket = found.value.bucket!;
    const isNew = bucket.generation !== this.known.generation;
    this.check(bucket);
    this.known = bucket;
    // Clients get time to fill it.
    if (isNew) return undefined;
    if (below(random, 3) === 0) {
      const { generation } = bucket;
      this.#orderedBelow = generation + 1;
      return {
        case: "dropBucket",
        value: { name, generation, keepSettings: below(random, 3) === 0 },
      };
    }
    if (bucket.mode === BucketMode.LINEARIZABLE) return undefined;
    return {
      case: "alterBucket",
      value: { name, r: 1 + below(random, 3), w: 1 + below(random, 3), ttlMs },
    };
  }

  /** Compares what a majority knows of the bucket with the orders so far. */
  check(bucket: Bucket | undefined): void {
    const blame = (detail: string): void => this.#harness.blame("drops", undefined, detail);
    const { generation } = this.known;
    if (bucket?.generation !== generation && generation >= this.#orderedBelow)
      blame(`generation ${generation} is gone, though nobody has dropped it`);
    if (bucket === undefined) return;
    if (bucket.generation < this.droppedBelow)
      blame(`generation ${bucket.generation} is back after its drop`);
    if (bucket.mode !== BucketMode.LINEARIZABLE && bucket.ttlMs === 0)
      blame(`generation ${bucket.generation} has default settings, so a request has created it`);
    const changed = this.#changed;
    if (changed?.generation === bucket.generation && bucket.revision < changed.revision)
      this.#harness.blame(
        "settings",
        undefined,
        `revision ${changed.revision} was confirmed, and ${bucket.revision} is back`,
      );
  }
}

const FINAL_CODES: readonly Error_Code[] = [
  Error_Code.INVALID,
  Error_Code.BUCKET_EXISTS,
  Error_Code.BUCKET_UNKNOWN,
];
