import type { PutOptions, ReadOptions } from "../options/call-options.ts";
import type { CallLimits } from "../time/call-time.ts";
import { lastExpiryOf, type RawSibling } from "../values/raw-value.ts";

export interface UpdateOptions extends ReadOptions, PutOptions {
  /**
   * Whether the new value expires when the one that was read does. If that has no expiry, or the key is absent, the
   * expiry of the call or the bucket applies. Default: true, unless the call has an expiry, or the bucket's TTL
   * ends later.
   */
  readonly keepExpiry?: boolean | undefined;
  /** How often to read and change again if the write was refused. Default 3. None begins after `timeoutMs`. */
  readonly retries?: number | undefined;
  /**
   * Time limit of the read, again of `change`, and again of the write, in milliseconds. Without this option, `change`
   * has at least a minute.
   */
  readonly timeoutMs?: number | undefined;
}

type Expiry = Pick<PutOptions, "ttlMs" | "expiresAtMs">;

/**
 * The expiry of an update that has read these siblings. The one that lives longest counts. `bucketExpiryMs` is the
 * expiry that the bucket's time to live would give.
 */
export function expiryAfter(
  siblings: readonly RawSibling[],
  { ttlMs, expiresAtMs, keepExpiry }: UpdateOptions,
  bucketExpiryMs?: number,
): Expiry {
  // In such a bucket, the new value cannot be without an expiry.
  const latestMs = lastExpiryOf(
    bucketExpiryMs === undefined ? siblings : siblings.filter((each) => each.expiresAtMs),
  );
  if (latestMs === undefined) return { ttlMs, expiresAtMs };
  const isAsked = ttlMs !== undefined || expiresAtMs !== undefined;
  const keeps = keepExpiry ?? (!isAsked && latestMs > (bucketExpiryMs ?? 0));
  return keeps ? { ttlMs: undefined, expiresAtMs: latestMs } : { ttlMs, expiresAtMs };
}

/** The default timeout is meant for requests. A function that calls other services may well take longer. */
const CHANGE_MS_MIN = 60_000;

/** The limits of the function of an update. `given` are the options of the call, and `taken` has the defaults, too. */
export function limitsOfChange(given: CallLimits, taken: CallLimits): CallLimits {
  const { signal, timeoutMs = 0 } = taken;
  return { signal, timeoutMs: given.timeoutMs ?? Math.max(timeoutMs, CHANGE_MS_MIN) };
}
