import type { Ballot } from "@coterie/caspaxos";
import {
  coversMajorities,
  type LinearizableProposal,
  majorityOf,
  type PaxosReply,
  type PaxosRequest,
} from "@coterie/caspaxos";
import { backoffMs, epochWarning, fraction, type NodeId, sleep } from "@coterie/core";
import type { EpochAgreement } from "../epoch-agreement.ts";
import type { Receipt } from "../receipt.ts";
import { type Listener, listenTo, replyOf } from "../replica-calls.ts";
import type { Ports } from "../replicas.ts";
import { applyStep, type StepEffect } from "../transactions/steps.ts";
import { assertFollows } from "./assert-follows.ts";
import type { ChosenStates } from "./chosen-states.ts";
import type { Counters } from "./counters.ts";
import { gather, hindered, type NoMajority, unasked } from "./gather.ts";
import type { KeyHistories } from "./key-histories.ts";
import type {
  AcceptedRead,
  LinearizableKey,
  LinearizableReplicas,
  NoAnswer,
  ReplicaCallOptions,
} from "./linearizable-replicas.ts";
import {
  applyChange,
  CHANGES_REMEMBERED,
  type ChangeEffect,
  EXPIRY_UNSURE,
  type ExpiryDoubt,
  emptyState,
  epochOf,
  isUsableFloor,
  type LinearizableChange,
  type LinearizableState,
  lastVersion,
  unlessExpired,
} from "./linearizable-state.ts";
import {
  isUndecidable,
  type Pending,
  type PendingChange,
  type PendingRead,
  type PendingStep,
} from "./pending-request.ts";
import {
  areAlike,
  isChosen,
  type LinearizablePlacement,
  nodesOf,
  preparedState,
  promisedBallot,
  readVerdict,
} from "./round.ts";
import { decodeState, encodeState, readableState } from "./state-codec.ts";

/** What the rounds of all keys of one coordinator share. */
export interface RoundTools extends Pick<Ports, "clock" | "timers" | "random"> {
  readonly replicas: LinearizableReplicas;
  readonly expiryDoubt: ExpiryDoubt | undefined;
  readonly chosen: ChosenStates;
  readonly histories: KeyHistories;
  readonly counters: Counters;
  /** Reads without a round, if the replicas agree. */
  readonly readAtOnce: (key: LinearizableKey, request: PendingRead) => void;
  readonly newAgreement: () => EpochAgreement;
  /** The node stops, so deadlines are no longer watched. */
  readonly isStopped: () => boolean;
}

/**
 * Changes that one round may carry out together. If the round is repeated, each of them must find itself in the state.
 * More than a state remembers would end in doubt.
 */
const CHANGES_MAX = CHANGES_REMEMBERED;
/** A phase without enough answers is tried again after this time, then after twice as long, and so on. */
const PHASE_MS = 1_000;
/**
 * The pause after a round that missed its majority. Without it, two coordinators could outvote one another for ever.
 */
const PAUSE_MS = { first: 5, max: 160 };
const REFUSALS = new Set<unknown>(["versionMismatch", "fenced", "outOfRange", "notANumber"]);
/** Approximate size of a remembered state without its value. */
const STATE_BYTES = 512;

/** What a majority has said in the first phase. */
interface Prepared {
  /** The present state of the key. Undefined: it was never written, or its row was dropped. */
  readonly accepted: LinearizableProposal | undefined;
  /** If nothing was accepted: see `PaxosReply`. */
  readonly droppedBefore: number;
}

/** The state that a round proposes, and what each request is told when it is chosen. */
interface Plan {
  readonly state: LinearizableState | undefined;
  readonly effects: ReadonlyMap<PendingChange | PendingStep, ChangeEffect | StepEffect>;
}

/**
 * Carries out the requests for one key, one round after the other. What arrives during a round waits, and goes into the
 * next one together.
 *
 * A round has two phases. In the first, a majority promises to accept no older proposal, and says what it has accepted.
 * In the second, a majority accepts the new state. If the last state of the key was proposed here, the first phase is
 * left out.
 */
