// The data directories that the nodes of each release left when they were killed, and what their programs read there.
import { execFile, execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { expect } from "vitest";
import { withTsx } from "../support/readme-block.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { fixture, fixturePath, RELEASES } from "./releases.ts";

export interface StoredCluster {
  readonly commit: string;
  readonly featureLevel: number;
  /** In `regions.tar.gz`, each region has three nodes. */
  readonly archive: "data.tar.gz" | "regions.tar.gz";
}

export const STORED_CLUSTERS: readonly StoredCluster[] = (
  ["data.tar.gz", "regions.tar.gz"] as const
).flatMap((archive) =>
  RELEASES.filter(({ commit }) => existsSync(fixturePath(commit, archive))).map((release) => ({
    ...release,
    archive,
  })),
);

/** A cluster with this data, and with `spares` further nodes that have none. No node runs yet. */
export async function unpackCluster(
  { commit, archive }: StoredCluster,
  spares = 0,
): Promise<RealCluster> {
  const file = fixturePath(commit, archive);
  const marker = execFileSync("tar", ["-xzOf", file, "data/cluster.json"], { encoding: "utf8" });
  const { nodes, regions = ["n"] } = JSON.parse(marker) as { nodes: number; regions?: string[] };
  const ids = regions.flatMap((region) =>
    Array.from({ length: nodes / regions.length + spares }, (_, i) => `${region}${i + 1}`),
  );
  const cluster = await RealCluster.unstarted(ids);
  execFileSync("tar", ["-xzf", file, "--strip-components=1", "-C", cluster.directory]);
  return cluster;
}

/** What each step of a release's `program.ts` printed. `resume` goes on from cursors or a consumer's position. */
const OUTPUTS = { read: "expected.txt", resume: "expected-resume.txt" } as const;

export async function expectOutput(
  commit: string,
  step: keyof typeof OUTPUTS,
  cluster: string,
): Promise<void> {
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [...withTsx(fixturePath(commit, "program.ts")), step],
    { env: { ...process.env, COTERIE_CLUSTER: cluster } },
  );
  expect(stdout).toBe(fixture(commit, OUTPUTS[step]));
}

/** Expects that the program reads what it did, in each region. `addresses` are those of all nodes, by id. */
export async function expectReads(
  stored: StoredCluster,
  addresses: readonly string[],
): Promise<void> {
  for (const region of regionsOf(stored, addresses))
    await expectOutput(stored.commit, "read", region);
}

/** Expects that the program goes on from its cursors. It may change what `expectReads` expects. */
export async function expectResumed(
  stored: StoredCluster,
  addresses: readonly string[],
): Promise<void> {
  if (!existsSync(fixturePath(stored.commit, OUTPUTS.resume))) return;
  for (const region of regionsOf(stored, addresses))
    await expectOutput(stored.commit, "resume", region);
}

function regionsOf({ archive }: StoredCluster, addresses: readonly string[]): string[] {
  const regions =
    archive === "regions.tar.gz" ? [addresses.slice(0, 3), addresses.slice(3)] : [addresses];
  return regions.map((region) => region.join(","));
}
