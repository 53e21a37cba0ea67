import type { Clock, Random, Timer, Timers } from "@coterie/core";
import { TRAFFIC, TransientMap } from "@coterie/core";
import { CoterieError, stacklessError } from "../coterie-error.ts";
import type { CallLine } from "../links/call-line.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { Reach, Route } from "../links/topology.ts";
import { CONGESTED_WAIT_MS } from "../links/verdict.ts";
import { onAbort } from "../on-abort.ts";
import type { CallOptions, WriteOptions } from "../options/call-options.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import {
  abortedBy,
  type CallLimits,
  closedError,
  progressOf,
  waitInTime,
} from "../time/call-time.ts";
import type { Now } from "../time/nodes-clock.ts";
import type { FullKey } from "../values/key.ts";
import {
  type Answer,
  CallRecord,
  KeyCallRecord,
  type Kind,
  type Performed,
  type Request,
  type RequestOf,
} from "./call.ts";
import type { Operation } from "./operation.ts";
import { RequestDriver } from "./request-driver.ts";
import { RetryBudget } from "./retry-budget.ts";
import { endSpan, startSpan, type Tracer, traceparentOf } from "./spans.ts";
import type { SharedByRequests } from "./targets.ts";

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
  /** The default time limit of a call. */
  readonly timeoutMs: number;
  readonly tracer: Tracer | undefined;
}

/**
 * A batched call that finds this many others for its key is part of a burst. It goes to the first primary and is hedged
 * late. With one coordinator, replicas only replace their row. With several, they merge it for each batch.
 */
const BURST_CALLS = 8;

/**
 * Makes the record of each call of one store, admits its requests, and gives each to a `RequestDriver`. `Attempts` says
 * when one may be sent again, and `Targets` chooses its nodes.
 */
export class RequestSender {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** The default time limit of a call. */
  readonly timeoutMs: number;
  readonly tableSize: number;
  readonly #options: RequestSenderOptions;
  readonly #near: SharedByRequests;
  /** With budgets of its own, so that a region that is cut off costs local calls nothing. */
  readonly #far: SharedByRequests;
  #farCalls = 0;
  readonly #active = new TransientMap<RequestDriver, true>();
  #longPolls = 0;
  /** The number of running calls with `batchedAs`, by that name. */
  readonly #batchedCalls = new Map<string, number>();
  /** One timer wakes all requests. Nearly all end before they are due, and then it finds nothing to do. */
  #timer: { readonly timer: Timer; readonly dueMs: number } | undefined;
  readonly #closing = new AbortController();
  /** Aborts when the store closes. */
  readonly closed: AbortSignal = this.#closing.signal;
  /** The same, for the check of each call. */
  #isClosed = false;

  constructor(options: RequestSenderOptions) {
    this.#options = options;
    this.clock = options.clock;
    this.timers = options.timers;
    this.random = options.random;
    this.timeoutMs = options.timeoutMs;
    this.tableSize = options.tableSize;
    const shared = (isFar: boolean): SharedByRequests => ({
      ...options,
      isFar,
      hedges: new RetryBudget(TRAFFIC.sdk.hedgesPerCall, TRAFFIC.sdk.hedgesSavedMax),
      retries: new RetryBudget(TRAFFIC.sdk.retriesPerCall, TRAFFIC.sdk.retriesSavedMax),
      wakeBy: (dueMs) => this.#wakeBy(dueMs),
    });
    this.#near = shared(false);
    this.#far = shared(true);
    options.view.links.onLate.add(() => {
      for (const call of this.#active.keys()) call.goAround();
    });
    options.view.links.onSession = () => {
      for (const call of this.#active.keys()) call.lookForConnection();
    };
  }

  /** A time that never jumps, for deadlines. */
  get monotonicMs(): number {
    return this.#options.clock.monotonicMs();
  }

  /** How many further calls bulk work may begin. Its pages leave most places of the store to other calls. */
  get spareCalls(): number {
    return this.#options.callsMax / 8 - (this.#active.size - this.#longPolls);
  }

  now(): Now {
    return this.#options.view.nodesClock.now();
  }

  /** The time of the nodes, in milliseconds since the Unix epoch. 0 if it is not known. */
  get nodesMs(): number {
    return this.now().nodesMs;
  }

  /** The generation that a request for the bucket names now. */
  generationOf(bucket: string): number {
    return this.#options.view.generationOf(bucket).generation;
  }

  reachOf(bucket: string, options: CallOptions): Reach | undefined {
    return this.#options.view.topology.reachOf(bucket, options);
  }

  /** For a call that is made of others. Returns a function that gives their options, with the time that is left. */
  timeLeft<Options extends CallLimits>(options: Options): () => Options & { timeoutMs: number } {
    const { timeoutMs = this.timeoutMs } = options;
    // A wrong limit is passed on to whoever refuses it.
    if (!Number.isFinite(timeoutMs) || timeoutMs <= 0) return () => ({ ...options, timeoutMs });
    const whole = new CallRecord(this, options, {});
    return () => whole.left();
  }

  /** Begins a call for a key. Throws a `CoterieError` if the key or an option is wrong. */
  begin<Options extends CallOptions>(
    bucket: string,
    key: FullKey,
    options: Options,
  ): KeyCallRecord<Options> {
    return new KeyCallRecord(this, bucket, key, options);
  }

  /** Begins a call that has no key. It has no priority, also if it is a part of another one. */
  beginAt(route: Route, { signal, timeoutMs }: CallLimits): CallRecord {
    checkCallOptions({ signal, timeoutMs });
    return new CallRecord(this, { signal, timeoutMs }, route);
  }

  /**
   * Throws if a write would be refused at present. To be called before its value is encoded: a refusal must cost almost
   * nothing, or refusals alone could overload the client. Only `perform` refuses a repeat, so that its error tells what
   * is known of the operation.
   */
  throwIfRefused(bucket: string, options: WriteOptions, keepsLock = false): void {
    if (options.operationId !== undefined) return;
    const isExempt = keepsLock || progressOf(options)?.priority === "begun";
    const refusal = this.#refusal({ bucket }, options.signal, isExempt);
    if (refusal !== undefined) throw refusal;
  }

  /** Carries out a request. Resolves to what it reads from the answer, and rejects with a `CoterieError`. */
  perform<K extends Kind, Result>(request: RequestOf<K, Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const { tracer } = this.#options;
      const span = tracer && !request.waitMs ? startSpan(tracer, request) : undefined;
      this.#carryOut(request, span && traceparentOf(span), (outcome) => {
        try {
          if (span) endSpan(span, outcome);
          if ("body" in outcome) return resolve(resultOf(request, outcome));
          request.onError?.(outcome);
          reject(outcome);
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const call of this.#active.keys()) call.end(closedError);
    this.#timer?.timer.cancel();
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
  pause(ms: number, signal: AbortSignal | undefined, timers: Timers = this.timers): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        for (const stop of stops) stop?.();
        resolve();
      };
      const timer = timers.after(ms, end);
      const stops = [onAbort(this.closed, end), signal && onAbort(signal, end)];
      if (this.#isClosed || signal?.aborted) end();
    });
  }

  #carryOut(
    request: Request,
    traceparent: string | undefined,
    end: (outcome: Performed | CoterieError) => void,
  ): void {
    const { call, operation } = request;
    const { signal, route } = call;
    const isLongPoll = !!request.waitMs;
    const isExempt = request.keepsLock || isLongPoll || call.progress.priority === "begun";
    const refusal = this.#refusal(route, signal, isExempt, operation);
    if (refusal !== undefined) {
      end(refusal);
      return;
    }
    const isFar = route.reach === "far";
    const shared = isFar || this.#options.view.locality.isFailingOver ? this.#far : this.#near;
    shared.hedges.earn();
    shared.retries.earn();
    const isInBurst = this.#countBatched(request, 1) > BURST_CALLS;
    const driver = new RequestDriver(shared, request, isInBurst, traceparent, (outcome) => {
      this.#active.delete(driver);
      this.#countBatched(request, -1);
      stopListening?.();
      operation?.noteEnd("body" in outcome ? undefined : outcome);
      if (isLongPoll) this.#longPolls--;
      else if (isFar) this.#farCalls--;
      end(outcome);
    });
    const stopListening = signal && onAbort(signal, () => driver.end(abortedBy(signal)));
    this.#active.set(driver, true);
    if (isLongPoll) this.#longPolls++;
    else if (isFar) this.#farCalls++;
    driver.advance();
  }

