// The rows for partitions that move. Each has one turn, because a turn needs a newly filled cluster.
import { setTimeout as sleep } from "node:timers/promises";
import { join, replace, rowsAt, wipeAndRecover } from "../../support/moves.ts";
import type { Run, Work } from "./run.ts";
import type { Coterie } from "./stores.ts";
import type { Line } from "./table.ts";

type Lines = Promise<{ lines: Line[] }>;

/** With so few, a partition has several pages, as in a large store. */
const PARTITIONS = 64;
/** After this time, the nodes know that their clients have left. */
const QUIET_MS = 3_000;

async function filled(run: Run, name: string, keys: number): Promise<[Coterie, Work, number]> {
  const store = await run.stores.withSpare(name, PARTITIONS);
  const work: Work = {
    operation: "put",
    bucket: "moved",
    mode: "lww",
    keys: run.pace.isQuick ? keys / 4 : keys,
    valueBytes: 1_000,
    clients: 64,
  };
  const fill = await run.writeKeys(store, work);
  return [store, work, fill.perSecond];
}

/**
 * The join counts until the old owners have deleted their leftovers, and the recovery from the start of the process.
 */
export async function moves(run: Run): Lines {
  const [{ cluster, load }, , written] = await filled(run, "moves", 160_000);
  load.close();
  await sleep(QUIET_MS);
  const lines: Line[] = [];
  const against = { name: "written by clients", builds: [[written]] };
  for (const [name, move, id] of [
    ["recovery", wipeAndRecover, "n3"],
    ["join", join, "n4"],
  ] as const) {
    const seconds = await move(cluster, id);
    const builds = [[(await rowsAt(cluster, id)) / seconds]];
    lines.push({ title: `${name}: rows/s`, builds, better: "higher", against, goal: 10 });
  }
  await run.stores.close();
  return { lines };
}

export async function joinUnderLoad(run: Run): Lines {
  const [store, work] = await filled(run, "join-tail", 30_000);
  const { before, p99During } = await atHalfCapacity(run, store, work);
  const joined = join(store.cluster, "n4");
  const during = await p99During(joined);
  console.error(
    `  ${await rowsAt(store.cluster, "n4")} rows moved in ${Math.round(await joined)} s`,
  );
  return { lines: [tailLine("put during a join", during, before)] };
}

/** A disk and then a whole node are lost beside clients. Both are compared with a recovery without clients. */
export async function lossUnderLoad(run: Run): Lines {
  const [store, work] = await filled(run, "loss", 160_000);
  const { cluster, load } = store;
  const { before, p99During } = await atHalfCapacity(run, store, work);
  const measure = async (moved: Promise<number>): Promise<{ p99: number; perSecond: number }> => ({
    p99: await p99During(moved),
    perSecond: work.keys / (await moved),
  });
  const loaded = {
    recovery: await measure(wipeAndRecover(cluster, "n3")),
    replacement: await measure(replace(cluster, "n3", "n4")),
  };
  load.close();
  await sleep(QUIET_MS);
  const alone = work.keys / (await wipeAndRecover(cluster, "n4"));
  await run.stores.close();
  const against = { name: "recovery alone", builds: [[alone]] };
  const lines = Object.entries(loaded).flatMap(([name, { p99, perSecond }]): Line[] => {
    const title = `${name} beside puts at half the capacity: rows/s`;
    return [
      { title, builds: [[perSecond]], better: "higher", against, goal: 0.33 },
      tailLine(`put during a ${name}`, p99, before),
    ];
  });
  return { lines };
}

/** Each p99 is the mean of those of short turns, which follow each other without a pause. */
async function atHalfCapacity(
  run: Run,
  store: Coterie,
  work: Work,
): Promise<{ before: number; p99During: (event: Promise<unknown>) => Promise<number> }> {
  const perSecond = (await run.turn(store, work)).perSecond / 2;
  const p99During = async (event: Promise<unknown>): Promise<number> => {
    let isOver = false;
    const over = event.catch(run.fail).then(() => {
      isOver = true;
    });
    const p99s: number[] = [];
    while (!isOver) {
      const turn = await store.load.run({ ...work, perSecond, seconds: run.pace.seconds });
      if (turn.errors > 0) run.fail(`${turn.errors} puts failed: ${turn.firstError}`);
      p99s.push(turn.p99);
    }
    await over;
    console.error(`  p99 of each turn: ${p99s.map(Math.round).join(" ")}`);
    return p99s.reduce((sum, each) => sum + each) / p99s.length;
  };
  return { before: await p99During(sleep(3_000 * run.pace.seconds)), p99During };
}

function tailLine(name: string, during: number, before: number): Line {
  const title = `${name}, at half the capacity: p99 ms`;
  const against = { name: "before", builds: [[before]] };
  return { title, builds: [[during]], better: "lower", against, goal: 4 };
}
