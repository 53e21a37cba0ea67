import type { CoveredEntries } from "@coterie/data-types";
import type { ReplicaState } from "../cluster/final-state.ts";
import type { CallOutcome } from "../history/history.ts";
import { mayHaveHappened } from "./causality.ts";

/** The element of a removal that takes all of them. */
export const EVERYTHING = "*";

/** A change of a set or a register that a client has asked for. */
export interface TypedChange {
  /** The operation id of this change. One request may have several. */
  readonly id: string;
  readonly client: string;
  /** The element, or the value of the register. */
  readonly element: string;
  /** The elements that a removal takes, as it was told. Undefined: an element is added. */
  readonly taken?: CoveredEntries;
  /** Whether a removal asked to take only what its client had seen. */
  readonly isLimited?: boolean;
  /** Whether a node looks up what a removal takes. A late attempt then takes what is there at that time. */
  readonly isLookedUpByNode?: boolean;
  /** What the client had seen of the key. If it adds the element again, it replaces those entries. */
  readonly seen: CoveredEntries | undefined;
  /** Whether only primaries counted, also when a removal asked what to take. */
  readonly strict: boolean;
  readonly beganMs: number;
  endMs: number;
  outcome: CallOutcome | "pending";
  /** An attempt of this addition is in doubt, and later requests of its client do not name it. It may still count. */
  mayComeAgain?: boolean;
}

/** The dots of each operation that was ever minted, as seen from outside. */
export type DotsOf = (operationId: string) => readonly { actor: string; counter: number }[];

/**
 * Compares the end of one set with a plain account of its changes: nothing that was acknowledged is lost, and nothing
 * that was removed is back. Returns sentences. A strict removal must take all that strict additions have added before.
 *
 * `isCrowded`: more operations of the key were sent twice than its versions can name (`ShardWatch.crowdedKeys`). Then
 * late attempts of the older ones may bring elements back.
 */
export function faultsOfSet(
  changes: readonly TypedChange[],
  { live }: Pick<ReplicaState, "live">,
  shown: readonly string[],
  dotsOf: DotsOf,
  isCrowded = false,
): string[] {
  const additions = changes.filter(({ taken }) => taken === undefined);
  const removals = changes.filter(({ taken }) => taken !== undefined);
  const faults: string[] = [];
  const hasDotOf = ({ context }: CoveredEntries, { id }: TypedChange): boolean =>
    dotsOf(id).some((dot) => context.contains(dot));
  const covers = (covered: CoveredEntries | undefined, change: TypedChange): boolean =>
    covered !== undefined && (covered.follows.includes(change.id) || hasDotOf(covered, change));
  const takes = ({ taken }: TypedChange, addition: TypedChange): boolean => covers(taken, addition);

  /** Whether something may have removed the element that was added, or has added it once more in its place. */
  const mayBeGone = (addition: TypedChange, met: readonly TypedChange[] = []): boolean =>
    removals.some((removal) => mayHaveHappened(removal) && takes(removal, addition)) ||
    additions.some(
      (again) =>
        !met.includes(again) &&
        again !== addition &&
        again.element === addition.element &&
        mayHaveHappened(again) &&
        covers(again.seen, addition) &&
        (live.includes(again.id) || mayBeGone(again, [...met, addition])),
    );

  for (const addition of additions) {
    const { id, element, outcome, client, endMs } = addition;
    const isLive = live.includes(id);
    if (!isLive && outcome === "ok" && !mayBeGone(addition)) {
      faults.push(`${element}, which ${id} has added, is lost`);
    }
    const unseen = removals.find(
      ({ isLimited, taken, seen }) =>
        isLimited === true && hasDotOf(taken!, addition) && !covers(seen, addition),
    );
    if (unseen !== undefined) {
      faults.push(`${unseen.id} has removed ${id}, though its client had not seen that`);
    }
    if (!isLive) continue;
    if (!mayHaveHappened(addition)) {
      faults.push(`${element} is there, and the client of ${id} was told that nothing was done`);
    }
    const dots = dotsOf(id);
    const removal = removals.find((each) => {
      if (each.outcome !== "ok" || !takes(each, addition)) return false;
      // Another client cannot know that an addition was sent twice, and a late attempt may bring the element back.
      const isKnown = !isCrowded && each.client === client && endMs < each.beganMs;
      return isKnown || dots.every((dot) => each.taken!.context.contains(dot));
    });
    if (removal !== undefined) {
      faults.push(`${element}, which ${id} has added, is back though ${removal.id} has removed it`);
    }
    // What has several dots may have been replaced when the removal began, and have come back by a late attempt.
    const blind = removals.find((each) => {
      if (dots.length !== 1) return false;
      const isMeant = each.element === element || each.element === EVERYTHING;
      const isLater = outcome === "ok" && endMs < each.beganMs && isMeant;
      const isCertain =
        addition.strict && each.strict && each.outcome === "ok" && each.isLimited !== true;
      return isLater && isCertain && !takes(each, addition);
    });
    if (blind !== undefined) {
      faults.push(`${blind.id} has removed ${element} and not seen ${id}, which had added it`);
    }
  }
  const expected = new Set(
    additions.filter(({ id }) => live.includes(id)).map((each) => each.element),
  );
  if ([...expected].sort().join() !== shown.join()) {
    faults.push(`it reads as [${shown.join(" ")}], and its rows have [${[...expected].join(" ")}]`);
  }
  return faults;
}

