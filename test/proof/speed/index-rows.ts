// The rows for indexes. The row `plain` compares a bucket without an index with the last release.
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@coterie/client";
import { secondsOf } from "../../support/moves.ts";
import type { RealCluster } from "../../support/real-cluster.ts";
import { thousands } from "../report/text-table.ts";
import { INDEXES } from "./index-load.ts";
import {
  figures,
  type Run,
  type Side,
  type Turns,
  WARM_UP_REQUESTS_PER_NODE,
  type Work,
} from "./run.ts";
import type { Line, Series } from "./table.ts";

type Lines = Promise<{ lines: Line[] }>;

const PLAIN: Work = {
  operation: "put",
  bucket: "unindexed",
  json: "plain",
  mode: "lww",
  keys: 10_000,
  valueBytes: 300,
  clients: 64,
};
const INDEXED: Work = { ...PLAIN, bucket: "indexed", json: "indexed" };
const LOOK_UP: Work = { ...INDEXED, bucket: "found", operation: "get" };
const BUILD_SECONDS_MAX = 900;
const LOOK_MS = 100;
const MEBIBYTES_MAX = 512;

/** `sides` has the figures of each build for the line itself, and then for what it is compared with. */
function line(title: string, name: string, sides: readonly Series[][], goal?: number): Line {
  const [ours = [], theirs = []] = sides;
  return { title, builds: ours, better: "higher", against: { name, builds: theirs }, goal };
}

async function compare(run: Run, sides: readonly Side[], warmUpRequests = 1): Promise<Turns[][]> {
  for (const [stores, work] of sides) {
    await run.fill(stores, work);
    await run.warmUp(stores, work, warmUpRequests);
  }
  return run.compare(sides);
}

function rates(sides: readonly Turns[][]): Series[][] {
  return sides.map((side) => figures(side, "perSecond"));
}

/** First, because building reads the rows of all buckets, and this one must be the only large one. */
export async function building(run: Run): Lines {
  const builds = await run.stores.builds();
  const keys = run.pace.isQuick ? 30_000 : 300_000;
  const work: Work = { ...PLAIN, bucket: "built", keys };
  await run.warmUp(builds, { ...work, operation: "change" });
  const puts: Series[] = [];
  for (const store of builds)
    puts.push(new Array(run.pace.turns).fill((await run.writeKeys(store, work)).perSecond));
  const turns = await run.alternate(builds, ({ cluster }) => secondsToBuild(cluster, work.bucket));
  const built = turns.map((own) => own.map((seconds) => (seconds ? keys / seconds : null)));
  return { lines: [line("building an index: keys/s", "puts", [built, puts], 5)] };
}

/** Until every node has built the index. It asks as an operator does, because nodes would give way to queries. */
async function secondsToBuild(cluster: RealCluster, bucket: string): Promise<number> {
  const client = await connect(cluster.addresses);
  try {
    const seconds = await secondsOf(async () => {
      await client.alterBucket(bucket, { addIndexes: INDEXES });
      for (
        const untilMs = performance.now() + BUILD_SECONDS_MAX * 1_000;
        performance.now() < untilMs;
        await sleep(LOOK_MS)
      ) {
        const { stdout } = await cluster.run(["bucket", "show", bucket, "--json"]);
        if (JSON.parse(stdout).indexStates[0].builtShare === 1) return;
      }
      throw new Error("the index is not built in time");
    });
    await client.alterBucket(bucket, { dropIndexes: Object.keys(INDEXES) });
    // The nodes delete the entries again.
    await sleep(3_000 * seconds);
    return seconds;
  } finally {
    client.close();
  }
}

export async function indexedPuts(run: Run): Lines {
  const builds = await run.stores.builds();
  const sides = (["put", "change"] as const).flatMap((operation) =>
    [INDEXED, PLAIN].map((work): Side => [builds, { ...work, operation }]),
  );
  const all = rates(await compare(run, sides));
  return {
    lines: [
      line("put of a new key with an index, 300 B: requests/s", "without", all.slice(0, 2), 0.7),
      line("put that changes the indexed field: requests/s", "without", all.slice(2), 0.7),
    ],
  };
}

export async function indexPages(run: Run): Lines {
  const builds = await run.stores.builds();
  const sides = (["range", "getMany"] as const).map(
    (operation): Side => [builds, { ...LOOK_UP, operation, clients: 16 }],
  );
  const all = rates(await compare(run, sides));
  return { lines: [line("page of 50 by an index: requests/s", "`getMany`", all, 0.6)] };
}

export async function lookUps(run: Run): Lines {
  const builds = await run.stores.builds();
  const many = { ...LOOK_UP, bucket: "many", keys: run.pace.isQuick ? 30_000 : 1_000_000 };
  const turns = await compare(run, [
    [builds, many],
    [builds, LOOK_UP],
  ]);
  const memory = figures(turns[0]!, "mebibytes");
  const limits = memory.map((own) => own.map(() => MEBIBYTES_MAX));
  const title = `look-up among ${thousands(many.keys)} keys`;
  return {
    lines: [
      line(`${title}: requests/s`, `${thousands(LOOK_UP.keys)} keys`, rates(turns), 0.5),
      { ...line(`${title}: MiB`, "limit", [memory, limits], 1), better: "lower" },
    ],
  };
}

/** The release takes no turns. */
export async function nineLookUps(run: Run): Lines {
  const stores = [...(await run.stores.nine()), await run.stores.present()];
  const [turns = []] = await compare(
    run,
    [[stores, { ...LOOK_UP, clients: 32 }]],
    // Most nodes take part in each look-up.
    run.pace.isQuick ? 1 : WARM_UP_REQUESTS_PER_NODE,
  );
  const [cells = [], plain = [], three = []] = figures(turns, "cpuUs");
  const of = (name: string, series: Series): Line => ({
    ...line(`look-up, nine nodes ${name}: CPU µs`, "three nodes", [[series], [three]]),
    better: "lower",
  });
  return { lines: [of("in cells", cells), of("without cells", plain)] };
}
