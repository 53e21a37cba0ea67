import type { KeyCallRecord } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import { waitInTime } from "../time/call-time.ts";
import type { Now } from "../time/nodes-clock.ts";

const NO_ANSWER = "no node has answered (nothing was done)";
const AFTER_DOUBT =
  "an earlier write of this key is in doubt, and the time ended before it was safe to follow it (nothing was done)";
const TOO_EARLY =
  "the clocks of the nodes were set ahead, so this write may have lost against an earlier one, and it could not be sent again: write again";

interface DatedWrite {
  readonly call: KeyCallRecord;
  readonly operation?: Operation;
  readonly begun: Now;
  readonly toldMs: number | undefined;
}

/**
 * Says when a write may take its date (docs/decisions/0027). It waits until the time of the nodes is known, and until
 * no earlier write of this store can still get a later timestamp in its key.
 */
export class WriteDates {
  readonly #sender: RequestSender;
  readonly #view: ClusterView;
  /** By key. Each ends when all attempts of the writes in doubt count as late. */
  readonly #doubts = new Map<string, Promise<void>>();

  constructor(sender: RequestSender, view: ClusterView) {
    this.#sender = sender;
    this.#view = view;
  }

  /** Begins a write as soon as it may take its date, which is usually at once. */
  whenDue<R>(
    call: KeyCallRecord,
    operation: Operation | undefined,
    write: (now: Now) => Promise<R>,
  ): Promise<R> {
    const now = this.#sender.now();
    const doubt = this.#doubts.size > 0 ? this.#doubts.get(call.name) : undefined;
    if (!now.isVague && doubt === undefined) return write(now);
    return this.#wait(call, operation, doubt).then(() => write(this.#sender.now()));
  }

  async #wait(call: KeyCallRecord, operation?: Operation, doubt?: Promise<void>): Promise<void> {
    if (doubt !== undefined) await waitInTime(doubt, call, this.#sender, AFTER_DOUBT);
    if (!this.#sender.now().isVague) return;
    if (await waitInTime(this.#view.learnTime(call.timeoutMs), call, this.#sender, NO_ANSWER))
      return;
    const forbidden = this.#view.links.whyForbidden;
    if (forbidden !== undefined) throw new CoterieError("FORBIDDEN", forbidden);
    throw new CoterieError("UNAVAILABLE", NO_ANSWER, { operationId: operation?.id });
  }

  /**
   * Returns the `result` of a write with the date of `begun`, unless that was behind the nodes' time. The write may
   * then have lost against one that had ended before it began, so `again` makes it anew, if that is safe. `toldMs` is
   * from the answer. The node's clock may just have jumped, so only a new reading decides.
   */
  unlessEarly<R>(
    { call, operation, begun, toldMs }: DatedWrite,
    result: R,
    again: () => Promise<R> | undefined,
  ): R | Promise<R> {
    const { nodesClock } = this.#view;
    if (toldMs === undefined || !nodesClock.wasBehind(begun, toldMs)) return result;
    return waitInTime(this.#view.learnTime(call.timeoutMs), call, this.#sender, NO_ANSWER)
      .then((hasAnswer) => {
        if (!hasAnswer) throw new CoterieError("UNAVAILABLE", NO_ANSWER);
        return (nodesClock.wasBehind(begun) ? again() : undefined) ?? result;
      })
      .catch((cause: unknown) => {
        if (!(cause instanceof CoterieError) || cause.inDoubt) throw cause;
        const code = cause.code === "UNAVAILABLE" ? "IN_DOUBT" : cause.code;
        operation?.renew();
        throw new CoterieError(code, TOO_EARLY, {
          cause,
          inDoubt: true,
          operationId: operation?.id,
        });
      });
  }

  /**
   * For a write whose attempt may still be on its way. A node timestamps an attempt that is not late above all that its
   * row has. So the next write of the key waits as long as a repeat does.
   */
  holdBack({ name }: KeyCallRecord, dateMs: number): void {
    const waitMs = this.#view.nodesClock.repeatableAtMs(dateMs) - this.#sender.monotonicMs;
    if (waitMs <= 0) return;
    const waits = [this.#doubts.get(name), this.#sender.pause(waitMs, undefined)];
    const doubt = Promise.all(waits).then(() => {
      if (this.#doubts.get(name) === doubt) this.#doubts.delete(name);
    });
    this.#doubts.set(name, doubt);
  }
}
