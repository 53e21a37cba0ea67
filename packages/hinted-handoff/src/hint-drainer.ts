import {
  inLanes,
  listNodeIds,
  type NodeId,
  type NodeIdList,
  nodeIdsIn,
  type Timer,
} from "@coterie/core";
import type { Delivery, HandoffPorts, Hint } from "./ports.ts";

export interface HintDrainerOptions {
  /**
   * The usual pause between two passes over the hints, in milliseconds. Default 10,000. It becomes up to ten times as
   * long while many hints cannot be delivered. These passes find hints for which nobody called `passNow` or
   * `passSoon`. A shorter pause finds them sooner and reads more.
   */
  readonly intervalMs?: number;
  /**
   * The pause after `passSoon`, and after a pass in which a primary that can be reached did not take a hint, in
   * milliseconds. Default 500. It doubles from pass to pass, up to `intervalMs`.
   */
  readonly retryMs?: number;
  /** Called after each pass that found hints. */
  readonly onPass?: (report: DrainReport) => void;
  /**
   * Number of deliveries at the same time. Default 16. More deliver the hints sooner and slow down clients' requests
   * more.
   */
  readonly concurrency?: number;
  /**
   * For long links, on which a delivery mostly waits: how many slices of 128 hints may be under way now, each with all
   * its hints at once. While it returns undefined, `concurrency` applies.
   */
  readonly slicesAtOnce?: () => number | undefined;
}

/** The result of a pass over all hints. */
export interface DrainReport {
  /** Hints that every primary has on disk now. They were deleted here. */
  readonly drained: number;
  /** Hints that some primary could not take yet. */
  readonly waiting: number;
}

/** A number of hints, and `sinceMs` of the oldest. */
interface Waiting {
  readonly hints: number;
  readonly sinceMs: number;
}

const SLICE = 128;

/**
 * A pass reads all hints. If it could deliver none, the next one waits one more interval for each `HINTS_PER_INTERVAL`
 * hints that are left, up to `INTERVALS_MAX`. A primary that comes back starts a pass at once.
 */
const HINTS_PER_INTERVAL = 50_000;
const INTERVALS_MAX = 10;
/**
 * The pause for each hint that a pass leaves. Reading a hint takes up to 0.015 ms. With a pause of three times that, a
 * node spends at most a quarter of its time on hints that it cannot deliver.
 */
const PAUSE_MS_PER_HINT = 0.05;

/**
 * Delivers hints (Dynamo §4.6). It makes one pass after the other over all hints of this node. Each hint goes to every
 * primary of its row that can be reached, and is deleted when all primaries have it on disk. A node that is leaving the
 * ring, or has left it, lets other nodes keep its hints for the primaries that it cannot reach.
 *
 * Invariants:
 * 1. There is one pass at a time, so the number of deliveries is limited.
 * 2. A hint is deleted only if every current primary has it on disk, whoever it was meant for, or if another node
 *    keeps it for that primary and for no other. So the write is as durable as before.
 * 3. Nothing is kept in memory between passes. A crash of either side only causes repetitions, and merging makes
 *    them harmless.
 */
export class HintDrainer {
  readonly #ports: HandoffPorts;
  readonly #intervalMs: number;
  readonly #retryMs: number;
  readonly #concurrency: number;
  readonly #slicesAtOnce: HintDrainerOptions["slicesAtOnce"];
  readonly #onPass: (report: DrainReport) => void;
  #timer: Timer | undefined;
  /** The pause before the next pass, if it should be shorter than `intervalMs`. */
  #soonMs: number | undefined;
  #retrySoon = false;
  #running: Promise<DrainReport> | undefined;
  /** Somebody asked for a pass that starts later than the running one. */
  #again = false;
  #stopped = false;
  #waiting: ReadonlyMap<NodeIdList, Waiting> = new Map();
  /** Number of hints that the last pass left. */
  #left = 0;
  /** The next pass starts after this many intervals. */
  #intervals = 1;

  constructor(ports: HandoffPorts, options: HintDrainerOptions = {}) {
    this.#ports = ports;
    this.#intervalMs = options.intervalMs ?? 10_000;
    this.#retryMs = Math.min(options.retryMs ?? 500, this.#intervalMs);
    this.#concurrency = options.concurrency ?? 16;
    this.#slicesAtOnce = options.slicesAtOnce;
    this.#onPass = options.onPass ?? (() => {});
  }

  /** The hints that the last pass left, by the primaries that lack them. */
  get waiting(): ReadonlyMap<NodeIdList, Waiting> {
    return this.#waiting;
  }

  /** The primaries that did not take hints in the last pass, each with their number. */
  get lacking(): ReadonlyMap<NodeId, number> {
    const lacking = new Map<NodeId, number>();
    for (const [primaries, { hints }] of this.#waiting) {
      for (const id of nodeIdsIn(primaries)) lacking.set(id, (lacking.get(id) ?? 0) + hints);
    }
    return lacking;
  }

