// Locks. A gateway remembers nothing of them, so a holder can renew and release its lock at any other gateway.
import * as z from "zod";
import { type Described, endpoint, json } from "../endpoint.ts";
import { LIMITS } from "../limits.ts";
import { duration, TIMEOUT, whole } from "../parameters.ts";
import { Problem } from "../problem.ts";

const PATH = "/v1/locks/{name}";
const NAME = { name: z.string().min(1, "is empty").describe("The name of the lock."), ...TIMEOUT };
const HOLDER = { ...NAME, token: whole(1, Number.MAX_SAFE_INTEGER, "The token of the holder.") };

const TERM: Described = {
  description: "The caller holds the lock.",
  body: z
    .object({
      token: z.int().describe("Pass it as `fence` to writes, and to renew or release the lock."),
      validMs: z
        .int32()
        .describe("How long the lock holds, counted from when the request was sent."),
    })
    .meta({ id: "LockTerm" }),
};

export const takeLock = endpoint({
  id: "takeLock",
  method: "POST",
  path: PATH,
  summary: "Take a lock",
  parameters: {
    ...NAME,
    ttl: duration(
      "The lock ends if it is not renewed for so long. Default 10s.",
      LIMITS.lockTtlMs,
      100,
    ).optional(),
    wait: duration(
      "How long to wait for another holder. Default: not at all.",
      LIMITS.lockWaitMs,
      0,
    ).optional(),
    about: z.string().max(1_024).optional().describe("Tells others who holds the lock."),
  },
  answers: { 200: TERM },
  async answer({ name, ttl: ttlMs, wait: waitMs = 0, about, timeout: timeoutMs }, call) {
    const signal = call.lasts({ untilStop: true });
    try {
      return json(await call.store.lease(name).take({ ttlMs, waitMs, about, timeoutMs, signal }));
    } catch (error) {
      if ((error as { inDoubt?: boolean }).inDoubt !== true) throw error;
      // Nobody has the token of such a lock, so it ends by itself.
      throw new Problem("UNAVAILABLE", "the cluster has not confirmed the lock in time: try again");
    }
  },
});

export const renewLock = endpoint({
  id: "renewLock",
  method: "PUT",
  path: PATH,
  summary: "Renew a lock",
  parameters: HOLDER,
  answers: { 200: TERM },
  isIdempotent: true,
  answer: async ({ name, token }, { store, caller }) =>
    json(await store.lease(name).renew(token, caller.limits())),
});

export const releaseLock = endpoint({
  id: "releaseLock",
  method: "DELETE",
  path: PATH,
  summary: "Release a lock",
  parameters: HOLDER,
  answers: {
    200: {
      description: "This token does not hold the lock any more.",
      body: z.object({ released: z.boolean().describe("Whether it held the lock until now.") }),
    },
  },
  isIdempotent: true,
  answer: async ({ name, token }, { store, caller }) =>
    json({ released: await store.lease(name).release(token, caller.limits()) }),
});

export const getLock = endpoint({
  id: "getLock",
  method: "GET",
  path: PATH,
  summary: "Show who holds a lock",
  parameters: NAME,
  answers: {
    200: {
      description: "The holder.",
      body: z.object({
        token: z.int(),
        about: z.string(),
        overdue: z.boolean().describe("The holder seems to have stopped renewing the lock."),
      }),
    },
  },
  async answer({ name }, { store, caller }) {
    const holder = await store.lease(name).holder(caller.limits());
    if (holder === undefined) throw new Problem("NOT_FOUND", "nobody holds the lock");
    return json(holder);
  },
});
