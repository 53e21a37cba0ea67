import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Every release, oldest first. The folder with the name of its commit holds what it gave its users. */
export const RELEASES = [
  { commit: "f98fe97", featureLevel: 1 },
  { commit: "bfb511c", featureLevel: 2 },
  { commit: "92ca22a", featureLevel: 3 },
  { commit: "ca76d36", featureLevel: 4 },
  { commit: "40537d5", featureLevel: 5 },
  { commit: "492fe111", featureLevel: 6 },
  { commit: "8a2ee48e", featureLevel: 7 },
] as const;

export const COMMITS: readonly string[] = RELEASES.map(({ commit }) => commit);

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
