import {
  type Ballot,
  ballotAfter,
  compareBallots,
  coversMajorities,
  LINEARIZABLE_RULES,
  type LinearizableProposal,
  type NodeGroup,
} from "@coterie/caspaxos";
import type { NodeId } from "@coterie/core";
import type { Placement } from "../replicas.ts";

// What a coordinator decides in a round of one linearizable key. The rules have their reasons in `LINEARIZABLE_RULES`.

/** The primaries of a linearizable key: those that promise, and those that accept. */
export type LinearizablePlacement = Pick<Placement, "epoch" | "readGroups" | "writeGroups">;

/** Each node of the groups once. There are several groups only while the ring changes. */
export function nodesOf(groups: LinearizablePlacement["writeGroups"]): readonly NodeId[] {
  return groups.length === 1 ? groups[0]! : [...new Set(groups.flat())];
}

/** A state that this coordinator has brought to be chosen, and that nobody may have replaced since. */
export interface ChosenProposal {
  readonly ballot: Ballot;
  readonly epoch: number;
}

/**
 * The ballot with which a coordinator may propose at once, because every replica that accepted its last proposal has
 * promised it. Undefined if it has to prepare a round first.
 */
export function promisedBallot(
  last: ChosenProposal | undefined,
  epoch: number,
): Ballot | undefined {
  if (last === undefined || !LINEARIZABLE_RULES.isOneRound(last.epoch, epoch)) return undefined;
  return ballotAfter(last.ballot);
}

/**
 * A ballot that is higher than those that the coordinator was told of. `proposer` must be new for each call, so that no
 * ballot is ever used for two proposals.
 */
export function newBallot(epoch: number, told: number, proposer: string): Ballot {
  return { counter: Math.max(LINEARIZABLE_RULES.firstCounter(epoch), told) + 1, proposer };
}

/**
 * What the next proposal must build on, once enough replicas have promised: the accepted proposal with the highest
 * ballot, or nothing if the key was never written. Undefined while promises are missing.
 */
export function preparedState(
  { readGroups }: LinearizablePlacement,
  n: number,
  promises: ReadonlyMap<NodeId, LinearizableProposal | undefined>,
): { readonly accepted: LinearizableProposal | undefined } | undefined {
  if (!LINEARIZABLE_RULES.isPrepared(readGroups, promises, n)) return undefined;
  let highest: LinearizableProposal | undefined;
  for (const accepted of promises.values()) {
    if (accepted === undefined) continue;
    if (highest === undefined || compareBallots(accepted.ballot, highest.ballot) > 0) {
      highest = accepted;
    }
  }
  return { accepted: highest };
}

/** Whether these acceptances make a proposal the state of the key. */
export function isChosen(
  { writeGroups }: LinearizablePlacement,
  n: number,
  accepted: ReadonlySet<NodeId>,
): boolean {
  return LINEARIZABLE_RULES.isChosen(writeGroups, accepted, n);
}

/** What the answers of a majority say about a key. */
export interface ReadVerdict {
  /** The highest one. Undefined: no replica has accepted anything. */
  readonly ballot: Ballot | undefined;
  /** False if the state must first be chosen again. */
  readonly isReadable: boolean;
  /** The ballot is of an older epoch, and becomes readable if the remaining primaries give the same answer. */
  readonly needsAll: boolean;
}

const NOBODY: NodeGroup = new Set();

/**
 * What a read may return at once (rule 7), given the ballots that replicas have accepted (undefined: none), and those
 * replicas at which the key is dormant. The result is undefined while the answers of a majority are missing.
 */
export function readVerdict(
  { epoch, writeGroups }: Pick<LinearizablePlacement, "epoch" | "writeGroups">,
  n: number,
  held: ReadonlyMap<NodeId, Ballot | undefined>,
  dormant: NodeGroup = NOBODY,
): ReadVerdict | undefined {
  if (!coversMajorities(writeGroups, held, n)) return undefined;
  let ballot: Ballot | undefined;
  for (const each of held.values()) {
    if (each === undefined) continue;
    if (ballot === undefined || compareBallots(each, ballot) > 0) ballot = each;
  }
  const alike = { has: (id: NodeId) => held.has(id) && areAlike(held.get(id), ballot) };
  const isReadable =
    LINEARIZABLE_RULES.isReadable(writeGroups, alike, n, ballot, epoch) ||
    LINEARIZABLE_RULES.isUnanimous(nodesOf(writeGroups), alike, dormant);
  const needsAll = !isReadable && LINEARIZABLE_RULES.isUnanimous([...held.keys()], alike, dormant);
  return { ballot, isReadable, needsAll };
}

export function areAlike(a: Ballot | undefined, b: Ballot | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return compareBallots(a, b) === 0;
}
