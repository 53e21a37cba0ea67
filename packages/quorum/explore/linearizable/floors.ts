// Every order of the attempts of one write with a floor, and of what others do to its key. A round is one step here,
// because `explorer.ts` shows that rounds form one register. Attempts are decided by the shipped `applyChange`.
import { COUNTERS } from "@coterie/caspaxos/internal";
import {
  applyChange,
  CHANGES_REMEMBERED,
  epochOf,
  type LinearizableChange,
  type LinearizableContent,
  type LinearizableState,
} from "../../src/linearizable/linearizable-state.ts";

export const WRITES = ["put", "delete", "create"] as const;

export interface FloorSetting {
  readonly write: (typeof WRITES)[number];
  /** How many things others do. */
  readonly events: number;
  /** Takes the place of `applyChange` for the attempts. */
  readonly apply?: typeof applyChange;
}

export interface FloorVerdict {
  readonly states: number;
  /** The events after which the write has struck twice, or after its caller was told the outcome. */
  readonly violation: readonly string[] | undefined;
}

interface World {
  readonly state: LinearizableState | undefined;
  /** That of the last round. */
  readonly counter: number;
  readonly droppedBefore: number;
  readonly floor: number;
  /** Whether each attempt that is still on its way is a retry. */
  readonly attempts: readonly boolean[];
  readonly events: number;
  readonly strikes: number;
  /** Whether an answer has told the caller the outcome of all attempts. */
  readonly isTold: boolean;
  readonly isBroken: boolean;
}

type Step = readonly [event: string, after: World];

const VALUE: LinearizableContent = {
  value: new Uint8Array(0),
  encoding: "bytes",
  writtenAtMs: 0,
  expiresAtMs: undefined,
};
/** Below the versions that the key gets, among them, and far above. */
const FLOORS = [0, 1, 2, 10, 1_000].map((above) => COUNTERS + above);
const PLAIN = { retry: false, sinceEpoch: 1, ifVersion: undefined, fence: undefined };

export function exploreFloors(setting: FloorSetting): FloorVerdict {
  const start = { state: undefined, counter: COUNTERS, droppedBefore: 0, events: setting.events };
  const call = { attempts: [false, true, true], strikes: 0, isTold: false, isBroken: false };
  const paths = FLOORS.map((floor): [World, string[]] => [
    { ...start, ...call, floor },
    [`the floor is ${floor - COUNTERS}`],
  ]);
  const seen = new Set<string>();
  // The loop also visits what it adds.
  for (const [world, path] of paths) {
    for (const [event, after] of [...attempts(world, setting), ...others(world)]) {
      if (after.isBroken) return { states: seen.size, violation: [...path, event] };
      const key = JSON.stringify(after);
      if (!seen.has(key)) paths.push([after, [...path, event]]);
      seen.add(key);
    }
  }
  return { states: seen.size, violation: undefined };
}

function* attempts(world: World, { write, apply = applyChange }: FloorSetting): Generator<Step> {
  const { state, floor, droppedBefore } = world;
  const content = write === "delete" ? undefined : VALUE;
  const ifVersion = write === "create" ? 0 : undefined;
  for (const retry of new Set(world.attempts)) {
    const change = {
      ...PLAIN,
      operationId: "ours",
      retry,
      sinceVersion: floor,
      ifVersion,
      content,
    };
    for (const counter of new Set([world.counter + 1, Math.max(world.counter, floor) + 1])) {
      const effect = apply(state, change, counter, { droppedBefore });
      const strikes = world.strikes + (effect.type === "changed" ? 1 : 0);
      const isSuccess = effect.type === "changed" || effect.type === "unchanged";
      // The refusal of the first attempt speaks only for that attempt.
      const isRefusal = effect.type === "versionMismatch" && retry;
      const strikesAgain = effect.type === "changed" && (world.isTold || strikes > 1);
      yield [
        `${retry ? "a retry" : "the first attempt"} in round ${counter % COUNTERS}: ${effect.type}`,
        {
          ...world,
          state: ("state" in effect && effect.state) || state,
          counter,
          attempts: world.attempts.toSpliced(world.attempts.indexOf(retry), 1),
          strikes,
          isTold: world.isTold || isSuccess || isRefusal,
          isBroken: strikesAgain || (isRefusal && strikes > 0),
        },
      ];
    }
  }
}

/** Others name no floor, so their versions are as low as they can be. */
function* others(world: World): Generator<Step> {
  if (world.events === 0 || world.attempts.length === 0) return;
  const next = { ...world, events: world.events - 1 };
  yield ["another puts", changed(next, VALUE)];
  yield ["another deletes", changed(next, undefined)];
  let often: World = next;
  for (let i = 0; i < CHANGES_REMEMBERED; i++) often = changed(often, VALUE);
  yield [`others put ${CHANGES_REMEMBERED} times`, often];
  if (world.state?.content !== undefined) return;
  const epoch = epochOf(world.counter) + 1;
  const later = { ...next, counter: epoch * COUNTERS };
  yield ["the ring gets a new epoch", later];
  yield ["the deleted key is dropped", { ...later, state: undefined, droppedBefore: epoch }];
}

function changed(world: World, content: LinearizableChange["content"]): World {
  const { state, droppedBefore } = world;
  const counter = world.counter + 1;
  const change = { ...PLAIN, operationId: `${counter}`, content };
  const effect = applyChange(state, change, counter, { droppedBefore });
  return { ...world, counter, state: ("state" in effect && effect.state) || state };
}
