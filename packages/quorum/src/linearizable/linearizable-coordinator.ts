import { majorityOf } from "@coterie/caspaxos";
import { TransientMap, toHex } from "@coterie/core";
import { EpochAgreement } from "../epoch-agreement.ts";
import { SharedReads } from "../read/shared-reads.ts";
import type { Ports } from "../replicas.ts";
import { RequestTimers } from "../request-timers.ts";
import type { KeyStep } from "../transactions/steps.ts";
import { ChosenStates } from "./chosen-states.ts";
import { Counters } from "./counters.ts";
import { KeyHistories } from "./key-histories.ts";
import type { LinearizableKey, LinearizableReplicas } from "./linearizable-replicas.ts";
import { LinearizableRounds, type RoundTools } from "./linearizable-rounds.ts";
import type { ExpiryDoubt, LinearizableChange } from "./linearizable-state.ts";
import { type Found, MajorityRead } from "./majority-read.ts";
import {
  type ChangeOutcome,
  type Pending,
  PendingChange,
  PendingRead,
  PendingStep,
  type ReadOutcome,
  type StepOutcome,
} from "./pending-request.ts";
import type { LinearizablePlacement } from "./round.ts";

export interface LinearizablePorts extends Pick<Ports, "clock" | "timers" | "random"> {
  readonly replicas: LinearizableReplicas;
  /** Default: the clock is always sure of its time. */
  readonly expiryDoubt?: ExpiryDoubt;
}

export interface LinearizableCoordinatorOptions {
  /** New at every start of the process. Ballots are unique because of it. */
  readonly proposerId: string;
  /** Memory for states that need no first phase. Default 64 MiB. */
  readonly memoryBytes?: number;
}

/** A read that takes no round. */
interface QuietRead extends LinearizableKey {
  readonly deadlineMs: number;
}

const MEMORY_BYTES = 64 << 20;
/** Replicas that are expected to answer sooner count as if they took this long. */
const LATENCY_MS_MIN = 5;
/** A read waits this many times as long for replicas whose states differ. Then it lets a round decide. */
const PATIENCE = 10;
/** The further calls of this many reads of a dormant key cost about as much as a round. */
const RENEWAL = { afterReads: 32, withinMs: 5_000 };

/**
 * Coordinates the requests for linearizable keys on one node. Any primary of a key may do this, and several may at the
 * same time. The answers are right in any case. It is fastest if one node coordinates all requests for a key.
 */
export class LinearizableCoordinator {
  readonly #ports: LinearizablePorts;
  readonly #timers: RequestTimers;
  readonly #tools: RoundTools;
  readonly #keys = new TransientMap<string, LinearizableRounds>();
  readonly #quietReads: SharedReads<QuietRead, ReadOutcome | undefined>;
  #dormantReads: Uint8Array | undefined;
  #isStopped = false;

