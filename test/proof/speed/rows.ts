// What the proof `speed` measures. A row is one measurement, and gives one or more lines of the table.
import { thousands } from "../report/text-table.ts";
import { backupLag, besideBackup, cutWait } from "./backup-rows.ts";
import { incompleteCells, newDisk, nineNodes, oneDown } from "./cell-rows.ts";
import { bookmark, feed, page, pages, plain, watch } from "./changes-rows.ts";
import { cold, evicted, warmBesideCold } from "./cold-rows.ts";
import { coldStart, crowdRate, goodput, lightLoad } from "./crowd-rows.ts";
import { FAULTS, underFault } from "./fault-rows.ts";
import { FILLED } from "./filled-shard.ts";
import { httpWatches, overHttp } from "./http-rows.ts";
import { building, indexedPuts, indexPages, lookUps, nineLookUps } from "./index-rows.ts";
import { jobs } from "./job-rows.ts";
import { joinUnderLoad, lossUnderLoad, moves } from "./moving-rows.ts";
import type { Timeline } from "./plot.ts";
import { figures, type Run, type Turns, type Work } from "./run.ts";
import type { Coterie, PeerName } from "./stores.ts";
import type { Line } from "./table.ts";
import { COMMIT, commit, linearizablePages, sharedKey, transfers } from "./transaction-rows.ts";
import type { Store, Turn } from "./turns.ts";

export interface Measured {
  readonly lines: readonly Line[];
  readonly timeline?: Timeline;
  /** Only if the row does not take the number of turns that was asked for. */
  readonly turns?: number;
}

type Row = (run: Run) => Promise<Measured>;

const PUT: Work = {
  operation: "put",
  bucket: "small",
  mode: "siblings",
  keys: 10_000,
  valueBytes: 100,
  clients: 64,
};
const GET: Work = { ...PUT, operation: "get" };
const KIB: Work = { ...PUT, bucket: "1k", valueBytes: 1 << 10 };
const LARGE: Work = { ...PUT, bucket: "100k", valueBytes: 100 << 10, keys: 256, clients: 16 };
const HUGE: Work = { ...LARGE, bucket: "1m", valueBytes: 1 << 20, keys: 32, mode: "lww" };
const CAS: Work = { ...PUT, bucket: "versioned", mode: "linearizable" };
const HOT: Work = { ...CAS, bucket: "hot", keys: 1, clients: 1 };
const NO_GOALS = { etcd: undefined, Redis: undefined };

/** The memory that a node may take: with few and small rows, and under any load at the default settings. */
const MEBIBYTES = { small: 256, any: 512 };
/** A turn that has to include checkpoints is this many times as long as others. */
const LONG = 3;

