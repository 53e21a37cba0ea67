import { type LinearizableBucket, type RingRecord, RingView } from "@coterie/hash-ring";
import { ALL_REGIONS, ownersIn } from "@coterie/hash-ring/internal";
import type { ChangeVerdict, ReplaceOutcome } from "@coterie/rebalance";
import {
  BucketMode,
  BucketSchema,
  create,
  Error_Code,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { inGeneration } from "../cluster/buckets/bucket-definition.ts";
import { REPLICAS_DEFAULT, whyRefused } from "../cluster/buckets/bucket-settings.ts";
import { feedOfBucket } from "../cluster/buckets/feed-of-bucket.ts";
import {
  type IndexChange,
  indexesOf,
  joinIndexes,
  type KnownIndex,
  sameIndexes,
  withIndexChange,
} from "../cluster/buckets/index-definitions.ts";
import type { CoreWith } from "../cluster/core/core.ts";
import { indexesToWire, whyInvalidBucketName } from "../local/wire/bucket.ts";
import {
  type Failure,
  failure,
  isFailure,
  RING_CHANGING,
  recordFailure,
} from "../local/wire/failure.ts";

export type LinearizableBucketsParts = CoreWith<
  "cluster" | "buckets" | "ownerInquiry" | "ringRegister" | "ringGossip" | "peers"
>;

/** Later, the name may have been freed and used by others: see `AbandonedReservations`. */
const CREATE_TIMEOUT_MS = 20_000;
/** The ring record has all definitions, and every node has a copy. */
const BUCKETS_MAX = 1_000;

/**
 * The linearizable buckets. Their definitions stand in the ring record, so all nodes agree on them at any moment. Two
 * nodes with different N for one bucket would not have common majorities.
 */
export class LinearizableBuckets {
  readonly #parts: LinearizableBucketsParts;
  /** The buckets of the ring record that was used last. Every request asks for one. */
  #known: {
    readonly record: RingRecord | undefined;
    readonly byName: ReadonlyMap<string, LinearizableBucket>;
  } = {
    record: undefined,
    byName: new Map(),
  };

  constructor(parts: LinearizableBucketsParts) {
    this.#parts = parts;
  }

  get(name: string): LinearizableBucket | undefined {
    const { cluster } = this.#parts;
    const record = cluster.hasRing ? cluster.ring.record : undefined;
    if (record !== this.#known.record) {
      const byName = new Map(this.#defined.map((each) => [each.name, each]));
      this.#known = { record, byName };
    }
    return this.#known.byName.get(name);
  }

  list(): WireBucket[] {
    return this.#defined.map((bucket) => {
      const described = toWire(bucket);
      const feed = feedOfBucket(this.#parts.cluster.ring.record, bucket);
      if (feed !== undefined) described.feedKeepMs = feed.keepMs;
      return described;
    });
  }

  describe(name: string): WireBucket | undefined {
    return this.list().find((each) => each.name === name);
  }

  get #defined(): readonly LinearizableBucket[] {
    const { cluster } = this.#parts;
    return cluster.hasRing ? (cluster.ring.record.linearizable ?? []) : [];
  }

  /**
   * Creates a bucket, or finds it with the same definition. Several clients may do so at the same time: each of them
   * gets the bucket.
   */
  async define(asked: WireBucket): Promise<{ bucket: WireBucket; existed: boolean } | Failure> {
    const { name, home } = asked;
    const n = asked.n || REPLICAS_DEFAULT;
    const why = whyInvalidBucketName(name) ?? whyRefused("whyNotLinearizable", asked, n);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const plain = { name, n, ...(home !== undefined && { home }) };
    const wanted = withIndexes(plain, joinIndexes(asked.indexes));
    const known = this.get(wanted.name);
    if (known !== undefined) return existing(known, wanted);
    const outcome = await this.#create(wanted);
    if (isFailure(outcome)) return outcome;
    // Whoever gets the bucket may use it through another node at once, also if somebody else has created it just now.
    if (outcome.type !== "failed") await this.#spread();
    const defined = this.get(wanted.name);
    if (defined !== undefined) {
      return outcome.type === "done"
        ? { bucket: toWire(defined), existed: false }
        : existing(defined, wanted);
    }
    if (outcome.type === "inDoubt") {
      const sentence = `bucket "${wanted.name}" may have been created, or may be soon: create it again to find out (${outcome.reason})`;
      return failure(Error_Code.IN_DOUBT, sentence);
    }
    const reason = outcome.type === "done" ? "the ring has changed again" : outcome.reason;
    const code = outcome.type === "refused" ? Error_Code.INVALID : Error_Code.UNAVAILABLE;
    return recordFailure(code, `bucket "${wanted.name}" was not created`, reason);
  }

  /**
   * Reserves the name in the ring, asks a majority of the owners for an ordinary bucket of this name, and then creates
   * the bucket. Only owners that have the reservation count, and they vote for no ordinary bucket any more.
   */
  async #create(wanted: LinearizableBucket): Promise<ReplaceOutcome | Failure> {
    const { clock, cluster, buckets, ownerInquiry, ringRegister } = this.#parts;
    const { name } = wanted;
    const untilMs = clock.monotonicMs() + CREATE_TIMEOUT_MS;
    const reserved = await ringRegister.replaceRecord((record) => {
      const homed = this.#withHome(record, wanted);
      return typeof homed === "string" ? refused(homed) : withReservation(record, name);
    }, true);
    // Another node may be creating the bucket, or may have stopped before it had done so.
    const isReservedAlready = reserved.type === "refused" && reserved.reason === RESERVED;
    if (reserved.type !== "done" && !isReservedAlready) return reserved;
    if (reserved.type === "done" && cluster.ring.record.epoch < reserved.record.epoch)
      return { type: "failed", reason: "this node cannot store the ring: ask another one" };
    const { isMajority } = await ownerInquiry.ask(name, { purpose: "decide" });
    const isOrdinary = (): boolean => buckets.getKnown(name) !== undefined;
    if (clock.monotonicMs() > untilMs) return { type: "failed", reason: "it took too long" };
    if (isMajority && !isOrdinary()) {
      const created = await ringRegister.replaceRecord((record) => {
        if (isOrdinary())
          return refused("another node has created an ordinary bucket of this name");
        const generation = Math.max(buckets.generationOf(name), record.nextGeneration ?? 0);
        const homed = this.#withHome(record, wanted);
        return typeof homed === "string"
          ? refused(homed)
          : withBucket(record, inGeneration(homed, generation));
      }, true);
      if (created.type !== "refused") return created;
      await ringRegister.replaceRecord((record) => withoutReservation(record, name));
      return created;
    }
    await ringRegister.replaceRecord((record) => withoutReservation(record, name));
    if (isOrdinary()) return taken(name, "is ordinary");
    return {
      type: "failed",
      reason: `it needs a majority of the owners, and ${ownerInquiry.whyNoMajority}`,
    };
  }

  /** The bucket with its home under this ring, or the clause that refuses it. */
  #withHome(record: RingRecord, bucket: LinearizableBucket): LinearizableBucket | string {
    const ring = new RingView(record);
    const { regions } = ring;
    if (regions[0] === "") {
      return bucket.home === undefined
        ? bucket
        : "the cluster has no regions: leave the home out, or run `coterie ring name-region NAME` first";
    }
    // The home may be joining or leaving.
    if (record.phase !== "stable") return RING_CHANGING;
    const { name, n, home = regions.length === 1 ? regions[0]! : ALL_REGIONS } = bucket;
    // No home survives the loss of either of two regions, so a person must choose.
    if (bucket.home === undefined && regions.length === 2) {
      const command = `coterie bucket create ${name} --mode linearizable --home ${regions[0]}`;
      return `with two regions, a linearizable bucket needs a home, which is the region that stores its keys: run "${command}", or name ${regions[1]} instead. The keys are lost if their home is lost`;
    }
    const isSpread = home === ALL_REGIONS;
    if (!isSpread && !regions.includes(home)) {
      return `there is no region ${JSON.stringify(home.slice(0, 80))}: its home can be ${regions.join(", ")} or ${ALL_REGIONS}`;
    }
    const needed = isSpread ? Math.ceil(n / regions.length) : n;
    const small = (isSpread ? regions : [home]).find(
      (region) => ownersIn(record.owners, region).length < needed,
    );
    if (small === undefined || regions.length === 1) return { ...bucket, home };
    return `with n=${n}, region ${small} needs ${needed} owners: add nodes to it, or choose a lower n`;
  }

  /**
   * Takes a bucket out of the ring. Shards refuse its keys from that epoch on. With `keepsSettings`, an empty bucket
   * takes its place in the same step. Succeeds as well if this generation has left the ring before.
   */
  async drop(
    name: string,
    generation: number,
    keepsSettings: boolean,
  ): Promise<Failure | undefined> {
    const outcome = await this.#parts.ringRegister.replaceRecord(
      (record) => withoutBucket(record, name, generation, keepsSettings),
      true,
    );
    if (outcome.type === "done" || outcome.reason === GONE) {
      await this.#spread();
      return undefined;
    }
    return outcome.type === "inDoubt"
      ? failure(
          Error_Code.IN_DOUBT,
          `bucket "${name}" may have been dropped: drop it again (${outcome.reason})`,
        )
      : recordFailure(Error_Code.UNAVAILABLE, `bucket "${name}" was not dropped`, outcome.reason);
  }

  /** Adds and drops indexes of this generation of a bucket. Returns the bucket as it is then. */
  async changeIndexes(
    { name, generation }: WireBucket,
    change: IndexChange,
  ): Promise<WireBucket | Failure> {
    const outcome = await this.#parts.ringRegister.replaceRecord(
      (record) => withChangedIndexes(record, name, generation, change),
      true,
    );
    const subject = `the indexes of bucket "${name}"`;
    if (outcome.type === "inDoubt") {
      const sentence = `${subject} may have been changed: repeat the request (${outcome.reason})`;
      return failure(Error_Code.IN_DOUBT, sentence);
    }
    const reason = outcome.type === "done" ? UNCHANGED : outcome.reason;
    if (reason === UNCHANGED) await this.#spread();
    const bucket = this.describe(name);
    if (reason === UNCHANGED && bucket !== undefined) return bucket;
    const mayPass = outcome.type !== "refused" || [RING_CHANGING, GONE, UNCHANGED].includes(reason);
    const code = mayPass ? Error_Code.UNAVAILABLE : Error_Code.INVALID;
    return recordFailure(code, `${subject} were not changed`, bucket ? reason : GONE);
  }

  /**
   * Waits until the owners that can be reached serve under the new ring. A node that does not know a bucket asks a
   * majority of them, and so it finds out.
   */
  async #spread(): Promise<void> {
    const { self, cluster, ringGossip, peers } = this.#parts;
    await ringGossip.agreeWith(self);
    const up = cluster.ring.record.owners.filter(({ id }) => id !== self && peers.isUp(id));
    await ringGossip.spread(up.map(({ id }) => id));
  }
}

