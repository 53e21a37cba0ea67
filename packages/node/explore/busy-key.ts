// Walks through every order of events in a round that takes something from a key while the key is written. Two
// primaries and a fallback take part. The round either folds the dot of a replaced version, or drops the note of a
// removed counter. The fallback is also the node that counts.
import { type Era, FIRST_ERA, hasMissedRound, predatesClosedRound } from "@coterie/versions";
import {
  CollectionRound,
  type RoundAnswer,
  type RoundMessage,
} from "../src/upkeep/collection/collection-round.ts";
import { merge, NOTHING, type Owner, type Primary, type Row } from "./state.ts";

export const FOLD_RULES = ["a primary votes for a fold only if it has seen the dots"] as const;
export const NOTE_RULES = [
  "primaries vote again after the close",
  "a series goes on in a new era only if a primary has its tally",
  "a primary that has missed the sweep tells no tally",
  "a repeated tally has the era of its first attempt",
  "a node whose commit has failed since the sweep refuses the close",
] as const;
type Rule = (typeof FOLD_RULES)[number] | (typeof NOTE_RULES)[number];

// The dots: the old value or tally, what has replaced it, and the next write. In a counter these are the first tally of
// a series, the note of its removal, and the second tally, whose total includes the first.
const OLD = 1;
const NOTE = 2;
const NEXT = 4;
const BEFORE: Row = { seen: OLD, present: OLD };
const REPLACED: Row = { seen: OLD | NOTE, present: NOTE };

interface Node {
  /** At the fallback, its hint. */
  readonly row: Row;
  readonly era: Era;
  readonly start: number;
  readonly mayClose: boolean;
}

interface State extends Record<Owner, Node> {
  readonly copies: readonly { readonly to: Primary; readonly row: Row; readonly era: Era }[];
  readonly answers: readonly (readonly [Owner, RoundAnswer])[];
  /** The era of the next write. Null until the counting node has made it. */
  readonly write: Era | null;
  /** How often each may still happen. */
  readonly left: Events;
}

type Events = Record<"attempts" | "restores" | "failures" | "repairs", number>;

/** With all events at once, there would be too many states. */
const GROUPS: readonly Events[] = [
  { attempts: 2, restores: 0, failures: 0, repairs: 0 },
  { attempts: 1, restores: 1, failures: 0, repairs: 1 },
  { attempts: 1, restores: 0, failures: 1, repairs: 0 },
];
const PRIMARIES = ["a", "b"] as const;

class BusyKey {
  readonly #takes: "dot" | "note";
  readonly #without: Rule | undefined;

  constructor(takes: "dot" | "note", without: Rule | undefined) {
    this.#takes = takes;
    this.#without = without;
  }

  /** Before a fold, `b` has missed all writes, and the fallback has the old value as a hint. */
  start(left: Events): State {
    const node = (row: Row): Node => ({ row, era: FIRST_ERA, start: 1, mayClose: false });
    const [b, c] = this.#takes === "dot" ? [NOTHING, BEFORE] : [REPLACED, NOTHING];
    return {
      a: node(REPLACED),
      b: node(b),
      c: node(c),
      copies: [],
      answers: [],
      write: null,
      left,
    };
  }

