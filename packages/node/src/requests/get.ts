import { bytesEqual } from "@coterie/core";
import type { Found } from "@coterie/quorum/internal";
import { contextOwnerOf } from "@coterie/shard-engine";
import { Error_Code, type GetResponse } from "@coterie/wire";
import type { Definition } from "../cluster/buckets/bucket-definition.ts";
import { expiryUnsure, type Failure, isFailure } from "../local/wire/failure.ts";
import { consistencyOf } from "../local/wire/request-checks.ts";
import { receiptToWire } from "../local/wire/write-response.ts";
import { whyNoSuchRead } from "./conditions.ts";
import { type ClusterTime, failureOf } from "./coordinator-adapter.ts";
import { typedAnswer } from "./data-types/typed-answer.ts";
import { isExpiryUnsure } from "./expiry.ts";
import type { KeyOperation } from "./key-operation.ts";
import type { RoutedRequest } from "./key-request.ts";
import { answerPart, readAnswer } from "./read-answer.ts";

/** Reads a key. With a bookmark (`atLeast`), the answer includes what the client has seen of it. */
export const get: KeyOperation<"get"> = {
  name: "get",
  writes: false,
  whyInvalid: ({ wait, atLeast }) =>
    wait && atLeast
      ? "a read takes either wait or at_least: read with at_least first, and then wait"
      : undefined,
  whyNotFor: whyNoSuchRead,

  coordinate(request, rows) {
    const { message, rowKey, bucket, deadlineMs, finish } = request;
    const { monotonic, atLeast } = message;
    const consistency = consistencyOf(message.r, message);
    const asked = { rowKey, bucket, deadlineMs, consistency, monotonic };
    rows.get(asked, request, request.fail, (outcome) => {
      if (outcome.type !== "ok") return finish(failureOf(outcome));
      const answer = answerOf(request, outcome, rows.time);
      if (atLeast === undefined || isFailure(answer)) return finish(answer);
      // Mostly the client has seen exactly this state, and nothing must be decoded.
      answer.covers = bytesEqual(answer.context, atLeast.context);
      if (answer.covers) return finish(answer);
      const covering = rows.cover(asked, outcome, atLeast, request).then((found) => {
        if (isFailure(found))
          return found.code === Error_Code.BEHIND && atLeast.returnIfBehind ? answer : found;
        const wider = found === outcome ? answer : answerOf(request, found, rows.time);
        if (!isFailure(wider)) wider.covers = true;
        return wider;
      });
      covering.then(finish).catch(request.fail);
    });
  },

  linearizable: (request, key, keys) => keys.get(request, key),
};

function answerOf(
  { message: request, rowKey, bucket }: RoutedRequest<"get">,
  found: Found,
  time: ClusterTime,
): GetResponse | Failure {
  const nowMs = time.earliestMs;
  if (isExpiryUnsure(found.versions, nowMs, time.unsureUntilMs(nowMs))) return expiryUnsure();
  const { attemptedAgain } = request;
  const receipt = receiptToWire(found.receipt);
  const whole =
    bucket.mode === "types"
      ? typedAnswer(found, attemptedAgain, contextOwnerOf(rowKey), receipt, nowMs)
      : readAnswer(found.versions, attemptedAgain, contextOwnerOf(rowKey), receipt, nowMs);
  const answer = answerPart(whole, found.versions, request);
  const { revision, generation, ttlMs = 0 }: Definition = bucket;
  if (isFailure(answer)) return answer;
  // An empty answer tells it too, so that it differs from the answer for a bucket that does not exist.
  if (revision || generation || answer.siblings.length === 0) answer.bucketTtlMs = ttlMs;
  return answer;
}
