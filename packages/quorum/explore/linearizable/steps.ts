// Every event that can happen next to one linearizable key. Replicas and coordinators decide by the shipped functions.
import { compareBallots, type LinearizableProposal } from "@coterie/caspaxos";
import {
  EMPTY_LINEARIZABLE_ROW,
  isDroppable,
  isForgotten,
  LINEARIZABLE_RULES,
  type ReplicaStanding,
  takeCopy,
  tellRow,
  vote,
} from "@coterie/shard-engine";
import {
  isChosen,
  type LinearizablePlacement,
  newBallot,
  preparedState,
  promisedBallot,
  readVerdict,
} from "../../src/linearizable/round.ts";
import type { Setting } from "./setting.ts";
import {
  N,
  NEW,
  NODES,
  type Node,
  nameOf,
  OLD,
  type Phase,
  type Proposer,
  type Replica,
  stateOf,
  valueIn,
  type World,
} from "./world.ts";

/** An event, which can be put into words, and the moment after it. */
export type Step = readonly [event: () => string, after: World];

const GROUPS: Readonly<Record<Phase, Omit<LinearizablePlacement, "epoch">>> = {
  old: { readGroups: [OLD], writeGroups: [OLD] },
  joining: { readGroups: [OLD], writeGroups: [OLD, NEW] },
  switched: { readGroups: [NEW], writeGroups: [OLD, NEW] },
  new: { readGroups: [NEW], writeGroups: [NEW] },
};

/** Epochs begin with 1. */
const phaseOf = (world: World, epoch: number): Phase => world.rings[epoch - 1]!;
const newestOf = (world: World): number => world.rings.length;

function placementOf(world: World, epoch: number): LinearizablePlacement {
  return { epoch, ...GROUPS[phaseOf(world, epoch)] };
}

function owns(world: World, node: Node, epoch: number): boolean {
  return placementOf(world, epoch).writeGroups.some((group) => group.includes(node));
}

const standingOf = ({ epoch, recovery }: Replica): ReplicaStanding => ({ epoch, recovery });

function withReplica(world: World, node: Node, change: Partial<Replica>): World {
  const at = NODES.indexOf(node);
  const replicas = world.replicas.map((each, i) => (i === at ? { ...each, ...change } : each));
  return { ...world, replicas };
}

function withProposer(world: World, at: number, change: Partial<Proposer>): World {
  const proposers = world.proposers.map((each, i) => (i === at ? { ...each, ...change } : each));
  return { ...world, proposers };
}

/**
 * A client is told `value` by a round or a read of this epoch. `since`: how many changes were known to be done when its
 * request began.
 */
function answered(world: World, value: string, since: number, epoch: number): World {
  const { told } = world;
  if (epoch < world.acceptedIn) return world;
  const fits = value.length <= told.length ? told.startsWith(value) : value.startsWith(told);
  return {
    ...world,
    told: value.length > told.length ? value : told,
    isBroken: world.isBroken || !fits || value.length < since,
  };
}

/** A recovery has ended although values may be lost. What clients were told before does not bind later answers. */
function withAcceptedLoss(world: World, epoch: number): World {
  const { reader, proposers } = world;
  if (world.acceptedIn > 0) return world;
  return {
    ...world,
    told: "",
    acceptedIn: epoch,
    reader: reader && { ...reader, since: 0 },
    proposers: proposers.map((each) => ({ ...each, since: 0 })),
  };
}

export function* stepsOf(world: World, setting: Setting): Generator<Step> {
  yield* ringSteps(world, setting);
  for (const node of NODES) yield* replicaSteps(world, node, setting);
  for (const at of world.proposers.keys()) yield* proposerSteps(world, at, setting);
  yield* acceptances(world);
  if (setting.drops === true) yield* dropSteps(world, setting);
  yield* readerSteps(world, setting);
}

