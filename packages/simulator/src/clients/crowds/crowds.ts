import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import type { ProcessorSpeed } from "../../cluster/processor.ts";
import type { SimulatedMachine } from "../../cluster/simulated-machine.ts";
import type { Harness } from "../harness.ts";
import { orError } from "../single-writes.ts";
import type { OptionalWorkload } from "../workload.ts";
import { type CallMix, Crowd } from "./crowd.ts";

const MODES = ["lww", "linearizable"] as const;
type Mode = (typeof MODES)[number];

const CLIENTS = [4, 8, 16];
const TIMEOUT_MS = 2_000;
/** Among faults, the nodes stay fast enough for the other clients. */
const SLOWDOWNS_AMONG_FAULTS = [1, 3];
const BURSTS_MAX = 4;
const BURST_CALLS_MAX = 100;
const PAUSE_MS_MAX = 1_000;
/** The nodes are then so slow that a few thousand calls overload them for long enough. */
const SLOWDOWN_IN_OVERLOAD = { lww: 20, linearizable: 10 };
const WARM_UP_MS = 2_000;
/** As a multiple of the capacity. */
const LOAD = 2;
const ONSETS = ["plain", "burst", "pause", "cold start"] as const;
const OVERLOAD_SECONDS = 5;
/** The successes are counted from this second on, when the onset is over. */
const COUNTED_FROM_SECOND = 3;
/** These limits tell a collapse from noise. The proof `crowds` has the goals, which are stricter. */
const SHARE_OF_CAPACITY_MIN = 0.5;
const SHARE_IN_DOUBT_MAX = 0.02;
/** Cold nodes need about the whole timeout for a call. The failure model allows doubt then, so this time is skipped. */
const COLD_SECONDS = 1;
/** The nodes finish what is left of the overload in this time. */
const REST_MS = 2 * TIMEOUT_MS;
/** What makes calls slow without any load: the round trip between the sites of the nodes, and a sync. */
const ROUND_TRIPS_MS = [0, 20, 100];
const COMMITS_MS = [2, 20, 80];
/** Calls a second at nodes whose work takes no time. Far more of them run at once than at a busy node. */
const IDLE_RATE = 1_000;

/**
 * The nodes have processors, and a crowd writes keys, each of them once. Among the faults, it sends bursts, and all
 * nodes pause or turn cold. When all has healed, the seed draws distances and slow disks. The crowd then makes mixed
 * calls at idle nodes, which must hold none back. And it asks for more than the nodes can do, which must not make them
 * collapse. In the end, no write that has failed is stored.
 */
export const crowds: OptionalWorkload = {
  help: "give the nodes processors, and overload them with a crowd of clients",
  stream: 137 * 2 ** 46,
  endsWithFaults: true,
  isJudgedLate: true,
  async begin(harness) {
    const { world, cluster, random } = harness;
    const writes = new UniqueWrites(harness, pick(random, MODES));
    await harness.createBucket("crowd", writes.mode);
    const clients = pick(random, CLIENTS);
    const parts = { world, cluster, random, clients, region: world.geography.regions[0] };
    const storeOptions = { timeoutMs: TIMEOUT_MS };
    const crowd = await Crowd.start({ ...parts, name: "crowd", storeOptions });
    harness.own(crowd);
    harness.run(burstAmongFaults(harness, crowd, writes.mix));
    return {
      async judge() {
        const undo = slowDownCalls(harness);
        await harness.until(callIdleNodes(harness, crowd, writes));
        // In a third of the seeds, all calls go to one node that is never busy. It must not flood its replicas.
        // A clock that has jumped stays wrong, and its node refuses lww writes whatever the load is.
        const near = cluster.nodes.filter((node) => node.tellsTime && node.region === parts.region);
        const idle = below(random, 3) === 0 && near.length > 0 ? pick(random, near) : undefined;
        const only = idle && { address: idle.address, name: "tunnel" };
        const options = only && { ...only, storeOptions: { ...storeOptions, discover: false } };
        const surplus = options ? harness.own(await Crowd.start({ ...parts, ...options })) : crowd;
        await harness.until(overload(harness, surplus, writes, idle));
        undo();
        await harness.until(writes.judge(crowd.stores[0]!));
      },
    };
  },
};

function setSpeed({ cluster }: Harness, speed: ProcessorSpeed, idle?: SimulatedMachine): void {
  for (const node of cluster.nodes) node.useProcessor(node === idle ? { slowdown: 0 } : speed);
}

/** Puts the nodes at distant sites, and makes their disks slow. Returns how to undo that. */
function slowDownCalls({ name, world, cluster, random }: Harness): () => void {
  const [roundTripMs, commitMs] = [pick(random, ROUND_TRIPS_MS), pick(random, COMMITS_MS)];
  world.log.add(name, `the nodes are ${roundTripMs} ms apart, and a sync takes ${commitMs} ms`);
  const isNode = (end: string): boolean => cluster.nodes.some(({ address }) => address === end);
  const links = world.network.lengthen((from, to) => isNode(from) && isNode(to), roundTripMs / 2);
  for (const { disk } of cluster.nodes) disk.commitMs = commitMs;
  return () => {
    links.remove();
    for (const { disk } of cluster.nodes) disk.heal();
  };
}

async function callIdleNodes(harness: Harness, crowd: Crowd, writes: UniqueWrites): Promise<void> {
  const heldBack = (): number =>
    harness.cluster.nodes
      .flatMap(({ storageNode }) => [...(storageNode?.monitoring.node().heldBack?.values() ?? [])])
      .reduce((sum, { delayed, refused }) => sum + delayed + refused, 0);
  setSpeed(harness, { slowdown: 0 });
  await harness.world.sleep(TIMEOUT_MS);
  const before = heldBack();
  const outcomes = await crowd.openLoop([...writes.mix, ...writes.reads], IDLE_RATE, 1);
  await crowd.drain();
  const count = heldBack() - before + (outcomes.failures["OVERLOADED"] ?? 0);
  const detail = `${count} of ${outcomes.calls} calls were held back or refused by idle nodes`;
  if (count > 0) harness.blame("idle refusals", undefined, detail);
}