/** The rows of a part share their clusters. */
export const PARTS: Readonly<Record<string, Readonly<Record<string, Row>>>> = {
  peers: {
    put: beside("put, 100 B", PUT, { etcd: 2, Garage: undefined, Redis: undefined }, [
      "cpuUs",
      "mebibytes",
    ]),
    get: beside("get, 100 B", GET, { etcd: 3, Garage: undefined, Redis: undefined }, ["cpuUs"]),
    "put-alone": beside(
      "put, 100 B, one in flight",
      { ...PUT, clients: 1 },
      { etcd: 1, Garage: undefined },
    ),
    tail,
    cas: beside("compare-and-set, 100 B", CAS, { etcd: 2 }),
    "put-1k": beside("put, 1 KiB", KIB, { etcd: 2 }),
    "put-100k": beside("put, 100 KiB", LARGE, { etcd: 1.5 }),
    "put-1m": beside("put, 1 MiB, `lww`", HUGE, { etcd: 1.2 }, ["mebibytes"]),
  },
  // The cold start comes last, because it leaves nodes whose code V8 has not compiled yet.
  crowds: {
    "crowd-put": (run) => crowdRate(run, "put", 1),
    "crowd-get": (run) => crowdRate(run, "get", 1.5),
    "crowd-linearizable": (run) => crowdRate(run, "linearizable put", 0.7),
    "light-put": (run) => lightLoad(run, "put"),
    "light-linearizable": (run) => lightLoad(run, "linearizable put"),
    "cold-start": coldStart,
  },
  jobs: { jobs },
  overload: { goodput },
  keys: { "keys-put": manyKeys("put"), "keys-get": manyKeys("get") },
  cold: {
    "cold-get": (run) => cold(run, "get"),
    warm: warmBesideCold,
    evicted,
    "cold-put": (run) => cold(run, "put"),
  },
  moving: { moves, loss: lossUnderLoad, "join-tail": joinUnderLoad },
  disk: { bytes, start },
  nodes: {
    "nine-put": (run) => nineNodes(run, "put"),
    "nine-get": (run) => nineNodes(run, "get"),
    "no-cells-put": (run) => nineNodes(run, "put", false),
    "no-cells-get": (run) => nineNodes(run, "get", false),
    "nine-down": oneDown,
    "nine-disk": newDisk,
    incomplete: incompleteCells,
  },
  before: { plain: (run) => plain(run, [PUT, GET, CAS, COMMIT]) },
  changes: {
    page,
    pages,
    watch: (run) => watch(run, GET),
    feed,
    bookmark: (run) => bookmark(run, { ...GET, bucket: "marked", keys: 2_000 }),
  },
  transactions: {
    commit,
    transfers,
    "shared-key": sharedKey,
    "linearizable-pages": linearizablePages,
  },
  indexes: {
    building,
    "indexed-put": indexedPuts,
    "index-pages": indexPages,
    "look-up": lookUps,
    "nine-look-up": nineLookUps,
  },
  backup: {
    "backup-put": (run) => besideBackup(run, "put", PUT),
    "backup-commit": (run) => besideBackup(run, "transaction of three keys", COMMIT),
    "backup-lag": (run) => backupLag(run, PUT),
    "backup-wait": (run) => cutWait(run, CAS),
  },
  http: {
    "http-get": (run) => overHttp(run, "get"),
    "http-put": (run) => overHttp(run, "put"),
    "http-watches": httpWatches,
  },
  faults: Object.fromEntries(
    Object.entries(FAULTS).map(([name, fault]) => [name, (run: Run) => underFault(run, fault)]),
  ),
  more: {
    "get-one": beside("get, 100 B, asks one replica", { ...GET, asksOne: true }, NO_GOALS),
    half: beside("half puts, 100 B", { ...PUT, operation: "half" }, NO_GOALS),
    "get-1k": beside("get, 1 KiB", { ...KIB, operation: "get" }, NO_GOALS),
    "half-1k": beside("half puts, 1 KiB", { ...KIB, operation: "half" }, { ...NO_GOALS, etcd: 3 }),
    read: beside("linearizable get", { ...CAS, operation: "get" }, { etcd: 3 }),
    "cas-hot": beside("compare-and-set, one key", HOT, { etcd: undefined }),
    "read-hot": beside(
      "linearizable get, one key",
      { ...HOT, operation: "get", clients: 64 },
      { etcd: 3 },
    ),
  },
  skeleton: {
    "bare-put": beside("put, 64 in flight", PUT, { skeleton: 0.7 }),
    "bare-put-256": beside("put, 256 in flight", { ...PUT, clients: 256 }, { skeleton: 0.7 }),
    "bare-get": beside("get, 64 in flight", GET, { skeleton: 0.9 }),
    "bare-get-256": beside("get, 256 in flight", { ...GET, clients: 256 }, { skeleton: 0.9 }),
    "bare-half": beside(
      "half puts, 64 in flight",
      { ...PUT, operation: "half" },
      { skeleton: 0.8 },
    ),
  },
};

/** The rate of both builds beside peers. `goals` has the lowest ratio to each peer that is good enough. */
function beside(
  title: string,
  asked: Work,
  goals: { readonly [name in PeerName]?: number | undefined },
  also: readonly ("cpuUs" | "mebibytes")[] = [],
): Row {
  return async (run) => {
    const peers = await run.stores.peers(Object.keys(goals) as PeerName[], asked.operation);
    const builds = await run.stores.builds();
    const stores = [...builds, ...peers];
    const work = await prepare(run, stores, asked);
    const turns = await run.alternate(stores, (store) => run.turn(store, work));
    const rates = figures(turns, "perSecond");
    const rate: Line = {
      title: `${title}: requests/s`,
      builds: rates.slice(0, builds.length),
      better: "higher",
    };
    const lines = peers.map(({ name }, index): Line => {
      const theirs = rates[builds.length + index]!;
      return {
        ...rate,
        against: { name, builds: [theirs, theirs] },
        goal: goals[name as PeerName],
      };
    });
    if (peers.length === 0) lines.push(rate);
    const own = turns.slice(0, builds.length);
    if (also.includes("cpuUs"))
      lines.push({ title: `${title}: CPU µs`, builds: figures(own, "cpuUs"), better: "lower" });
    if (also.includes("mebibytes"))
      lines.push(
        memory(title, own, work.valueBytes > PUT.valueBytes ? MEBIBYTES.any : MEBIBYTES.small),
      );
    return { lines };
  };
}

