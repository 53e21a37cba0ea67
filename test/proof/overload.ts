// The proof `overload`. Three nodes on one core get puts from 32 clients on another. They are offered twice their
// capacity. Then, at 60 % of it, all nodes are paused, and all are restarted. See docs/internals/benchmarks.md.
import { setTimeout as sleep } from "node:timers/promises";
import { rssBytesOf } from "@coterie/bench/internal";
import { textTable, thousands } from "./report/text-table.ts";
import { coresToText, withSlowNodes } from "./speed/cores.ts";
import { withSpeeds } from "./speed/gauge.ts";
import {
  CROWD_PUTS,
  calmFrom,
  capacityOf,
  lowestShare,
  mean,
  type Offered,
  offer,
  prepareCrowd,
  proveWithCrowd,
  whyClientsLimit,
  whyDisturbed,
} from "./speed/offered-load.ts";
import type { Work } from "./speed/run.ts";
import type { Apart } from "./speed/stores.ts";
import { rest, takeTurn } from "./speed/turns.ts";

/** One kind of put, and the rate at which warm nodes take it. */
interface Calls {
  readonly name: string;
  readonly work: Work;
  capacity: number;
  /** Only of slowed nodes: their capacity, divided by the speed that their core had meanwhile. */
  perSpeed?: number;
}

/** A figure as text, with its goal and whether it meets that. */
type Figure = readonly [name: string, value: string, goal?: string, isMet?: boolean];

interface Part {
  readonly title: string;
  /** The offered load, as a multiple of the capacity. */
  readonly multiple: number;
  readonly seconds: number;
  /** Begins `FAULT_SECOND` seconds after the load. */
  fault?(store: Apart): Promise<unknown>;
  /** `capacities` has one figure for each second, and `mebibytes` is the memory of the largest node. */
  judge(offered: Offered, capacities: readonly number[], mebibytes: number): Figure[];
}

const isQuick = process.argv.includes("--quick");
const FAULT_SECOND = isQuick ? 1 : 2;
/** Successes are judged in each span of this many seconds, and the nodes are back after as many calm ones. */
const SPAN = isQuick ? 1 : 5;
const UNJUDGED_SECONDS = 2;
const PAUSE_MS = 2_000;
/** A part that the machine has disturbed is played again, and the last of so many plays counts in any case. */
const PLAYS_MAX = isQuick ? 1 : 3;
const GOAL = { multiple: 1.5, share: 0.8, inDoubt: 0.001, mebibytes: 512 };
const WARM_UP_SECONDS = isQuick ? 0.5 : 20;
/** The capacity of slowed nodes is measured for this long. */
const CAPACITY_SECONDS = isQuick ? 1 : 10;
/** What a node logs when it takes another one for bad. */
const ACCUSATION =
  /"level":40,.*(the state of a member changed|the circuit to a member|avoids a member)/g;

const OVERLOAD: Part = {
  title: "twice the capacity",
  multiple: 2,
  seconds: isQuick ? 3 : 22,
  judge: ({ course, operations, errors, p50, perSecond }, all, mebibytes) => {
    const capacities = all.slice(UNJUDGED_SECONDS);
    const multiple = perSecond / mean(capacities);
    const share = lowestShare(course.succeeded.slice(UNJUDGED_SECONDS), capacities, SPAN);
    const inDoubt = course.inDoubt / (operations + errors);
    return [
      [
        "offered, of the capacity",
        percent(multiple),
        `≥ ${percent(GOAL.multiple)}`,
        multiple >= GOAL.multiple,
      ],
      [
        `successes in the worst ${SPAN} s, of the capacity`,
        percent(share),
        `≥ ${percent(GOAL.share)}`,
        share >= GOAL.share,
      ],
      [
        "writes in doubt",
        `${course.inDoubt}, ${percent(inDoubt)}`,
        `< ${percent(GOAL.inDoubt)}`,
        inDoubt < GOAL.inDoubt,
      ],
      ["median of a success, ms", thousands(p50), "", true],
      [
        "MiB of the largest node",
        thousands(mebibytes),
        `≤ ${GOAL.mebibytes}`,
        mebibytes <= GOAL.mebibytes,
      ],
    ];
  },
};

const PAUSE: Part = {
  title: `all nodes pause for ${PAUSE_MS / 1_000} s at 60 %`,
  multiple: 0.6,
  seconds: isQuick ? 4 : 14,
  fault: async (store) => {
    for (const pid of store.pids()) process.kill(pid, "SIGSTOP");
    await sleep(PAUSE_MS);
    for (const pid of store.pids()) process.kill(pid, "SIGCONT");
  },
  judge: (offered) => [
    ["failed calls", failuresOf(offered), "0", offered.errors === 0],
    ["calls are fast again", backAfter(offered) ?? "not yet"],
  ],
};

const RESTART: Part = {
  title: "all nodes are killed and started at 60 %",
  multiple: 0.6,
  seconds: isQuick ? 8 : 100,
  fault: (store) => Promise.all(store.pids().map((_, node) => store.restart(node, "SIGKILL", 0))),
  judge: (offered) => {
    const back = backAfter(offered);
    return [
      ["failed calls", failuresOf(offered)],
      ["calls are fast again", back ?? "not yet", "by themselves", back !== undefined],
    ];
  },
};

