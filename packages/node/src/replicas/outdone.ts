import { bytesEqual, CLOCK_DIFFERENCE_MS_MAX } from "@coterie/core";
import type { BucketRules, Staged } from "@coterie/shard-engine";
import { decodeVersions, type Version, type VersionSet } from "@coterie/versions";
import type { ClockCheck } from "../membership/clock-check.ts";

/**
 * Whether a write to an `lww` row has lost against a version that its coordinator cannot have known. (Had it known the
 * version, the write would have a higher stamp.) There are two cases. The other version has a much later stamp, because
 * its clock was ahead or the coordinator's is behind. Or the other version is stamped in the future, be it by little.
 * There, stamps only count writes, so the later of two writes may lose. If the clocks only differ a little, the two
 * writes have come at the same time, and either may win.
 */
export function isOutdone(sent: Uint8Array, staged: Staged, nowMs: number): boolean {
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
  const { wallMs } = winner.stamp;
  return wallMs - written.stamp.wallMs > CLOCK_DIFFERENCE_MS_MAX || wallMs > nowMs;
}

/**
 * Whether the shard may itself mint a write again that loses to a stamp from the future (`MergeCommand.mayRestamp`). A
 * copy that is no repair has a coordinator, which does this. A node whose clock is behind would mistake correct
 * stamps for stamps from the future, so it never does.
 */
export function mayRestamp(
  { mode }: BucketRules,
  isRepair: boolean,
  clockCheck: Pick<ClockCheck, "whyUntrusted">,
): boolean {
  return isRepair && mode === "lww" && clockCheck.whyUntrusted === undefined;
}

/** An `lww` row keeps one version. */
function lastOf({ siblings }: VersionSet): Version | undefined {
  return siblings[0];
}
