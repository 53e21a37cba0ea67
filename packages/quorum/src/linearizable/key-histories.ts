import {
  type LinearizableChange,
  type LinearizableState,
  versionMadeBy,
} from "./linearizable-state.ts";

/** The operations that a key has decided above one version. */
type Memory = Pick<LinearizableState, "changes" | "knownAbove">;

interface History extends Memory {
  readonly epoch: number;
  /** The version of the key up to which `changes` is complete. */
  readonly version: number;
}

/** A history has this many changes at most. Even on a hot key, few requests are under way for longer. */
const CHANGES_MAX = 256;
/** Those that were changed last stay. So all of them together take about 10 MiB at most. */
const KEYS_MAX = 256;

/**
 * A longer memory for hot keys, and for those that this coordinator has just taken over. A state lists only its last
 * few operations. A hot key would have forgotten too much to apply a write with a floor, or to tell the writes that a
 * late coordinator has received whether their first attempts were carried out.
 *
 * A history consists only of states that were chosen, so it stays true whoever coordinates next. It lives in memory.
 * Without it, a repeat is in doubt, and never wrong.
 */
export class KeyHistories {
  readonly #histories = new Map<string, History>();

  /** To be called when `after` was chosen in place of `before`. `mayBegin`: requests may need a history of the key. */
  note(
    key: string,
    epoch: number,
    before: LinearizableState | undefined,
    after: LinearizableState,
    mayBegin: boolean,
  ): void {
    // Most keys forget nothing, and need no history.
    if (before === undefined || !(this.#histories.has(key) || (mayBegin && after.knownAbove > 0)))
      return;
    const all = joined(this.widen(key, epoch, before), after);
    const knownAbove = all.changes.at(-CHANGES_MAX - 1)?.version ?? all.knownAbove;
    const changes = all.changes.slice(-CHANGES_MAX);
    this.#histories.delete(key);
    this.#histories.set(key, { changes, knownAbove, epoch, version: after.version });
    if (this.#histories.size > KEYS_MAX)
      this.#histories.delete(this.#histories.keys().next().value!);
  }

  /** Whether the key has applied no such change above its floor, although the state alone cannot tell. */
  lacks(
    key: string,
    epoch: number,
    state: LinearizableState,
    { operationId, sinceVersion = Number.POSITIVE_INFINITY }: LinearizableChange,
  ): boolean {
    if (sinceVersion >= state.knownAbove) return false;
    const widened = this.widen(key, epoch, state);
    return sinceVersion >= widened.knownAbove && versionMadeBy(widened, operationId) === undefined;
  }

  /** The state with all operations that are known of its key. It answers repeats, and must never be proposed. */
  widen(key: string, epoch: number, state: LinearizableState): LinearizableState {
    const history = this.#histories.get(key);
    return history?.epoch === epoch ? joined(history, state) : state;
  }
}

/** `later` with the operations of `earlier`, unless some between the two are in neither. */
function joined(
  earlier: Memory & { readonly version: number },
  later: LinearizableState,
): LinearizableState {
  if (earlier.version < later.knownAbove || earlier.knownAbove >= later.knownAbove) return later;
  const forgotten = earlier.changes.filter(({ version }) => version <= later.knownAbove);
  return { ...later, changes: [...forgotten, ...later.changes], knownAbove: earlier.knownAbove };
}
