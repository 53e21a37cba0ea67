// The rows for a backup that follows. The row `plain` shows what a cluster without one pays.
import { figures, type Run, type Work } from "./run.ts";
import type { Line, Series } from "./table.ts";
import type { Turn } from "./turns.ts";

type Lines = Promise<{ lines: Line[] }>;

/** The follower asks once a second, so a usual turn would leave much of its work until afterwards. */
const LONG = 3;
/** A lag that keeps growing needs this many lengths of a turn to show. */
const LAG_LENGTH = 15;
const LIMITS = { lagSeconds: 15, waitMs: 100 };
/** With a write every 2 ms, each cut meets one at its start. */
const WRITES_PER_SECOND = 500;

export async function besideBackup(run: Run, name: string, work: Work): Lines {
  const turns = await withAndWithout(run, work, work);
  const [followed = [], without = []] = figures(turns, "perSecond");
  const against = { name: "without", builds: [without] };
  const title = `${name} beside a continuous backup: requests/s`;
  return { lines: [{ title, builds: [followed], better: "higher", against, goal: 0.8 }] };
}

/** The capacity is that of the cluster without a backup. */
export async function backupLag(run: Run, work: Work): Lines {
  const [followed, alone] = await prepare(run, work);
  const perSecond = (await run.turn(alone, work, LONG)).perSecond / 2;
  const [lags = []] = await run.alternate([followed], async ({ follower }) => {
    await follower.catchUp();
    let isOver = false;
    const turn = run.turn(followed, { ...work, perSecond }, LAG_LENGTH).finally(() => {
      isOver = true;
    });
    const watch = async (): Promise<number> => {
      let lagMs = 0;
      while (!isOver) lagMs = Math.max(lagMs, await follower.nextLagMs());
      return lagMs / 1_000;
    };
    return (await Promise.all([watch(), turn]))[0];
  });
  const title = "highest lag of a backup at half the capacity: s";
  const seconds = lags.map((lag) => lag ?? null);
  return { lines: [limitLine(title, seconds, LIMITS.lagSeconds)] };
}

/** No writer waits longer for a cut than the slowest write takes. The other cluster shows the usual delays. */
export async function cutWait(run: Run, work: Work): Lines {
  const turns = await withAndWithout(run, work, { ...work, perSecond: WRITES_PER_SECOND });
  const [followed = [], without = []] = figures(turns, "max");
  const title = "slowest compare-and-set beside the cuts of a backup: ms";
  const against = { name: "without", builds: [without] };
  return {
    lines: [
      { title, builds: [followed], better: "lower", against },
      limitLine(title, followed, LIMITS.waitMs),
    ],
  };
}

async function withAndWithout(run: Run, warmUp: Work, work: Work): Promise<(Turn | undefined)[][]> {
  const [followed, alone] = await prepare(run, warmUp);
  return run.alternate([followed, alone], async (store) => {
    // Otherwise its work would fall into the turn of the other cluster.
    await followed.follower.catchUp();
    return run.turn(store, work, LONG);
  });
}

async function prepare(run: Run, work: Work): ReturnType<Run["stores"]["withAndWithoutBackup"]> {
  const stores = await run.stores.withAndWithoutBackup();
  await run.fill(stores, work);
  await run.warmUp(stores, work);
  return stores;
}

function limitLine(title: string, series: Series, limit: number): Line {
  const against = { name: "limit", builds: [series.map(() => limit)] };
  return { title, builds: [series], better: "lower", against, goal: 1 };
}
