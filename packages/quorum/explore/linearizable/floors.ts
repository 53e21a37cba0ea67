// Every order of the attempts of one write with a floor, and of what others do to its key. A round is one step here,
// because `explorer.ts` shows that rounds form one register. Attempts are decided by the shipped `applyChange`, at a
// coordinator that knows only the state, or at one that remembers the key's whole history.
import { COUNTERS } from "@coterie/caspaxos";
import {
  applyChange,
  CHANGES_REMEMBERED,
  type ChangeEffect,
  epochOf,
  type LinearizableChange,
  type LinearizableContent,
  type LinearizableState,
} from "../../src/linearizable/linearizable-state.ts";

/** The last one has only a `knownVersion`. */
export const WRITES = ["put", "delete", "create", "last resort"] as const;

export interface FloorSetting {
  readonly write: (typeof WRITES)[number];
  /** How many things others do. */
  readonly events: number;
  /** Whether the id of the write has a date. It is then later than those of all others. */
  readonly isDated?: boolean;
  /** Takes the place of `applyChange` for the writes of the store. */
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
  /** Whether the caller was promised that no attempt is applied any more, because the write is void. */
  readonly isVoid: boolean;
  /** Whether the key has ever listed the write. */
  readonly wasListed: boolean;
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
const DATED = "0000000000000100000000ffc07e21e6";
const PLAIN = { retry: false, sinceEpoch: 1, ifVersion: undefined, fence: undefined };

export function exploreFloors(setting: FloorSetting): FloorVerdict {
  const start = { state: undefined, counter: COUNTERS, droppedBefore: 0, events: setting.events };
  const nothing = { strikes: 0, isTold: false, isVoid: false, wasListed: false, isBroken: false };
  const call = { attempts: [false, true, true], ...nothing };
  const paths = FLOORS.map((floor): [World, string[]] => [
    { ...start, ...call, floor },
    [`the floor is ${floor - COUNTERS}`],
  ]);
  const seen = new Set<string>();
  // The loop also visits what it adds.
  for (const [world, path] of paths) {
    for (const [event, after] of [...attempts(world, setting), ...others(world, setting)]) {
      if (after.isBroken) return { states: seen.size, violation: [...path, event] };
      const key = JSON.stringify(after);
      if (!seen.has(key)) paths.push([after, [...path, event]]);
      seen.add(key);
    }
  }
  return { states: seen.size, violation: undefined };
}

function* attempts(world: World, setting: FloorSetting): Generator<Step> {
  const { write, isDated, apply = applyChange } = setting;
  const { state, floor, droppedBefore } = world;
  for (const retry of new Set(world.attempts)) {
    const change = {
      ...PLAIN,
      operationId: isDated ? DATED : "ours",
      retry,
      ...(write === "last resort" ? { knownVersion: floor } : { sinceVersion: floor }),
      ifVersion: write === "create" ? 0 : undefined,
      content: write === "delete" ? undefined : VALUE,
    };
    // A history begins with a state of the present epoch.
    const mayHaveHistory = !world.wasListed && epochOf(floor) === epochOf(world.counter);
    for (const counter of new Set([world.counter + 1, Math.max(world.counter, floor) + 1])) {
      for (const isUnlisted of new Set([false, mayHaveHistory])) {
        const effect = apply(state, change, counter, { droppedBefore, isUnlisted });
        const who = `${retry ? "a retry" : "the first attempt"}${isUnlisted ? " with a history" : ""}`;
        const event = `${who} in round ${counter % COUNTERS}: ${effect.type}`;
        yield [event, answered({ ...world, counter }, retry, effect)];
      }
    }
  }
}

function answered(world: World, retry: boolean, effect: ChangeEffect): World {
  const strikes = world.strikes + (effect.type === "changed" ? 1 : 0);
  const isSuccess = effect.type === "changed" || effect.type === "unchanged";
  // The refusal of the first attempt speaks only for that attempt.
  const isRefusal = effect.type === "versionMismatch" && retry;
  const isVoid = "cannotTell" in effect || (isRefusal && effect.voidBelow !== undefined);
  const strikesAgain = effect.type === "changed" && (world.isTold || world.isVoid || strikes > 1);
  return {
    ...world,
    state: ("state" in effect && effect.state) || world.state,
    attempts: world.attempts.toSpliced(world.attempts.indexOf(retry), 1),
    strikes,
    isTold: world.isTold || isSuccess || (isRefusal && !isVoid),
    isVoid: world.isVoid || isVoid,
    wasListed: world.wasListed || isSuccess,
    isBroken: strikesAgain || (isRefusal && strikes > 0),
  };
}

/** Others name no floor, so their versions are as low as they can be. */
function* others(world: World, { apply = applyChange }: FloorSetting): Generator<Step> {
  if (world.events === 0 || world.attempts.length === 0) return;
  const next = { ...world, events: world.events - 1 };
  yield ["another puts", changed(next, { content: VALUE })];
  yield ["another deletes", changed(next, { content: undefined })];
  let often: World = next;
  for (let i = 0; i < CHANGES_REMEMBERED; i++) often = changed(often, { content: VALUE });
  yield [`others put ${CHANGES_REMEMBERED} times`, often];
  const older = { ...often, state: { ...often.state!, unlisted: undefined }, isVoid: false };
  yield [`others put ${CHANGES_REMEMBERED} times, through a node of 0.8.0`, older];
  if (!world.isVoid && !world.isTold) {
    const later = { content: undefined, knownVersion: world.floor + 1, voidBelow: world.floor + 1 };
    yield ["its store gives up, and deletes", { ...changed(next, later, apply), isVoid: true }];
  }
  if (world.state?.content !== undefined) return;
  const epoch = epochOf(world.counter) + 1;
  const later = { ...next, counter: epoch * COUNTERS };
  yield ["the ring gets a new epoch", later];
  yield ["the deleted key is dropped", { ...later, state: undefined, droppedBefore: epoch }];
}

function changed(
  world: World,
  fields: Pick<LinearizableChange, "content" | "knownVersion" | "voidBelow">,
  apply = applyChange,
): World {
  const { state, droppedBefore } = world;
  const counter = world.counter + 1;
  const change = { ...PLAIN, operationId: `${counter}`, ...fields };
  const effect = apply(state, change, counter, { droppedBefore });
  return { ...world, counter, state: ("state" in effect && effect.state) || state };
}
