import { coversMajorities, LINEARIZABLE_RULES } from "@coterie/shard-engine";
import type { Setting } from "./setting.ts";

/** A rule that is taken away, and a situation in which it is missed. */
export interface WithoutRule {
  readonly rule: string;
  readonly setting: Setting;
  /** The functions that take the place of those of `LINEARIZABLE_RULES`. */
  readonly instead?: Partial<typeof LINEARIZABLE_RULES>;
  /** The settings with which the same situation is searched with all rules. */
  readonly kept?: Partial<Setting>;
}

type Groups = Parameters<typeof LINEARIZABLE_RULES.isChosen>[0];

/** Without rule 1, ballots are compared by their numbers in their epochs first. */
const EPOCH_LAST = {
  firstCounter: (epoch: number) => epoch / 1024,
  epochOf: ({ counter }: { counter: number }) => Math.round((counter % 1) * 1024),
};

const isInAnyGroup = (groups: Groups, nodes: ReadonlySet<string>): boolean =>
  groups.some((group) => 2 * group.filter((id) => nodes.has(id)).length > group.length);

const JOINING = ["the ring change begins"];
const prepared = (ballot: string, change: string, ...nodes: string[]): string[] => [
  `${ballot.slice(-2)} prepares ballot ${ballot}`,
  ...nodes.map((node) => `${node} promises ballot ${ballot}`),
  `${ballot.slice(-2)} proposes "${change}" with ballot ${ballot}`,
];
const accepted = (ballot: string, ...nodes: string[]): string[] =>
  nodes.map((node) => `${node} accepts ballot ${ballot}`);
const serve = (epoch: number, ...nodes: string[]): string[] =>
  nodes.map((node) => `${node} serves under epoch ${epoch}`);

/** The key was written and deleted, C has missed the delete, and all nodes serve under epoch 2. */
const DELETED = [
  ...prepared("1.1 of p0", "a", "A", "B"),
  ...accepted("1.1 of p0", "A", "B", "C"),
  `p0 tells its client "a"`,
  "p1 prepares ballot 1.1 of p1",
  "p1 prepares ballot 1.2 of p1",
  "A promises ballot 1.2 of p1",
  "B promises ballot 1.2 of p1",
  `p1 proposes "ac" with ballot 1.2 of p1`,
  ...accepted("1.2 of p1", "A", "B"),
  `p1 tells its client "ac"`,
  "epoch 2 is a step",
  ...serve(2, "A", "B", "C"),
];

/** All disks are lost after a change was done, and an old copy of C's is there. */
export const ALL_LOST: Setting = {
  changesOf: [1, 1],
  losses: 3,
  restores: true,
  acceptsLoss: true,
  epochsMax: 4,
  already: [
    ...prepared("1.1 of p0", "a", "A", "B"),
    ...accepted("1.1 of p0", "A", "B", "C"),
    `p0 tells its client "a"`,
    "A loses its disk, and hears of epoch 1",
    "B loses its disk, and hears of epoch 1",
    "C gets an old disk with ballot 1.1 of p0, and hears of epoch 1",
    "epoch 2 is a step for A",
    "epoch 3 is a step for B",
    "epoch 4 is a step for C",
  ],
};