const RESERVED = "somebody creates it just now";
const UNCHANGED = "they are as wanted already";
const GONE = "it was dropped before";
const refused = (reason: string): ChangeVerdict => ({ type: "refused", reason });

function withReservation(record: RingRecord, name: string): ChangeVerdict {
  const { epoch, linearizable = [], reserved = [], phase } = record;
  if (linearizable.some((each) => each.name === name)) return refused("it exists already");
  if (reserved.includes(name)) return refused(RESERVED);
  if (phase !== "stable") return refused(RING_CHANGING);
  if (linearizable.length + reserved.length >= BUCKETS_MAX) {
    return refused(
      `there are ${BUCKETS_MAX} linearizable buckets already: put more keys into one of them`,
    );
  }
  const all = [...reserved, name].sort();
  return { type: "accepted", record: { ...record, epoch: epoch + 1, reserved: all } };
}

/** Frees a name. Whoever is about to create the bucket notices, and does not. */
export function withoutReservation(
  { reserved = [], ...record }: RingRecord,
  name: string,
): ChangeVerdict {
  if (!reserved.includes(name)) return refused("it is not reserved");
  const others = reserved.filter((each) => each !== name);
  const next = { ...record, epoch: record.epoch + 1 };
  return { type: "accepted", record: others.length === 0 ? next : { ...next, reserved: others } };
}

