import { fromHex, toHex } from "@coterie/core";
import {
  CONSUMERS_GROUP,
  type ConsumerPosition,
  type ConsumerTask,
  POSITION_SUFFIX,
  type SavedKey,
  taskOf,
  withTask,
} from "@coterie/wire";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import type { CallLimits } from "../time/call-time.ts";
import { KeyInGroup, showKey } from "../values/key.ts";

/** The bucket of the locks, as far as the positions of consumers need it. */
export interface Positions {
  get(name: string, options: CallLimits): Promise<{ value?: ConsumerPosition; version: number }>;
  put(name: string, position: ConsumerPosition, options: LinearizablePutOptions): Promise<unknown>;
  group(name: string): {
    put(name: string, value: Partial<ConsumerPosition>, options: CallLimits): Promise<unknown>;
  };
}

interface PositionKeeperParts {
  readonly positions: Positions;
  readonly sender: RequestSender;
  /** The name of the consumer's lock, and the token of this tenure. */
  readonly lock: string;
  readonly fence: number;
  readonly prefix: Uint8Array;
  readonly timeoutMs: number | undefined;
  /** Somebody else has written the position, so this tenure must end. */
  readonly onReplaced: (error: CoterieError) => void;
}

/** The most keys that are handled a second time after a crash. */
export const KEYS_PER_SAVE = 100;
/** This many calls of each tenure are saved before they begin, so that even the shortest tenure leaves a trace. */
const FIRST_CALLS = 4;
const SAVE_MS = 1_000;
/** After this many times `SAVE_MS` without a save, the keeper looks whether an operator has changed the position. */
const IDLE_TICKS = 3;

/**
 * Decides when the position of a consumer is saved, for one tenure. A save before each call of the handler would count
 * each crash, but make every key cost a linearizable write. So a healthy consumer saves once a second, after each page,
 * and when it stops. After a crash, it saves before each call, until it has passed all keys that can have caused the
 * crash.
 */
export class PositionKeeper {
  readonly #parts: PositionKeeperParts;
  readonly #key: string;
  readonly #closed = new AbortController();
  /** A function, because most positions are never saved. Undefined while there is nothing to save. */
  #position: (() => ConsumerPosition) | undefined;
  #task: ConsumerTask | undefined;
  /** What an earlier tenure has left unfinished. Other keys may come before it. */
  #inherited: ConsumerTask | undefined;
  /** The first save replaces only the version that was read, because an operator may have come between. */
  #ifVersion: number | undefined;
  #carefulCalls = FIRST_CALLS;
  #isSaved = true;
  #isListed = false;
  #saving: Promise<unknown> = Promise.resolve();

  constructor(parts: PositionKeeperParts) {
    this.#parts = parts;
    this.#key = parts.lock + POSITION_SUFFIX;
  }

