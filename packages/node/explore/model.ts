import { commonEra, FIRST_ERA, hasMissedRound, predatesClosedRound } from "@coterie/versions";
import {
  CollectionRound,
  type RoundAnswer,
  type RoundMessage,
} from "../src/upkeep/collection/collection-round.ts";
import {
  type Copy,
  DELETED,
  type Events,
  isDeleted,
  merge,
  NEW_VALUE,
  NOTHING,
  OLD_VALUE,
  type Owner,
  type Primary,
  type Replica,
  type Row,
  type Rule,
  type Shortcut,
  START,
  type State,
  subsumes,
  WRITTEN,
} from "./state.ts";

const PRIMARIES: readonly Primary[] = ["a", "b"];
const STEPS = ["vote", "sweep", "close", "delete"] as const;

/** The id of the only round. */
const ROUND = 1;

/** The steps that any node or client may take next, and what must never happen. */
export class Model {
  readonly #without: Rule | undefined;
  readonly #shortcut: Shortcut | undefined;
  /** Whether `b` has acknowledged the write to the other key, too. */
  readonly #hasSecondDisk: boolean;

  constructor(without: Rule | undefined, shortcut?: Shortcut) {
    this.#without = without;
    this.#shortcut = shortcut;
    this.#hasSecondDisk =
      shortcut === "each write is on a second disk, and the primaries are equal before the vote";
  }

  get start(): State {
    return { ...START, b: { ...START.b, hasOther: this.#hasSecondDisk } };
  }

  /** Says what is wrong with a state. Undefined if nothing is. */
  violation(state: State): string | undefined {
    if (state.fault !== null) return state.fault;
    for (const node of PRIMARIES) {
      const { row, era } = state[node];
      const isBack = (row.present & OLD_VALUE) !== 0 && era.lastClosed > 0;
      if (isBack) return `the old value is back at ${node}`;
    }
    // Node `a` has led the write, and never loses its disk.
    const hasNewValue = (state.a.row.present & NEW_VALUE) !== 0;
    if (state.isWritten && !hasNewValue) return "the new write is lost";
    const hasOther =
      state.c.hint !== null || state.a.hasOther || state.copies.some((copy) => copy.hasOther);
    return hasOther ? undefined : "the write to the other key is lost";
  }

  /** The outcome of the collection round. */
  outcome(state: State): string {
    return state.answers === null ? "none" : this.#round(state).round.outcome.type;
  }

  /** All states that may come next. */
  next(state: State): State[] {
    return [
      ...this.#deliverCopies(state),
      ...this.#deliverHint(state),
      ...this.#keepLateHint(state),
      ...this.#deleteAndWrite(state),
      ...this.#restore(state),
      ...this.#read(state),
      ...this.#repair(state),
      ...this.#collect(state),
    ];
  }

  #has(rule: Rule): boolean {
    return this.#without !== rule;
  }

  /** The replica after it has merged versions of an era, or refused them. */
  #merged(replica: Replica, { row, hasOther, era }: Omit<Copy, "to">): Replica {
    if (this.#has("versions of old eras are refused") && predatesClosedRound(era, replica.era)) {
      return replica;
    }
    const lastClosed = Math.max(era.lastClosed, replica.era.lastClosed);
    const swept = Math.max(replica.era.swept, lastClosed);
    const discards =
      hasMissedRound(replica.era, era.lastClosed) &&
      this.#has("a node that missed a round discards its rows");
    const held = discards ? { row: NOTHING, hasOther: false } : replica;
    return {
      ...replica,
      era: { swept, lastClosed },
      row: merge(held.row, row),
      hasOther: held.hasOther || hasOther,
    };
  }

  /** A copy arrives. If it is refused as too old, its sender may send its row again. */
  #deliverCopies(state: State): State[] {
    return state.copies.flatMap((copy, at) => {
      const copies = state.copies.toSpliced(at, 1);
      const arrived = { ...state, [copy.to]: this.#merged(state[copy.to], copy), copies };
      const renewed = this.#renewed(state, copy);
      if (renewed === undefined) return [arrived];
      return [arrived, { ...state, copies: [...copies, renewed] }];
    });
  }

