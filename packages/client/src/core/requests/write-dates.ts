import { CoterieError } from "../coterie-error.ts";
import { type CallLimits, timeLeft, waitInTime } from "../time/call-time.ts";
import type { ClusterView } from "./cluster-view.ts";
import { nameOfKey } from "./key-messages.ts";
import type { Operation } from "./operation.ts";
import type { Place } from "./request.ts";
import type { RequestSender } from "./request-sender.ts";

const NO_ANSWER = "no node has answered (nothing was done)";
const AFTER_DOUBT =
  "an earlier write of this key is in doubt, and the time ended before it was safe to follow it (nothing was done)";

/**
 * Says when a write may take its date (docs/decisions/0027). It waits until the time of the nodes is known, and until
 * no earlier write of this store can still get a later stamp in its key.
 */
export class WriteDates {
  readonly #sender: RequestSender;
  readonly #view: ClusterView;
  readonly #timeoutMs: number;
  /** By key. Each ends when all attempts of the writes in doubt count as late. */
  readonly #doubts = new Map<string, Promise<void>>();

  /** `timeoutMs` is the default time limit of a call. */
  constructor(sender: RequestSender, view: ClusterView, timeoutMs: number) {
    this.#sender = sender;
    this.#view = view;
    this.#timeoutMs = timeoutMs;
  }

  mustWait({ bucket, key }: Place): boolean {
    if (this.#view.nodesClock.isVague) return true;
    return this.#doubts.size > 0 && this.#doubts.has(nameOfKey(bucket, key));
  }

  /** Returns the options with the time that is left. */
  async wait<Options extends CallLimits>(
    { bucket, key }: Place,
    options: Options,
    operation?: Operation,
  ): Promise<Options> {
    const left = timeLeft(this.#sender, options, this.#timeoutMs);
    const doubt = this.#doubts.get(nameOfKey(bucket, key));
    if (doubt !== undefined) await waitInTime(doubt, left(), this.#sender, AFTER_DOUBT);
    if (!this.#view.nodesClock.isVague) return left();
    const learning = this.#view.learnTime(left().timeoutMs);
    if (await waitInTime(learning, left(), this.#sender, NO_ANSWER)) return left();
    const forbidden = this.#view.links.whyForbidden;
    if (forbidden !== undefined) throw new CoterieError("FORBIDDEN", forbidden);
    throw new CoterieError("UNAVAILABLE", NO_ANSWER, { operationId: operation?.id });
  }

  /**
   * For a write whose attempt may still be on its way. A node stamps an attempt that is not late above all that its row
   * has. So the next write of the key waits as long as a repeat does.
   */
  holdBack({ bucket, key }: Place, dateMs: number): void {
    const waitMs = this.#view.nodesClock.repeatableAtMs(dateMs) - this.#sender.monotonicMs;
    if (waitMs <= 0) return;
    const name = nameOfKey(bucket, key);
    const waits = [this.#doubts.get(name), this.#sender.pause(waitMs, undefined)];
    const doubt = Promise.all(waits).then(() => {
      if (this.#doubts.get(name) === doubt) this.#doubts.delete(name);
    });
    this.#doubts.set(name, doubt);
  }
}
