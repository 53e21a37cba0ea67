/** A node that is at most this slow counts as not busy, in milliseconds. */
const QUIET_MS = 20;
/** A pause lasts at most this many times as long as the work before it, and at most this many milliseconds. */
const SHARE_MAX = 8;
const REST_MS_MAX = 1_000;

/**
 * How long to pause after work that took `tookMs`, so that clients come first. `slowMs` is how slow this node or the
 * source was lately. If neither is slow, there is no pause. The slower they are, the more time is left to clients, but
 * never all of it.
 */
export function yieldMs(tookMs: number, slowMs: number): number {
  const share = Math.min(SHARE_MAX, Math.max(0, slowMs - QUIET_MS) / QUIET_MS);
  return Math.min(REST_MS_MAX, share * tookMs);
}
