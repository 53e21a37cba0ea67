// When a value expires. Other nodes look only at that time, and never at a time to live.
import { decodeVersions, isLive } from "@coterie/versions";
import type { PutRequest } from "@coterie/wire";
import type { ClusterTime } from "./coordinator-adapter.ts";

type Expiring = Pick<PutRequest, "expiresAtMs" | "ttlMs" | "begunAtMs" | "clientWallMs">;

/** The time to live of a request counts from the beginning of its operation, so all attempts get the same expiry. */
export function fixExpiry(request: Expiring, time: ClusterTime): void {
  const { ttlMs, begunAtMs, clientWallMs } = request;
  if (ttlMs === undefined) return;
  request.expiresAtMs = time.startOfTtl(begunAtMs, clientWallMs) + ttlMs;
}

/** The time to live of a bucket counts from the arrival of a write. */
export function expiryAfter(ttlMs: number, { clientWallMs }: Expiring, time: ClusterTime): number {
  return time.startOfTtl(0, clientWallMs) + ttlMs;
}

/** Whether a row has a value that lives at `nowMs`, but may have expired. See `ClockCheck.unsureUntilMs`. */
export function isExpiryUnsure(versions: Uint8Array, nowMs: number, untilMs: number): boolean {
  if (untilMs <= nowMs) return false;
  return decodeVersions(versions).siblings.some(
    (each) => isLive(each, nowMs) && !isLive(each, untilMs),
  );
}
