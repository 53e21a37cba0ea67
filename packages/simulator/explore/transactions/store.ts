// The keys of a search as linearizable registers, which change by the shipped functions. That they are linearizable is
// the subject of `packages/quorum/explore`.
import { decodeUtf8, encodeUtf8, type RowKey, toHex } from "@coterie/core";
import type { LinearizableChange, LinearizableKey, LinearizableState } from "@coterie/quorum";
import { applyChange, applyStep, encodeState, type KeyStep } from "@coterie/quorum/internal";
import { LINEARIZABLE_RULES } from "@coterie/shard-engine";
import { KEYS, type Key } from "./setting.ts";

export type Question =
  | KeyStep
  | { readonly type: "read" }
  | {
      readonly type: "change";
      readonly change: LinearizableChange;
      readonly isBurst: boolean;
      /** Its coordinator has proposed it on a state of this version, and has not heard that it was chosen. */
      readonly basedOn?: number;
    };

export interface Answer {
  readonly outcome: { readonly type: string; readonly [field: string]: unknown };
  /** Equal outcomes have equal names. */
  readonly name: string;
}

export interface Store {
  readonly epoch: number;
  readonly states: Readonly<Record<Key, LinearizableState | undefined>>;
}

export const FIRST_VERSION = LINEARIZABLE_RULES.firstCounter(1) + 1;

const FIRST_STATE: LinearizableState = {
  content: contentOf("0"),
  version: FIRST_VERSION,
  fence: 0,
  changes: [],
  knownAbove: 0,
};

export const FIRST_STORE: Store = {
  epoch: 1,
  states: { a: FIRST_STATE, b: FIRST_STATE, c: FIRST_STATE },
};

export function contentOf(value: string): LinearizableState["content"] {
  return { value: encodeUtf8(value), encoding: "utf8", writtenAtMs: 0, expiresAtMs: undefined };
}

/** An absent key has the value "-". */
export function valueIn(state: LinearizableState | undefined): string {
  return state?.content === undefined ? "-" : decodeUtf8(state.content.value);
}

export function placeOf(key: Key): LinearizableKey {
  return { rowKey: encodeUtf8(key) as RowKey, n: 3 };
}

export function keyAt({ rowKey }: LinearizableKey): Key {
  return decodeUtf8(rowKey) as Key;
}

/** Carries out a question at one moment. */
export function ask(store: Store, key: Key, question: Question): { answer: Answer; after: Store } {
  const { epoch, states } = store;
  const before = states[key];
  if (question.type === "read") {
    const outcome = { type: "ok", state: before, receipt: { epoch } };
    return { answer: { outcome, name: `${epoch}/${nameOfState(before)}` }, after: store };
  }
  const counter = LINEARIZABLE_RULES.firstCounter(epoch) + 1;
  const known = { droppedBefore: epoch };
  const { state = before, ...outcome }: { type: string; state?: LinearizableState } =
    question.type === "change"
      ? applyChange(
          question.isBurst ? afterBurst(before, question.change, counter) : before,
          question.change,
          counter,
          { ...known, basedOn: question.basedOn },
        )
      : applyStep(before, question, counter, known);
  // As the coordinator of a key does.
  if (question.type === "change" && "cannotTell" in outcome)
    Object.assign(outcome, { didNothing: question.basedOn === undefined });
  const after = { epoch, states: { ...states, [key]: state } };
  return { answer: { outcome, name: JSON.stringify(outcome) }, after };
}

/** Repeats a change under other ids, until the key remembers nothing that came before. An intent blocks them all. */
function afterBurst(
  first: LinearizableState | undefined,
  change: LinearizableChange,
  counter: number,
) {
  let state = first;
  for (let i = 16; (state?.knownAbove ?? 0) <= (first?.version ?? 0); i++) {
    const operationId = i.toString(16) + change.operationId.slice(2);
    const effect = applyChange(state, { ...change, operationId }, counter);
    if (effect.type !== "changed") break;
    state = effect.state;
  }
  return state;
}

/** The store in a new epoch, without the row of this key. Undefined if upkeep would keep the row. */
export function withoutRow({ epoch, states }: Store, key: Key): Store | undefined {
  const state = states[key];
  if (state === undefined || state.content || state.intent || state.commits) return undefined;
  return { epoch: epoch + 1, states: { ...states, [key]: undefined } };
}

export function nameOfStore({ epoch, states }: Store): string {
  return `${epoch} ${KEYS.map((key) => nameOfState(states[key]))}`;
}

const numbers = new Map<string, number>();
const names = new WeakMap<LinearizableState, number>();

/** A short name. States have the same one if they are stored alike. */
function nameOfState(state: LinearizableState | undefined): number {
  if (state === undefined) return 0;
  if (!names.has(state)) {
    const stored = toHex(encodeState(state));
    if (!numbers.has(stored)) numbers.set(stored, numbers.size + 1);
    names.set(state, numbers.get(stored)!);
  }
  return names.get(state)!;
}
