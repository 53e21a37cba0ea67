import { CLOCK_DIFFERENCE_MS_MAX, type Clock, type NodeId } from "@coterie/core";

/** Older readings do not say whether this clock is wrong, because the peer's may have been put right since. */
const FRESH_MS = 60_000;
/** From this difference on, the node reports that its clock is wrong. */
const NOTABLE_MS = 10_000;
/** An owner whose clock differs notably is asked again after this time. */
const DOUBTED_MS = 5_000;
/** If this node's two clocks disagree by more than this since a reading, one of them has jumped or stood still. */
const JUMP_MS = 20;
/** Two clocks drift apart by less than this share of the time. */
const DRIFT = 0.001;
/** No attempt of a call takes longer. A client that says that it began before that does not know the time. */
const CALL_MS_MAX = 60_000;

/** A peer's wall clock minus this node's monotonic clock lies between these two, because the answer took some time. */
interface Reading {
  readonly lowMs: number;
  readonly highMs: number;
  readonly atMs: number;
  /** This node's wall clock minus its monotonic clock when it asked. */
  readonly ownMs: number;
}

type Owners = readonly { readonly id: NodeId }[];

/** The readings of the other owners, the latest clock first. */
interface Ranking {
  readonly owners: Owners;
  readonly readings: readonly Reading[];
  readonly isSelfOwner: boolean;
  /** How many of the owners' clocks are known, this node's included. */
  readonly known: number;
  readonly majority: number;
}

export interface ClockCheckParts {
  readonly self: NodeId;
  readonly clock: Clock;
  /** Whether all nodes read this same clock. */
  readonly isShared?: boolean;
  /** The owners of the ring in force. The list must be the same object until the ring changes. */
  readonly owners: () => Owners;
  /** Gets a reason when this node's clock is found wrong, and undefined when it is right again. */
  readonly onChange: (reason: string | undefined) => void;
}

/**
 * Tells the time of the cluster, and whether this node's wall clock is wrong.
 *
 * Any minority of the owners' clocks may be wrong. So a time has *passed* only if a majority of the owners' clocks has
 * reached it: one of them is right. Clocks that this node has not heard since it started have reached nothing.
 * Whatever deletes or hides a value by time asks this class, and so does whatever turns a duration into a time.
 *
 * The readings are kept relative to the monotonic clock. So the clock of a node that is away runs on from its last
 * reading, and a jump of the own wall clock shows at once.
 */
export class ClockCheck {
  readonly #parts: ClockCheckParts;
  readonly #clock: Clock;
  readonly #heard = new Map<NodeId, Reading>();
  #ranking: Ranking | undefined;
  /** All readings lie between these two. */
  #lowestMs = Number.POSITIVE_INFINITY;
  #highestMs = Number.NEGATIVE_INFINITY;
  /** `trouble`, when a peer was last heard. */
  #lastTrouble: string | undefined;

  constructor(parts: ClockCheckParts) {
    this.#parts = parts;
    const nowMs = (): number => parts.clock.nowMs();
    // Readings of a shared clock are relative to that clock itself, so they follow its jumps.
    this.#clock = parts.isShared ? { nowMs, monotonicMs: nowMs } : parts.clock;
  }

  /** A peer's clock showed `wallMs` since the question left, at `sentMs` (monotonic) and `sentWallMs`. */
  hear(peer: NodeId, wallMs: number, sentMs: number, sentWallMs = this.#clock.nowMs()): void {
    const atMs = this.#clock.monotonicMs();
    const ownMs = sentWallMs - sentMs;
    const reading = this.#parts.isShared
      ? { lowMs: 0, highMs: 0, atMs, ownMs: 0 }
      : { lowMs: wallMs - atMs, highMs: wallMs - sentMs, atMs, ownMs };
    this.#heard.set(peer, narrowed(reading, this.#heard.get(peer)));
    this.#ranking = undefined;
    const offsetsMs = [...this.#heard.values()].map(middleOf);
    this.#lowestMs = Math.min(...offsetsMs);
    this.#highestMs = Math.max(...offsetsMs);
    const before = this.#lastTrouble;
    const now = this.trouble;
    this.#lastTrouble = now;
    if ((before === undefined) !== (now === undefined)) this.#parts.onChange(now);
  }

  /** Forgets the clock of a node that is no member any more. The next reading of a peer renews all that follows. */
  forget(peer: NodeId): void {
    this.#heard.delete(peer);
  }

  /** The owners that were not heard since this node has started, or since its clock has jumped. */
  get unheardOwners(): NodeId[] {
    return this.#unheardOr(() => false);
  }

  /** The owners to ask for their time now: the unheard ones, and those that disagreed some time ago. */
  get ownersToHear(): NodeId[] {
    const oldMs = this.#clock.monotonicMs() - DOUBTED_MS;
    return this.#unheardOr(
      (reading) => Math.abs(reading.ownMs - middleOf(reading)) > NOTABLE_MS && reading.atMs < oldMs,
    );
  }