function withBucket(record: RingRecord, bucket: LinearizableBucket): ChangeVerdict {
  const { linearizable = [], phase } = record;
  if (linearizable.some(({ name }) => name === bucket.name)) return refused("it exists already");
  if (phase !== "stable") return refused(RING_CHANGING);
  const verdict = withoutReservation(record, bucket.name);
  if (verdict.type === "refused") {
    return refused("another node has created an ordinary bucket of this name, or has failed to");
  }
  const all = [...linearizable, bucket].sort((a, b) => (a.name < b.name ? -1 : 1));
  return { type: "accepted", record: { ...verdict.record, linearizable: all } };
}

function withoutBucket(
  { linearizable = [], ...record }: RingRecord,
  name: string,
  generation: number,
  keepsSettings: boolean,
): ChangeVerdict {
  const old = linearizable.find((each) => each.name === name);
  if (old === undefined || (old.generation ?? 0) !== generation) return refused(GONE);
  if (record.phase !== "stable") return refused(RING_CHANGING);
  const nextGeneration = Math.max(generation, record.nextGeneration ?? 0) + 1;
  const all = keepsSettings
    ? linearizable.with(linearizable.indexOf(old), inGeneration(old, nextGeneration))
    : linearizable.filter((each) => each !== old);
  const next = { ...record, epoch: record.epoch + 1, nextGeneration };
  return { type: "accepted", record: all.length === 0 ? next : { ...next, linearizable: all } };
}

