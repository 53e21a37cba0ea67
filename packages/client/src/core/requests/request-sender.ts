import type { Clock, Random, Timers } from "@coterie/core";
import { TRAFFIC, TransientMap } from "@coterie/core/internal";
import { CoterieError, stacklessError } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";
import { abortedBy, type CallProgress, closedError, waitInTime } from "../time/call-time.ts";
import type { CallLine } from "./call-line.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { Operation } from "./operation.ts";
import type { Performed, Request, Route } from "./request.ts";
import { RequestDriver } from "./request-driver.ts";
import { RetryBudget } from "./retry-budget.ts";
import type { SharedByRequests } from "./targets.ts";
import { CONGESTED_WAIT_MS } from "./verdict.ts";

export interface RequestSenderOptions {
  readonly view: ClusterView;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** The highest number of calls at the same time. Further ones are refused as `OVERLOADED`. */
  readonly callsMax: number;
  readonly failFast: boolean;
  /** See `StorePorts`. */
  readonly tableSize: number;
}

/** The facts about a call that decide whether it may begin. */
interface WantedCall {
  readonly progress?: CallProgress | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly operation?: Operation;
  readonly route?: Route;
  readonly keepsLock?: boolean | undefined;
  readonly waitMs?: number | undefined;
}

/** How many hedges and retries a client can save up while all goes well. */
const HEDGES_AT_ONCE = 200;
const RETRIES_AT_ONCE = 1_000;
/**
 * A batched call that finds this many others for its key is part of a burst. It goes to the first primary and is hedged
 * late. With one coordinator, replicas only replace their row. With several, they merge it for each batch.
 */
const BURST_CALLS = 8;

/**
 * Admits the requests of one store, and gives each to a `RequestDriver`. `KvClient` makes the requests. `Attempts` says
 * when one may be sent again, and `Targets` chooses its nodes.
 */
export class RequestSender {
  readonly #options: RequestSenderOptions;
  readonly #near: SharedByRequests;
  /** With budgets of its own, so that a region that is cut off costs local calls nothing. */
  readonly #far: SharedByRequests;
  #farCalls = 0;
  readonly #active = new TransientMap<RequestDriver, true>();
  #longPolls = 0;
  /** The number of running calls with `isBatched`, by half of the token of their key. */
  readonly #batchedCalls = new Map<number, number>();
  readonly #closing = new AbortController();
  /** Aborts when the store closes. */
  readonly closed: AbortSignal = this.#closing.signal;
  /** The same, for the check of each call. */
  #isClosed = false;

