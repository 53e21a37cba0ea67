import type { LinearizableBucket } from "../buckets/linearizable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { CallLimits } from "../time/call-time.ts";
import { type LockHolder, type LockOptions, type LockPorts, readLock, takeLock } from "./lock.ts";
import { fencingTokenOf, isOverdue, type LockRecord, RELIES_FOR } from "./lock-claim.ts";

/** The time for which a lock was taken or renewed. */
export interface LeaseTerm {
  /** The fencing token, as `Lock.token`. It also names this holder to `renew` and `release`. */
  readonly token: number;
  /** Nobody else has the lock until this many milliseconds after the call *began*. */
  readonly validMs: number;
}

/**
 * A lock that its holder renews by itself, from any process. It is the same lock as `Store.lock` of this name, but
 * nothing runs between the calls: a lock that is not renewed ends after its `ttlMs`.
 */
export class Lease {
  readonly #bucket: LinearizableBucket<LockRecord>;
  readonly #name: string;
  readonly #gate: OptionGate;
  readonly #ports: LockPorts;

  /** Use `Store.lease`. */
  constructor(
    bucket: LinearizableBucket<LockRecord>,
    name: string,
    gate: OptionGate,
    ports: LockPorts,
  ) {
    this.#bucket = bucket;
    this.#name = name;
    this.#gate = gate;
    this.#ports = ports;
  }

  /** Waits for the lock, as `Store.lock` does. */
  async take(options: Omit<LockOptions, "onRenew"> = {}): Promise<LeaseTerm> {
    const { clock } = this.#ports;
    const beganMs = clock.monotonicMs();
    let validMs = 0;
    const onRenew = (leftMs: number): void => {
      validMs = Math.floor(clock.monotonicMs() - beganMs + leftMs);
    };
    const taken = { ...this.#gate.take("lease.take", options), onRenew };
    const { token } = await takeLock(this.#bucket, this.#name, taken, this.#ports, "once");
    return { token, validMs };
  }

  /**
   * Begins the lock's `ttlMs` anew. Throws `LOCK_LOST` if it was released or taken over, and possibly if it is
   * over ten minutes overdue. It can always be repeated.
   */
  async renew(token: number, options: CallLimits = {}): Promise<LeaseTerm> {
    const held = await this.#change(token, options, (record, conditions) => {
      const renewedAtMs = this.#ports.clock.nowMs();
      return this.#bucket.put(this.#name, { ...record, token, renewedAtMs }, conditions);
    });
    if (held !== undefined) return { token, validMs: Math.floor(held.ttlMs * RELIES_FOR) };
    const message = `token ${token} no longer holds lock "${this.#name}": stop the work under it`;
    throw new CoterieError("LOCK_LOST", message);
  }

  /** Gives the lock back, and returns whether this token still held it. It can always be repeated. */
  async release(token: number, options: CallLimits = {}): Promise<boolean> {
    const remove = (_: LockRecord, conditions: CallLimits): Promise<unknown> =>
      this.#bucket.delete(this.#name, conditions);
    return (await this.#change(token, options, remove)) !== undefined;
  }

  /** Who has the lock, if anybody. `overdue`: it seems not to have renewed the lock for a whole `ttlMs`. */
  async holder(options: CallLimits = {}): Promise<(LockHolder & { overdue: boolean }) | undefined> {
    const limits = this.#gate.take("lease", options);
    const { record, version, ageMs } = await readLock(this.#bucket, this.#name, limits);
    if (record === undefined) return undefined;
    const overdue = isOverdue(record, ageMs, this.#ports.clock.nowMs());
    return { about: record.about ?? "", token: fencingTokenOf(record, version), overdue };
  }

  /** Writes the lock's key if this token holds it, and returns the record that it had. */
  async #change(
    token: number,
    options: CallLimits,
    write: (record: LockRecord, conditions: CallLimits & { ifVersion: number }) => Promise<unknown>,
  ): Promise<LockRecord | undefined> {
    const { signal, timeoutMs = this.#ports.timeoutMs } = this.#gate.take("lease", options);
    checkCallOptions({ signal, timeoutMs });
    if (!Number.isSafeInteger(token) || token < 1)
      throw new CoterieError("INVALID", `${token} is no token: pass the number that take returned`);
    const left = this.#ports.timeLeft({ signal, timeoutMs });
    for (;;) {
      const { record, version } = await readLock(this.#bucket, this.#name, left());
      if (record === undefined || fencingTokenOf(record, version) !== token) return undefined;
      try {
        await write(record, { ...left(), ifVersion: version });
        return record;
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        // Another attempt of the same holder may have come first.
        if (error.code === "VERSION_MISMATCH") continue;
        if (error.code !== "IN_DOUBT") throw error;
        const message = `the change of lock "${this.#name}" was not confirmed: call again, which is safe`;
        throw new CoterieError("IN_DOUBT", message, { cause: error });
      }
    }
  }
}
