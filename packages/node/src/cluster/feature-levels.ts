import { FEATURE_LEVEL, type RingRecord } from "@coterie/hash-ring";
import type { NodeHello } from "@coterie/wire";

/** The release that brought each feature level, from level 1 on. */
const RELEASES = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"] as const;

/** The first release that knows the level. */
export function releaseOf(level: number): string {
  return RELEASES[level - 1] ?? `one later than ${RELEASES[FEATURE_LEVEL - 1]}`;
}

/** The level that is in force under this ring. */
export function featureLevelOf({ featureLevel = 1 }: Pick<RingRecord, "featureLevel">): number {
  return featureLevel;
}

/** Why `what` must wait until an upgrade of the cluster is finalized. Undefined if it need not. */
export function whyNotFinalized(
  record: Pick<RingRecord, "featureLevel"> | undefined,
  what: string,
  needed = 3,
): string | undefined {
  const level = featureLevelOf(record ?? {});
  if (level >= needed) return undefined;
  return `${what} needs feature level ${needed}, and the cluster has level ${level}: run "coterie upgrade finalize" when all nodes have this release`;
}

/** Why the keys of such a bucket cannot have groups yet. Undefined if they can. */
export function whyNoGroups(record: RingRecord, isLinearizable: boolean): string | undefined {
  return isLinearizable
    ? whyNotFinalized(record, "a group of linearizable keys", 5)
    : whyNotFinalized(record, "a group of keys");
}

/** The highest level that a node knows, by what it says. Release 0.1.0 says nothing. */
export function featureLevelKnownBy({ featureLevel }: Pick<NodeHello, "featureLevel">): number {
  return Math.max(1, featureLevel);
}
