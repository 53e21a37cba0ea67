import { hasLaterTimestamp, joinContextTokens, readContextToken } from "@coterie/versions";
import type { Operation } from "../attempts/operation.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError, rejecting } from "../coterie-error.ts";
import { contextOf } from "../messages/key-messages.ts";
import type { Write } from "../messages/write.ts";
import type { WriteOptions } from "../options/call-options.ts";
import type { Basis, Written } from "../result.ts";
import { waitInTime } from "../time/call-time.ts";
import { KeyQueues, type QueueLimits } from "./key-queues.ts";
import { type KeyOfBucket, LastSeen } from "./last-seen.ts";
import type { RunningFunctions } from "./running-functions.ts";

type Send = () => Promise<Written>;

/** Puts and deletes of one key that wait directly behind one another. Only the last one needs to be sent. */
interface Burst {
  readonly options: WriteOptions;
  last: Send;
  outcome?: Promise<Written>;
}

/** A write stands in for an earlier one only if it promises the same, and nothing can end it earlier. */
const SAME_IN_BURST = [
  "w",
  "level",
  "strict",
  "regions",
  "bookmark",
  "signal",
  "timeoutMs",
] as const;
const REPLACED =
  "a later write of this key took the place of this one, and was not confirmed: nothing of this one was sent";

/**
 * Lets the writes of one store to a key of an `lww` bucket take effect in the order of their calls. Each waits for the
 * one before, and then names its timestamp, so that it wins whatever the clocks say. All buckets of the store share
 * this. Keys are named by `nameOfKey`.
 */
export class WriteOrder {
  readonly queues: KeyQueues;
  readonly lastSeen: LastSeen;
  readonly #sender: RequestSender;
  /** The bursts that have not begun, and behind which no other call waits. */
  readonly #bursts = new Map<string, Burst>();
  /** Entries of lists that have not begun. */
  readonly #announced = new Map<string, (() => void)[]>();

  constructor(sender: RequestSender, running: RunningFunctions) {
    this.#sender = sender;
    this.queues = new KeyQueues(sender, running);
    this.lastSeen = new LastSeen((bucket) => sender.generationOf(bucket), sender.tableSize);
  }

  /** Whether a write of the key would have to wait. */
  isTaken(key: string): boolean {
    return this.queues.isTaken(this.#lineOf(key));
  }

  /** Runs `work` after the earlier writes of the key. */
  take<T>(key: string, work: () => Promise<T>, limits: QueueLimits): Promise<T> {
    return this.#take(this.#lineOf(key), work, limits);
  }

  /** Like `take`, but an update within an update of the same key is refused: the outer one would undo it. */
  update<T>(key: string, work: () => Promise<T>, limits: QueueLimits): Promise<T> {
    this.#beginAnnounced(key);
    return this.#take(key, work, limits);
  }

  /**
   * Calls `send` after the earlier writes of the key. If the write waits and does not depend on the key, a later one
   * may take its place. Without such bursts, a key would take one write for each round trip, and a program that writes
   * it more often would time out.
   */
  enqueue(write: Write, send: Send): Promise<Written> {
    const name = this.#lineOf(write.name);
    if (!this.queues.isTaken(name)) return this.#take(name, send, write);
    const sent = isBlind(write)
      ? this.#joinBurst(name, write, send)
      : this.#take(name, send, write.left());
    // A bad value is refused, also if a later write takes its place.
    return write.encoding ? Promise.all([sent, write.encoding]).then(([written]) => written) : sent;
  }

  #joinBurst(name: string, call: Write, send: Send): Promise<Written> {
    const { options } = call;
    const open = this.#bursts.get(name);
    const fits = open && SAME_IN_BURST.every((each) => open.options[each] === options[each]);
    const burst: Burst = fits ? open : { options, last: send };
    burst.last = send;
    this.#bursts.set(name, burst);
    const outcome = (begin: Send): Promise<Written> => {
      if (this.#bursts.get(name) === burst) this.#bursts.delete(name);
      burst.outcome ??= rejecting(begin);
      return burst.outcome;
    };
    const whenFirst = (): Promise<Written> => {
      if (burst.last === send) return outcome(send);
      const failure = outcome(burst.last).then(
        () => undefined,
        (error) => ({ error }),
      );
      return waitInTime(failure, call, this.#sender, REPLACED).then((failed) => {
        if (failed === undefined) return burst.outcome!;
        // If this write were sent now, it would win over the later one.
        if (failed.error?.inDoubt)
          throw new CoterieError("UNAVAILABLE", REPLACED, { cause: failed.error });
        return send();
      });
    };
    // When the last write gives up its wait, it may have been sent already. If not, it must never be.
    return this.queues
      .take(name, whenFirst, call.left())
      .catch((error) =>
        burst.last === send ? outcome(() => Promise.reject(error)) : Promise.reject(error),
      );
  }

  /**
   * Keeps the place of a list's entry, and returns the function that begins it. A later write of the key begins it,
   * too, and so does not wait for the rest of the list.
   */
  announce(key: string, send: Send, limits: QueueLimits): Send {
    const name = this.queues.nameFor(key);
    let outcome: Promise<Written>;
    const waiting = this.#announced.get(name) ?? [];
    this.#announced.set(name, waiting);
    waiting.push(() => {
      outcome = this.#take(name, send, limits);
      // The list looks at a failure when it reaches the entry.
      outcome.catch(() => {});
    });
    return () => {
      this.#beginAnnounced(name);
      return outcome;
    };
  }

  /** The basis of a write that wins over all that this store had seen of the key when the operation began. */
  basisOf(operation: Operation, key: KeyOfBucket, given: Basis): Basis {
    const last = operation.unknownSinceMs === undefined ? this.lastSeen.of(key) : undefined;
    const context = contextOf(given);
    if (last === undefined || context.length === 0) return last ?? given;
    // A damaged basis stays as it is, for the node to refuse.
    const isOlder = readContextToken(context) && hasLaterTimestamp(last.context, context);
    return isOlder ? { context: joinContextTokens(context, last.context) } : given;
  }

  /** The name of the key's queue. Earlier entries of lists enter it first. */
  #lineOf(key: string): string {
    const name = this.queues.nameFor(key);
    this.#beginAnnounced(name);
    return name;
  }

  #beginAnnounced(name: string): void {
    const waiting = this.#announced.get(name);
    if (waiting === undefined) return;
    this.#announced.delete(name);
    for (const begin of waiting) begin();
  }

  #take<T>(name: string, work: () => Promise<T>, limits: QueueLimits): Promise<T> {
    this.#bursts.delete(name);
    return this.queues.take(name, work, limits);
  }
}

/** Whether a write has no id of the caller, no basis and no condition. */
function isBlind({ options, given }: Write): boolean {
  if (options.operationId !== undefined || "basis" in options) return false;
  return contextOf(given).length === 0 && (options.ifVersion ?? options.fence) === undefined;
}