export const WITHOUT: readonly WithoutRule[] = [
  {
    rule: "1: the epoch leads the ballot",
    instead: EPOCH_LAST,
    setting: {
      changesOf: [2, 1],
      rounds: 2,
      changes: true,
      already: [
        ...JOINING,
        ...serve(2, "A", "B", "C", "D"),
        "p1 prepares ballot 2.1 of p1",
        "p1 prepares ballot 2.2 of p1",
        "A promises ballot 2.2 of p1",
        "B promises ballot 2.2 of p1",
        `p1 proposes "c" with ballot 2.2 of p1`,
        "D reads A",
        "D reads C",
        "the ring switches",
        ...serve(3, "A", "C", "D"),
        "the ring is stable",
        ...serve(4, "C", "D"),
        ...prepared("4.1 of p0", "a", "C", "D"),
        ...accepted("4.1 of p0", "C", "D"),
        `p0 tells its client "a"`,
      ],
    },
  },
  {
    rule: "2: a round lives in one epoch",
    instead: { isOneRound: () => true },
    setting: {
      changesOf: [1, 1],
      changes: true,
      epochsMax: 2,
      repairs: true,
      already: [
        ...JOINING,
        ...serve(2, "A", "B"),
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...prepared("2.1 of p1", "c", "A", "C"),
      ],
    },
    kept: {
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...JOINING,
        ...serve(2, "A", "C"),
        ...prepared("2.1 of p1", "c", "A", "C"),
      ],
    },
  },
  {
    rule: "2: a remembered promise ends with its epoch",
    setting: {
      changesOf: [2, 1],
      losses: 1,
      steps: 1,
      keepsOldPromises: true,
      already: [
        "epoch 2 is a step",
        ...serve(2, "A"),
        ...prepared("1.1 of p0", "a", "B", "C"),
        "p1 prepares ballot 2.1 of p1",
        "A promises ballot 2.1 of p1",
        ...accepted("1.1 of p0", "B"),
        ...serve(2, "B"),
        "B promises ballot 2.1 of p1",
        `p1 proposes "ac" with ballot 2.1 of p1`,
        ...accepted("1.1 of p0", "C"),
        "C loses its disk, and hears of epoch 1",
        "epoch 3 is a step for C",
        ...serve(3, "C"),
        `p0 tells its client "a"`,
      ],
    },
    kept: { keepsOldPromises: false },
  },
  {
    rule: "3: majorities of old and new owners",
    instead: { isChosen: isInAnyGroup },
    setting: {
      changesOf: [1, 1],
      changes: true,
      already: [
        ...JOINING,
        ...serve(2, "A", "B", "C", "D"),
        ...prepared("2.1 of p1", "c", "B", "C"),
        "D reads A",
        "D reads B",
        "the ring switches",
        ...serve(3, "B", "D"),
      ],
    },
  },
  {
    rule: "4: a promise is durable before it is answered",
    setting: { changesOf: [1, 1], forgetsPromises: true },
    kept: { forgetsPromises: false },
  },
  {
    rule: "5: a replica that may have forgotten something waits for an epoch step",
    instead: { mayVote: () => true },
    setting: {
      changesOf: [1, 1],
      losses: 1,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...prepared("1.1 of p1", "c", "A", "B"),
        ...accepted("1.1 of p0", "C"),
      ],
    },
  },
  {
    rule: "5: the replica asks for the step itself, after the loss",
    setting: {
      changesOf: [1, 0],
      reads: 1,
      losses: 1,
      steps: 1,
      takesEpochOfOthers: true,
      already: [
        "epoch 2 is a step",
        ...serve(2, "A", "B"),
        ...prepared("2.1 of p0", "a", "A", "B"),
        ...accepted("2.1 of p0", "A"),
        "A loses its disk, and hears of epoch 1",
      ],
    },
    kept: { takesEpochOfOthers: false },
  },
  {
    rule: "5: the replica waits for it also if an operator accepts the loss",
    setting: {
      changesOf: [1, 1],
      losses: 1,
      endsAtOnce: true,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...prepared("1.1 of p1", "c", "A", "B"),
        ...accepted("1.1 of p0", "C"),
      ],
    },
    kept: { endsAtOnce: false },
  },
  {
    rule: "6: a replica that recovers answers no read",
    instead: { mayTell: () => true },
    setting: {
      changesOf: [1, 0],
      reads: 1,
      losses: 1,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...accepted("1.1 of p0", "A"),
        "A loses its disk, and hears of epoch 1",
      ],
    },
  },
  {
    rule: "6: it reads N - majority + 1 others",
    instead: { sourcesNeeded: () => 1 },
    setting: {
      changesOf: [1, 0],
      reads: 1,
      losses: 1,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...accepted("1.1 of p0", "A"),
        "A loses its disk, and hears of epoch 1",
      ],
    },
  },
  {
    rule: "6: it reads them in one epoch",
    setting: {
      changesOf: [1, 0],
      reads: 1,
      losses: 1,
      readsInAnyEpoch: true,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...accepted("1.1 of p0", "A"),
        "A loses its disk, and hears of epoch 1",
      ],
    },
    kept: { readsInAnyEpoch: false },
  },
  {
    rule: "6: it throws away what only an old copy of its disk has",
    setting: {
      changesOf: [2, 1],
      rounds: 2,
      losses: 1,
      restores: true,
      steps: 1,
      drops: true,
      repairs: true,
      keepsOldCopies: true,
      already: [
        ...DELETED,
        "C reads A, and takes ballot 1.2 of p1",
        "the deleted register 1.2 of p1 is to be dropped, in epoch 2",
        "A holds just that",
        "B holds just that",
        "C holds just that",
        "A gets an old disk with ballot 1.1 of p0, and hears of epoch 2",
        "epoch 3 is a step for A",
        ...serve(3, "A", "B", "C"),
        "B drops it",
        "C drops it",
      ],
    },
    kept: { keepsOldCopies: false },
  },
  {
    rule: "6: a recovery replaces an old proposal that is higher than those of its sources",
    setting: {
      changesOf: [1, 1],
      reads: 2,
      losses: 2,
      restores: true,
      repairs: true,
      epochsMax: 3,
      keepsNewerCopies: true,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...accepted("1.1 of p0", "A"),
        ...prepared("1.1 of p1", "c", "B", "C"),
        ...accepted("1.1 of p1", "C"),
        "C loses its disk, and hears of epoch 1",
        "epoch 2 is a step for C",
        ...serve(2, "A", "B", "C"),
        "B reads A, and takes ballot 1.1 of p0",
        "C reads A, and takes ballot 1.1 of p0",
        "C reads B: it has recovered",
        "a read begins in epoch 2",
        ...["A", "B", "C"].map((node) => `${node} tells the reader of ballot 1.1 of p0`),
        `the read returns "a"`,
        "C gets an old disk with ballot 1.1 of p1, and hears of epoch 2",
      ],
    },
    kept: { keepsNewerCopies: false },
  },
  {
    rule: "7: a read returns what a majority has accepted with one ballot",
    instead: { isReadable: () => true },
    setting: {
      changesOf: [1, 1],
      reads: 1,
      already: [...prepared("1.1 of p0", "a", "A", "B"), ...prepared("1.1 of p1", "c", "A", "B")],
    },
  },
  {
    rule: "7: this ballot is of the present epoch",
    instead: { isReadable: (groups, alike, n) => coversMajorities(groups, alike, n) },
    setting: {
      changesOf: [1, 1],
      reads: 1,
      steps: 1,
      repairs: true,
      already: [
        ...prepared("1.1 of p1", "c", "A", "B"),
        ...accepted("1.1 of p1", "A"),
        "epoch 2 is a step",
        ...serve(2, "A", "B", "C"),
        "p0 prepares ballot 2.1 of p0",
        "B promises ballot 2.1 of p0",
        "C promises ballot 2.1 of p0",
      ],
    },
  },
  {
    rule: "7: a read returns an older ballot only if no primary has promised a round since",
    instead: { isUnanimous: (primaries, alike) => primaries.every((node) => alike.has(node)) },
    setting: {
      changesOf: [1, 1],
      reads: 1,
      steps: 1,
      repairs: true,
      already: [
        ...prepared("1.1 of p1", "c", "A", "B"),
        ...accepted("1.1 of p1", "A"),
        "epoch 2 is a step",
        ...serve(2, "A", "B", "C"),
        ...prepared("2.1 of p0", "a", "B", "C"),
      ],
    },
  },
  {
    rule: "7: and only if all primaries have it",
    instead: {
      isUnanimous: (primaries, alike, dormant) =>
        primaries.filter((node) => alike.has(node) && dormant.has(node)).length >= 2,
    },
    setting: {
      changesOf: [1, 1],
      reads: 2,
      steps: 1,
      repairs: true,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...accepted("1.1 of p0", "A"),
        ...prepared("1.1 of p1", "c", "B", "C"),
        ...accepted("1.1 of p1", "C"),
        "epoch 2 is a step",
        ...serve(2, "A", "B", "C"),
      ],
    },
  },
  {
    rule: "8: a copy is an acceptance that arrives late",
    instead: {
      mayTake: (copy, accepted) => accepted === undefined || copy.counter > accepted.counter,
    },
    setting: {
      changesOf: [1, 1],
      rounds: 2,
      reads: 1,
      repairs: true,
      already: [
        ...prepared("1.1 of p0", "a", "A", "B"),
        ...accepted("1.1 of p0", "A"),
        "p1 prepares ballot 1.1 of p1",
        "p1 prepares ballot 1.2 of p1",
        "B promises ballot 1.2 of p1",
        "C promises ballot 1.2 of p1",
      ],
    },
  },
  {
    rule: "9: a deleted register is dropped in a later epoch",
    instead: { mayDrop: () => true },
    setting: {
      changesOf: [2, 1],
      rounds: 2,
      steps: 1,
      drops: true,
      repairs: true,
      already: [
        ...DELETED,
        "p0 prepares ballot 2.2 of p0",
        "C promises ballot 2.2 of p0",
        "C reads A, and takes ballot 1.2 of p1",
        "the deleted register 1.2 of p1 is to be dropped, in epoch 2",
        "A holds just that",
        "B holds just that",
        "C holds just that",
      ],
    },
  },
  {
    rule: "9: all its primaries held exactly its last ballot",
    setting: {
      changesOf: [2, 1],
      rounds: 2,
      steps: 2,
      drops: true,
      dropsByMajority: true,
      already: [
        ...DELETED,
        "the deleted register 1.2 of p1 is to be dropped, in epoch 2",
        "A holds just that",
        "B holds just that",
        "epoch 3 is a step",
        ...serve(3, "A", "B", "C"),
      ],
    },
    kept: { dropsByMajority: false },
  },
];

/** Searches while some functions of `LINEARIZABLE_RULES` are replaced. */
export function withRules<T>(instead: Partial<typeof LINEARIZABLE_RULES>, search: () => T): T {
  const shipped = { ...LINEARIZABLE_RULES };
  Object.assign(LINEARIZABLE_RULES, instead);
  try {
    return search();
  } finally {
    Object.assign(LINEARIZABLE_RULES, shipped);
  }
}