  constructor(
    ports: LinearizablePorts,
    { proposerId, memoryBytes }: LinearizableCoordinatorOptions,
  ) {
    const { clock, timers, random, replicas } = ports;
    this.#ports = ports;
    this.#timers = new RequestTimers(ports);
    replicas.lateness?.listen(() => this.#timers.goAround());
    this.#quietReads = new SharedReads(timers, {
      read: (request, answer) => this.#readQuietly(request, answer),
      areAlike: () => true,
    });
    this.#tools = {
      clock,
      timers,
      random,
      replicas,
      expiryDoubt: ports.expiryDoubt,
      chosen: new ChosenStates(memoryBytes ?? MEMORY_BYTES),
      histories: new KeyHistories(),
      counters: new Counters(ports, proposerId),
      readAtOnce: (key, request) => this.#readAtOnce(key, request),
      newAgreement: () => new EpochAgreement(ports),
      isStopped: () => this.#isStopped,
    };
  }

  /** The highest version of this epoch that this node has heard of. It makes a good floor for a change. */
  newestVersion(epoch: number): number {
    return this.#tools.counters.newest(epoch);
  }

  /** Writes or deletes the value. Always resolves by the deadline. */
  change(
    key: LinearizableKey,
    change: LinearizableChange,
    deadlineMs: number,
  ): Promise<ChangeOutcome> {
    return new Promise((resolve) => this.beginChange(key, change, deadlineMs, resolve));
  }

  /** `change` with a listener, which must not throw. For Coterie's own packages, like `take`. */
  beginChange(
    key: LinearizableKey,
    change: LinearizableChange,
    deadlineMs: number,
    answer: (outcome: ChangeOutcome) => void,
  ): void {
    this.#add(key, new PendingChange(change, deadlineMs, this.#timers, answer));
  }

  /** Takes a step of a transaction. For Coterie's own packages: this method may change in any release. */
  take(key: LinearizableKey, step: KeyStep, deadlineMs: number): Promise<StepOutcome> {
    return new Promise((resolve) =>
      this.#add(key, new PendingStep(step, deadlineMs, this.#timers, resolve)),
    );
  }

  /** Reads the value. Always resolves by the deadline. */
  read(key: LinearizableKey, deadlineMs: number): Promise<ReadOutcome> {
    return new Promise((resolve) => {
      const request = new PendingRead(deadlineMs, this.#timers, resolve);
      const running = this.#keys.get(toHex(key.rowKey));
      request.hedgeAfterMs = this.#hedgeAfterMs(this.#ports.replicas.placement(key));
      this.#timers.begin(request, this.#ports.clock.monotonicMs());
      if (running !== undefined) running.add(request);
      else this.#readAtOnce(key, request);
    });
  }

  /**
   * Reads the value if that takes no round. Undefined if it would. A round disturbs the node that leads those of this
   * key, so that node should read then. Gets of a hot key share their reads.
   */
  readQuietly(key: LinearizableKey, deadlineMs: number): Promise<ReadOutcome | undefined> {
    return new Promise((resolve) => this.beginQuietRead(key, deadlineMs, resolve));
  }

  /** `readQuietly` with a listener, like `beginChange`. */
  beginQuietRead(
    { rowKey, n }: LinearizableKey,
    deadlineMs: number,
    answer: (outcome: ReadOutcome | undefined) => void,
  ): void {
    this.#quietReads.get({ rowKey, n, deadlineMs }, answer);
  }

  /** Reads the value in a round above `counter`. So a replica that has promised that counter accepts the state, too. */
  chooseAgain(key: LinearizableKey, counter: number, deadlineMs: number): Promise<ReadOutcome> {
    this.#roundsOf(key).exceed(counter);
    // With a remembered state, the round would go on from its lower ballot.
    if (counter > 0) this.#tools.chosen.take(toHex(key.rowKey));
    return new Promise((resolve) => {
      const request = new PendingRead(deadlineMs, this.#timers, resolve);
      request.needsRound = true;
      this.#add(key, request);
    });
  }

  /** Cancels the timer, and begins no further round. To be called when no request will come. */
  stop(): void {
    this.#isStopped = true;
    this.#timers.stop();
  }

  #readQuietly(read: QuietRead, answer: (outcome: ReadOutcome | undefined) => void): void {
    const placement = this.#ports.replicas.placement(read);
    const request = new PendingRead(read.deadlineMs, this.#timers, answer);
    request.hedgeAfterMs = this.#hedgeAfterMs(placement);
    request.onUnsettled = () => {
      this.#timers.end(request);
      answer(undefined);
    };
    this.#timers.begin(request, this.#ports.clock.monotonicMs());
    this.#readAtOnce(read, request, placement);
  }

  #add(key: LinearizableKey, request: Pending): void {
    this.#timers.begin(request, this.#ports.clock.monotonicMs());
    this.#roundsOf(key).add(request);
  }

  #roundsOf(key: LinearizableKey): LinearizableRounds {
    const name = toHex(key.rowKey);
    let rounds = this.#keys.get(name);
    if (rounds === undefined) {
      rounds = new LinearizableRounds(this.#tools, name, key, () => this.#keys.delete(name));
      this.#keys.set(name, rounds);
    }
    return rounds;
  }

  /**
   * Answers the read if the replicas agree (rule 7). Otherwise a round makes sure that some state is chosen, and
   * returns that.
   */
  #readAtOnce(
    key: LinearizableKey,
    request: PendingRead,
    placement = this.#ports.replicas.placement(key),
  ): void {
    const { replicas, clock } = this.#ports;
    const slowMs = clock.monotonicMs() + PATIENCE * request.hedgeAfterMs;
    const read = new MajorityRead({
      clock,
      replicas,
      key,
      placement,
      deadlineMs: Math.min(request.deadlineMs, slowMs),
      onFound: (found) => {
        request.asking = undefined;
        if (!request.isAnswered) this.#answerRead(key, request, placement, found);
      },
    });
    request.asking = read;
    read.begin();
  }

  #answerRead(
    key: LinearizableKey,
    request: PendingRead,
    { epoch, writeGroups }: LinearizablePlacement,
    found: Found,
  ): void {
    if (found.type === "settled") {
      const { state, acknowledged } = found;
      const receipt = {
        epoch,
        acknowledged,
        primaries: acknowledged.length,
        required: majorityOf(writeGroups[0]!, key.n),
        intersects: true,
        coordinator: this.#ports.replicas.self,
      };
      request.answer({ type: "ok", state, receipt });
      if (found.isDormant && state?.content !== undefined) this.#renewIfHot(key);
    } else if (request.onUnsettled !== undefined) {
      request.onUnsettled();
    } else {
      request.needsRound = true;
      this.#roundsOf(key).add(request);
    }
  }

  /**
   * A dormant key costs each read a call to every primary. So a key that is read often gets a round, for which nobody
   * waits. Keys share their counts by the hash with which a row begins.
   */
  #renewIfHot(key: LinearizableKey): void {
    this.#dormantReads ??= new Uint8Array(1 << 16);
    const at = (key.rowKey[2]! << 8) | key.rowKey[3]!;
    if (++this.#dormantReads[at]! < RENEWAL.afterReads) return;
    this.#dormantReads[at] = 0;
    const own = { rowKey: key.rowKey.slice(), n: key.n };
    void this.chooseAgain(own, 0, this.#ports.clock.monotonicMs() + RENEWAL.withinMs);
  }

  /** Twice the time in which all primaries but the slowest usually answer, and at least 10 ms. */
  #hedgeAfterMs({ writeGroups }: LinearizablePlacement): number {
    const { replicas } = this.#ports;
    let slowest = 0;
    let second = 0;
    for (const id of writeGroups[0]!) {
      const latencyMs = replicas.expectedLatencyMs(id);
      second = Math.max(second, Math.min(slowest, latencyMs));
      slowest = Math.max(slowest, latencyMs);
    }
    return 2 * Math.max(LATENCY_MS_MIN, second);
  }
}
