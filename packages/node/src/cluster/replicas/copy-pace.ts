import { type Clock, type NodeId, sleep, type Timers } from "@coterie/core";
import type { Obstacle } from "../../local/background/obstacle.ts";
import { yieldMs } from "../overload/yield-ms.ts";
import type { Cluster } from "../peers/cluster.ts";
import type { Peers } from "../peers/peers.ts";
import { CopyThrottle } from "./copy-throttle.ts";
import { PAGE_ROWS } from "./read-partition.ts";

interface CopyPaceParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: Pick<Peers, "averageLatencyMs" | "roundTripMs" | "longestRoundTripMs">;
  readonly config: { readonly throttleBytes?: number };
  readonly slownessMs: () => number;
  readonly isQuiet: () => boolean;
}

/**
 * Why rows are copied.
 * - `lostCopy`: they have a replica too few. This is a recovery, or a change that replaces or removes a dead node.
 * - `plannedChange`: any other ring change, and the leftovers of all changes.
 * - `other`: repairs and restores.
 */
export type CopyPurpose = "lostCopy" | "plannedChange" | "other";

/** A copy, as far as its pace depends on it. */
export interface PacedCopy {
  readonly purpose: CopyPurpose;
  /** Ends a pause early if it returns false. */
  readonly mayGoOn?: (() => boolean) | undefined;
}

/** What a source says of itself with each page. */
interface SourceState {
  readonly quiet?: boolean;
  readonly busyWithLostCopy?: boolean | undefined;
}

export const INTERRUPTED = "the copying was interrupted";
/** Partitions that are copied in parallel. Small ones mostly wait for a commit, so a quiet node copies more. */
const LANES = { busy: 4, quiet: 16 };
/** On a long link, a lane mostly waits. So the lanes are multiplied by the round trip, in these units, up to `max`. */
const DISTANCE = { unitMs: 10, max: 8 };
/** Each lane fetches a page before it pays for it. So it needs this much of the throttle, in bytes per second. */
const LANE_THROTTLE = 1 << 20;
/**
 * While clients are active, a full page is followed by a rest `factor` times as long as its work, up to `msMax`. A page
 * that would get a longer rest has mostly waited behind clients.
 */
const USUAL_REST = { factor: 3, msMax: 60 };
const LOST_COPY_REST = { factor: 1, msMax: 15 };
/** A node is busy with a lost copy for this long after it has fetched or served a page of one. */
const BUSY_MS = 1_000;
/** Meanwhile, a planned change moves one full page in this time. So it ends even if the recovery never does. */
const GIVE_WAY_MS = 500;
/** The longest pause before checking again whether the copy should go on. */
const CHECK_INTERVAL_MS = 250;

/**
 * Decides how fast a node copies rows and linearizable keys. The rules:
 *
 * 1. All copies keep to a throttle, if there is one. That of a planned change does not hold back a lost copy.
 * 2. While clients are active, a copy rests after each page. The rests of parallel copies add up, so more copies take
 *    no more from clients. An operator who gives a change a throttle asks for that speed, so the change does not rest.
 * 3. A lost copy rests less than others, and not longer on a slow node: the next fault could lose data.
 * 4. A planned change gives way while this node or a source is busy with a lost copy.
 */
export class CopyPace {
  readonly #parts: CopyPaceParts;
  readonly #throttles: Readonly<Record<"ofChange" | "ofNode", CopyThrottle>>;
  /** Sources that reported no client traffic with their last page. */
  readonly #quietSources = new Set<NodeId>();
  readonly #restUntilMs = { lostCopy: 0, usual: 0 };
  #busyUntilMs = 0;
  #sourcesBusyUntilMs = 0;
  /** Until when the pages of a planned change have given way, all together. */
  #givenWayUntilMs = 0;

