/** What the key of a lock has as its value while somebody holds it. */
export interface LockRecord {
  /** A random id of the claim that holds the lock. */
  readonly holder: string;
  /** Who that is, in words. */
  readonly about?: string;
  /** Others may take the lock if nothing has changed for this time. */
  readonly ttlMs: number;
  /**
   * The version at which the lock was taken. Absent in the write that has taken it: then it is that write's version.
   */
  readonly token?: number;
  /**
   * When the holder has written this, by the time of the cluster, or before release 0.6.0 by its own clock. It only
   * tells others whether it is worth waiting, never whether they may take the lock.
   */
  readonly renewedAtMs?: number;
}

/** The record of somebody else who holds the lock, with the version at which it was seen. */
export interface Rival extends LockRecord {
  readonly token: number;
  readonly version: number;
  /** For how long that version was known to be there, at the last read. */
  readonly ageMs: number;
}

/** The token of the holder that a read has found. */
export function fencingTokenOf({ token }: LockRecord, version: number): number {
  return token ?? version;
}

/**
 * Whether the holder seems to have crashed. The age of its record proves that. But a node that has restarted tells too
 * low an age, so the wall clocks count as a hint.
 */
export function isOverdue(
  { ttlMs, renewedAtMs = 0 }: LockRecord,
  ageMs: number,
  nowMs: number,
): boolean {
  return ageMs >= ttlMs || Math.abs(nowMs - renewedAtMs) > ttlMs;
}

/** What the caller has to do next for a claim. */
export type Step =
  /** Read the key of the lock, and call `saw`. */
  | { readonly type: "read" }
  /**
   * Write this record, or delete the key if it is undefined, and call `wrote`, `outrun` or `failed`. If `next` returns
   * the same object again, repeat the write with the same operation id.
   */
  | LockWrite
  /** Ask again at this time. */
  | { readonly type: "wait"; readonly untilMs: number }
  /** The claim is over: the lock was released or lost. */
  | { readonly type: "end" };

export interface LockWrite {
  readonly type: "write";
  readonly record: LockRecord | undefined;
  readonly ifVersion: number;
  /** When it was first sent. */
  readonly sentMs: number;
}

export interface ClaimOptions {
  readonly holder: string;
  readonly about?: string | undefined;
  readonly ttlMs: number;
}

/**
 * The holder relies on its lock for this share of the time after which others may take it. So the clocks of two
 * machines may run at rates that differ by a tenth.
 */
export const RELIES_FOR = 0.9;
/** The holder renews its lock after this share. Then there is time to try again. */
const RENEWS_AFTER = 1 / 3;
/** The longest pause after a call that has failed. */
const RETRY_MS = 200;
/** Without a watch, a claim reads after these pauses. They grow while nothing changes, and with each claim ahead. */
const POLL_MS = { min: 15, max: 500 };
/** A free lock is left to each claim ahead in the queue for this time. One that has not taken it then seems gone. */
const CHANCE_MS = 3 * POLL_MS.max;
/** However many waiters have crashed, a lock stays unused for no more chances than these. */
const CHANCES_MAX = 4;

/** The version of a lock that somebody else holds, and the time since which this claim or a node has seen it. */
export interface Sighting {
  readonly version: number;
  readonly record: LockRecord | undefined;
  readonly sinceMs: number;
  readonly readMs: number;
}

/** What a watch says of the lock and its queue since the last read. */
type WatchState = "none" | "quiet" | "changed";

/** The last write of this claim that was confirmed. */
interface Lease {
  readonly version: number;
  readonly token: number;
  readonly beganMs: number;
}

/**
 * One claim to a lock, from the first question to the release. It has no clock, no timers and no network: its caller
 * does what `next` says, and reports what came of it. All times are those of the caller's own monotonic clock, and are
 * never compared with those of another machine.
 *
 * A lock is a linearizable key whose value names the holder. These rules keep two claims from relying on it at the same
 * time, as long as no process is paused. The search in `lock-claim.test.ts` takes them away one by one, and finds two
 * holders each time:
 *
 * 1. A claim takes a lock only at a version that was seen for as long as the holder has asked for (`mayTake`). Each
 *    change begins that time anew (`seenSince`). The time for which a node has known the version counts as well, from
 *    the arrival of its answer backwards. So the claim itself may be younger than the lock's TTL.
 * 2. A holder counts from before it has sent its last write (`leaseBegan`), because others may have seen the write at
 *    once. If it had to send the write again, it counts from the first time.
 * 3. It relies on the lock for less than the time that others wait (`endOf`).
 * 4. A lock that was confirmed too late is not handed out (`take`).
 *
 * After a pause, two processes may both believe that they hold the lock. Then the token decides: it grows with each
 * holder, and keys refuse writes with an older one (`fence`).
 */
