import { withoutOperationId } from "../attempts/operation.ts";
import { CoterieError, rejecting } from "../coterie-error.ts";
import type { PutOptions, WriteOptions } from "../options/call-options.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import { type DeleteManyOptions, type ManyOptions, putMany } from "../ranges/many.ts";
import type { Basis, Read, Seen, SiblingsRead, ValueRead, Written } from "../result.ts";
import { waitInTime } from "../time/call-time.ts";
import { type FullKey, groupBytes, type Key, keyOfEntry, ownKey } from "../values/key.ts";
import type { Replaced } from "../values/value-codec.ts";
import { lastingBasis } from "../writes/last-seen.ts";
import { readKey } from "../writes/own-reads.ts";
import { FUNCTION_TOO_SLOW } from "../writes/running-functions.ts";
import {
  limitsOfChange,
  type UpdateOptions,
  type UpdateParts,
  updateKey,
} from "../writes/updates.ts";
import { beginWrite } from "../writes/write-steps.ts";
import { ReadableBucket, type Scope } from "./readable-bucket.ts";
import { refuseTouch } from "./refuse-touch.ts";

/** One live key of a bucket without a merge. */
export type Entry<T> = (ValueRead<T> | SiblingsRead<T>) & LiveKey;

/** A write of `putMany`. */
export interface PutEntry<T> extends PutOptions {
  readonly key: Key;
  /** Default: none, or the group whose `putMany` is called. */
  readonly group?: Key | undefined;
  readonly value: T;
  readonly basis: Basis;
}

type Copy<T> = Entry<T> & { readonly basis: Basis };
type SeenKey = Seen & { readonly key: Key; readonly keyBytes?: Key; readonly group?: Key };

/**
 * A bucket whose conflicts the caller resolves. A read returns concurrent writes as siblings, which have no
 * `value`. Each write says what it has seen. All calls reject with a `CoterieError`.
 */
// biome-ignore lint/suspicious/noExplicitAny: only with `any` is a bucket with known indexes also one without
export class SiblingBucket<T, Queries = any> extends ReadableBucket<
  Read<T>,
  Entry<T>,
  never,
  Queries
