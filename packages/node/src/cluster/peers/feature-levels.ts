import { LEVEL_OF, RELEASE_OF_LEVEL } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import type { NodeHello } from "@coterie/wire";

/** The first release that knows the level. */
export function releaseOf(level: number): string {
  return RELEASE_OF_LEVEL[level - 1] ?? `one later than ${RELEASE_OF_LEVEL[FEATURE_LEVEL - 1]}`;
}

/** The level that is in force under this ring. */
export function featureLevelOf({ featureLevel = 1 }: Pick<RingRecord, "featureLevel">): number {
  return featureLevel;
}

/** Why `what` must wait until an upgrade of the cluster is finalized. Undefined if it need not. */
export function whyNotFinalized(
  record: Pick<RingRecord, "featureLevel"> | undefined,
  what: string,
  needed: number,
): string | undefined {
  const level = featureLevelOf(record ?? {});
  if (level >= needed) return undefined;
  return `${what} needs feature level ${needed}, and the cluster has level ${level}: run "coterie upgrade finalize" when all nodes have this release`;
}

/** Why the keys of such a bucket cannot have groups yet. Undefined if they can. */
export function whyNoGroups(record: RingRecord, isLinearizable: boolean): string | undefined {
  return isLinearizable
    ? whyNotFinalized(record, "a group of linearizable keys", LEVEL_OF.linearizableGroups)
    : whyNotFinalized(record, "a group of keys", LEVEL_OF.groups);
}

/** The highest level that a node knows, by what it says. Release 0.1.0 says nothing. */
export function featureLevelKnownBy({ featureLevel }: Pick<NodeHello, "featureLevel">): number {
  return Math.max(1, featureLevel);
}