  #unheardOr(isDoubted: (reading: Reading) => boolean): NodeId[] {
    const { self, owners } = this.#parts;
    const ownMs = this.#clock.nowMs() - this.#clock.monotonicMs();
    const isDue = (reading: Reading | undefined): boolean =>
      reading === undefined || hasJumped(reading, ownMs) || isDoubted(reading);
    return owners().flatMap(({ id }) => (id !== self && isDue(this.#heard.get(id)) ? id : []));
  }

  /** Why timestamps of this node cannot be trusted, as a sentence. Undefined if they can. */
  get whyUntrusted(): string | undefined {
    const aheadMs = this.#aheadMs();
    return Math.abs(aheadMs) > CLOCK_DIFFERENCE_MS_MAX ? sentence(aheadMs) : undefined;
  }

  /** Why the clock should be looked at, as a sentence. Undefined if it is right. */
  get trouble(): string | undefined {
    const aheadMs = this.#aheadMs();
    return Math.abs(aheadMs) > NOTABLE_MS ? sentence(aheadMs) : undefined;
  }

  /** The latest time that has passed. Only what has expired by then may be deleted. 0 until a majority was heard. */
  get clusterMs(): number {
    const { known, majority } = this.#ranked;
    return known < majority ? 0 : this.earliestMs;
  }

  /**
   * Reads hide what has expired by this time. Exactly half of the owners is enough here, so that values expire in one
   * of two regions while the other is away. 0 until that many were heard.
   *
   * Old readings drift, and all clocks may have been set back since. So this is later than the own clock only if fresh
   * readings say that the own clock is behind.
   */
  get earliestMs(): number {
    const { known, majority, owners } = this.#ranked;
    if (known === 0 || 2 * known < owners.length) return 0;
    const aheadMs = this.#aheadMs();
    const ownMs = this.#clock.nowMs();
    return Math.min(
      this.#reachedBy(Math.min(known, majority), ownMs),
      ownMs - (aheadMs < -NOTABLE_MS ? aheadMs : 0),
    );
  }

  /**
   * The latest time that may have passed, if the owners that were not heard could move it notably beyond `passedMs`.
   * Otherwise 0. A value that expires between the two must be neither shown nor hidden.
   */
  unsureUntilMs(passedMs: number): number {
    const { known, majority, owners } = this.#ranked;
    if (known === owners.length) return 0;
    const untilMs =
      known < majority
        ? this.latestMs
        : this.#reachedBy(majority - (owners.length - known), this.#clock.nowMs());
    return untilMs - passedMs > NOTABLE_MS ? untilMs : 0;
  }

  /** For a linearizable value that its coordinator has not deleted. That may be another node, which knows less. */
  mayHaveExpired(expiresAtMs: number): boolean {
    const { clusterMs } = this;
    return expiresAtMs <= (this.unsureUntilMs(clusterMs) || clusterMs - CALL_MS_MAX);
  }

  /**
   * A time that is not before the right one: neither this node's clock nor a majority of the owners' clocks is beyond
   * it. While fewer are known, it is the latest of them.
   */
  get latestMs(): number {
    const { known, majority } = this.#ranked;
    const ownMs = this.#clock.nowMs();
    if (known === 0) return ownMs;
    return Math.max(this.#reachedBy(Math.max(1, known - majority + 1), ownMs), ownMs);
  }

  /**
   * The time that dates and orders writes (docs/decisions/0027). It is the median of the owners' clocks, or the later
   * of two medians. So all nodes that have heard the same owners tell the same.
   *
   * A wall clock that jumps ahead looks like a machine that has slept, after which all readings are behind. So the own
   * clock counts until a reading from after its jump contradicts it.
   */
  get agreedMs(): number {
    const { known, readings } = this.#ranked;
    const ownMs = this.#clock.nowMs();
    const mostMs = known === 0 ? ownMs : this.#reachedBy(Math.ceil(known / 2), ownMs);
    if (ownMs - mostMs <= JUMP_MS) return mostMs;
    const offsetMs = ownMs - this.#clock.monotonicMs();
    const isAhead = readings.some(
      (reading) => !hasJumped(reading, offsetMs) && offsetMs - middleOf(reading) > JUMP_MS,
    );
    return isAhead ? mostMs : ownMs;
  }

  /** `agreedMs` for clients, which keep it for a while. 0 until this node has heard another owner, if there is one. */
  get toldMs(): number {
    const { readings, known, owners } = this.#ranked;
    return readings.length === 0 && known < owners.length ? 0 : this.agreedMs;
  }

  /** For what must be neither early nor late: this node's time, unless most owners are on one side of it. */
  get likeliestMs(): number {
    const { known, majority } = this.#ranked;
    const ownMs = this.#clock.nowMs();
    if (known < majority) return this.latestMs;
    const notBeyondMs = this.#reachedBy(known - majority + 1, ownMs);
    return Math.min(Math.max(ownMs, this.#reachedBy(majority, ownMs)), notBeyondMs);
  }

  /**
   * From when on the time to live of a write counts, in whole milliseconds.
   * - `begunAtMs` is the time of the cluster when the call began, as its client has learned it. All attempts name the
   *   same, so they have the same expiry.
   * - `clientMs` is the client's own clock. It counts only while this node has heard too few owners, because all of
   *   them may be behind.
   */
  startOfTtl(begunAtMs: number, clientMs = 0): number {
    const { known, majority } = this.#ranked;
    const { latestMs } = this;
    const isPlausible = latestMs - CALL_MS_MAX < begunAtMs && begunAtMs <= latestMs;
    const startMs = isPlausible ? begunAtMs : latestMs;
    return Math.floor(known < majority ? Math.max(startMs, clientMs) : startMs);
  }

  /** The earliest of `clusterMs` and the clocks of these nodes, as far as they were heard. */
  slowestMs(nodes: readonly NodeId[]): number {
    const offsetsMs = nodes.flatMap((id) => this.#heard.get(id)?.highMs ?? []);
    return Math.min(this.clusterMs, this.#clock.monotonicMs() + Math.min(...offsetsMs));
  }

  /** The latest time that `count` of the owners' clocks have reached. That many must be known. */
  #reachedBy(count: number, ownMs: number): number {
    const { readings, isSelfOwner } = this.#ranked;
    const monotonicMs = this.#clock.monotonicMs();
    const timeOf = (reading: Reading | undefined, otherwiseMs: number): number =>
      reading === undefined ? otherwiseMs : nearestTo(ownMs, reading, monotonicMs);
    const withoutOwnMs = timeOf(readings[count - 1], Number.NEGATIVE_INFINITY);
    if (!isSelfOwner) return withoutOwnMs;
    const withOwnMs = Math.min(ownMs, timeOf(readings[count - 2], Number.POSITIVE_INFINITY));
    return Math.max(withOwnMs, withoutOwnMs);
  }

  /** Every request asks, so the readings are sorted only after a change. */
  get #ranked(): Ranking {
    const owners = this.#parts.owners();
    if (this.#ranking?.owners === owners) return this.#ranking;
    const readings = owners
      .flatMap(({ id }) => this.#heard.get(id) ?? [])
      .sort((a, b) => middleOf(b) - middleOf(a));
    const isSelfOwner = owners.some(({ id }) => id === this.#parts.self);
    const known = readings.length + (isSelfOwner ? 1 : 0);
    this.#ranking = { owners, readings, isSelfOwner, known, majority: (owners.length >> 1) + 1 };
    return this.#ranking;
  }

  /**
   * How far this clock is ahead of the median of all clocks that were heard lately, its own included. Of two medians,
   * the nearer one counts. Every request asks, so this is 0 without sorting if no clock differs notably.
   */
  #aheadMs(): number {
    const monotonicMs = this.#clock.monotonicMs();
    const ownMs = this.#clock.nowMs() - monotonicMs;
    if (Math.max(ownMs - this.#lowestMs, this.#highestMs - ownMs) <= NOTABLE_MS) return 0;
    const fresh = [...this.#heard.values()].filter(({ atMs }) => monotonicMs - atMs <= FRESH_MS);
    const all = [0, ...fresh.map((reading) => ownMs - middleOf(reading))].sort((a, b) => a - b);
    const [low, high] = [all[(all.length - 1) >> 1]!, all[all.length >> 1]!];
    return Math.abs(low) < Math.abs(high) ? low : high;
  }
}

/** `ownMs` is this node's wall clock minus its monotonic clock now. */
function hasJumped(reading: Reading, ownMs: number): boolean {
  return Math.abs(ownMs - reading.ownMs) > JUMP_MS;
}

/** A slow answer tells little, for example if this node stood still. So an earlier one counts too, if both agree. */
function narrowed(reading: Reading, before: Reading | undefined): Reading {
  if (before === undefined) return reading;
  const errorMs = 1 + DRIFT * (reading.atMs - before.atMs);
  const lowMs = Math.max(reading.lowMs, before.lowMs - errorMs);
  const highMs = Math.min(reading.highMs, before.highMs + errorMs);
  return lowMs <= highMs ? { ...reading, lowMs, highMs } : reading;
}

function middleOf({ lowMs, highMs }: Reading): number {
  return (lowMs + highMs) / 2;
}

/**
 * The time on a peer's clock. If that clock may show the same as the own one, it counts as the same. Wall clocks tell
 * only whole milliseconds, so each of the two may be off by one.
 */
function nearestTo(ownMs: number, reading: Reading, monotonicMs: number): number {
  const offsetMs = ownMs - monotonicMs;
  const mayBeSame = reading.lowMs - 2 <= offsetMs && offsetMs <= reading.highMs + 2;
  return mayBeSame ? ownMs : monotonicMs + middleOf(reading);
}

function sentence(aheadMs: number): string {
  const way = aheadMs > 0 ? "ahead of" : "behind";
  return `its clock is ${Math.round(Math.abs(aheadMs) / 1_000)} s ${way} those of most nodes`;
}