export class LinearizableRounds {
  readonly #tools: RoundTools;
  readonly #name: string;
  readonly #key: LinearizableKey;
  readonly #onIdle: () => void;
  readonly #waiting = new Set<Pending>();
  #isRunning = false;
  /** Rounds that have missed their majority since the last one that had it. */
  #missedRounds = 0;
  /** The highest counter that a replica of this key is known to have promised. */
  #promised = 0;

  /** `name` is the key in `ChosenStates`. `onIdle` is called when no request is left. */
  constructor(tools: RoundTools, name: string, key: LinearizableKey, onIdle: () => void) {
    this.#tools = tools;
    this.#name = name;
    this.#key = key;
    this.#onIdle = onIdle;
  }

  add(request: Pending): void {
    this.#waiting.add(request);
    // Its time may be over before the present round is. It would keep its value in memory until then.
    request.leaveQueue = () => this.#waiting.delete(request);
    if (!this.#isRunning) void this.#run();
  }

  /** Makes the next new ballot higher than this counter. */
  exceed(counter: number): void {
    this.#promised = Math.max(this.#promised, counter);
    this.#tools.counters.hear(counter);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    const reads: PendingRead[] = [];
    while (this.#waiting.size > 0) {
      const batch = this.#nextBatch();
      const withoutRound = batch.filter(needsNoRound);
      if (withoutRound.length < batch.length) await this.#serve(batch);
      else reads.push(...withoutRound);
    }
    this.#isRunning = false;
    this.#onIdle();
    for (const read of reads) this.#tools.readAtOnce(this.#key, read);
  }

  /**
   * All waiting reads, and the first changes. Of those that ask for the same version, one at most is carried out, so
   * they count as one. Thousands may wait for one lock.
   */
  #nextBatch(): readonly Pending[] {
    let changes = 0;
    const versions = new Set<number>();
    const isNext = (each: Pending): boolean => {
      if (each.kind === "read") return true;
      const asked = each.kind === "change" ? exclusiveVersionOf(each.change) : undefined;
      if (asked !== undefined && versions.has(asked)) return true;
      if (changes === CHANGES_MAX) return false;
      if (asked !== undefined) versions.add(asked);
      changes++;
      return true;
    };
    const batch = [...this.#waiting].filter(isNext);
    for (const each of batch) this.#waiting.delete(each);
    return batch;
  }

  /** Begins rounds until every request of the batch is answered. */
  async #serve(batch: readonly Pending[]): Promise<void> {
    const agreement = this.#tools.newAgreement();
    /** Rounds in which replicas were silent. The next one gives them more time. */
    let slowRounds = 0;
    for (;;) {
      if (this.#tools.isStopped())
        for (const each of batch) each.giveUp("unreachable", "the node stops");
      const open = batch.filter(({ isAnswered }) => !isAnswered);
      if (open.length === 0) return;
      const { replicas } = this.#tools;
      let placement = replicas.placement(this.#key);
      const behind = open.filter((each) => sinceEpochOf(each) > placement.epoch);
      if (behind.length > 0) {
        await this.#catchUp(behind, placement);
        placement = replicas.placement(this.#key);
      }
      const outcome = await this.#round(open, placement, slowRounds);
      if (outcome === "answered") return;
      if (outcome === "again") continue;
      if (outcome.isSlow) slowRounds++;
      this.#note(open, placement, outcome);
      await this.#beforeNext(open, outcome, agreement);
    }
  }

  /**
   * Comes to the epochs that clients knew at their first attempts, because versions of older epochs would mislead them.
   * Gives up the requests for which no other replica knows a way there. The others go on.
   */
  async #catchUp(
    behind: readonly Pending[],
    { writeGroups }: LinearizablePlacement,
  ): Promise<void> {
    const { replicas } = this.#tools;
    const epoch = (): number => replicas.placement(this.#key).epoch;
    const others = nodesOf(writeGroups).filter((id) => id !== replicas.self);
    for (const other of replicas.rank(others).filter((id) => !replicas.isDown(id))) {
      if (behind.every((each) => sinceEpochOf(each) <= epoch())) return;
      const agreeing = replicas.agreeOnEpoch(other, Math.max(...behind.map(sinceEpochOf)));
      // If only a late node knows the ring, the client's next attempt finds it here.
      await (replicas.lateness?.askIfPrompt(other, () => agreeing) ?? agreeing);
    }
    for (const request of behind) {
      const since = sinceEpochOf(request);
      if (since <= epoch()) continue;
      const detail = `the client knows epoch ${since} of the ring, and this node only ${epoch()}`;
      request.giveUp("unreachable", detail);
    }
  }

  /** `answered`: the requests were answered. `again`: the next round can begin at once. */
  async #round(
    open: readonly Pending[],
    placement: LinearizablePlacement,
    slowRounds: number,
  ): Promise<NoMajority | "again" | "answered"> {
    const { clock, chosen, histories, counters } = this.#tools;
    const { epoch } = placement;
    if (!Number.isSafeInteger(counters.newest(epoch))) return hindered(epochWarning(epoch)!);
    const down = this.#downIn(placement);
    if (down !== undefined) return down;
    const last = Math.max(...open.map(({ deadlineMs }) => deadlineMs));
    const phase = {
      epoch,
      deadlineMs: Math.min(
        last,
        clock.monotonicMs() + PHASE_MS * 2 ** slowRounds + this.#travelMs(placement),
      ),
    };
    const known = chosen.take(this.#name);
    const floors = floorsOf(open);
    counters.hear(floors.highest + 1);
    let ballot = promisedBallot(known, epoch);
    // Only a round above its floor can refuse a retry.
    if (ballot !== undefined && ballot.counter <= floors.ofRetries) ballot = undefined;
    const remembered = ballot && known;
    let before = remembered?.state;
    let droppedBefore = 0;
    if (ballot === undefined) {
      ballot = counters.newBallot(epoch, Math.max(this.#promised, floors.ofRetries));
      const prepared = await this.#prepare(placement, ballot, phase);
      if ("type" in prepared) return prepared;
      const { accepted } = prepared;
      ({ droppedBefore } = prepared);
      before = accepted && readableState(accepted.state);
      if (accepted !== undefined && before === undefined) {
        return hindered("a newer release has written the key: use a node that runs it");
      }
    }
    if (!counters.use(epoch, Math.max(ballot.counter, before?.version ?? 0), floors.highest))
      return hindered("the key has used up its ballots of this epoch");
    const plan = this.#plan(open, { state: before, droppedBefore }, ballot.counter);
    if (plan === undefined) return "again";
    // Nobody has accepted anything below this ballot, and a majority has promised not to.
    if (plan.state === undefined) {
      this.#answer(open, plan, placement, []);
      return "answered";
    }
    const needsHistory =
      known === undefined || floors.lowest < (before?.knownAbove ?? 0) || open.some(isIncrement);
    const isRefusal = remembered !== undefined && plan.state === before && onlyRefuses(open, plan);
    const confirmed = isRefusal && (await this.#confirm(placement, remembered.ballot, phase));
    if (confirmed) {
      chosen.put(this.#name, remembered);
      histories.note(this.#name, epoch, before, plan.state, needsHistory);
      this.#answer(open, plan, placement, confirmed);
      return "answered";
    }
    const proposal = { ballot, state: encodeState(plan.state) };
    const basedOn = lastVersion(before, epoch);
    const proposed: (PendingChange | PendingStep)[] = [];
    for (const [request, { type }] of plan.effects) {
      if (request.kind === "step" || type === "changed" || type === "unchanged")
        proposed.push(request);
    }
    for (const request of proposed) request.propose(basedOn);
    const accepted = await this.#accept(placement, proposal, phase, () => {
      for (const request of proposed) request.withdraw(basedOn);
    });
    if ("type" in accepted) return accepted;
    // A key that has expired is seldom written soon. So it takes no memory from those that are.
    if (plan.state.content !== undefined || plan.effects.size > 0) {
      const bytes = STATE_BYTES + proposal.state.length;
      chosen.put(this.#name, {
        ballot,
        epoch,
        state: withOwnBytes(plan.state, proposal.state),
        bytes,
      });
    }
    histories.note(this.#name, epoch, before, plan.state, needsHistory);
    counters.hear(plan.state.version);
    if (plan.state.content === undefined) this.#tools.replicas.onDeleted?.(this.#key, plan.state);
    this.#missedRounds = 0;
    this.#answer(open, plan, placement, accepted);
    return "answered";
  }

  /** What long links add to a round: a round trip for each phase. */
  #travelMs({ writeGroups }: LinearizablePlacement): number {
    const { replicas } = this.#tools;
    let tripMs = 0;
    for (const group of writeGroups)
      for (const id of group) tripMs = Math.max(tripMs, replicas.roundTripMs(id));
    return 2 * tripMs;
  }

  /** Says so if too many replicas are known to be down. A proposal to the others would leave its changes in doubt. */
  #downIn(placement: LinearizablePlacement): NoMajority | undefined {
    const { replicas } = this.#tools;
    const nodes = nodesOf(placement.writeGroups);
    const down = nodes.filter((id) => replicas.isDown(id));
    if (down.length === 0) return undefined;
    const up = new Set(nodes.filter((id) => !down.includes(id)));
    if (coversMajorities(placement.writeGroups, up, this.#key.n)) return undefined;
    return unasked(`${down.join(", ")} cannot be reached`);
  }

  /** How `gather` asks a replica for its vote. */
  #voting(
    request: PaxosRequest,
    { epoch, deadlineMs }: ReplicaCallOptions,
  ): (node: NodeId, onVote: Listener<PaxosReply | NoAnswer>, isSpare: () => boolean) => void {
    const { replicas } = this.#tools;
    return (node, onVote, isSpare) =>
      replicas.voteFor(node, this.#key, request, { epoch, deadlineMs, isSpare }, onVote);
  }

  #prepare(
    placement: LinearizablePlacement,
    ballot: LinearizableProposal["ballot"],
    options: ReplicaCallOptions,
  ): Promise<Prepared | NoMajority> {
    const { replicas } = this.#tools;
    const { n } = this.#key;
    const { readGroups } = placement;
    const promises = new Map<NodeId, LinearizableProposal | undefined>();
    let droppedBefore = 0;
    return gather(
      nodesOf(readGroups),
      this.#voting({ type: "prepare", ballot }, options),
      (node, reply) => {
        if (reply.type === "promise") {
          promises.set(node, reply.accepted);
          droppedBefore = Math.max(droppedBefore, reply.droppedBefore ?? 0);
        }
        const prepared = preparedState(placement, n, promises);
        return prepared && { droppedBefore, ...prepared };
      },
      (nodes) => coversMajorities(readGroups, nodes, n),
      replicas.lateness,
    );
  }

  /** The replicas by which a read may return the state of this ballot (rule 7). That needs no write. */
  async #confirm(
    placement: LinearizablePlacement,
    ballot: Ballot,
    options: ReplicaCallOptions,
  ): Promise<readonly NodeId[] | undefined> {
    const { replicas } = this.#tools;
    const { n } = this.#key;
    const held = new Map<NodeId, Ballot | undefined>();
    const verdict = await gather(
      nodesOf(placement.writeGroups),
      (node, onRead: Listener<AcceptedRead>) =>
        listenTo(
          replyOf<AcceptedRead>((onReply) =>
            replicas.readAcceptedFor(node, this.#key, "ballot", options, onReply),
          ),
          onRead,
        ),
      (node, { accepted }) => readVerdict(placement, n, held.set(node, accepted?.ballot)),
      (nodes) => coversMajorities(placement.writeGroups, nodes, n),
      replicas.lateness,
    );
    const isSame = !("type" in verdict) && verdict.isReadable && areAlike(verdict.ballot, ballot);
    return isSame ? [...held.keys()] : undefined;
  }

  #accept(
    placement: LinearizablePlacement,
    proposal: LinearizableProposal,
    options: ReplicaCallOptions,
    onNowhere: () => void,
  ): Promise<readonly NodeId[] | NoMajority> {
    const { replicas } = this.#tools;
    const { n } = this.#key;
    const accepted = new Set<NodeId>();
    return gather(
      nodesOf(placement.writeGroups),
      this.#voting({ type: "accept", proposal }, options),
      (node, reply) => {
        if (reply.type === "accepted") accepted.add(node);
        return isChosen(placement, n, accepted) ? [...accepted] : undefined;
      },
      (nodes) => coversMajorities(placement.writeGroups, nodes, n),
      replicas.lateness,
      onNowhere,
    );
  }

  /** Applies the changes one after the other. A request whose time is over is left out. Undefined if none is left. */
  #plan(
    open: readonly Pending[],
    before: { readonly state: LinearizableState | undefined; readonly droppedBefore: number },
    counter: number,
  ): Plan | undefined {
    const { clock, histories, expiryDoubt } = this.#tools;
    const epoch = epochOf(counter);
    const newestVersion = this.#tools.counters.newest(epoch);
    const monotonicMs = clock.monotonicMs();
    const inTime = open.filter(
      ({ isAnswered, deadlineMs }) => !isAnswered && deadlineMs > monotonicMs,
    );
    if (inTime.length === 0) return undefined;
    const effects = new Map<PendingChange | PendingStep, ChangeEffect | StepEffect>();
    const { droppedBefore } = before;
    let state = unlessExpired(before.state, counter, clock);
    // A time to live must not begin early, so it begins at the latest time that may have passed.
    const nowMs = expiryDoubt?.unsureUntilMs(clock.nowMs()) || clock.nowMs();
    for (const request of inTime) {
      if (request.kind === "read") continue;
      if (isUndecidable(request, state, expiryDoubt)) {
        request.giveUp("unreachable", EXPIRY_UNSURE);
        continue;
      }
      const isUnlisted =
        request.kind === "change" &&
        state !== undefined &&
        histories.lacks(this.#name, epoch, state, request.change);
      const known = { basedOn: request.basedOn, droppedBefore, newestVersion, isUnlisted, nowMs };
      const applyTo = (present: LinearizableState | undefined): ChangeEffect | StepEffect =>
        request.kind === "change"
          ? applyChange(present, request.change, counter, known)
          : applyStep(present, request.step, counter, known);
      let effect = applyTo(state);
      if (effect.type === "unknown" && state !== undefined) {
        const widened = histories.widen(this.#name, epoch, state);
        effect = toldByHistory(effect, applyTo(widened), state);
      }
      if ("state" in effect && effect.state !== undefined) {
        if (state !== undefined) assertFollows(state, effect.state);
        state = effect.state;
      }
      // Before the drop, an earlier attempt may have reached a minority. Only a chosen state makes that one void.
      if (effect.type === "versionMismatch" && droppedBefore > 0 && !isFirstAttempt(request))
        state ??= emptyState(counter, droppedBefore);
      // The value may have outlived its time under an intent that has gone now.
      if (request.kind === "step") state = unlessExpired(state, counter, clock);
      effects.set(request, effect);
    }
    return { state, effects };
  }

  #answer(
    open: readonly Pending[],
    { state, effects }: Plan,
    { epoch, writeGroups }: LinearizablePlacement,
    acknowledged: readonly NodeId[],
  ): void {
    const required = majorityOf(writeGroups[0]!, this.#key.n);
    const receipt: Receipt = {
      epoch,
      acknowledged,
      primaries: acknowledged.length,
      required,
      intersects: true,
      coordinator: this.#tools.replicas.self,
    };
    for (const request of open) {
      if (request.kind === "read") request.answer({ type: "ok", state, receipt });
      else {
        const effect = effects.get(request);
        if (effect === undefined) continue;
        if (request.kind === "step") request.answer(effect as StepEffect);
        else request.answerWith(effect as ChangeEffect, receipt);
      }
    }
  }

  #note(
    open: readonly Pending[],
    { writeGroups }: LinearizablePlacement,
    missed: NoMajority,
  ): void {
    const required = majorityOf(writeGroups[0]!, this.#key.n);
    const { received, detail } = missed;
    for (const request of open) request.progress = { required, received, detail };
  }

  /** Waits until another round makes sense, or gives the requests up for which it does not. */
  async #beforeNext(
    open: readonly Pending[],
    missed: NoMajority,
    agreement: EpochAgreement,
  ): Promise<void> {
    const { timers, random, replicas } = this.#tools;
    const { outvotedBy, otherRing, detail, isHindered } = missed;
    const last = Math.max(...open.map(({ deadlineMs }) => deadlineMs));
    if (otherRing !== undefined) {
      await new Promise<void>((resolve) =>
        agreement.seek(otherRing.node, otherRing.epoch, last, () => resolve()),
      );
      return;
    }
    if (outvotedBy > 0) this.exceed(outvotedBy);
    else if (!missed.isSlow) {
      const reason = isHindered ? detail : `too few replicas can answer: ${detail}`;
      for (const request of open) {
        if (request.kind === "read" || request.basedOn === undefined) {
          request.giveUp("unreachable", reason);
        }
      }
    }
    // Whoever is outvoted again has a rival, and leaves it the time for a whole round.
    const hasRival = outvotedBy > 0 && this.#missedRounds > 0;
    const rivalMs = hasRival ? 2 * this.#travelMs(replicas.placement(this.#key)) : 0;
    const ceilingMs = rivalMs + backoffMs(PAUSE_MS, this.#missedRounds++);
    await sleep(timers, ceilingMs * fraction(random));
  }
}

/** A longer memory may tell what became of a request. It changes only the answer, and never what is proposed. */
function toldByHistory(
  unknown: ChangeEffect | StepEffect,
  told: ChangeEffect | StepEffect,
  before: LinearizableState,
): ChangeEffect | StepEffect {
  const isAnswer =
    told.type === "repeated" ||
    told.type === "versionMismatch" ||
    told.type === "fenced" ||
    !("state" in told);
  return isAnswer ? { ...told, state: ("state" in unknown && unknown.state) || before } : unknown;
}

function isFirstAttempt(request: PendingChange | PendingStep): boolean {
  return request.kind === "change" && !request.change.retry && request.basedOn === undefined;
}

/** Whether the plan refuses first attempts, and does nothing else. No earlier proposal must then be made void. */
function onlyRefuses(open: readonly Pending[], { effects }: Plan): boolean {
  return open.every((request) => {
    if (request.kind === "read") return !request.needsRound;
    const type = effects.get(request)?.type;
    return isFirstAttempt(request) && REFUSALS.has(type);
  });
}

/** The version that a change asks for, if only one of all such changes can find it in a round. */
function exclusiveVersionOf({ ifVersion, sinceVersion }: LinearizableChange): number | undefined {
  return ifVersion || sinceVersion !== undefined ? ifVersion : undefined;
}

function floorsOf(open: readonly Pending[]): Record<"lowest" | "highest" | "ofRetries", number> {
  const floors = { lowest: Number.POSITIVE_INFINITY, highest: 0, ofRetries: 0 };
  for (const request of open) {
    if (request.kind !== "change" || request.isAnswered) continue;
    const { sinceVersion, retry, ifVersion } = request.change;
    if (sinceVersion === undefined) continue;
    floors.lowest = Math.min(floors.lowest, sinceVersion);
    floors.highest = Math.max(floors.highest, sinceVersion);
    if (retry && ifVersion === 0 && isUsableFloor(sinceVersion))
      floors.ofRetries = Math.max(floors.ofRetries, sinceVersion);
  }
  return floors;
}

/** No read tells whether an increment has counted. So its key always gets a history. */
function isIncrement(request: Pending): boolean {
  return request.kind === "change" && request.change.increment !== undefined;
}

function needsNoRound(request: Pending): request is PendingRead {
  return request.kind === "read" && !request.needsRound;
}

/** The latest epoch that the client of a request has heard of. */
function sinceEpochOf(request: Pending): number {
  if (request.kind === "read") return 0;
  const asked = request.kind === "step" ? request.step : request.change;
  if (!("sinceEpoch" in asked)) return 0;
  const { sinceEpoch, knownVersion = 0, voidBelow = 0 } = asked;
  const floor = "sinceVersion" in asked ? (asked.sinceVersion ?? 0) : 0;
  return Math.max(sinceEpoch, epochOf(Math.max(floor, knownVersion, voidBelow)));
}

/** Copies values and rows, which may be views of whole messages. */
function withOwnBytes(state: LinearizableState, encoded: Uint8Array): LinearizableState {
  const { content, intent, commits } = state;
  if (intent !== undefined || commits !== undefined) return decodeState(encoded.slice());
  if (content === undefined) return state;
  return { ...state, content: { ...content, value: content.value.slice() } };
}
