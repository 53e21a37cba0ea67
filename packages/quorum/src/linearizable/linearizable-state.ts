import { LINEARIZABLE_RULES } from "@coterie/caspaxos/internal";
import type { ValueEncoding } from "@coterie/versions";
import type { Attempt, ListedCommit, Ticket } from "./transaction-marks.ts";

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
  /** A transaction holds the key. Until that is decided, the value and the version stay. */
  readonly intent?: Intent;
  /** Of the attempts whose first key this is, those up to this ticket are decided. */
  readonly closed?: Ticket;
  /** Those of them that have committed, for as long as their other keys may ask. Never empty. */
  readonly commits?: readonly ListedCommit[];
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
}

/** A write or a delete of a client. */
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
   * version, and is applied only while the key lists all operations above the floor. So it takes effect once at most.
   * The floor may be any number. One below the key's recent versions costs a refusal.
   */
  readonly sinceVersion?: number | undefined;
  /** The change is refused if a write with a higher fence was there before. */
  readonly fence: number | undefined;
  /** Undefined: the value is deleted. */
  readonly content: LinearizableContent | undefined;
}

/** Why a key cannot be changed as asked. */
export type Obstacle =
  | { readonly type: "versionMismatch"; readonly version: number }
  | { readonly type: "fenced"; readonly fence: number }
  /** The key has an intent. The change can be repeated when that has gone. */
  | { readonly type: "blocked"; readonly blockedBy: Attempt };

/** What a change does to a state. */
export type ChangeEffect =
  | { readonly type: "changed"; readonly version: number; readonly state: LinearizableState }
  /**
   * An earlier attempt was carried out, or there was nothing to delete. `state` is there if only the fence of the key
   * is new. Nobody may write with a lower one from then on.
   */
  | { readonly type: "unchanged"; readonly version: number; readonly state?: LinearizableState }
  | Obstacle
  /** An earlier attempt may have been carried out, or may still be. Nothing was changed now. */
  | { readonly type: "unknown"; readonly cannotTell?: true };

/** A state has this many of the last changes. A repeated request is told only of these what became of it. */
export const CHANGES_REMEMBERED = 8;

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
}

/** Applies a change to the last chosen state. `counter` is that of the ballot with which the new state is proposed. */
export function applyChange(
  state: LinearizableState | undefined,
  change: LinearizableChange,
  counter: number,
  circumstances: Circumstances = {},
): ChangeEffect {
  const { basedOn, droppedBefore = 0, newestVersion = 0 } = circumstances;
  const { operationId, ifVersion, sinceVersion, fence, content } = change;
  const before = state ?? emptyState(counter, droppedBefore);
  const earlier = versionMadeBy(before, operationId);
  if (earlier !== undefined) return { type: "unchanged", version: earlier };
  if (sinceVersion === undefined && mayBeRepeated(before, change, basedOn))
    return isForgotten(before, change)
      ? { type: "unknown", cannotTell: true }
      : { type: "unknown" };
  const obstacle =
    sinceVersion === undefined
      ? obstacleTo(before, ifVersion, fence)
      : obstacleAbove(sinceVersion, before, change, counter, circumstances);
  if (obstacle !== undefined) return obstacle;
  const version = Math.max(nextVersion(before, counter), newestVersion, (sinceVersion ?? 0) + 1);
  if (content !== undefined || before.content !== undefined)
    return { type: "changed", version, state: withChange(before, change, version) };
  // Another attempt of this delete must find it listed, or it would delete a later value.
  if (sinceVersion !== undefined && ifVersion === undefined)
    return { type: "unchanged", version, state: withChange(before, change, version) };
  const told = { type: "unchanged", version: before.version } as const;
  return fence && fence > before.fence ? { ...told, state: { ...before, fence } } : told;
}

/**
 * Says what keeps a change with a floor from the key, which does not list it. The refusal of a retry must hold for all
 * attempts, for ever. So a key is created only if it has been absent since the floor. And it is found present only in a
 * round above the floor, because each later delete then gets a version above the floor.
 */
