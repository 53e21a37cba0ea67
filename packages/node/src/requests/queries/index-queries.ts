import { encodeUtf8, sleep } from "@coterie/core";
import { JsonFields, PAGE_BYTES_MAX, VIEW } from "@coterie/shard-engine";
import {
  Encoding,
  Error_Code,
  type QueryIndexRequest,
  type QueryIndexResponse,
} from "@coterie/wire";
import { hasFields, indexesOf, type NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Origin } from "../../cluster/overload/fair-queue.ts";
import { KEY_SLOTS, keySlotOf } from "../../cluster/overload/key-slot.ts";
import { withinTime } from "../../local/background/within-time.ts";
import { droppedBucket, whyInvalidBucketName } from "../../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { PAGE_ENTRIES, whyInvalidLimit } from "../../local/wire/range.ts";
import { whyInvalidQuorum } from "../../local/wire/request-checks.ts";
import type { RequestPath } from "../serve.ts";
import { bindToGeneration } from "../target-resolver.ts";
import { bytesOf, matchOf, PageReader, type PageReaderParts } from "./page-reader.ts";
import { bucketNamed, isOrdinary, type QueriedBucket } from "./queried-bucket.ts";
import { startOfPage } from "./query-cursor.ts";
import { QueryPage } from "./query-page.ts";

interface Target {
  readonly bucket: QueriedBucket;
  readonly index: NamedIndex;
}

const NOTHING = new Uint8Array(0);
/** A new index of a small bucket is built in a moment. So a query waits this long, and looks again after each pause. */
const BUILD = { waitMs: 500, pauseMs: 50 };

/** Answers queries of indexes, at any node. docs/internals/indexes.md explains the rules. */
export class IndexQueries {
  readonly #parts: PageReaderParts;
  readonly #path: RequestPath;
  /** What the last pages of an index have cost, by the `keySlotOf` its name. */
  readonly #keys = new Uint16Array(KEY_SLOTS);
  readonly #keyBytes = new Uint32Array(KEY_SLOTS);

  constructor(parts: PageReaderParts, path: RequestPath) {
    this.#parts = parts;
    this.#path = path;
  }

  /** A query passes the gate once, with the cost of all its keys. */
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
    request: QueryIndexRequest,
    { bucket, index }: Target,
    keySlot: number,
    deadlineMs: number,
  ): Promise<QueryIndexResponse | Failure> {
    const { reverse, keysOnly, limit = PAGE_ENTRIES.usual } = request;
    const reader = PageReader.open(this.#parts, this.#path, { request, bucket, index, deadlineMs });
    if (isFailure(reader)) return reader;
    const start = startOfPage(
      { ...request, generation: bucket.generation ?? 0 },
      index,
      this.#parts.cluster.clusterId,
    );
    if (typeof start === "string") return failure(Error_Code.INVALID, start);
    const { terms: range, cursor } = start;
    const filling = new QueryPage({
      range,
      reverse,
      limit,
      cursor,
      keyBytes: this.#keyBytes[keySlot]!,
      isLate: () => reader.isLate,
      readRows: (part, wanted) =>
        reader.step(part, wanted, { rows: "whole", view: range.view & VIEW.texts }),
      readKey: async (row) => {
        const read = await reader.read(row);
        if (isFailure(read)) return read;
        const terms = read.siblings.flatMap(({ value, encoding }) => {
          const json = encoding === Encoding.JSON ? new JsonFields(value) : undefined;
          return json?.firstTermIn(index.fields, range, reverse, range.view) ?? [];
        });
        return {
          match: matchOf(row, read, keysOnly || terms.length === 0),
          terms,
          bytes: bytesOf(row, read),
        };
      },
    });
    const page = await filling.fill();
    if (isFailure(page)) return page;
    const { keys, bytes } = filling.cost;
    // One cheap page does not hide the costly ones of its index.
    this.#keys[keySlot] = Math.max(keys, this.#keys[keySlot]! / 2);
    if (keys > 0) this.#keyBytes[keySlot] = bytes / keys;
    const next = page.next === undefined ? NOTHING : start.encode(page.next);
    return {
      $typeName: "coterie.v1.QueryIndexResponse",
      next,
      lookedAt: keys,
      ...reader.answer(page.matches),
    };
  }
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
