// The rows for indexes. The row `plain` compares a bucket without an index with the last release.
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@coterie/client";
import { secondsOf } from "../../support/moves.ts";
import type { RealCluster } from "../../support/real-cluster.ts";
import { thousands } from "../report/text-table.ts";
import { INDEXES } from "./index-load.ts";
import { figures, type Run, WARM_UP_REQUESTS_PER_NODE, type Work } from "./run.ts";
import type { Line, Series } from "./table.ts";
import type { Store } from "./turns.ts";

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

function line(
  title: string,
  ours: Series | undefined,
  name: string,
  theirs: Series | undefined,
  goal?: number,
): Line {
  return {
    title,
    builds: [ours ?? []],
    better: "higher",
    against: { name, builds: [theirs ?? []] },
    goal,
  };
}

async function compare(run: Run, sides: readonly (readonly [Store, Work])[], warmUpRequests = 1) {
  for (const [store, work] of sides) {
    await run.fill([store], work);
    await run.warmUp([store], work, warmUpRequests);
  }
  return run.alternate(sides, ([store, work]) => run.turn(store, work));
}

/** First, because building reads the rows of all buckets, and this one must be the only large one. */
export async function building(run: Run): Lines {
  const store = await run.stores.present();
  const keys = run.pace.isQuick ? 30_000 : 300_000;
  const work: Work = { ...PLAIN, bucket: "built", keys };
  await run.warmUp([store], { ...work, operation: "change" });
  const puts = await run.writeKeys(store, work);
  const turns = await run.alternate([store], ({ cluster }) => secondsToBuild(cluster, work.bucket));
  const built = turns[0]!.map((seconds) => (seconds ? keys / seconds : null));
  return {
    lines: [
      line(
        "building an index: keys/s",
        built,
        "puts",
        built.map(() => puts.perSecond),
        5,
      ),
    ],
  };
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
  const store = await run.stores.present();
  const works = (["put", "change"] as const).flatMap((operation) =>
    [INDEXED, PLAIN].map((work) => [store, { ...work, operation }] as const),
  );
  const [added, plainAdded, changed, plainChanged] = figures(
    await compare(run, works),
    "perSecond",
  );
  return {
    lines: [
      line("put of a new key with an index, 300 B: requests/s", added, "without", plainAdded, 0.7),
      line("put that changes the indexed field: requests/s", changed, "without", plainChanged, 0.7),
    ],
  };
}

export async function indexPages(run: Run): Lines {
  const store = await run.stores.present();
  const sides = (["range", "getMany"] as const).map(
    (operation) => [store, { ...LOOK_UP, operation, clients: 16 }] as const,
  );
  const [byIndex, byName] = figures(await compare(run, sides), "perSecond");
  return { lines: [line("page of 50 by an index: requests/s", byIndex, "`getMany`", byName, 0.6)] };
}

export async function lookUps(run: Run): Lines {
  const store = await run.stores.present();
  const many = { ...LOOK_UP, bucket: "many", keys: run.pace.isQuick ? 30_000 : 1_000_000 };
  const turns = await compare(run, [
    [store, many],
    [store, LOOK_UP],
  ]);
  const [amongMany, amongFew] = figures(turns, "perSecond");
  const [memory = []] = figures(turns, "mebibytes");
  const title = `look-up among ${thousands(many.keys)} keys`;
  return {
    lines: [
      line(`${title}: requests/s`, amongMany, `${thousands(LOOK_UP.keys)} keys`, amongFew, 0.5),
      {
        ...line(
          `${title}: MiB`,
          memory,
          "limit",
          memory.map(() => MEBIBYTES_MAX),
          1,
        ),
        better: "lower",
      },
    ],
  };
}

export async function nineLookUps(run: Run): Lines {
  const stores = [...(await run.stores.nine()), await run.stores.present()];
  const turns = await compare(
    run,
    stores.map((store) => [store, { ...LOOK_UP, clients: 32 }]),
    // Most nodes take part in each look-up.
    run.pace.isQuick ? 1 : WARM_UP_REQUESTS_PER_NODE,
  );
  const [cells, plain, three] = figures(turns, "cpuUs");
  const of = (name: string, series: Series | undefined): Line => ({
    ...line(`look-up, nine nodes ${name}: CPU µs`, series, "three nodes", three),
    better: "lower",
  });
  return { lines: [of("in cells", cells), of("without cells", plain)] };
}
