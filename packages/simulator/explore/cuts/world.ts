// One moment of a search for a wrong cut: the replicas of two keys, a writer, and a backup.
import type { Ballot } from "@coterie/caspaxos";
import { toHex } from "@coterie/core";
import type { LinearizableState } from "@coterie/quorum";
import { encodeState } from "@coterie/quorum/internal";
import { coversMajorities, LINEARIZABLE_RULES } from "@coterie/shard-engine";
import { FIRST_STORE } from "../transactions/store.ts";

export const KEYS = ["a", "b"] as const;
export type Key = (typeof KEYS)[number];

/** The rules of `cut.ts` in packages/quorum. Those of two halves are taken away one half at a time. */
export type Rule =
  | "stand still"
  | "one ring"
  | "majorities"
  | "nobody who recovers"
  | "highest ballot"
  | "snapshot"
  | "settle"
  | "renew the undecided"
  | "renew intents"
  | "renew first keys"
  | "old proposals";

export interface Setting {
  /** A put of a, or a transaction whose first key is a. It writes "1", and `delete` deletes that key. */
  readonly writes: "put" | "commit" | "delete a" | "delete b";
  /** How many cuts the backup begins. Each may be lost at any moment. */
  readonly cuts: number;
  /** The backup begins at any moment, with a base. Otherwise it has the first values already. */
  readonly base?: boolean;
  /** What may happen once: a fourth node replaces the third, a node loses its disk, or deleted rows are dropped. */
  readonly event?: "ring change" | "lost disk" | "drop";
  /** The lease of a hold may end before the release. */
  readonly leasesEnd?: boolean;
  /** A rival may close the transaction. */
  readonly rival?: boolean;
  readonly without?: Rule;
}

export interface Proposal {
  readonly ballot: Ballot;
  readonly state: LinearizableState;
}

export type Rows = Readonly<Partial<Record<Key, Proposal | undefined>>>;

export interface Replica {
  readonly id: string;
  readonly rows: Rows;
  /** The keys that its journal names after the backup's cursor, or after its snapshot if it has one. */
  readonly named: string;
  readonly isRecovering?: boolean;
  readonly snapshot?: Snapshot | undefined;
}

export interface Snapshot {
  readonly rows: Rows;
  /** The keys that the journal names between the cursor and the snapshot. */
  readonly named: string;
  readonly isRecovering: boolean;
  /** Its lease was still running when it was released. */
  readonly wasHeld: boolean;
}

export interface Ring {
  readonly epoch: number;
  readonly phase: "before" | "joining" | "switched" | "after";
}

export interface World {
  readonly ring: Ring;
  readonly replicas: readonly Replica[];
  /** The last proposal of each key. Replicas may accept it for as long as its epoch lasts. */
  readonly proposed: Rows;
  readonly hasEventBegun: boolean;
  readonly writer: Writer;
  /** Whether a client can have heard of the write. */
  readonly isChosen: boolean;
  readonly backup: Backup;
}

export interface Writer {
  readonly next: "put" | "intend" | "commit" | "close" | "finish" | "release" | "forget" | "done";
  /** The epoch of its ticket, and the version of its commit. */
  readonly epoch: number;
  readonly version: number;
  /** Its open round, and what it does when that is chosen. */
  readonly round?:
    | { readonly key: Key; readonly ballot: Ballot; readonly afterwards: Writer }
    | undefined;
}

export interface Backup {
  /** Undefined before it has a cursor. A key is missing until the base has it. */
  readonly values: Readonly<Partial<Record<Key, string>>> | undefined;
  /** The epoch of its first cursor. */
  readonly firstEpoch?: number;
  readonly cuts: number;
  readonly cut?: OpenCut | undefined;
}

export interface OpenCut {
  /** As its leader knows it. */
  readonly ring: Ring;
  readonly isReleased: boolean;
  /** The write was chosen before the cut began. */
  readonly mustHave: boolean;
}

export type Step = readonly [event: string, after: World];

