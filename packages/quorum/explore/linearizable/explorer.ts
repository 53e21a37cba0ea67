import { EMPTY_LINEARIZABLE_ROW } from "@coterie/shard-engine";
import type { Setting } from "./setting.ts";
import { stepsOf } from "./steps.ts";
import { keyOf, NODES, type Proposer, type World } from "./world.ts";

export interface Verdict {
  readonly states: number;
  /** The search ended before it had met every state. */
  readonly gaveUp: boolean;
  /** The events that lead to an answer which contradicts an earlier one. Undefined if there are none. */
  readonly violation: readonly string[] | undefined;
}

const IDLE: Proposer = {
  doing: "nothing",
  epoch: 1,
  ballot: undefined,
  count: 0,
  promises: [],
  accepted: [],
  done: 0,
  rounds: 0,
  since: 0,
  last: undefined,
};

const FIRST: World = {
  rings: ["old"],
  replicas: NODES.map(() => ({
    epoch: 1,
    row: EMPTY_LINEARIZABLE_ROW,
    recovery: undefined,
    read: [],
    found: undefined,
    accepts: false,
    gained: [],
  })),
  proposers: [IDLE, IDLE],
  reader: undefined,
  reads: 0,
  sent: [],
  acceptedIn: 0,
  told: "",
  lost: 0,
  steps: 0,
  dropping: undefined,
  gone: "",
  copies: [],
  isBroken: false,
};

/** Lets the events of `setting.already` happen. */
function begin(setting: Setting): World {
  let world = FIRST;
  for (const wanted of setting.already ?? []) {
    const steps = [...stepsOf(world, setting)];
    const step = steps.find(([event]) => event() === wanted);
    if (step === undefined) {
      throw new Error(
        `"${wanted}" cannot happen. Possible are: ${steps.map(([event]) => event()).join("; ")}`,
      );
    }
    world = step[1];
  }
  return world;
}

/** Walks through every state, those with the fewest events first. */
export function explore(setting: Setting, statesMax = 1_000_000): Verdict {
  const already = setting.already ?? [];
  const first = begin(setting);
  const seen = new Set([keyOf(first)]);
  const parents = [-1];
  const events = [() => ""];
  let frontier: (readonly [number, World])[] = [[0, first]];
  while (frontier.length > 0) {
    const next: (readonly [number, World])[] = [];
    for (const [at, world] of frontier) {
      for (const [event, after] of stepsOf(world, setting)) {
        if (after.isBroken) {
          const path = [event()];
          for (let from = at; from > 0; from = parents[from]!) path.unshift(events[from]!());
          return { states: seen.size, gaveUp: false, violation: [...already, ...path] };
        }
        const key = keyOf(after);
        if (seen.has(key)) continue;
        seen.add(key);
        parents.push(at);
        events.push(event);
        next.push([parents.length - 1, after]);
      }
      if (seen.size > statesMax) return { states: seen.size, gaveUp: true, violation: undefined };
    }
    frontier = next;
  }
  return { states: seen.size, gaveUp: false, violation: undefined };
}
