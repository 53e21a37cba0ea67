import { readFileSync } from "node:fs";
import { join } from "node:path";
import { FEATURE_LEVEL } from "@coterie/shard-engine";

/** Every release, oldest first. The folder with the name of its commit holds what it gave its users. */
export const RELEASES = [
  { commit: "f98fe97", featureLevel: 1 },
  { commit: "bfb511c", featureLevel: 2 },
  { commit: "92ca22a", featureLevel: 3 },
  { commit: "ca76d36", featureLevel: 4 },
  { commit: "40537d5", featureLevel: 5 },
  { commit: "492fe111", featureLevel: 6 },
  { commit: "8a2ee48e", featureLevel: 7 },
  { commit: "2ed8f48e", featureLevel: 8 },
  { commit: "fe0d8e5f", featureLevel: 9 },
] as const;

export const COMMITS: readonly string[] = RELEASES.map(({ commit }) => commit);

/** The newest release whose upgrade raises the feature level. Only with it does `upgrade finalize` change anything. */
export const LAST_OF_LOWER_LEVEL: string = RELEASES.findLast(
  ({ featureLevel }) => featureLevel < FEATURE_LEVEL,
)!.commit;

/** Options of a test that builds this release. A build takes a minute, so only the first and the last are usual. */
export function longUnlessOuter(commit: string): { tags: string[] } {
  return { tags: COMMITS.slice(1, -1).includes(commit) ? ["long"] : [] };
}

export function fixturePath(...path: string[]): string {
  return join(import.meta.dirname, ...path);
}

export function fixture(...path: string[]): string {
  return readFileSync(fixturePath(...path), "utf8");
}
