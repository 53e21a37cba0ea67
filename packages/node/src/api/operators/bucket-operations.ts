import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import {
  type AlterBucketRequest,
  type AlterBucketResponse,
  AlterBucketResponseSchema,
  BucketMode,
  create,
  type DropBucketRequest,
  type DropBucketResponse,
  DropBucketResponseSchema,
  Error_Code,
  type GetStatusResponse,
  type SetFeedRequest,
  type SetFeedResponse,
  type Bucket as WireBucket,
} from "@coterie/wire";
import {
  type Definition,
  definitionFromWire,
  inGeneration,
  knownDefinition,
  markOfDrop,
  sameDefinition,
} from "../../cluster/buckets/bucket-definition.ts";
import { flagsOf, SETTING_NAMES, SETTINGS } from "../../cluster/buckets/bucket-settings.ts";
import { describeBucket } from "../../cluster/buckets/feed-of-bucket.ts";
import {
  type IndexChange,
  sameIndexes,
  withIndexChange,
} from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import { type SetFeedParts, setFeed, unchangedFeed } from "../../features/feed/set-feed.ts";
import type { LinearizableBuckets } from "../../linearizable/linearizable-buckets.ts";
import { bucketToWire, droppedBucket, whyInvalidBucketName } from "../../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { whyNoIndexChange } from "../../requests/define-bucket.ts";

export interface BucketOperationsParts
  extends SetFeedParts,
    Pick<Core, "readiness" | "buckets" | "bucketFinder"> {
  readonly linearizableBuckets: LinearizableBuckets;
  /** The other members that may serve clients. */
  readonly living: () => readonly NodeId[];
  readonly status: () => Promise<GetStatusResponse | Failure>;
}

/** How often the owners are asked before a command fails. On a busy cluster, their first answers may come too late. */
const ASKINGS = 3;
const LISTED_DROPS_MAX = 20_000;

/**
 * Drops buckets and changes their settings. Both first read the name's entry from a majority of the owners, and then
 * store a later one on a majority. So each command builds on all that have succeeded before it.
 */
export class BucketOperations {
  readonly #parts: BucketOperationsParts;

  constructor(parts: BucketOperationsParts) {
    this.#parts = parts;
  }

  async drop(request: DropBucketRequest): Promise<DropBucketResponse | Failure> {
    const { buckets, linearizableBuckets } = this.#parts;
    const { name, keepSettings, lookUp } = request;
    const found = await this.#find(name, "dropping a bucket");
    if (found !== undefined && isFailure(found)) return found;
    const present = found?.generation ?? buckets.generationOf(name);
    const { generation = present } = request;
    const mark = markOfDrop(name, generation + 1);
    if (generation < present && !lookUp) {
      // A repeated request. The first one may have reached too few nodes.
      const stored = await this.#publish(mark, "dropped");
      return "unheard" in stored ? create(DropBucketResponseSchema, stored) : stored;
    }
    if (found === undefined) return this.#unknown(name);
    if (generation > present) {
      return failure(
        Error_Code.INVALID,
        `bucket "${name}" has generation ${present}, not ${generation}`,
      );
    }
    if (lookUp) return create(DropBucketResponseSchema, { bucket: found });
    // The mark has no effect while the ring names the bucket. Afterwards it keeps writes from creating an ordinary one.
    const isLinearizable = found.mode === BucketMode.LINEARIZABLE;
    const next = keepSettings && !isLinearizable ? settingsOf(found) : mark;
    if (typeof next === "string") return failure(Error_Code.INVALID, next);
    const stored = await this.#publish(inGeneration(next, generation + 1), "dropped");
    if (!("unheard" in stored)) return stored;
    const refusal = isLinearizable
      ? await linearizableBuckets.drop(name, generation, keepSettings)
      : undefined;
    if (refusal !== undefined) return this.#withTroubles(refusal);
    return create(DropBucketResponseSchema, { bucket: found, ...stored });
  }