  isTaken({ a, b }: State): boolean {
    if (this.#takes === "dot") return (a.row.seen & OLD) === 0;
    return [a, b].some(({ row }) => (row.seen & ~row.present & NOTE) !== 0);
  }

  violation(state: State): string | undefined {
    if (this.#takes === "dot")
      return state.a.row.present & OLD ? "the old value is back" : undefined;
    const counts = [state.a, state.b].some(({ row, era }) => era.swept > 0 && row.present & NEXT);
    return counts && this.isTaken(state) ? "the removed count is back" : undefined;
  }

  next(state: State): State[] {
    const { b, c, left, copies } = state;
    const next = [...this.#write(state), ...this.#collect(state)];
    for (const [at, { to, row, era }] of copies.entries())
      next.push({ ...state, [to]: merged(state[to], row, era), copies: copies.toSpliced(at, 1) });
    if (c.row !== NOTHING) {
      // A hint may be meant for one primary only.
      for (const to of PRIMARIES)
        next.push({ ...state, [to]: merged(state[to], c.row, c.era), c: { ...c, row: NOTHING } });
    }
    if (left.restores > 0) {
      const old: Node = { row: BEFORE, era: FIRST_ERA, start: b.start + 1, mayClose: false };
      next.push({ ...state, b: old, left: { ...left, restores: 0 } });
    }
    if (left.repairs > 0) {
      const copy = { to: "a", row: b.row, era: b.era } as const;
      next.push({ ...state, copies: [...copies, copy], left: { ...left, repairs: 0 } });
    }
    return next;
  }

  #has(rule: Rule): boolean {
    return this.#without !== rule;
  }

  #write(state: State): State[] {
    const { write, left, c } = state;
    if (write === null) return this.#mayGoOn(state) ? [{ ...state, write: c.era }] : [];
    if (left.attempts === 0) return [];
    const era = this.#has("a repeated tally has the era of its first attempt") ? write : c.era;
    const after = { ...left, attempts: left.attempts - 1 };
    return (["a", "b", "c"] as const).flatMap((at) => {
      if (predatesClosedRound(era, state[at].era)) return [];
      const node = merged(state[at], NOTHING, era);
      const row = merge(node.row, { seen: NEXT, present: NEXT });
      const to = at === "a" ? "b" : "a";
      const copies = [...state.copies, { to, row, era: node.era } as const];
      const isOldHint = at === "c" && era.swept < node.era.swept;
      const stored = { ...node, row, mayClose: node.mayClose && !isOldHint };
      const written = [{ ...state, [at]: stored, copies, left: after }];
      if (left.failures === 0) return written;
      const refuses = this.#has("a node whose commit has failed since the sweep refuses the close");
      const failed = { ...node, mayClose: node.mayClose && !refuses };
      return [...written, { ...state, [at]: failed, copies, left: { ...after, failures: 0 } }];
    });
  }

  /** Whether the counting node, which remembers the first tally, writes the second one now. */
  #mayGoOn(state: State): boolean {
    const { swept } = state.c.era;
    if (this.#takes === "dot" || swept === 0) return true;
    if (!this.#has("a series goes on in a new era only if a primary has its tally")) return true;
    const mayTell = ({ era }: Node): boolean =>
      era.swept >= swept || !this.#has("a primary that has missed the sweep tells no tally");
    return [state.a, state.b].some((node) => mayTell(node) && node.row.present & OLD);
  }

  #collect(state: State): State[] {
    const round = new CollectionRound<Row>({
      primaries: PRIMARIES,
      owners: ["a", "b", "c"],
      rows: [REPLACED],
      sweptBefore: 0,
      needsSecondVote: () =>
        this.#takes === "note" && this.#has("primaries vote again after the close"),
    });
    let messages = round.begin();
    for (const [from, answer] of state.answers)
      messages = messages.filter(({ to }) => to !== from).concat(round.receive(from, answer));
    return messages.flatMap((message) => {
      const to = message.to as Owner;
      const [node, answer] = this.#answer(state[to], message);
      // The round would only end.
      if (answer === undefined) return [];
      const answers = [...state.answers, [to, answer] as const];
      // The order of the answers within a step makes no difference.
      const from = answers.findLastIndex(([, { type }]) => type !== answer.type) + 1;
      answers.push(...answers.splice(from).sort(([x], [y]) => (x < y ? -1 : 1)));
      return [{ ...state, [to]: node, answers }];
    });
  }

  #answer(node: Node, message: RoundMessage<Row>): [Node, RoundAnswer?] {
    const { row, era, start, mayClose } = node;
    switch (message.type) {
      case "vote":
        return [node, { type: "vote", holds: [this.#agrees(row)], era, actor: `${start}` }];
      case "sweep": {
        const { to, actorAtVote, roundNumber: swept } = message;
        if (to === "c" ? row !== NOTHING : actorAtVote !== `${start}`) return [node];
        return [{ ...node, era: { ...era, swept }, mayClose: true }, { type: "sweep" }];
      }
      case "close":
        if (!mayClose) return [node];
        return [{ ...node, era: { ...era, lastClosed: era.swept } }, { type: "close" }];
      case "delete": {
        const { seen, present } = row;
        const folded =
          this.#takes === "dot"
            ? { seen: seen & ~OLD, present }
            : { seen, present: present & ~NOTE };
        const after = era.lastClosed > 0 && this.#agrees(row) ? { ...node, row: folded } : node;
        return [after, { type: "delete", deleted: 0, folded: 1 }];
      }
    }
  }

  #agrees({ seen, present }: Row): boolean {
    if (this.#takes === "note") return (seen & NOTE) !== 0 && (present & (OLD | NEXT)) === 0;
    const needsDot = this.#has("a primary votes for a fold only if it has seen the dots");
    return (present & OLD) === 0 && ((seen & OLD) !== 0 || !needsDot);
  }
}

/** The node after it has merged a row of an era, or refused it. */
function merged(node: Node, row: Row, era: Era): Node {
  if (predatesClosedRound(era, node.era)) return node;
  const lastClosed = Math.max(era.lastClosed, node.era.lastClosed);
  const held = hasMissedRound(node.era, lastClosed) ? NOTHING : node.row;
  const swept = Math.max(node.era.swept, lastClosed);
  return { ...node, row: row === NOTHING ? held : merge(held, row), era: { swept, lastClosed } };
}

/** `taken` counts the states in which the round has done its work. `without` is a rule that is taken away. */
export function exploreBusyKey(
  takes: "dot" | "note",
  without?: Rule,
): { readonly taken: number; readonly violation: string | undefined } {
  const model = new BusyKey(takes, without);
  const seen = new Set<string>();
  const stack = GROUPS.map((events) => model.start(events));
  let taken = 0;
  for (let state = stack.pop(); state !== undefined; state = stack.pop()) {
    const key = JSON.stringify(state);
    if (seen.has(key)) continue;
    seen.add(key);
    const violation = model.violation(state);
    if (violation !== undefined) return { taken, violation };
    if (model.isTaken(state)) taken++;
    stack.push(...model.next(state));
  }
  return { taken, violation: undefined };
}
