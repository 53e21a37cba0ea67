import { below, LOWEST_RUNNING_LEVEL, pick, SeededRandom } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { stepToEpoch } from "@coterie/rebalance";
import { IDLE_HEARTBEAT_MS } from "@coterie/wire";
import { AmbushScene } from "./ambushes/ambush-scene.ts";
import { drawAmbush, faultsBeside, playAmbush } from "./ambushes/draw-ambush.ts";
import { excuse } from "./checkers/excuses.ts";
import { judge } from "./checkers/judge.ts";
import type { Violation } from "./checkers/violation.ts";
import { createBucket } from "./clients/create-bucket.ts";
import { Harness } from "./clients/harness.ts";
import { SimulatedClient, type SimulatedClientOptions } from "./clients/simulated-client.ts";
import { runWorkload } from "./clients/usual-calls.ts";
import type { Load, LoadReport, RunFacts, Workload } from "./clients/workload.ts";
import { WORKLOADS, type WorkloadOptions } from "./clients/workloads.ts";
import { writeEverywhere } from "./clients/write-everywhere.ts";
import { mistakeOf } from "./cluster/mistake.ts";
import { type ProtocolState, stateOfEvent, stateOfReceipt } from "./cluster/protocol-state.ts";
import { SimulatedCluster, type SimulatedClusterOptions } from "./cluster/simulated-cluster.ts";
import { underWay } from "./cluster/under-way.ts";
import { Disaster } from "./disasters/disaster.ts";
import { Tellers } from "./disasters/tellers.ts";
import { drawCellLayout, ONE_CELL, TWO_CELLS } from "./faults/cell-plan.ts";
import { type DrawnFaults, drawFaults, ringFaultsOf } from "./faults/drawn-faults.ts";
import { CLOCK_FAULTS, type FaultKind } from "./faults/fault.ts";
import type { FaultParts } from "./faults/fault-parts.ts";
import { IdentityFaults } from "./faults/identity-faults.ts";
import { Nemesis } from "./faults/nemesis.ts";
import { drawLayout, whyNoRegions } from "./faults/region-plan.ts";
import type { RingFaultKind } from "./faults/ring-fault.ts";
import { RingOperators } from "./faults/ring-operators.ts";
import { UpgradeOperators } from "./faults/upgrade-operators.ts";
import { History } from "./history/history.ts";
import type { SimulationOptions, SimulationReport } from "./simulation-report.ts";
import { type Settled, untilAgreed } from "./until-agreed.ts";
import type { Unhandled } from "./world/unhandled.ts";
import type { World } from "./world/world.ts";

const BUCKET: Bucket = { name: "sim", n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode: "siblings" };
const KEYS_MAX = 16;
const KEYS_IN_AMBUSH_MAX = 6;
const TIMEOUT_MS = 1_000;
const ROUND_TRIPS_MS = [30, 80, 150];
const CLIENTS_MAX = 16;
const CLIENTS_IN_DISASTER = 4;
/** The time after which sessions of clients that have gone are given up. */
const PARTING_MS = 6_000;
/** One in this many seeds waits for that, and then checks what is left. */
const PARTING_SHARE = 4;
/** One client is enough if faults are at least this many milliseconds apart on average. */
const BUSY_CLIENTS_MS = 1_600;
const PARTITIONS = 16;
/** In one of this many seeds with data types, no delete is forgotten. */
const KEEPING_SHARE = 5;
const GRACE_MS_MAX = 30 * 86_400_000;
/** Few, so that several keys share a partition and a collection round for one of them affects the others. */
const PARTITIONS_IN_AMBUSH = 4;

/**
 * Rounds are frequent. Mostly there is no grace period, in a fifth of the seeds it is two seconds. In some seeds with
 * data types or the SDK it is longer than the run, as in a real cluster no request is on its way for so long.
 */
function collectionOf({ seed, deletes = false, types = false, sdk = false }: SimulationOptions): {
  graceMs: number;
  intervalMs: number;
} {
  if (types && seed % KEEPING_SHARE === 1) return { graceMs: GRACE_MS_MAX, intervalMs: 20 };
  if (deletes) return { graceMs: 0, intervalMs: 20 };
  if (sdk && seed % KEEPING_SHARE > 0) return { graceMs: GRACE_MS_MAX, intervalMs: 1_000 };
  return { graceMs: seed % 5 === 0 ? 2_000 : 0, intervalMs: 100 * (1 + (seed % 7)) };
}

