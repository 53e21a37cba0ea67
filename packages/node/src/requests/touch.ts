import { requiredCount } from "@coterie/quorum";
import type { Found } from "@coterie/quorum/internal";
import { contextOwnerOf, LATE_MS, SKEW_MS } from "@coterie/shard-engine";
import {
  commonEra,
  decodeVersions,
  FIRST_ERA,
  joinContextTokens,
  live,
  timeOfWrite,
  type Version,
} from "@coterie/versions";
import { Error_Code, type TouchRequest, WriteEffect } from "@coterie/wire";
import { expiryUnsure, type Failure, isFailure } from "../local/wire/failure.ts";
import {
  consistencyOf,
  whyInvalidExpiry,
  whyInvalidOperationId,
} from "../local/wire/request-checks.ts";
import { receiptToWire } from "../local/wire/write-response.ts";
import type { Content, CoordinatorAdapter } from "./coordinator-adapter.ts";
import { expiryAfter, fixExpiry, isExpiryUnsure } from "./expiry.ts";
import type { AnyBucket, KeyOperation } from "./key-operation.ts";
import type { OpenRequest } from "./key-request.ts";
import { contextOf } from "./read-answer.ts";

const $typeName = "coterie.v1.TouchResponse";
const NO_BASIS = new Uint8Array(0);

/** Lets a value of an `lww` bucket expire later. `touch` of `@coterie/versions` says why no delete is undone. */
export const touch: KeyOperation<"touch"> = {
  name: "touch",
  writes: true,
  bytes: () => 0,
  whyInvalid: (request) => whyInvalidOperationId(request.operationId) ?? whyInvalidExpiry(request),
  newBucket: () => ({ needs: "lww" }),
  complete: fixExpiry,
  whyNotFor: whyNoTouch,
  // A ring would not tell this node of the bucket's time to live.
  codeIfForwarded: Error_Code.UNAVAILABLE,

  /** Reads the key, and writes what it has found with a later expiry. */
  async coordinate(target, rows) {
    const { message: request, finish } = target;
    const { atLeast } = request;
    const read = await readValue(target, rows);
    if (isFailure(read)) return finish(read);
    const keyToken = contextOwnerOf(target.rowKey);
    const seen = (versions: Uint8Array) => contextOf(decodeVersions(versions), [], keyToken);
    const context = atLeast && seen(read.versions);
    const { earliestMs, agreedMs } = rows.time;
    if (isExpiryUnsure(read.versions, earliestMs, rows.time.unsureUntilMs(earliestMs)))
      return finish(expiryUnsure());
    const [version] = live(decodeVersions(read.versions), earliestMs);
    if (version === undefined || !isToExtend(version, request, agreedMs)) {
      const receipt = receiptToWire(read.receipt);
      return finish({ $typeName, found: version !== undefined, context, receipt });
    }
    // The value may come from a replica or a hint that has missed a delete, whose tombstone is collected by now.
    const era = commonEra(target.era ?? FIRST_ERA, read.era ?? FIRST_ERA);
    const content: Content = {
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: request.expiresAtMs || expiryAfter(target.bucket.ttlMs!, request, rows.time),
      value: read.versions,
      isTouch: true,
    };
    rows.write($typeName, { ...target, era }, content, NO_BASIS, (written, outcome) =>
      finish({
        $typeName,
        found: written.effect !== WriteEffect.SUPERSEDED,
        receipt: written.receipt,
        // A touch has no basis. Its client has seen the whole row.
        context: context && joinContextTokens(context, seen(outcome.versions!)),
      }),
    );
  },
};

/** Reads the key. A touch says that it has no value only if so many primaries have answered that one has each write. */
async function readValue(
  target: OpenRequest<"touch">,
  rows: CoordinatorAdapter,
): Promise<Found | Failure> {
  const { message: request, rowKey, bucket } = target;
  const consistency = consistencyOf(0, request);
  const read = await rows.read(target, consistency, false, request.atLeast);
  if (isFailure(read) || read.receipt.intersects) return read;
  if (live(decodeVersions(read.versions), rows.time.earliestMs).length > 0) return read;
  const primaries = rows.replicas.placement(rowKey, bucket).readGroups[0]!.length;
  const count = Math.max(bucket.r, primaries + 1 - (bucket.wLowest ?? bucket.w));
  return rows.read(
    target,
    { ...consistency, count, level: undefined, strict: true },
    false,
    request.atLeast,
  );
}

const INSTEAD = {
  siblings:
    "keeps siblings, where a touch would survive a concurrent delete: keep such values in a bucket with mode lww",
  types: "has data types: add an entry again to renew it",
  linearizable:
    "is linearizable: read the key, and put it with the version of that read and a new ttl",
};

/** Says why a bucket takes no such touch. Undefined if it does. */
function whyNoTouch(
  { bucket: name, expiresAtMs, w, level, strict }: TouchRequest,
  bucket: AnyBucket,
): string | undefined {
  if (bucket.mode !== "lww")
    return `touch needs an lww bucket, and "${name}" ${INSTEAD[bucket.mode]}`;
  if (expiresAtMs === 0 && bucket.ttlMs === undefined)
    return `bucket "${name}" has no ttl, so a touch must say how long the value shall live`;
  const required = requiredCount("w", consistencyOf(w, { level, strict }), bucket);
  return required.type === "invalid" ? required.detail : undefined;
}

/**
 * Whether a touch has something to do for this live value. An attempt that is late leaves alone what was written after
 * the touch began. One that is on time does not compare, because the clocks of two clients may differ.
 */
function isToExtend(version: Version, { retry, begunAtMs }: TouchRequest, nowMs: number): boolean {
  const isLate = retry || nowMs >= begunAtMs + LATE_MS;
  const writtenAtMs = timeOfWrite(version);
  const isWrittenSince = isLate && begunAtMs < writtenAtMs && writtenAtMs <= nowMs + SKEW_MS;
  return version.expiresAtMs !== undefined && !isWrittenSince;
}
