import { spawnSync } from "node:child_process";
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
  { commit: "2ed8f48e", featureLevel: 8 },
  { commit: "fe0d8e5f", featureLevel: 9 },
  { commit: "055f08c8", featureLevel: 10 },
] as const;

export const COMMITS: readonly string[] = RELEASES.map(({ commit }) => commit);

/** The only release whose programs, SDK and nodes must work with this build. Of the others, the data must open. */
export const LAST_RELEASE: string = COMMITS.at(-1)!;

/** A number that changes with each commit. It is 0 outside a clone. */
const TURN = Number.parseInt(
  spawnSync("git", ["rev-parse", "HEAD"], {
    cwd: import.meta.dirname,
    encoding: "utf8",
  }).stdout?.slice(0, 8) || "0",
  16,
);

/** Of these releases, the first and the last are tested with every commit. The others take turns, and are long tests. */
export function inTurn(commit: string, commits = COMMITS): { tags: string[] } {
  const chosen = [commits[0], commits.at(-1), commits[1 + (TURN % (commits.length - 2))]];
  return { tags: chosen.includes(commit) ? [] : ["long"] };
}

export function fixturePath(...path: string[]): string {
  return join(import.meta.dirname, ...path);
}

export function fixture(...path: string[]): string {
  return readFileSync(fixturePath(...path), "utf8");
}
