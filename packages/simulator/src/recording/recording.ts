import type { NodeId } from "@coterie/core";
import type { Violation } from "../checkers/violation.ts";
import type { CallOutcome } from "../history/history.ts";
import type { LoggedEvent } from "../world/event-log.ts";
import type { MessageWork } from "./messages.ts";

/** The format that `RECORDING_FORMAT` names. A reader refuses others. */
export const RECORDING_FORMAT = "coterie run 1";

/**
 * Everything that a run did, as plain data for tools that show it. Times are virtual milliseconds since the start.
 * Values are ids of operations, because each write of the simulator writes its own id.
 */
export interface Recording {
  readonly format: typeof RECORDING_FORMAT;
  readonly seed: number;
  readonly violations: readonly RecordedViolation[];
  readonly endMs: number;
  /** Machines by their place. A place keeps its number when another node takes it over. */
  readonly places: readonly RecordedPlace[];
  readonly messages: readonly RecordedMessage[];
  readonly calls: readonly RecordedCall[];
  /** Directions of the network between two places that carried nothing. */
  readonly cuts: readonly RecordedCut[];
  readonly rings: readonly RecordedRing[];
  readonly log: readonly Omit<LoggedEvent, "aside">[];
}

export interface RecordedViolation extends Violation {
  /** When it was noticed. Undefined: at the end, by a checker. */
  readonly atMs: number | undefined;
}

interface RecordedPlace {
  /** In the order of time. Each holds until the next one. */
  readonly states: readonly RecordedState[];
  /** What the disk has of a key, in the order of time. No versions: nothing any more. */
  readonly rows: readonly RecordedRows[];
}

export interface RecordedState {
  readonly atMs: number;
  readonly node: NodeId;
  readonly state: "up" | "asleep" | "off";
  /** The epoch of the ring that the node serves under. */
  readonly epoch: number | undefined;
  /** How far the clock is ahead. */
  readonly clockMs: number;
  /** The mean time that the disk needs for a commit. */
  readonly commitMs: number;
}

export interface RecordedRows {
  readonly atMs: number;
  readonly key: string;
  readonly versions: readonly RecordedVersion[];
}

export interface RecordedVersion {
  readonly operation: string;
  readonly isDeleted: boolean;
  /** The nodes that it is kept for. Empty: it is the node's own copy. */
  readonly hintFor: readonly NodeId[];
}

/** A place by its number, or a client by its name. */
export type RecordedEnd = number | string;

export interface RecordedMessage {
  readonly from: RecordedEnd;
  readonly to: RecordedEnd;
  readonly kind: string;
  readonly work: MessageWork;
  readonly isReply: boolean;
  readonly isRefusal: boolean;
  readonly key: string;
  readonly hintFor: readonly NodeId[];
  readonly operations: readonly string[];
  readonly sentMs: number;
  /** When it would have arrived if nothing had held it back. */
  readonly dueMs: number;
  /** When it arrived or was lost. Undefined: it was still under way at the end. */
  readonly endedMs: number | undefined;
  readonly isLost: boolean;
}

export interface RecordedCall {
  readonly client: string;
  readonly kind: "put" | "get" | "delete";
  readonly key: string;
  readonly startMs: number;
  /** Undefined if it never ended. */
  readonly endMs: number | undefined;
  readonly outcome: CallOutcome | "pending";
  /** What was written, or what was read. */
  readonly operations: readonly string[];
}

interface RecordedCut {
  readonly from: number;
  readonly to: number;
  readonly fromMs: number;
  /** Undefined: it lasted until the end. */
  readonly toMs: number | undefined;
}

/** The nodes that were to keep each key. */
export interface RecordedRing {
  readonly atMs: number;
  readonly epoch: number;
  readonly phase: string;
  readonly primaries: Readonly<Record<string, readonly NodeId[]>>;
}