  constructor(options: RequestSenderOptions) {
    this.#options = options;
    this.#near = sharedBy(options, "near");
    this.#far = sharedBy(options, "far");
    options.view.links.onLate.add(() => {
      for (const call of [...this.#active.keys()]) call.goAround();
    });
    options.view.links.onSession = () => {
      for (const call of [...this.#active.keys()]) call.lookForConnection();
    };
  }

  get timers(): Timers {
    return this.#options.timers;
  }

  /** A time that never jumps, for deadlines. */
  get monotonicMs(): number {
    return this.#options.clock.monotonicMs();
  }

  /** Whole milliseconds since the Unix epoch. */
  get wallMs(): number {
    return Math.floor(this.#options.clock.nowMs());
  }

  /** The time of the nodes, in milliseconds since the Unix epoch. 0 if it is not known. */
  get nodesMs(): number {
    return this.#options.view.nodesMs;
  }

  get random(): Random {
    return this.#options.random;
  }

  get tableSize(): number {
    return this.#options.tableSize;
  }

  /** The generation that a request for the bucket names now. */
  generationOf(bucket: string): number {
    return this.#options.view.generationOf(bucket).generation;
  }

  /** Returns the reply to the request. Rejects with a `CoterieError`. */
  perform(request: Request): Promise<Performed> {
    const refusal = this.refusal(request);
    if (refusal !== undefined) return Promise.reject(refusal);
    return new Promise((resolve, reject) => this.#carryOut(request, resolve, reject));
  }

  close(): void {
    this.#isClosed = true;
    for (const call of this.#active.keys()) call.end(closedError);
    this.#closing.abort();
  }

  /** For a loop that has read ahead, and would notice its signal only at its next request. */
  throwIfEnded(signal: AbortSignal | undefined): void {
    if (signal?.aborted) throw abortedBy(signal)(false, undefined);
  }

  /** Waits for a function of the user, such as a schema, but rejects when the signal aborts or the store closes. */
  unlessEnded<T>(work: T | Promise<T>, signal: AbortSignal | undefined): T | Promise<T> {
    return work instanceof Promise ? waitInTime(work, { signal }, this, "") : work;
  }

  /** Resolves after this time, or when the signal aborts or the store closes. */
  pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        for (const stop of stops) stop?.();
        resolve();
      };
      const timer = this.timers.after(ms, end);
      const stops = [onAbort(this.closed, end), signal && onAbort(signal, end)];
      if (this.#isClosed || signal?.aborted) end();
    });
  }

  #carryOut(
    request: Request,
    resolve: (performed: Performed) => void,
    reject: (error: CoterieError) => void,
  ): void {
    const { signal } = request;
    const isFar = request.route.reach === "far";
    const shared = isFar || this.#options.view.locality.isFailingOver ? this.#far : this.#near;
    shared.hedges.earn();
    shared.retries.earn();
    const isLongPoll = !!request.waitMs;
    const isInBurst = this.#countBatched(request, 1) > BURST_CALLS;
    const call = new RequestDriver(shared, request, isInBurst, (outcome) => {
      this.#active.delete(call);
      this.#countBatched(request, -1);
      stopListening?.();
      const isDone = !(outcome instanceof CoterieError);
      request.operation?.noteEnd(isDone ? undefined : outcome);
      if (isLongPoll) this.#longPolls--;
      else if (isFar) this.#farCalls--;
      if (isDone) resolve(outcome);
      else reject(outcome);
    });
    const stopListening = signal && onAbort(signal, () => call.end(abortedBy(signal)));
    this.#active.set(call, true);
    if (isLongPoll) this.#longPolls++;
    else if (isFar) this.#farCalls++;
    call.advance();
  }

  /**
   * Makes room in a full store, as the gate of a node does: the longest line loses a call, if it is of a busier bucket.
   */
  #shedFor(bucket: string): boolean {
    let own = 1;
    let longest: CallLine | undefined;
    for (const { credits } of this.#options.view.links.usable) {
      own += credits.callsOf(bucket);
      for (const line of credits.lines) if (line.length > (longest?.length ?? 0)) longest = line;
    }
    if (longest === undefined || longest.length <= own) return false;
    longest.shed();
    return true;
  }

  /** Returns how many batched calls the key has now. */
  #countBatched({ isBatched, route: { token } }: Request, step: 1 | -1): number {
    if (token === undefined || !isBatched) return 0;
    const count = (this.#batchedCalls.get(token.low) ?? 0) + step;
    if (count > 0) this.#batchedCalls.set(token.low, count);
    else this.#batchedCalls.delete(token.low);
    return count;
  }

  /**
   * Says why a call cannot begin now. To be asked before anything else is done for the call, because a refusal must
   * cost almost nothing: otherwise refusals alone could overload the client.
   */
  refusal(call: WantedCall, bucket: string = call.route?.bucket ?? ""): CoterieError | undefined {
    const { signal, keepsLock } = call;
    const operationId = call.operation?.id;
    if (this.#isClosed) return closedError(false, operationId);
    if (signal?.aborted) return abortedBy(signal)(false, operationId);
    if (keepsLock === true || call.waitMs || call.progress?.priority === "begun") return undefined;
    const calls = this.#active.size - this.#longPolls;
    const { callsMax } = this.#options;
    // Calls that wait for a silent region leave half of the places to the others.
    const isFarFull = call.route?.reach === "far" && this.#farCalls >= callsMax / 2;
    if (!isFarFull && (calls < callsMax || this.#shedFor(bucket))) return undefined;
    return stacklessError(
      "OVERLOADED",
      `${calls} calls are under way already, and nothing of this one was sent: start fewer at once, or wait for some to end`,
      { operationId, retryAfterMs: CONGESTED_WAIT_MS },
    );
  }
}

function sharedBy(
  options: RequestSenderOptions,
  distance: SharedByRequests["distance"],
): SharedByRequests {
  return {
    ...options,
    distance,
    hedges: new RetryBudget(TRAFFIC.sdk.hedgesPerCall, HEDGES_AT_ONCE),
    retries: new RetryBudget(TRAFFIC.sdk.retriesPerCall, RETRIES_AT_ONCE),
  };
}
