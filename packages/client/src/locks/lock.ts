import {
  type Clock,
  fraction,
  type Random,
  randomBytes,
  type Timer,
  type Timers,
  toHex,
} from "@coterie/core";
import { QUEUE_PREFIX } from "@coterie/wire";
import type { LinearizableBucket } from "../buckets/linearizable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";
import { checkLockOptions } from "../options/option-checks.ts";
import type { CallLimits } from "../time/call-time.ts";
import { isOverdue, LockClaim, type LockRecord, type LockWrite, type Rival } from "./lock-claim.ts";
import { LockQueue } from "./lock-queue.ts";
import type { VersionWatch } from "./version-watch.ts";

/** Who holds a lock or leads an election. */
export interface LockHolder {
  /** What the holder has said about itself. Empty if it has said nothing. */
  readonly about: string;
  readonly token: number;
}

export interface LockOptions {
  /**
   * How long a holder that has crashed keeps the lock, in milliseconds. The holder renews it three times as often.
   * Default 10000. With a shorter time, others take over sooner, but a short outage of the cluster loses the lock.
   */
  readonly ttlMs?: number | undefined;
  /** Says to others who holds the lock, such as the name of a host. */
  readonly about?: string | undefined;
  /**
   * How long to wait in milliseconds while somebody else holds the lock. Then the call fails with `LOCKED`. 0: do not
   * wait. Default: without limit. A lock that was not renewed for its `ttlMs` is taken over at once. If the nodes have
   * restarted since, the call waits up to that time in any case. It also waits for an earlier waiter that does not
   * take the lock. Use `signal` for a fixed limit.
   */
  readonly waitMs?: number | undefined;
  /**
   * In which time the cluster must answer for the first time, in milliseconds. Otherwise the call fails with its error,
   * however long `waitMs` is. Default: the `timeoutMs` of the store.
   */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait with `ABORTED`. A lock that was handed out is not affected. */
  readonly signal?: AbortSignal | undefined;
  /** Called when somebody else holds the lock, and again for each further holder. */
  readonly onWait?: ((holder: LockHolder) => void) | undefined;
  /**
   * Called when the lock is taken, and after each renewal, with the milliseconds for which it can be relied on. For a
   * watchdog outside this process, which stops the work even if this process hangs. If its first call throws,
   * the lock is given back. If a later one throws, the lock is lost and ends by itself, so that the work can stop.
   */
  readonly onRenew?: ((validMs: number) => void) | undefined;
}

/** A lock that this process holds until `release`, the end of an `await using` block, or an abort of `signal`. */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /**
   * Grows with each holder. Give it to writes in linearizable buckets as `fence`: they fail if a later holder has
   * written the same key. Only this stops a process that was paused and does not know yet that it has lost the lock.
   */
  readonly token: number;
  /**
   * Aborts before anybody else can have the lock. The work under the lock must stop then. Its `reason` is a
   * `CoterieError`: `LOCK_LOST` if the cluster does not confirm the lock in time or the store is closed, and `ABORTED`
   * after `release`.
   */
  readonly signal: AbortSignal;
  /**
   * Gives the lock back. Resolves when others can have it, or after the store's `timeoutMs` if the cluster does not
   * answer. It never rejects, because a lock ends by itself.
   */
  release(): Promise<void>;
}

export interface LockPorts {
  /** Its wall time is that of the cluster. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly versions: VersionWatch;
  /** The default time limit of a call. */
  readonly timeoutMs: number;
  /** Begins the time of a call. The function returns what is left of it. */
  readonly timeLeft: (limits: CallLimits) => () => CallLimits;
  /** Called when the store closes, so that nothing waits then. */
  readonly whenClosed: Set<() => void>;
}

export const TTL_MS = 10_000;
/** One call gets this share of the lease. If a node hangs, there is time left to ask another one. */
const CALL_SHARE = 1 / 6;
/** A write that takes less than this share of that time shows that the nodes would accept such a call again. */
const QUICK_SHARE = 1 / 4;
/** If less than this share of the lease is left when it is confirmed, it is renewed before the caller gets the lock. */
const FRESH_SHARE = 1 / 2;
/** Each call gets this much, however little time the caller has left: the cluster must have time to answer. */
const CALL_MS_MIN = 1_000;

/** `kept`: the lock is renewed until it is released. `once`: nothing more is written after it was handed out. */
type Tenure = "kept" | "once";

