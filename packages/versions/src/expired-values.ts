import { withTwinsApart, withTwinsJoined } from "./merge.ts";
import { isLive, type VersionSet } from "./version.ts";

const FREED = { tombstone: true, value: new Uint8Array(0) };

/**
 * Turns the versions of an expired key into tombstones. Undefined if one is live at `nowMs`, or if none has a value.
 *
 * Each keeps its dot, timestamp, operation and expiry, which are all that a merge looks at. So the set wins and loses
 * as before, and replicas need not change at the same time. This does not hold for data types, where the value of an
 * expired entry says which other entries it hides.
 */
export function withoutExpiredValues(set: VersionSet, nowMs: number): VersionSet | undefined {
  const { context, siblings } = withTwinsApart(set);
  if (siblings.some((version) => isLive(version, nowMs))) return undefined;
  if (siblings.every((version) => version.tombstone)) return undefined;
  const tombstones = siblings.map((version) => Object.assign({}, version, FREED));
  return withTwinsJoined({ context, siblings: tombstones });
}
