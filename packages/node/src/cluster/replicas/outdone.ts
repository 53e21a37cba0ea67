import { bytesEqual } from "@coterie/core";
import type { BucketRules, Staged } from "@coterie/shard-engine";
import { LATE_MS, SKEW_MS } from "@coterie/shard-engine";
import { decodeVersions, type Version, type VersionSet } from "@coterie/versions";
import type { ClockCheck } from "../peers/clock-check.ts";

/**
 * Whether a write to an `lww` row has lost against a timestamp from the future, which its coordinator cannot have
 * known. (Had it known the version, the write would have a higher timestamp.) Such a timestamp says nothing about the
 * time of its write, so the winner may well be the earlier write. A timestamp whose time has come wins rightly, however
 * late it is.
 */
export function isOutdone(
  sent: Uint8Array,
  staged: Staged,
  clockCheck: Pick<ClockCheck, "agreedMs">,
): boolean {
  if (staged.type !== "merged" || bytesEqual(sent, staged.versions)) return false;
  // Either the winner's writer has seen this write and should win. Or the copy has arrived a second time, and the first
  // answer was the right one.
  if (staged.wasAlreadySeen) return false;
  const written = lastOf(decodeVersions(sent));
  const winner = lastOf(decodeVersions(staged.versions));
  if (written === undefined || winner === undefined) return false;
  if (winner.dot.actor === written.dot.actor && winner.dot.counter === written.dot.counter) {
    return false;
  }
  // The winner has replaced another attempt of this write, which had another dot.
  if (winner.follows?.includes(written.operationId)) return false;
  const nowMs = clockCheck.agreedMs;
  const isLate = nowMs - written.timestamp.wallMs >= LATE_MS;
  return winner.timestamp.wallMs > nowMs + (isLate ? SKEW_MS : 0);
}

/**
 * Whether the shard may itself mint a write again that loses to a timestamp from the future
 * (`MergeCommand.mayRestamp`). A coordinator does this for the copies whose answers it hears. A node whose clock is
 * behind would mistake correct timestamps for timestamps from the future, so it never does.
 */
export function mayRestamp(
  { mode }: BucketRules,
  isRepairOrRelayed: boolean,
  clockCheck: Pick<ClockCheck, "whyUntrusted">,
): boolean {
  return isRepairOrRelayed && mode === "lww" && clockCheck.whyUntrusted === undefined;
}

/** An `lww` row keeps one version. */
function lastOf({ siblings }: VersionSet): Version | undefined {
  return siblings[0];
}