/** Waits for a lock and resolves when this process has it. `bucket` is where the locks are. */
export function takeLock(
  bucket: LinearizableBucket<LockRecord>,
  name: string,
  options: LockOptions,
  ports: LockPorts,
  tenure: Tenure = "kept",
): Promise<Lock> {
  checkLockOptions(options);
  if (String(name).startsWith(QUEUE_PREFIX)) {
    throw new CoterieError(
      "INVALID",
      `names that begin with "${QUEUE_PREFIX}" belong to the queues of locks and elections: choose another name`,
    );
  }
  return new Promise((resolve, reject) => {
    void new LockKeeper(bucket, name, options, ports, { resolve, reject, tenure }).start();
  });
}

/** Reads the key of a lock. Without a record, nobody holds it. */
export async function readLock(
  bucket: LinearizableBucket<LockRecord>,
  name: string,
  limits: CallLimits,
): Promise<{
  readonly record: LockRecord | undefined;
  readonly version: number;
  readonly ageMs: number;
}> {
  const read = await bucket.get(name, limits).catch((cause: unknown) => {
    if (!(cause instanceof CoterieError && cause.code === "MODE_MISMATCH")) throw cause;
    const message = `"${name}" needs a linearizable bucket "${bucket.name}", and somebody has created that bucket with another mode: move its keys to another bucket, and drop it`;
    throw new CoterieError("MODE_MISMATCH", message, { cause });
  });
  if (read.kind === "absent") return { record: undefined, version: 0, ageMs: 0 };
  const { value: record, version, ageMs = 0 } = read;
  if (isRecord(record)) return { record, version, ageMs };
  throw new CoterieError(
    "INVALID",
    `key "${name}" of bucket "${bucket.name}" has a value that is no lock: delete it, or choose another name`,
  );
}

/** Where the answer to the caller goes. */
interface Caller {
  readonly resolve: (lock: Lock) => void;
  readonly reject: (error: unknown) => void;
  readonly tenure: Tenure;
}

/** Does what a `LockClaim` asks for, from the first question until the lock is released or lost. */
class LockKeeper {
  readonly #bucket: LinearizableBucket<LockRecord>;
  readonly #name: string;
  readonly #options: LockOptions;
  readonly #ttlMs: number;
  readonly #ports: LockPorts;
  readonly #caller: Caller;
  readonly #claim: LockClaim;
  readonly #queue: LockQueue;
  /** Resolves when the claim has left the queue. */
  #left: Promise<void> | undefined;
  readonly #ended = new AbortController();
  /** `waiting`: the caller has no answer yet. `ending`: nobody relies on the lock, and it is given back. */
  #state: "waiting" | "held" | "ending" = "waiting";
  /** When the caller does not want to wait for another holder any longer. */
  readonly #patienceEndsMs: number;
  /** The time limit of each call while the caller waits. */
  readonly #timeoutMs: number;
  /** When the caller hears that the cluster fails, even if it has answered before. */
  #answerEndsMs: number;
  #hasRead = false;
  /** The version of a holder that seems to have crashed, which is watched although the caller's patience has ended. */
  #watchedVersion: number | undefined;
  /** The claim of whose holder the caller was told last. */
  #toldOf = "";
  /** The last write that ended in doubt, and its operation id. */
  #doubt: { readonly write: LockWrite; readonly operationId: string } | undefined;
  /** The last call that failed since the lock was confirmed. */
  #failure: unknown;
  /** Nodes have refused a call because of their load, and no write has been quick since. */
  #areNodesBusy = false;
  /** Aborts `signal` when the lock can no longer be relied on. */
  #alarm: Timer | undefined;
  /** Ends the watch that began after the last read. */
  #watch: AbortController | undefined;
  #wake: () => void = () => {};
  /** Resolves when the lock was given back or lost. */
  #over = Promise.resolve();

