import { setTimeout as pause } from "node:timers/promises";
import type { UnaryClient, UnaryResult } from "@coterie/transport-grpc/client";
import type { AdminService } from "@coterie/wire";

/** How often a node is asked for a sign of life, and how long that may take behind the data on a slow link. */
const PROBE_EVERY_MS = 10_000;
const PROBE_TIMEOUT_MS = 20_000;

/** Asks something small that every user may ask. */
export function signOfLife(admin: UnaryClient<typeof AdminService>): Promise<UnaryResult<unknown>> {
  return admin.listBuckets({}, { timeoutMs: PROBE_TIMEOUT_MS });
}

/**
 * Waits for a call that may take long, because it moves much data. Meanwhile it asks the same node something small
 * from time to time. If that gets no answer, the node or the connection is gone, and that failure is the result.
 */
export async function whileAlive<T>(
  call: Promise<UnaryResult<T>>,
  probe: () => Promise<UnaryResult<unknown>>,
  everyMs: number = PROBE_EVERY_MS,
): Promise<UnaryResult<T>> {
  const ended = new AbortController();
  const untilSilent = async (): Promise<UnaryResult<T>> => {
    for (;;) {
      await pause(everyMs, undefined, { signal: ended.signal });
      const sign = await probe();
      if (sign.type === "failed" && sign.isSilent) return sign;
    }
  };
  try {
    return await Promise.race([call, untilSilent()]);
  } finally {
    ended.abort();
  }
}
