// The rows for data that is not in memory. One cluster has the disk of slow-disk.c, and another one has no delay.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { FILLED, SHARD_FILE } from "./filled-shard.ts";
import { figures, type Run, type Work } from "./run.ts";
import type { Coterie } from "./stores.ts";
import type { Line } from "./table.ts";

type Lines = Promise<{ lines: Line[] }>;

const WARM = { keys: 100, perSecond: 500 };
/** The turns on the real disk are this short, so that few pages are read twice. */
const EVICTED_LENGTH = 0.5;

function workOf({ pace }: Run, operation: "get" | "put"): Work {
  return {
    ...FILLED,
    operation,
    keys: pace.isQuick ? 30_000 : 300_000,
    valueBytes: 1_000,
    clients: 64,
  };
}

export async function cold(run: Run, operation: "get" | "put"): Lines {
  const work = workOf(run, operation);
  const [delayed, real] = [
    await run.stores.cold(work, "slow"),
    await run.stores.cold(work, "real"),
  ];
  await run.warmUp([...delayed, ...real], work);
  const turns = await run.compare([
    [delayed, work],
    [real, work],
  ]);
  const [slow = [], quick = []] = turns.map((side) => figures(side, "perSecond"));
  const title = `${operation} on an imitated network disk`;
  const against = { name: "no delay", builds: quick };
  const memory = figures(turns[0]!, "mebibytes").slice(0, 1);
  return {
    lines: [
      { title: `${title}: requests/s`, builds: slow, better: "higher", against, goal: 0.7 },
      { title: `${title}: MiB of a node`, builds: memory, better: "lower" },
    ],
  };
}

export async function warmBesideCold(run: Run): Lines {
  const work = workOf(run, "get");
  const builds = await run.stores.cold(work, "slow");
  await run.warmUp(builds, work);
  const beside = { keys: work.keys, perSecond: (await run.turn(builds[0], work)).perSecond / 2 };
  const alone: Work = { ...work, ...WARM };
  for (const store of builds) await run.turn(store, alone);
  const turns = await run.compare([
    [builds, { ...alone, beside }],
    [builds, alone],
  ]);
  const [mixed = [], quiet = []] = turns.map((side) => figures(side, "p99"));
  const title = "warm get beside cold ones at half the capacity: p99 ms";
  const against = { name: "alone", builds: quiet };
  return { lines: [{ title, builds: mixed, better: "lower", against, goal: 3 }] };
}

/** Gets from the real disk. Before each turn, the nodes' files leave the system's cache. */
export async function evicted(run: Run): Lines {
  const work = workOf(run, "get");
  const stores = await run.stores.cold(work, "real");
  await run.warmUp(stores, work);
  const turns = await run.alternate(stores, (store) =>
    run.turn({ ...store, beforeTurn: () => evict(store) }, work, EVICTED_LENGTH),
  );
  const title = "get from the real disk: requests/s";
  return { lines: [{ title, builds: figures(turns, "perSecond"), better: "higher" }] };
}

function evict({ cluster }: Coterie): void {
  for (const { dataDirectory } of cluster.nodes) {
    const file = join(dataDirectory, SHARD_FILE);
    execFileSync("dd", [`if=${file}`, "iflag=nocache", "count=0", "status=none"]);
  }
}
