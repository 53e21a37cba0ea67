import type { RegionChange } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";

export interface RegionOptions extends ClusterOptions {
  readonly region?: string;
}

/** The nodes that a command names, or all owners of its `--region`. Throws `CliError`. */
export async function nodesOrRegion(nodes: string[], options: RegionOptions): Promise<string[]> {
  const { region } = options;
  if (region === undefined) return nodes;
  if (nodes.length > 0) {
    throw new CliError(
      "usage",
      `--region means all owners of ${region}: name either nodes or a region`,
    );
  }
  const { owners } = await new ClusterAdmin(options).ask("getRing", {});
  const ids = owners.filter((owner) => owner.region === region).map(({ id }) => id);
  if (ids.length > 0) return ids;
  const known = [...new Set(owners.flatMap((owner) => owner.region ?? []))].sort().join(", ");
  throw new CliError(
    "usage",
    `there is no region "${region}": the cluster has ${known || "no regions"}`,
  );
}

/** For example `region us joins with 3 owners`. */
export function regionInWords({ name, owners, nextOwners }: RegionChange): string {
  const after = `${nextOwners} owner${nextOwners === 1 ? "" : "s"}`;
  if (owners === 0) return `region ${name} joins with ${after}`;
  if (nextOwners === 0) return `region ${name} leaves`;
  return `region ${name} ${owners === nextOwners ? "has" : `goes from ${owners} to`} ${after}`;
}
