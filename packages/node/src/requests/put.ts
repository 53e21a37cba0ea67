import { Error_Code } from "@coterie/wire";
import { contentOf } from "../local/wire/content.ts";
import { failure } from "../local/wire/failure.ts";
import {
  whyInvalidEncoding,
  whyInvalidExpiry,
  whyInvalidOperationId,
  whyInvalidValue,
  whyValueTooLarge,
} from "../local/wire/request-checks.ts";
import { newBucketOfWrite, whyNoSuchWrite } from "./conditions.ts";
import { expiryAfter, fixExpiry } from "./expiry.ts";
import type { KeyOperation } from "./key-operation.ts";
import { whyListTooLong } from "./list-limit.ts";

const ANSWER = "coterie.v1.PutResponse";

/** Writes a value. It expires when the request says so, or else when the bucket does. */
export const put: KeyOperation<"put"> = {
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
    whyNoSuchWrite(request, bucket) ??
    (bucket.mode === "linearizable"
      ? whyListTooLong(
          request,
          record.linearizable?.find(({ name }) => name === request.bucket),
        )
      : undefined),

  coordinate(request, rows) {
    const { message, bucket } = request;
    // The list is not checked in `whyNotFor`, because a node that has forwarded the request may not know the index yet.
    const why =
      bucket.mode === "types"
        ? `bucket ${bucket.name} has data types, which merge: change the key with Update ("coterie add" and "coterie remove" do), not with Put`
        : whyListTooLong(message, bucket);
    if (why !== undefined) return request.finish(failure(Error_Code.INVALID, why));
    const { ttlMs } = bucket;
    const bucketExpiryMs = ttlMs === undefined ? undefined : expiryAfter(ttlMs, message, rows.time);
    rows.write(
      ANSWER,
      request,
      contentOf(message, bucketExpiryMs),
      message.context,
      request.finish,
    );
  },

  linearizable: (request, key, keys) =>
    keys.write(ANSWER, request, key, contentOf(request.message)),
};
