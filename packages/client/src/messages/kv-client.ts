import { clone, create } from "@bufbuild/protobuf";
import { RepeatedOperations } from "@coterie/versions";
import {
  BucketMode,
  type Change,
  ChangeSchema,
  type Sibling,
  UpdateRequestSchema,
  WriteEffect,
} from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { Answer, KeyCallRecord, RequestOf, Sender } from "../attempts/call.ts";
import { CallQueue, type CallQueueParts, READ } from "../attempts/call-queue.ts";
import { NOTHING } from "../attempts/key-fields.ts";
import type { Operation } from "../attempts/operation.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { PutOptions, ReadOptions, TouchOptions } from "../options/call-options.ts";
import { Recent } from "../recent.ts";
import type { Written } from "../result.ts";
import type { CallLimits } from "../time/call-time.ts";
import { type FullKey, KeyInGroup, showKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { RawRead } from "../values/raw-value.ts";
import { BookmarkedCalls, type Keystream } from "./bookmarked-calls.ts";
import {
  contentOf,
  contextOf,
  expiryToSend,
  getMessage,
  nameOfKey,
  receiptOf,
  siblingOf,
  writeMessage,
} from "./key-messages.ts";
import {
  followingAll,
  type PageOptions,
  pageOf,
  type RawPage,
  rangeFields,
  withKeys,
} from "./range-messages.ts";
import type { Updated, Write } from "./write.ts";
import { WriteDates } from "./write-dates.ts";

const EFFECTS = {
  [WriteEffect.UNSPECIFIED]: undefined,
  [WriteEffect.WRITTEN]: "written",
  [WriteEffect.UNCHANGED]: "unchanged",
  [WriteEffect.SUPERSEDED]: "superseded",
} as const;
/** A large read comes in several answers, and starts again if the key changes. It takes at most this many. */
const ANSWERS_MAX = 100;

/** The calls of `KvService` for keys and bytes. It makes the requests, and `RequestSender` carries them out. */
export class KvClient {
  readonly sender: RequestSender;
  readonly bookmarks: BookmarkedCalls;
  readonly dates: WriteDates;
  readonly #view: ClusterView;
  /** Writes that were sent more than once, so that nodes may have two versions of them (docs/decisions/0012). */
  readonly #retried: RepeatedOperations;
  /** By bucket. */
  readonly #answers: Recent<CallQueueParts["answers"]>;

  constructor(sender: RequestSender, view: ClusterView, keystream?: Keystream) {
    this.sender = sender;
    this.#view = view;
    this.#answers = new Recent(sender.tableSize);
    // Its entries hold no values, so it can keep more of them than the other tables.
    this.#retried = new RepeatedOperations(5 * sender.tableSize);
    this.bookmarks = new BookmarkedCalls(sender, view, keystream);
    this.dates = new WriteDates(sender, view);
  }

  /** A queue for one piece of bulk work in the bucket. */
  newQueue(bucket: string, { timeoutMs = this.sender.timeoutMs, signal }: CallLimits): CallQueue {
    const answers = this.#answers.get(bucket) ?? {};
    this.#answers.keep(bucket, answers);
    return new CallQueue({
      timeoutMs,
      monotonicMs: () => this.sender.monotonicMs,
      pause: (ms, ofCall) => this.sender.pause(ms, ofCall ?? signal),
      movesUntilMs: () => this.#view.links.movesUntilMs,
      spareCalls: () => this.sender.spareCalls,
      answers,
    });
  }

  /** Makes the reads of the key ask for this operation. If they find it, their context follows it. */
  lookFor(call: KeyCallRecord, operation: Operation): void {
    this.#retried.doubt(call.name, operation.id);
  }

  /** Reads a key in a call of its own. */
  async get(bucket: string, key: FullKey, options: ReadOptions): Promise<RawRead> {
    return this.read(this.sender.begin(bucket, key, options));
  }

  /**
   * Reads a key. If its siblings are too large for one answer, they arrive in several. A watch passes its `sender`.
   * `finish` may add to the read.
   */
  read(
    call: KeyCallRecord<ReadOptions>,
    sender?: Sender,
    finish?: (read: RawRead) => RawRead,
  ): Promise<RawRead> {
    const attemptedAgain = this.#retriedWritesOf(call);
    const ask = (part: Uint8Array, before: readonly Sibling[], answers: number): Promise<RawRead> =>
      (sender ?? this.bookmarks).perform({
        call,
        kind: "get",
        policy: POLICY.read,
        message: (leftMs) => getMessage(call.fields, call.options, leftMs, attemptedAgain, part),
        read: (answer) => {
          const { bucketTtlMs, next, version } = answer;
          if (bucketTtlMs !== undefined) this.#view.noticeTtl(call.bucket, bucketTtlMs);
          const siblings = answer.continues ? [...before, ...answer.siblings] : answer.siblings;
          if (next.length > 0) {
            if (answers < ANSWERS_MAX) return ask(next, siblings, answers + 1);
            const why = `${showKey(call.key)} changes faster than it can be read`;
            throw new CoterieError("UNAVAILABLE", why);
          }
          const context = this.#withRetriedWrites(call, answer.context);
          const receipt = receiptOf(answer.receipt);
          let read: RawRead = { siblings: siblings.map(siblingOf), context, receipt };
          if (answer.covers === false) read = { behind: true, ...read };
          else if (version !== undefined) read = { ...read, version };
          return finish?.(read) ?? read;
        },
      });
    return ask(NOTHING, [], 1);
  }

  /** Sends one `GetRange`. With `monotonic`, each key is then read with a get. So are those of a `bookmark`. */
  async getRange(
    bucket: string,
    group: Uint8Array,
    options: PageOptions,
    sender: Sender = this.sender,
  ): Promise<RawPage> {
    const call = this.sender.begin(bucket, new KeyInGroup(group, "any"), options);
    const { level, strict, regions } = call.fields;
    const asked = { bucket, group, level, strict, regions, ...rangeFields(options) };
    const { bookmark } = options;
    const written = bookmark === undefined ? [] : this.bookmarks.writtenIn(bookmark, bucket, group);
    const isLinearizable = this.#view.generationOf(bucket).mode === BucketMode.LINEARIZABLE;
    const answer = await sender.perform({
      call,
      kind: "getRange",
      policy: POLICY.read,
      // A node that has not heard of a linearizable bucket may answer for an ordinary one of its name.
      accepts: ({ value }) =>
        !isLinearizable || (value !== undefined && "linearizable" in value && !!value.linearizable),
      message: (timeoutMs) => ({ timeoutMs, ...asked }),
      read: (page) => page,
    });
    const full = (key: Uint8Array): FullKey => new KeyInGroup(group, key);
    const contextFor = (key: Uint8Array, context: Uint8Array): Uint8Array | undefined =>
      options.monotonic ? undefined : this.contextInPage(bucket, full(key), context);
    let queue: CallQueue | undefined;
    const get = (key: Uint8Array, limits: () => PageOptions): Promise<RawRead> => {
      queue ??= this.newQueue(bucket, options);
      return queue.run(() => this.get(bucket, full(key), limits()), READ);
    };
    const page = await pageOf(answer, contextFor, (key) => get(key, () => options));
    if (written.length === 0) return page;
    return withKeys(page, options, written, (key) => get(key, () => call.left()));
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

  /**
   * The request for a value, with the context of its basis and an operation id. Without a value, the node writes a
   * tombstone. It is answered when W replicas have it on disk.
   */
  putRequest(write: Write): RequestOf<"put" | "delete", Written> {
    const { operation, now, value, options, bucket } = write;
    const content = value && contentOf(value, options, now);
    const begunAtMs = operation.dateOfCall(now.dateMs);
    const { w = 0 } = options;
    const context = contextOf(write.basis);
    const fields = { w, context, operationId: operation.bytesAt(now), begunAtMs, content };
    const isOrderedByDate = this.#view.generationOf(bucket).mode !== BucketMode.SIBLINGS;
    const dateMs = isOrderedByDate ? begunAtMs : undefined;
    return {
      call: write,
      kind: content ? "put" : "delete",
      policy: POLICY.repeatableWrite,
      operation,
      dateMs,
      message: (leftMs, retry) =>
        writeMessage(write.fields, fields, leftMs, retry || operation.isIdFromCaller),
      onError: this.#noteDoubt(write, operation, dateMs),
      read: (answer, { attempts, generation, wallMs: toldMs }) => {
        const isSuperseded = answer.effect === WriteEffect.SUPERSEDED;
        if (isSuperseded && isOrderedByDate)
          operation.throwIfTied(begunAtMs, answer.context, "key");
        const written = this.#written(write, answer, attempts);
        write.onWritten?.(written, isSuperseded, generation);
        if (toldMs === undefined || dateMs !== now.dateMs) return written;
        const dated = { call: write, operation, begun: now, toldMs };
        return this.dates.unlessEarly(dated, written, () => {
          if (this.#view.generationOf(bucket).mode !== BucketMode.LWW) return undefined;
          // The id of a caller must stay, and a node that has stored it would not timestamp it again.
          if (operation.isIdFromCaller && !isSuperseded) return undefined;
          operation.renew();
          return write.sendAnew();
        });
      },
    };
  }

  /** Returns whether the key has a value. All attempts name the same expiry, so they need no operation id. */
  touch(call: KeyCallRecord<TouchOptions>): Promise<boolean> {
    return this.dates.whenDue(call, undefined, (now) => {
      const asked = {
        $typeName: "coterie.v1.TouchRequest" as const,
        ...call.fields,
        w: call.options.w ?? 0,
        ...expiryToSend(call.options, now),
        operationId: NOTHING,
        begunAtMs: now.dateMs,
      };
      return this.bookmarks.perform({
        call,
        kind: "touch",
        policy: POLICY.repeatableWrite,
        dateMs: now.dateMs,
        message: (timeoutMs, retry) => ({ timeoutMs, retry, ...asked }),
        onError: this.#noteDoubt(call, undefined, now.dateMs),
        read: ({ found }, { wallMs: toldMs }) =>
          this.dates.unlessEarly({ call, begun: now, toldMs }, found, () => this.touch(call)),
      });
    });
  }

  /**
   * Asks a node which entries the removals among the changes would remove now. With the option `seen`, only entries
   * that it has seen count. If the operation was carried out before, the answer has no entry that was added
   * since. A repeat gets the answer of its first call.
   */
  async lookUp(write: Write): Promise<readonly Change[]> {
    const { operation, changes, options } = write;
    const before = operation.recall("changes");
    if (before !== undefined) return before;
    const asked = {
      changes: [...changes],
      context: options.seen === undefined ? NOTHING : contextOf(options.seen),
      lookUp: true,
      attemptedAgain: this.#retriedWritesOf(write),
      ...write.fields,
      ...(operation.isIdFromCaller && { operationId: operation.bytes }),
    };
    return this.bookmarks.perform({
      call: write,
      kind: "update",
      policy: POLICY.read,
      batchedAs: write.name,
      message: (timeoutMs) => create(UpdateRequestSchema, { timeoutMs, ...asked }),
      read: (answer) => {
        // Their bytes are views of the message in which they came.
        const copies = answer.changes.map((change) => clone(ChangeSchema, change));
        return operation.choose("changes", copies);
      },
    });
  }

  /**
   * The request for changes of a key with a data type. Those that remove something must have been looked up. Changes
   * with increments are repeated only at the process that got them.
   */
  updateRequest(write: Write): RequestOf<"update", Updated> {
    const { operation, now, changes } = write;
    const { w = 0, ttlMs } = write.options;
    const begunAtMs = operation.dateOfCall(now.dateMs);
    const isCounted = changes.some(({ act }) => act.case === "increment");
    const asked = {
      w,
      ...write.fields,
      ttlMs,
      clientWallMs: Math.floor(now.wallMs),
      wantValue: write.wantsValue,
      context: contextOf(write.basis),
      begunAtMs,
      operationId: operation.bytesAt(now),
    };
    return {
      call: write,
      kind: "update",
      policy: isCounted ? POLICY.sameProcess : POLICY.repeatableWrite,
      ...(!isCounted && { operation, batchedAs: write.name, dateMs: begunAtMs }),
      message: (timeoutMs, retry, countedBy) =>
        create(UpdateRequestSchema, {
          timeoutMs,
          ...asked,
          changes: [...changes],
          countedBy,
          retry: retry || operation.isIdFromCaller,
        }),
      onError: this.#noteDoubt(write, operation, isCounted ? undefined : begunAtMs),
      read: (answer, { attempts, wallMs: toldMs }) => {
        const { effect, context, value: json } = answer;
        const setsRegister = changes.some(({ act }) => act.case === "set");
        const isSuperseded = effect === WriteEffect.SUPERSEDED;
        if (isSuperseded && setsRegister) operation.throwIfTied(begunAtMs, context, "register");
        const written = this.#written(write, answer, attempts);
        const updated = json === undefined ? written : printedBriefly({ json, ...written });
        if (!setsRegister || begunAtMs !== now.dateMs) return updated;
        const dated = { call: write, operation, begun: now, toldMs };
        return this.dates.unlessEarly(dated, updated, () => {
          if (isCounted || operation.isIdFromCaller) return undefined;
          operation.renew();
          return write.sendAnew();
        });
      },
    };
  }

  /**
   * If a write ends in doubt, the client remembers its operation id. The write may have been carried out and may be
   * retried, so later writes of the key list that id in `follows`.
   */
  #noteDoubt(
    call: KeyCallRecord,
    operation?: Operation,
    dateMs?: number,
  ): (error: CoterieError) => void {
    return ({ inDoubt }) => {
      if (inDoubt && operation) this.lookFor(call, operation);
      if (inDoubt && dateMs) this.dates.holdBack(call, dateMs);
    };
  }

  /** Turns the node's answer into the result of a write. A later write that is given this result replaces it. */
  #written(write: Write, answer: Answer<"put" | "delete" | "update">, attempts: number): Written {
    const { operation } = write;
    const { id: operationId, isIdFromCaller } = operation;
    if (attempts > 1 || isIdFromCaller || answer.attemptedAgain)
      this.#retried.note(write.name, operationId, answer.context);
    const context = this.#withRetriedWrites(write, answer.context);
    const receipt = receiptOf(answer.receipt, operation);
    const written: Written = { kind: "written", context, receipt, operationId };
    // After several attempts, the effect would mislead: a node may say `unchanged` because the first attempt of this
    // very call has written the value.
    const effect = isIdFromCaller && attempts === 1 ? EFFECTS[answer.effect] : undefined;
    return printedBriefly(effect === undefined ? written : { ...written, effect });
  }

  /** The writes of this key that were sent more than once. The node returns only one version of each. */
  #retriedWritesOf(call: KeyCallRecord): Uint8Array[] {
    return this.#retried.isEmpty ? [] : this.#retried.of(call.name);
  }

  /** Adds the retried writes of the key to a context, so that the next write replaces every version of them. */
  #withRetriedWrites(call: KeyCallRecord, context: Uint8Array): Uint8Array {
    return this.#retried.isEmpty ? context : this.#retried.follow(call.name, context);
  }
}
