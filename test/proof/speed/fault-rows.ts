// The rows for what clients feel while one of three nodes is bad. A fault hits each node in turn, so it also hits
// etcd's leader.
import { rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { STEADY_CALLS } from "./load.ts";
import type { Timeline } from "./plot.ts";
import type { Run, Work } from "./run.ts";
import type { Restartable } from "./stores.ts";
import type { Line, Series } from "./table.ts";
import type { Store } from "./turns.ts";

interface Fault {
  readonly title: string;
  readonly isBesideEtcd: boolean;
  /** Resolves when the node runs as usual again. */
  cause(store: Restartable, node: number, forMs: number, run: Run): Promise<void>;
}

/** One request, in milliseconds. */
interface Call {
  readonly kind: string;
  /** When it was due, from the beginning of the turn. */
  readonly atMs: number;
  readonly ms: number;
  readonly phase: keyof typeof PHASES;
}

const STEADY: Work = {
  operation: "steady",
  bucket: "faults",
  mode: "lww",
  keys: 10_000,
  valueBytes: 100,
  clients: 64,
};
const PER_SECOND = { client: 200, gateway: 50 };
/** The time that each node gets, in lengths of a turn. */
const PHASES = { before: 0.5, fault: 2, after: 2.5 };
const LENGTH = PHASES.before + PHASES.fault + PHASES.after;
const NODES = [0, 1, 2];
const KINDS = STEADY_CALLS.map(({ mode, operation }) => `${mode} ${operation}`);
const OVER_HTTP = "all over HTTP";
/** The goals for a p99: a share of etcd's, or else a time. */
const GOAL = { share: 0.33, ms: 300 };
const POINTS_PER_NODE = 50;

export const KILLED: Fault = {
  title: "killed",
  isBesideEtcd: true,
  cause: (store, node, forMs) => store.restart(node, "SIGKILL", forMs),
};

export const FROZEN: Fault = { title: "frozen", isBesideEtcd: true, cause: freeze };

/** The node is too slow to be useful, but answers too often to be called dead. */
export const LIMPING: Fault = {
  title: "limping",
  isBesideEtcd: true,
  cause: async (store, node, forMs) => {
    for (const untilMs = performance.now() + forMs; performance.now() < untilMs; await sleep(20))
      await freeze(store, node, 180);
  },
};

export const STALLED: Fault = {
  title: "stalled disk",
  isBesideEtcd: false,
  cause: async (_, node, forMs, { stores }) => {
    const file = (await stores.withStallingDisks()).stallFileOf(node);
    writeFileSync(file, "");
    await sleep(forMs);
    rmSync(file);
  },
};

export const RESTARTED: Fault = {
  title: "rolling restart",
  isBesideEtcd: false,
  cause: (store, node) => store.restart(node, "SIGTERM", 0),
};

async function freeze(store: Store, node: number, forMs: number): Promise<void> {
  const pid = store.pids()[node]!;
  process.kill(pid, "SIGSTOP");
  await sleep(forMs);
  process.kill(pid, "SIGCONT");
}

/** A turn that has restarted all nodes leaves them cold, which the next turn must not measure. */
const warmPids = new WeakMap<Store, string>();

/** Each kind of call gets two lines: its p99 and its slowest call. */
export async function underFault(
  run: Run,
  fault: Fault,
): Promise<{ lines: Line[]; timeline: Timeline }> {
  const coterie = await run.stores.withStallingDisks();
  const stores = [coterie, ...(fault.isBesideEtcd ? await run.stores.etcd() : [])];
  const work = run.pace.isQuick ? { ...STEADY, keys: 500 } : STEADY;
  const load = async (store: Store, node: number): Promise<Call[]> => {
    const loads = [steady(run, store, work, "client", node)];
    if (store === coterie) loads.push(steady(run, coterie.gateway, work, "gateway", node));
    return (await Promise.all(loads)).flat();
  };
  const warmUp = async (store: Store): Promise<void> => {
    if (warmPids.get(store) === `${store.pids()}`) return;
    for (const mode of new Set(STEADY_CALLS.map((call) => call.mode)))
      await run.writeKeys(store, { ...work, mode, bucket: `${work.bucket}-${mode}` });
    await load(store, 0);
    warmPids.set(store, `${store.pids()}`);
  };
  const turnMs = run.pace.seconds * 1_000;
  const [own = [], etcd] = await run.alternate(stores, async (store) => {
    await warmUp(store);
    const calls: Call[][] = [];
    for (const node of NODES) {
      console.error(`  ${store.name}, node ${node + 1}: ${fault.title}`);
      const loaded = load(store, node);
      const healed = sleep(PHASES.before * turnMs).then(() =>
        fault.cause(store, node, PHASES.fault * turnMs, run),
      );
      // If one of the two fails, the other must not run on into the next turn.
      await Promise.allSettled([loaded, healed]);
      await healed;
      calls.push(await loaded);
      if (store === coterie) await coterie.cluster.settled({ recovered: true });
    }
    return calls.flat();
  });
  return {
    lines: [
      ...KINDS.flatMap((kind) => linesOf(fault, kind, own, etcd)),
      ...linesOf(fault, OVER_HTTP, own),
    ],
    timeline: timelineOf(fault, turnMs, own[0], etcd?.[0]),
  };
}

/** The calls of one load program during the phases of one node. */
async function steady(
  run: Run,
  { name, load }: Store,
  work: Work,
  via: keyof typeof PER_SECOND,
  node: number,
): Promise<Call[]> {
  const [perSecond, seconds] = [PER_SECOND[via], LENGTH * run.pace.seconds];
  const { errors, firstError, each = [] } = await load.run({ ...work, perSecond, seconds });
  if (errors > 0) run.fail(`${name}: ${errors} requests failed: ${firstError}`);
  return each.map((ms, index) => {
    const sinceFault = index / perSecond / run.pace.seconds - PHASES.before;
    const later = sinceFault < PHASES.fault ? "fault" : "after";
    return {
      kind: via === "gateway" ? OVER_HTTP : KINDS[index % KINDS.length]!,
      atMs: (node * seconds + index / perSecond) * 1_000,
      ms,
      phase: sinceFault < 0 ? "before" : later,
    };
  });
}

type Turns = readonly (readonly Call[] | undefined)[];

/** The calls after a fault would dilute its p99. They count for the slowest call, which shows the node's return. */
function linesOf({ title }: Fault, kind: string, own: Turns, etcd?: Turns): Line[] {
  const line = (name: string, share: number, phases: Call["phase"][]): Line => {
    const of = (turns: Turns): Series =>
      turns.map((calls = []) => {
        const those = calls.filter((call) => call.kind === kind && phases.includes(call.phase));
        return those.sort((a, b) => a.ms - b.ms)[Math.ceil(share * those.length) - 1]?.ms ?? null;
      });
    return {
      title: `${title}, ${kind}: ${name} ms`,
      builds: [of(own)],
      better: "lower",
      ...(etcd && { against: { name: "etcd", builds: [of(etcd)] } }),
    };
  };
  const limit = { name: "limit", builds: [own.map(() => GOAL.ms)] };
  return [
    { against: limit, ...line("p99", 0.99, ["fault"]), goal: etcd ? GOAL.share : 1 },
    line("slowest", 1, ["fault", "after"]),
  ];
}

function timelineOf(
  { title }: Fault,
  turnMs: number,
  own: Call[] = [],
  etcd: Call[] = [],
): Timeline {
  const stepMs = (LENGTH * turnMs) / POINTS_PER_NODE;
  const slowest = (calls: readonly Call[], mode = ""): number[] => {
    const points: number[] = [];
    for (const { atMs, ms } of calls.filter(({ kind }) => kind.startsWith(mode))) {
      const step = Math.floor(atMs / stepMs);
      points[step] = Math.max(points[step] ?? 0, ms);
    }
    return points;
  };
  return {
    title,
    stepMs,
    faults: NODES.map((node) => ({
      atMs: (node * LENGTH + PHASES.before) * turnMs,
      forMs: PHASES.fault * turnMs,
    })),
    slowestMs: {
      "Coterie, plain": slowest(own, "lww"),
      etcd: slowest(etcd),
      "Coterie, linearizable": slowest(own, "linearizable"),
    },
  };
}
