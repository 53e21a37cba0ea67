import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "regions/regions-quorums.test.ts";
const FAN_OUT = "quorum/write/write-fan-out.js";
const PLACEMENTS = "node/cluster/replicas/placements.js";

/** Bugs in the quorums of regions, in the relay, and in hints for other regions. */
export const REGION_QUORUM_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "brings no collected key back" },
    "regions: a relay gives a copy its own era",
    edit(
      "node/cluster/replicas/row-service.js",
      "era: eraFromWire(era),",
      "era: (await this.#parts.store.read({ epoch, rowKey, bucket })).era,",
    ),
  ),
  mutationShownBy(
    { file, title: "refuses a copy of an earlier ring" },
    "regions: a relay gives a copy its own epoch",
    edit(
      "node/cluster/replicas/row-service.js",
      "era: eraFromWire(era),",
      "era: eraFromWire(era), epoch: cluster.ring.record.epoch,",
    ),
  ),
  mutationShownBy(
    { file, title: "a replica that replies late" },
    "regions: a relayed copy loses to a future timestamp at a late replica",
    edit("quorum/write/relay.js", "fromRelay: true", "fromRelay: false"),
  ),
  mutationShownBy(
    { file, title: "take no place on a link" },
    "regions: forwarded each calls count like local ones",
    edit("node/cluster/peers/peers.js", "isForEachRegion(body.value)", "false"),
  ),
  mutationShownBy(
    { file, title: "stay while there is space" },
    "regions: a hint for another region is given up although there is space",
    edit("shard-engine/hints/hint-store.js", "(stillFor, 0)", "(stillFor, Infinity)"),
  ),
  mutationShownBy(
    { file, title: "does not confirm alone" },
    "regions: a relay's answer counts for its whole region",
    edit(FAN_OUT, "holder of confirmed", "holder of region.primaries"),
  ),
  mutationShownBy(
    { file, title: "leaves a write in doubt" },
    "regions: a write fails although a copy is on its way to another region",
    edit(FAN_OUT, "const relay = { region,", "this.quorum.noteNotSent(); const relay = { region,"),
  ),
  mutationShownBy(
    { file, title: "is replaced by the next primary" },
    "regions: no second relay is tried",
    edit(FAN_OUT, "isSecond ? undefined", "true ? undefined"),
  ),
  mutationShownBy(
    { file, title: "cross the link once each" },
    "regions: no hint is kept for a region",
    edit(FAN_OUT, "if (!hasArrived)", "if (false)"),
  ),
  mutationShownBy(
    { file, title: "fill half of the space" },
    "regions: hints for other regions fill all the space",
    edit("shard-engine/hints/hint-store.js", "this.#bytesMax / 2", "0"),
  ),
  mutationShownBy(
    { file, title: "reports a timestamp from the future" },
    "regions: a relay hides that a write has lost to a future timestamp",
    edit("quorum/write/relay.js", 'next === "restamp"', "false"),
  ),
  mutationShownBy(
    { file, title: "a fallback counts only" },
    "regions: a fallback counts for every region",
    edit(
      "quorum/quorum-tally.js",
      "(region?.fallbacks ?? fallbacks).includes",
      "fallbacks.includes",
    ),
  ),
  mutationShownBy(
    { file, title: "an each read sees" },
    "regions: an each get shares a local read",
    edit("quorum/read/shared-reads.js", "request.consistency?.eachRegion", "false"),
  ),
  mutationShownBy(
    { file, title: "wait for a silent region" },
    "regions: local requests share their limits with each requests",
    edit("node/requests/serve.js", "this.goesFar(request) ?", "false ?"),
  ),
  mutationShownBy(
    { file, title: "a joining region forwards" },
    "regions: each writes do not count a joining region",
    edit(PLACEMENTS, "|| eachRegion ||", "|| (eachRegion && ring.readRegions.includes(name)) ||"),
  ),
  mutationShownBy(
    { file, title: "a joining region forwards" },
    "regions: a joining region answers reads",
    edit("node/cluster/peers/request-region.js", 'record.phase === "stable"', "true"),
  ),
  mutationShownBy(
    { file, title: "a leaving region writes" },
    "regions: a leaving region confirms writes alone",
    edit(PLACEMENTS, "|| isLeaving", ""),
  ),
];