  /** Takes the saved position over, if there is one. */
  async open(signal: AbortSignal): Promise<ConsumerPosition | undefined> {
    const { positions, timeoutMs } = this.#parts;
    const [{ value: saved, version }] = await Promise.all([
      positions.get(this.#key, { signal, timeoutMs }),
      this.#enterInList(signal),
    ]);
    this.#ifVersion = version;
    void this.#keep();
    if (!saved) return undefined;
    this.#checkPrefix(saved);
    const task = taskOf(saved);
    const hasCrashed = saved.token !== undefined;
    if (hasCrashed) this.#carefulCalls += KEYS_PER_SAVE;
    const error = "its process has ended or lost the lock during the call";
    this.#inherited = task && hasCrashed ? { error, ...task } : task;
    // A key refuses an earlier holder only after this one has written it.
    return this.saveAt(saved);
  }

  /** All before this position is handled. */
  moveTo(position: () => ConsumerPosition): void {
    this.#position = position;
    this.note(undefined);
  }

  async saveAt(position: ConsumerPosition): Promise<ConsumerPosition> {
    this.moveTo(() => position);
    await this.save();
    return position;
  }

  /** Begins the task of a key, or continues that of an earlier tenure. */
  beginTask(key: SavedKey | undefined, nowMs: number): ConsumerTask {
    const inherited = this.#inherited;
    if (inherited === undefined || `${inherited.key}` !== `${key}`)
      return this.note({ key, sinceMs: nowMs, attempts: 0 });
    this.#inherited = undefined;
    return this.note(inherited);
  }

  /** Ends the task of a key that an operator has given up, and returns the timestamp of the state to leave out. */
  takeSkip(key: Uint8Array | KeyInGroup): string | undefined {
    const task = this.#inherited;
    if (task?.skip === undefined || `${task.key}` !== `${savedKeyOf(key)}`) return undefined;
    this.dropInherited();
    return task.skip;
  }

  /** The key of the earlier tenure has not come again, because it was deleted or lacks the prefix. */
  dropInherited(): void {
    this.#isSaved &&= this.#inherited === undefined;
    this.#inherited = undefined;
  }

  note<Task extends ConsumerTask | undefined>(task: Task): Task {
    this.#task = task;
    this.#isSaved = false;
    return task;
  }

  /** Counts a call of the handler that is about to begin. */
  async countCall(before: ConsumerTask, signal: AbortSignal): Promise<ConsumerTask> {
    const task = this.note({ ...before, attempts: before.attempts + 1 });
    try {
      if (this.#carefulCalls-- > 0 || task.attempts > 1) await this.save();
      this.#parts.sender.throwIfEnded(signal);
      return task;
    } catch (error) {
      this.note(before);
      throw error;
    }
  }

  /** Saves follow one another. They take no signal, so a consumer that is stopped still saves what it has done. */
  save(): Promise<void> {
    const saving = this.#saving.then(() => this.#write());
    this.#saving = saving.catch(() => {});
    return saving;
  }

  /** Never fails: without its last save, the next tenure only handles some keys again. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.save().catch(() => {});
  }

  async #write(): Promise<void> {
    const { positions, fence, prefix, timeoutMs } = this.#parts;
    if (this.#position === undefined) return;
    const position = {
      ...withTask(this.#position(), this.#task ?? this.#inherited),
      prefix: toHex(prefix) || undefined,
      token: this.#closed.signal.aborted ? undefined : fence,
    };
    this.#isSaved = true;
    try {
      await positions.put(this.#key, position, { fence, timeoutMs, ifVersion: this.#ifVersion });
      this.#ifVersion = undefined;
    } catch (error) {
      this.#isSaved = false;
      if (error instanceof CoterieError && ["FENCED", "VERSION_MISMATCH"].includes(error.code))
        this.#noteReplaced();
      throw error;
    }
  }

  /** Runs beside the handler, so that operators also see the key of a call that never returns. */
  async #keep(): Promise<void> {
    const { sender } = this.#parts;
    const { signal } = this.#closed;
    for (let tick = 1; ; tick++) {
      await sender.pause(SAVE_MS, signal);
      if (signal.aborted || sender.closed.aborted) return;
      // The next tick repeats what fails here.
      if (!this.#isSaved) await this.save().catch(() => {});
      else if (tick % IDLE_TICKS === 0) await this.#lookAtPosition(signal).catch(() => {});
      if (!this.#isListed && tick % IDLE_TICKS === 0) await this.#enterInList(signal);
    }
  }

  async #lookAtPosition(signal: AbortSignal): Promise<void> {
    const { positions, fence, timeoutMs } = this.#parts;
    if (this.#ifVersion !== undefined) return;
    const { value } = await positions.get(this.#key, { signal, timeoutMs });
    // Whoever has replaced the position has also raised its fence, so the save tells.
    if (value?.token !== fence) await this.save();
  }

  #noteReplaced(): void {
    const message = "an operator or another process has changed its position";
    this.#parts.onReplaced(new CoterieError("FENCED", message));
  }

  /** Only operators need the list, so a consumer also runs where it cannot be written. */
  async #enterInList(signal: AbortSignal): Promise<void> {
    const { positions, lock, timeoutMs } = this.#parts;
    const entering = positions.group(CONSUMERS_GROUP).put(lock, {}, { signal, timeoutMs });
    this.#isListed = await entering.then(Boolean, () => false);
  }

  #checkPrefix({ prefix: saved = "" }: ConsumerPosition): void {
    const { lock, prefix } = this.#parts;
    if (toHex(prefix).startsWith(saved)) return;
    throw new CoterieError(
      "INVALID",
      `${lock} has passed over all keys without the prefix ${showKey(fromHex(saved) ?? saved)}, so it would miss some of those that it asks for now. Give it another name, or stop it and run "coterie consumer reset"`,
    );
  }
}

export function savedKeyOf(key: Uint8Array | KeyInGroup): SavedKey {
  return key instanceof KeyInGroup ? [toHex(key.key), toHex(key.group)] : [toHex(key)];
}

export function keyOfSaved([key, group]: SavedKey): Uint8Array | KeyInGroup {
  return group === undefined ? fromHex(key)! : new KeyInGroup(fromHex(group)!, fromHex(key)!);
}
