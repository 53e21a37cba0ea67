import { LINEARIZABLE_RULES, STATE_FORM } from "@coterie/caspaxos/internal";
import { ByteReader, ByteWriter, CodecError, fromHex, toHex } from "@coterie/core";
import type { ValueEncoding } from "@coterie/versions";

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
  /** Every change with a higher version than this is among `changes`. */
  readonly knownAbove: number;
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
  /** The change is refused if a write with a higher fence was there before. */
  readonly fence: number | undefined;
  /** Undefined: the value is deleted. */
  readonly content: LinearizableContent | undefined;
}

/** What a change does to a state. */
export type ChangeEffect =
  | { readonly type: "changed"; readonly version: number; readonly state: LinearizableState }
  /**
   * An earlier attempt was carried out, or there was nothing to delete. `state` is there if only the fence of the key
   * is new. Nobody may write with a lower one from then on.
   */
  | { readonly type: "unchanged"; readonly version: number; readonly state?: LinearizableState }
  | { readonly type: "versionMismatch"; readonly version: number }
  | { readonly type: "fenced"; readonly fence: number }
  /** An earlier attempt may have been carried out, or may still be. Nothing was changed now. */
  | { readonly type: "unknown" };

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
interface Circumstances {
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
}

/** Applies a change to the last chosen state. `counter` is that of the ballot with which the new state is proposed. */
export function applyChange(
  state: LinearizableState | undefined,
  change: LinearizableChange,
  counter: number,
  { basedOn, droppedBefore = 0 }: Circumstances = {},
): ChangeEffect {
  const { operationId, ifVersion, fence = 0, content } = change;
  const earlier = state?.changes.find((each) => each.operationId === operationId);
  if (earlier !== undefined) return { type: "unchanged", version: earlier.version };
  const before = state ?? emptyState(counter, droppedBefore);
  if (mayBeRepeated(before, change, basedOn)) return { type: "unknown" };
  if (fence < before.fence && change.fence !== undefined) {
    return { type: "fenced", fence: before.fence };
  }
  const isAbsent = before.content === undefined;
  const present = visibleVersion(state);
  const hasVersion =
    ifVersion === undefined ||
    ifVersion === present ||
    (isAbsent && ifVersion === before.version) ||
    (state === undefined && isAbsenceSince(ifVersion, before));
  if (!hasVersion) return { type: "versionMismatch", version: present };
  if (content === undefined && isAbsent) {
    const told = { type: "unchanged", version: before.version } as const;
    return fence > before.fence ? { ...told, state: { ...before, fence } } : told;
  }
  const version = Math.max(before.version + 1, counter);
  const changes = [...before.changes, { operationId, version }];
  const dropped = changes.length > CHANGES_REMEMBERED ? changes.shift() : undefined;
  return {
    type: "changed",
    version,
    state: {
      content,
      version,
      fence: Math.max(fence, before.fence),
      changes,
      knownAbove: dropped?.version ?? before.knownAbove,
    },
  };
}

/** Deletes a value whose time is over. All replicas agree on this as on any other change. */
export function expire(state: LinearizableState, counter: number): LinearizableState {
  return { ...state, content: undefined, version: Math.max(state.version + 1, counter) };
}

export function isExpired(state: LinearizableState | undefined, nowMs: number): boolean {
  const expiresAtMs = state?.content?.expiresAtMs;
  return expiresAtMs !== undefined && expiresAtMs <= nowMs;
}

/** A key without a state was never written, or its row was dropped. Its version is the first one of the epoch. */
function emptyState(counter: number, droppedBefore: number): LinearizableState {
  const version = LINEARIZABLE_RULES.firstCounter(epochOf(counter));
  const knownAbove = LINEARIZABLE_RULES.firstCounter(droppedBefore);
  return { content: undefined, version, fence: 0, changes: [], knownAbove };
}

/**
 * Whether a read in this epoch or an earlier one has told this version of a key without a state, and the key was absent
 * ever since. No change makes the first version of an epoch.
 */
function isAbsenceSince(ifVersion: number, { version, knownAbove }: LinearizableState): boolean {
  const isFirst = ifVersion === LINEARIZABLE_RULES.firstCounter(epochOf(ifVersion));
  return isFirst && ifVersion >= knownAbove && ifVersion <= version;
}

function epochOf(counter: number): number {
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
function mayBeRepeated(
  { knownAbove }: LinearizableState,
  { retry, ifVersion = 0, sinceEpoch }: LinearizableChange,
  basedOn: number | undefined,
): boolean {
  if (retry) {
    const lowest = Math.max(ifVersion, LINEARIZABLE_RULES.firstCounter(sinceEpoch));
    return ifVersion === 0 || lowest < knownAbove;
  }
  return basedOn !== undefined && basedOn < knownAbove;
}

const { FORMAT, DELETED, EXPIRES, ID_BYTES } = STATE_FORM;
const ENCODINGS = ["bytes", "utf8", "json"] as const;
/** In place of an id that is none. Such an id is refused long before. */
const NOT_HEX = new Uint8Array(ID_BYTES);

export function encodeState(state: LinearizableState): Uint8Array {
  const { content, version, fence, changes, knownAbove } = state;
  const writer = new ByteWriter(192 + (content?.value.length ?? 0)).uint8(FORMAT);
  writer.varint(knownAbove).varint(fence).uint8(changes.length);
  let before = knownAbove;
  for (const change of changes) {
    writer.raw(fromHex(change.operationId) ?? NOT_HEX).varint(change.version - before);
    before = change.version;
  }
  writer.varint(version - before);
  if (content === undefined) return writer.uint8(DELETED).finish();
  const { expiresAtMs } = content;
  writer.uint8(ENCODINGS.indexOf(content.encoding) + (expiresAtMs === undefined ? 0 : EXPIRES));
  writer.varint(Math.max(0, Math.floor(content.writtenAtMs)));
  if (expiresAtMs !== undefined) writer.varint(expiresAtMs);
  return writer.raw(content.value).finish();
}

/** Undefined if this version cannot read the state. */
export function readableState(bytes: Uint8Array): LinearizableState | undefined {
  try {
    return decodeState(bytes);
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

export { summaryOf } from "@coterie/caspaxos/internal";

/** Throws `CodecError` if the bytes are no state. The value is a view of them. */
export function decodeState(bytes: Uint8Array): LinearizableState {
  const reader = new ByteReader(bytes);
  const format = reader.uint8();
  if (format !== FORMAT) throw new CodecError(`format ${format} of a linearizable key`);
  const knownAbove = reader.varint();
  const fence = reader.varint();
  const changes: ChangeRecord[] = [];
  let version = knownAbove;
  for (let left = reader.uint8(); left > 0; left--) {
    const operationId = toHex(reader.raw(ID_BYTES));
    version += reader.varint();
    changes.push({ operationId, version });
  }
  version += reader.varint();
  const flags = reader.uint8();
  const encoding = ENCODINGS[flags & 3];
  if (encoding === undefined || flags > EXPIRES + 2) {
    if (flags !== DELETED) throw new CodecError("a linearizable key with unknown flags");
    reader.end();
    return { content: undefined, version, fence, changes, knownAbove };
  }
  const writtenAtMs = reader.varint();
  const expiresAtMs = (flags & EXPIRES) === 0 ? undefined : reader.varint();
  const value = reader.raw(reader.remaining);
  return {
    content: { value, encoding, writtenAtMs, expiresAtMs },
    version,
    fence,
    changes,
    knownAbove,
  };
}
