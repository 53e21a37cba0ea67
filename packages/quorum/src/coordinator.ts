import type { GetOutcome, WriteOutcome } from "./outcomes.ts";
import { type PageOutcome, type PageRequest, readPage } from "./range/read-page.ts";
import { HedgeBudget, type HedgeOptions } from "./read/hedge-budget.ts";
import { areReadsAlike, type ReadRequest, type ReadTools, read } from "./read/read.ts";
import { ReadRepair, type ReadRepairOptions } from "./read/read-repair.ts";
import { SharedReads } from "./read/shared-reads.ts";
import { type Found, type Wanted, WiderRead } from "./read/wider-read.ts";
import type { Listener } from "./replica-calls.ts";
import type { Ports, Replicas } from "./replicas.ts";
import { RequestTimers } from "./request-timers.ts";
import { requiredCount } from "./required-count.ts";
import { UncommittedWrites } from "./write/uncommitted-writes.ts";
import { WriteFlow, type WriteTools } from "./write/write-flow.ts";
import type { OwnWrite, WriteRequest } from "./write/write-state.ts";

/** What an operator may tune; every number has a default. */
export interface CoordinatorOptions {
  /**
   * How long after the start of a write its copies may be under way, also if its caller was answered. Default 10,000
   * ms, and never less than the request's own time. A higher value bridges longer stalls without a hint; a lower one
   * frees memory sooner when a replica is away.
   */
  readonly replicationTimeoutMs?: number;
  /** Default: 0.1 hedges for each read, and up to 10 at once. */
  readonly hedge?: Partial<HedgeOptions>;
  /** Default: a repair begins after 50 ms, 16 run at once, 1,000 may wait, and each takes at most 5,000 ms. */
  readonly readRepair?: Partial<ReadRepairOptions>;
}

/**
 * Coordinates requests on one node (Dynamo §4.5). Any number of them may run at the same time. Any node can coordinate
 * a read. A write needs a primary of its key, or a fallback if it allows that (`mayBeFallback`). After the answer,
 * copies and read repairs go on for a limited time.
 */
export class Coordinator {
  readonly #ports: Ports;
  readonly #tools: ReadTools & WriteTools;
  readonly #reads: SharedReads<ReadRequest, GetOutcome>;

  constructor(ports: Ports, options: CoordinatorOptions = {}) {
    this.#ports = ports;
    this.#tools = {
      uncommittedWrites: new UncommittedWrites(),
      replicationTimeoutMs: options.replicationTimeoutMs ?? 10_000,
      hedges: new HedgeBudget({ ratio: 0.1, burst: 10, ...options.hedge }),
      timers: new RequestTimers(ports),
      repairs: new ReadRepair(ports, {
        delayMs: 50,
        concurrency: 16,
        queueMax: 1_000,
        timeoutMs: 5_000,
        ...options.readRepair,
      }),
    };
    ports.replicas.lateness?.listen(() => this.#tools.timers.goAround());
    this.#reads = new SharedReads(ports.timers, {
      read: (request, answer, replicas) =>
        read(this.#portsWith(replicas), this.#tools, request, answer),
      areAlike: areReadsAlike,
    });
  }

  /**
   * Writes a value, a tombstone for a delete, or changes of a data type. Resolves when W nodes have it on disk, when
   * that has become impossible, or at the deadline. Copies that are still on their way then go on, until
   * `replicationTimeoutMs` after the start, or the deadline if that is later.
   *
   * `replicas` takes the place of the port for this request, for example to observe its calls.
   */
  write(request: WriteRequest, replicas?: Replicas): Promise<WriteOutcome> {
    const write = { type: "mint", epoch: 0, asFallback: false, ...request } as const;
    return new Promise((resolve) => this.beginWrite(write, resolve, replicas));
  }

  /** `write` with a listener, which may be called at once. For Coterie's own packages, like `getRange`. */
  beginWrite(write: OwnWrite, answer: Listener<WriteOutcome>, replicas?: Replicas): void {
    const required = requiredCount("w", write.consistency, write.bucket);
    if (required.type === "invalid") answer(required);
    else
      new WriteFlow(this.#portsWith(replicas), this.#tools, write, required.count, answer).begin();
  }

  /**
   * Reads a key. Gets of the same key at the same time share reads. Always resolves by the request's deadline.
   * `replicas`: as for a write.
   */
  get(request: ReadRequest, replicas?: Replicas): Promise<GetOutcome> {
    return new Promise((resolve) => this.beginGet(request, resolve, replicas));
  }

  /** `get` with a listener, like `beginWrite`. */
  beginGet(request: ReadRequest, answer: Listener<GetOutcome>, replicas?: Replicas): void {
    this.#reads.get(request, answer, replicas);
  }

  /** Reads a page of a group's keys. For Coterie's own packages: this method may change in any release. */
  getRange<Entry>(request: PageRequest<Entry>, replicas?: Replicas): Promise<PageOutcome<Entry>> {
    return readPage(this.#ports, this.#tools, (read) => this.get(read, replicas), request);
  }

  /** Asks further nodes for what a get has not found. For Coterie's own packages, like `getRange`. */
  widen(
    request: ReadRequest,
    first: Found,
    wanted: Wanted,
    replicas?: Replicas,
  ): Promise<Found | undefined> {
    return new WiderRead(this.#portsWith(replicas), request, first, wanted).run(
      this.#tools.repairs,
    );
  }

  /** Cancels the timer. To be called when no request is running and none will come. */
  stop(): void {
    this.#tools.timers.stop();
  }

  #portsWith(replicas: Replicas | undefined): Ports {
    return replicas === undefined ? this.#ports : { ...this.#ports, replicas };
  }

  /** Totals since the start. */
  get counts(): CoordinatorCounts {
    const { hedges, repairs } = this.#tools;
    return {
      reads: this.#reads.sent,
      readsShared: this.#reads.shared,
      hedges: hedges.sent,
      hedgesWithheld: hedges.withheld,
      repairs: repairs.counts.sent,
      repairsDropped: repairs.counts.dropped,
    };
  }
}

/** What a coordinator has done so far, for metrics. */
export interface CoordinatorCounts {
  /** Reads that were carried out. */
  readonly reads: number;
  /** Gets that were answered by the read of another get. */
  readonly readsShared: number;
  /** Reads sent to one more replica because another was slow. */
  readonly hedges: number;
  /** Hedges that had to wait for the budget. */
  readonly hedgesWithheld: number;
  /** Merges sent to replicas that a read found stale. */
  readonly repairs: number;
  /** Repairs that were dropped because too many waited. The comparison of replicas repairs these later. */
  readonly repairsDropped: number;
}
