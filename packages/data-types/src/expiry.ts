// Each entry expires by itself, at `Version.expiresAtMs`. Readers skip it from then on, and the next write drops it.
import type { Version, VersionSet } from "@coterie/versions";
import { isLater } from "./contents.ts";
import { placeOf } from "./entry.ts";

/**
 * The set without what has expired by `nowMs`. Its context still covers those entries, so no merge brings them back.
 *
 * The values of a register all expire with the one that has won. Otherwise readers would see an older one again.
 */
export function withoutExpired(set: VersionSet, nowMs: number): VersionSet {
  const { context, siblings } = set;
  if (!siblings.some((each) => hasExpired(each, nowMs))) return set;
  const winners = new Map<string | undefined, { version: Version; attempt: Version }>();
  for (const version of siblings) {
    const register = registerOf(version);
    if (register === undefined) continue;
    for (const attempt of [version, ...(version.twins ?? [])]) {
      const winner = winners.get(register);
      if (winner === undefined || isLater(attempt, winner.attempt))
        winners.set(register, { version, attempt });
    }
  }
  const decidingFor = (each: Version): Version => winners.get(registerOf(each))?.version ?? each;
  return { context, siblings: siblings.filter((each) => !hasExpired(decidingFor(each), nowMs)) };
}

/** If so, `withoutExpired` needs all values of that register. */
export function hasExpiredRegister({ siblings }: VersionSet, nowMs: number): boolean {
  return siblings.some((each) => hasExpired(each, nowMs) && registerOf(each) !== undefined);
}

/** The attempts of one operation may have different expiries. The last one counts. */
function hasExpired({ expiresAtMs, twins }: Version, nowMs: number): boolean {
  if (expiresAtMs === undefined || nowMs < expiresAtMs) return false;
  return twins === undefined || twins.every((twin) => hasExpired(twin, nowMs));
}

/** The encoded path of a register. Undefined for other versions. */
function registerOf({ tombstone, encoding, value }: Version): string | undefined {
  if (tombstone) return undefined;
  if (encoding !== "entry") return "";
  const { kind, encodedPath } = placeOf(value);
  return kind === "register" ? encodedPath : undefined;
}