await proveWithCrowd(async (run, store) => {
  const [rows, notes, missed]: [string[][], string[], string[]] = [[], [], []];
  const measureSlowed = async (work: Work): Promise<{ capacity: number; perSpeed: number }> => {
    const [{ perSecond }, speeds] = await withSpeeds(CAPACITY_SECONDS, () =>
      run.turn(store, work, CAPACITY_SECONDS / run.pace.seconds),
    );
    return { capacity: perSecond, perSpeed: perSecond / mean(speeds) };
  };
  const play = async (part: Part, calls: Calls, plays = 1): Promise<void> => {
    const { name, work, capacity, perSpeed } = calls;
    const title = `${name}, ${part.title}`;
    console.error(title);
    const before = accusationsOf(store);
    const timeFault = async (): Promise<number> => {
      const beganMs = performance.now();
      await part.fault?.(store);
      return (performance.now() - beganMs) / 1_000;
    };
    const [[offered, faultSeconds], speeds] = await withSpeeds(part.seconds, () =>
      Promise.all([
        offer(store.load, work, part.multiple * capacity, part.seconds),
        sleep(FAULT_SECOND * 1_000).then(timeFault),
      ]),
    );
    const accusations = accusationsOf(store) - before;
    const mebibytes = Math.max(...store.pids().map((pid) => rssBytesOf(pid) ?? 0)) / 2 ** 20;
    await store.cluster.settled({ recovered: true }).catch(run.fail);
    await rest(store, { ...work, seconds: part.seconds });
    // Nodes that have become warmer meanwhile would seem to exceed their capacity.
    if (perSpeed !== undefined) Object.assign(calls, await measureSlowed(work));
    const capacities = perSpeed
      ? speeds.map((each) => each * mean([perSpeed, calls.perSpeed!]))
      : [];
    const { course, firstError, perSecond, loadCores } = offered;
    const figures: Figure[] = [
      ["offered a second", thousands(perSecond)],
      ...part.judge(offered, capacities, mebibytes),
      ["warnings of nodes about each other", `${accusations}`],
      ["use of the clients' core", percent(loadCores)],
    ];
    const misses = figures.flatMap(([figure, value, , isMet]) =>
      isMet === false ? [`${title}: ${figure}: ${value}`] : [],
    );
    const details = [
      `successes in each second: ${course.succeeded.join(" ")}`,
      perSpeed && `the capacity in each second: ${capacities.map(Math.round).join(" ")}`,
      part.fault && `the nodes served again after ${faultSeconds.toFixed(1)} s`,
      firstError && `the first error: ${firstError}`,
      course.firstInDoubt && `the first write in doubt: ${course.firstInDoubt}`,
      whyClientsLimit(offered),
    ];
    notes.push([`${title}:`, ...details.filter(Boolean)].join("\n- "));
    if (misses.length > 0 && plays < PLAYS_MAX) {
      if (perSpeed === undefined) calls.capacity = await capacityOf(run, store, work);
      const disturbance = whyDisturbed(
        offered,
        capacity,
        perSpeed ? mean(capacities) : calls.capacity,
      );
      if (disturbance !== undefined) {
        notes.push([`That was played again, because ${disturbance}:`, ...misses].join("\n- "));
        return play(part, calls, plays + 1);
      }
    }
    for (const [index, [figure, value, goal = ""]] of figures.entries())
      rows.push([index === 0 ? title : "", figure, value, goal]);
    missed.push(...misses);
  };

  const all: Calls[] = [];
  for (const [name, asked] of Object.entries(CROWD_PUTS)) {
    const work = await prepareCrowd(run, store, asked);
    await withSlowNodes(async () => {
      // Full nodes take other paths through their code, which V8 must compile first.
      await takeTurn(store, { ...work, seconds: WARM_UP_SECONDS });
      await play(OVERLOAD, { name, work, ...(await measureSlowed(work)) });
    });
    const calls = { name, work, capacity: await capacityOf(run, store, work) };
    all.push(calls);
    await play(PAUSE, calls);
  }
  // Restarts come last, because they leave nodes whose code V8 has not compiled yet.
  for (const calls of all) await play(RESTART, calls);
  console.log([textTable(["", "", "", "goal"], rows), coresToText(), ...notes].join("\n\n"));
  return missed;
});

function backAfter({ course, perSecond }: Offered): string | undefined {
  const from = calmFrom(course.slow, perSecond, SPAN);
  return from === undefined
    ? undefined
    : `${Math.max(0, from - FAULT_SECOND)} s after the fault began`;
}

function failuresOf({ errors, course }: Offered): string {
  return `${thousands(errors)}, of them ${thousands(course.inDoubt)} in doubt`;
}

function accusationsOf({ cluster }: Apart): number {
  return cluster.nodes.flatMap(({ id }) => cluster.log(id).match(ACCUSATION) ?? []).length;
}

function percent(share: number): string {
  return `${(100 * share).toFixed(share < 0.01 ? 2 : 0)} %`;
}
