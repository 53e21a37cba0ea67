// Walks through every order of events in one collection round of the shipped `CollectionRound`, for one key at two
// primaries and a fallback. A client deletes the key. Late copies, hints, reads, repairs and a restored disk may bring
// the old value back, and must not.
import { Model } from "./model.ts";
import { DELETE_ONLY, type Events, type Rule, type Shortcut, type State } from "./state.ts";

/**
 * What may happen besides the delete. With all events at once, there would be too many states. Each group has events
 * that can do harm together.
 */
const GROUPS: readonly Partial<Events>[] = [
  { write: 1, repair: 1 },
  { restore: 1, repair: 1 },
  { restore: 1, write: 1 },
  { read: 1 },
  { hint: 1 },
];

export interface Verdict {
  readonly states: number;
  /** The number of states in which the round has deleted the row. */
  readonly collected: number;
  /** What went wrong first, as a clause. Undefined if nothing did. */
  readonly violation: string | undefined;
}

/** Explores each group of events. `without` is a rule that is taken away, and `shortcut` one that is added. */
export function explore(without?: Rule, shortcut?: Shortcut, groups = GROUPS): Verdict {
  const found = { states: 0, collected: 0 };
  const model = new Model(without, shortcut);
  for (const events of groups) {
    const first = { ...model.start, mayHappen: { ...DELETE_ONLY, ...events } };
    const violation = search(model, first, found);
    if (violation !== undefined) return { ...found, violation };
  }
  return { ...found, violation: undefined };
}

function search(
  model: Model,
  first: State,
  found: { states: number; collected: number },
): string | undefined {
  const seen = new Set<string>();
  const stack: State[] = [first];
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    const key = JSON.stringify(state);
    if (seen.has(key)) continue;
    seen.add(key);
    found.states++;
    const violation = model.violation(state);
    if (violation !== undefined) return violation;
    if (model.outcome(state) === "collected") found.collected++;
    for (const next of model.next(state)) stack.push(canonical(next));
  }
  return undefined;
}

/** States that differ only by the order of copies, or of answers within a step, behave alike. They become one. */
function canonical(state: State): State {
  const copies = [...new Map(state.copies.map((copy) => [JSON.stringify(copy), copy])).entries()];
  copies.sort(([a], [b]) => (a < b ? -1 : 1));
  const answers = state.answers && [...state.answers];
  answers?.sort((a, b) => a[2] - b[2] || (a[0] < b[0] ? -1 : 1));
  return { ...state, copies: copies.map(([, copy]) => copy), answers };
}
