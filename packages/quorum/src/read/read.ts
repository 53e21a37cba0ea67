import type { NodeId, RowKey } from "@coterie/core";
import type { RoundNumber } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import { EpochAgreement } from "../epoch-agreement.ts";
import type { FailureReason, GetOutcome } from "../outcomes.ts";
import { type Receipt, receiptOf } from "../receipt.ts";
import type { Ports } from "../replicas.ts";
import type { RequestTimers } from "../request-timers.ts";
import { type Consistency, requiredCount } from "../required-count.ts";
import { tooFewOwners } from "../write/write-quorum.ts";
import type { HedgeBudget } from "./hedge-budget.ts";
import { HedgedRead } from "./hedged-read.ts";
import { ReadFanOut, type ReadFanOutListener } from "./read-fan-out.ts";
import type { Candidate, ReadQuorum } from "./read-quorum.ts";
import type { ReadRepair } from "./read-repair.ts";
import { WriteBack } from "./write-back.ts";

/** A read of one row. */
export interface ReadRequest {
  readonly rowKey: RowKey;
  readonly bucket: Bucket;
  /** Chooses r, and whether fallbacks count. */
  readonly consistency: Consistency;
  /**
   * Before it answers, the read stores its result on enough primaries that no later monotonic read with the same r or a
   * higher one returns anything older. Only primaries count for such a read.
   */
  readonly monotonic: boolean;
  /** The caller is answered by this time (monotonic clock, milliseconds). */
  readonly deadlineMs: number;
}

/** What the reads of one coordinator share. */
export interface ReadTools {
  readonly hedges: HedgeBudget;
  readonly repairs: ReadRepair;
  readonly timers: RequestTimers;
  /** See `ReadFanOutOptions`. A node does not: it saves the calls, and compares its replicas in the background. */
  readonly asksAllPrimaries?: true;
}

/** Whether two reads of one row may get the same result. */
export function areReadsAlike(a: ReadRequest, b: ReadRequest): boolean {
  return (
    a.bucket === b.bucket &&
    a.monotonic === b.monotonic &&
    a.consistency.strict === b.consistency.strict &&
    a.consistency.count === b.consistency.count &&
    a.consistency.level === b.consistency.level
  );
}

/**
 * Carries out one read (Dynamo §4.5). It asks the R best replicas, one for the version set and the others for its
 * causality only. When a replica fails, the next one is asked at once. When one is late, or silent for longer than its
 * recent p95, another one is asked as well (`HedgedRead`).
 *
 * `answer` is called once: when R replies count, when that has become impossible, or at the deadline. Later replies
 * still serve read repair.
 */
export function read(
  ports: Ports,
  tools: ReadTools,
  request: ReadRequest,
  answer: (outcome: GetOutcome) => void,
): void {
  const required = requiredCount("r", request.consistency, request.bucket);
  if (required.type === "invalid") answer(required);
  else new ReadFlow(ports, tools, request, required.count, answer).begin();
}

/**
 * Carries out one read. A `ReadFanOut` asks the replicas. The result of a monotonic read is written back. The caller is
 * answered once, and stale replicas are repaired. Every event ends in `#evaluate`.
 */
class ReadFlow extends HedgedRead implements ReadFanOutListener {
  readonly #ports: Ports;
  readonly #tools: ReadTools;
  readonly #request: ReadRequest;
  readonly #required: number;
  readonly #answer: (outcome: GetOutcome) => void;
  readonly #agreement: EpochAgreement;
  #fanOut: ReadFanOut;
  #writeBack: WriteBack | undefined;
  #isAnswered = false;

  constructor(
    ports: Ports,
    tools: ReadTools,
    request: ReadRequest,
    required: number,
    answer: (outcome: GetOutcome) => void,
  ) {
    super(ports, tools.hedges, request.deadlineMs);
    this.#ports = ports;
    this.#tools = tools;
    this.#request = request;
    this.#required = required;
    this.#answer = answer;
    this.#agreement = new EpochAgreement(ports);
    this.#fanOut = this.#newFanOut();
  }

  begin(): void {
    const monotonicMs = this.#ports.clock.monotonicMs();
    if (this.deadlineMs <= monotonicMs) {
      this.#fail("deadline", ["the deadline had passed on arrival"]);
      return;
    }
    this.beginHedging(monotonicMs);
    this.#fanOut.begin();
    if (!this.#isAnswered) this.#tools.timers.begin(this, monotonicMs);
  }

  #newFanOut(lastClosed = 0): ReadFanOut {
    const { rowKey, bucket, consistency, monotonic, deadlineMs } = this.#request;
    return new ReadFanOut(this, {
      replicas: this.#ports.replicas,
      rowKey,
      bucket,
      placement: this.#ports.replicas.placement(rowKey, bucket, consistency.eachRegion),
      required: this.#required,
      strict: consistency.strict || monotonic,
      deadlineMs,
      lastClosed,
      asksAllPrimaries: this.#tools.asksAllPrimaries === true,
    });
  }

  // The fan-out calls these (`ReadFanOutListener`).

  get isCallerWaiting(): boolean {
    return !this.#isAnswered;
  }

