import { bytesEqual, type Clock, type RowKey, surplusKeys, toHex, xxh64 } from "@coterie/core";
import type { ProcessTime } from "@coterie/wire";
import { Error_Code, type UpdateRequest, weighChanges } from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { EraOfRequest, Tallies } from "./tallies.ts";
import { type Answer, isInDoubt, type Send, type TallyWrite } from "./tally-write.ts";

/** A call that was counted, or may have been. */
interface CountedIncrement {
  /** When its client began it (`UpdateRequest.counted_by`). All its attempts name the same time. */
  readonly begunMs: number;
  readonly arrivedMs: number;
  /** The answer to the attempt that was counted. */
  answer: Promise<Answer> | undefined;
  /** The write that has the increments. It is kept only while they are in doubt. */
  write: TallyWrite | undefined;
  bytes: number;
}

const KEPT_MS = 60_000;
/** About 50,000 calls. */
const BYTES_MAX = 32 << 20;
const CALL_BYTES = 600;
const OVERTAKEN_MAX = 20_000;

/**
 * Lets clients repeat increments. A call names the one process that may count it, and that process remembers it.
 *
 * An attempt of a call that is not remembered is counted only if the call cannot have been forgotten: it began after
 * all forgotten calls. That compares the times of calls with one another, so a wrong clock cannot make one count twice.
 */
export class RecentIncrements {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #startId: Uint8Array;
  readonly #tallies: Tallies;
  /** In the order in which they came. */
  readonly #calls = new Map<string, CountedIncrement>();
  #bytes = 0;
  #nextSweepMs = 0;
  #forgottenUpToMs = Number.NEGATIVE_INFINITY;
  /** The forgotten calls that named a time in the future lie in this span. They must not hide all earlier times. */
  readonly #forgottenAhead = { fromMs: Number.POSITIVE_INFINITY, toMs: Number.NEGATIVE_INFINITY };
  /**
   * When the calls began of which a repeat came first. Only for these can a first attempt come too late. They are few,
   * and are kept for longer, so that no load makes this node refuse first attempts.
   */
  readonly #overtaken = new Map<string, number>();
  #overtakenUpToMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "monotonicMs">, startId: Uint8Array, tallies: Tallies) {
    this.#clock = clock;
    this.#startId = startId;
    this.#tallies = tallies;
  }

  /** Answers a request that has increments. */
  async count(
    rowKey: RowKey,
    request: UpdateRequest,
    deadlineMs: number,
    send: Send,
    era?: EraOfRequest,
  ): Promise<Answer> {
    const { countedBy, retry, operationId } = request;
    if (countedBy === undefined) return this.#tallies.count(rowKey, request, deadlineMs, send, era);
    this.#forgetOld();
    const { high, low } = xxh64(rowKey);
    const name = `${toHex(operationId)} ${high} ${low}`;
    const known = this.#calls.get(name);
    if (known !== undefined) {
      const first = await known.answer!;
      return isInDoubt(first) ? known.write!.confirm(send) : first;
    }
    const refusal = this.#refusal(name, countedBy, retry);
    if (refusal !== undefined) return refusal;
    const begunMs = countedBy.monotonicMs;
    if (retry) this.#noteOvertaken(name, begunMs);
    const arrivedMs = this.#clock.monotonicMs();
    const call: CountedIncrement = {
      begunMs,
      arrivedMs,
      answer: undefined,
      write: undefined,
      bytes: 0,
    };
    this.#calls.set(name, call);
    const onWrite = (write: TallyWrite): void => {
      call.write = write;
    };
    call.answer = this.#tallies.count(rowKey, request, deadlineMs, send, era, onWrite);
    const answer = await call.answer;
    if (!isInDoubt(answer)) call.write = undefined;
    if (this.#calls.get(name) === call) this.#keep(name, call, answer);
    return answer;
  }

  /** Why a call that is not remembered must not be counted. */
  #refusal(
    name: string,
    { startId, monotonicMs }: ProcessTime,
    isRepeat: boolean,
  ): Failure | undefined {
    if (!bytesEqual(startId, this.#startId)) {
      const why = "the node has restarted since the increment began";
      return failure(isRepeat ? Error_Code.IN_DOUBT : Error_Code.NOT_READY, why);
    }
    // One call from the far future would make all later ones look forgotten.
    if (isRepeat && monotonicMs > this.#clock.monotonicMs() + KEPT_MS)
      return failure(Error_Code.IN_DOUBT, "counted_by names a time in the future");
    const { fromMs, toMs } = this.#forgottenAhead;
    const mayBeForgotten = isRepeat
      ? monotonicMs <= this.#forgottenUpToMs || (monotonicMs >= fromMs && monotonicMs <= toMs)
      : this.#overtaken.has(name) || monotonicMs <= this.#overtakenUpToMs;
    if (!mayBeForgotten) return undefined;
    return failure(Error_Code.IN_DOUBT, "the node no longer knows whether it has counted this");
  }

  #keep(name: string, call: CountedIncrement, answer: Answer): void {
    if (!isFailure(answer)) {
      // The context of a forwarded write is a view of a whole frame.
      answer.context = Uint8Array.from(answer.context);
      call.bytes = CALL_BYTES + answer.context.length + (answer.value?.length ?? 0);
    } else if (call.write !== undefined) {
      call.bytes = 2 * CALL_BYTES + weighChanges(call.write.request.changes);
    } else {
      // Nothing was counted, so another attempt may be.
      this.#calls.delete(name);
    }
    this.#bytes += call.bytes;
  }

  /** Forgets many calls at a time, because a map is slow to find its first entry after deletions. */
  #forgetOld(): void {
    const monotonicMs = this.#clock.monotonicMs();
    if (monotonicMs < this.#nextSweepMs && this.#bytes <= BYTES_MAX) return;
    this.#nextSweepMs = monotonicMs + KEPT_MS / 16;
    for (const [name, { begunMs, arrivedMs, bytes }] of this.#calls) {
      if (monotonicMs - arrivedMs < KEPT_MS && this.#bytes <= (BYTES_MAX * 15) / 16) break;
      if (begunMs <= arrivedMs + KEPT_MS) {
        this.#forgottenUpToMs = Math.max(this.#forgottenUpToMs, begunMs);
      } else {
        const ahead = this.#forgottenAhead;
        ahead.fromMs = Math.min(ahead.fromMs, begunMs);
        ahead.toMs = Math.max(ahead.toMs, begunMs);
      }
      this.#bytes -= bytes;
      this.#calls.delete(name);
    }
  }

  #noteOvertaken(name: string, begunMs: number): void {
    this.#overtaken.set(name, begunMs);
    for (const oldest of surplusKeys(this.#overtaken, OVERTAKEN_MAX)) {
      this.#overtakenUpToMs = Math.max(this.#overtakenUpToMs, this.#overtaken.get(oldest)!);
      this.#overtaken.delete(oldest);
    }
  }
}