/** In one of seven seeds a node can keep only a few hints. */
function hintBytesMaxOf(seed: number): number {
  return seed % 7 === 3 ? 1_000 : 256 << 20;
}

/** Offsets for separate random streams. They are greater than any seed that can be given. */
const RING_SEEDS = 2 ** 50;
const AMBUSH_SEEDS = 2 ** 51;
const REGION_SEEDS = 59 * 2 ** 46;
const CELL_LAYOUT_SEEDS = 65 * 2 ** 46;
const DISASTER_SEEDS = 61 * 2 ** 46;
const TELLER_SEEDS = 67 * 2 ** 46;

/**
 * The number of clients that a run needs. The faster faults follow one another, the more calls wait for their timeouts,
 * and a few clients would take minutes for all calls. Ring changes take minutes anyway, so runs with them do not need
 * this.
 */
function busyClients({ kinds, meanGapMs }: DrawnFaults["general"]): number {
  return kinds.length === 0 ? 0 : Math.round(BUSY_CLIENTS_MS / meanGapMs);
}

/** Takes the place of the small cluster that a seed draws. Such a run calls `playWhile` instead of `play`. */
type LargeCluster = Pick<SimulatedClusterOptions, "owners" | "zones" | "partitions">;

/** One run of a seed. Call its methods one after the other. */
export class SimulatedRun {
  readonly #world: World;
  readonly #options: SimulationOptions;
  readonly #isLarge: boolean;
  readonly #ambush: ReturnType<typeof drawAmbush> | undefined;
  readonly #bucket: Bucket;
  readonly #timeoutMs: number;
  readonly #faults: readonly FaultKind[];
  readonly #ringFaults: readonly RingFaultKind[];
  /** A separate stream, so that everything else in a run is the same with and without ring changes. */
  readonly #ringRandom: SeededRandom;
  readonly cluster: SimulatedCluster;
  readonly history = new History();
  readonly #clients: SimulatedClient[] = [];
  readonly #mistakes: string[] = [];
  readonly #reached: Partial<Record<ProtocolState, number>> = {};
  readonly #done: Record<string, number> = {};
  readonly #parts: FaultParts;
  readonly #upgraders: UpgradeOperators;
  readonly #operators: RingOperators;
  #identities!: IdentityFaults;
  #nemesis!: Nemesis;
  #scene: AmbushScene | undefined;
  #disaster: Disaster | undefined;
  #tellers: Tellers | undefined;
  readonly #loads: { workload: Workload; harness: Harness; load: Load }[] = [];