  async alter(request: AlterBucketRequest): Promise<AlterBucketResponse | Failure> {
    const { name } = request;
    const found = (await this.#find(name, "changing a bucket")) ?? this.#unknown(name);
    if (isFailure(found)) return found;
    const change = { add: request.addIndexes, drop: request.dropIndexes };
    const why =
      whyFixed(found, request) ??
      whyInvalid(found, request) ??
      whyNoIndexChange(this.#parts, found, change);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const answer = await (found.mode === BucketMode.LINEARIZABLE
      ? this.#alterLinearizable(found, change)
      : this.#alterOrdinary(found, request, change));
    if (isFailure(answer)) return answer;
    const { r, w, ttlMs, indexes } = answer.bucket!;
    const hasSameNumbers = found.r === r && found.w === w && found.ttlMs === ttlMs;
    answer.unchanged = hasSameNumbers && sameIndexes(found.indexes, indexes);
    return answer;
  }

  async #alterOrdinary(
    found: WireBucket,
    request: AlterBucketRequest,
    change: IndexChange,
  ): Promise<AlterBucketResponse | Failure> {
    const { name } = found;
    const next = altered(found, request, change);
    if (typeof next === "string") return failure(Error_Code.INVALID, next);
    const stored = await this.#publish(next, "changed");
    if (!("unheard" in stored)) return stored;
    const stands = this.#parts.buckets.getKnown(name);
    if (stands === undefined) return this.#unknown(name);
    const again = withIndexChange(stands.indexes ?? [], change);
    const hasIndexes = typeof again !== "string" && sameIndexes(again, stands.indexes);
    if (!hasIndexes || (namesNumbers(request) && !sameDefinition(stands, next))) {
      const sentence = `somebody else has changed bucket "${name}" at the same time: look at it, and change it again`;
      return failure(Error_Code.IN_DOUBT, sentence);
    }
    const bucket = describeBucket(this.#parts.cluster, stands);
    return create(AlterBucketResponseSchema, { bucket, ...stored });
  }

  async #alterLinearizable(
    found: WireBucket,
    change: IndexChange,
  ): Promise<AlterBucketResponse | Failure> {
    const { cluster, peers, linearizableBuckets } = this.#parts;
    const bucket = await linearizableBuckets.changeIndexes(found, change);
    if (isFailure(bucket)) return bucket;
    const owners = oldAndNewOwners(cluster.ring.record);
    const unheard = owners.filter((id) => id !== cluster.self && !peers.isUp(id));
    return create(AlterBucketResponseSchema, { bucket, unheard });
  }

  async setFeed(request: SetFeedRequest): Promise<SetFeedResponse | Failure> {
    const { bucket: name } = request;
    const found = (await this.#find(name, "changing a feed")) ?? this.#unknown(name);
    const answer = isFailure(found) ? found : await setFeed(this.#parts, found, request);
    if (!isFailure(answer) || answer.code !== Error_Code.UNAVAILABLE) return answer;
    const known = this.#parts.linearizableBuckets.get(name) ?? this.#parts.buckets.getKnown(name);
    return unchangedFeed(this.#parts, known, request) ?? answer;
  }

  /**
   * Asks the owners for a bucket that this node does not know. Unless this fails, the node then has the bucket, or may
   * say that there is none.
   */
  async lookUp(name: string): Promise<Failure | undefined> {
    const { readiness, buckets, bucketFinder, linearizableBuckets } = this.#parts;
    const isKnown = (): boolean => !!(buckets.get(name) ?? linearizableBuckets.get(name));
    if (isKnown() || whyInvalidBucketName(name) !== undefined) return undefined;
    if (readiness.refusal) return readiness.refusal;
    const found = await bucketFinder.find(name);
    return found.type === "refused" && !isKnown() ? found.failure : undefined;
  }

  /** The names whose bucket was dropped, and not created again: those `among` a list, or as many as an answer takes. */
  listDropped(among: readonly string[] = []): { readonly name: string }[] {
    const { buckets, linearizableBuckets } = this.#parts;
    return [...(among.length > 0 ? among : buckets.names(LISTED_DROPS_MAX))]
      .filter((name) => buckets.isDroppedName(name) && !linearizableBuckets.get(name))
      .sort()
      .map((name) => ({ name }));
  }

  /** The bucket as a majority of the owners knows it. Undefined if there is none. */
  async #find(name: string, what: string): Promise<WireBucket | Failure | undefined> {
    const { readiness, buckets, bucketFinder, linearizableBuckets } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const why = whyInvalidBucketName(name);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    let isCertain = false;
    for (let times = 0; times < ASKINGS && !isCertain; times++)
      isCertain = await bucketFinder.refresh(name);
    // An old ring may lack a linearizable bucket, or name one whose place an ordinary bucket has taken.
    const needsRing = buckets.getKnown(name) === undefined || linearizableBuckets.get(name);
    if (!isCertain || (needsRing && !(await bucketFinder.refreshRing()))) {
      const sentence = `${what} needs a majority of the owners, and too few answer: nothing was changed. "coterie status" shows which are down`;
      return this.#withTroubles(failure(Error_Code.UNAVAILABLE, sentence));
    }
    const ordinary = buckets.getKnown(name);
    return linearizableBuckets.describe(name) ?? (ordinary && bucketToWire(ordinary));
  }

  /** Stores an entry on a majority of the owners, and during a ring change also on a majority of the new ones. */
  async #publish(entry: Definition, done: string): Promise<{ unheard: NodeId[] } | Failure> {
    const { cluster, buckets, living } = this.#parts;
    const obstacle = await buckets.storeDrop(entry);
    if (obstacle !== undefined) {
      // A commit that has failed can still be on the disk.
      const sentence = `${cluster.self} cannot store the drop of bucket "${entry.name}", and goes on serving it (${obstacle}): repeat the command when its disk works, or at another node`;
      return this.#withTroubles(failure(Error_Code.IN_DOUBT, sentence));
    }
    const { heard, isStored } = await buckets.publish(entry);
    const { record } = cluster.ring;
    const nodes = new Set([...oldAndNewOwners(record), ...living()]);
    const unheard = [...nodes].filter((id) => !heard.has(id)).sort();
    if (isStored) return { unheard };
    const sentence = `bucket "${entry.name}" may have been ${done}, but ${nodesInWords(unheard)} did not confirm it: repeat the command`;
    return this.#withTroubles(failure(Error_Code.IN_DOUBT, sentence));
  }

  /** Adds what is wrong with nodes that run. An owner with a full disk, for example, confirms nothing. */
  async #withTroubles(failed: Failure): Promise<Failure> {
    const status = await this.#parts.status();
    const degraded = isFailure(status) ? [] : status.nodes.filter((node) => node.degraded !== "");
    const troubles = degraded.map((node) => `${node.id} says: ${node.degraded}`);
    return { ...failed, message: [failed.message, ...troubles].join(". ") };
  }

  #unknown(name: string): Failure {
    const { buckets } = this.#parts;
    if (buckets.isDroppedName(name)) return droppedBucket(name, buckets.generationOf(name));
    const sentence = `there is no bucket "${name}": "coterie bucket list" shows those that exist`;
    return failure(Error_Code.BUCKET_UNKNOWN, sentence);
  }
}

