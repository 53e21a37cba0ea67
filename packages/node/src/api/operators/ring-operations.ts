import { create } from "@bufbuild/protobuf";
import { isNodeId, type NodeId, nodesInWords, sleep } from "@coterie/core";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import { cellsOf, ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import {
  abortChange,
  beginChange,
  type ChangeRequest,
  type ChangeVerdict,
  cellAdvice,
  changeAsOrdered,
  copyProgressOf,
  dutiesAround,
  foreseenBlockers,
  handoverBlockers,
  nameRegion,
  nextStep,
  nodesOf,
  pauseChange,
  planChange,
  type QuorumRules,
  type ReplaceOutcome,
  type RingReports,
  resumeChange,
  throttleChange,
  weakestRules,
} from "@coterie/rebalance";
import {
  type AmendRingChangeRequest,
  AmendRingChangeRequest_Order,
  type AmendRingChangeResponse,
  AmendRingChangeResponseSchema,
  type BeginRingChangeRequest,
  type BeginRingChangeResponse,
  BeginRingChangeResponseSchema,
  Error_Code,
  type GetRingChangeResponse,
  GetRingChangeResponseSchema,
  type GetStatusResponse,
  type NodeStatus,
  type RegionChange,
  RegionChangeSchema,
  RingBlockerSchema,
  type RingChangeState,
  RingChangeStateSchema,
  RingPlanSchema,
} from "@coterie/wire";
import { allRulesOf, replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { type RingAdviceParts, ringAdvice } from "./ring-advice.ts";

export interface RingOperationsParts
  extends RingAdviceParts,
    CoreWith<"readiness" | "membership" | "reportPoller"> {
  /** Used to estimate how much each node holds. */
  readonly status: () => Promise<GetStatusResponse | Failure>;
}

const CHANGE_ID = /^[0-9a-f]{16}$/;
/** How often an abort looks whether linearizable keys are safe, and the pause in between. */
const HANDOVER = { polls: 10, pauseMs: 300 };
/** Files that are more than this many times as large as their rows are mostly empty, and say nothing about new rows. */
const DISK_OVERHEAD_MAX = 3;
/** An owner whose free disk is less than this share of its files may have no room for what a join gives it. */
const ROOM_MIN = 0.2;

const ORDERS: Readonly<
  Record<
    AmendRingChangeRequest_Order,
    ((record: RingRecord, request: AmendRingChangeRequest) => ChangeVerdict) | undefined
  >
> = {
  [AmendRingChangeRequest_Order.UNSPECIFIED]: undefined,
  [AmendRingChangeRequest_Order.FORCE]: undefined,
  [AmendRingChangeRequest_Order.PAUSE]: pauseChange,
  [AmendRingChangeRequest_Order.RESUME]: (record, { acceptLoss }) =>
    resumeChange(record, acceptLoss),
  [AmendRingChangeRequest_Order.NAME_REGION]: (record, { region = "" }) =>
    nameRegion(record, region),
  [AmendRingChangeRequest_Order.ABORT]: abortChange,
  [AmendRingChangeRequest_Order.THROTTLE]: (record, { throttle }) =>
    throttleChange(record, throttle === 0 ? undefined : throttle),
};

/** Begins, steers and reports ring changes for operators, from any node. Never throws. */
export class RingOperations {
  readonly #parts: RingOperationsParts;

  constructor(parts: RingOperationsParts) {
    this.#parts = parts;
  }

  /**
   * Writes the first record of a change, or with `plan` only says what would move. A request that is repeated with the
   * same id succeeds, and begins nothing.
   */
  async begin(request: BeginRingChangeRequest): Promise<BeginRingChangeResponse | Failure> {
    const { cluster, ringRegister, reportPoller } = this.#parts;
    const change = this.#checkedChange(request);
    if (!("kind" in change)) return change;
    const statuses = this.#parts.status().then((status) => (isFailure(status) ? [] : status.nodes));
    const full = change.kind === "join" ? (await statuses).filter(isNearlyFull) : [];
    const attempt = new BeginAttempt(request, (record) =>
      this.#decideFirstRecord(record, change, request, new Set(full.map(({ id }) => id))),
    );
    if (request.plan) {
      const verdict = attempt.decide(cluster.ring.record);
      if (verdict.type === "refused") return failure(Error_Code.INVALID, verdict.reason);
      const awaited = foreseenBlockers(verdict.record, await reportPoller.poll(), cluster.givenUp);
      const plan = this.#planOf(verdict.record, await statuses);
      plan.waitsFor = awaited.map((blocker) => create(RingBlockerSchema, blocker));
      return create(BeginRingChangeResponseSchema, { plan });
    }
    const outcome = await ringRegister.replaceRecord((record) => attempt.decide(record));
    // A repeated request is refused because its change is running already. For the operator, that is a success.
    const hasBegunBefore =
      outcome.type === "refused" && attempt.firstRecord?.change?.id === request.id;
    if (!hasBegunBefore && outcome.type !== "done") return this.#failureOf(outcome);
    const plan = this.#planOf(attempt.firstRecord!, await statuses);
    return create(BeginRingChangeResponseSchema, { plan, state: await this.#state() });
  }

  /** The change that the operator asks for, or why this node does not accept the request. */
  #checkedChange(request: BeginRingChangeRequest): ChangeRequest | Failure {
    const { cluster, readiness } = this.#parts;
    if (readiness.ringRefusal) return readiness.ringRefusal;
    const { id, plan, throttle } = request;
    if (!plan && !CHANGE_ID.test(id)) {
      return failure(
        Error_Code.INVALID,
        `"${id}" is no id of a change: draw 16 hexadecimal digits`,
      );
    }
    if (cluster.rivals.length > 0) return forcedTwice(cluster.rivals);
    const change = changeFromWire(request);
    if (typeof change === "string") return failure(Error_Code.INVALID, change);
    return isThrottle(throttle) ? change : badThrottle(throttle);
  }

  /** Pauses, resumes, throttles or aborts the running change, forces a ring, or names its region. */
  async amend(request: AmendRingChangeRequest): Promise<AmendRingChangeResponse | Failure> {
    const { cluster, readiness, ringRegister } = this.#parts;
    if (readiness.ringRefusal) return readiness.ringRefusal;
    if (request.order === AmendRingChangeRequest_Order.FORCE) return this.#force(request.gone);
    if (cluster.rivals.length > 0) return forcedTwice(cluster.rivals);
    const decide = ORDERS[request.order];
    if (decide === undefined) {
      return failure(
        Error_Code.INVALID,
        "say whether to pause, to resume, to throttle or to abort",
      );
    }
    if (!isThrottle(request.throttle)) return badThrottle(request.throttle);
    const why = decide === abortChange ? await this.#whyUnsafeToAbort() : undefined;
    if (why !== undefined) {
      return failure(Error_Code.INVALID, `${why}: \`coterie ring status\` names the next command`);
    }
    const outcome = await ringRegister.replaceRecord((record) =>
      request.id === "" || record.change?.id === request.id
        ? decide(record, request)
        : {
            type: "refused",
            reason: `change ${request.id} is over, and nothing was done: see \`coterie ring status\``,
          },
    );
    if (outcome.type !== "done") return this.#failureOf(outcome);
    return create(AmendRingChangeResponseSchema, { state: await this.#state() });
  }

  async #whyUnsafeToAbort(): Promise<string | undefined> {
    const { cluster, reportPoller, timers } = this.#parts;
    const { owners, linearizable } = cluster.ring.record;
    if (owners.every(({ id }) => cluster.givenUp.has(id)))
      return "all old owners were given up, so an abort would leave no owner";
    if (linearizable === undefined) return undefined;
    for (let polls = 1; ; polls++) {
      const [blocker] = handoverBlockers(await reportPoller.poll(), "old");
      if (blocker === undefined) return undefined;
      if (polls === HANDOVER.polls)
        return `an abort is not safe now (${blocker.node}: ${blocker.reason})`;
      await sleep(timers, HANDOVER.pauseMs);
    }
  }

  async #force(gone: readonly NodeId[]): Promise<AmendRingChangeResponse | Failure> {
    const outcome = await this.#parts.ringRegister.force(gone);
    if (outcome.type !== "done") return this.#failureOf(outcome);
    return create(AmendRingChangeResponseSchema, { state: await this.#state() });
  }

  /**
   * Says how far the change has come. With `newest`, it first asks a majority for the ring, which this node may lack.
   * With `advice`, it says what to do about lost owners, and names the buckets that the caller `maySee`.
   */
  async progress(
    { newest, advice }: { newest?: boolean; advice?: boolean | undefined } = {},
    maySee: (bucket: string) => boolean = () => true,
  ): Promise<GetRingChangeResponse | Failure> {
    const { readiness, ringRegister } = this.#parts;
    if (readiness.ringRefusal) return readiness.ringRefusal;
    const read = newest ? await ringRegister.newestRecord() : undefined;
    if (read?.type === "failed") return this.#failureOf(read);
    if (!advice) return create(GetRingChangeResponseSchema, { state: await this.#state() });
    const [reports, status] = await Promise.all([
      this.#parts.reportPoller.poll(),
      this.#parts.status(),
    ]);
    if (isFailure(status)) return status;
    return create(GetRingChangeResponseSchema, {
      state: await this.#state(reports),
      advice: await ringAdvice(this.#parts, reports, status.nodes, maySee),
    });
  }

  async #failureOf(outcome: NotDone): Promise<Failure> {
    const status = outcome.type === "refused" ? undefined : await this.#parts.status();
    return failureOf(outcome, status === undefined || isFailure(status) ? [] : status.nodes);
  }

  /** Lets `beginChange` decide, with what this node knows of the members. */
  #decideFirstRecord(
    record: RingRecord,
    changeRequest: ChangeRequest,
    { id, acceptLoss, throttle }: BeginRingChangeRequest,
    full: ReadonlySet<NodeId>,
  ): ChangeVerdict {
    const { self, cluster, membership, peers, buckets, defaultN } = this.#parts;
    const members = new Map<NodeId, boolean>([[self, true]]);
    const perhapsAlive = new Set<NodeId>();
    for (const { id: member, state } of membership.others) {
      members.set(member, state === "alive");
      if (state === "suspect" || peers.isUp(member)) perhapsAlive.add(member);
    }
    // After a start, this node may have a link to an owner before it knows it as a member.
    for (const owner of record.owners) {
      if (!members.has(owner.id) && peers.isUp(owner.id)) perhapsAlive.add(owner.id);
    }
    const largestN = Math.max(defaultN, ...replicationFactorsOf(buckets.list()));
    const { givenUp } = cluster;
    const options = { id, acceptLoss, members, perhapsAlive, largestN, defaultN, givenUp, full };
    return beginChange(record, changeRequest, throttle === 0 ? options : { ...options, throttle });
  }

  #planOf(record: RingRecord, statuses: readonly NodeStatus[]) {
    const rules = this.#rules();
    const ring = new RingView(record);
    const bytes = this.#bytesPerReplica(rules, statuses);
    const { placements, nodes, bytes: all } = planChange(ring, rules, () => bytes);
    const needs = new Map(nodes.map((node) => [node.id, diskNeed(node.id, node.bytes, statuses)]));
    const skipping = this.#skipping(ring, needs);
    return create(RingPlanSchema, {
      placements: placements.map(({ fullest, ...placement }) => ({
        ...placement,
        fullest: fullest.node,
        fullestHolds: fullest.holds,
        fullestCap: fullest.cap,
      })),
      nodes: nodes.map(({ id, gained, lost, bytes: copied }) => ({
        id,
        ...(ring.regionOf(id) && { region: ring.regionOf(id)! }),
        gained: [...gained],
        lost: [...lost],
        bytes: copied,
        ...needs.get(id),
        ...(skipping.includes(id) && { diskBytes: needs.get(id)!.diskFreeBytes! }),
      })),
      bytes: all,
      regions: regionChanges(ring),
      cells: cellsAfter(record),
      advice: [...skipping.map(skipsInWords), ...cellAdvice(record, this.#parts.defaultN)],
    });
  }

  /** The old owners that lack room for what they gain in a join, and without whose copies it can end. */
  #skipping(ring: RingView, needs: ReadonlyMap<NodeId, DiskNeed>): NodeId[] {
    const { change, owners } = ring.record;
    const full = owners
      .map(({ id }) => id)
      .filter((id) => {
        const { diskBytes = 0, diskFreeBytes = Infinity } = needs.get(id) ?? {};
        return diskBytes > diskFreeBytes;
      });
    if (change?.kind !== "join" || full.length === 0) return [];
    const duties = dutiesAround(ring, this.#bucketRules(), ({ node }) => full.includes(node));
    return full.filter((id) => duties.every(({ node }) => node !== id));
  }

  /**
   * Estimates the size of one partition at one replica, as the average over all nodes. That is close, because rows
   * spread evenly over the hash space. It is less exact if buckets with different N differ in size, or while a node is
   * still counting its rows.
   */
  #bytesPerReplica(rules: readonly QuorumRules[], nodes: readonly NodeStatus[]): number {
    const { ring } = this.#parts.cluster;
    let bytes = 0;
    let replicas = 0;
    for (const { id, rowBytes } of nodes) {
      const held = rules.reduce(
        (sum, { n }) => sum + ring.ownersRing(n).partitionsOf(id).length,
        0,
      );
      if (held === 0 || rowBytes === 0) continue;
      bytes += rowBytes;
      replicas += held;
    }
    return replicas === 0 ? 0 : bytes / replicas;
  }

  /** What must be copied for the buckets that this node knows, and for those that are created by their first use. */
  #rules(): readonly QuorumRules[] {
    return weakestRules(new Map([[this.#parts.self, { rules: this.#bucketRules() }]]));
  }

  #bucketRules(): readonly QuorumRules[] {
    const { buckets, cluster } = this.#parts;
    return allRulesOf(buckets.list(), cluster.ring.record);
  }

  async #state(polled?: RingReports): Promise<RingChangeState> {
    const { cluster, reportPoller } = this.#parts;
    const reports = polled ?? (await reportPoller.poll());
    const { ring } = cluster;
    const { epoch, phase } = ring.record;
    const change = ring.record.change && changeAsOrdered(ring.record);
    const step = nextStep(ring, reports, cluster.givenUp);
    const { done, total } = copyProgressOf(ring, reports, () => true, cluster.givenUp);
    return create(RingChangeStateSchema, {
      epoch,
      phase,
      copied: done,
      toCopy: total,
      regions: regionChanges(ring, reports, cluster.givenUp),
      rivals: [...cluster.rivals],
      blockers: step.type === "wait" ? step.blockers.map((blocker) => ({ ...blocker })) : [],
      ...(change === undefined ? {} : { ...change, nodes: [...change.nodes] }),
      ...(change?.kind === "regroup" && { cells: cellsAfter(ring.record) }),
      ...(change?.kind === "weight" && {
        weight: ring.record.next.find(({ id }) => id === change.nodes[0])!.weight,
      }),
    });
  }
}

function isNearlyFull({ diskFull, diskSizeBytes, diskFreeBytes, diskBytes }: NodeStatus): boolean {
  return diskFull || (diskSizeBytes > 0 && diskFreeBytes < ROOM_MIN * diskBytes);
}

function skipsInWords(id: NodeId): string {
  return `${id} has no room for the partitions that it gains. The join ends without them, and ${id} gets them when it has deleted what it gives up. Until then, it is recovering them, and reads of their keys need the other replicas.`;
}

interface DiskNeed {
  readonly diskBytes: number;
  readonly diskFreeBytes?: number;
}

/** A node keeps what it gives up until the change ends. So it needs room for all that it copies. */
function diskNeed(id: NodeId, bytes: number, nodes: readonly NodeStatus[]): DiskNeed {
  const total = (field: "diskBytes" | "rowBytes") => nodes.reduce((sum, n) => sum + n[field], 0);
  const overhead = Math.min(DISK_OVERHEAD_MAX, total("diskBytes") / total("rowBytes"));
  const node = nodes.find((each) => each.id === id && each.diskSizeBytes > 0);
  return {
    diskBytes: bytes * Math.max(1, overhead || 1),
    ...(node && { diskFreeBytes: node.diskFull ? 0 : node.diskFreeBytes }),
  };
}

function cellsAfter({ next }: RingRecord) {
  if (next.every(({ cell }) => cell === undefined)) return [];
  return regionsOf(next).flatMap((region) =>
    [...cellsOf(ownersIn(next, region))].map(([name, members]) => ({
      name,
      owners: members.map(({ id }) => id),
      ...(region !== "" && { region }),
    })),
  );
}

/** What a change does to each region, and with `reports` how far it has come. Empty if the owners have no regions. */
function regionChanges(
  ring: RingView,
  reports?: RingReports,
  givenUp?: ReadonlySet<NodeId>,
): RegionChange[] {
  const { owners, next, phase } = ring.record;
  return ring.regions
    .filter((name) => name !== "")
    .map((name) => {
      const progress =
        reports && copyProgressOf(ring, reports, (id) => ring.regionOf(id) === name, givenUp);
      return create(RegionChangeSchema, {
        name,
        owners: ownersIn(owners, name).length,
        nextOwners: ownersIn(phase === "stable" ? owners : next, name).length,
        ...(progress && { copied: progress.done, toCopy: progress.total }),
      });
    });
}

/**
 * One request to begin a change. The register calls `decide` again each time another node has written first, and the
 * operator may have sent the same request before. This class makes sure that the change begins only once.
 */
class BeginAttempt {
  /** A record of the change, whether this request or an earlier attempt has begun it. */
  firstRecord: RingRecord | undefined;
  readonly #changeId: string;
  readonly #begin: (record: RingRecord) => ChangeVerdict;
  /** The epoch that the operator saw at the first attempt. If the request has 0, the first record read sets it. */
  #seenEpoch: number;

  constructor(
    { id, seenEpoch }: BeginRingChangeRequest,
    begin: (record: RingRecord) => ChangeVerdict,
  ) {
    this.#changeId = id;
    this.#seenEpoch = seenEpoch;
    this.#begin = begin;
  }

  decide(record: RingRecord): ChangeVerdict {
    this.#seenEpoch ||= record.epoch;
    if (record.change?.id === this.#changeId) {
      this.firstRecord = record;
    } else if (mayHaveBeenAborted(record, this.#seenEpoch)) {
      return refusedAsOutdated(record, this.#seenEpoch);
    }
    const verdict = this.#begin(record);
    if (verdict.type === "accepted") this.firstRecord = verdict.record;
    return verdict;
  }
}

/** Two sides of a network partition have each forced a ring. An operator must decide which one is given up. */
export function forcedTwice(rivals: readonly NodeId[]): Failure {
  return failure(
    Error_Code.INVALID,
    `the ring was forced on both sides of a network partition, so this node has another ring than ${nodesInWords(rivals)}. Choose the side to keep, and run \`coterie ring force --yes\` at one of its nodes`,
  );
}

/**
 * Whether an earlier attempt of this request may have begun the change, and an abort may have ended it. Beginning and
 * aborting each raise the epoch by one, so after two epochs both may have happened. The change must not begin again
 * with the same id, or nodes would count the copies that they made before the abort.
 */
function mayHaveBeenAborted({ epoch }: RingRecord, seenEpoch: number): boolean {
  return epoch >= seenEpoch + 2;
}

function refusedAsOutdated({ epoch }: RingRecord, seenEpoch: number): ChangeVerdict {
  return {
    type: "refused",
    reason: `the ring has gone on from epoch ${seenEpoch} to ${epoch} since you asked. Perhaps the change took place, or was taken back: see \`coterie ring status\`, and ask again if you still need it`,
  };
}

/** Whether the number is a valid throttle: 0 for none, or bytes per second. */
function isThrottle(throttle: number): boolean {
  return Number.isSafeInteger(throttle) && throttle >= 0;
}

function badThrottle(throttle: number): Failure {
  return failure(
    Error_Code.INVALID,
    `a throttle is a whole number of bytes per second, or 0, and not ${throttle}`,
  );
}

type NotDone = Exclude<ReplaceOutcome, { type: "done" }>;

/**
 * The error for a step that was not taken. It names the nodes that report a problem. An owner with a full disk, for
 * example, is alive but cannot take part, because it must store its vote.
 */
export function failureOf(outcome: NotDone, nodes: readonly NodeStatus[]): Failure {
  if (outcome.type === "refused") return failure(Error_Code.INVALID, outcome.reason);
  const degradedNodes = nodes.filter(({ degraded }) => degraded !== "");
  const reasons = [
    outcome.reason,
    ...degradedNodes.map(({ id, degraded }) => `${id} says: ${degraded}`),
  ];
  const reason = reasons.join(". ");
  return outcome.type === "failed"
    ? failure(Error_Code.UNAVAILABLE, `the ring was not changed: ${reason}`)
    : failure(
        Error_Code.IN_DOUBT,
        `the step may have been taken, see \`coterie ring status\`: ${reason}`,
      );
}

/** Returns the change that the operator asks for, or a sentence that says what is wrong with it. */
function changeFromWire({ change }: BeginRingChangeRequest): ChangeRequest | string {
  const request = requestOf(change);
  if (request === undefined) return "the request names no change of the ring";
  if (typeof request === "string") return request;
  const wrong = nodesOf(request).find((id) => !isNodeId(id));
  return wrong === undefined ? request : `"${wrong}" is not a node id`;
}

function requestOf(change: BeginRingChangeRequest["change"]): ChangeRequest | string | undefined {
  switch (change.case) {
    case "join": {
      const { nodes, zone, zones, weight, region, cell } = change.value;
      if (zones.length > 0 && zones.length !== nodes.length) return "name one zone for each node";
      return {
        kind: "join",
        nodes: nodes.map((id, i) => ({
          id,
          zone: zones[i] ?? zone,
          weight: weight === 0 ? 1 : weight,
          ...(region !== undefined && { region }),
          ...(cell && { cell }),
        })),
      };
    }
    case "leave":
      return { kind: "leave", nodes: change.value.nodes };
    case "replace":
      return { kind: "replace", old: change.value.old, by: change.value.by };
    case "replaceAll":
      return { kind: "replaceAll", pairs: change.value.pairs };
    case "remove":
      return { kind: "remove", nodes: change.value.nodes };
    case "weigh":
      return { kind: "weight", node: change.value.node, weight: change.value.weight };
    case "regroup": {
      const { cells, cell } = change.value;
      const nodes = cells.flatMap(({ name, owners }) => owners.map((id) => ({ id, cell: name })));
      return { kind: "regroup", nodes, ...(cell !== undefined && { cell }) };
    }
    case undefined:
      return undefined;
  }
}
