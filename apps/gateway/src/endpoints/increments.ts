// The increment of a linearizable key.
import { CoterieError } from "@coterie/client";
import * as z from "zod";
import { endpoint, json, notIdempotent, operationIdOf } from "../endpoint.ts";
import { needsMode } from "../open-buckets.ts";
import { duration, FENCE, IDEMPOTENCY_KEY, KEY, whole } from "../parameters.ts";
import { invalid, Problem, problemOf } from "../problem.ts";

const SAFE = Number.MAX_SAFE_INTEGER;

export const incrementKey = endpoint({
  id: "increment",
  method: "POST",
  path: "/v1/buckets/{bucket}/increment",
  summary: "Add to the number of a linearizable key, within limits. An absent key counts as 0",
  parameters: {
    ...KEY,
    by: whole(-SAFE, SAFE, "What to add. Default: 1.").optional(),
    min: whole(-SAFE, SAFE, "The new number must not be lower, unless it rises.").optional(),
    max: whole(-SAFE, SAFE, "The new number must not be higher, unless it falls.").optional(),
    ttl: duration(
      "A number without an expiry, such as a new one, expires after this time.",
    ).optional(),
    ...FENCE,
    since: whole(0, SAFE, "For an Idempotency-Key: a recent version of the key.").optional(),
    ...IDEMPOTENCY_KEY,
  },
  answers: {
    200: {
      description: "The increment has counted.",
      body: z.object({
        value: z.int().describe("The number that this increment has made."),
        version: z.int(),
        acknowledged: z.array(z.string()),
      }),
    },
  },
  answer: (asked, { buckets, caller }) =>
    buckets.use(asked, caller, async (bucket, mode) => {
      if (mode !== "linearizable") throw needsMode("linearizable", "an increment", bucket);
      const { group, key, by = 1, min, max, ttl: ttlMs, fence, since: sinceVersion } = asked;
      const facts = [asked.bucket, group, key, by, min, max, ttlMs, fence, sinceVersion];
      const operationId = operationIdOf(asked["Idempotency-Key"], facts, new Uint8Array(0));
      const isRepeatable = operationId !== undefined;
      if (isRepeatable && sinceVersion === undefined)
        throw notIdempotent(
          "a key recognises a repeated increment only with a recent version in since. Take it from a read or an earlier increment, which may have by=0",
        );
      if (!isRepeatable && sinceVersion !== undefined)
        throw invalid("since has no effect without an Idempotency-Key");
      const options = { min, max, ttlMs, fence, operationId, sinceVersion, ...caller.limits() };
      try {
        const { value, version, receipt } = await bucket.increment(key, by, options);
        return json({ value, version, acknowledged: receipt.acknowledged });
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        if (error.code !== "VERSION_MISMATCH" || error.inDoubt)
          throw problemOf(error, isRepeatable);
        const version = error.refusal?.voidBelow;
        const detail = `no increment with since=${sinceVersion} counts any more, and this one has not: send it with since=${version}`;
        throw new Problem("VERSION_MISMATCH", detail, { version });
      }
    }),
});