  onReply(fanOut: ReadFanOut): void {
    if (this.#fanOut === fanOut) this.#evaluate();
  }

  onCollected(fanOut: ReadFanOut, lastClosed: RoundNumber): void {
    if (this.#fanOut === fanOut) this.#beginAnew(lastClosed);
  }

  /** If the other node had the older ring, it alone is asked again. Otherwise the read starts again. */
  onOtherEpoch(
    fanOut: ReadFanOut,
    node: NodeId,
    epoch: number,
    resume: (agreed: boolean) => void,
  ): void {
    if (this.#fanOut !== fanOut) return;
    this.#agreement.seek(node, epoch, this.#request.deadlineMs, (agreed) => {
      if (this.#fanOut !== fanOut || this.#isAnswered) return;
      const next = this.#newFanOut();
      if (!agreed || next.placement.epoch === fanOut.placement.epoch) {
        resume(agreed);
      } else {
        this.#fanOut = next;
        this.#writeBack = undefined;
        next.begin();
      }
    });
  }

  /**
   * Reads again, because the rows that were read have been collected meanwhile. If the caller was already answered, the
   * old result must at least not be used for repairs.
   */
  #beginAnew(lastClosed: RoundNumber): void {
    this.#fanOut = this.#newFanOut(lastClosed);
    if (this.#isAnswered) return;
    this.#writeBack = undefined;
    this.#fanOut.begin();
  }

  #evaluate(): void {
    if (this.#isAnswered) {
      this.#repair();
    } else if (this.#writeBack === undefined) {
      const { outcome } = this.#fanOut.quorum;
      if (outcome.type === "reached" && !this.#fanOut.isBlank) this.#conclude();
      else if (outcome.type === "reached" && !this.#fanOut.askOneMore())
        this.#fail("unreachable", []);
      if (outcome.type === "unreachable") this.#fail("unreachable", this.#ownersCause());
    }
  }

  /** The cause of a failure, if the cluster is too small for the read. */
  #ownersCause(): string[] {
    const sizes = this.#fanOut.placement.readGroups.map((group) => group.length);
    const fewest = Math.min(...sizes);
    return fewest < this.#required ? [tooFewOwners(fewest)] : [];
  }

  #conclude(): void {
    const { quorum, merge, placement } = this.#fanOut;
    const receipt = receiptOf({
      kind: "r",
      epoch: placement.epoch,
      coordinator: this.#ports.replicas.self,
      required: this.#required,
      acknowledged: quorum.acknowledged,
      groups: placement.readGroups,
      regions: placement.regions,
      bucket: this.#request.bucket,
    });
    if (this.#request.monotonic && !merge.isEmpty) this.#startWriteBack(receipt);
    else this.#finish({ type: "ok", versions: merge.encoded, era: this.#fanOut.era, receipt });
  }

  #startWriteBack(receipt: Receipt): void {
    const { rowKey, bucket, deadlineMs } = this.#request;
    const fanOut = this.#fanOut;
    const { merge, placement, era } = fanOut;
    const versions = merge.encoded;
    const writeBack = new WriteBack({
      replicas: this.#ports.replicas,
      placement,
      rowKey,
      bucket,
      r: this.#required,
      versions,
      era,
      deadlineMs,
      holds: (node) => merge.holds(node),
      onOtherEpoch: (node, epoch, resume) => this.onOtherEpoch(fanOut, node, epoch, resume),
      onCollected: () => {
        // Every owner is swept before any owner deletes, so replies from the previous era are too old by now.
        if (this.#writeBack === writeBack) this.#beginAnew((era?.swept ?? 0) + 1);
      },
      onOutcome: (outcome, failures) => {
        if (this.#writeBack !== writeBack) return;
        if (outcome.type === "reached") this.#finish({ type: "ok", versions, era, receipt });
        else this.#fail("unreachable", ["too few primaries took the write-back", ...failures]);
      },
    });
    this.#writeBack = writeBack;
    writeBack.begin();
    // The write-back has sent the result to every stale replica, so read repair has nothing to do.
    merge.takeStale();
  }

  protected get quorum(): ReadQuorum {
    return this.#fanOut.quorum;
  }

  protected get spare(): Candidate | undefined {
    return this.#fanOut.spare;
  }

  protected askSpare(spare: Candidate): void {
    this.#fanOut.askSpare(spare);
  }

  protected usualMs(p95Ms: number): number {
    return p95Ms;
  }

  override goAround(): void {
    super.goAround();
    this.#fanOut.fetchUnresolved();
  }

  onDeadline(): void {
    this.#fail("deadline", ["the deadline passed"]);
  }

  #fail(reason: FailureReason, causes: readonly string[]): void {
    const { required, received } = (this.#writeBack ?? this.#fanOut).quorum.progress;
    const detail = this.#whyFailed([...causes, ...this.#fanOut.failures]);
    this.#finish({ type: "failed", reason, required, received, detail });
  }

  #whyFailed(causes: readonly string[]): string {
    const { quorum, isBlank } = this.#fanOut;
    if (this.#writeBack !== undefined) {
      const { progress, where } = this.#writeBack.quorum;
      return `the read needs ${progress.required} primaries${where} to hold what it returns (${causes.join("; ")})`;
    }
    return isBlank && quorum.outcome.type === "reached"
      ? `no primary of the key answered, and no fallback keeps anything of it: it may exist all the same (${causes.join("; ")})`
      : `the read ${quorum.whyTooFew(causes)}`;
  }

  #finish(outcome: GetOutcome): void {
    if (this.#isAnswered) return;
    this.#isAnswered = true;
    this.#tools.timers.end(this);
    this.#answer(outcome);
    this.#repair();
  }

  #repair(): void {
    const { rowKey, bucket } = this.#request;
    const { merge, placement, era } = this.#fanOut;
    const { replicas } = this.#ports;
    for (const node of merge.takeStale()) {
      if (!placement.writeGroups.some((group) => group.includes(node))) continue;
      this.#tools.repairs.add({ node, rowKey, bucket, versions: merge.encoded, era, replicas });
    }
  }
}