  constructor(parts: CopyPaceParts) {
    const monotonicMs = parts.clock.monotonicMs();
    this.#parts = parts;
    this.#throttles = {
      ofChange: new CopyThrottle(monotonicMs),
      ofNode: new CopyThrottle(monotonicMs),
    };
  }

  /** The purpose of the copies of the running ring change. */
  get purposeOfChange(): CopyPurpose {
    const kind = this.#parts.cluster.ring.record.change?.kind;
    return kind === "replace" || kind === "remove" ? "lostCopy" : "plannedChange";
  }

  /** How many partitions a ring change copies at a time. */
  get lanes(): number {
    const isQuiet = this.#quietSources.size > 0 && this.#parts.isQuiet();
    const { bytesPerSecond = Number.POSITIVE_INFINITY } = this.#limitOf(this.purposeOfChange);
    const lanes = this.lanesFactor * (isQuiet ? LANES.quiet : LANES.busy);
    return Math.min(lanes, Math.ceil(bytesPerSecond / LANE_THROTTLE));
  }

  /** `TransferWindow` limits the bytes of all lanes together, and their rests add up. So more of them do no harm. */
  get lanesFactor(): number {
    const units = Math.round(this.#parts.peers.longestRoundTripMs / DISTANCE.unitMs);
    return Math.max(1, Math.min(DISTANCE.max, units));
  }

  /** Waits for a page that another node has asked for, and adds whether this node is busy with a lost copy. */
  async serve<Page extends SourceState>(
    { isLostCopy }: { readonly isLostCopy?: boolean | undefined },
    reading: Promise<Page>,
  ): Promise<Page> {
    const page = await reading;
    const monotonicMs = this.#parts.clock.monotonicMs();
    if (isLostCopy) this.#busyUntilMs = monotonicMs + BUSY_MS;
    return monotonicMs < this.#busyUntilMs ? { ...page, busyWithLostCopy: true } : page;
  }

  /** Call this for each page of another node. */
  noteSource(source: NodeId, { quiet, busyWithLostCopy }: SourceState): void {
    if (quiet) this.#quietSources.add(source);
    else if (quiet === false) this.#quietSources.delete(source);
    if (busyWithLostCopy) this.#sourcesBusyUntilMs = this.#parts.clock.monotonicMs() + BUSY_MS;
  }

  /** Counts copied bytes for the throttle. */
  spend({ purpose }: PacedCopy, bytes: number): void {
    const { throttle, bytesPerSecond } = this.#limitOf(purpose);
    throttle.spend(bytes, bytesPerSecond, this.#parts.clock.monotonicMs());
  }

  /** Pauses after work on some rows of `source`. */
  async rest(
    copy: PacedCopy,
    source: NodeId,
    beganMs: number,
    rows: number,
  ): Promise<Obstacle | undefined> {
    const { purpose } = copy;
    const pages = Math.min(1, rows / PAGE_ROWS);
    const isSpeedSet = this.#limitOf(purpose).throttle === this.#throttles.ofChange;
    const untilMs = isSpeedSet ? 0 : this.#planRest(purpose, source, beganMs, pages);
    const obstacle = await this.waitForThrottle(copy, untilMs);
    return obstacle ?? (purpose === "plannedChange" ? this.#giveWay(copy, pages) : undefined);
  }

  /** Waits at least until `untilMs`. */
  waitForThrottle(copy: PacedCopy, untilMs = 0): Promise<Obstacle | undefined> {
    return this.#wait(copy, (monotonicMs) => {
      if (copy.purpose === "lostCopy") this.#busyUntilMs = monotonicMs + BUSY_MS;
      const { throttle, bytesPerSecond } = this.#limitOf(copy.purpose);
      const debtMs =
        bytesPerSecond === undefined ? 0 : throttle.debtMs(bytesPerSecond, monotonicMs);
      return Math.max(untilMs - monotonicMs, debtMs);
    });
  }

  /** The limit of the running ring change, or else this node's own. */
  #limitOf(purpose: CopyPurpose): { throttle: CopyThrottle; bytesPerSecond: number | undefined } {
    const { cluster, config } = this.#parts;
    const ofChange = cluster.ring.record.change?.throttle;
    if (ofChange !== undefined && (purpose !== "lostCopy" || this.purposeOfChange === "lostCopy"))
      return { throttle: this.#throttles.ofChange, bytesPerSecond: ofChange };
    return { throttle: this.#throttles.ofNode, bytesPerSecond: config.throttleBytes || undefined };
  }

  /** Returns when the rest ends. */
  #planRest(purpose: CopyPurpose, source: NodeId, beganMs: number, pages: number): number {
    const { self, clock, peers, slownessMs, isQuiet } = this.#parts;
    if (isQuiet() && (source === self || this.#quietSources.has(source))) return 0;
    const monotonicMs = clock.monotonicMs();
    const tookMs = monotonicMs - beganMs;
    const kind = purpose === "lostCopy" ? purpose : "usual";
    const { factor, msMax } = kind === "lostCopy" ? LOST_COPY_REST : USUAL_REST;
    const restMs = Math.min(factor * tookMs, msMax) * pages;
    this.#restUntilMs[kind] = Math.max(this.#restUntilMs[kind], monotonicMs) + restMs;
    if (kind === "lostCopy") return this.#restUntilMs.lostCopy;
    const sourceMs =
      source === self ? 0 : peers.averageLatencyMs(source) - peers.roundTripMs(source);
    const slowMs = Math.max(slownessMs(), sourceMs);
    return this.#restUntilMs.usual + yieldMs(tookMs, slowMs);
  }

  async #giveWay(copy: PacedCopy, pages: number): Promise<Obstacle | undefined> {
    const busyUntilMs = (): number => Math.max(this.#busyUntilMs, this.#sourcesBusyUntilMs);
    const beganMs = this.#parts.clock.monotonicMs();
    const isBusy = beganMs < busyUntilMs();
    const resumeMs = isBusy ? Math.max(this.#givenWayUntilMs, beganMs) + GIVE_WAY_MS * pages : 0;
    this.#givenWayUntilMs = resumeMs;
    return this.#wait(copy, (monotonicMs) => Math.min(resumeMs, busyUntilMs()) - monotonicMs);
  }

  /** Sleeps in short steps, because what `leftMsAt` says may change. */
  async #wait(
    { mayGoOn }: PacedCopy,
    leftMsAt: (monotonicMs: number) => number,
  ): Promise<Obstacle | undefined> {
    const { clock, timers } = this.#parts;
    while (mayGoOn?.() !== false) {
      const leftMs = leftMsAt(clock.monotonicMs());
      if (leftMs <= 0) return undefined;
      await sleep(timers, Math.min(Math.ceil(leftMs), CHECK_INTERVAL_MS));
    }
    return INTERRUPTED;
  }
}