  #wakeBy(dueMs: number): void {
    if (dueMs >= (this.#timer?.dueMs ?? Number.POSITIVE_INFINITY)) return;
    this.#timer?.timer.cancel();
    const timer = this.timers.after(Math.max(0, dueMs - this.monotonicMs), () => {
      // Timers can fire up to 1 ms early.
      const monotonicMs = Math.max(dueMs, this.monotonicMs);
      for (const driver of this.#active.keys())
        if (driver.dueMs <= monotonicMs) driver.advance(monotonicMs);
      this.#timer = undefined;
      this.#wakeBy(this.#active.keys().reduce((ms, each) => Math.min(ms, each.dueMs), Infinity));
    });
    this.#timer = { timer, dueMs };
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
  #countBatched({ batchedAs }: Request, step: 1 | -1): number {
    if (batchedAs === undefined) return 0;
    const count = (this.#batchedCalls.get(batchedAs) ?? 0) + step;
    if (count > 0) this.#batchedCalls.set(batchedAs, count);
    else this.#batchedCalls.delete(batchedAs);
    return count;
  }

  /** Says why a request cannot begin now. `isExempt`: it is sent however many others are under way. */
  #refusal(
    { bucket = "", reach }: Route,
    signal: AbortSignal | undefined,
    isExempt: boolean,
    operation?: Operation,
  ): CoterieError | undefined {
    if (this.#isClosed) return closedError(false, operation?.id);
    if (signal?.aborted) return abortedBy(signal)(false, operation?.id);
    const calls = this.#active.size - this.#longPolls;
    const { callsMax } = this.#options;
    // Calls that wait for a silent region leave half of the places to the others.
    const isFarFull = reach === "far" && this.#farCalls >= callsMax / 2;
    if (isExempt || (!isFarFull && (calls < callsMax || this.#shedFor(bucket)))) return undefined;
    return stacklessError(
      "OVERLOADED",
      `${calls} calls are under way already, and nothing of this one was sent: start fewer at once, or wait for some to end`,
      { operationId: operation?.id, retryAfterMs: CONGESTED_WAIT_MS },
    );
  }
}

/** If an answer does not say what happened to a write, the write is in doubt. */
function resultOf<K extends Kind, R>(
  request: RequestOf<K, R>,
  performed: Performed,
): R | Promise<R> {
  const { kind, policy, operation, extension } = request;
  const { body } = performed;
  if (body.case !== kind) {
    const message = `a node answered a ${kind} with ${body.case ?? "nothing"}`;
    const code = policy.writes ? "IN_DOUBT" : "UNAVAILABLE";
    throw new CoterieError(code, message, { operationId: operation?.id });
  }
  extension?.note(performed);
  return request.read(body.value as Answer<K>, performed);
}