export function firstWorld({ writes, base, event }: Setting): World {
  const ballot = { counter: LINEARIZABLE_RULES.firstCounter(1) + 1, proposer: "" };
  const proposal = { ballot, state: FIRST_STORE.states.a! };
  const rows = { a: proposal, b: proposal };
  const replicas = OLD.map((id): Replica => ({ id, rows, named: "" }));
  if (event === "ring change") replicas.push({ id: "n4", rows: {}, named: "" });
  return {
    ring: { epoch: 1, phase: "before" },
    replicas,
    proposed: rows,
    hasEventBegun: false,
    writer: { next: writes === "put" ? "put" : "intend", epoch: 0, version: 0 },
    isChosen: false,
    backup: { values: base ? undefined : { a: "0", b: "0" }, cuts: 0 },
  };
}

const OLD = ["n1", "n2", "n3"];
const NEW = ["n1", "n2", "n4"];

export function readGroupOf({ phase }: Ring): readonly string[] {
  return phase === "before" || phase === "joining" ? OLD : NEW;
}

export function writeGroupsOf({ phase }: Ring): (readonly string[])[] {
  return phase === "before" ? [OLD] : phase === "after" ? [NEW] : [OLD, NEW];
}

export function areMajorities(ring: Ring, replicas: readonly Replica[]): boolean {
  return coversMajorities(writeGroupsOf(ring), new Set(replicas.map(({ id }) => id)), 3);
}

/** Each two whole primaries. */
export function readQuorumsOf({ ring, replicas }: World): Replica[][] {
  const whole = replicas.filter(
    (each) => readGroupOf(ring).includes(each.id) && !each.isRecovering,
  );
  return whole.flatMap((first, at) => whole.slice(at + 1).map((second) => [first, second]));
}

export function highestOf(rows: readonly Rows[], key: Key): Proposal | undefined {
  return rows.flatMap((each) => each[key] ?? []).sort((a, b) => counterOf(b) - counterOf(a))[0];
}

export function counterOf(proposal: Proposal | undefined): number {
  return proposal?.ballot.counter ?? 0;
}

export function withReplica(world: World, replica: Replica): World {
  return {
    ...world,
    replicas: world.replicas.map((each) => (each.id === replica.id ? replica : each)),
  };
}

/** The replica has a new row, or none, and its journal names the key. */
export function withRow(replica: Replica, key: Key, row: Proposal | undefined): Replica {
  return { ...replica, rows: { ...replica.rows, [key]: row }, named: united(replica.named, key) };
}

export function united(a: string, b: string): string {
  return KEYS.filter((key) => a.includes(key) || b.includes(key)).join("");
}

/** Two moments with the same name have the same future. Replicas with the same place in the ring are alike. */
export function nameOf(world: World): string {
  const { ring, replicas, proposed, hasEventBegun, writer, isChosen, backup } = world;
  const nodes = replicas.map(({ id, rows, named, isRecovering, snapshot }) => {
    const place = replicas.length > OLD.length && id > "n2" ? id : "";
    const kept = snapshot && [
      nameOfRows(snapshot.rows),
      snapshot.named,
      snapshot.isRecovering,
      snapshot.wasHeld,
    ];
    return `${place} ${nameOfRows(rows)} ${named} ${isRecovering ? "r" : ""} ${kept}`;
  });
  const { values, firstEpoch, cuts, cut } = backup;
  const { next, epoch, version, round } = writer;
  return [
    [ring.epoch, ring.phase, hasEventBegun, isChosen, nameOfRows(proposed), nodes.sort()],
    [next, epoch, version, round?.ballot.counter, round?.afterwards.next],
    [firstEpoch, values?.a, values?.b, cuts, cut?.ring.epoch, cut?.isReleased, cut?.mustHave],
  ].join("|");
}

const numbers = new Map<string, number>();
const names = new WeakMap<Proposal, number>();

function nameOfRows(rows: Rows): string {
  return KEYS.map((key) => {
    const proposal = rows[key];
    if (proposal === undefined) return 0;
    if (!names.has(proposal)) {
      const stored = `${proposal.ballot.counter} ${toHex(encodeState(proposal.state))}`;
      if (!numbers.has(stored)) numbers.set(stored, numbers.size + 1);
      names.set(proposal, numbers.get(stored)!);
    }
    return names.get(proposal);
  }).join(".");
}