function obstacleAbove(
  floor: number,
  state: LinearizableState,
  { retry, ifVersion, fence }: LinearizableChange,
  counter: number,
  { basedOn = Number.POSITIVE_INFINITY, isUnlisted }: Circumstances,
): ChangeEffect | undefined {
  const hasForgotten = floor < state.knownAbove && !isUnlisted;
  if (hasForgotten && (retry || basedOn < state.knownAbove))
    return { type: "unknown", cannotTell: true };
  const obstacle = obstacleTo(state, ifVersion, fence);
  if (obstacle?.type === "versionMismatch" && retry && counter <= floor) return { type: "unknown" };
  if (obstacle !== undefined) return obstacle;
  const wasPresent = ifVersion === 0 && state.version > floor && !isFirstOfEpoch(state.version);
  return hasForgotten || wasPresent
    ? { type: "versionMismatch", version: visibleVersion(state) }
    : undefined;
}

/** The version that an operation has made, if the key still remembers it. */
export function versionMadeBy(state: LinearizableState, id: string): number | undefined {
  const isIt = ({ operationId }: ChangeRecord): boolean => operationId === id;
  return (state.changes.find(isIt) ?? state.commits?.find(isIt))?.version;
}

/** Says what keeps a write with these conditions from the key. */
export function obstacleTo(
  state: LinearizableState,
  ifVersion: number | undefined,
  fence: number | undefined,
): Obstacle | undefined {
  if (state.intent !== undefined) return { type: "blocked", blockedBy: state.intent.attempt };
  if (fence !== undefined && fence < state.fence) return { type: "fenced", fence: state.fence };
  const present = visibleVersion(state);
  const hasVersion =
    ifVersion === undefined ||
    ifVersion === present ||
    (present === 0 && (ifVersion === state.version || isAbsenceSince(ifVersion, state)));
  return hasVersion ? undefined : { type: "versionMismatch", version: present };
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
  }: Pick<LinearizableChange, "operationId" | "content" | "fence">,
  version: number,
): LinearizableState {
  const changes = [...before.changes, { operationId, version }];
  const dropped = changes.length > CHANGES_REMEMBERED ? changes.shift() : undefined;
  const knownAbove = dropped?.version ?? before.knownAbove;
  const state = { content, version, fence: Math.max(fence, before.fence), changes, knownAbove };
  return before.closed === undefined ? state : { ...before, ...state };
}

/** Deletes a value whose time is over. All replicas agree on this as on any other change. */
export function expire(state: LinearizableState, counter: number): LinearizableState {
  return { ...state, content: undefined, version: nextVersion(state, counter) };
}

export function isExpired(state: LinearizableState | undefined, nowMs: number): boolean {
  const expiresAtMs = state?.content?.expiresAtMs;
  return expiresAtMs !== undefined && expiresAtMs <= nowMs;
}

/** A key without a state was never written, or its row was dropped. Its version is the first one of the epoch. */
export function emptyState(counter: number, droppedBefore: number): LinearizableState {
  const version = LINEARIZABLE_RULES.firstCounter(epochOf(counter));
  const knownAbove = LINEARIZABLE_RULES.firstCounter(droppedBefore);
  return { content: undefined, version, fence: 0, changes: [], knownAbove };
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
  { knownAbove }: LinearizableState,
  {
    retry,
    ifVersion = 0,
    sinceEpoch,
  }: Pick<LinearizableChange, "retry" | "ifVersion" | "sinceEpoch">,
  basedOn: number | undefined,
): boolean {
  if (retry) {
    const lowest = Math.max(ifVersion, LINEARIZABLE_RULES.firstCounter(sinceEpoch));
    return ifVersion === 0 || lowest < knownAbove;
  }
  return basedOn !== undefined && basedOn < knownAbove;
}

/**
 * Whether no retry will ever learn what became of a change that may be repeated. An attempt that asks for a version
 * which the key has forgotten can no longer be carried out. An attempt without a version can, if it waits at a paused
 * node, and then a retry finds it listed. No such attempt waits if this one is the first.
 */
function isForgotten(state: LinearizableState, change: LinearizableChange): boolean {
  if (!change.ifVersion) return !change.retry;
  return mayBeRepeated(state, { ...change, retry: true }, undefined);
}