  constructor(
    bucket: LinearizableBucket<LockRecord>,
    name: string,
    options: LockOptions,
    ports: LockPorts,
    caller: Caller,
  ) {
    const { ttlMs = TTL_MS, about, waitMs = Number.POSITIVE_INFINITY } = options;
    this.#bucket = bucket;
    this.#name = name;
    this.#options = options;
    this.#ttlMs = ttlMs;
    this.#ports = ports;
    this.#caller = caller;
    const holder = toHex(randomBytes(ports.random, 8));
    this.#claim = new LockClaim({ holder, about, ttlMs });
    this.#queue = new LockQueue(
      bucket as LinearizableBucket<unknown>,
      name,
      holder,
      this.#ports.clock,
    );
    this.#timeoutMs = options.timeoutMs ?? ports.timeoutMs;
    this.#patienceEndsMs = this.#monotonicMs + waitMs;
    this.#answerEndsMs = this.#monotonicMs + Math.max(waitMs, this.#timeoutMs);
  }

  get #monotonicMs(): number {
    return this.#ports.clock.monotonicMs();
  }

  get #isPatient(): boolean {
    return this.#monotonicMs < this.#patienceEndsMs;
  }

  async start(): Promise<void> {
    const { signal } = this.#options;
    const abort = (): void => {
      const message = `the wait for lock "${this.#name}" was aborted`;
      const error = new CoterieError("ABORTED", message, { cause: signal?.reason });
      this.#refuse(error);
      // A claim that has given up already may still be leaving the queue.
      this.#caller.reject(error);
    };
    const stopListening = signal && onAbort(signal, abort);
    if (signal?.aborted) abort();
    const { whenClosed } = this.#ports;
    const onClose = (): void => {
      this.#refuse(
        new CoterieError("CLOSED", `the store was closed: lock "${this.#name}" is not taken`),
      );
      this.#lose("the store was closed");
    };
    whenClosed.add(onClose);
    this.#over = this.#keep().then(() => this.#leaveQueue(false));
    await this.#over;
    whenClosed.delete(onClose);
    stopListening?.();
  }

  async #keep(): Promise<void> {
    for (;;) {
      try {
        this.#answer();
        const step = this.#claim.next(this.#monotonicMs);
        if (step.type === "end") {
          this.#lose();
          return;
        }
        if (step.type === "wait") await this.#waitUntil(step.untilMs);
        else if (step.type === "read") await this.#read();
        else await this.#write(step);
      } catch (error) {
        this.#failure = error;
        // If the first read fails, the caller hears it. Later an outage may pass, and the lock or the wait goes on.
        // They also go on after a write in doubt that its key has forgotten.
        const mayPass =
          error instanceof CoterieError && (error.retryable || error.code === "IN_DOUBT");
        const isPassing = mayPass && this.#hasRead;
        if (!isPassing || this.#monotonicMs >= this.#answerEndsMs) this.#refuse(error);
        if (!isPassing) {
          this.#lose(`it cannot be renewed (${error instanceof Error ? error.message : error})`);
          return;
        }
        this.#claim.failed(error.inDoubt, this.#monotonicMs);
      }
    }
  }

  /** Hands out the lock if the claim has it, or tells the caller who else does. */
  #answer(): void {
    if (this.#state !== "waiting") return;
    const isFresh = this.#validMs >= this.#ttlMs * FRESH_SHARE;
    const token = isFresh ? this.#claim.take(this.#monotonicMs) : undefined;
    if (token !== undefined) {
      this.#tellRenewal();
      if (this.#state !== "waiting") return;
      this.#state = "held";
      if (this.#caller.tenure === "once") this.#lose("its holder renews it");
      this.#setAlarm();
      void this.#leaveQueue(true);
      this.#caller.resolve(this.#lockWith(token));
      return;
    }
    const { rival } = this.#claim;
    if (rival === undefined) return;
    const isPatient = this.#isPatient;
    if (!isPatient) this.#watchIfOverdue(rival);
    if (!isPatient && rival.version !== this.#watchedVersion) {
      this.#refuseAsLocked(`${rival.about || "another process"} holds`);
    } else if (rival.holder !== this.#toldOf) {
      this.#toldOf = rival.holder;
      const { about = "", token } = rival;
      this.#options.onWait?.({ about, token });
    }
  }

  /** Calls `onRenew`. What it throws is no failure of the cluster, so it is never retried. */
  #tellRenewal(): void {
    try {
      this.#options.onRenew?.(this.#validMs);
    } catch (error) {
      this.#failure = error;
      this.#lose("onRenew has thrown an error");
      if (this.#state !== "waiting") return;
      this.#giveBack();
      // The caller may close the store as soon as it hears of the error.
      void this.#overInTime().then(() => this.#caller.reject(error));
    }
  }

  /**
   * Waits on for a holder whose renewal is overdue, until the lock is taken over. That is at once if its age proves the
   * crash. Otherwise the lock is watched for the rest of its time. If the wall clocks were wrong, the holder's next
   * renewal ends the wait.
   */
  #watchIfOverdue(rival: Rival): void {
    const { version, ttlMs } = rival;
    if (this.#isOverdue(rival) && this.#watchedVersion === undefined) {
      this.#watchedVersion = version;
      // A call that fails meanwhile must not end the watch, or the next caller would have to begin it again.
      this.#answerEndsMs = this.#monotonicMs + ttlMs + this.#timeoutMs;
    }
  }

  #isOverdue(rival: Rival): boolean {
    return isOverdue(rival, rival.ageMs, this.#ports.clock.nowMs());
  }

  /** Waits until the lock was given back, but no longer than a call takes. The attempts go on after that. */
  #overInTime(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#ports.timers.after(this.#ports.timeoutMs, resolve);
      void this.#over.then(() => {
        timer.cancel();
        resolve();
      });
    });
  }

  #lockWith(token: number): Lock {
    const release = (): Promise<void> => {
      if (this.#state === "held") {
        this.#giveBack();
        this.#ended.abort(new CoterieError("ABORTED", `lock "${this.#name}" was released`));
      }
      return this.#overInTime();
    };
    const { signal } = this.#ended;
    return { name: this.#name, token, signal, release, [Symbol.asyncDispose]: release };
  }

  /** Tells a caller that still waits that it does not get the lock. */
  #refuse(error: unknown): void {
    if (this.#state !== "waiting") return;
    const { mayHold } = this.#claim;
    this.#giveBack();
    const isShutOut = error instanceof CoterieError && error.code === "FORBIDDEN" && !error.inDoubt;
    if (!mayHold || !(error instanceof CoterieError) || (isShutOut && this.#doubt === undefined)) {
      this.#caller.reject(error);
      return;
    }
    const message = `${error.reason}. But lock "${this.#name}" may have been taken. It is given back, or ends after its ttlMs`;
    const detail = { ...error, operationId: undefined, inDoubt: true, cause: error.cause };
    this.#caller.reject(new CoterieError(error.code, message, detail));
  }

  /** The caller hears it after the claim has left the queue, because it may close the store at once. */
  #refuseAsLocked(whoDoesWhat: string): void {
    const message = `${whoDoesWhat} lock "${this.#name}": try again later, or wait longer`;
    this.#giveBack();
    void this.#leaveQueue(false).then(() =>
      this.#caller.reject(new CoterieError("LOCKED", message)),
    );
  }

  #leaveQueue(hasLock: boolean): Promise<void> {
    this.#endWatch();
    this.#left ??= this.#queue.leave(hasLock);
    return this.#left;
  }

  #giveBack(): void {
    this.#claim.release();
    this.#end();
  }

  #end(): void {
    this.#state = "ending";
    this.#alarm?.cancel();
    this.#wake();
  }

  /** For how long the lock can still be relied on. */
  get #validMs(): number {
    return (this.#claim.endsMs ?? 0) - this.#monotonicMs;
  }

  /** The time limit of a call that begins now. */
  get #callMs(): number {
    if (this.#state !== "waiting") return this.#ports.timeoutMs;
    const leftMs = this.#answerEndsMs - this.#monotonicMs;
    return Math.min(this.#timeoutMs, Math.max(leftMs, CALL_MS_MIN));
  }

  async #read(): Promise<void> {
    this.#endWatch();
    const reading = readLock(this.#bucket, this.#name, { timeoutMs: this.#callMs });
    if (!this.#hasRead) this.#queue.readEarly();
    const read = await reading;
    this.#hasRead = true;
    const isSame = read.version === this.#claim.rival?.version;
    this.#claim.saw(read.version, read.record, this.#monotonicMs, read.ageMs);
    // A claim that is next learns nothing from the queue while the lock stays as it is.
    const isNext = this.#queue.ahead.length === 0 && (this.#queue.hasJoined || !this.#isPatient);
    if (this.#state === "waiting" && !(isSame && isNext)) await this.#readQueue();
    if (this.#state === "waiting" && this.#queue.hasJoined) void this.#watchFrom(read.version);
  }

  /** Lets the claim rest until the lock changes, or the queue before it. */
  async #watchFrom(version: number): Promise<void> {
    if (!this.#claim.needsWatch) return;
    const keys = [{ key: this.#name, version }];
    if (this.#queue.ahead.length > 0) keys.push(this.#queue.lastRead);
    else if (this.#claim.rival === undefined) return;
    this.#watch = new AbortController();
    const { signal } = this.#watch;
    this.#claim.watched("quiet");
    const hasWaited = await this.#ports.versions.wait(this.#bucket.name, keys, signal);
    if (signal.aborted) return;
    this.#claim.watched(hasWaited ? "changed" : "none");
    this.#wake();
  }

  #endWatch(): void {
    this.#watch?.abort();
    this.#claim.watched("none");
  }

  /** Finds out who is ahead, and joins the queue if the claim has to wait. */
  async #readQueue(): Promise<void> {
    const queue = this.#queue;
    const [first] = queue.ahead;
    const { rival } = this.#claim;
    const isIdle = rival === undefined || this.#isOverdue(rival);
    const mustWait = (): boolean => rival !== undefined || queue.ahead.length > 0;
    await queue.refresh(isIdle, () => this.#state === "waiting" && this.#isPatient && mustWait());
    this.#claim.sawAhead(queue.ahead, this.#monotonicMs);
    if (queue.backoffMs > 0) {
      const untilMs = this.#monotonicMs + queue.backoffMs * fraction(this.#ports.random);
      this.#claim.pauseUntil(Math.min(untilMs, this.#patienceEndsMs));
    }
    // Each holder can keep the lock so briefly that no read finds a holder.
    const isMoving = first !== undefined && queue.ahead.length > 0 && queue.ahead[0] !== first;
    if (isMoving && !this.#isPatient && this.#claim.rival === undefined) {
      this.#refuseAsLocked("other processes wait for");
    }
  }

  async #write(write: LockWrite): Promise<void> {
    const { record, ifVersion } = write;
    const operationId = this.#doubt?.write === write ? this.#doubt.operationId : undefined;
    // Busy nodes refuse a call that has less time than they need, so writes then get all that the lock has left.
    const failure = this.#failure instanceof CoterieError ? this.#failure : undefined;
    this.#areNodesBusy ||= [failure?.code, failure?.refusal?.code].includes("OVERLOADED");
    const usualMs = this.#ttlMs * CALL_SHARE;
    const shareMs = Math.max(usualMs, this.#areNodesBusy ? this.#validMs : 0);
    // A lock that is held must outlive a slow spell of the cluster, however soon other calls of the store give up.
    const timeoutMs = this.#state === "waiting" ? Math.min(shareMs, this.#callMs) : shareMs;
    const options = { ifVersion, operationId, timeoutMs };
    const [renewedAtMs, beganMs] = [this.#ports.clock.nowMs(), this.#monotonicMs];
    try {
      const { version } =
        record === undefined
          ? await this.#bucket.delete(this.#name, options)
          : await this.#bucket.put(this.#name, { ...record, renewedAtMs }, options);
      this.#claim.wrote(version, this.#monotonicMs);
      if (this.#monotonicMs - beganMs < usualMs * QUICK_SHARE) this.#areNodesBusy = false;
      this.#failure = undefined;
      this.#setAlarm();
      if (this.#state === "held") this.#tellRenewal();
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      if (error.code === "VERSION_MISMATCH") {
        this.#claim.outrun();
        this.#lose("somebody else has changed or deleted its key");
        return;
      }
      if (error.inDoubt && error.operationId !== undefined) {
        this.#doubt = { write, operationId: error.operationId };
      }
      throw error;
    }
  }

  async #waitUntil(untilMs: number): Promise<void> {
    const hasRival = this.#state === "waiting" && this.#claim.rival !== undefined;
    const isImpatient = hasRival && this.#watchedVersion === undefined;
    const endMs = isImpatient ? Math.min(untilMs, this.#patienceEndsMs) : untilMs;
    const delayMs = Math.max(0, endMs - this.#monotonicMs);
    let timer: Timer | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      timer = this.#ports.timers.after(delayMs, resolve);
    });
    timer?.cancel();
  }

  #setAlarm(): void {
    this.#alarm?.cancel();
    const { endsMs } = this.#claim;
    if (this.#state !== "held" || endsMs === undefined) return;
    // Timers can fire a little early, but never too late for this: others wait for longer.
    this.#alarm = this.#ports.timers.after(Math.max(0, endsMs - this.#monotonicMs), () =>
      this.#lose(),
    );
  }

  #whyUnconfirmed(): string {
    const detail = this.#failure instanceof Error ? ` (${this.#failure.message})` : "";
    return `the cluster did not confirm it in time${detail}`;
  }

  #lose(why: string = this.#whyUnconfirmed()): void {
    if (this.#state !== "held") return;
    this.#claim.abandon();
    this.#end();
    const message = `lock "${this.#name}" may go to another process, because ${why}: stop the work under it`;
    this.#ended.abort(new CoterieError("LOCK_LOST", message, { cause: this.#failure }));
  }
}

function isRecord(value: Partial<LockRecord> | null): boolean {
  return typeof value?.holder === "string" && typeof value.ttlMs === "number" && value.ttlMs > 0;
}
