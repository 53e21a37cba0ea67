import type { Clock } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import type { ClientCall, ClientReply, ProcessTime } from "@coterie/wire";
import type { CoterieError } from "../coterie-error.ts";
import type { Reach, Route } from "../links/topology.ts";
import type { CallOptions } from "../options/call-options.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import {
  type CallLimits,
  type CallProgress,
  PROGRESS,
  progressOf,
  TIME_MS_MIN,
} from "../time/call-time.ts";
import { type FullKey, idOfKey } from "../values/key.ts";
import type { Policy } from "./attempts.ts";
import { type KeyFields, keyFieldsOf } from "./key-fields.ts";
import type { Operation } from "./operation.ts";

/** What the calls of a store take from it. */
export interface CallSource {
  readonly clock: Clock;
  /** The default time limit of a call. */
  readonly timeoutMs: number;
  reachOf(bucket: string, options: CallOptions): Reach | undefined;
}

/**
 * The record of one call of a program. It is made when the call begins, and every later step takes its facts from
 * here. A call sends one request, or several in a row that share its deadline.
 */
export class CallRecord<Options extends CallLimits = CallLimits> {
  /** They are checked, and the caller cannot change them. */
  readonly options: Options;
  readonly route: Route;
  readonly signal: AbortSignal | undefined;
  /** The time that the call had at its beginning. */
  readonly limitMs: number;
  readonly deadlineMs: number;
  readonly progress: CallProgress;
  readonly #clock: Clock;

  constructor({ clock, timeoutMs: defaultMs }: CallSource, options: Options, route: Route) {
    this.#clock = clock;
    this.options = options;
    this.route = route;
    this.signal = options.signal;
    this.limitMs = options.timeoutMs ?? defaultMs;
    this.deadlineMs = clock.monotonicMs() + this.limitMs;
    this.progress = progressOf(options) ?? { priority: "new", timeoutMs: this.limitMs };
  }

  /** The time that is left. With it, a call serves as the `CallLimits` of a wait. */
  get timeoutMs(): number {
    return Math.max(TIME_MS_MIN, Math.ceil(this.deadlineMs - this.#clock.monotonicMs()));
  }

  /** The options for another call that is a part of this one. */
  left(): Options & { timeoutMs: number } {
    // A field after a spread would give each result a shape of its own, which is slow to read (decision 24).
    return Object.assign({}, this.options, {
      timeoutMs: this.timeoutMs,
      [PROGRESS]: this.progress,
    });
  }
}

/** A call for one key. It has the key in each form that some step needs. */
export class KeyCallRecord<Options extends CallOptions = CallOptions> extends CallRecord<Options> {
  readonly bucket: string;
  readonly key: FullKey;
  /** Names the key in the tables of its bucket. */
  readonly id: string;
  /** Names the key in the tables of the whole store, as `nameOfKey` does. */
  readonly name: string;
  readonly fields: KeyFields;

  /** Throws a `CoterieError` if the key or an option is wrong. */
  constructor(source: CallSource, bucket: string, key: FullKey, options: Options) {
    checkCallOptions(options);
    const reach = source.reachOf(bucket, options);
    const fields = keyFieldsOf(bucket, key, options);
    const token = keyToken(bucket, fields.key, fields.groupedKey?.group);
    super(source, options, { bucket, token, reach });
    this.bucket = bucket;
    this.key = key;
    this.id = idOfKey(key);
    this.name = `${bucket}/${this.id}`;
    this.fields = fields;
  }
}

type Messages = { [Body in ClientCall["body"] as Body["case"] & string]: Body["value"] };
type Answers = { [Body in ClientReply["body"] as Body["case"] & string]: Body["value"] };
export type Kind = keyof Messages & keyof Answers;
export type Message<K extends Kind> = Messages[K];
export type Answer<K extends Kind> = Answers[K];

/** What a call asks of the cluster. It only describes that: `RequestDriver` has the state of its attempts. */
export interface Request {
  readonly call: CallRecord;
  readonly kind: Kind;
  /** One of `POLICY`. The message of a write must make a second attempt the same write. */
  policy: Policy;
  /**
   * Makes the message for each attempt, with the time that is left until the deadline. `retry`: an earlier attempt may
   * have been carried out. `process`: who is to get an increment.
   */
  message(timeoutMs: number, retry: boolean, process?: ProcessTime): object;
  /**
   * Whether a reply is one to this request. Otherwise nothing was done that matters to it, and other nodes are asked.
   * Default: every reply is.
   */
  accepts?: (body: ClientReply["body"]) => boolean;
  /** Lets a bookmark or a watch add its fields to each message, and hear of the reply. */
  extension?: { complete(body: ClientCall["body"]): void; note(performed: Performed): void };
  /** Called at once when the request fails. A caller who aborts may make the next call before it gets the error. */
  readonly onError?: (error: CoterieError) => void;
  /** Whether to ask the first owner of the key that answers, unless it is avoided. */
  prefersFirstPrimary?: boolean;
  /** The name of its key, if a node serves many such requests for one key together: see `BURST_CALLS`. */
  readonly batchedAs?: string | undefined;
  /**
   * The write that the request belongs to. It learns how the request ends, and errors name its id. Undefined for a
   * write that nobody can repeat.
   */
  readonly operation?: Operation | undefined;
  /** The date of a write that may win or lose by it. A second copy waits for `NodesClock.repeatableAtMs`. */
  readonly dateMs?: number | undefined;
  /** It belongs to a lock. Such requests are few, so `callsMax` refuses none, and the writes have priority. */
  readonly keepsLock?: boolean;
  /**
   * Makes it a long poll: the node may wait this long for a change, on top of the call's time. It counts for no limit,
   * budget or latency.
   */
  waitMs?: number | undefined;
}

export interface RequestOf<K extends Kind, Result> extends Request {
  readonly kind: K;
  message(timeoutMs: number, retry: boolean, process?: ProcessTime): Message<K>;
  /** Turns the answer into the result of the request. */
  read(answer: Answer<K>, performed: Performed): Result | Promise<Result>;
}

/** The reply to a request, and the number of attempts. */
export interface Performed {
  readonly body: ClientReply["body"];
  /** If this is more than 1, other nodes may carry out the request, too. */
  readonly attempts: number;
  /** The epoch of the ring that the node had when it replied. */
  readonly epoch: number;
  /** The generation of the bucket in which a request for a key was carried out. */
  readonly generation: number;
  /** The time of the node, if it differs from the date of the write. */
  readonly wallMs?: number | undefined;
}

/** A `RequestSender`, or a watch that stands in for it. */
export interface Sender {
  perform<K extends Kind, Result>(request: RequestOf<K, Result>): Promise<Result>;
}
