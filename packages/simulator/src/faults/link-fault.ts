// Thin and long links: how a seed plans them, and what they do to the network.

import { below, type NodeId, pick, type Random } from "@coterie/core";
import { LARGE_VALUE_CLIENT } from "../clients/large-values.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import { bytesOnWire } from "../world/through-wire.ts";
import type { World } from "../world/world.ts";

export const LINK_FAULT_KINDS = ["thinLink", "longLink"] as const;

export type LinkFaultKind = (typeof LINK_FAULT_KINDS)[number];

/** What lies behind a link. All its traffic with the rest of the world crosses that link. */
type Site =
  | { readonly behind: "clients" }
  | { readonly behind: "client" | "node" | "region"; readonly name: string };

export type LinkFault = Site & { readonly forMs: number } & (
    | { readonly kind: "thinLink"; readonly megabitsPerSecond: number }
    | { readonly kind: "longLink"; readonly roundTripMs: number }
  );

const MEGABITS_PER_SECOND = [1, 5, 5, 20];
const ROUND_TRIPS_MS = [20, 40, 80, 120];
/** Most runs have ended before the longest time is over, so their link belongs to the layout. */
const DURATIONS_MS = [1_000, 4_000, 16_000, 60_000];
const GAP_MS_MAX = 300;

/** Plans links of one kind, one after the other. A thin link and a long one may meet. */
export function* planLinks(
  random: Random,
  kind: LinkFaultKind,
  { places, regions }: { readonly places: readonly NodeId[]; readonly regions: readonly string[] },
): Generator<{ atMs: number; fault: LinkFault }, undefined> {
  for (let endMs = 0; ;) {
    const sites: Site[] = [
      { behind: "clients" },
      { behind: "client", name: LARGE_VALUE_CLIENT },
      { behind: "node", name: pick(random, places) },
    ];
    // The links between regions are long already.
    if (kind === "thinLink" && regions.length > 0)
      sites.push({ behind: "region", name: pick(random, regions) });
    const site = pick(random, sites);
    const shape =
      kind === "thinLink"
        ? { kind, megabitsPerSecond: pick(random, MEGABITS_PER_SECOND) }
        : { kind, roundTripMs: pick(random, ROUND_TRIPS_MS) };
    const forMs = pick(random, DURATIONS_MS);
    const atMs = endMs + 1 + below(random, GAP_MS_MAX);
    endMs = atMs + forMs;
    yield { atMs, fault: { ...site, ...shape, forMs } };
  }
}

/** Puts the site behind its link, which has the same rate or delay in each direction. Returns how to undo that. */
export function layLink(world: World, cluster: SimulatedCluster, fault: LinkFault): () => void {
  const { network, log } = world;
  const isInside = insideOf(world, cluster, fault);
  const directions = [
    (from: string, to: string): boolean => isInside(from) && !isInside(to),
    (from: string, to: string): boolean => !isInside(from) && isInside(to),
  ];
  const links = directions.map((routes) =>
    fault.kind === "thinLink"
      ? network.narrow(routes, 125_000 * fault.megabitsPerSecond, bytesOnWire)
      : network.lengthen(routes, fault.roundTripMs / 2),
  );
  const site = fault.behind === "clients" ? "all clients" : fault.name;
  const shape =
    fault.kind === "thinLink" ? `${fault.megabitsPerSecond} Mbit/s` : `${fault.roundTripMs} ms`;
  log.add("network", `puts ${site} behind a link of ${shape}`);
  return () => {
    log.add("network", `removes the link of ${shape} in front of ${site}`);
    for (const link of links) link.remove();
  };
}

function insideOf(
  { geography }: World,
  cluster: SimulatedCluster,
  site: Site,
): (endpoint: string) => boolean {
  switch (site.behind) {
    case "clients":
      // Only clients talk to these addresses, and to no others. So the link is the same from either side.
      return (endpoint) => endpoint.endsWith("/clients");
    case "client":
      return (endpoint) => endpoint === site.name;
    case "node": {
      const { address, clientAddress } = cluster.at(site.name);
      return (endpoint) => endpoint === address || endpoint === clientAddress;
    }
    case "region":
      return (endpoint) => geography.regionOf(endpoint) === site.name;
  }
}
