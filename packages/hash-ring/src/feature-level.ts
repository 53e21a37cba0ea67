import { LEVEL_OF, RELEASE_OF_LEVEL } from "@coterie/core";

/** The newest feature level that this version knows. A cluster uses a level only when all its nodes know it. */
export const FEATURE_LEVEL = RELEASE_OF_LEVEL.length;

/** Whether a version may have a time beside its stamp (`Version.writtenAtMs`) under this ring record. */
export function allowsWriteTimes({
  featureLevel = 1,
}: {
  readonly featureLevel?: number;
}): boolean {
  return featureLevel >= LEVEL_OF.writeTimes;
}