> {
  readonly #parts: Scope & UpdateParts<T>;

  static {
    refuseTouch(
      SiblingBucket,
      'was opened with siblings: keep such values in a bucket with { mode: "lww" }',
    );
  }

  /** Use `Store.bucket`. */
  constructor(parts: Scope & UpdateParts<T>) {
    super(parts, {
      read: (call, sender) => readKey(parts, call, sender),
      show: (read) => parts.codec.decodeRead(read),
      remove: parts.writes.send,
      codec: parts.codec,
    });
    this.#parts = parts;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): SiblingBucket<T> {
    return new SiblingBucket({ ...this.#parts, group: groupBytes(name, this.#parts.group) });
  }

  /** Replaces exactly what `basis` has seen. */
  put(key: Key, value: T, basis: Basis, options: PutOptions = {}): Promise<Written> {
    return rejecting(() => this.#put(ownKey(key, this.#parts.group), value, basis, options));
  }

  #put(key: FullKey, value: T, basis: Basis, options: PutOptions): Promise<Written> {
    const { gate, codec, writes } = this.#parts;
    const taken = gate.take("put", options);
    gate.checkBasis("put", basis, taken);
    const write = beginWrite(this.#parts, key, taken, lastingBasis(basis));
    return writes.write(
      write.withValue(codec.encodePut(value, key, write, codec.replacedBy(basis))),
    );
  }

  /** Deletes what `seen` has seen. Other writes stay. */
  delete(key: Key, seen: Seen, options: WriteOptions = {}): Promise<Written> {
    return rejecting(() => {
      const { gate, group, writes } = this.#parts;
      const taken = gate.take("delete", options);
      gate.checkBasis("delete", seen, taken);
      return writes.write(beginWrite(this.#parts, ownKey(key, group), taken, lastingBasis(seen)));
    });
  }

  /**
   * Reads a key and writes the result of `change`, based on that read. `undefined` deletes the key. There is no
   * compare-and-set: two concurrent updates leave two siblings for the next reader. `change` may run more than once,
   * but never again after a write that is in doubt.
   */
  async update(
    key: Key,
    change: (read: Read<T>) => T | undefined | Promise<T | undefined>,
    options: UpdateOptions = {},
  ): Promise<Written> {
    const { bucket, gate, group, codec, kvClient, operations } = this.#parts;
    const taken = gate.take("update", options);
    const own = ownKey(key, group);
    const limits = limitsOfChange(options, kvClient.sender.timeLeft(taken)());
    const changed = (read: Read<T>, replaced: Replaced) => {
      const value = codec.encodeChange(change(read), own, replaced);
      return waitInTime(value, limits, kvClient.sender, FUNCTION_TOO_SLOW);
    };
    return operations.run({ bucket, key: own }, taken, (operation) =>
      updateKey(this.#parts, operation, own, taken, changed),
    );
  }

  /**
   * Writes many entries, a limited number at the same time. If some fail, the others are still written. Then throws a
   * `ManyError`. An entry that was read fits if you add a `basis`. It keeps its group, siblings and expiries.
   */
  async putMany(
    entries: Iterable<PutEntry<T> | Copy<T>> | AsyncIterable<PutEntry<T> | Copy<T>>,
    options: ManyOptions & Pick<WriteOptions, "bookmark"> = {},
  ): Promise<Written[]> {
    const { concurrency, bookmark } = this.#parts.gate.take("putMany", options);
    const write = async (entry: PutEntry<T> | Copy<T>): Promise<Written> => {
      const {
        key,
        group,
        value,
        basis,
        context: _,
        ...rest
      } = entry as PutEntry<T> & Partial<SiblingsRead<T>>;
      const { siblings, siblingsExpireAtMs, ...each } = rest;
      const own = keyOfEntry(key, group, this.#parts.group);
      const put = async (one: T, expiresAtMs = each.expiresAtMs): Promise<Written> =>
        this.#put(own, one, basis, {
          ...each,
          expiresAtMs,
          bookmark: each.bookmark ?? bookmark,
        });
      if (value !== undefined || !siblings?.length) return put(value);
      if (each.operationId !== undefined && siblings.length > 1) {
        const why =
          "an entry with siblings takes no operationId, because each sibling is a write of its own";
        throw new CoterieError("INVALID", why);
      }
      const puts = siblings.map((one, i) => put(one, siblingsExpireAtMs?.[i]));
      const ends = await Promise.allSettled(puts);
      const failed = ends.find((end) => end.status === "rejected");
      if (failed === undefined) return puts[0]!;
      const { reason } = failed;
      const mayBeDone = ends.some((end) => end.status === "fulfilled" || end.reason?.inDoubt);
      if (!(reason instanceof CoterieError)) throw reason;
      if (!mayBeDone) throw withoutOperationId(reason);
      throw new CoterieError(
        reason.retryable ? "IN_DOUBT" : reason.code,
        `some siblings may be written, and others not (${reason.reason}): read the key, and write the entry again with that read as its basis`,
        { cause: reason, inDoubt: true, retryable: false },
      );
    };
    const { kvClient, newQueue } = this.#parts;
    const queue = newQueue(this.#parts.gate.take("put", {}));
    return putMany(entries, { concurrency }, { write, waits: kvClient.sender, queue });
  }

  /**
   * Deletes what each entry has seen of its key. Entries of a range fit. If some deletes fail, the others are still
   * done. Then throws a `ManyError`.
   */
  async deleteMany(
    entries: Iterable<SeenKey> | AsyncIterable<SeenKey>,
    options: DeleteManyOptions = {},
  ): Promise<Written[]> {
    const { concurrency, ...each } = this.#parts.gate.take("deleteMany", options);
    const write = (entry: SeenKey): Promise<Written> => {
      const { key, group, context } = entry;
      this.#parts.gate.checkBasis("deleteMany", entry, {});
      if (context !== undefined) {
        const own = keyOfEntry(key, group, this.#parts.group);
        return this.#parts.writes.write(beginWrite(this.#parts, own, each, { context }));
      }
      throw new CoterieError(
        "INVALID",
        "a bucket with siblings deletes what was read: pass { key, context } for each key",
      );
    };
    return putMany(
      entries,
      { concurrency, signal: each.signal },
      { write, waits: this.#parts.kvClient.sender, queue: this.#parts.newQueue(each) },
    );
  }
}
