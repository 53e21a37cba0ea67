import type { NodeId } from "@coterie/core";
import type { KeyRange, RangeQuestion, RangeRows } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import { EpochAgreement } from "../epoch-agreement.ts";
import type { Failed } from "../outcomes.ts";
import { groupsOf } from "../quorum-tally.ts";
import { HedgedRead } from "../read/hedged-read.ts";
import type { ReadRequest, ReadTools } from "../read/read.ts";
import { ReadEra } from "../read/read-era.ts";
import { candidatesOf } from "../read/read-fan-out.ts";
import { type Candidate, ReadQuorum } from "../read/read-quorum.ts";
import { type Receipt, receiptOf } from "../receipt.ts";
import { detailOf, type ReplicaFailure } from "../replica-failure.ts";
import type { Placement, Ports } from "../replicas.ts";
import { tooFewOwners } from "../write/write-quorum.ts";

/** What range reads need of the replicas besides `Replicas`. */
interface RangeReplicas {
  /** Asks a node, this one included. Settles by the deadline. */
  readRange(
    from: NodeId,
    question: RangeQuestion,
    bucket: Bucket,
    deadlineMs: number,
  ): Promise<RangeRows | ReplicaFailure>;
}

/** What all steps of a page have in common. `rowKey` and `nowMs` are as in `RangeQuestion`. */
export interface GroupRead extends Omit<ReadRequest, "monotonic"> {
  readonly nowMs: number;
  /** No replica sends versions. A key that is live at all of them, with the same causality, comes with `UNREAD`. */
  readonly keysSuffice?: boolean | undefined;
  readonly replicas: RangeReplicas;
}

interface StepRequest {
  readonly read: GroupRead;
  readonly range: KeyRange;
  readonly limit: number;
  readonly required: number;
}

export type StepOutcome =
  | { readonly type: "ok"; readonly answers: readonly RangeRows[]; readonly receipt: Receipt }
  | Failed;

/** The state of a step under one ring and one era. */
interface Attempt {
  readonly placement: Placement;
  readonly candidates: readonly Candidate[];
  readonly quorum: ReadQuorum;
  readonly era: ReadEra;
  readonly counted: (Candidate & { readonly rows: RangeRows })[];
  readonly failures: string[];
  /** The nodes that were asked for versions, and have not failed. */
  readonly withVersions: Set<NodeId>;
}

/**
 * One step of a range read: it gathers the answers of R replicas, and keeps rules 6 to 8 (see `readPage`). Replicas are
 * chosen, replaced and hedged as for a get. One sends versions, the others only causality.
 */
export class RangeStep extends HedgedRead {
  readonly #ports: Ports;
  readonly #tools: ReadTools;
  readonly #request: StepRequest;
  readonly #answer: (outcome: StepOutcome) => void;
  readonly #agreement: EpochAgreement;
  #attempt: Attempt;
  #isAnswered = false;

  constructor(
    ports: Ports,
    tools: ReadTools,
    request: StepRequest,
    answer: (outcome: StepOutcome) => void,
  ) {
    super(ports, tools.hedges, request.read.deadlineMs);
    this.#ports = ports;
    this.#tools = tools;
    this.#request = request;
    this.#answer = answer;
    this.#agreement = new EpochAgreement(ports);
    this.#attempt = this.#newAttempt();
  }

  begin(): void {
    const monotonicMs = this.#ports.clock.monotonicMs();
    this.beginHedging(monotonicMs);
    this.#evaluate();
    if (!this.#isAnswered) this.#tools.timers.begin(this, monotonicMs);
  }

  #newAttempt(lastClosed = 0): Attempt {
    const { replicas } = this.#ports;
    const { read, required } = this.#request;
    const { strict, eachRegion } = read.consistency;
    const placement = replicas.placement(read.rowKey, read.bucket, eachRegion);
    const fallbacks = strict ? [] : placement.fallbacks;
    return {
      placement,
      candidates: candidatesOf(placement, fallbacks, replicas),
      quorum: new ReadQuorum({
        groups: groupsOf(placement.readGroups, required, placement.regions),
        strict,
        fallbacks,
      }),
      era: new ReadEra(lastClosed),
      counted: [],
      failures: [],
      withVersions: new Set(),
    };
  }

