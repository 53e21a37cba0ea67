import { openStore, type Store } from "@coterie/client/core";
import { SeededRandom, systemTimers } from "@coterie/core";
import {
  CounterLoad,
  EventLog,
  History,
  judge,
  type KeyedOperation,
  LinearizableLoad,
  type LoggedEvent,
  RecordedClient,
  type Violation,
} from "@coterie/simulator";
import { checkFaults, checkProgress } from "./check-progress.ts";
import { CHAOS_BUCKET, ClientLoad } from "./clients/client-load.ts";
import { FeedCopy } from "./clients/feed-copy.ts";
import { LagWatch } from "./clients/lag-watch.ts";
import { RecordingDialer } from "./clients/recording-dialer.ts";
import { ChaosCluster } from "./cluster/chaos-cluster.ts";
import { readAll, settle } from "./cluster/settle.ts";
import { type ChaosFaultKind, changesRing } from "./faults/fault.ts";
import { FaultInjector } from "./faults/fault-injector.ts";

export interface ChaosOptions {
  /** Must be empty. */
  readonly directory: string;
  /** The `coterie` command that nodes are started with: a program and its first arguments. */
  readonly program: readonly string[];
  readonly nodes: number;
  readonly seed: number;
  /** How long faults are injected. Starting, kinds that chance has left out, and settling take additional time. */
  readonly minutes: number;
  readonly faults: readonly ChaosFaultKind[];
  /** Further clients use a linearizable bucket, and every answer is checked. */
  readonly linearizable?: boolean;
  /** Called a few times a second. */
  readonly onProgress: (elapsedMs: number, operations: number, faults: number) => void;
  /** Ends the faults early. */
  readonly cancelled: Promise<unknown>;
}

export interface ChaosReport {
  readonly seed: number;
  readonly violations: readonly Violation[];
  /** Number of calls by kind and outcome. */
  readonly calls: Readonly<Record<string, number>>;
  /** Successful calls during which another client wrote the same key. */
  readonly overlapping: number;
  /** `calls` and `overlapping` of the clients of the linearizable bucket, if there are any, and all their calls. */
  readonly linearizable?: {
    readonly calls: Readonly<Record<string, number>>;
    readonly overlapping: number;
    readonly history: readonly KeyedOperation[];
  };
  readonly faults: Readonly<Record<string, number>>;
  /** Faults that were asked for and are not possible here or in so short a run, with the reasons. */
  readonly skipped: readonly string[];
  readonly keys: number;
  readonly seconds: number;
  readonly log: readonly LoggedEvent[];
}

const CLIENTS = 16;
const STORES = 3;
const SETTLE_MS = 180_000;
/** Minimum time between two losses of data. */
const LOSS_GAP_MS = 4_000;
/** A run with this much time for each kind of fault must inject them all. A shorter one is only a sample. */
const KIND_MS = 4_000;
/** For this long at most, a run goes on to inject the kinds that chance has left out. */
const OVERTIME_MS = 120_000;

/**
 * Founds a cluster of real processes, puts it under load and faults at the same time, heals it, and runs the checkers
 * of the simulator.
 */