function* ringSteps(world: World, setting: Setting): Generator<Step> {
  const newest = newestOf(world);
  if (newest >= (setting.epochsMax ?? 7)) return;
  const phase = phaseOf(world, newest);
  const to = (next: Phase): World => ({ ...world, rings: [...world.rings, next] });
  for (const node of NODES) {
    if (world.replicas[NODES.indexOf(node)]!.recovery !== 0) continue;
    yield [
      () => `epoch ${newest + 1} is a step for ${node}`,
      withReplica(to(phase), node, { recovery: newest + 1 }),
    ];
  }
  if (world.steps < (setting.steps ?? 0)) {
    yield [() => `epoch ${newest + 1} is a step`, { ...to(phase), steps: world.steps + 1 }];
  }
  if (setting.changes !== true) return;
  if (!world.rings.includes("joining")) yield [() => "the ring change begins", to("joining")];
  const gained = world.replicas[3]!.gained.length;
  if (phase === "joining" && gained >= LINEARIZABLE_RULES.sourcesNeeded(OLD, N)) {
    yield [() => "the ring switches", to("switched")];
  }
  if (phase === "switched") {
    const switched = world.rings.indexOf("switched") + 1;
    const knowing = world.replicas.slice(0, 3).filter(({ epoch }) => epoch >= switched);
    if (knowing.length >= 2) yield [() => "the ring is stable", to("new")];
  }
}

function* replicaSteps(world: World, node: Node, setting: Setting): Generator<Step> {
  const replica = world.replicas[NODES.indexOf(node)]!;
  const newest = newestOf(world);
  for (let epoch = replica.epoch + 1; epoch <= newest; epoch++) {
    yield [
      () => `${node} serves under epoch ${epoch}`,
      withReplica(world, node, { epoch, read: [], found: undefined, accepts: false }),
    ];
  }
  const { row, recovery } = replica;
  if (setting.endsAtOnce === true && recovery !== undefined) {
    yield [
      () => `${node} ends its recovery at once`,
      withReplica(withAcceptedLoss(world, replica.epoch), node, { recovery: undefined }),
    ];
  }
  if (setting.forgetsPromises === true && row.promised.counter !== row.accepted?.ballot.counter) {
    const promised = row.accepted?.ballot ?? EMPTY_LINEARIZABLE_ROW.promised;
    const forgotten = { ...row, promised };
    if (row.promised !== promised) {
      yield [
        () => `${node} restarts without its last promise`,
        withReplica(world, node, { row: forgotten }),
      ];
    }
  }
  if (world.lost < (setting.losses ?? 0) && owns(world, node, replica.epoch)) {
    yield* losses(world, node, setting);
  }
  if (LINEARIZABLE_RULES.mayVote(standingOf(replica))) {
    for (const source of NODES) yield* copies(world, node, source, setting);
  }
}

/** The node starts with an empty disk, or with an old copy, and another node tells it a ring. */
function* losses(world: World, node: Node, setting: Setting): Generator<Step> {
  const others = world.replicas.filter((_, i) => NODES[i] !== node);
  const before = world.replicas[NODES.indexOf(node)]!;
  for (let epoch = 1; epoch <= newestOf(world); epoch++) {
    if (!others.some((other) => other.epoch === epoch)) continue;
    const recovery = setting.takesEpochOfOthers === true ? epoch + 1 : 0;
    const reading = { read: [], found: undefined, accepts: false };
    const after = { epoch, recovery, ...reading, gained: before.gained };
    const world2 = { ...world, lost: world.lost + 1 };
    yield [
      () => `${node} loses its disk, and hears of epoch ${epoch}`,
      withReplica(world2, node, { ...after, row: EMPTY_LINEARIZABLE_ROW }),
    ];
    if (setting.restores !== true) continue;
    for (const { proposal } of world.sent) {
      yield [
        () =>
          `${node} gets an old disk with ballot ${nameOf(proposal.ballot)}, and hears of epoch ${epoch}`,
        withReplica(world2, node, {
          ...after,
          row: { promised: proposal.ballot, accepted: proposal },
        }),
      ];
    }
  }
}

function isNewer(
  a: LinearizableProposal | undefined,
  b: LinearizableProposal | undefined,
): boolean {
  return a !== undefined && (b === undefined || compareBallots(a.ballot, b.ballot) > 0);
}