/** The settings alone, without generation and revision. An operator has seen them, and so has chosen them all. */
function settingsOf(bucket: WireBucket): Definition | string {
  return definitionFromWire({ ...bucket, unchosen: 0, home: undefined });
}

/** What a request makes of an ordinary bucket, or the sentence that refuses it. */
function altered(
  old: WireBucket,
  request: AlterBucketRequest,
  change: IndexChange,
): Definition | string {
  const known = knownDefinition(old);
  if (typeof known === "string") return known;
  const next = namesNumbers(request) ? revised(old, request) : known;
  if (typeof next === "string") return next;
  const indexes = withIndexChange(known.indexes ?? [], change);
  if (typeof indexes === "string") return indexes;
  return indexes.length === 0 ? next : { ...next, indexes };
}

function namesNumbers({ r, w, ttlMs, noTtl }: AlterBucketRequest): boolean {
  return (r ?? w ?? ttlMs) !== undefined || noTtl;
}

/** The next revision of a bucket, or the sentence that refuses it. */
function revised(old: WireBucket, request: AlterBucketRequest): Definition | string {
  const { r = old.r, w = old.w, ttlMs = request.noTtl ? 0 : old.ttlMs } = request;
  const settings = settingsOf({ ...old, r, w, ttlMs });
  if (typeof settings === "string") return settings;
  return {
    ...inGeneration(settings, old.generation),
    revision: old.revision + 1,
    rLowest: Math.min(r, old.rLowest || old.r),
    wLowest: Math.min(w, old.wLowest || old.w),
  };
}

