import { fromHex, toHex } from "@coterie/core";
import {
  CONSUMERS_GROUP,
  type ConsumerTask,
  PLACE_SUFFIX,
  type Place,
  type SavedKey,
  taskOf,
  withTask,
} from "@coterie/wire";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import type { CallLimits } from "../time/call-time.ts";
import { KeyInGroup, showKey } from "../values/key.ts";

/** The bucket of the locks, as far as the places of consumers need it. */
export interface Places {
  get(name: string, options: CallLimits): Promise<{ value?: Place; version: number }>;
  put(name: string, place: Place, options: LinearizablePutOptions): Promise<unknown>;
  group(name: string): {
    put(name: string, value: Partial<Place>, options: CallLimits): Promise<unknown>;
  };
}

interface PlaceKeeperParts {
  readonly places: Places;
  readonly sender: RequestSender;
  /** The name of the consumer's lock, and the token of this turn. */
  readonly lock: string;
  readonly fence: number;
  readonly prefix: Uint8Array;
  readonly timeoutMs: number | undefined;
  /** Somebody else has written the place, so this turn must end. */
  readonly onReplaced: (error: CoterieError) => void;
}

/** The most keys that are handled a second time after a crash. */
export const KEYS_PER_SAVE = 100;
/** This many calls of each turn are saved before they begin, so that even the shortest turn leaves a trace. */
const FIRST_CALLS = 4;
const SAVE_MS = 1_000;
/** After this many times `SAVE_MS` without a save, the keeper looks whether an operator has changed the place. */
const IDLE_TICKS = 3;

/**
 * Decides when the place of a consumer is saved, for one turn. A save before each call of the handler would count each
 * crash, but make every key cost a linearizable write. So a healthy consumer saves once a second, after each page, and
 * when it stops. After a crash, it saves before each call, until it has passed all keys that can have caused the crash.
 */
export class PlaceKeeper {
  readonly #parts: PlaceKeeperParts;
  readonly #key: string;
  readonly #closed = new AbortController();
  /** A function, because most places are never saved. Undefined while there is nothing to save. */
  #place: (() => Place) | undefined;
  #task: ConsumerTask | undefined;
  /** What an earlier turn has left unfinished. Other keys may come before it. */
  #inherited: ConsumerTask | undefined;
  /** The first save replaces only the version that was read, because an operator may have come between. */
  #ifVersion: number | undefined;
  #carefulCalls = FIRST_CALLS;
  #isSaved = true;
  #isListed = false;
  #saving: Promise<unknown> = Promise.resolve();

  constructor(parts: PlaceKeeperParts) {
    this.#parts = parts;
    this.#key = parts.lock + PLACE_SUFFIX;
  }

  /** Takes the saved place over, if there is one. */
  async open(signal: AbortSignal): Promise<Place | undefined> {
    const { places, timeoutMs } = this.#parts;
    const [{ value: saved, version }] = await Promise.all([
      places.get(this.#key, { signal, timeoutMs }),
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

  /** All before this place is handled. */
  moveTo(place: () => Place): void {
    this.#place = place;
    this.note(undefined);
  }

  async saveAt(place: Place): Promise<Place> {
    this.moveTo(() => place);
    await this.save();
    return place;
  }

  /** Begins the task of a key, or continues that of an earlier turn. */
  beginTask(key: SavedKey | undefined, nowMs: number): ConsumerTask {
    const inherited = this.#inherited;
    if (inherited === undefined || `${inherited.key}` !== `${key}`)
      return this.note({ key, sinceMs: nowMs, attempts: 0 });
    this.#inherited = undefined;
    return this.note(inherited);
  }

  /** Ends the task of a key that an operator has given up, and returns the stamp of the state to leave out. */
  takeSkip(key: Uint8Array | KeyInGroup): string | undefined {
    const task = this.#inherited;
    if (task?.skip === undefined || `${task.key}` !== `${savedKeyOf(key)}`) return undefined;
    this.dropInherited();
    return task.skip;
  }

  /** The key of the earlier turn has not come again, because it was deleted or lacks the prefix. */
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

  /** Never fails: without its last save, the next turn only handles some keys again. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.save().catch(() => {});
  }

  async #write(): Promise<void> {
    const { places, fence, prefix, timeoutMs } = this.#parts;
    if (this.#place === undefined) return;
    const place = {
      ...withTask(this.#place(), this.#task ?? this.#inherited),
      prefix: toHex(prefix) || undefined,
      token: this.#closed.signal.aborted ? undefined : fence,
    };
    this.#isSaved = true;
    try {
      await places.put(this.#key, place, { fence, timeoutMs, ifVersion: this.#ifVersion });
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
      else if (tick % IDLE_TICKS === 0) await this.#lookAtPlace(signal).catch(() => {});
      if (!this.#isListed && tick % IDLE_TICKS === 0) await this.#enterInList(signal);
    }
  }

  async #lookAtPlace(signal: AbortSignal): Promise<void> {
    const { places, fence, timeoutMs } = this.#parts;
    if (this.#ifVersion !== undefined) return;
    const { value } = await places.get(this.#key, { signal, timeoutMs });
    // Whoever has replaced the place has also raised its fence, so the save tells.
    if (value?.token !== fence) await this.save();
  }

  #noteReplaced(): void {
    const message = "an operator or another process has changed its position";
    this.#parts.onReplaced(new CoterieError("FENCED", message));
  }

  /** Only operators need the list, so a consumer also runs where it cannot be written. */
  async #enterInList(signal: AbortSignal): Promise<void> {
    const { places, lock, timeoutMs } = this.#parts;
    const entering = places.group(CONSUMERS_GROUP).put(lock, {}, { signal, timeoutMs });
    this.#isListed = await entering.then(Boolean, () => false);
  }

  #checkPrefix({ prefix: saved = "" }: Place): void {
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
