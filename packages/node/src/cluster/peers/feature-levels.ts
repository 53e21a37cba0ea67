import { RELEASE_OF_LEVEL } from "@coterie/core";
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

/** The highest level that a node knows, by what it says. Release 0.1.0 says nothing. */
export function featureLevelKnownBy({ featureLevel }: Pick<NodeHello, "featureLevel">): number {
  return Math.max(1, featureLevel);
}