  /** `sinceMs` of the oldest hint that the last pass left. Undefined if it left none. */
  get oldestSinceMs(): number | undefined {
    return [...this.#waiting.values()].sort((a, b) => a.sinceMs - b.sinceMs)[0]?.sinceMs;
  }

  start(): void {
    this.#scheduleNext();
  }

  /** Starts no further pass. A running pass ends after the deliveries that it has begun. */
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  /**
   * Called when a hint was kept for a primary that can be reached. A pass starts soon, for this hint and those that are
   * kept meanwhile.
   */
  passSoon(): void {
    if (this.#running !== undefined) this.#retrySoon = true;
    if (this.#stopped || this.#running !== undefined || this.#soonMs !== undefined) return;
    this.#soonMs = this.#retryMs;
    this.#timer?.cancel();
    this.#scheduleNext();
  }

  /** Starts a pass now, because a primary came back. */
  passNow(): void {
    if (this.#stopped) return;
    if (this.#running === undefined) void this.#pass();
    else this.#again = true;
  }

  /** Resolves after a pass that included every hint that was kept before this call. For tests and operators. */
  async drain(): Promise<DrainReport> {
    await this.#running;
    return this.#running ?? this.#pass();
  }

  #pass(): Promise<DrainReport> {
    this.#timer?.cancel();
    this.#retrySoon = false;
    const pass = this.#walk().finally(() => {
      this.#running = undefined;
      if (this.#stopped) return;
      const nextMs = this.#soonMs === undefined ? this.#retryMs : 2 * this.#soonMs;
      this.#soonMs = this.#retrySoon ? Math.min(nextMs, this.#intervalMs) : undefined;
      if (this.#again) {
        this.#again = false;
        void this.#pass();
      } else {
        this.#scheduleNext();
      }
    });
    this.#running = pass;
    return pass;
  }

  #scheduleNext(): void {
    const pauseMs = Math.min(INTERVALS_MAX * this.#intervalMs, PAUSE_MS_PER_HINT * this.#left);
    const delayMs = Math.max(pauseMs, this.#soonMs ?? this.#intervalMs * this.#intervals);
    this.#timer = this.#ports.timers.after(delayMs, () => this.passNow());
  }

  async #walk(): Promise<DrainReport> {
    const report = { drained: 0, waiting: 0 };
    const waiting = new Map<NodeIdList, Waiting>();
    let from: Uint8Array | undefined;
    const underWay: Promise<void>[] = [];
    do {
      const slice = await this.#ports.slice(from, SLICE);
      const slicesMax = this.#slicesAtOnce?.();
      const delivered = inLanes(
        slice.hints,
        () => (slicesMax === undefined ? this.#concurrency : SLICE),
        async (hint) => {
          if (this.#stopped) return;
          const without = await this.#deliverHint(hint);
          if (without === undefined) {
            report.drained++;
            return;
          }
          report.waiting++;
          const lacking = listNodeIds(without);
          const { hints = 0, sinceMs = hint.sinceMs } = waiting.get(lacking) ?? {};
          waiting.set(lacking, { hints: hints + 1, sinceMs: Math.min(sinceMs, hint.sinceMs) });
        },
      );
      underWay.push(delivered);
      while (underWay.length >= Math.max(1, slicesMax ?? 1)) await underWay.shift();
      from = slice.next;
    } while (from !== undefined && !this.#stopped);
    for (const delivered of underWay) await delivered;
    this.#waiting = waiting;
    this.#left = report.waiting;
    const isIdle = report.drained === 0;
    this.#intervals = isIdle
      ? Math.min(INTERVALS_MAX, Math.ceil(report.waiting / HINTS_PER_INTERVAL) || 1)
      : 1;
    if (report.drained + report.waiting > 0) this.#onPass(report);
    return report;
  }

  /** Returns the primaries that still lack the hint. Undefined if the hint was deleted. */
  async #deliverHint(hint: Hint): Promise<readonly NodeId[] | undefined> {
    const { primaries, otherKeepers, isReachable, deliver, drop } = this.#ports;
    const targets = primaries(hint.rowKey);
    const others = otherKeepers(hint.rowKey);
    const named = nodeIdsIn(hint.intendedFor);
    if (targets.length === 0) return named;
    // The hint names the primaries that missed the write, say n3. While n3 is away, there is nothing to do: the other
    // primaries have the write. But if a ring change gave the partition of n3 to n4, then n4 may lack it too.
    const isAway = named.every((node) => targets.includes(node) && !isReachable(node));
    if (isAway && others === undefined) return named;
    const deliveries = await Promise.all(
      targets.map((target) => (isReachable(target) ? deliver(target, hint) : undefined)),
    );
    if (deliveries.includes("later")) this.#retrySoon = true;
    const lacking = targets.filter((_, i) => deliveries[i] !== "durable");
    if (lacking.length === 0 || (await this.#handOver(hint, lacking, others ?? []))) {
      await drop(hint);
      return undefined;
    }
    const isNoted =
      lacking.length === named.length && lacking.every((node) => named.includes(node));
    if (!isNoted) await drop(hint, listNodeIds(lacking));
    return lacking;
  }

  /**
   * Lets other nodes keep the hint, a different one for each of these primaries. Returns whether all of them have one.
   */
  async #handOver(
    hint: Hint,
    lacking: readonly NodeId[],
    keepers: readonly NodeId[],
  ): Promise<boolean> {
    const able = keepers.filter((keeper) => this.#ports.isReachable(keeper));
    for (const primary of lacking) {
      let kept: Delivery | undefined;
      while (kept !== "durable") {
        const keeper = able.shift();
        if (keeper === undefined) {
          // Nobody reports when another node can be reached, so the next pass is soon.
          if (keepers.length > 0) this.#retrySoon = true;
          return false;
        }
        kept = await this.#ports.handOver(keeper, hint, primary);
      }
    }
    return true;
  }
}
