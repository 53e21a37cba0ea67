import { COUNTERS, LINEARIZABLE_RULES } from "@coterie/caspaxos";
import type { Clock } from "@coterie/core";
import { dateOfId, encodeUtf8 } from "@coterie/core";
import type { ValueEncoding } from "@coterie/versions";
import {
  type Increment,
  type IncrementRefusal,
  type IncrementResult,
  resultOf,
} from "./increment.ts";
import type { Attempt, ListedCommit, NotedRefusal, Ticket } from "./transaction-marks.ts";

/** A value as a client wrote it. */
export interface LinearizableContent {
  readonly value: Uint8Array;
  readonly encoding: ValueEncoding;
  /** In milliseconds since the Unix epoch. */
  readonly writtenAtMs: number;
  readonly expiresAtMs: number | undefined;
}

/**
 * The whole state of a linearizable key, as a round proposes it. Every change makes a new one. Undefined in its place:
 * the key was never written, or its delete was collected.
 */
export interface LinearizableState {
  /** Undefined if the value was deleted. */
  readonly content: LinearizableContent | undefined;
  /** The version of the last change. Versions only grow, also if the key is deleted and written again. */
  readonly version: number;
  /** The highest fence that a write had. 0: none had one. */
  readonly fence: number;
  /** The last changes, oldest first. With them a repeated request is told what its first attempt did. */
  readonly changes: readonly ChangeRecord[];
  /** Every operation that this key has decided with a higher version than this is among `changes`. */
  readonly knownAbove: number;
  /** Undefined: `unlistedOf` tells it. */
  readonly unlisted?: Unlisted | undefined;
  /** A transaction holds the key. Until that is decided, the value and the version stay. */
  readonly intent?: Intent;
  /** Of the attempts whose first key this is, those up to this ticket are decided. */
  readonly closed?: Ticket;
  /** Those of them that have committed, for as long as their other keys may ask. Never empty. */
  readonly commits?: readonly ListedCommit[];
  /** Transactions that ask for the present version of this first key, and must not commit. Never empty. */
  readonly refusals?: readonly NotedRefusal[] | undefined;
}

/**
 * What a key knows of the operations that it does not list. All attempts of an operation have the same date in their
 * id. So a wrong clock can make a key unable to tell, but cannot make it tell what is false.
 */
export interface Unlisted {
  /** No operation that the key has applied in `fromEpoch` or later, and then forgotten, has a later date than this. */
  readonly latestMs: number;
  readonly fromEpoch: number;
  /** A write with a lower floor is *void*: it is never applied, unless it names an exact version. */
  readonly voidBelow: number;
}

/** What an attempt at a transaction does to a key if it commits. */
export interface Intent {
  readonly attempt: Attempt;
  /** Undefined: the key is only held. The first key gets its value from the commit step. */
  readonly write: Pick<LinearizableChange, "content" | "fence"> | undefined;
}

interface ChangeRecord {
  /** The operation id, whole: clients choose their ids, and many begin alike. */
  readonly operationId: string;
  readonly version: number;
  /** Of an increment. It is lost when the key is deleted. */
  readonly result?: IncrementResult;
}

/** A write, a delete or an increment of a client. */
export interface LinearizableChange {
  /** 32 hexadecimal digits. All attempts of a request have the same id. */
  readonly operationId: string;
  /** An earlier attempt was sent, and may be carried out at any time. */
  readonly retry: boolean;
  /** An epoch that the ring had reached before the first attempt. */
  readonly sinceEpoch: number;
  /**
   * The change is refused if the key has another version. 0: if it is present. Undefined: never. An absent key also has
   * the version of its delete (`lastVersion`).
   */
  readonly ifVersion: number | undefined;
  /**
   * For a change that asks for no exact version: its *floor*, the same in all attempts. The change gets a higher
   * version, and is applied only while the key knows that it has not been before. So it takes effect once at most.
   * The floor may be any number. One below the key's recent versions can cost a refusal.
   */
  readonly sinceVersion?: number | undefined;
  /** In place of `sinceVersion`: a floor by which the change can be made void, and that does nothing else. */
  readonly knownVersion?: number | undefined;
  /** The change makes all writes with a lower floor void. Its client has given up calls that have such floors. */
  readonly voidBelow?: number | undefined;
  /** The change is refused if a write with a higher fence was there before. */
  readonly fence: number | undefined;
  /** Undefined: the value is deleted. */
  readonly content: LinearizableContent | undefined;
  /** In place of `content`: the new value follows from the present one. */
  readonly increment?: Increment | undefined;
}

