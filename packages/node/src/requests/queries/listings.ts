import {
  PAGE_BYTES_MAX,
  positionOfKey,
  positionsOfGroups,
  rangeAfter,
} from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type ListRequest,
  type ListResponse,
  ListResponseSchema,
} from "@coterie/wire";
import type { Origin } from "../../cluster/overload/fair-queue.ts";
import { permitsFor } from "../../cluster/overload/permits.ts";
import { droppedBucket, whyInvalidBucketName } from "../../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { PAGE_ENTRIES, rangeOf, whyInvalidRange } from "../../local/wire/range.ts";
import { KEY_BYTES_MAX, whyInvalidQuorum } from "../../local/wire/request-checks.ts";
import type { RequestPath } from "../serve.ts";
import { bindToGeneration } from "../target-resolver.ts";
import { edgeOfGroup, type KeyFilter, ListingPage } from "./listing-page.ts";
import { PageReader, type PageReaderParts } from "./page-reader.ts";
import { bucketNamed, type QueriedBucket } from "./queried-bucket.ts";

const NOTHING = new Uint8Array(0);
const KEY_ORDER = { name: "", fields: [] };

/** Lists the keys of buckets in their order, at any node. docs/internals/listings.md explains the rules. */
export class Listings {
  readonly #parts: PageReaderParts;
  readonly #path: RequestPath;

  constructor(parts: PageReaderParts, path: RequestPath) {
    this.#parts = parts;
    this.#path = path;
  }

  async list(
    request: ListRequest,
    origin: Origin | undefined,
    isShown: KeyFilter | undefined,
  ): Promise<ListResponse | Failure> {
    const { bucket: bucketName, limit = PAGE_ENTRIES.usual, keysOnly } = request;
    const why =
      whyInvalidBucketName(bucketName) ?? whyInvalidListing(request) ?? whyInvalidQuorum(request);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const deadlineMs = this.#parts.clock.monotonicMs() + this.#path.timeoutMs(request);
    const bytes = keysOnly ? 0 : (limit / PAGE_ENTRIES.max) * PAGE_BYTES_MAX;
    const cost = { bucketName, bytes, permits: permitsFor(limit, 0), deadlineMs, origin };
    return this.#path.gateFor(request).pass(cost, async () => {
      const bucket = this.#parts.readiness.refusal ?? (await this.#find(request));
      if (bucket === undefined) {
        const { self: coordinator, cluster } = this.#parts;
        return create(ListResponseSchema, {
          receipt: { epoch: cluster.ring.record.epoch, coordinator },
        });
      }
      return isFailure(bucket) ? bucket : this.#page(request, bucket, deadlineMs, isShown);
    });
  }

  /** Undefined if a majority of the owners says that there is no such bucket. */
  async #find({
    bucket: name,
    generation,
  }: ListRequest): Promise<QueriedBucket | Failure | undefined> {
    const { buckets, bucketFinder } = this.#parts;
    const known = bucketNamed(this.#parts, name);
    if (known !== undefined && (generation ?? 0) > (known.generation ?? 0))
      await bucketFinder.refresh(name);
    const found = known ? undefined : await bucketFinder.find(name);
    const bucket = bucketNamed(this.#parts, name);
    if (bucket !== undefined) return bindToGeneration({ generation }, bucket) ?? bucket;
    if (found?.type === "refused") return found.failure;
    return buckets.isDroppedName(name)
      ? droppedBucket(name, buckets.generationOf(name))
      : undefined;
  }

  async #page(
    request: ListRequest,
    bucket: QueriedBucket,
    deadlineMs: number,
    isShown: KeyFilter | undefined,
  ): Promise<ListResponse | Failure> {
    const reader = PageReader.open(this.#parts, this.#path, {
      request,
      bucket,
      index: KEY_ORDER,
      deadlineMs,
    });
    if (isFailure(reader)) return reader;
    const { reverse, groupsOnly, groupPrefix = groupsOnly ? NOTHING : undefined } = request;
    const whole = { reverse, ...positionsOfGroups(groupPrefix) };
    const page = new ListingPage(reader, {
      range: startsOf(request).reduce(rangeAfter, whole),
      keys: rangeOf({ ...request, after: NOTHING }),
      limit: request.limit ?? PAGE_ENTRIES.usual,
      keysOnly: request.keysOnly,
      groupsOnly,
      isShown,
    });
    const filled = await page.fill();
    if (isFailure(filled)) return filled;
    const { matches, next = NOTHING, lookedAt } = filled;
    return { $typeName: "coterie.v1.ListResponse", next, lookedAt, ...reader.answer(matches) };
  }
}

/** The positions after which a listing begins. */
function startsOf({ after, afterKey, afterGroup, reverse }: ListRequest): Uint8Array[] {
  const starts = after.length > 0 ? [after] : [];
  if (afterKey.length + afterGroup.length === 0) return starts;
  const position = positionOfKey(afterKey, afterGroup.length > 0 ? afterGroup : undefined);
  return [...starts, afterKey.length > 0 ? position : edgeOfGroup(position, reverse)];
}

function whyInvalidListing(request: ListRequest): string | undefined {
  const { after, afterKey, afterGroup, groupPrefix = NOTHING } = request;
  // A position has at most two bytes for each byte of its group.
  if (
    Math.max(after.length / 2, afterKey.length, afterGroup.length, groupPrefix.length) >
    KEY_BYTES_MAX
  )
    return `a key and its group have at most ${KEY_BYTES_MAX} bytes, and a bound of the listing has more`;
  if (request.groupPrefix?.length === 0 && !request.groupsOnly)
    return "an empty prefix of groups would select all of them: leave it out to list the whole bucket";
  if (groupPrefix.length > 0 && afterKey.length > 0 && afterGroup.length === 0)
    return `"group_prefix" selects keys in groups, so "after_key" needs the group of that key as "after_group"`;
  if (after.length > 0 && after[0]! > 1)
    return `"after" takes "next" of the previous page. A key belongs in "after_key"`;
  return whyInvalidRange({ ...request, after: NOTHING }, KEY_BYTES_MAX);
}