export class LockClaim {
  readonly #options: ClaimOptions;
  #sighting: Sighting | undefined;
  #lease: Lease | undefined;
  /** The claims that are ahead in the queue, and when the first of them has last changed. */
  #ahead: readonly string[] = [];
  #movedMs = Number.NEGATIVE_INFINITY;
  /** By how many places the claim has advanced at its last read. */
  #advanced = 0;
  /** The last two measures of the time for one place. The shorter one counts, so one slow holder misleads nobody. */
  #turnsMs: readonly [number, number] = [0, 0];
  /** A write that was sent and not settled. It is repeated as it was. */
  #pending: LockWrite | undefined;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  #watch: WatchState = "none";
  #isTaken = false;
  #isReleased = false;
  #isOver = false;

  constructor(options: ClaimOptions) {
    this.#options = options;
  }

  /** Who holds the lock, as far as this claim has seen. Undefined: nobody, or it has not looked yet. */
  get rival(): Rival | undefined {
    if (this.#sighting === undefined || this.#lease !== undefined) return undefined;
    const { record, version, sinceMs, readMs } = this.#sighting;
    if (record === undefined || record.holder === this.#options.holder) return undefined;
    return { ...record, version, token: fencingTokenOf(record, version), ageMs: readMs - sinceMs };
  }

  /** Whether the claim has the lock, or has sent a write that may give it the lock. */
  get mayHold(): boolean {
    return this.#lease !== undefined || this.#pending !== undefined;
  }

  /** Until when the caller may rely on the lock. Undefined if the claim does not have it. */
  get endsMs(): number | undefined {
    return this.#lease === undefined ? undefined : this.endOf(this.#lease.beganMs);
  }

  /**
   * Hands out the lock and returns its token. Undefined if this claim does not have it, or was told so too late to rely
   * on it.
   */
  take(monotonicMs: number): number | undefined {
    if (this.#lease === undefined || this.#isReleased || !this.isInTime(monotonicMs))
      return undefined;
    this.#isTaken = true;
    return this.#lease.token;
  }

  /** From now on, the claim gives back what it has. */
  release(): void {
    this.#isReleased = true;
  }

  /**
   * From now on, the claim writes nothing, and what it has ends by itself. A holder that has lost its lock may still be
   * at work, so nobody else may have the lock sooner.
   */
  abandon(): void {
    this.#end();
  }

  next(monotonicMs: number): Step {
    const { ttlMs, holder, about } = this.#options;
    if (this.#isOver || (this.#isTaken && !this.isInTime(monotonicMs))) return this.#end();
    if (monotonicMs < this.#pausedUntilMs) return { type: "wait", untilMs: this.#pausedUntilMs };
    if (this.#pending !== undefined) {
      // If the claim does not have the lock, another read says more after this time. A holder has lost it by then.
      if (monotonicMs - this.#pending.sentMs < ttlMs) return this.#pending;
      this.#pending = undefined;
      this.#sighting = undefined;
    }
    const own = { holder, ...(about !== undefined && { about }), ttlMs };
    if (this.#lease !== undefined) {
      const { version, token, beganMs } = this.#lease;
      if (this.#isReleased) return this.#write(undefined, version, monotonicMs);
      const renewMs = beganMs + ttlMs * RENEWS_AFTER;
      if (monotonicMs < renewMs) return { type: "wait", untilMs: renewMs };
      return this.#write({ ...own, token }, version, monotonicMs);
    }
    if (this.#isReleased) return this.#end();
    const sighting = this.#sighting;
    if (sighting === undefined) return { type: "read" };
    const freeMs = sighting.sinceMs + (sighting.record?.ttlMs ?? 0);
    const dueMs = sighting.record?.holder === holder ? undefined : this.#dueAfter(freeMs);
    const isDue = dueMs === undefined || monotonicMs >= dueMs;
    if (isDue && this.mayTake(sighting, monotonicMs)) {
      return this.#write(own, sighting.version, monotonicMs);
    }
    const readAgainMs = sighting.readMs + this.#pauseAfter(sighting);
    if (monotonicMs >= readAgainMs) return { type: "read" };
    return { type: "wait", untilMs: Math.min(dueMs ?? freeMs, readAgainMs) };
  }

  #pauseAfter({ readMs, sinceMs }: Sighting): number {
    if (this.#watch === "quiet") return Number.POSITIVE_INFINITY;
    // Every change wakes all waiters. Those far behind need not read before half of their wait is over.
    const { length } = this.#ahead;
    const placeMs = Math.max(POLL_MS.min * length, ((length - 1) * Math.min(...this.#turnsMs)) / 2);
    if (this.#watch === "changed") return Math.min(placeMs, POLL_MS.max);
    // A free lock always has version 0, so only the queue shows that it was used between two reads.
    const quietMs = readMs - Math.max(sinceMs, this.#movedMs);
    return Math.min(Math.max(quietMs / 2, POLL_MS.min + placeMs), POLL_MS.max);
  }

  /** False while the queue moves faster than this claim reads it. A watch would end at once then. */
  get needsWatch(): boolean {
    return this.#advanced < 2 || this.#ahead.length < 2;
  }

  /** This only decides when the claim reads again. */
  watched(state: WatchState): void {
    this.#watch = state;
  }

  /** These claims are ahead in the queue (`LockQueue`). That can only delay this one, so the rules hold as before. */
  sawAhead(ids: readonly string[], monotonicMs: number): void {
    this.#advanced = this.#ahead.length - ids.length;
    if (this.#advanced > 0)
      this.#turnsMs = [this.#turnsMs[1], (monotonicMs - this.#movedMs) / this.#advanced];
    if (ids[0] !== this.#ahead[0]) this.#movedMs = monotonicMs;
    this.#ahead = ids;
  }

  /** The claim asks nothing before this time. */
  pauseUntil(monotonicMs: number): void {
    this.#pausedUntilMs = monotonicMs;
  }

  /** When those ahead have missed their chances at a lock that is free from `freeMs` on. Undefined: none is ahead. */
  #dueAfter(freeMs: number): number | undefined {
    const chances = Math.min(this.#ahead.length, CHANCES_MAX);
    return chances === 0 ? undefined : Math.max(freeMs, this.#movedMs) + chances * CHANCE_MS;
  }

  /** A read has found this. Version 0 and no record: nobody holds the lock. `ageMs` is what the node has told. */
  saw(version: number, record: LockRecord | undefined, monotonicMs: number, ageMs = 0): void {
    const sinceMs = Math.min(
      this.seenSince(this.#sighting, version, monotonicMs),
      monotonicMs - ageMs,
    );
    this.#sighting = { version, record, sinceMs, readMs: monotonicMs };
  }

  /** The last write was carried out and has made this version. */
  wrote(version: number, monotonicMs: number): void {
    const write = this.#pending;
    if (write === undefined) return;
    this.#pending = undefined;
    if (write.record === undefined) {
      this.#end();
      return;
    }
    const token = fencingTokenOf(write.record, version);
    this.#lease = { version, token, beganMs: this.leaseBegan(write, monotonicMs) };
  }

  /** The last write was not carried out, because the key has another version. */
  outrun(): void {
    this.#pending = undefined;
    this.#sighting = undefined;
    // Only somebody who has taken the lock changes its key. If it was not handed out yet, the claim asks again.
    if (this.#isTaken) this.#end();
    else this.#lease = undefined;
  }

  /** The last read or write has failed. In doubt, the write may still be carried out, or was already. */
  failed(inDoubt: boolean, monotonicMs: number): void {
    if (!inDoubt) this.#pending = undefined;
    this.#pausedUntilMs = monotonicMs + Math.min(RETRY_MS, this.#options.ttlMs / 20);
  }

  /** A claim may take what nobody holds, what it has taken itself without knowing it, and what has not changed. */
  protected mayTake({ record, sinceMs }: Sighting, monotonicMs: number): boolean {
    if (record === undefined || record.holder === this.#options.holder) return true;
    // The same sum as in `next`, which waits for it. Differences are rounded in another way.
    return monotonicMs >= sinceMs + record.ttlMs;
  }

  /** Since when the key has had this version, as far as this claim knows. */
  protected seenSince(before: Sighting | undefined, version: number, monotonicMs: number): number {
    return before?.version === version ? before.sinceMs : monotonicMs;
  }

  protected leaseBegan({ sentMs }: LockWrite, _answeredMs: number): number {
    return sentMs;
  }

  protected endOf(beganMs: number): number {
    return beganMs + this.#options.ttlMs * RELIES_FOR;
  }

  protected isInTime(monotonicMs: number): boolean {
    return this.endsMs !== undefined && monotonicMs < this.endsMs;
  }

  #write(record: LockRecord | undefined, ifVersion: number, monotonicMs: number): LockWrite {
    this.#pending = { type: "write", record, ifVersion, sentMs: monotonicMs };
    return this.#pending;
  }

  #end(): Step {
    this.#isOver = true;
    this.#lease = undefined;
    return { type: "end" };
  }
}
