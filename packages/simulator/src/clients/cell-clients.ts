import { CoterieError, type Store } from "@coterie/client/core";
import { below, shuffle } from "@coterie/core";
import { isFailure } from "@coterie/node";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { Harness } from "./harness.ts";
import { SdkProcess } from "./sdk-process.ts";
import type { OptionalWorkload } from "./workload.ts";

/** The watchers of the shards tell keys apart by name alone, so these differ from those of other buckets. */
const KEYS = Array.from({ length: 8 }, (_, i) => `cell${i}`);
const STRICT = { strict: true } as const;
/** The time in which the others notice that a node has gone, or is back. */
const NOTICED_MS = 8_000;
const ANSWER_MS = 5_000;

/** After the faults, one node of each cell stays down, and all strict and linearizable work must go on. */
export const cells: OptionalWorkload = {
  help: "use 6 to 10 nodes in cells, in place of --nodes; in the end stop one node of each cell",
  stream: 113 * 2 ** 46,
  isJudgedLate: true,
  async begin(harness) {
    if (harness.world.geography.regions.length > 0)
      await harness.createBucket("cells-accounts", "linearizable");
    return { judge: () => harness.until(workWithoutOneOfEachCell(harness)) };
  },
};

function firstRegion({ cluster }: Harness): string | undefined {
  return cluster.nodes[0]!.region;
}

async function workWithoutOneOfEachCell(harness: Harness): Promise<void> {
  const { world, cluster, random } = harness;
  // A node whose clock is too far off coordinates no `lww` write.
  await harness.correctClocks();
  const victims = await stopOneOfEachCell(harness);
  await world.sleep(NOTICED_MS + below(random, NOTICED_MS));
  const region = firstRegion(harness);
  const storeOptions = { timeoutMs: ANSWER_MS };
  const started = new SdkProcess({
    name: "survivor",
    world,
    cluster,
    random,
    region,
    storeOptions,
  });
  const done = await harness.call("strict and linearizable work", work(started.store));
  const down = victims.map(({ id }) => id).join("+");
  const fault = done instanceof CoterieError ? done.message : done;
  if (fault !== undefined) harness.blame("cells", undefined, `without ${down}: ${fault}`);
  if (victims.length > 1) harness.count("outage", fault === undefined ? "ok" : "failed");
  started.store.close();
  for (const node of victims) cluster.bringUp(node);
  await world.sleep(NOTICED_MS);
}

/** Like an operator, it stops no node that `coterie status` calls critical, and leaves each region a majority. */
async function stopOneOfEachCell({ cluster, random }: Harness): Promise<SimulatedMachine[]> {
  const cells = cluster.byCell(shuffle(random, [...cluster.nodes]));
  const victims: SimulatedMachine[] = [];
  for (const members of cells) {
    const status = await members.at(-1)!.storageNode!.operators.status();
    const { id, region } = members[0]!;
    const inRegion = (all: SimulatedMachine[]) => all.filter((node) => node.region === region);
    if (2 * (inRegion(victims).length + 1) >= inRegion(cells.flat()).length) continue;
    if (isFailure(status)) continue;
    if (status.margins.some((m) => m.partitionsWithoutMajority > 0 || m.criticalNodes.includes(id)))
      continue;
    members[0]!.crash();
    victims.push(members[0]!);
  }
  return victims;
}

/** Returns what has gone wrong. A call that fails throws. */
async function work(store: Store): Promise<string | undefined> {
  await store.ready(ANSWER_MS);
  const notes = store.bucket<number>("cells-notes", { merge: "lww" });
  const accounts = store.bucket<number>("cells-accounts", { mode: "linearizable" });
  await notes.enableFeed();
  const cursor = await notes.feedCursor();
  for (const key of KEYS) {
    await notes.put(key, 1, STRICT);
    await notes.group(key).put(key, 1, STRICT);
  }
  await accounts.transact(async (tx) => {
    for (const key of KEYS) tx.put(key, 1);
  });
  const found = {
    feed: new Set<unknown>(),
    listing: new Set(),
    linearizable: new Set(),
    ranges: new Set(),
  };
  for await (const { entries, caughtUp } of notes.feed({ cursor })) {
    for (const { key } of entries) found.feed.add(key);
    if (caughtUp) break;
  }
  for await (const { key, group } of notes.keys(STRICT)) if (!group) found.listing.add(key);
  for await (const { key } of accounts.keys()) found.linearizable.add(key);
  for (const name of KEYS)
    for (const { key } of (await notes.group(name).range(STRICT)).entries) found.ranges.add(key);
  const [what, keys] = Object.entries(found).find(([, { size }]) => size !== KEYS.length) ?? [];
  return keys && `${what}: ${keys.size} of ${KEYS.length} keys`;
}