/** Why a key cannot be changed as asked. */
export type Obstacle =
  /** `voidBelow`: the change is void, and one with this floor would not be. */
  | { readonly type: "versionMismatch"; readonly version: number; readonly voidBelow?: number }
  | { readonly type: "fenced"; readonly fence: number }
  /** The key has an intent. The change can be repeated when that has gone. */
  | { readonly type: "blocked"; readonly blockedBy: Attempt };

interface Made {
  readonly version: number;
  /** The number that an increment has made. */
  readonly value?: number;
}

/** What a change does to a state. */
export type ChangeEffect =
  | ({ readonly type: "changed"; readonly state: LinearizableState } & Made)
  /**
   * An earlier attempt was carried out, or there was nothing to delete. `state` is there if only the fence of the key
   * is new. Nobody may write with a lower one from then on.
   */
  | ({ readonly type: "unchanged"; readonly state?: LinearizableState } & Made)
  /** `state` lists the refusal, so that no other attempt counts. */
  | (IncrementRefusal & { readonly state?: LinearizableState })
  | Obstacle
  /**
   * An earlier attempt may have been carried out. Without `cannotTell`, it may also still be. `state` makes it void.
   * The value was not changed now.
   */
  | { readonly type: "unknown"; readonly cannotTell?: true; readonly state?: LinearizableState };

/** A state has this many of the last changes. A repeated request is told only of these what became of it. */
export const CHANGES_REMEMBERED = 8;
/** Shares of the versions of an epoch. Clients choose these numbers, and must leave room for the versions above. */
const FLOOR_MAX = 3 / 4;
const VOID_MAX = 7 / 8;

/** The version that clients see. 0: the key is absent. */
export function visibleVersion(state: LinearizableState | undefined): number {
  return state?.content === undefined ? 0 : state.version;
}

/** The version that a write can ask for, also if the key is absent. No other change ever makes the same one. */
export function lastVersion(state: LinearizableState | undefined, epoch: number): number {
  return state?.version ?? LINEARIZABLE_RULES.firstCounter(epoch);
}

/** What a coordinator knows besides the last chosen state, when it applies a change. */
export interface Circumstances {
  /**
   * The coordinator has proposed the change before, on a state of this version, and does not know what came of it.
   * Undefined: it has not.
   */
  readonly basedOn?: number | undefined;
  /**
   * If the key has no state: all versions that it can have had are below those of this epoch. 0, the default: it had
   * none.
   */
  readonly droppedBefore?: number;
  /** A new version is at least this high. So the versions of all keys keep pace, as the times of a Lamport clock do. */
  readonly newestVersion?: number;
  /** A longer memory shows that the change was not applied above its floor: see `KeyHistories`. */
  readonly isUnlisted?: boolean;
  /** The time at which an increment counts, and from which its time to live runs. */
  readonly nowMs?: number;
}

/** Applies a change to the last chosen state. `counter` is that of the ballot with which the new state is proposed. */
export function applyChange(
  state: LinearizableState | undefined,
  change: LinearizableChange,
  counter: number,
  circumstances: Circumstances = {},
): ChangeEffect {
  const { basedOn, droppedBefore = 0, newestVersion = 0 } = circumstances;
  const { operationId, ifVersion, sinceVersion, knownVersion, fence, content, increment } = change;
  const before = state ?? emptyState(counter, droppedBefore);
  const earlier = versionMadeBy(before, operationId);
  if (earlier !== undefined)
    return increment ? repeated(before, earlier) : { type: "unchanged", version: earlier };
  if (sinceVersion === undefined && mayBeRepeated(before, change, basedOn)) {
    // An attempt that names a version can no longer find it, and no other attempt waits if this one is the first.
    if (ifVersion || !change.retry) return { type: "unknown", cannotTell: true };
    return knownVersion === undefined ? { type: "unknown" } : cannotTell(before, knownVersion);
  }
  const obstacle =
    sinceVersion === undefined
      ? obstacleTo(before, change, fence)
      : obstacleAbove(sinceVersion, before, change, counter, circumstances);
  // An increment cannot name a version, so it is told a floor that the key takes.
  if (increment && obstacle?.type === "versionMismatch")
    return { ...obstacle, voidBelow: Math.max(obstacle.voidBelow ?? 0, before.version) };
  if (obstacle !== undefined) return obstacle;
  const version = Math.max(nextVersion(before, counter), newestVersion, (sinceVersion ?? 0) + 1);
  if (increment) return incremented(before, change, increment, version, circumstances);
  if (content !== undefined || before.content !== undefined)
    return { type: "changed", version, state: withChange(before, change, version) };
  // The delete of an absent key is a change too. Otherwise its own late attempt could delete a later value, and an
  // earlier create of its client could still find the version that it has named.
  if (knownVersion !== undefined || (sinceVersion !== undefined && ifVersion === undefined))
    return { type: "unchanged", version, state: withChange(before, change, version) };
  const told = { type: "unchanged", version: before.version } as const;
  return fence && fence > before.fence ? { ...told, state: { ...before, fence } } : told;
}

