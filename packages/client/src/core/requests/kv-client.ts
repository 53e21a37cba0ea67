import { clone, create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { RepeatedOperations } from "@coterie/versions";
import {
  BucketMode,
  type Change,
  ChangeSchema,
  DeleteRequestSchema,
  type DeleteResponse,
  ListKeysRequestSchema,
  type ListKeysResponse,
  type PutResponse,
  type Sibling,
  UpdateRequestSchema,
  type UpdateResponse,
  WriteEffect,
} from "@coterie/wire";
import { CoterieError } from "../coterie-error.ts";
import { onAbort } from "../on-abort.ts";
import type {
  CallOptions,
  PutOptions,
  ReadOptions,
  TouchOptions,
  WriteOptions,
} from "../options/call-options.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import { Recent } from "../recent.ts";
import type { Basis, Seen, Written } from "../result.ts";
import { type CallLimits, progressOf, timeLeft } from "../time/call-time.ts";
import { type FullKey, KeyInGroup, showKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { POLICY } from "./attempts.ts";
import { BookmarkedCalls, type Keystream } from "./bookmarked-calls.ts";
import { CallQueue, type CallQueueParts, READ } from "./call-queue.ts";
import type { ClusterView } from "./cluster-view.ts";
import {
  contentOf,
  contextOf,
  expiryToSend,
  keyFieldsOf,
  nameOfKey,
  receiptOf,
  siblingOf,
  unexpectedAnswer,
  type WireKey,
} from "./key-messages.ts";
import type { Operation } from "./operation.ts";
import {
  followingAll,
  type PageOptions,
  pageOf,
  type RawPage,
  rangeFields,
  withKeys,
} from "./range-messages.ts";
import { ANY_NODE, type Performed, type Place, type Request } from "./request.ts";
import type { RequestSender } from "./request-sender.ts";
import type { Sender } from "./waiting-sender.ts";
import { WriteDates } from "./write-dates.ts";

const EFFECTS = {
  [WriteEffect.UNSPECIFIED]: undefined,
  [WriteEffect.WRITTEN]: "written",
  [WriteEffect.UNCHANGED]: "unchanged",
  [WriteEffect.SUPERSEDED]: "superseded",
} as const;
const NOTHING = new Uint8Array(0);
/** A large read comes in several answers, and starts again if the key changes. It takes at most this many. */
const ANSWERS_MAX = 100;

/** An update that was acknowledged. */
export interface Updated extends Written {
  /** The key after it, if that was asked for and the node has told it. Empty if nothing is left. */
  readonly json?: string;
}

/** Makes a node of release 0.2.0 refuse an update. It would ignore a time to live, and count a repeat again. */
const GUARD = create(ChangeSchema, { act: { case: "guard", value: true } });

/** A put that was acknowledged. */
export interface AcknowledgedPut {
  readonly written: Written;
  /**
   * Whether others had deleted or replaced the value already. Unlike `effect`, this is known after several attempts,
   * too.
   */
  readonly isSuperseded: boolean;
  /** Of the bucket that has taken the value. */
  readonly generation: number;
}

/** The calls of `KvService` for keys and bytes. It makes the messages, and `RequestSender` sends them. */
export class KvClient {
  readonly bookmarks: BookmarkedCalls;
  readonly #sender: RequestSender;
  readonly #view: ClusterView;
  readonly #timeoutMs: number;
  readonly #dates: WriteDates;
  /** Writes that were sent more than once, so that nodes may have two versions of them (docs/decisions/0012). */
  readonly #retried: RepeatedOperations;
  /** By bucket. */
  readonly #answers = new Recent<CallQueueParts["answers"]>();

  /** `timeoutMs` is the default time limit of a call. */
  constructor(sender: RequestSender, view: ClusterView, timeoutMs: number, keystream?: Keystream) {
    this.#sender = sender;
    this.#view = view;
    // Its entries hold no values, so it can keep more of them than the other tables.
    this.#retried = new RepeatedOperations(5 * sender.tableSize);
    this.bookmarks = new BookmarkedCalls(sender, view, keystream);
    this.#timeoutMs = timeoutMs;
    this.#dates = new WriteDates(sender, view, timeoutMs);
  }

  /**
   * Throws if `get`, `put` and `delete` would be refused at present. They check it again themselves. Only they refuse a
   * repeat, so that its error tells what is known of the operation.
   */
  throwIfRefused(bucket: string, options: WriteOptions): void {
    checkCallOptions(options);
    const { signal, operationId } = options;
    if (operationId !== undefined) return;
    const refusal = this.#sender.refusal({ signal, progress: progressOf(options) }, bucket);
    if (refusal !== undefined) throw refusal;
  }

  /** A queue for one piece of bulk work in the bucket. */
  newQueue(bucket: string, { timeoutMs = this.#timeoutMs, signal }: CallLimits): CallQueue {
    const answers = this.#answers.get(bucket) ?? {};
    this.#answers.keep(bucket, answers);
    return new CallQueue({
      timeoutMs,
      monotonicMs: () => this.#sender.monotonicMs,
      pause: (ms, ofCall) => this.#sender.pause(ms, ofCall ?? signal),
      movesUntilMs: () => this.#view.links.movesUntilMs,
      answers,
    });
  }

  /** Makes the reads of the key ask for this operation. If they find it, their context follows it. */
  lookFor({ bucket, key }: Place, operation: Operation): void {
    this.#retried.doubt(nameOfKey(bucket, key), operation.id);
  }

  // `get` and `put` write their messages as literals, which is several times faster than `create`.

  /** Reads a key. If its siblings are too large for one answer, they arrive in several. */
  async get(
    bucket: string,
    key: FullKey,
    options: ReadOptions,
    sender: Sender = this.bookmarks.senderFor({ bucket, key }, options),
  ): Promise<RawRead> {
    const keyFields = keyFieldsOf(bucket, key, options);
    const r = options.r ?? 0;
    const monotonic = options.monotonic ?? false;
    const { key: bytes, groupedKey, level, strict, regions } = keyFields;
    const attemptedAgain = this.#retriedWritesOf(bucket, key);
    const route = this.#view.routeOf(bucket, keyFields, options);
    const { timeoutMs = this.#timeoutMs, signal } = options;
    const untilMs = this.#sender.monotonicMs + timeoutMs;
    let siblings: readonly Sibling[] = [];
    let part: Uint8Array = NOTHING;
    for (let answers = 0; answers < ANSWERS_MAX; answers++) {
      const { body } = await sender.perform({
        route,
        timeoutMs: answers === 0 ? timeoutMs : Math.max(1, untilMs - this.#sender.monotonicMs),
        signal,
        progress: progressOf(options),
        policy: POLICY.read,
        body: (leftMs) => ({
          case: "get",
          value: {
            $typeName: "coterie.v1.GetRequest",
            bucket,
            key: bytes,
            groupedKey,
            level,
            strict,
            regions,
            r,
            monotonic,
            timeoutMs: leftMs,
            attemptedAgain,
            part,
          },
        }),
      });
      if (body.case !== "get") throw unexpectedAnswer("get", body);
      const { value: answer } = body;
      if (answer.bucketTtlMs !== undefined) this.#view.noticeTtl(bucket, answer.bucketTtlMs);
      siblings = answer.continues ? [...siblings, ...answer.siblings] : answer.siblings;
      if (answer.next.length === 0) {
        const context = this.#withRetriedWrites(bucket, key, answer.context);
        const read = {
          siblings: siblings.map(siblingOf),
          context,
          receipt: receiptOf(answer.receipt),
        };
        if (answer.covers === false) return { behind: true, ...read };
        const { version } = answer;
        return version === undefined ? read : { ...read, version };
      }
      part = answer.next;
    }
    throw new CoterieError("UNAVAILABLE", `${showKey(key)} changes faster than it can be read`);
  }

  /** Sends one `GetRange`. With `monotonic`, each key is then read with a get. So are those of a `bookmark`. */
  async getRange(
    bucket: string,
    group: Uint8Array,
    options: PageOptions,
    sender: Sender = this.#sender,
  ): Promise<RawPage> {
    const keyFields = keyFieldsOf(bucket, new KeyInGroup(group, "any"), options);
    const { level, strict, regions } = keyFields;
    const asked = { bucket, group, level, strict, regions, ...rangeFields(options) };
    const written =
      options.bookmark === undefined
        ? []
        : this.bookmarks.writtenIn(options.bookmark, bucket, group);
    const left = this.timeLeft(options);
    const isLinearizable = this.#view.generationOf(bucket).mode === BucketMode.LINEARIZABLE;
    const { body } = await sender.perform({
      policy: POLICY.read,
      ...this.#routing(bucket, keyFields, options),
      // A node that has not heard of a linearizable bucket may answer for an ordinary one of its name.
      accepts: ({ value }) =>
        !isLinearizable || (value !== undefined && "linearizable" in value && !!value.linearizable),
      body: (timeoutMs) => ({ case: "getRange", value: { timeoutMs, ...asked } }),
    });
    if (body.case !== "getRange") throw unexpectedAnswer("range read", body);
    const full = (key: Uint8Array): FullKey => new KeyInGroup(group, key);
    const contextFor = (key: Uint8Array, context: Uint8Array): Uint8Array | undefined =>
      options.monotonic ? undefined : this.contextInPage(bucket, full(key), context);
    let queue: CallQueue | undefined;
    const get = (key: Uint8Array, limits: () => PageOptions): Promise<RawRead> => {
      queue ??= this.newQueue(bucket, options);
      return queue.run(() => this.get(bucket, full(key), limits()), READ);
    };
    const page = await pageOf(body.value, contextFor, (key) => get(key, () => options));
    if (written.length === 0) return page;
    return withKeys(page, options, written, (key) => get(key, left));
  }

  /** The context for a key that a page has brought. Undefined if only a get can tell it: see `followingAll`. */
  contextInPage(bucket: string, key: FullKey, context: Uint8Array): Uint8Array | undefined {
    if (this.#retried.isEmpty) return context;
    return followingAll(this.#retried, nameOfKey(bucket, key), context);
  }

  /** When a value that is put now expires, by the cluster's time. Undefined: never, as far as this client knows. */
  expiryOf(bucket: string, { ttlMs, expiresAtMs = 0 }: PutOptions): number | undefined {
    if (ttlMs === undefined && expiresAtMs > 0) return expiresAtMs;
    const livesMs = ttlMs ?? this.#view.ttlOf(bucket);
    return livesMs > 0 ? this.#view.nodesClock.likeliestMs + livesMs : undefined;
  }

  /** Sends a value, with the context of its basis and an operation id. Resolves when W replicas have it on disk. */
  async put(
    operation: Operation,
    bucket: string,
    key: FullKey,
    value: RawValue,
    basis: Basis,
    options: PutOptions,
  ): Promise<AcknowledgedPut> {
    const place = { bucket, key };
    if (this.#dates.mustWait(place)) options = await this.#dates.wait(place, options, operation);
    const keyFields = keyFieldsOf(bucket, key, options);
    const content = contentOf(value, options, this.#sender);
    const begunAtMs = operation.dateOfCall(this.#view.nodesClock);
    const w = options.w ?? 0;
    const context = contextOf(basis);
    const { level, strict, regions } = keyFields;
    const { route, timeoutMs, signal, progress } = this.#routing(bucket, keyFields, options);
    const { body, attempts, generation } = await this.#performWrite(place, options, operation, {
      route,
      timeoutMs,
      signal,
      progress,
      policy: POLICY.repeatableWrite,
      dateMs: this.#isOrderedByDate(bucket) ? begunAtMs : undefined,
      operation,
      body: (leftMs, retry) => ({
        case: "put",
        value: {
          $typeName: "coterie.v1.PutRequest",
          bucket,
          key: keyFields.key,
          groupedKey: keyFields.groupedKey,
          level,
          strict,
          regions,
          w,
          timeoutMs: leftMs,
          context,
          operationId: operation.bytes,
          retry: retry || operation.isIdFromCaller,
          begunAtMs,
          ...content,
        },
      }),
    });
    if (body.case !== "put") throw unexpectedAnswer("put", body, operation);
    const isSuperseded = body.value.effect === WriteEffect.SUPERSEDED;
    if (isSuperseded && this.#isOrderedByDate(bucket))
      operation.throwIfTied(begunAtMs, body.value.context, "key");
    const written = this.#written(bucket, key, body.value, operation, attempts);
    return { written, isSuperseded, generation };
  }

  /** Like `put`, but the node writes a tombstone. */
  async delete(
    operation: Operation,
    bucket: string,
    key: FullKey,
    basis: Basis,
    options: WriteOptions,
  ): Promise<Written> {
    const place = { bucket, key };
    if (this.#dates.mustWait(place)) options = await this.#dates.wait(place, options, operation);
    const keyFields = keyFieldsOf(bucket, key, options);
    const begunAtMs = operation.dateOfCall(this.#view.nodesClock);
    const w = options.w ?? 0;
    const context = contextOf(basis);
    const { body, attempts } = await this.#performWrite(place, options, operation, {
      policy: POLICY.repeatableWrite,
      dateMs: this.#isOrderedByDate(bucket) ? begunAtMs : undefined,
      ...this.#routing(bucket, keyFields, options),
      operation,
      body: (timeoutMs, retry) => ({
        case: "delete",
        value: create(DeleteRequestSchema, {
          w,
          ...keyFields,
          timeoutMs,
          context,
          operationId: operation.bytes,
          retry: retry || operation.isIdFromCaller,
          begunAtMs,
        }),
      }),
    });
    if (body.case !== "delete") throw unexpectedAnswer("delete", body, operation);
    if (body.value.effect === WriteEffect.SUPERSEDED && this.#isOrderedByDate(bucket))
      operation.throwIfTied(begunAtMs, body.value.context, "key");
    return this.#written(bucket, key, body.value, operation, attempts);
  }

  /** Returns whether the key has a value. All attempts name the same expiry, so they need no operation id. */
  async touch(bucket: string, key: FullKey, options: TouchOptions): Promise<boolean> {
    const place = { bucket, key };
    if (this.#dates.mustWait(place)) options = await this.#dates.wait(place, options);
    const asked = {
      $typeName: "coterie.v1.TouchRequest" as const,
      ...keyFieldsOf(bucket, key, options),
      w: options.w ?? 0,
      ...expiryToSend(options, this.#sender),
      operationId: NOTHING,
      begunAtMs: this.#view.nodesClock.dateMs,
    };
    const { body } = await this.#performWrite(place, options, undefined, {
      policy: POLICY.repeatableWrite,
      dateMs: asked.begunAtMs,
      ...this.#routing(bucket, asked, options),
      body: (timeoutMs, retry) => ({ case: "touch", value: { timeoutMs, retry, ...asked } }),
    });
    if (body.case !== "touch") throw unexpectedAnswer("touch", body);
    return body.value.found;
  }

  /**
   * Asks a node which entries the removals among these changes would remove now. With `seen`, only entries that it has
   * seen count. If the operation was carried out before, the answer has no entry that was added since. A repeat
   * gets the answer of its first call.
   */
  async lookUp(
    operation: Operation,
    bucket: string,
    key: FullKey,
    changes: readonly Change[],
    seen: Seen | undefined,
    options: Pick<WriteOptions, keyof CallOptions | "bookmark">,
  ): Promise<readonly Change[]> {
    const before = operation.recall("changes");
    if (before !== undefined) return before;
    const keyFields = keyFieldsOf(bucket, key, options);
    const context = seen === undefined ? NOTHING : contextOf(seen);
    const asked = {
      bucket,
      key: keyFields.key,
      groupedKey: keyFields.groupedKey,
      level: keyFields.level,
      strict: keyFields.strict,
      regions: keyFields.regions,
      changes: [...changes],
      context,
      lookUp: true,
      ...(operation.isIdFromCaller && { operationId: operation.bytes }),
      attemptedAgain: this.#retriedWritesOf(bucket, key),
    };
    const { body } = await this.bookmarks.senderFor({ bucket, key }, options).perform({
      policy: POLICY.read,
      isBatched: true,
      ...this.#routing(bucket, keyFields, options),
      body: (timeoutMs) => ({
        case: "update",
        value: create(UpdateRequestSchema, { timeoutMs, ...asked }),
      }),
    });
    if (body.case !== "update") throw unexpectedAnswer("update", body);
    // Their bytes are views of the message in which they came.
    const copies = body.value.changes.map((change) => clone(ChangeSchema, change));
    return operation.choose("changes", copies);
  }

  /**
   * Sends changes of a key with a data type. Those that remove something must have been looked up. Changes with
   * increments are repeated only at the process that got them.
   */
  async update(
    operation: Operation,
    bucket: string,
    key: FullKey,
    changes: readonly Change[],
    basis: Basis,
    options: WriteOptions & Pick<PutOptions, "ttlMs">,
    wantValue = false,
  ): Promise<Updated> {
    const place = { bucket, key };
    if (this.#dates.mustWait(place)) options = await this.#dates.wait(place, options, operation);
    const { ttlMs } = options;
    const keyFields = keyFieldsOf(bucket, key, options);
    const begunAtMs = operation.dateOfCall(this.#view.nodesClock);
    const isCounted = changes.some(({ act }) => act.case === "increment");
    const asked = {
      w: options.w ?? 0,
      ...keyFields,
      ttlMs,
      clientWallMs: this.#sender.wallMs,
      wantValue,
      context: contextOf(basis),
      begunAtMs,
      operationId: operation.bytes,
    };
    const { body, attempts } = await this.#performWrite(place, options, operation, {
      policy: isCounted ? POLICY.sameProcess : POLICY.repeatableWrite,
      ...this.#routing(bucket, keyFields, options),
      ...(!isCounted && { operation, isBatched: true, dateMs: begunAtMs }),
      body: (timeoutMs, retry, countedBy) => ({
        case: "update",
        value: create(UpdateRequestSchema, {
          timeoutMs,
          ...asked,
          changes: ttlMs !== undefined || (isCounted && retry) ? [...changes, GUARD] : [...changes],
          countedBy,
          retry: retry || operation.isIdFromCaller,
        }),
      }),
    });
    if (body.case !== "update") throw unexpectedAnswer("update", body, operation);
    if (
      body.value.effect === WriteEffect.SUPERSEDED &&
      changes.some(({ act }) => act.case === "set")
    )
      operation.throwIfTied(begunAtMs, body.value.context, "register");
    const written = this.#written(bucket, key, body.value, operation, attempts);
    const json = body.value.value;
    return json === undefined ? written : printedBriefly({ json, ...written });
  }

  get sender(): RequestSender {
    return this.#sender;
  }

  /** For a call that begins now. Returns a function that gives its options, with the time that is left of it. */
  timeLeft<Options extends CallLimits>(options: Options): () => Options & { timeoutMs: number } {
    return timeLeft(this.#sender, options, this.#timeoutMs);
  }

  /**
   * Returns one page of the keys that a replica has in a partition, and the keys of the partitions in `further` that
   * fit into the answer. `epoch` is that of the replica's ring. Under another ring it may have none of these keys.
   */
  async listKeys(
    node: NodeId,
    asked: {
      readonly bucket: string;
      readonly partition: number;
      readonly from: Uint8Array;
      readonly further: number[];
      readonly limit: number;
    },
    options: CallOptions,
    givesWay: boolean,
  ): Promise<ListKeysResponse & { readonly epoch: number }> {
    const value = create(ListKeysRequestSchema, { withGroups: true, ...asked });
    const { body, epoch } = await this.#sender.perform({
      timeoutMs: options.timeoutMs ?? this.#timeoutMs,
      signal: options.signal,
      policy: givesWay ? POLICY.optionalRead : POLICY.read,
      route: {
        ...ANY_NODE,
        only: node,
        bucket: asked.bucket,
        reach: this.#view.topology.reachOf(asked.bucket, options),
      },
      body: () => ({ case: "listKeys", value }),
    });
    if (body.case !== "listKeys") throw unexpectedAnswer("listKeys", body);
    return { ...body.value, epoch };
  }

  #isOrderedByDate(bucket: string): boolean {
    return this.#view.generationOf(bucket).mode !== BucketMode.SIBLINGS;
  }

  /**
   * Sends a write. If it ends in doubt, the client remembers its operation id. The write may have been carried out and
   * may be retried, so later writes of the key list that id in `follows`.
   */
  async #performWrite(
    place: Place,
    options: WriteOptions,
    operation: Operation | undefined,
    request: Request,
  ): Promise<Performed> {
    const { dateMs, signal } = request;
    // Whoever aborts a write may call the next one before the error of this one arrives.
    const stop =
      dateMs && signal ? onAbort(signal, () => this.#dates.holdBack(place, dateMs)) : undefined;
    try {
      return await this.bookmarks.senderFor(place, options).perform(request);
    } catch (error) {
      if (!(error instanceof CoterieError && error.inDoubt)) throw error;
      if (operation !== undefined) this.lookFor(place, operation);
      if (dateMs) this.#dates.holdBack(place, dateMs);
      throw error;
    } finally {
      stop?.();
    }
  }

  /** Turns the node's answer into the result of a write. A later write that is given this result replaces it. */
  #written(
    bucket: string,
    key: FullKey,
    {
      context: contextOfNode,
      receipt,
      attemptedAgain,
      effect,
    }: PutResponse | DeleteResponse | UpdateResponse,
    operation: Operation,
    attempts: number,
  ): Written {
    if (attempts > 1 || operation.isIdFromCaller || attemptedAgain) {
      this.#retried.note(nameOfKey(bucket, key), operation.id, contextOfNode);
    }
    const context = this.#withRetriedWrites(bucket, key, contextOfNode);
    const { id: operationId } = operation;
    const written: Written = {
      kind: "written",
      context,
      receipt: receiptOf(receipt, operation),
      operationId,
    };
    // After several attempts, the effect would mislead: a node may say `unchanged` because the first attempt of this
    // very call has written the value.
    const known = operation.isIdFromCaller && attempts === 1 ? EFFECTS[effect] : undefined;
    return printedBriefly(known === undefined ? written : { ...written, effect: known });
  }

  /** The writes of this key that were sent more than once. The node returns only one version of each. */
  #retriedWritesOf(bucket: string, key: FullKey): Uint8Array[] {
    if (this.#retried.isEmpty) return [];
    return this.#retried.of(nameOfKey(bucket, key));
  }

  /** Adds the retried writes of the key to a context, so that the next write replaces every version of them. */
  #withRetriedWrites(bucket: string, key: FullKey, context: Uint8Array): Uint8Array {
    if (this.#retried.isEmpty) return context;
    return this.#retried.follow(nameOfKey(bucket, key), context);
  }

  /** Which nodes to ask for the key, and for how long. */
  #routing(
    bucket: string,
    key: WireKey,
    options: CallOptions,
  ): Pick<Request, "route" | "timeoutMs" | "signal" | "progress"> {
    const { timeoutMs = this.#timeoutMs, signal } = options;
    return {
      route: this.#view.routeOf(bucket, key, options),
      timeoutMs,
      signal,
      progress: progressOf(options),
    };
  }
}