  /** The copy that `a` sends in place of one that `b` refuses as too old. Undefined if it sends none. */
  #renewed({ a, b }: State, copy: Copy): Copy | undefined {
    const { to, row, hasOther, era } = copy;
    const isRefused = to === "b" && !hasOther && predatesClosedRound(era, b.era);
    if (!isRefused || a.era.swept <= era.swept) return undefined;
    if (!this.#has("a refused copy is renewed from the sender's row")) {
      return { ...copy, era: a.era };
    }
    return subsumes(a.row, row) ? { ...copy, row: a.row, era: a.era } : undefined;
  }

  /** The fallback sends its hint to both primaries, under its own era. It drops the hint when both have it. */
  #deliverHint(state: State): State[] {
    const { hint } = state.c;
    if (hint === null) return [];
    const adoptsEra =
      this.#shortcut === "the fallback delivers its hints when it returns" &&
      hasMissedRound(state.c.era, Math.max(state.a.era.lastClosed, state.b.era.lastClosed));
    const era = adoptsEra ? { swept: ROUND, lastClosed: ROUND } : state.c.era;
    const hasHint = (node: Primary): boolean =>
      state[node].hasOther && subsumes(state[node].row, hint.row);
    // If a primary has collected since, the hint comes from an old copy of the disk.
    const isOld = PRIMARIES.some((node) => predatesClosedRound(era, state[node].era));
    if (PRIMARIES.every(hasHint) || isOld) return [{ ...state, c: { ...state.c, hint: null } }];
    return PRIMARIES.flatMap((to) => {
      const copy = { ...hint, to, era };
      const isSent = state.copies.some((each) => JSON.stringify(each) === JSON.stringify(copy));
      const { row, hasOther } = state[to];
      const isLacking = (hint.hasOther && !hasOther) || !subsumes(row, hint.row);
      return isLacking && !isSent ? [{ ...state, copies: [...state.copies, copy] }] : [];
    });
  }

  /** The old value reaches the fallback as a hint. It was read before any sweep. */
  #keepLateHint(state: State): State[] {
    const { mayHappen, c } = state;
    if (mayHappen.hint === 0) return [];
    const after = { ...state, mayHappen: { ...mayHappen, hint: 0 } };
    if (predatesClosedRound(FIRST_ERA, c.era)) return [after];
    const held = c.hint ?? { to: "b", row: WRITTEN, hasOther: false, era: FIRST_ERA };
    const hint = { ...held, row: merge(held.row, WRITTEN) };
    const takesBack = this.#has("an older hint takes back the answer to the sweep");
    return [{ ...after, c: { ...c, hint, round: takesBack ? 0 : c.round } }];
  }

  /**
   * A client that has read the old value deletes it. Afterwards, a client that has read nothing may write. Node `a`
   * leads both, and `b` gets its copy later.
   */
  #deleteAndWrite(state: State): State[] {
    const { a, mayHappen } = state;
    const led = (row: Row, after: Events): State => {
      const copy: Copy = { to: "b", row, hasOther: false, era: a.era };
      return { ...state, a: { ...a, row }, copies: [...state.copies, copy], mayHappen: after };
    };
    if (mayHappen.delete > 0) return [led(merge(a.row, DELETED), { ...mayHappen, delete: 0 })];
    if (mayHappen.write === 0) return [];
    const row = { seen: a.row.seen | NEW_VALUE, present: a.row.present | NEW_VALUE };
    return [{ ...led(row, { ...mayHappen, write: 0 }), isWritten: true }];
  }

  /** Node `b` restarts on a copy of its disk from before the delete, and does not know that it is one. */
  #restore(state: State): State[] {
    const { b, mayHappen } = state;
    if (mayHappen.restore === 0) return [];
    return [
      { ...state, b: { ...START.b, start: b.start + 1 }, mayHappen: { ...mayHappen, restore: 0 } },
    ];
  }

  /** A read at `a` gets the fallback's hint first, then the row of `b`. It repairs `b` with the result. */
  #read(state: State): State[] {
    const { mayHappen, reading, c } = state;
    if (mayHappen.read > 0 && c.hint !== null) {
      const heard = { row: c.hint.row, era: c.era, eraHere: state.a.era };
      return [{ ...state, reading: heard, mayHappen: { ...mayHappen, read: 0 } }];
    }
    if (reading === null) return [];
    const { row, era } = state.b;
    const common = commonEra(reading.era, era);
    const isOfTwoEras = common.swept < common.lastClosed;
    if (isOfTwoEras && this.#has("a read uses answers of one era only")) {
      return [{ ...state, reading: null }];
    }
    const merged = merge(reading.row, row);
    const isBack = (merged.present & OLD_VALUE) !== 0 && era.lastClosed > 0;
    if (isBack) return [{ ...state, fault: "the old value is back in a read" }];
    const copy: Copy = { to: "b", row: merged, hasOther: false, era: common };
    return [{ ...state, reading: null, copies: [...state.copies, copy] }];
  }

  /** A comparison finds that `a` lacks something that `b` has, and `b` sends its row. */
  #repair(state: State): State[] {
    const { row, hasOther, era } = state.b;
    const { mayHappen } = state;
    if (mayHappen.repair === 0 || subsumes(state.a.row, row)) return [];
    const copies = [...state.copies, { to: "a", row, hasOther, era } as const];
    return [{ ...state, copies, mayHappen: { ...mayHappen, repair: 0 } }];
  }

  /** The round after all answers so far, and the messages that have no answer yet. */
  #round(state: State): { round: CollectionRound<Row>; messages: RoundMessage<Row>[] } {
    const round = new CollectionRound<Row>({
      primaries: this.#has("all primaries vote") ? PRIMARIES : ["a"],
      owners: this.#has("every owner is swept") ? ["a", "b", "c"] : PRIMARIES,
      rows: [DELETED],
      sweptBefore: 0,
    });
    let messages = round.begin();
    for (const [from, answer] of state.answers!) {
      const more = round.receive(from, answer);
      messages = messages.filter(({ to }) => to !== from).concat(more);
    }
    return { round, messages };
  }

  /** Node `a` begins the round when it has the tombstone. Then any message that waits may be answered. */
  #collect(state: State): State[] {
    if (state.answers === null) {
      if (this.#hasSecondDisk && state.a.hasOther !== state.b.hasOther) return [];
      return isDeleted(state.a.row) ? [{ ...state, answers: [] }] : [];
    }
    const { round, messages } = this.#round(state);
    const step = STEPS.indexOf(round.step);
    return messages.flatMap((message) => {
      const answered = this.#answered(state, message);
      if (answered === undefined) return [];
      const entry = [message.to as Owner, answered.answer, step] as const;
      return [{ ...answered.state, answers: [...state.answers!, entry] }];
    });
  }

  /** How a node answers a message of the round, and the state after that. Undefined if it cannot answer yet. */
  #answered(
    state: State,
    message: RoundMessage<Row>,
  ): { state: State; answer: RoundAnswer } | undefined {
    switch (message.type) {
      case "vote":
        return { state, answer: this.#vote(state[message.to as Primary]) };
      case "sweep":
        return this.#sweep(state, message);
      case "close":
      case "delete":
        return this.#closeOrDelete(state, message);
    }
  }

  #vote({ row, era, start }: Replica): RoundAnswer {
    // Without the rule, the vote may come from before the delete.
    const holds = isDeleted(row) || !this.#has("primaries vote before they are swept");
    return { type: "vote", holds: [holds], era, actor: `${start}` };
  }

  #sweep(
    state: State,
    {
      to,
      roundNumber: swept,
      lastClosed,
      actorAtVote: actor,
    }: Extract<RoundMessage<Row>, { type: "sweep" }>,
  ): { state: State; answer: RoundAnswer } | undefined {
    const no = (reason: string) => ({ state, answer: { type: "no", reason } as const });
    const answer = { type: "sweep" } as const;
    if (to === "c") {
      const { c } = state;
      const waits = this.#has("hints are delivered before a sweep is answered");
      if (c.hint !== null && waits) return undefined;
      const era = { swept, lastClosed: c.era.lastClosed };
      return { state: { ...state, c: { ...c, era, round: ROUND } }, answer };
    }
    const replica = state[to as Primary];
    if (replica.era.swept < lastClosed || replica.era.swept >= swept) return no("is behind");
    const hasRestarted = actor !== undefined && actor !== `${replica.start}`;
    if (
      hasRestarted &&
      this.#has("a primary that has restarted since its vote refuses the sweep")
    ) {
      return no("was restarted since its vote");
    }
    const era = { swept, lastClosed: replica.era.lastClosed };
    return { state: { ...state, [to]: { ...replica, era, round: ROUND } }, answer };
  }

  #closeOrDelete(
    state: State,
    { type, to }: Extract<RoundMessage<Row>, { type: "close" | "delete" }>,
  ): { state: State; answer: RoundAnswer } {
    const no = { state, answer: { type: "no", reason: "was not swept" } as const };
    const closed = { type: "close" } as const;
    const era = { swept: 1, lastClosed: 1 };
    if (to === "c") {
      const mayRefuse = this.#has("an older hint takes back the answer to the sweep");
      if (state.c.round !== ROUND && mayRefuse) return no;
      return { state: { ...state, c: { ...state.c, era } }, answer: closed };
    }
    const replica = state[to as Primary];
    const mayRefuse = this.#has("a node closes only the round whose sweep it has answered");
    if (replica.round !== ROUND && mayRefuse) return no;
    const isUnchanged = isDeleted(replica.row);
    const deletes =
      type === "delete" &&
      (isUnchanged || !this.#has("only rows that have not changed are deleted"));
    const row = deletes ? NOTHING : replica.row;
    const answer = type === "close" ? closed : { type, deleted: deletes ? 1 : 0, folded: 0 };
    return { state: { ...state, [to]: { ...replica, row, era } }, answer };
  }
}
