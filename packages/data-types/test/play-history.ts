import { below, pick, SeededRandom, shuffle } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { EMPTY_VERSIONS, followedBy, mergeVersions, type VersionSet } from "@coterie/versions";

import type { Change, CoveredEntries } from "../src/change.ts";
import { encodeEntry } from "../src/entry.ts";
import { jsonOf } from "../src/json-of.ts";
import { removedEntries } from "../src/removed-entries.ts";
import { applyBothWays } from "./both-ways.ts";

/** The rules of data types. Without one of them, some history must end wrong. */
export const RULES = {
  /** An element replaces only entries that its client has seen, and not all that the coordinator holds. */
  seenOnly: true,
  /** A removal takes the entries that its read has found, and not all that the coordinator holds. */
  exact: true,
  /** A removal names operations that may arrive again. */
  names: true,
  /** Whoever replaces a tombstone inherits its names. */
  inherits: true,
  /** All attempts of a request have the same operation id. */
  oneId: true,
  /** A removal has a dot of its own. */
  ownDot: true,
};
type Rules = typeof RULES;

/**
 * A plain account of a set: the operations that have added something, and those whose element was removed since. It
 * knows no dots and no attempts.
 */
class Account {
  readonly added = new Map<string, string>();
  readonly gone = new Set<string>();

  get present(): [operation: string, element: string][] {
    return [...this.added].filter(([operation]) => !this.gone.has(operation));
  }

  learn({ added, gone }: Account): void {
    for (const [operation, element] of added) this.added.set(operation, element);
    for (const operation of gone) this.gone.add(operation);
  }

  copy(): Account {
    const copy = new Account();
    copy.learn(this);
    return copy;
  }
}

interface Row {
  set: VersionSet;
  account: Account;
}

interface Replica extends Row {
  readonly actor: string;
  lastOwnCounter: number | undefined;
}

interface Attempt {
  readonly operationId: string;
  readonly repeated: boolean;
  readonly change: Change;
  readonly seen: CoveredEntries;
  /** What the operation does in the account. */
  readonly record: (account: Account) => void;
}

const ELEMENTS = ["a", "b", "c"];
const STEPS = 40;
const UNSEEN: CoveredEntries = { context: IntervalClock.EMPTY, follows: [] };

/**
 * Plays a random history of one set at three replicas: elements are added and removed, attempts are repeated elsewhere
 * and arrive late, and rows arrive late and in any order. Returns what is wrong in the end. Undefined if nothing is.
 */
export function playHistory(seed: number, rules: Rules = RULES): string | undefined {
  const random = new SeededRandom(seed);
  const replicas = [1, 2, 3].map(
    (n): Replica => ({
      actor: `${n}`.repeat(16),
      set: EMPTY_VERSIONS,
      lastOwnCounter: undefined,
      account: new Account(),
    }),
  );
  const late: Attempt[] = [];
  const copies: Row[] = [];
  const repeated: string[] = [];
  let counter = 0;

  const read = (): Row => {
    const row: Row = { set: EMPTY_VERSIONS, account: new Account() };
    for (const replica of replicas) if (below(random, 3) > 0) merge(row, replica);
    return row;
  };

  const carryOut = (replica: Replica, { change, record, ...attempt }: Attempt): void => {
    const everything: CoveredEntries = { context: replica.set.context, follows: [] };
    const removed = change.type === "remove" && !rules.exact ? everything : undefined;
    const result = applyBothWays(replica, {
      ...attempt,
      seen: rules.seenOnly ? attempt.seen : everything,
      changes: [removed === undefined ? change : { type: "remove", removed }],
      nextDot: () => ({ actor: replica.actor, counter: ++counter }),
      timestampAbove: () => ({ wallMs: 1, logical: 0 }),
    });
    if (result.type === "clash") throw new Error("there is only one kind");
    const isBare = change.type === "remove" && !rules.ownDot;
    replica.set = isBare
      ? { ...replica.set, siblings: result.set.siblings.filter((each) => each !== result.last) }
      : result.set;
    // Otherwise the row knew the operation already.
    if (result.last !== undefined) {
      replica.lastOwnCounter = result.last.dot.counter;
      record(replica.account);
    }
    copies.push({ set: replica.set, account: replica.account.copy() });
  };

  const begin = (operation: Pick<Attempt, "change" | "seen" | "record">): void => {
    const operationId = `${`${++counter}`.padStart(28, "0")}0000`;
    const attempts = 1 + below(random, 2);
    if (attempts > 1) repeated.push(operationId);
    for (let i = 0; i < attempts; i++) {
      const id = rules.oneId || i === 0 ? operationId : `f${operationId.slice(1)}`;
      late.push({ operationId: id, repeated: i > 0, ...operation });
    }
  };

  const add = (element: string): void => {
    const { set, account } =
      below(random, 2) === 0 ? read() : { set: EMPTY_VERSIONS, account: new Account() };
    const met = set.siblings
      .map(({ operationId }) => operationId)
      .filter((id) => repeated.includes(id));
    const seen =
      set === EMPTY_VERSIONS
        ? UNSEEN
        : { context: set.context, follows: followedBy(set.siblings, met) };
    const known = new Set(account.present.map(([operation]) => operation));
    const entry = encodeEntry({ kind: "set", path: [], text: JSON.stringify(element) });
    const operation = `${counter + 1}`;
    begin({
      change: { type: "write", entry },
      seen,
      record: (here) => {
        for (const [other, theirs] of here.present) {
          if (theirs === element && known.has(other)) here.gone.add(other);
        }
        here.added.set(operation, element);
      },
    });
  };

  const remove = (element: string): void => {
    const { set, account } = read();
    const entry = { kind: "set", path: [], text: JSON.stringify(element) } as const;
    const found = removedEntries(set, { type: "entry", entry }, { repeated });
    const tombstones = set.siblings.filter(({ tombstone }) => tombstone);
    const inherited = new Set(
      rules.inherits ? [] : tombstones.flatMap(({ follows = [] }) => follows),
    );
    const follows = rules.names ? found.follows.filter((id) => !inherited.has(id)) : [];
    const gone = account.present.filter(([, theirs]) => theirs === element);
    begin({
      change: { type: "remove", removed: { ...found, follows } },
      seen: UNSEEN,
      record: (here) => {
        for (const [operation] of gone) here.gone.add(operation);
      },
    });
  };

  for (let step = 0; step < STEPS; step++) {
    const dice = below(random, 10);
    if (dice < 2) add(pick(random, ELEMENTS));
    else if (dice < 4) remove(pick(random, ELEMENTS));
    else if (dice < 7 && late.length > 0) {
      carryOut(pick(random, replicas), late.splice(below(random, late.length), 1)[0]!);
    } else if (copies.length > 0) merge(pick(random, replicas), pick(random, copies));
  }
  for (const attempt of shuffle(random, late)) carryOut(pick(random, replicas), attempt);
  const ends = [0, 1].map(() => {
    const row: Row = { set: EMPTY_VERSIONS, account: new Account() };
    for (const copy of shuffle(random, [...copies])) merge(row, copy);
    return row;
  });
  const [found, other] = ends.map(({ set }) => jsonOf(set) ?? "[]");
  if (found !== other) return `replicas that merge in other orders have ${found} and ${other}`;
  const elements = new Set(ends[0]!.account.present.map(([, element]) => element));
  const expected = JSON.stringify([...elements].sort());
  return found === expected ? undefined : `the set is ${found}, and ${expected} is right`;
}

function merge(into: Row, from: Row): void {
  into.set = mergeVersions("types", into.set, from.set);
  into.account.learn(from.account);
}
