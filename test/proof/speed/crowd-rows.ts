// The rows for many clients, for a light load, for cold nodes and for too much load. The nodes of each store share one
// core, and its clients have another. The release takes no turns.
import { withSlowNodes } from "./cores.ts";
import {
  CROWD_PUTS,
  capacityOf,
  mean,
  offer,
  prepareCrowd,
  slowCapacityOf,
  whyClientsLimit,
} from "./offered-load.ts";
import type { Goodput } from "./plot.ts";
import { figures, type Run, type Work } from "./run.ts";
import type { Restartable } from "./stores.ts";
import type { Line, Series } from "./table.ts";
import { rest } from "./turns.ts";

const CALLS = { ...CROWD_PUTS, get: { ...CROWD_PUTS.put, operation: "get" } } as const;
const CROWD = { crowd: 64, clients: 64 };
const LIGHT = { crowd: 8, perSecond: 100 };
/** The offered loads, as multiples of each store's capacity. */
const MULTIPLES = [0.5, 1, 1.5, 2, 3];
/** In lengths of a turn. */
const LENGTH = { light: 2, cold: 1.5, offered: 5 };

export async function crowdRate(
  run: Run,
  call: keyof typeof CALLS,
  goal: number,
): Promise<{ lines: Line[] }> {
  const [stores, work] = await prepared(run, { ...CALLS[call], ...CROWD });
  const turns = await run.alternate(stores, (store) => run.turn(store, work));
  const title = `${call}, ${CROWD.crowd} clients with one call each: requests/s`;
  return { lines: [besideEtcd(title, figures(turns, "perSecond"), "higher", goal)] };
}

export async function lightLoad(run: Run, call: keyof typeof CALLS): Promise<{ lines: Line[] }> {
  const [stores, work] = await prepared(run, { ...CALLS[call], crowd: LIGHT.crowd });
  const light = { ...work, ...LIGHT };
  const turns = await run.alternate(stores, (store) => run.turn(store, light, LENGTH.light));
  const title = `${call}, ${LIGHT.perSecond} a second from ${LIGHT.crowd} clients: median ms`;
  return { lines: [besideEtcd(title, figures(turns, "p50"), "lower", 1.5)] };
}

/** The load program stays warm, so only the nodes are cold. */
export async function coldStart(run: Run): Promise<{ lines: Line[] }> {
  const [stores, work] = await prepared(run, { ...CALLS.put, crowd: 1, clients: 64 });
  const warm = new Map<Restartable, number>();
  for (const store of stores) warm.set(store, await capacityOf(run, store, work));
  const turns = await run.alternate(stores, async (store) => {
    await Promise.all(store.pids().map((_, node) => store.restart(node, "SIGKILL", 0)));
    // The time begins when the client has found the nodes again, and etcd has a leader.
    await store.load.run({ ...work, perSecond: 1, seconds: 1 });
    return (await run.turn(store, work, LENGTH.cold)).perSecond / warm.get(store)!;
  });
  const shares = turns.map((own) => own.map((share) => share ?? null));
  const title = `put, one client, the first ${LENGTH.cold * run.pace.seconds} s after a start: share of the warm rate`;
  const own = besideEtcd(title, shares, "higher");
  const goal = { name: "goal", builds: [shares[0]!.map(() => 0.5)] };
  return { lines: [own, { ...own, against: goal, goal: 1 }] };
}

/** Each point is measured once. Its first half is left out, because queues take that long to fill. */
export async function goodput(run: Run): Promise<{ lines: []; goodput: Goodput[]; turns: 1 }> {
  const own = await run.stores.apart();
  const sides = [
    ["Coterie, plain", own, CALLS.put],
    ["Coterie, linearizable", own, CALLS["linearizable put"]],
    ...(await run.stores.etcdApart()).map((etcd) => ["etcd", etcd, CALLS.put] as const),
  ] as const;
  const seconds = Math.ceil(LENGTH.offered * run.pace.seconds);
  const curves: Goodput[] = [];
  for (const [name, store, asked] of sides) {
    const work = await prepareCrowd(run, store, asked);
    const capacity = await withSlowNodes(() => slowCapacityOf(run, store, work));
    const points: Goodput["points"] = [];
    for (const multiple of MULTIPLES) {
      const offered = await withSlowNodes(() =>
        offer(store.load, work, multiple * capacity, seconds),
      );
      const { perSecond, course, p50 } = offered;
      const succeeded = mean(course.succeeded.slice(seconds >> 1));
      const inDoubt = course.inDoubt / seconds;
      const limit = whyClientsLimit(offered);
      points.push({ multiple, perSecond, succeeded, inDoubt, p50, isLimited: limit !== undefined });
      console.error(
        `  ${name} at ${multiple} times: ${course.succeeded.join(" ")}; ${limit ?? ""}`,
      );
      await rest(store, { ...work, seconds });
    }
    curves.push({ name, points });
  }
  return { lines: [], goodput: curves, turns: 1 };
}

async function prepared(run: Run, asked: Work): Promise<[Restartable[], Work]> {
  const stores = [await run.stores.apart(), ...(await run.stores.etcdApart())];
  let work = asked;
  for (const store of stores) work = await prepareCrowd(run, store, asked);
  return [stores, work];
}

function besideEtcd(
  title: string,
  [own = [], etcd]: readonly Series[],
  better: Line["better"],
  goal?: number,
): Line {
  return {
    title,
    builds: [own],
    better,
    ...(etcd && { against: { name: "etcd", builds: [etcd] }, goal }),
  };
}
