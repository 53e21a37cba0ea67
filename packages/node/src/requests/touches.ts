// What a node decides about a touch. `CoordinatorAdapter` reads and writes, and `touch` of `@coterie/versions` says why
// no delete is undone.
import { type Bucket, requiredCount } from "@coterie/quorum";
import { LATE_MS } from "@coterie/shard-engine/internal";
import { timeOfWrite, type Version } from "@coterie/versions";
import type { TouchRequest } from "@coterie/wire";
import { consistencyOf } from "../wire/request-checks.ts";

const INSTEAD = {
  siblings:
    "keeps siblings, where a touch would survive a concurrent delete: keep such values in a bucket with mode lww",
  types: "has data types: add an entry again to renew it",
  linearizable:
    "is linearizable: read the key, and put it with the version of that read and a new ttl",
};

/** Says why a bucket takes no such touch. Undefined if it does. */
export function whyNoTouch(
  { bucket: name, expiresAtMs, w, level, strict }: TouchRequest,
  bucket: Bucket | { readonly mode: "linearizable" },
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
export function isToExtend(
  version: Version,
  { retry, begunAtMs }: TouchRequest,
  nowMs: number,
): boolean {
  const isLate = retry || nowMs >= begunAtMs + LATE_MS;
  const writtenAtMs = timeOfWrite(version);
  const isWrittenSince = isLate && begunAtMs < writtenAtMs && writtenAtMs <= nowMs;
  return version.expiresAtMs !== undefined && !isWrittenSince;
}
