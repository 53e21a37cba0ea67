import type { Ballot } from "@coterie/caspaxos";
import {
  LINEARIZABLE_RULES,
  type LinearizableProposal,
  type LinearizableRow,
} from "@coterie/shard-engine";
import type { ChosenProposal } from "../../src/linearizable/round.ts";

/** The nodes A to D. A, B and C own the key first. After a ring change, B, C and D own it. */
export const NODES = ["A", "B", "C", "D"] as const;
export type Node = (typeof NODES)[number];
export const OLD: readonly Node[] = ["A", "B", "C"];
export const NEW: readonly Node[] = ["B", "C", "D"];
export const N = 3;

export type Phase = "old" | "joining" | "switched" | "new";

export interface Replica {
  readonly epoch: number;
  readonly row: LinearizableRow;
  /** See `ReplicaStanding`. */
  readonly recovery: number | undefined;
  /** The replicas that it has read since its epoch began, while it recovers. */
  readonly read: readonly Node[];
  /** The newest proposal that one of them has. */
  readonly found: LinearizableProposal | undefined;
  /** One of them was recovering itself. */
  readonly accepts: boolean;
  /** The old owners that it has read since the ring change began. */
  readonly gained: readonly Node[];
}

export interface Proposer {
  readonly doing: "nothing" | "prepares" | "proposes";
  readonly epoch: number;
  readonly ballot: Ballot | undefined;
  /** Ballots that were used so far. */
  readonly count: number;
  readonly promises: readonly (readonly [Node, LinearizableProposal | undefined])[];
  readonly accepted: readonly Node[];
  /** Changes that are done, and rounds that were begun for the present one. */
  readonly done: number;
  readonly rounds: number;
  /** How many changes were known to be done when the present one began. */
  readonly since: number;
  readonly last: ChosenProposal | undefined;
}

export interface Reader {
  readonly epoch: number;
  readonly held: readonly (readonly [Node, Ballot | undefined])[];
  /** Those of them at which the key was dormant. */
  readonly dormant: readonly Node[];
  readonly since: number;
}

/** A proposal that was sent. Its messages can arrive at any time, and more than once. */
export interface Sent {
  readonly epoch: number;
  readonly proposal: LinearizableProposal;
}

/** One moment: everything that can influence what happens next. */
export interface World {
  /** The phase of each epoch. The last one is the newest ring, which some nodes may not know. */
  readonly rings: readonly Phase[];
  readonly replicas: readonly Replica[];
  readonly proposers: readonly Proposer[];
  readonly reader: Reader | undefined;
  readonly reads: number;
  readonly sent: readonly Sent[];
  /**
   * An operator has accepted a loss in this epoch. Only answers of this epoch and later ones are compared. 0: never.
   */
  readonly acceptedIn: number;
  /** The longest value that a client was told. A value is the list of changes, one letter each. */
  readonly told: string;
  readonly lost: number;
  readonly steps: number;
  /** A deleted key that is to be dropped, the epoch of the vote, and who has agreed. */
  readonly dropping:
    | { readonly ballot: Ballot; readonly agreedIn: number; readonly agreed: readonly Node[] }
    | undefined;
  /** What the key stands for where it has no row: the value up to the delete that was dropped. */
  readonly gone: string;
  /** Copies that were read and have not arrived yet. */
  readonly copies: readonly Sent[];
  /** An answer contradicts an earlier one. */
  readonly isBroken: boolean;
}

const states = new Map<string, Uint8Array>();

export function stateOf(value: string): Uint8Array {
  let state = states.get(value);
  if (state === undefined) {
    state = new TextEncoder().encode(value);
    states.set(value, state);
  }
  return state;
}

export function valueIn(proposal: LinearizableProposal | undefined): string {
  return proposal === undefined ? "" : String.fromCharCode(...proposal.state);
}

/** "2.1 of p0": the epoch, the number in it, and the proposer. */
export function nameOf(ballot: Ballot | undefined): string {
  if (ballot === undefined || ballot.counter === 0) return "none";
  const epoch = LINEARIZABLE_RULES.epochOf(ballot);
  const number = Math.round(ballot.counter - LINEARIZABLE_RULES.firstCounter(epoch));
  return `${epoch}.${number} of ${ballot.proposer}`;
}

const short = (ballot: Ballot | undefined): string =>
  ballot === undefined ? "-" : `${ballot.counter}${ballot.proposer}`;

/** Most parts of a moment are those of the moment before, so their keys are kept. */
const kept = new WeakMap<object, string>();

function keptKey<Part extends object>(part: Part, make: (part: Part) => string): string {
  let key = kept.get(part);
  if (key === undefined) {
    key = make(part);
    kept.set(part, key);
  }
  return key;
}

const ofReplica = ({ epoch, row, recovery, read, found, accepts, gained }: Replica): string =>
  `${epoch},${short(row.promised)},${short(row.accepted?.ballot)},${recovery},${read.join("")}${short(found?.ballot)}${accepts ? "!" : ""},${gained.join("")};`;

const ofPairs = (pairs: readonly (readonly [Node, Ballot | undefined])[]): string =>
  pairs.map(([node, ballot]) => node + short(ballot)).join("");

const ofProposer = (each: Proposer): string => {
  const { doing, epoch, ballot, count, promises, accepted, done, rounds, since, last } = each;
  const promised = ofPairs(promises.map(([node, proposal]) => [node, proposal?.ballot]));
  return `${doing}${epoch},${short(ballot)},${count},${accepted.join("")},${done}${rounds}${since}${short(last?.ballot)}${promised};`;
};

const ofSent = ({ epoch, proposal }: Sent): string =>
  `${epoch}${short(proposal.ballot)}${valueIn(proposal)};`;

const ofReader = ({ epoch, since, held, dormant }: Reader): string =>
  `r${epoch}${since}${ofPairs(held)}${dormant.join("")}`;

/** Two moments with the same key have the same future. */
export function keyOf(world: World): string {
  const { reader, dropping } = world;
  let key = `${world.rings.join()}|${world.reads}${world.lost}${world.steps}${world.told},${world.gone},${world.acceptedIn}|`;
  for (const each of world.replicas) key += keptKey(each, ofReplica);
  for (const each of world.proposers) key += keptKey(each, ofProposer);
  for (const each of world.sent) key += keptKey(each, ofSent);
  if (reader !== undefined) key += keptKey(reader, ofReader);
  if (dropping !== undefined) {
    key += `d${short(dropping.ballot)}${dropping.agreedIn}${dropping.agreed.join("")}`;
  }
  for (const each of world.copies) key += keptKey(each, ofSent);
  return key;
}
