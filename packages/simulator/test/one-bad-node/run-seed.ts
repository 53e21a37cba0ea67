import { assert, below, pick, SeededRandom } from "@coterie/core";
import { createBucket } from "../../src/clients/create-bucket.ts";
import { QUORUMS } from "../../src/clients/harness.ts";
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../src/scenario/scenario.ts";
import { FAULTS } from "./faults.ts";
import { PROGRAMS } from "./programs.ts";
import { type Sample, Stopwatch } from "./stopwatch.ts";

const LINEARIZABLE_BUCKETS = ["exact", "listed-exact", "locks", "elections"];

export const LAYOUTS: Readonly<Record<string, ScenarioOptions>> = {
  three: { nodes: 3 },
  five: { nodes: 5 },
  cells: { nodes: 6 },
  /** The programs run in the first region. */
  regions: { regions: { eu: 3, us: 3 }, roundTripMs: 80 },
  /** The fourth node begins to join just before the fault. */
  joining: { nodes: 4, owners: 3 },
  /** The SDK knows only one healthy node. */
  forwarding: { nodes: 5 },
};

/** What is not chosen here is drawn from the seed. */
export interface Choices {
  readonly layout?: string | undefined;
  /** A name in `FAULTS`, or "flapping-" and such a name. */
  readonly fault?: string | undefined;
  /** Names in `PROGRAMS`. Default: all. */
  readonly programs?: readonly string[] | undefined;
}

/** Its times count from the first moment of the fault. */
export interface Run {
  readonly title: string;
  /** Between its regions. 0 without regions. */
  readonly roundTripMs: number;
  /** Each time that the node became bad, and when the programs next asked it for a key. */
  readonly onsets: readonly { readonly badMs: number; readonly askedMs: number }[];
  /** The calls that had not ended when the fault began. */
  readonly samples: readonly Sample[];
}

const [BEFORE_MS, FAULT_MS, AFTER_MS, TIMEOUT_MS] = [1_000, 4_000, 2_000, 5_000];
/** The time between two rounds of a program. One program of each run is busy, so that its calls have a p99. */
const GAP_MS = { usual: 800, busy: 50 };

/** Runs the programs against a cluster in which one node is bad for a while. */
export async function runSeed(seed: number, choices: Choices = {}): Promise<Run> {
  const random = new SeededRandom(seed);
  const drawnLayout = pick(random, Object.keys(LAYOUTS));
  const drawnFault =
    pick(random, ["", "", "flapping-"]) + pick(random, Object.keys(FAULTS).slice(1));
  const { layout = drawnLayout, fault = drawnFault, programs = Object.keys(PROGRAMS) } = choices;
  let onMessage: ScenarioOptions["onMessage"];
  const scenario = await Scenario.begin({
    ...LAYOUTS[layout],
    seed,
    timeoutMs: TIMEOUT_MS,
    onMessage: (message) => onMessage?.(message),
  });
  try {
    const { world, cluster } = scenario;
    const bad = pick(random, cluster.nodes);
    const healthy = cluster.nodes.find((node) => node !== bad)!;
    // With two regions, the first use of a linearizable bucket cannot create it.
    for (const name of layout === "regions" ? LINEARIZABLE_BUCKETS : [])
      await createBucket(
        world,
        cluster,
        { ...QUORUMS, name, mode: "linearizable" },
        healthy.region,
      );
    const busy = pick(random, programs);
    const discover = layout !== "forwarding";
    let processes = 0;
    const connect = () =>
      new SdkProcess({
        name: `app${++processes}`,
        world,
        cluster,
        random: world.random,
        region: healthy.region,
        ...(!discover && { address: healthy.address }),
        // Empty limits give the SDK its shipped heartbeats.
        storeOptions: { timeoutMs: TIMEOUT_MS, limits: {}, discover },
      }).store;
    const [store, other] = [connect(), connect()];
    await world.until(Promise.all([store.ready(TIMEOUT_MS), other.ready(TIMEOUT_MS)]), 60_000);

    const rounds: Promise<unknown>[] = [];
    const running = [];
    for (const name of programs) {
      const stopwatch = new Stopwatch(world, name);
      const prepared = PROGRAMS[name]!({ ...stopwatch, world, store, other, connect });
      const round = await world.until(Promise.resolve(prepared), 60_000);
      // The first round creates the buckets.
      await world.until(round(`${name}-first`), 60_000);
      const begin = () => rounds.push(round(`${name}-${rounds.length}`).catch(stopwatch.failed));
      running.push({ stopwatch, begin, gapMs: name === busy ? GAP_MS.busy : GAP_MS.usual });
    }
    let isOver = false;
    for (const { begin, gapMs } of running) {
      const tick = (): void => {
        if (isOver) return;
        begin();
        world.time.after(gapMs / 2 + below(random, gapMs), tick);
      };
      world.time.after(below(random, gapMs), tick);
    }
    await scenario.run(BEFORE_MS);
    if (layout === "joining") {
      const nodes = [{ id: "n4", weight: 1, zone: "" }];
      const outcome = await scenario.changeRing(healthy.id, { kind: "join", nodes });
      assert(outcome === "done", outcome);
    }
    // The fault finds each program in the middle of a round.
    for (const { begin } of running) world.time.after(below(random, 15), begin);
    await scenario.run(15);
    assert(layout !== "joining" || cluster.ring.record.phase !== "stable", "the join is over");

    const zeroMs = world.time.monotonicMs();
    const nowMs = () => world.time.monotonicMs() - zeroMs;
    const askedMs: number[] = [];
    const asker = discover ? "app1" : healthy.id;
    onMessage = ({ from, to, key }) => {
      if (from === asker && to === bad.id && key !== undefined) askedMs.push(nowMs());
    };
    const kind = fault.replace("flapping-", "");
    const spellMs = () => (kind === fault ? FAULT_MS : 200 + below(random, 800));
    const spells: [number, number][] = [];
    do {
      if (spells.length > 0) await scenario.run(spellMs());
      const fromMs = nowMs();
      await FAULTS[kind]!(scenario, bad, spellMs());
      spells.push([fromMs, nowMs()]);
    } while (kind !== fault && nowMs() < FAULT_MS);
    await scenario.run(AFTER_MS);
    isOver = true;
    await world.until(Promise.race([Promise.all(rounds), world.sleep(4 * TIMEOUT_MS)]), 60_000);
    const times = spells.map((spell) => spell.map(Math.round).join(" to ")).join(", ");
    return {
      title: `seed ${seed}: ${layout}, ${bad.id} ${fault} from ${times} ms, busy with ${busy}`,
      roundTripMs: LAYOUTS[layout]!.roundTripMs ?? 0,
      onsets: spells.map(([badMs, endMs]) => ({
        badMs,
        askedMs: askedMs.find((ms) => ms >= badMs && ms < endMs) ?? badMs,
      })),
      samples: running
        .flatMap(({ stopwatch }) => stopwatch.samples)
        .map((sample) => ({ ...sample, beganMs: sample.beganMs - zeroMs }))
        .filter(({ beganMs, tookMs }) => beganMs + tookMs >= 0),
    };
  } finally {
    scenario.close();
  }
}
