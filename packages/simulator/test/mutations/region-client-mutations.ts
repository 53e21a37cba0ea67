import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "regions/regions-clients.test.ts";

export const REGION_CLIENT_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "seeds of two regions" },
    "regions: the SDK takes the region of the last answer",
    edit(
      "client/links/locality.js",
      "named(wanted) ?? named(this.#topology?.region) ?? answer",
      "answer",
    ),
  ),
  mutationShownBy(
    { file, title: "seeds of two regions" },
    "regions: the topology has the owners of all regions",
    edit("node/requests/topology.js", "region === name ||", "true ||"),
  ),
  mutationShownBy(
    { file, title: "only the calls that may" },
    "regions: strict calls fail over unasked",
    edit("client/links/locality.js", "?? !isBound", "?? true"),
  ),
  mutationShownBy(
    { file, title: "a listing with each" },
    "regions: a listing with each asks one region",
    edit("node/requests/queries/page-reader.js", "regions === Regions.EACH", "regions === -1"),
  ),
  mutationShownBy(
    { file, title: "a slow link" },
    "regions: the SDK treats each like a local call",
    edit("client/links/topology.js", 'regions === "each"', "false"),
  ),
  mutationShownBy(
    { file, title: "a client that names its zone" },
    "regions: the SDK ignores its zone",
    edit("client/links/locality.js", "at < 1 ||", "true ||"),
  ),
  mutationShownBy(
    { file, title: "a node forwards" },
    "regions: nodes ignore their zone",
    edit("node/cluster/peers/peers.js", "OTHER_ZONE_FACTOR = 3", "OTHER_ZONE_FACTOR = 1"),
  ),
];
