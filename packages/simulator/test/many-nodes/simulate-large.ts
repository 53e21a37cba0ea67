import { below, SeededRandom, shuffle } from "@coterie/core";
import type { FaultKind } from "../../src/faults/fault.ts";
import { SimulatedRun } from "../../src/simulated-run.ts";
import type { SimulationReport } from "../../src/simulation-report.ts";
import { Unhandled } from "../../src/world/unhandled.ts";
import { World } from "../../src/world/world.ts";
import { LargeEvents, slowDown, ZONES } from "./large-events.ts";

/** Each seed draws about half of them. `ranges` uses groups, and `expiry` uses locks too. */
const FEATURES = [
  "ranges",
  "expiry",
  "linearizable",
  "feed",
  "watches",
  "types",
  "bookmarks",
  "lifecycle",
  "deletes",
] as const;
const EVENTS = ["rollingRestart", "lostZone", "growth"] as const;
/** These happen beside the events. They end no process and take no disk, because the events do that. */
const FAULTS: readonly FaultKind[] = [
  "pause",
  "oneWay",
  "reset",
  "hang",
  "slowNetwork",
  "slowDisk",
  "clientVanish",
];
/** Every tenth planned fault. Their usual pace is meant for runs of seconds. */
const KEPT_FAULTS = Array.from({ length: 2_000 }, (_, i) => 10 * i);
const EVENT_SEEDS = 63 * 2 ** 46;

export interface LargeReport extends SimulationReport {
  readonly features: readonly string[];
  /** The events in their order, with the calls of the usual clients that began meanwhile. */
  readonly story: readonly { what: string; seconds: number; calls: number; ok: number }[];
}

/** Runs one seed with so many owners in three zones. The three events come in any order, and every checker judges. */
export async function simulateLarge(seed: number, owners: number): Promise<LargeReport> {
  const random = new SeededRandom(seed + EVENT_SEEDS);
  const features = FEATURES.filter(() => below(random, 2) === 0);
  const world = new World(seed, { eventsMax: 2_000_000 * owners });
  const options = {
    seed,
    nodes: owners + Math.ceil(owners / 10),
    operations: 100,
    faults: FAULTS,
    keep: KEPT_FAULTS,
    ...Object.fromEntries(features.map((name) => [name, true])),
  };
  const partitions = 2 ** Math.ceil(Math.log2(8 * owners));
  const run = new SimulatedRun(world, options, { owners, zones: ZONES, partitions });
  const { cluster, history } = run;
  const story: LargeReport["story"][number][] = [];
  const unhandled = new Unhandled(world.log);
  try {
    for (const node of cluster.nodes) slowDown(node);
    await run.prepare();
    await run.playWhile(async (isPromised) => {
      const events = new LargeEvents({ world, cluster, random }, isPromised);
      for (const name of shuffle(random, [...EVENTS])) {
        await world.run(1_000 + below(random, 3_000));
        const fromMs = world.time.monotonicMs();
        const what = await events[name]();
        const calls = [...history.writes, ...history.reads].filter((c) => c.startMs >= fromMs);
        const ok = calls.filter(({ outcome }) => outcome === "ok").length;
        const seconds = Math.round((world.time.monotonicMs() - fromMs) / 1_000);
        story.push({ what, seconds, calls: calls.length, ok });
      }
    });
    await run.heal();
    return { ...run.report(await run.judge(unhandled)), features, story };
  } catch (error) {
    const violation = { checker: "run", key: undefined, detail: String(error) };
    return { ...run.report([violation]), features, story };
  } finally {
    unhandled.close();
  }
}
