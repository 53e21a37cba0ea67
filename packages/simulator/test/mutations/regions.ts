// The rules of docs/internals/regions.md: its four tables of rules, and the rules of collection, homes and the feed.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const REGIONS: readonly Mutation[] = [
  mutation(
    "each writes wait for a joining region",
    scenario("regions/regions-quorums", "a joining region forwards"),
    edit(
      "node/cluster/replicas/placements.js",
      "|| eachRegion ||",
      "|| (eachRegion && ring.readRegions.includes(name)) ||",
    ),
  ),
  mutation(
    "writes that a leaving region coordinates need each",
    scenario("regions/regions-quorums", "a leaving region writes"),
    edit("node/cluster/replicas/placements.js", "|| isLeaving", ""),
  ),
  mutation(
    "a joining region forwards requests",
    scenario("regions/regions-quorums", "a joining region forwards"),
    edit("node/cluster/peers/request-region.js", 'record.phase === "stable"', "true"),
  ),
  mutation(
    "each requests have their own limits",
    scenario("regions/regions-quorums", "wait for a silent region"),
    edit("node/requests/serve.js", "this.goesFar(request) ?", "false ?"),
  ),
  mutation(
    "calls for a far home do not fill a client's session",
    scenario("regions/regions-far", "wait in a cut"),
    edit("node/api/dispatch/client-sessions.js", "parts.clients.goesFar(value)", "false"),
  ),
  mutation(
    "the relay passes on the sender's era",
    scenario("regions/regions-quorums", "brings no collected key back"),
    edit(
      "node/cluster/replicas/row-service.js",
      "era: eraFromWire(era),",
      "era: (await this.#parts.store.read({ epoch, rowKey, bucket })).era,",
    ),
  ),
  mutation(
    "an each write counts the nodes that the relay names",
    scenario("regions/regions-quorums", "does not confirm alone"),
    edit("quorum/write/write-fan-out.js", "holder of confirmed", "holder of region.primaries"),
  ),
  mutation(
    "a write whose copy has left for a relay does not fail",
    scenario("regions/regions-quorums", "leaves a write in doubt"),
    edit(
      "quorum/write/write-fan-out.js",
      "const relay = { region,",
      "this.quorum.noteNotSent(); const relay = { region,",
    ),
  ),
  mutation(
    "if the relay fails, a second one is tried",
    scenario("regions/regions-quorums", "is replaced by the next primary"),
    edit("quorum/write/write-fan-out.js", "isSecond ? undefined", "true ? undefined"),
  ),
  mutation(
    "hints for other regions take at most half of the space",
    scenario("regions/regions-quorums", "fill half of the space"),
    edit("shard-engine/hints/hint-store.js", "this.#bytesMax / 2", "0"),
  ),
  mutation(
    "the relay names a replica where the write has lost to a future timestamp",
    scenario("regions/regions-quorums", "reports a timestamp from the future"),
    edit("quorum/write/relay.js", 'next === "restamp"', "false"),
  ),
  mutation(
    "such a replica creates the write again by itself",
    scenario("regions/regions-quorums", "a replica that replies late"),
    edit("quorum/write/relay.js", "fromRelay: true", "fromRelay: false"),
  ),
  mutation(
    "a new region scans an old one",
    scenario("regions/regions-changes", "a new region copies"),
    edit("rebalance/scan-duties.js", 'source.region ?? ""', "region"),
  ),
  mutation(
    "the regions that stay scan one that leaves",
    scenario("regions/regions-changes", "a region leaves only"),
    edit("rebalance/scan-duties.js", "[region, ...handingOver]", "[region]"),
  ),
  mutation(
    "switched ends when each old region knows of it",
    scenario("regions/regions-changes", "a new region serves"),
    edit("rebalance/next-step.js", "moves || regionsChange", "moves"),
  ),
  mutation(
    "a lost disk recovers from its own region",
    scenario("regions/regions-changes", "a lost disk recovers"),
    edit("node/cluster/peers/recovery-sources.js", "each.includes(self)", "true"),
  ),
  mutation(
    "a recovery that accepts loss reads all regions",
    scenario("regions/lost-regions", "disks recovers only when"),
    edit(
      "node/cluster/peers/recovery-sources.js",
      "required, survivors,",
      "required, survivors: others,",
    ),
  ),
  mutation(
    "a collection round needs every owner of every region",
    scenario("regions/regions-repair", "a tombstone stays"),
    edit(
      "node/upkeep/collection/collection-leader.js",
      "cluster.ring.allPrimaries(",
      "cluster.ring.inRegion(cluster.ring.regionOf(this.#parts.self)).allPrimaries(",
    ),
    edit(
      "node/upkeep/collection/collection-leader.js",
      "owners: record.owners.map(({ id }) => id)",
      "owners: record.owners.map(({ id }) => id).filter((id) => id[0] === this.#parts.self[0] && id !== 'eu1')",
    ),
  ),
  mutation(
    "a linearizable key has its replicas in its home",
    scenario("regions/regions-homes", "a home has all"),
    edit("shard-engine/linearizable/home-of-row.js", "ring.atHome(homeOf(ring, rowKey))", "ring"),
  ),
  mutation(
    "a cursor gets local reads from only one region",
    scenario("regions/regions-feed", "a consumer goes on"),
    edit("node/features/feed/feed-reader.js", "cursor.aloneIn === region", "true"),
  ),
  mutation(
    "the topology lists the owners of only one region",
    scenario("regions/regions-clients", "seeds of two regions"),
    edit("node/requests/topology.js", "region === name ||", "true ||"),
  ),
  mutation(
    "a client keeps its region",
    scenario("regions/regions-clients", "seeds of two regions"),
    edit(
      "client/links/locality.js",
      "named(wanted) ?? named(this.#topology?.region) ?? answer",
      "answer",
    ),
  ),
  mutation(
    "a listing with each asks every region",
    scenario("regions/regions-clients", "a listing with each"),
    edit("node/requests/queries/page-reader.js", "regions === Regions.EACH", "regions === -1"),
  ),
  mutation(
    "a client gives calls that wait for another region their own latencies",
    scenario("regions/regions-clients", "a slow link"),
    edit("client/links/topology.js", 'regions === "each"', "false"),
  ),
];
