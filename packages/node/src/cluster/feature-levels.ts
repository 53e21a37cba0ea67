import { FEATURE_LEVEL, type RingRecord } from "@coterie/hash-ring";
import type { NodeHello } from "@coterie/wire";

/** The release that brought each feature level, from level 1 on. */
const RELEASES = ["0.1.0", "0.2.0"] as const;

/** The first release that knows the level. */
export function releaseOf(level: number): string {
  return RELEASES[level - 1] ?? `one later than ${RELEASES[FEATURE_LEVEL - 1]}`;
}

/** The level that is in force under this ring. */
export function featureLevelOf({ featureLevel = 1 }: Pick<RingRecord, "featureLevel">): number {
  return featureLevel;
}

/** The highest level that a node knows, by what it says. Release 0.1.0 says nothing. */
export function featureLevelKnownBy({ featureLevel }: Pick<NodeHello, "featureLevel">): number {
  return Math.max(1, featureLevel);
}