/**
 * Applies an increment that nothing keeps from the key. The reason of a refusal can pass, and another attempt would
 * then count. So if there may be one, the key lists the refusal like a change. Other refusals write nothing.
 */
function incremented(
  before: LinearizableState,
  change: LinearizableChange,
  increment: Increment,
  version: number,
  { basedOn, nowMs = 0 }: Circumstances,
): ChangeEffect {
  const result = resultOf(increment, before.content);
  if (result.type !== "counted") {
    if (!change.retry && basedOn === undefined) return result;
    const noted = { operationId: change.operationId, content: before.content, fence: undefined };
    return { ...result, state: withChange(before, noted, version, result) };
  }
  const { ttlMs } = increment;
  const content: LinearizableContent = {
    value: encodeUtf8(`${result.value}`),
    encoding: "json",
    writtenAtMs: nowMs,
    expiresAtMs: before.content?.expiresAtMs ?? (ttlMs && Math.floor(nowMs) + ttlMs),
  };
  const state = withChange(before, { ...change, content }, version, result);
  return { type: "changed", version, value: result.value, state };
}

/** What the repeat of an increment is told, which the key lists with this version. */
function repeated({ changes }: LinearizableState, version: number): ChangeEffect {
  const result = changes.find((each) => each.version === version)?.result;
  if (result === undefined) return { type: "unknown", cannotTell: true };
  return result.type === "counted" ? { type: "unchanged", version, value: result.value } : result;
}

/**
 * Says what keeps a change with a floor from the key, which does not list it. The refusal of a retry must hold for all
 * attempts, for ever. So a key is created only if it has been absent since the floor. And it is found present only in a
 * round above the floor, because each later delete then gets a version above the floor.
 */
function obstacleAbove(
  floor: number,
  state: LinearizableState,
  { operationId, retry, ifVersion, fence }: LinearizableChange,
  counter: number,
  { basedOn = Number.POSITIVE_INFINITY, isUnlisted }: Circumstances,
): ChangeEffect | undefined {
  const refusal = { type: "versionMismatch", version: visibleVersion(state) } as const;
  if (!isUsableFloor(floor)) return refusal;
  const hasForgotten = !isUnlisted && mayHaveForgotten(state, operationId, floor);
  if (hasForgotten && (retry || basedOn < state.knownAbove)) return cannotTell(state, floor);
  const obstacle = obstacleTo(state, { ifVersion, knownVersion: floor }, fence);
  const isPresent = obstacle?.type === "versionMismatch" && obstacle.voidBelow === undefined;
  if (isPresent && retry && counter <= floor) return { type: "unknown" };
  if (obstacle !== undefined) return obstacle;
  const wasPresent = ifVersion === 0 && state.version > floor && !isFirstOfEpoch(state.version);
  return hasForgotten || wasPresent ? refusal : undefined;
}

export function isUsableFloor(floor: number): boolean {
  return floor % COUNTERS <= FLOOR_MAX * COUNTERS;
}

/** The last word on an operation. A coordinator with a longer memory could still apply it, so it is made void. */
function cannotTell(state: LinearizableState, floor: number): ChangeEffect {
  return { type: "unknown", cannotTell: true, state: withVoid(state, floor + 1) };
}