function withChangedIndexes(
  record: RingRecord,
  name: string,
  generation: number,
  change: IndexChange,
): ChangeVerdict {
  const { linearizable = [], epoch } = record;
  const old = linearizable.find((each) => each.name === name);
  if (old === undefined || (old.generation ?? 0) !== generation) return refused(GONE);
  const known = withIndexChange(old.indexes ?? [], change);
  if (typeof known === "string") return refused(known);
  if (sameIndexes(known, old.indexes)) return refused(UNCHANGED);
  if (record.phase !== "stable") return refused(RING_CHANGING);
  const all = linearizable.with(linearizable.indexOf(old), withIndexes(old, known));
  return { type: "accepted", record: { ...record, epoch: epoch + 1, linearizable: all } };
}

function withIndexes(
  { indexes: _, ...bucket }: LinearizableBucket,
  known: readonly KnownIndex[] | undefined,
): LinearizableBucket {
  const inForce = indexesOf({ name: bucket.name, indexes: known });
  const indexes = inForce.map(({ name, fields }) => ({ name, fields }));
  return indexes.length === 0 ? bucket : { ...bucket, indexes };
}

function existing(known: LinearizableBucket, wanted: LinearizableBucket) {
  if (wanted.home !== undefined && wanted.home !== known.home) {
    return taken(
      known.name,
      known.home === undefined ? "has no home" : `has the home ${known.home}`,
    );
  }
  if (known.n === wanted.n) return { bucket: toWire(known), existed: true };
  return taken(known.name, `has n=${known.n}, not ${wanted.n}`);
}

function taken(name: string, how: string): Failure {
  return failure(
    Error_Code.BUCKET_EXISTS,
    `bucket "${name}" exists and ${how}, and that never changes: choose another name`,
  );
}

function toWire({ name, n, home, indexes, generation = 0 }: LinearizableBucket): WireBucket {
  const majority = Math.floor(n / 2) + 1;
  const numbers = { n, r: majority, w: majority, rMin: majority, wMin: majority };
  return create(BucketSchema, {
    name,
    generation,
    home,
    ...numbers,
    ...indexesToWire(indexes),
    mode: BucketMode.LINEARIZABLE,
  });
}
