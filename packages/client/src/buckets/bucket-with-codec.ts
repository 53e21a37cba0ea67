import { bytesEqual } from "@coterie/core";
import { joinContextTokens, readContextToken } from "@coterie/versions";
import type { KeyCallRecord, Sender } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import { CoterieError, rejecting } from "../coterie-error.ts";
import { contextOf } from "../messages/key-messages.ts";
import type { PutOptions, ReadOptions, WriteOptions } from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { Basis, Read, Written } from "../result.ts";
import { TIME_MS_MIN } from "../time/call-time.ts";
import { type FullKey, groupBytes, type Key, ownKey } from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import { copyOf, type LastSeen, lastingBasis } from "../writes/last-seen.ts";
import type { OwnWrites } from "../writes/own-writes.ts";
import { expiryAfter, type UpdateOptions } from "../writes/updates.ts";
import type { Scope } from "./readable-bucket.ts";

/** How far a client's idea of the nodes' time may be ahead of the node that stamps a write. */
const CLOCK_ERROR_MS = 250;

/**
 * Reads and writes the keys of one bucket, and remembers what later calls need to know of them. `SiblingBucket` and
 * `MergedBucket` are built on it. They pass it copies of keys, bases and options, which their callers cannot change.
 */
export class BucketWithCodec<T> {
  readonly scope: Scope;
  readonly gate: OptionGate;
  readonly codec: ValueCodec<T>;
  /**
   * Only for buckets that merge. If a read has missed this client's last write, it gets that write as one more sibling.
   */
  readonly #ownWrites: OwnWrites | undefined;
  /** Only for `lww`. */
  readonly #lastSeen: LastSeen | undefined;

  constructor(scope: Scope, codec: ValueCodec<T>, ownWrites?: OwnWrites, lastSeen?: LastSeen) {
    this.scope = scope;
    this.gate = scope.gate;
    this.codec = codec;
    this.#ownWrites = ownWrites;
    this.#lastSeen = lastSeen;
  }