/** `node` reads what `source` has accepted: to recover, to gain the partition, or in a repair. */
function* copies(world: World, node: Node, source: Node, setting: Setting): Generator<Step> {
  if (node === source) return;
  const replica = world.replicas[NODES.indexOf(node)]!;
  const other = world.replicas[NODES.indexOf(source)]!;
  const phase = phaseOf(world, replica.epoch);
  const standing = standingOf(replica);
  const [readers] = GROUPS[phase].readGroups;
  const group = readers!.includes(node) ? readers! : OLD;
  const recovers =
    replica.recovery !== undefined && group.includes(source) && !replica.read.includes(source);
  const gains =
    phase === "joining" && node === "D" && source !== "D" && !replica.gained.includes(source);
  if (!owns(world, node, replica.epoch) || !owns(world, source, replica.epoch)) return;
  const readIn = setting.readsInAnyEpoch === true && recovers ? other.epoch : replica.epoch;
  const isLossy = setting.acceptsLoss === true && recovers && other.recovery !== undefined;
  const standingOfOther = isLossy ? { epoch: other.epoch, recovery: undefined } : standingOf(other);
  const told = tellRow(other.row, readIn, standingOfOther);
  if ("type" in told) return;
  const { accepted } = told;
  const taken =
    accepted === undefined ? undefined : takeCopy(replica.row, accepted, replica.epoch, standing);
  if (taken !== undefined && "type" in taken) return;
  if (!recovers && !gains && (taken === undefined || setting.repairs !== true)) return;
  const read = recovers ? [...replica.read, source].sort() : replica.read;
  const isWhole = recovers && read.length >= LINEARIZABLE_RULES.sourcesNeeded(group, N);
  const found = recovers && isNewer(accepted, replica.found) ? accepted : replica.found;
  const accepts = recovers && (replica.accepts || isLossy);
  const isOwnOnly =
    found === undefined ||
    (setting.keepsNewerCopies !== true && isNewer(replica.row.accepted, found));
  const isDropped =
    isWhole &&
    isOwnOnly &&
    !accepts &&
    setting.keepsOldCopies !== true &&
    isForgotten(replica.row, standing);
  const instead = found && takeCopy(EMPTY_LINEARIZABLE_ROW, found, replica.epoch, standing);
  const after = withReplica(world, node, {
    row: isDropped
      ? ((instead as Replica["row"] | undefined) ?? EMPTY_LINEARIZABLE_ROW)
      : (taken ?? replica.row),
    gained: gains ? [...replica.gained, source].sort() : replica.gained,
    ...(isWhole
      ? { recovery: undefined, read: [], found: undefined, accepts: false }
      : { read, found, accepts }),
  });
  const what = taken === undefined ? "" : `, and takes ballot ${nameOf(accepted?.ballot)}`;
  yield [
    () => `${node} reads ${source}${what}${isWhole ? ": it has recovered" : ""}`,
    isWhole && accepts ? withAcceptedLoss(after, replica.epoch) : after,
  ];
}

