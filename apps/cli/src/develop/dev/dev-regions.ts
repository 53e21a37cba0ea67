import process from "node:process";
import { RegionNetwork } from "@coterie/chaos/internal";
import { isNodeId, parseAddress } from "@coterie/core";
import { freePorts, type NodeSpec } from "@coterie/local-cluster";
import { InvalidArgumentError } from "commander";
import { CliError } from "../../cli-error.ts";
import type { ClusterDirectory } from "./cluster-directory.ts";

const REGIONS_MAX = 10;
/** No two places on earth are farther apart. */
const ROUND_TRIP_MS_MAX = 500;

export function regionNames(text: string): string[] {
  const names = text.split(",").map((name) => name.trim());
  const areValid = names.every((name) => name !== "" && name !== "all" && isNodeId(idOf(name, 99)));
  // The names become those of directories, and some file systems ignore case.
  const areDistinct = new Set(names.map((name) => name.toLowerCase())).size === names.length;
  if (areValid && areDistinct && names.length > 1 && names.length <= REGIONS_MAX) return names;
  throw new InvalidArgumentError(
    `Name 2 to ${REGIONS_MAX} different regions, such as eu,us. A name has up to 61 of A-Z a-z 0-9 . _ - and is not "all".`,
  );
}

export function roundTrip(text: string): number {
  const ms = Number(/^(\d+) ?(ms)?$/.exec(text)?.[1]);
  if (ms <= ROUND_TRIP_MS_MAX) return ms;
  throw new InvalidArgumentError(`Use 0ms to ${ROUND_TRIP_MS_MAX}ms, such as 80ms.`);
}

/** n1, n2, … or eu1, eu2, …, us1, …. If the nodes do not divide evenly, the first regions get one more. */
export function nodeNames({ nodes, regions }: ClusterDirectory): Pick<NodeSpec, "id" | "region">[] {
  if (regions === undefined)
    return Array.from({ length: nodes }, (_, i) => ({ id: idOf("n", i + 1) }));
  return regions.flatMap((region, at) =>
    Array.from({ length: Math.ceil((nodes - at) / regions.length) }, (_, i) => ({
      id: idOf(region, i + 1),
      region,
    })),
  );
}

function idOf(prefix: string, number: number): string {
  return /\d$/.test(prefix) ? `${prefix}-${number}` : `${prefix}${number}`;
}

/** Puts a proxy at the address of each node, and moves the node to a free port behind it. */
export async function behindLongLinks(
  specs: readonly NodeSpec[],
  pidOf: (id: string) => number | undefined,
): Promise<{ readonly network: RegionNetwork; readonly specs: NodeSpec[] }> {
  if (process.platform === "win32") {
    throw new CliError("usage", "--regions needs Linux or macOS to delay messages: use WSL");
  }
  const ports = await freePorts(specs.length);
  const network = await RegionNetwork.open(
    specs.map(({ id, address, region = "" }, i) => ({
      id,
      region,
      port: ports[i]!,
      proxyPort: parseAddress(address)!.port,
      pid: () => pidOf(id),
    })),
  ).catch(({ message }: Error) => {
    throw new CliError("start_failed", `${message}: choose other ports with --base-port`);
  });
  return {
    network,
    specs: specs.map((spec, i) => ({
      ...spec,
      address: `127.0.0.1:${ports[i]}`,
      advertise: spec.address,
    })),
  };
}
