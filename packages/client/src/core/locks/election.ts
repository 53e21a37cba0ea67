import type { LinearizableBucket, VersionedRead } from "../buckets/linearizable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import {
  type Lock,
  type LockHolder,
  type LockOptions,
  type LockPorts,
  TTL_MS,
  takeLock,
} from "./lock.ts";
import { fencingTokenOf, type LockRecord } from "./lock-claim.ts";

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

/** The bucket of elections, for two kinds of calls. */
interface ElectionBuckets {
  /** To ask who leads. These calls are refused like any others if too many are under way. */
  readonly bucket: LinearizableBucket<LockRecord>;
  /** To become the leader, and to remain it. */
  readonly leases: LinearizableBucket<LockRecord>;
}

/** One process at a time leads. An election is a lock whose holder says who it is. */
export class Election {
  readonly name: string;
  readonly #bucket: LinearizableBucket<LockRecord>;
  readonly #leases: LinearizableBucket<LockRecord>;
  readonly #ttlMs: number;
  readonly #ports: LockPorts;

  /** Use `Store.election`. */
  constructor(
    { bucket, leases }: ElectionBuckets,
    name: string,
    { ttlMs = TTL_MS }: ElectionOptions,
    ports: LockPorts,
  ) {
    this.name = name;
    this.#bucket = bucket;
    this.#leases = leases;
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
      { ...options, about, ttlMs: this.#ttlMs },
      this.#ports,
    );
    const { token, signal, release } = lock;
    return { token, signal, resign: release, [Symbol.asyncDispose]: release };
  }

  /**
   * The process that was elected last. Undefined if it has resigned, or if there was none. A leader that has crashed is
   * returned until another one is elected: only `follow` notices its end.
   */
  async leader(): Promise<LockHolder | undefined> {
    return holderOf(await this.#bucket.get(this.name));
  }

  /**
   * Returns the leader now, and then each change: another leader, or undefined if nobody leads. The cluster is asked
   * three times in each `ttlMs`. So a leader that has crashed is noticed after about that time.
   */
  async *follow({
    signal,
  }: {
    readonly signal?: AbortSignal;
  } = {}): AsyncGenerator<LockHolder | undefined, void, undefined> {
    const { clock } = this.#ports;
    let told: LockHolder | undefined | "nothing" = "nothing";
    let seen = { version: -1, sinceMs: 0 };
    while (!signal?.aborted) {
      const read = await this.#read(signal);
      if (read !== undefined) {
        const monotonicMs = clock.monotonicMs();
        if (read.version !== seen.version) seen = { version: read.version, sinceMs: monotonicMs };
        // A leader renews its lease, which makes a new version each time.
        const ttlMs = read.kind === "value" ? read.value.ttlMs : 0;
        const leader = monotonicMs - seen.sinceMs < ttlMs ? holderOf(read) : undefined;
        if (told === "nothing" || told?.token !== leader?.token) {
          told = leader;
          yield leader;
        }
      }
      await pause(this.#ports, this.#ttlMs / 3, signal);
    }
  }

  /** Undefined if the cluster cannot answer now, which may pass. */
  async #read(signal: AbortSignal | undefined): Promise<VersionedRead<LockRecord> | undefined> {
    try {
      return await this.#bucket.get(this.name, { signal });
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

/** Resolves after this time, or when the signal aborts or the store closes. */
function pause(
  { timers, whenClosed }: LockPorts,
  ms: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal?.removeEventListener("abort", end);
      whenClosed.delete(end);
      resolve();
    };
    const timer = timers.after(ms, end);
    signal?.addEventListener("abort", end, { once: true });
    whenClosed.add(end);
    if (signal?.aborted) end();
  });
}