function* proposerSteps(world: World, at: number, setting: Setting): Generator<Step> {
  const proposer = world.proposers[at]!;
  const name = `p${at}`;
  const change = "abcd"[2 * at + proposer.done]!;
  const append = (value: string): string => (value.includes(change) ? value : value + change);
  const send = (to: World, value: string, epoch: number, change: Partial<Proposer>): World => {
    const proposal = { ballot: change.ballot ?? proposer.ballot!, state: stateOf(append(value)) };
    const after = withProposer(to, at, { ...change, doing: "proposes", accepted: [] });
    return { ...after, sent: [...to.sent, { epoch, proposal }] };
  };
  const mayBegin =
    proposer.done < setting.changesOf[at]! && proposer.rounds < (setting.rounds ?? 1);
  for (let epoch = proposer.epoch; mayBegin && epoch <= newestOf(world); epoch++) {
    const begun = {
      epoch,
      count: proposer.count + 1,
      rounds: proposer.rounds + 1,
      since: proposer.doing === "nothing" ? world.told.length : proposer.since,
      last: undefined,
      promises: [],
    };
    const told = LINEARIZABLE_RULES.firstCounter(epoch) + proposer.count;
    const ballot = newBallot(epoch, told, name);
    yield [
      () => `${name} prepares ballot ${nameOf(ballot)}`,
      withProposer(world, at, { ...begun, ballot, doing: "prepares", accepted: [] }),
    ];
    const { last } = proposer;
    const promised =
      last !== undefined && setting.keepsOldPromises === true
        ? ballot
        : promisedBallot(last, epoch);
    if (promised === undefined || proposer.doing !== "nothing") continue;
    const before = world.sent.find(
      ({ proposal }) =>
        proposal.ballot.counter === proposer.last!.ballot.counter &&
        proposal.ballot.proposer === name,
    );
    yield [
      () =>
        `${name} proposes "${append(valueIn(before?.proposal))}" at once with ballot ${nameOf(promised)}`,
      send(world, valueIn(before?.proposal), epoch, { ...begun, ballot: promised }),
    ];
  }
  const placement = placementOf(world, proposer.epoch);
  if (proposer.doing === "prepares") {
    for (const node of placement.readGroups[0] as readonly Node[]) {
      if (proposer.promises.some(([id]) => id === node)) continue;
      const replica = world.replicas[NODES.indexOf(node)]!;
      const request = { type: "prepare", ballot: proposer.ballot! } as const;
      const decided = vote(replica.row, request, proposer.epoch, standingOf(replica));
      if (decided.type !== "vote" || decided.reply.type !== "promise") continue;
      const promise = [node, decided.reply.accepted] as const;
      const promises = [...proposer.promises, promise].sort(([a], [b]) => (a < b ? -1 : 1));
      yield [
        () => `${node} promises ballot ${nameOf(proposer.ballot)}`,
        withProposer(withReplica(world, node, { row: decided.row! }), at, { promises }),
      ];
    }
    const prepared = preparedState(placement, N, new Map(proposer.promises));
    if (prepared !== undefined) {
      const value = prepared.accepted === undefined ? world.gone : valueIn(prepared.accepted);
      yield [
        () => `${name} proposes "${append(value)}" with ballot ${nameOf(proposer.ballot)}`,
        send(world, value, proposer.epoch, { promises: [] }),
      ];
    }
  }
  if (proposer.doing === "proposes" && isChosen(placement, N, new Set(proposer.accepted))) {
    const { ballot, epoch } = proposer;
    const chosen = world.sent.find(({ proposal }) => proposal.ballot === ballot)!;
    const after = withProposer(world, at, {
      doing: "nothing",
      ballot: undefined,
      accepted: [],
      done: proposer.done + 1,
      rounds: 0,
      last: proposer.done + 1 < setting.changesOf[at]! ? { ballot: ballot!, epoch } : undefined,
    });
    const value = valueIn(chosen.proposal);
    yield [
      () => `${name} tells its client "${value}"`,
      answered(after, value, proposer.since, epoch),
    ];
  }
}

/** Proposals reach replicas, whoever waits for the answer. */
function* acceptances(world: World): Generator<Step> {
  for (const { epoch, proposal } of world.sent) {
    const { ballot } = proposal;
    const at = world.proposers.findIndex(
      (each) => each.ballot === ballot && each.doing === "proposes",
    );
    for (const node of NODES) {
      if (!owns(world, node, epoch)) continue;
      const replica = world.replicas[NODES.indexOf(node)]!;
      const request = { type: "accept", proposal } as const;
      const decided = vote(replica.row, request, epoch, standingOf(replica));
      if (decided.type !== "vote" || decided.reply.type !== "accepted") continue;
      const counts = at >= 0 && !world.proposers[at]!.accepted.includes(node);
      if (decided.row === undefined && !counts) continue;
      const after =
        decided.row === undefined ? world : withReplica(world, node, { row: decided.row });
      const accepted = counts ? [...world.proposers[at]!.accepted, node].sort() : [];
      yield [
        () => `${node} accepts ballot ${nameOf(ballot)}`,
        counts ? withProposer(after, at, { accepted }) : after,
      ];
    }
  }
}

