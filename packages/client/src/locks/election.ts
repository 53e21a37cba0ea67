import type { LinearizableBucket, VersionedRead } from "../buckets/linearizable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { CallLimits } from "../time/call-time.ts";
import {
  type Lock,
  type LockHolder,
  type LockOptions,
  type LockPorts,
  TTL_MS,
  takeLock,
} from "./lock.ts";
import { fencingTokenOf, isOverdue, type LockRecord } from "./lock-claim.ts";

/** The time in which this process leads, until `resign`, the end of an `await using` block, or an abort of `signal`. */
export interface Leadership extends AsyncDisposable {
  /** Grows with each leader. Use it as the `fence` of writes. See `Lock`. */
  readonly token: number;
  /** Aborts before anybody else can lead, also after `resign`. The leader must stop its work then. */
  readonly signal: AbortSignal;
  /** Lets another process lead. Resolves when one can. */
  resign(): Promise<void>;
}

export type ElectionOptions = Pick<LockOptions, "ttlMs">;

/** The bucket of elections, for two kinds of calls, and the check of their options. */
interface ElectionBuckets {
  /** To ask who leads. These calls are refused like any others if too many are under way. */
  readonly bucket: LinearizableBucket<LockRecord>;
  /** To become the leader, and to remain it. */
  readonly leases: LinearizableBucket<LockRecord>;
  readonly gate: OptionGate;
}

/** What a follower knows of the last renewal that it has seen. */
interface Term {
  readonly version: number;
  /** Undefined if there is none, or if it seems to have crashed before this follower looked. */
  readonly leader: LockHolder | undefined;
  readonly ttlMs: number;
  /** Until when the renewal confirms the leader. */
  readonly endsMs: number;
  /** When the last read was sent that has found this version. */
  readonly askedMs: number;
}

/** One process at a time leads. An election is a lock whose holder says who it is. */
export class Election {
  readonly name: string;
  readonly #bucket: LinearizableBucket<LockRecord>;
  readonly #leases: LinearizableBucket<LockRecord>;
  readonly #gate: OptionGate;
  readonly #ttlMs: number;
  readonly #ports: LockPorts;

  /** Use `Store.election`. */
  constructor(
    { bucket, leases, gate }: ElectionBuckets,
    name: string,
    { ttlMs = TTL_MS }: ElectionOptions,
    ports: LockPorts,
  ) {
    this.name = name;
    this.#bucket = bucket;
    this.#leases = leases;
    this.#gate = gate;
    this.#ttlMs = ttlMs;
    this.#ports = ports;
  }