function whyInvalid(bucket: WireBucket, request: AlterBucketRequest): string | undefined {
  const { name, n, mode } = bucket;
  const { r, w, ttlMs, noTtl, addIndexes, dropIndexes } = request;
  const namesIndexes = addIndexes.length + dropIndexes.length > 0;
  if (mode === BucketMode.LINEARIZABLE && (namesNumbers(request) || !namesIndexes)) {
    return `bucket "${name}" is linearizable, and has nothing to change but its indexes: its calls always need a majority, and each put says when its value expires`;
  }
  if (!namesNumbers(request) && !namesIndexes)
    return "nothing to change: name r, w, a time to live or an index";
  for (const [field, value = 1] of Object.entries({ r, w })) {
    if (value < 1 || value > n)
      return `${field}=${value} is outside 1 to ${n}: bucket "${name}" has n=${n}`;
  }
  if (ttlMs === undefined) return undefined;
  if (noTtl) return "ttl_ms and no_ttl contradict each other: name one of them";
  return ttlMs > 0
    ? undefined
    : `ttl_ms=${ttlMs} is not above 0: to keep values for ever, set no_ttl`;
}

/** Refuses a change that would move or convert data, and names the commands that do so. */
function whyFixed(old: WireBucket, request: AlterBucketRequest): string | undefined {
  const { name, n = old.n, rMin = old.rMin, wMin = old.wMin } = request;
  const mode = request.mode || old.mode;
  const asked = { ...old, n, mode, rMin, wMin };
  const fixed = SETTING_NAMES.filter((each) => SETTINGS[each].isFixed && asked[each] !== old[each]);
  if (fixed.length === 0) return undefined;
  const isLinearizable = mode === BucketMode.LINEARIZABLE;
  // Quorums belong to their N, so another N begins with its defaults.
  const kept = n !== old.n ? { r: 0, w: 0, rMin: 0, wMin: 0 } : old;
  const wanted = {
    r: request.r ?? kept.r,
    w: request.w ?? kept.w,
    rMin: request.rMin ?? kept.rMin,
    wMin: request.wMin ?? kept.wMin,
    ttlMs: request.ttlMs ?? (request.noTtl ? 0 : old.ttlMs),
  };
  // Nobody should drop a bucket and find out then that the new one cannot be created.
  const checked = settingsOf({
    ...old,
    ...wanted,
    n,
    mode: isLinearizable ? BucketMode.SIBLINGS : mode,
    indexes: mode === BucketMode.TYPES ? [] : old.indexes,
  });
  if (typeof checked === "string") return checked;
  const home = old.home === undefined ? "" : ` --home ${old.home}`;
  const settings = isLinearizable
    ? `--n ${checked.n} --mode linearizable${home} ${flagsOf({ indexes: checked.indexes ?? [] })}`.trim()
    : flagsOf(checked);
  const creation = (bucket: string): string => `bucket create ${bucket} ${settings}`;
  const commands =
    mode !== old.mode
      ? [
          `export ${name} ${name}.ndjson`,
          creation("NEW_NAME"),
          `import NEW_NAME ${name}.ndjson`,
          `bucket drop ${name} --yes`,
        ]
      : [
          "backup DIRECTORY",
          `bucket drop ${name} --yes`,
          creation(name),
          `restore DIRECTORY --merge --bucket ${name}`,
        ];
  const lines = commands.map((command) => `\n  coterie ${command}`).join("");
  return `${fixed.map((each) => SETTINGS[each].flag).join(" and ")} of bucket "${name}" cannot change. To move its data to a new bucket, stop its writers and run:${lines}`;
}