/** The change "c" is a delete. Its register may be dropped while it is the last change. */
function* dropSteps(world: World, setting: Setting): Generator<Step> {
  const { dropping } = world;
  const newest = newestOf(world);
  if (dropping === undefined) {
    for (const { proposal } of world.sent) {
      if (!valueIn(proposal).endsWith("c")) continue;
      for (let agreedIn = 1; agreedIn <= newest; agreedIn++) {
        const { ballot } = proposal;
        yield [
          () => `the deleted register ${nameOf(ballot)} is to be dropped, in epoch ${agreedIn}`,
          { ...world, dropping: { ballot, agreedIn, agreed: [] } },
        ];
      }
    }
  }
  for (const node of NODES) {
    const replica = world.replicas[NODES.indexOf(node)]!;
    const { row, epoch } = replica;
    if (!owns(world, node, epoch)) continue;
    if (dropping !== undefined) {
      const { ballot, agreedIn, agreed } = dropping;
      const holds = row.accepted !== undefined && nameOf(row.accepted.ballot) === nameOf(ballot);
      const told = tellRow(row, agreedIn, standingOf(replica));
      if (holds && !("type" in told) && !agreed.includes(node)) {
        const after = { ...dropping, agreed: [...agreed, node].sort() };
        yield [() => `${node} holds just that`, { ...world, dropping: after }];
      }
      const enough = setting.dropsByMajority === true ? 2 : N;
      if (agreed.length >= enough && isDroppable(row, ballot, agreedIn, standingOf(replica))) {
        const dropped = { ...world, gone: valueIn(row.accepted) };
        yield [
          () => `${node} drops it`,
          withReplica(dropped, node, { row: EMPTY_LINEARIZABLE_ROW }),
        ];
      }
    }
    const told = tellRow(row, epoch, standingOf(replica));
    if (world.copies.length === 0 && !("type" in told) && told.accepted !== undefined) {
      const { accepted } = told;
      yield [
        () => `a copy of ballot ${nameOf(accepted.ballot)} leaves ${node}`,
        { ...world, copies: [{ epoch, proposal: accepted }] },
      ];
    }
  }
  for (const { epoch, proposal } of world.copies) {
    for (const node of NODES) {
      const replica = world.replicas[NODES.indexOf(node)]!;
      const taken = takeCopy(replica.row, proposal, epoch, standingOf(replica));
      if (taken === undefined || "type" in taken || !owns(world, node, epoch)) continue;
      yield [
        () => `a late copy of ${nameOf(proposal.ballot)} reaches ${node}`,
        withReplica(world, node, { row: taken }),
      ];
    }
  }
}

function* readerSteps(world: World, setting: Setting): Generator<Step> {
  const { reader } = world;
  if (reader === undefined) {
    if (world.reads >= (setting.reads ?? 0)) return;
    for (let epoch = 1; epoch <= newestOf(world); epoch++) {
      const begun = { epoch, held: [], dormant: [], since: world.told.length };
      yield [
        () => `a read begins in epoch ${epoch}`,
        { ...world, reader: begun, reads: world.reads + 1 },
      ];
    }
    return;
  }
  for (const node of NODES) {
    if (reader.held.some(([id]) => id === node) || !owns(world, node, reader.epoch)) continue;
    const replica = world.replicas[NODES.indexOf(node)]!;
    const told = tellRow(replica.row, reader.epoch, standingOf(replica));
    if ("type" in told) continue;
    const answer = [node, told.accepted?.ballot] as const;
    const held = [...reader.held, answer].sort(([a], [b]) => (a < b ? -1 : 1));
    const isDormant =
      told.accepted !== undefined && LINEARIZABLE_RULES.isDormant(told.promised, reader.epoch);
    const dormant = isDormant ? [...reader.dormant, node].sort() : reader.dormant;
    yield [
      () => `${node} tells the reader of ballot ${nameOf(told.accepted?.ballot)}`,
      { ...world, reader: { ...reader, held, dormant } },
    ];
  }
  const placement = placementOf(world, reader.epoch);
  const read = readVerdict(placement, N, new Map(reader.held), new Set(reader.dormant));
  if (read?.isReadable !== true) return;
  const { ballot } = read;
  const found = world.sent.find(({ proposal }) => nameOf(proposal.ballot) === nameOf(ballot));
  const value = ballot === undefined ? world.gone : valueIn(found?.proposal);
  yield [
    () => `the read returns "${value}"`,
    answered({ ...world, reader: undefined }, value, reader.since, reader.epoch),
  ];
}