  constructor(world: World, options: SimulationOptions, large?: LargeCluster) {
    const { seed, nodes, upgrades = false } = options;
    const unfit = options.regions && whyNoRegions(options);
    if (unfit) throw new RangeError(unfit);
    const ambush = options.ambushes ? drawAmbush(new SeededRandom(seed), options) : undefined;
    this.#world = world;
    this.#options = options;
    this.#isLarge = large !== undefined;
    this.#ambush = ambush;
    this.#bucket = { ...BUCKET, ...ambush?.bucket };
    this.#timeoutMs = ambush?.timeoutMs ?? TIMEOUT_MS;
    this.#faults = ambush === undefined ? options.faults : faultsBeside(ambush, options);
    this.#ringFaults = ringFaultsOf(seed, this.#faults, options.ringChanges);
    this.#ringRandom = new SeededRandom(seed + RING_SEEDS);
    // In an ambush, two nodes own nothing at first. If there are seven nodes, two owners can be cut off, and the other
    // three still are a majority.
    const drawn = Math.min(nodes, 3 + below(this.#ringRandom, nodes));
    const owners = ambush === undefined ? drawn : Math.max(3, nodes - 2);
    const regionRandom = new SeededRandom(seed + REGION_SEEDS);
    this.cluster = new SimulatedCluster({
      ...(options.regions && drawLayout(regionRandom, nodes, this.#ringFaults.length > 0)),
      world,
      nodes,
      owners: this.#ringFaults.length === 0 ? nodes : owners,
      partitions: ambush === undefined ? PARTITIONS : PARTITIONS_IN_AMBUSH,
      ...(options.cells &&
        drawCellLayout(
          new SeededRandom(seed + CELL_LAYOUT_SEEDS),
          options,
          this.#ringFaults.length > 0,
        )),
      // Clusters in which each node shares partitions with all others must stay right, too.
      ...(!options.cells && !large && nodes >= TWO_CELLS && { cell: ONE_CELL }),
      ...large,
      bucket: this.#bucket,
      requestTimeoutMs: this.#timeoutMs,
      collection: {
        ...collectionOf(options),
        ...(ambush?.collectionMs === undefined ? {} : { intervalMs: ambush.collectionMs }),
      },
      hintBytesMax: hintBytesMaxOf(seed),
      // In two of three seeds, nodes forget their totals all the time.
      countersMax: [undefined, 1, 4][seed % 3],
      ...(upgrades ? { featureLevel: LOWEST_RUNNING_LEVEL } : {}),
      onEvent: (node, event) => {
        const mistake = mistakeOf(node, event);
        if (mistake !== undefined) this.#mistakes.push(mistake);
        this.#reach(stateOfEvent(event));
        this.#scene?.onEvent(node, event);
        this.#disaster?.onEvent(node, event);
        this.#identities?.onEvent(node, event);
      },
      reach: this.#reach,
    });
    world.geography.setRoundTrips(() => pick(regionRandom, ROUND_TRIPS_MS));
    this.#parts = {
      world,
      cluster: this.cluster,
      isPromised: this.#isPromised,
      reach: this.#reach,
      count: (kind) => {
        this.#done[kind] = (this.#done[kind] ?? 0) + 1;
      },
    };
    this.#upgraders = new UpgradeOperators(this.#parts);
    this.#operators = new RingOperators(this.#parts, this.#ringRandom);
  }

  readonly #reach = (state: ProtocolState | undefined): void => {
    if (state !== undefined) this.#reached[state] = (this.#reached[state] ?? 0) + 1;
  };

  readonly #isPromised = (operation: string): boolean =>
    this.history.write(operation)?.outcome === "ok" ||
    this.#loads.some(
      ({ harness, load }) => harness.promised.has(operation) || load.isPromised?.(operation),
    );

  /** Founds the cluster, and draws its clients and the faults to come. */
  async prepare(): Promise<void> {
    const { seed, keep, upgrades = false } = this.#options;
    const world = this.#world;
    const cluster = this.cluster;
    await cluster.startAll();
    // Some of the large seeds begin in the epoch that a busy cluster has after a hundred years.
    if (seed > 100_000 && seed % 8 === 7) {
      const { ringRegister } = cluster.nodes[0]!.storageNode!;
      const step = ringRegister.replaceRecord((record) => stepToEpoch(record, 1_750_000));
      await world.until(step, 60_000);
    }
    this.#identities = new IdentityFaults(this.#parts);
    if (this.#ambush?.bucket !== undefined) await createBucket(world, cluster, this.#bucket);
    const drawnClients = 4 + below(world.random, CLIENTS_MAX - 3);
    while (this.#clients.length < drawnClients) this.#addClient();
    const drawn = drawFaults({
      seed,
      faults: this.#faults,
      ringFaults: this.#ringFaults,
      places: cluster.nodes.map(({ id }) => id),
      regions: world.geography.regions,
      clients: this.#clients.length,
      random: world.random,
      ringRandom: this.#ringRandom,
      upgrades,
      cells: this.#options.cells,
    });
    const { general, ring } = drawn;
    if (this.#ringFaults.length === 0) {
      while (this.#clients.length < busyClients(general)) this.#addClient();
    }
    this.#nemesis = new Nemesis({
      ...this.#parts,
      clients: this.#clients,
      schedule: drawn.schedule,
      operators: this.#operators,
      identities: this.#identities,
      upgraders: this.#upgraders,
      isKept: (number) => keep === undefined || keep.includes(number),
    });
    world.log.add("nemesis", `${general.kinds.join(" ")} every ${general.meanGapMs} ms`);
    if (this.#ringFaults.length > 0) {
      world.log.add("operator", `acts every ${ring.meanGapMs} ms`);
    }
    await this.#beginWorkloads(drawn);
  }

  #addClient(): void {
    const cluster = this.cluster;
    const { geography } = this.#world;
    const name = `c${this.#clients.length + 1}`;
    // Clients take the regions in turn. One more is in none, and carries its contexts from region to region.
    const region = geography.regions[this.#clients.length % (geography.regions.length + 1)];
    const nodes = region === undefined ? cluster.nodes : cluster.nodesIn(region);
    const client = new SimulatedClient({
      name,
      world: this.#world,
      history: this.history,
      nodes: nodes.map(({ clientAddress }) => clientAddress),
      committersOf: (operation, regions) => cluster.watch.committersOf(operation, regions),
      ...this.#clientOptions,
    });
    this.#clients.push(client);
  }

  get #clientOptions(): Pick<SimulatedClientOptions, "bucket" | "timeoutMs" | "nodesMs"> {
    return {
      bucket: this.#bucket,
      timeoutMs: this.#timeoutMs,
      nodesMs: () => this.cluster.nodes[0]!.clock.nowMs(),
    };
  }

  async #beginWorkloads({ general, machines, links }: DrawnFaults): Promise<void> {
    const options = this.#options;
    const kinds = [...general.kinds, ...machines.kinds];
    const hasClockFaults = kinds.some((kind) => CLOCK_FAULTS.includes(kind));
    const mayJump = this.#faults.includes("clockJump") && options.nodes >= 3;
    const isOneClockFree = mayJump && !hasClockFaults && options.seed % 4 === 1;
    const facts: RunFacts = {
      options,
      bucket: this.#bucket,
      history: this.history,
      areClocksRight: !hasClockFaults && !isOneClockFree,
      isOneClockFree,
      clocksLeap: machines.kinds.includes("clockLeap"),
      clocksMayLeap: this.#faults.includes("clockLeap"),
      mayCrash: this.#ambush !== undefined || this.#faults.includes("crash"),
      hasSlowLinks: links.length > 0,
      keepsDeletes: collectionOf(options).graceMs === GRACE_MS_MAX,
      isLong: this.#isLarge,
    };
    for (const [name, workload] of Object.entries(WORKLOADS)) {
      if (!options[name as keyof WorkloadOptions] && !workload.isDue?.(facts, options.seed))
        continue;
      const random = new SeededRandom(options.seed + workload.stream);
      const harness = new Harness(name, { world: this.#world, cluster: this.cluster, random });
      this.#loads.push({ workload, harness, load: await workload.begin(harness, facts) });
    }
  }

  /** Lets clients work while faults happen. */
  async play(): Promise<void> {
    const { seed, deletes = false, linearizable = false } = this.#options;
    // The clients of the linearizable bucket make most of the calls.
    const operations = Math.ceil(this.#options.operations / (linearizable ? 4 : 1));
    const world = this.#world;
    this.#nemesis.start();
    if (this.#ambush !== undefined) {
      const random = new SeededRandom(seed + AMBUSH_SEEDS);
      this.#scene = new AmbushScene(this.#parts, this.#bucket, random);
      void playAmbush(this.#scene, this.#ambush);
    }
    const keysMax = this.#ambush === undefined ? KEYS_MAX : KEYS_IN_AMBUSH_MAX;
    const thinkMs = this.#ambush?.thinkMs;
    const clients = this.#clients;
    const work = runWorkload({ world, clients, operations, deletes, keysMax, thinkMs });
    const others = this.#loads.flatMap(({ load }) => load.work?.(this.#options.operations) ?? []);
    await world.until(work, operations * 10_000 + 60_000);
    for (const other of others)
      await world.until(other, this.#options.operations * 10_000 + 60_000);
  }

  /** Like `play`, but `events` lets the time pass, and the clients work in rounds until it ends. */
  async playWhile(
    events: (isPromised: (operation: string) => boolean) => Promise<void>,
  ): Promise<void> {
    const { operations, nodes, deletes = false } = this.#options;
    const world = this.#world;
    const clients = this.#clients;
    // About 20 calls a second, on enough keys to reach most nodes.
    const calls = { operations, deletes, keysMax: 2 * nodes, thinkMs: 100 * clients.length };
    const rounds = new Harness("rounds", { world, cluster: this.cluster, random: world.random });
    rounds.loop(() => runWorkload({ world, clients, ...calls }));
    for (const { load } of this.#loads) rounds.repeat(4_000, async () => load.work?.(operations));
    this.#nemesis.start();
    await events(this.#isPromised);
    await rounds.stop();
  }

  /** Ends all faults. */
  async heal(): Promise<void> {
    this.#scene?.stop();
    for (const { workload, harness } of this.#loads)
      harness.isOver = workload.endsWithFaults === true;
    this.#nemesis.healAll();
    if (this.#options.regions) await this.#nemesis.waitForRegions();
    if (this.#options.upgrades) await this.#upgraders.stop();
    await this.#operators.stop();
    await this.#identities.ended();
    // Half of the runs are judged at the new level. The others may end with both releases.
    if (this.#options.upgrades && this.#options.seed % 2 === 1) await this.#upgraders.complete();
    for (const { harness } of this.#loads) await harness.stop();
  }

  /** Waits until the replicas agree, and runs every checker. */
  async judge(unhandled: Unhandled): Promise<Violation[]> {
    const { seed } = this.#options;
    const world = this.#world;
    const cluster = this.cluster;
    const history = this.history;
    const settled = await this.#settle();
    const early = this.#loads.filter(({ workload }) => !workload.isJudgedLate);
    const late = this.#loads.filter(({ workload }) => workload.isJudgedLate);
    for (const { harness, load } of [...early, ...late]) {
      await load.judge();
      harness.close();
    }
    const unwritable = await writeEverywhere(world, cluster, this.#clientOptions);
    for (const each of this.#clients) each.close();
    const checksLeftovers = seed % PARTING_SHARE === 1;
    if (checksLeftovers) {
      await world.run(PARTING_MS);
      // A session that was idle when its other end vanished lasts until its next heartbeat is missing.
      const left = underWay(cluster.nodes);
      if (left.length > 0 && left.every(({ kind }) => kind === "session"))
        await world.run(IDLE_HEARTBEAT_MS);
    }
    for (const { kind, receipts } of [...history.writes, ...history.reads]) {
      for (const receipt of receipts) this.#reach(stateOfReceipt(kind, receipt));
    }
    return [
      ...this.#judgeHistory(
        history,
        settled,
        unhandled,
        checksLeftovers ? underWay(cluster.nodes).map(({ sentence }) => sentence) : [],
      ),
      ...this.#loads.flatMap(({ harness }) => harness.violations),
      ...unwritable,
    ];
  }

  /** Strikes the cluster with all that the run has left in it, lets an operator recover, and judges again. */
  async playDisaster(unhandled: Unhandled): Promise<Violation[]> {
    const world = this.#world;
    const cluster = this.cluster;
    // The earlier clients have closed their sessions.
    for (let i = 0; i < CLIENTS_IN_DISASTER; i++) this.#addClient();
    this.#clients.splice(0, this.#clients.length - CLIENTS_IN_DISASTER);
    const { seed, transactions } = this.#options;
    const random = new SeededRandom(seed + DISASTER_SEEDS);
    if (transactions)
      this.#tellers = new Tellers({
        world,
        cluster,
        random: new SeededRandom(seed + TELLER_SEEDS),
      });
    const parts = { world, cluster, random, clients: this.#clients, bucket: this.#bucket };
    const disaster = new Disaster(parts, this.#tellers);
    this.#disaster = disaster;
    const loss = await disaster.play();
    if (disaster.violations.length > 0) return disaster.violations;
    const settled = await this.#settle();
    // Receipts name the place that was asked, and its new node may own nothing while the lost one still does.
    cluster.watch.ringsByEpoch.clear();
    return [
      ...this.#judgeHistory(excuse(this.history, loss), settled, unhandled, []),
      ...(await disaster.judge(settled.final)),
      ...(await writeEverywhere(world, cluster, this.#clientOptions)),
    ];
  }

  #settle(): Promise<Settled> {
    return untilAgreed({
      world: this.#world,
      cluster: this.cluster,
      client: this.#clients[0]!,
      history: this.history,
      bucket: this.#bucket,
      forgets: collectionOf(this.#options).graceMs === 0,
    });
  }

  #judgeHistory(
    history: History,
    settled: Settled,
    unhandled: Unhandled,
    underWay: readonly string[],
  ): Violation[] {
    return judge({
      history,
      watch: this.cluster.watch,
      ...settled,
      underWay,
      unhandled: unhandled.sentences,
      mistakes: this.#mistakes,
      idleRefusals: this.cluster.load.idleRefusals,
      identities: [...this.#identities.violations, ...this.#upgraders.violations],
    });
  }

  report(violations: readonly Violation[]): SimulationReport {
    const world = this.#world;
    const history = this.history;
    return {
      seed: this.#options.seed,
      violations,
      calls: Object.assign(
        {},
        history.tally(),
        ...this.#loads.map(({ harness }) => harness.tally),
        this.#tellers?.tally,
      ),
      overlapping: history.overlapping(),
      ...this.#loads.reduce<LoadReport>((all, { load }) => Object.assign(all, load.report?.()), {}),
      faults: { ...this.#done, ...(this.#disaster && { [this.#disaster.kind]: 1 }) },
      schedule: this.#nemesis.played,
      reached: this.#reached,
      events: world.events,
      virtualSeconds: world.time.monotonicMs() / 1_000,
      digest: world.log.digest(),
      log: world.log.events,
    };
  }
}