  /** Every event ends here. */
  #evaluate(): void {
    const { quorum, candidates, counted, withVersions, placement } = this.#attempt;
    const { readGroups } = placement;
    if (quorum.outcome.type === "pending") {
      for (const next of quorum.choose(candidates)) this.#ask(next, withVersions.size > 0);
    } else if (quorum.outcome.type === "unreachable") {
      const fewest = Math.min(...readGroups.map((group) => group.length));
      const isSmall = fewest < this.#request.required;
      this.#fail("unreachable", ...(isSmall ? [tooFewOwners(fewest)] : []));
    } else if (counted.some(({ role }) => role === "primary")) {
      this.#conclude();
    } else if (!quorum.awaited.some((node) => readGroups.flat().includes(node))) {
      this.#fail(
        "unreachable",
        "no primary is among them, and fallbacks have only some keys of a group",
      );
    }
  }

  #ask(candidate: Candidate, hasVersions: boolean): void {
    const attempt = this.#attempt;
    const { read, range, limit } = this.#request;
    const causalityOnly = hasVersions || read.keysSuffice === true;
    const { rowKey, nowMs, bucket, replicas } = read;
    const { from, to, reverse } = range;
    const { epoch } = attempt.placement;
    const asFallback = candidate.role === "fallback";
    if (!causalityOnly) attempt.withVersions.add(candidate.node);
    const onReply = (reply: RangeRows | ReplicaFailure): void => {
      if (this.#isAnswered || this.#attempt !== attempt) return;
      if (reply.type === "range") this.#onRows(candidate, reply);
      else if (reply.type === "refused" && reply.reason === "epoch")
        this.#onOtherEpoch(candidate, reply);
      else this.#onFailure(candidate, detailOf(reply));
      if (!this.#isAnswered) this.#evaluate();
    };
    const question = { epoch, rowKey, from, to, reverse, limit, nowMs, causalityOnly, asFallback };
    replicas
      .readRange(candidate.node, question, bucket, this.deadlineMs)
      .then(onReply, (error) => onReply({ type: "lost", reason: String(error) }));
  }

  #onRows(candidate: Candidate, rows: RangeRows): void {
    const { era, quorum, counted } = this.#attempt;
    const { node, role } = candidate;
    const fit = era.add(rows.era);
    if (fit === "outdatesOthers") this.#attempt = this.#newAttempt(era.lastClosed);
    else if (fit === "outdated") this.#onFailure(candidate, "its copy is from before a collection");
    else if (rows.recovering)
      this.#onFailure(candidate, "is recovering, its data may be incomplete");
    else {
      counted.push({ node, role, rows });
      quorum.add({ node, role, type: "counted" });
    }
  }

  #onFailure({ node, role }: Candidate, why: string): void {
    const { quorum, failures, withVersions } = this.#attempt;
    withVersions.delete(node);
    quorum.add({ node, role, type: "failed" });
    failures.push(`${node}: ${why}`);
  }

  /** If the other node had the older ring, it alone is asked again. Otherwise the step begins again. */
  #onOtherEpoch(candidate: Candidate, { epoch, detail }: { epoch: number; detail: string }): void {
    const attempt = this.#attempt;
    attempt.withVersions.delete(candidate.node);
    attempt.quorum.setAside(candidate);
    this.#agreement.seek(candidate.node, epoch, this.deadlineMs, (agreed) => {
      if (this.#isAnswered || this.#attempt !== attempt) return;
      attempt.quorum.expect(candidate);
      const next = this.#newAttempt();
      if (!agreed) this.#onFailure(candidate, detail);
      else if (next.placement.epoch === attempt.placement.epoch) this.#ask(candidate, false);
      else this.#attempt = next;
      this.#evaluate();
    });
  }

  /** A step reads many rows, so it may take some times as long as the recent calls to its replicas. */
  protected usualMs(p95Ms: number): number {
    return HEDGE_FACTOR * Math.max(1, p95Ms);
  }

  protected get quorum(): ReadQuorum {
    return this.#attempt.quorum;
  }

  protected askSpare(spare: Candidate): void {
    const { quorum, counted, withVersions } = this.#attempt;
    const hasVersions = counted.some(({ node }) => withVersions.has(node));
    quorum.ask(spare);
    this.#ask(spare, hasVersions);
  }

  protected get spare(): Candidate | undefined {
    const { quorum, candidates } = this.#attempt;
    return quorum.spare(candidates.filter(({ node }) => !this.#ports.replicas.isDown(node)));
  }

  onDeadline(): void {
    this.#fail("deadline", "the deadline passed");
  }

  #conclude(): void {
    const { placement, counted } = this.#attempt;
    const receipt = receiptOf({
      kind: "r",
      epoch: placement.epoch,
      coordinator: this.#ports.replicas.self,
      required: this.#request.required,
      acknowledged: counted,
      groups: placement.readGroups,
      regions: placement.regions,
      bucket: this.#request.read.bucket,
    });
    this.#finish({ type: "ok", answers: counted.map(({ rows }) => rows), receipt });
  }

  #fail(reason: Failed["reason"], ...causes: string[]): void {
    const { quorum, failures } = this.#attempt;
    const { required, received } = quorum.progress;
    const detail = `the range read ${quorum.whyTooFew([...causes, ...failures])}`;
    this.#finish({ type: "failed", reason, required, received, detail });
  }

  #finish(outcome: StepOutcome): void {
    this.#isAnswered = true;
    this.#tools.timers.end(this);
    this.#answer(outcome);
  }
}

const HEDGE_FACTOR = 3;