  inGroup(name: Key): BucketWithCodec<T> {
    const scope = { ...this.scope, group: groupBytes(name, this.scope.group) };
    return new BucketWithCodec(scope, this.codec, this.#ownWrites, this.#lastSeen);
  }

  /** A copy of the caller's key, with the group. The other methods take this. An entry of a list may name a `group`. */
  ownKey(key: Key, group?: Key): FullKey {
    const own = this.scope.group;
    const named = group === undefined ? own : groupBytes(group);
    if (own !== undefined && own !== named && !bytesEqual(own, named!))
      throw new CoterieError(
        "INVALID",
        "the entry names another group than that of the call: call the bucket itself, or give the entry this group",
      );
    return ownKey(key, own ?? named);
  }

  /** Begins a call that writes. Throws if it is wrong, or would be refused at present. */
  beginWrite<Options extends WriteOptions>(key: FullKey, options: Options): KeyCallRecord<Options> {
    const { bucket, kvClient } = this.scope;
    const call = kvClient.sender.begin(bucket, key, options);
    kvClient.sender.throwIfRefused(bucket, options);
    return call;
  }

  /** A watch, which has a `sender`, shows only what nodes have. */
  read(call: KeyCallRecord<ReadOptions>, sender?: Sender): Promise<RawRead> {
    const { kvClient, ready } = this.scope;
    const finish = (read: RawRead): RawRead => {
      this.#lastSeen?.keep(call, read.context);
      return sender === undefined ? this.#withOwnWrite(call, read) : read;
    };
    return ready(call, () => kvClient.read(call, sender, finish));
  }

  /**
   * Reads a key for a write that replaces what it has. An operation that this store does not know may be there already,
   * and must not replace anything again. Throws if a later write may have taken its place.
   */
  async readToReplace(
    operation: Operation,
    call: KeyCallRecord<ReadOptions>,
  ): Promise<{ read: RawRead; isDone: boolean }> {
    if (!operation.mayBeDone) return { read: await this.read(call), isDone: false };
    this.scope.kvClient.lookFor(call, operation);
    const read = await this.read(call);
    const seen = readContextToken(read.context);
    const isDone = seen?.follows.includes(operation.id) ?? false;
    const sinceMs = (operation.unknownSinceMs ?? Number.POSITIVE_INFINITY) - CLOCK_ERROR_MS;
    if (!isDone && seen !== undefined && seen.stamp.wallMs >= sinceMs)
      throw operation.cannotTell(
        "the key may have been written since, so read it and decide again",
      );
    return { read, isDone };
  }

  /**
   * Reads a key and writes what `change` makes of it, again if nothing was written. A write in doubt is never decided
   * anew: the change would be applied to its own result. `basisOf` may add to what the write replaces.
   */
  async update(
    operation: Operation,
    key: FullKey,
    options: UpdateOptions,
    change: (read: Read<T>) => Promise<RawValue | undefined>,
    basisOf: (read: Basis) => Basis = (read) => read,
  ): Promise<Written> {
    const { bucket, kvClient } = this.scope;
    const { sender } = kvClient;
    const { retries = 3 } = options;
    checkBound("retries", retries, 0);
    const left = sender.timeLeft(options);
    const decide = async () => {
      const reading = sender.begin(bucket, key, options);
      const { read, isDone } = await this.#readToChange(operation, reading);
      const terms = expiryAfter(read.siblings, options, kvClient.expiryOf(bucket, {}));
      if (isDone && read.siblings.length > 1)
        throw operation.cannotTell(
          "the key has several values, so read it and decide again",
          false,
        );
      const decode = () => shown((raw) => this.codec.decodeRead(raw), read, bucket, key);
      // The nodes recognise the operation. They only have to confirm that enough of them have it.
      const value = isDone
        ? read.siblings[0] && { ...read.siblings[0], bytes: copyOf(read.siblings[0].bytes) }
        : await change(await this.codec.inTime(decode(), () => reading));
      operation.bytesHeld = value?.bytes.length ?? 0;
      const basis: Basis = isDone ? "unseen" : basisOf(lastingBasis(read));
      return operation.choose("update", { value, basis, terms });
    };
    for (let again = operation.isIdFromCaller ? 0 : retries; ; again--) {
      const { value, basis, terms } = operation.recall("update") ?? (await decide());
      try {
        const writing = sender.begin(bucket, key, Object.assign({}, options, value && terms));
        return await this.put(operation, writing, value, basis);
      } catch (error) {
        const isRefused = error instanceof CoterieError && error.code === "UNAVAILABLE";
        if (!isRefused || again <= 0 || left().timeoutMs <= TIME_MS_MIN) throw error;
      }
    }
  }

  /**
   * In `lww`, a value that is built on "absent" erases whatever the read has missed. So more primaries are asked, until
   * they include one of each write's quorum.
   */
  async #readToChange(
    operation: Operation,
    call: KeyCallRecord<ReadOptions>,
  ): Promise<{ read: RawRead; isDone: boolean }> {
    const { bucket, kvClient } = this.scope;
    let found = await this.readToReplace(operation, call);
    if (this.#lastSeen === undefined) return found;
    for (const level of ["quorum", "all"] as const) {
      if (found.isDone || found.read.siblings.length > 0 || found.read.receipt.intersects) break;
      const options = { ...call.left(), r: undefined, level, strict: true };
      const wider = kvClient.sender.begin(bucket, call.key, options);
      found = await this.readToReplace(operation, wider).catch(explainUnsure);
    }
    return found;
  }

  /** Runs a call that writes the key. See `Operations.run`. */
  write<R>(
    key: FullKey,
    options: WriteOptions,
    work: (operation: Operation) => Promise<R>,
    isOrdered = false,
  ): Promise<R> {
    const { bucket, operations } = this.scope;
    return operations.run({ bucket, key, isOrdered }, options, work);
  }

  /** Sends a value, or without one a delete. The write is remembered for this client's next calls. */
  put(
    operation: Operation,
    call: KeyCallRecord<PutOptions>,
    raw: RawValue | undefined,
    basis: Basis,
  ): Promise<Written> {
    const { bucket, kvClient, ready } = this.scope;
    const { id, key } = call;
    const ownWrites = this.#ownWrites;
    const remember = (written: Written, isSuperseded: boolean, generation: number): void => {
      this.#lastSeen?.keepWritten(call, written.context, () => kvClient.get(bucket, key, {}));
      if (raw === undefined || !ownWrites?.enter(generation)) return;
      if (isSuperseded) ownWrites.forget(id, written.context);
      // An operation that is sent again can be older than this client's last write.
      else if (!operation.isIdFromCaller || ownWrites.isSeenBy(id, written.context))
        ownWrites.keep(id, raw, written, kvClient.expiryOf(bucket, call.options));
    };
    const send = () => ready(call, () => kvClient.put(operation, call, raw, basis, remember));
    if (raw !== undefined || ownWrites === undefined) return send();
    // A read that finds nothing meanwhile is right, and must not bring the value back.
    const restore = ownWrites.forget(id, contextOf(basis));
    return rejecting(send).catch((error) => {
      if (error instanceof CoterieError && !error.inDoubt) restore();
      throw error;
    });
  }

  #withOwnWrite(call: KeyCallRecord<ReadOptions>, read: RawRead): RawRead {
    const { bucket, kvClient, view } = this.scope;
    const { bookmark } = call.options;
    this.#ownWrites?.enter(view.generationOf(bucket).generation);
    const missing = this.#ownWrites?.missingFrom(call.id, read);
    if (missing === undefined) return read;
    const { value, context, expiresAtMs } = missing;
    if (bookmark) kvClient.bookmarks.noteSeen(bookmark, call, context);
    const sibling = { ...value, writtenAtMs: view.nodesClock.likeliestMs, expiresAtMs };
    // A write that is based on this read replaces the own one, too.
    return {
      ...read,
      siblings: [...read.siblings, sibling],
      context: joinContextTokens(read.context, context),
    };
  }
}

function explainUnsure(error: unknown): never {
  if (!(error instanceof CoterieError) || error.code !== "UNAVAILABLE") throw error;
  const why = `too few primaries answer to be sure that the key is absent, and an update could erase its value (nothing was written): ${error.message}`;
  throw new CoterieError(error.code, why, { ...error, reason: error.reason, cause: error });
}
