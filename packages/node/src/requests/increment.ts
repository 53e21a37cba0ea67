import { assert } from "@coterie/core";
import type { Increment } from "@coterie/quorum";
import type { IncrementRequest } from "@coterie/wire";
import {
  whyInvalidExpiry,
  whyInvalidOperationId,
  whyInvalidVersions,
} from "../local/wire/request-checks.ts";
import type { KeyOperation } from "./key-operation.ts";

const SAFE = Number.MAX_SAFE_INTEGER;

/** Adds to the number of a linearizable key, within limits. */
export const increment: KeyOperation<"increment"> = {
  name: "increment",
  writes: true,
  bytes: () => 0,
  whyInvalid: (request) =>
    whyInvalidOperationId(request.operationId) ??
    whyInvalidExpiry({ expiresAtMs: 0, ttlMs: request.ttlMs }) ??
    whyInvalidVersions(request) ??
    whyInvalidNumbers(termsOf(request)),
  newBucket: () => ({ needs: "linearizable" }),
  whyNotFor: ({ bucket }, { mode }) =>
    mode === "linearizable"
      ? undefined
      : `bucket "${bucket}" is not linearizable, so it has no exact numbers: create another one with "coterie bucket create NAME --mode linearizable"`,
  coordinate: () => assert(false, "an ordinary bucket has taken an increment"),
  linearizable: (request, key, keys) => keys.increment(request, key, termsOf(request.message)),
};

function termsOf({ by = 1, min = -SAFE, max = SAFE, ttlMs }: IncrementRequest): Increment {
  return { by, min, max, ttlMs };
}

function whyInvalidNumbers(terms: Increment): string | undefined {
  for (const name of ["by", "min", "max"] as const) {
    if (!Number.isSafeInteger(terms[name]))
      return `${name}=${terms[name]} is not a whole number from -${SAFE} to ${SAFE}`;
  }
  return terms.min > terms.max ? `min=${terms.min} is above max=${terms.max}` : undefined;
}