  /** Waits until this process leads. Others see `about`, such as the address at which the leader serves. */
  async campaign(
    about: string,
    options: Pick<LockOptions, "waitMs" | "timeoutMs" | "signal" | "onWait"> = {},
  ): Promise<Leadership> {
    const lock: Lock = await takeLock(
      this.#leases,
      this.name,
      { ...this.#gate.take("campaign", options), about, ttlMs: this.#ttlMs },
      this.#ports,
    );
    const { token, signal, release } = lock;
    return { token, signal, resign: release, [Symbol.asyncDispose]: release };
  }

  /**
   * The process that leads. Undefined if nobody does. A leader that has crashed counts until its `ttlMs` is over. If
   * only the wall clocks say so, which may be wrong, the call waits up to that time for a renewal. `timeoutMs` limits
   * the first answer of the cluster, and `signal` the whole call.
   */
  async leader(options: CallLimits = {}): Promise<LockHolder | undefined> {
    const limits = this.#gate.take("leader", options);
    const read = await this.#bucket.get(this.name, limits);
    if (!this.#seemsCrashed(read)) return holderOf(read);
    const first = await this.#watch(read, limits.signal).next();
    if (!first.done) return first.value;
    const message = `the wait for the leader of "${this.name}" was aborted`;
    throw new CoterieError("ABORTED", message, { cause: limits.signal?.reason });
  }

  /**
   * Returns the leader now, and then each change: another leader, or undefined if none can be confirmed. That is so
   * `ttlMs` after the last renewal that was seen, whether the leader has crashed or the cluster does not answer.
   */
  follow(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<LockHolder | undefined, void, undefined> {
    return this.#gate.list("follow", options, ({ signal }) => this.#follow(signal));
  }

  async *#follow(
    signal: AbortSignal | undefined,
  ): AsyncGenerator<LockHolder | undefined, void, undefined> {
    yield* this.#watch(await this.#read(signal, undefined), signal);
  }

  /** Goes on from a first read, and reads again after each change. Without a watch, three times in each `ttlMs`. */
  async *#watch(
    first: VersionedRead<LockRecord> | undefined,
    signal: AbortSignal | undefined,
  ): AsyncGenerator<LockHolder | undefined, void, undefined> {
    const { clock } = this.#ports;
    let told: LockHolder | undefined | "nothing" = "nothing";
    let term: Term | undefined;
    let read = first;
    let askedMs = clock.monotonicMs();
    while (!signal?.aborted) {
      if (read !== undefined) term = this.#termAfter(term, read, askedMs);
      const leftMs = (): number => (term?.endsMs ?? 0) - clock.monotonicMs();
      const isRunning = term !== undefined && leftMs() > 0;
      const leader = isRunning ? term?.leader : undefined;
      const isUndecided = term === undefined || (isRunning && leader === undefined);
      if (told === "nothing" ? !isUndecided : told?.token !== leader?.token) {
        told = leader;
        yield leader;
      }
      const pollMs = Math.min(this.#ttlMs, term?.ttlMs || this.#ttlMs) / 3;
      // Its end must be told in time, so a term limits the pause and the read. A last read still gets a chance.
      await this.#awaitChange(
        read,
        pollMs,
        isRunning ? leftMs() : Number.POSITIVE_INFINITY,
        signal,
      );
      askedMs = clock.monotonicMs();
      const limitMs = Math.max(leftMs(), pollMs / 4);
      read = await this.#read(signal, isRunning ? Math.ceil(limitMs) : undefined);
    }
  }

  /** The last part of a term is polled, because the node that watches may have missed a renewal. */
  async #awaitChange(
    read: VersionedRead<LockRecord> | undefined,
    pollMs: number,
    leftMs: number,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const { clock, versions } = this.#ports;
    const pollAtMs = clock.monotonicMs() + Math.min(pollMs, Math.max(leftMs, 1));
    const keys = read && [{ key: this.name, version: read.version }];
    if (keys && (await versions.wait(this.#bucket.name, keys, signal, leftMs - pollMs))) return;
    await versions.pause(pollAtMs - clock.monotonicMs(), signal);
  }

  /** A leader renews its lease, which makes a new version each time. `askedMs` is when the read was sent. */
  #termAfter(before: Term | undefined, read: VersionedRead<LockRecord>, askedMs: number): Term {
    const { value, ageMs = 0 } = read.kind === "value" ? read : {};
    const ttlMs = value?.ttlMs ?? 0;
    const endsMs = Math.min(askedMs, this.#ports.clock.monotonicMs() - ageMs) + ttlMs;
    if (read.version === before?.version)
      return { ...before, askedMs, endsMs: Math.min(endsMs, before.endsMs) };
    const isSeenToChange = before !== undefined && askedMs - before.askedMs < ttlMs;
    const leader = isSeenToChange || !this.#seemsCrashed(read) ? holderOf(read) : undefined;
    return { version: read.version, leader, ttlMs, endsMs, askedMs };
  }

  #seemsCrashed(read: VersionedRead<LockRecord>): boolean {
    return (
      read.kind === "value" && isOverdue(read.value, read.ageMs ?? 0, this.#ports.clock.nowMs())
    );
  }

  /** Undefined if the cluster cannot answer now, which may pass. */
  async #read(
    signal: AbortSignal | undefined,
    timeoutMs: number | undefined,
  ): Promise<VersionedRead<LockRecord> | undefined> {
    try {
      return await this.#bucket.get(this.name, { signal, timeoutMs });
    } catch (error) {
      if (signal?.aborted || (error instanceof CoterieError && error.retryable)) return undefined;
      throw error;
    }
  }
}

function holderOf(read: VersionedRead<LockRecord>): LockHolder | undefined {
  if (read.kind === "absent") return undefined;
  const { about = "" } = read.value;
  return { about, token: fencingTokenOf(read.value, read.version) };
}