/** Whether the key may have applied this operation with a version above `lowest`, and no longer lists it. */
function mayHaveForgotten(state: LinearizableState, id: string, lowest: number): boolean {
  if (lowest >= state.knownAbove) return false;
  const { fromEpoch, latestMs } = unlistedOf(state);
  return epochOf(lowest) < fromEpoch || (dateOfId(id) ?? 0) <= latestMs;
}

/** If the key has noted nothing, this speaks only of the epochs in which it has forgotten nothing. */
function unlistedOf({ unlisted, knownAbove }: LinearizableState): Unlisted {
  return unlisted ?? { latestMs: 0, fromEpoch: Math.ceil(knownAbove / COUNTERS), voidBelow: 0 };
}

/** The state in which writes with a floor below this one are void. */
export function withVoid(state: LinearizableState, floor = 0): LinearizableState {
  if (floor <= (state.unlisted?.voidBelow ?? 0)) return state;
  const { latestMs, fromEpoch } = unlistedOf(state);
  const voidBelow = Math.min(floor, (epochOf(floor) + VOID_MAX) * COUNTERS);
  return { ...state, unlisted: { latestMs, fromEpoch, voidBelow } };
}

/** The version that an operation has made, if the key still remembers it. */
export function versionMadeBy(state: LinearizableState, id: string): number | undefined {
  const isIt = ({ operationId }: ChangeRecord): boolean => operationId === id;
  return (state.changes.find(isIt) ?? state.commits?.find(isIt))?.version;
}

/** Says what keeps a write with these conditions from the key. */
export function obstacleTo(
  state: LinearizableState,
  { ifVersion, knownVersion }: Pick<LinearizableChange, "ifVersion" | "knownVersion">,
  fence: number | undefined,
): Obstacle | undefined {
  if (state.intent !== undefined) return { type: "blocked", blockedBy: state.intent.attempt };
  if (fence !== undefined && fence < state.fence) return { type: "fenced", fence: state.fence };
  const present = visibleVersion(state);
  const hasVersion =
    ifVersion === undefined ||
    ifVersion === present ||
    (present === 0 && (ifVersion === state.version || isAbsenceSince(ifVersion, state)));
  if (!hasVersion) return { type: "versionMismatch", version: present };
  // A key that was dropped has forgotten which floors of earlier epochs were void.
  const sinceDrop = LINEARIZABLE_RULES.firstCounter(epochOf(state.knownAbove));
  const voidBelow = Math.max(state.unlisted?.voidBelow ?? 0, sinceDrop);
  const isVoid = !ifVersion && knownVersion !== undefined && knownVersion < voidBelow;
  return isVoid ? { type: "versionMismatch", version: present, voidBelow } : undefined;
}

export function nextVersion({ version }: LinearizableState, counter: number): number {
  return Math.max(version + 1, counter);
}

/** The state after a write or a delete that nothing keeps from it. */
export function withChange(
  before: LinearizableState,
  {
    operationId,
    content,
    fence = 0,
    voidBelow,
  }: Pick<LinearizableChange, "operationId" | "content" | "fence" | "voidBelow">,
  version: number,
  result?: IncrementResult,
): LinearizableState {
  const record = result ? { operationId, version, result } : { operationId, version };
  const changes = [...before.changes, record];
  // An earlier release leaves one change more in the list, in the place of `unlisted`.
  const dropped = changes.splice(0, changes.length - CHANGES_REMEMBERED);
  const state = {
    content,
    version,
    fence: Math.max(fence, before.fence),
    changes,
    knownAbove: dropped.at(-1)?.version ?? before.knownAbove,
    unlisted: dropped.length === 0 ? before.unlisted : withForgotten(before, dropped),
  };
  const marked = before.closed === undefined ? state : { ...withoutRefusals(before), ...state };
  return withVoid(marked, voidBelow);
}

function withForgotten(state: LinearizableState, dropped: readonly ChangeRecord[]): Unlisted {
  const { latestMs, fromEpoch, voidBelow } = unlistedOf(state);
  const dates = dropped.map(({ operationId }) => dateOfId(operationId) ?? 0);
  return { latestMs: Math.max(latestMs, ...dates), fromEpoch, voidBelow };
}