async function tail(run: Run): Promise<Measured> {
  const builds = await run.stores.builds();
  const work = await prepare(run, builds, PUT);
  const halves = new Map<Store, Work>();
  for (const store of builds)
    halves.set(store, { ...work, perSecond: (await run.turn(store, work, 1.5)).perSecond / 2 });
  const turns = await run.alternate(builds, (store) =>
    duringRepair(run, store, halves.get(store)!),
  );
  const against = { name: "median", builds: figures(turns, "p50") };
  const title = "put at half the capacity, during repair: p99.9 ms";
  return { lines: [{ title, builds: figures(turns, "p999"), better: "lower", against, goal: 10 }] };
}

/** One repair for each turn. Repairs without a pause would raise the median, and so make the goal easy. */
function duringRepair(run: Run, store: Coterie, work: Work): Promise<Turn> {
  const repaired = store.cluster.run(["repair"]).then(({ code, stdout, stderr }) => {
    if (code !== 0) run.fail(`coterie repair: ${stderr || stdout}`);
  }, run.fail);
  return run.turn(store, work, LONG).finally(() => repaired);
}

function manyKeys(operation: "put" | "get"): Row {
  return async (run) => {
    const [many, few] = run.pace.isQuick ? [100_000, 10_000] : [10_000_000, 100_000];
    const works = new Map<Coterie, Work>();
    for (const keys of [many, few]) {
      for (const store of await run.stores.builds({ keys }))
        works.set(store, { ...PUT, ...FILLED, operation, keys });
    }
    for (const [store, work] of works) await run.warmUp([store], work);
    const turns = await run.alternate([...works], ([store, work]) => run.turn(store, work));
    const title = `${operation} among many keys`;
    const cpu = growth(title, `${thousands(few)} keys`, turns, 1.5);
    return { lines: operation === "put" ? [cpu] : [cpu, memory(title, turns, MEBIBYTES.any)] };
  };
}

async function bytes(run: Run): Promise<Measured> {
  const work = { ...PUT, ...FILLED, keys: diskKeys(run) };
  const builds = await run.stores.builds({ keys: work.keys });
  await run.warmUp(builds, work);
  const turns = await run.alternate(builds, (store) => run.turn(store, work, LONG));
  const perPut = (some: Turns): number =>
    some.reduce((sum, turn) => sum + (turn?.writtenBytes ?? 0), 0) /
    some.reduce((sum, turn) => sum + (turn?.operations ?? 0), 0);
  const title = `put, ${thousands(work.keys)} keys`;
  const written = { better: "lower", goal: 0.25 } as const;
  return {
    lines: [
      { title: `${title}: requests/s`, builds: figures(turns, "perSecond"), better: "higher" },
      {
        title: `${title}: bytes that a node writes`,
        builds: turns.map((own) => own.map((turn) => perPut([turn]))),
        ...written,
      },
      // A median would hide large writes that happen in few of the turns.
      { title: "the same, over all turns", builds: turns.map((own) => [perPut(own)]), ...written },
    ],
  };
}

async function start(run: Run): Promise<Measured> {
  const keys = diskKeys(run);
  const turns = await run.alternate(await run.stores.builds({ keys }), async ({ cluster }) => {
    await cluster.end("n1");
    const beganMs = performance.now();
    await cluster.restart("n1");
    const ms = performance.now() - beganMs;
    await cluster.settled();
    return ms;
  });
  const builds = turns.map((own) => own.map((ms) => ms ?? null));
  return {
    lines: [
      { title: `start of a node, ${thousands(keys)} keys: ms`, builds, better: "lower", goal: 1 },
    ],
  };
}

async function prepare(run: Run, stores: readonly Store[], asked: Work): Promise<Work> {
  const work = run.pace.isQuick ? { ...asked, keys: Math.min(asked.keys, 8 * PUT.clients) } : asked;
  await run.fill(stores, work);
  await run.warmUp(stores, work);
  return work;
}

function diskKeys({ pace }: Run): number {
  return pace.isQuick ? 100_000 : 1_000_000;
}

/** `turns` are those of the large clusters, and then those of the small ones. */
function growth(title: string, name: string, turns: readonly Turns[], goal: number): Line {
  const cpu = figures(turns, "cpuUs");
  return {
    title: `${title}: CPU µs`,
    builds: cpu.slice(0, cpu.length / 2),
    better: "lower",
    against: { name, builds: cpu.slice(cpu.length / 2) },
    goal,
  };
}

/** The memory of this build, whose turns come first. It is traded for speed, so it is not compared with the release. */
function memory(title: string, turns: readonly Turns[], limit: number): Line {
  const [own = []] = figures(turns, "mebibytes");
  return {
    title: `${title}: MiB of a node`,
    builds: [own],
    better: "lower",
    against: { name: "limit", builds: [own.map(() => limit)] },
    goal: 1,
  };
}