async function burstAmongFaults(harness: Harness, crowd: Crowd, mix: CallMix): Promise<void> {
  const { world, random } = harness;
  const slowdown = pick(random, SLOWDOWNS_AMONG_FAULTS);
  setSpeed(harness, { slowdown });
  for (let i = 0; i < BURSTS_MAX && !harness.isOver; i++) {
    await world.sleep(below(random, 2_000));
    const onset = pick(random, ONSETS);
    world.log.add(harness.name, `sends a burst, with the onset ${onset}`);
    if (onset === "cold start") setSpeed(harness, { slowdown, warmUpMs: WARM_UP_MS });
    const burst = crowd.burst(mix, 1 + below(random, BURST_CALLS_MAX));
    await world.sleep(below(random, 50));
    if (onset === "pause") await crowd.pauseNodes(below(random, PAUSE_MS_MAX));
    await burst;
  }
}

/** No fault is active, so load is the only possible reason for a failure. */
async function overload(
  harness: Harness,
  crowd: Crowd,
  { mix, mode }: UniqueWrites,
  idle: SimulatedMachine | undefined,
): Promise<void> {
  const { world, random } = harness;
  const slowdown = SLOWDOWN_IN_OVERLOAD[mode];
  setSpeed(harness, { slowdown }, idle);
  const capacity = await crowd.measureCapacity(mix, 1);
  const onset = pick(random, ONSETS);
  const story = `${crowd.stores.length} clients ask for ${LOAD} times the capacity of ${Math.round(capacity)} ${mode} puts a second (onset: ${onset}${idle ? `, through the idle node ${idle.id}` : ""})`;
  world.log.add(harness.name, story);
  if (onset === "cold start") setSpeed(harness, { slowdown, warmUpMs: WARM_UP_MS }, idle);
  if (onset === "burst") void crowd.burst(mix, Math.round(LOAD * capacity));
  if (onset === "pause") void crowd.pauseNodes(below(random, PAUSE_MS_MAX));
  const unjudged = onset === "cold start" ? COLD_SECONDS : 0;
  await crowd.openLoop(mix, LOAD * capacity, unjudged);
  const outcomes = await crowd.openLoop(mix, LOAD * capacity, OVERLOAD_SECONDS - unjudged);
  await crowd.drain();
  const rate = outcomes.successRate(COUNTED_FROM_SECOND - unjudged);
  const { successesBySecond, failures, shareInDoubt } = outcomes;
  world.log.add(harness.name, `successes in each second: ${successesBySecond.join(" ")}`);
  if (rate <= SHARE_OF_CAPACITY_MIN * capacity)
    harness.blame("collapse", undefined, `${story}, and in the end ${Math.round(rate)} succeed`);
  if (shareInDoubt > SHARE_IN_DOUBT_MAX) {
    const doubts = `${failures["IN_DOUBT"]} of ${outcomes.calls} end in doubt`;
    harness.blame("collapse", undefined, `${story}, and ${doubts}`);
  }
  setSpeed(harness, { slowdown: 0 });
  await world.sleep(REST_MS);
}

/** Puts of keys that no other call writes. So a key that exists shows that its put has taken effect. */
class UniqueWrites {
  readonly mode: Mode;
  readonly mix: CallMix = [{ isWrite: true, make: (store) => this.#put(store) }];
  /** Where the bucket allows it, the second read needs no other node. So it is much quicker than the first. */
  readonly reads: CallMix = [false, true].map((isQuick) => ({
    isWrite: false,
    make: (store) =>
      store
        .rawBucket("crowd")
        .get(`crowd${this.#keys}`, isQuick && this.mode === "lww" ? { level: "one" } : {}),
  }));
  readonly #harness: Harness;
  /** The errors of the puts that have failed without doubt, by key. */
  readonly #failed = new Map<string, string>();
  #keys = 0;

  constructor(harness: Harness, mode: Mode) {
    this.#harness = harness;
    this.mode = mode;
  }

  async judge(store: Store): Promise<void> {
    const list = async (): Promise<string[]> => {
      const keys: string[] = [];
      const everywhere = this.mode === "lww" ? { strict: true, r: 3 } : {};
      for await (const { key } of store.rawBucket("crowd").keys(everywhere)) keys.push(key);
      return keys;
    };
    const attempt = () => orError(list()).then((keys) => !(keys instanceof CoterieError) && keys);
    const keys = await this.#harness.insist(
      undefined,
      "the crowd's keys cannot be listed",
      attempt,
    );
    for (const key of keys ?? []) {
      const error = this.#failed.get(key);
      this.#harness.blame(
        "failed writes",
        key,
        error && `it is stored, but its put failed: ${error}`,
      );
    }
  }

  async #put(store: Store): Promise<void> {
    const key = `crowd${++this.#keys}`;
    const bucket =
      this.mode === "lww"
        ? store.bucket<number>("crowd", { mode: "lww" })
        : store.bucket<number>("crowd", { mode: "linearizable" });
    const result = await orError<unknown>(bucket.put(key, 1));
    if (!(result instanceof CoterieError)) return this.#harness.count("crowd put", "ok");
    this.#harness.count("crowd put", result.inDoubt ? "inDoubt" : "failed");
    if (!result.inDoubt) this.#failed.set(key, result.message);
    throw result;
  }
}