/** Deletes a value whose time is over, unless an intent keeps it. All replicas agree on this as on any change. */
export function unlessExpired(
  state: LinearizableState | undefined,
  counter: number,
  clock: Clock,
): LinearizableState | undefined {
  if (state?.content?.expiresAtMs === undefined || state.intent !== undefined) return state;
  return isExpired(state, clock.nowMs())
    ? { ...withNextVersion(state, counter), content: undefined }
    : state;
}

export function withNextVersion(state: LinearizableState, counter: number): LinearizableState {
  return { ...withoutRefusals(state), version: nextVersion(state, counter) };
}

/** For a new version. No write that names an earlier one can take effect any more, so its refusal need not be noted. */
export function withoutRefusals(state: LinearizableState): LinearizableState {
  return state.refusals === undefined ? state : { ...state, refusals: undefined };
}

export function isExpired(state: LinearizableState | undefined, nowMs: number): boolean {
  const expiresAtMs = state?.content?.expiresAtMs;
  return expiresAtMs !== undefined && expiresAtMs <= nowMs;
}

/** Tells of a time that has not passed on the clock of the cluster, whether the node cannot be sure of that. */
export interface ExpiryDoubt {
  mayHaveExpired(expiresAtMs: number): boolean;
  /** The latest time that may have passed, if that is notably later than `passedMs`. Otherwise 0. */
  unsureUntilMs(passedMs: number): number;
}

export const EXPIRY_UNSURE =
  "the node has heard the clocks of too few owners to tell whether a value has expired: start the other nodes, or try again when they can be reached";

/** Such a value must not be shown, and no condition may be decided by it. */
export function mayHaveExpired(
  state: LinearizableState | undefined,
  doubt: ExpiryDoubt | undefined,
): boolean {
  const expiresAtMs = state?.content?.expiresAtMs;
  return expiresAtMs !== undefined && doubt?.mayHaveExpired(expiresAtMs) === true;
}

/** A key without a state was never written, or its row was dropped. Its version is the first one of the epoch. */
export function emptyState(counter: number, droppedBefore: number): LinearizableState {
  const version = LINEARIZABLE_RULES.firstCounter(epochOf(counter));
  const knownAbove = LINEARIZABLE_RULES.firstCounter(droppedBefore);
  return { content: undefined, version, fence: 0, changes: [], knownAbove, unlisted: undefined };
}

/**
 * Whether a read in this epoch or an earlier one has told this version of a key without a state, and the key was absent
 * ever since. No change makes the first version of an epoch.
 */
function isAbsenceSince(ifVersion: number, { version, knownAbove }: LinearizableState): boolean {
  const areFirst = isFirstOfEpoch(version) && isFirstOfEpoch(ifVersion);
  return areFirst && ifVersion >= knownAbove && ifVersion <= version;
}

/** Whether this is the version of a key without a state. */
export function isFirstOfEpoch(version: number): boolean {
  return version === LINEARIZABLE_RULES.firstCounter(epochOf(version));
}

export function epochOf(counter: number): number {
  return LINEARIZABLE_RULES.epochOf({ counter, proposer: "" });
}

/**
 * Whether the change, which is not listed, could take effect twice if it were applied now.
 *
 * A coordinator that tries again has made the round of its first attempt void. So that attempt could only be one of the
 * changes that are no longer listed, and these have versions above `basedOn`.
 *
 * The first attempt of a client's retry may wait at another node, for as long as that node is paused. If the client
 * asked for one exact version, only one attempt finds it, because versions only grow. Such an attempt cannot have made
 * a version at or below the one that it asked for, nor one of an epoch before its request. Any other change is not
 * repeated.
 */
export function mayBeRepeated(
  state: LinearizableState,
  {
    operationId,
    retry,
    ifVersion = 0,
    sinceEpoch,
  }: Pick<LinearizableChange, "operationId" | "retry" | "ifVersion" | "sinceEpoch">,
  basedOn: number | undefined,
): boolean {
  if (retry) {
    const lowest = Math.max(ifVersion, LINEARIZABLE_RULES.firstCounter(sinceEpoch));
    return ifVersion === 0 || mayHaveForgotten(state, operationId, lowest);
  }
  return basedOn !== undefined && basedOn < state.knownAbove;
}