/**
 * Compares the end of a set that only one client has changed, one change after the other, with its last changes.
 * Returns a sentence if something is wrong. What was in doubt may come or go at any time.
 */
export function faultOfOwnSet(
  changes: readonly TypedChange[],
  shown: readonly string[],
): string | undefined {
  const [first] = changes;
  // A process that has died does not know which of its requests may arrive again.
  if (changes.some(({ client }) => client !== first?.client)) return undefined;
  if (changes.some(mayClearAtAnyTime)) return undefined;
  const last = new Map<string, TypedChange>();
  const doubtful = new Set<string>();
  for (const change of changes) {
    const { element, outcome } = change;
    const concerned = element === EVERYTHING ? [...last.keys()] : [element];
    for (const each of concerned) {
      if (outcome === "ok") last.set(each, change);
      if (outcome === "ok" ? change.mayComeAgain : mayHaveHappened(change)) doubtful.add(each);
    }
  }
  for (const [element, { id, taken }] of last) {
    const isThere = taken === undefined;
    if (doubtful.has(element) || shown.includes(element) === isThere) continue;
    return `${element} is ${isThere ? "missing" : "there"}, though ${id}, the last change of its only client, has ${isThere ? "added" : "removed"} it`;
  }
  return undefined;
}

function mayClearAtAnyTime({ element, isLookedUpByNode, outcome }: TypedChange): boolean {
  return element === EVERYTHING && isLookedUpByNode === true && outcome === "inDoubt";
}

/**
 * Says what is wrong with the value of a register, if all clocks were right: no value may win over one whose write
 * began after its own had ended. Undefined if nothing is wrong.
 */
export function faultOfRegister(
  changes: readonly TypedChange[],
  [shown]: readonly string[],
): string | undefined {
  const acknowledged = changes.filter(({ outcome }) => outcome === "ok");
  if (shown === undefined) {
    return acknowledged.length === 0 ? undefined : "it is absent, and nobody has cleared it";
  }
  const write = changes.find(({ element }) => element === shown);
  if (write === undefined) return `it reads as ${shown}, which nobody has written there`;
  if (!mayHaveHappened(write)) {
    return `it reads as ${shown}, whose client was told that nothing was done`;
  }
  const later = acknowledged.find(({ beganMs }) => beganMs > write.endMs);
  return later && `it reads as ${shown}, though ${later.element} began after that had ended`;
}

/** An increment of a counter. Each has another power of two, so the value shows how often each was counted. */
export interface Increment {
  readonly by: number;
  outcome: CallOutcome | "pending";
}

/** Says which increment of a counter was lost or counted too often. Undefined if none was. */
export function faultOfCounter(
  increments: readonly Increment[],
  value: number,
): string | undefined {
  const bits = BigInt(value);
  const missing = increments.find(
    ({ by, outcome }) => outcome === "ok" && (bits & BigInt(by)) === 0n,
  );
  if (missing !== undefined) return `it is ${value}, and ${missing.by} was lost or counted twice`;
  const possible = increments.filter(mayHaveHappened).reduce((sum, { by }) => sum | BigInt(by), 0n);
  const strange = bits & ~possible;
  return strange === 0n ? undefined : `it is ${value}, and nobody has counted ${strange}`;
}
