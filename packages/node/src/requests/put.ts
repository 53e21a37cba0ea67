import { Error_Code } from "@coterie/wire";
import { contentOf } from "../wire/content.ts";
import { failure } from "../wire/failure.ts";
import {
  whyInvalidEncoding,
  whyInvalidExpiry,
  whyInvalidOperationId,
  whyInvalidValue,
  whyValueTooLarge,
} from "../wire/request-checks.ts";
import { newBucketOfWrite, whyNoSuchWrite } from "./conditions.ts";
import { expiryAfter, fixExpiry } from "./expiry.ts";
import type { KeyOperation } from "./key-operation.ts";
import { whyListTooLong } from "./list-limit.ts";

const ANSWER = "coterie.v1.PutResponse";

/** Writes a value. It expires when the request says so, or else when the bucket does. */
export const put: KeyOperation<"put"> = {
  kind: "put",
  name: "put",
  writes: true,
  whyTooLarge: ({ value }, { valueBytesMax }) => whyValueTooLarge(value, valueBytesMax),
  bytes: ({ value }) => value.length,
  whyInvalid: (request, { isForwarded }) =>
    whyInvalidOperationId(request.operationId) ??
    whyInvalidEncoding(request.encoding) ??
    whyInvalidExpiry(request) ??
    (isForwarded ? undefined : whyInvalidValue(request)),
  newBucket: newBucketOfWrite,
  complete: fixExpiry,
  whyNotFor: (request, bucket, record) =>
    whyNoSuchWrite(request, bucket, record) ??
    (bucket.mode === "linearizable"
      ? whyListTooLong(
          request,
          record.linearizable?.find(({ name }) => name === request.bucket),
        )
      : undefined),

  coordinate(request, target, rows) {
    const { ttlMs, mode } = target.bucket;
    if (mode === "types") {
      const why = `bucket ${request.bucket} has data types, which merge: change the key with Update ("coterie add" and "coterie remove" do), not with Put`;
      return Promise.resolve(failure(Error_Code.INVALID, why));
    }
    // Not in `whyNotFor`, because a node that has forwarded the request may not know the index yet.
    const tooLong = whyListTooLong(request, target.bucket);
    if (tooLong !== undefined) return Promise.resolve(failure(Error_Code.INVALID, tooLong));
    const bucketExpiryMs = ttlMs === undefined ? undefined : expiryAfter(ttlMs, request, rows.time);
    return rows.write(ANSWER, request, target, contentOf(request, bucketExpiryMs), request.context);
  },

  linearizable: (asked, keys) => keys.write(ANSWER, asked, contentOf(asked.request)),
};
