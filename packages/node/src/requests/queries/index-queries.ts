import { encodeUtf8, type NodeId, sleep } from "@coterie/core";
import { requiredCount } from "@coterie/quorum";
import { PAGE_BYTES_MAX, type TermRange, VIEW } from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type QueryIndexRequest,
  type QueryIndexResponse,
  type Receipt,
  ReceiptSchema,
  Regions,
} from "@coterie/wire";
import { hasFields, indexesOf, type NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import type { Origin } from "../../cluster/overload/fair-queue.ts";
import { KEY_SLOTS, keySlotOf } from "../../cluster/overload/key-slot.ts";
import { withinTime } from "../../local/background/within-time.ts";
import { droppedBucket, whyInvalidBucketName } from "../../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { PAGE_ENTRIES, whyInvalidLimit } from "../../local/wire/range.ts";
import { consistencyOf, whyInvalidQuorum } from "../../local/wire/request-checks.ts";
import { whyNoSuchRead } from "../conditions.ts";
import type { RequestPath, RequestPathParts } from "../serve.ts";
import { bindToGeneration } from "../target-resolver.ts";
import {
  type IndexRead,
  IndexStep,
  type IndexStepParts,
  type SteppedEntries,
} from "./index-step.ts";
import {
  bucketNamed,
  isOrdinary,
  type QueriedBucket,
  ringOfReads,
  storedIndexOf,
} from "./queried-bucket.ts";
import { startOfPage } from "./query-cursor.ts";
import { QueryPage } from "./query-page.ts";
import { type KeyCheck, readKey } from "./read-key.ts";

export type IndexQueriesParts = RequestPathParts &
  IndexStepParts &
  Pick<Core, "installedRing" | "store">;

interface Target {
  readonly bucket: QueriedBucket;
  readonly index: NamedIndex;
}

const NOTHING = new Uint8Array(0);
/** A new index of a small bucket is built in a moment. So a query waits this long, and looks again after each pause. */
const BUILD = { waitMs: 500, pauseMs: 50 };
/** Clocks differ a little. So a linearizable key is read for this long after its expiry, which deletes it. */
const FRESHLY_EXPIRED_MS = 1_000;

/** Answers queries of indexes, at any node. docs/internals/indexes.md explains the rules. */
export class IndexQueries {
  readonly #parts: IndexQueriesParts;
  readonly #path: RequestPath;
  /** What the last pages of an index have cost, by the `keySlotOf` its name. */
  readonly #keys = new Uint16Array(KEY_SLOTS);
  readonly #keyBytes = new Uint32Array(KEY_SLOTS);

  constructor(parts: IndexQueriesParts, path: RequestPath) {
    this.#parts = parts;
    this.#path = path;
  }

  /** A query passes the gate once, with the cost of all its gets. */
  async query(
    request: QueryIndexRequest,
    origin: Origin | undefined,
  ): Promise<QueryIndexResponse | Failure> {
    const { bucket, limit = PAGE_ENTRIES.usual } = request;
    const why = whyInvalidBucketName(bucket) ?? whyInvalidLimit(limit) ?? whyInvalidQuorum(request);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const deadlineMs = this.#parts.clock.monotonicMs() + this.#path.timeoutMs(request);
    const keySlot = keySlotOf(bucket, encodeUtf8(request.index));
    const keys = this.#keys[keySlot]!;
    const bytes = Math.min(keys * this.#keyBytes[keySlot]!, 2 * PAGE_BYTES_MAX);
    const cost = { bucketName: bucket, bytes, deadlineMs, keySlot, permits: 1 + keys, origin };
    return this.#path.gateFor(request).pass(cost, () => this.#answer(request, keySlot, deadlineMs));
  }

  async #answer(
    request: QueryIndexRequest,
    keySlot: number,
    deadlineMs: number,
  ): Promise<QueryIndexResponse | Failure> {
    const { clock, timers, readiness } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const beganMs = clock.monotonicMs();
    const waitsUntilMs = beganMs + Math.min(BUILD.waitMs, (deadlineMs - beganMs) / 4);
    let unbuilt: Failure | undefined;
    for (let isCertain: boolean | undefined; ;) {
      const target = this.#find(request, isCertain ?? true);
      const answer = isFailure(target)
        ? target
        : await this.#page(request, target, keySlot, deadlineMs);
      if (!isFailure(answer)) return answer;
      if (answer !== target) {
        // If the time runs out during a further look, the build is still the reason.
        const isLate =
          answer.code === Error_Code.UNAVAILABLE && deadlineMs - clock.monotonicMs() <= 1;
        if (answer.builtShare === undefined) return (isLate && unbuilt) || answer;
        unbuilt = answer;
      }
      // This node may have missed a new index, or a drop. Or the replicas have not heard of the index yet.
      if (isCertain === undefined)
        isCertain = await this.#refresh(request.bucket, answer === target, deadlineMs);
      else if (answer === target || clock.monotonicMs() >= waitsUntilMs) return answer;
      else await sleep(timers, BUILD.pauseMs);
    }
  }

  /** Exchanges the definition with the owners. Returns whether a majority has answered. */
  async #refresh(name: string, isUnknown: boolean, deadlineMs: number): Promise<boolean> {
    const { clock, timers, buckets, bucketFinder } = this.#parts;
    const refresh = async (): Promise<boolean> =>
      (await bucketFinder.refresh(name)) &&
      (!isUnknown ||
        buckets.getForClients(name) !== undefined ||
        (await bucketFinder.refreshRing()));
    const [isCertain] = await withinTime(timers, (deadlineMs - clock.monotonicMs()) / 2, [
      refresh(),
    ]);
    return isCertain === true;
  }

  /** The index of a query, as far as this node knows. Only if that `isCertain`, the failure is final. */
  #find(request: QueryIndexRequest, isCertain: boolean): Target | Failure {
    const { buckets } = this.#parts;
    const { bucket: name, fields } = request;
    const bucket = bucketNamed(this.#parts, name);
    const index = bucket && indexesOf(bucket).find((each) => each.name === request.index);
    // Unlike a write, a query that names no generation may go on in a later one.
    const refused = bucket && bindToGeneration({ generation: request.generation }, bucket);
    if (refused !== undefined) return refused;
    if (bucket && index && (fields.length === 0 || hasFields(index, fields)))
      return { bucket, index };
    const wanted = `index ${JSON.stringify(request.index.slice(0, 80))}`;
    if (!isCertain) {
      const sentence = `this node does not know ${wanted} of bucket "${name}", and too few owners answer to tell it: try again`;
      return failure(Error_Code.UNAVAILABLE, sentence);
    }
    if (bucket !== undefined)
      return failure(Error_Code.INVALID, whyNoIndex(bucket, index, wanted, fields));
    if (buckets.isDroppedName(name)) return droppedBucket(name, buckets.generationOf(name));
    return failure(Error_Code.BUCKET_UNKNOWN, `there is no bucket "${name}", and so no ${wanted}`);
  }

  async #page(
    asked: QueryIndexRequest,
    { bucket, index }: Target,
    keySlot: number,
    deadlineMs: number,
  ): Promise<QueryIndexResponse | Failure> {
    const { self, clock, clockCheck, cluster } = this.#parts;
    const request = { ...asked, generation: bucket.generation ?? 0 };
    const { reverse, limit = PAGE_ENTRIES.usual } = request;
    const r = requiredOf(request, bucket);
    if (typeof r === "string") return failure(Error_Code.INVALID, r);
    const start = startOfPage(request, index, cluster.clusterId);
    if (typeof start === "string") return failure(Error_Code.INVALID, start);
    const { terms, cursor } = start;
    const read = {
      name: index.name,
      index: storedIndexOf(bucket, index),
      n: bucket.n,
      r,
      reverse,
      view: terms.view & VIEW.texts,
      expiredByMs: isOrdinary(bucket)
        ? clockCheck.earliestMs
        : Math.max(0, clockCheck.clusterMs - FRESHLY_EXPIRED_MS),
      deadlineMs,
    };

    const heard = new Set<NodeId>();
    const receipts: Receipt[] = [];
    const check: KeyCheck = {
      request,
      fields: index.fields,
      terms,
      get: async (get) => {
        const answer = await this.#path.serve("get", get, { isOwn: true }, deadlineMs);
        if (!isFailure(answer)) receipts.push(answer.receipt!);
        return answer;
      },
    };
    const halfTimeMs = (clock.monotonicMs() + deadlineMs) / 2;
    const eachRegion = request.regions === Regions.EACH;
    const filling = new QueryPage({
      range: terms,
      reverse,
      limit,
      cursor,
      keyBytes: this.#keyBytes[keySlot]!,
      isLate: () => clock.monotonicMs() >= halfTimeMs,
      readKey: (rowKey) => readKey(check, rowKey),
      readEntries: async (range, wanted) => {
        const entries = await this.#step(read, bucket, eachRegion, range, wanted);
        if (!isFailure(entries)) for (const node of entries.heard) heard.add(node);
        return entries;
      },
    });
    const page = await filling.fill();
    if (isFailure(page)) return page;
    const { keys, bytes } = filling.cost;
    // One cheap page does not hide the costly ones of its index.
    this.#keys[keySlot] = Math.max(keys, this.#keys[keySlot]! / 2);
    if (keys > 0) this.#keyBytes[keySlot] = bytes / keys;
    const ring = ringOfReads(this.#parts, bucket, eachRegion);
    const required = r ?? Math.floor(bucket.n / 2) + 1;
    const w = isOrdinary(bucket) ? (bucket.wLowest ?? bucket.w) : required;
    const receipt = create(ReceiptSchema, {
      epoch: ring.record.epoch,
      acknowledged: [...heard],
      primaries: heard.size,
      required,
      intersects: required + w > bucket.n && receipts.every(({ intersects }) => intersects),
      coordinator: self,
      ...(isOrdinary(bucket) &&
        ring.regions[0] !== "" && { regions: { names: [...ring.readRegions] } }),
    });
    return {
      $typeName: "coterie.v1.QueryIndexResponse",
      matches: page.matches,
      next: page.next === undefined ? NOTHING : start.encode(page.next),
      receipt,
      lookedAt: keys,
      linearizable: !isOrdinary(bucket),
    };
  }

  /** A step that fails while a new ring comes begins again under that one. */
  async #step(
    read: IndexRead,
    bucket: QueriedBucket,
    eachRegion: boolean,
    range: TermRange,
    wanted: number,
  ): Promise<SteppedEntries | Failure> {
    const { clock, timers, cluster, installedRing } = this.#parts;
    for (;;) {
      const ring = ringOfReads(this.#parts, bucket, eachRegion);
      const entries = await new IndexStep(this.#parts, read, ring).run(range, wanted);
      const leftMs = read.deadlineMs - clock.monotonicMs();
      if (!isFailure(entries) || leftMs < 1) return entries;
      await withinTime(timers, leftMs / 2, [installedRing.untilInstalled()]);
      if (cluster.ring.record.epoch === ring.record.epoch) return entries;
    }
  }
}

/** The R of a query, or the sentence that refuses it. Undefined: a majority. */
function requiredOf(
  request: QueryIndexRequest,
  bucket: QueriedBucket,
): number | string | undefined {
  if (!isOrdinary(bucket)) return whyNoSuchRead(request, { mode: "linearizable" });
  const required = requiredCount("r", consistencyOf(request.r, request), bucket);
  return required.type === "count" ? required.count : required.detail;
}

/** `other` has the wanted name, but not the `expected` fields. */
function whyNoIndex(
  bucket: QueriedBucket,
  other: NamedIndex | undefined,
  wanted: string,
  expected: readonly string[],
): string {
  const subject = `bucket "${bucket.name}"`;
  if (isOrdinary(bucket) && bucket.mode === "types")
    return `${subject} has data types, and such a bucket has no indexes`;
  if (other !== undefined)
    return `${wanted} of ${subject} has the fields ${other.fields.join(", ")}, and the query expects ${expected.join(", ").slice(0, 600)}: declare the index under another name, or drop the old one with "coterie index drop ${bucket.name} ${other.name}"`;
  const names = indexesOf(bucket).map(({ name }) => name);
  const has = names.length === 0 ? "none" : names.join(", ");
  const declare = expected.length === 0 ? "declare it where you open the bucket, or " : "";
  return `${subject} has no ${wanted} (it has ${has}): ${declare}add it with "coterie index add"`;
}