export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const { directory, program, nodes, seed, minutes, faults, onProgress, cancelled } = options;
  const beganMs = performance.now();
  const clock = { monotonicMs: () => performance.now() - beganMs };
  const log = new EventLog(clock);
  const random = new SeededRandom(seed);
  const history = new History();
  const fallen: string[] = [];
  // Ring changes need a node that can join.
  const spares = faults.some(changesRing) ? 1 : 0;
  const cluster = await ChaosCluster.found({
    directory,
    program,
    owners: nodes,
    spares,
    onNote: (node, what) => log.add(node, what),
    onFall: (node, reason) => {
      log.add(node, `has ended by itself: ${reason}`);
      fallen.push(`${node} has ended by itself: ${reason}`);
    },
  });
  const dialer = new RecordingDialer();
  const lag = new LagWatch();
  const stores: Store[] = [];
  try {
    for (let i = 0; i < STORES; i++) stores.push(await openStore(cluster.addresses, { dialer }));
    const client = (name: string, i: number): RecordedClient =>
      new RecordedClient({
        name,
        store: stores[i % STORES]!,
        history,
        log,
        lag,
        random: random.fork(),
        bucket: CHAOS_BUCKET,
        clock,
      });
    const clients = Array.from({ length: CLIENTS }, (_, i) => client(`c${i + 1}`, i));
    const operator = client("repair", 0);
    const skipped = impossible(faults, cluster);
    const feedCopy = await FeedCopy.begin(stores[0]!, log);
    const load = new ClientLoad(clients, random.fork());
    // It has randomness of its own, so that the same seed gives the same faults with it and without it.
    const linearizableLoad = options.linearizable
      ? await LinearizableLoad.begin({
          stores,
          log,
          random: new SeededRandom(seed + 1),
          timers: systemTimers,
          timeoutMs: 4_000,
          monotonicMs: clock.monotonicMs,
        })
      : undefined;
    void linearizableLoad?.work();
    const counterLoad = new CounterLoad({
      stores,
      log,
      random: new SeededRandom(seed + 2),
      timers: systemTimers,
      timeoutMs: 5_000,
    });
    let lostMs = performance.now() - LOSS_GAP_MS / 2;
    const injector = new FaultInjector({
      cluster,
      clients,
      log,
      random: random.fork(),
      kinds: faults.filter((kind) => !skipped.has(kind)),
      mended: async () => {
        if (performance.now() - lostMs < LOSS_GAP_MS || !(await isWhole(cluster))) return false;
        const mended = (await readAll(operator, load.keys)) && (await isWhole(cluster));
        if (mended) lostMs = performance.now();
        return mended;
      },
    });
    let faultsMs = 0;
    await waitDuringFaults(minutes * 60_000, cancelled, (elapsedMs) => {
      faultsMs = elapsedMs;
      onProgress(elapsedMs, load.operations, sum(injector.counts));
      return injector.isActive;
    });
    let needsAll = faultsMs >= Math.max(minutes * 60_000, faults.length * KIND_MS);
    void cancelled.then(() => {
      needsAll = false;
    });
    injector.drawMissing();
    await waitDuringFaults(
      OVERTIME_MS,
      cancelled,
      () => needsAll && injector.isActive && injector.missing.length > 0,
    );
    await injector.healAll();
    const missing = needsAll ? injector.missing : [];
    for (const kind of needsAll ? [] : injector.missing)
      skipped.set(kind, `${kind}: the run was too short`);
    await Promise.all([load.stop(), counterLoad.stop(), linearizableLoad?.stop()]);
    const settled = await settle(cluster, operator, history, SETTLE_MS);
    await linearizableLoad?.readAll();
    const violations = judge({
      history,
      ...settled,
      watch: {
        timesMinted: dialer.timesSent,
        crowdedKeys: new Set(),
        reusedDots: [],
        needlessMints: [],
        strays: [],
        hints: { droppedEarly: [], unbounded: [] },
      },
      unhandled: fallen,
    });
    const achieved = {
      calls: history.tally(),
      overlapping: history.overlapping(),
      ...(linearizableLoad && {
        linearizable: {
          calls: linearizableLoad.tally,
          overlapping: linearizableLoad.history.overlapping,
          history: linearizableLoad.history.calls,
        },
      }),
    };
    return {
      seed,
      violations: [
        ...violations,
        ...(linearizableLoad?.history.judge() ?? []),
        ...(await counterLoad.judge()),
        ...(await feedCopy.judge()),
        ...checkFaults(missing),
        ...checkProgress(achieved, faultsMs / 60_000),
      ],
      ...achieved,
      calls: { ...achieved.calls, ...counterLoad.tally, ...feedCopy.tally },
      faults: injector.counts,
      skipped: [...skipped.values()],
      keys: history.keys.length,
      seconds: clock.monotonicMs() / 1_000,
      log: log.events,
    };
  } finally {
    lag.close();
    for (const store of stores) store.close();
    await cluster.close();
  }
}

/** Whether no node is away, no node lacks data, and no hint waits. */
async function isWhole(cluster: ChaosCluster): Promise<boolean> {
  const complaints = await cluster.complaints();
  return complaints.length === 0 && (await cluster.waitingHints()) === 0;
}

function impossible(
  faults: readonly ChaosFaultKind[],
  { smallDisk, network }: ChaosCluster,
): Map<ChaosFaultKind, string> {
  const skipped = new Map<ChaosFaultKind, string>();
  if (smallDisk === undefined && faults.includes("diskFull")) {
    skipped.set("diskFull", "diskFull: mounting a small file system takes root");
  }
  if (!network.canSlow && faults.includes("slowNetwork")) {
    skipped.set("slowNetwork", `slowNetwork: ${network.name} cannot delay what is sent`);
  }
  return skipped;
}

/** Waits for `forMs`, or until `onStep` returns false or the run is cancelled. */
async function waitDuringFaults(
  forMs: number,
  cancelled: Promise<unknown>,
  onStep: (elapsedMs: number) => boolean,
): Promise<void> {
  let isCancelled = false;
  void cancelled.then(() => {
    isCancelled = true;
  });
  const beganMs = performance.now();
  for (;;) {
    const elapsedMs = performance.now() - beganMs;
    if (!onStep(Math.min(elapsedMs, forMs)) || elapsedMs >= forMs || isCancelled) return;
    await new Promise((resolve) => setTimeout(resolve, Math.min(250, forMs - elapsedMs)));
  }
}

function sum(counts: Readonly<Record<string, number>>): number {
  return Object.values(counts).reduce((all, count) => all + count, 0);
}
