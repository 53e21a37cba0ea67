import { withoutOperationId } from "../attempts/operation.ts";
import { CoterieError, rejecting } from "../coterie-error.ts";
import type { PutOptions, WriteOptions } from "../options/call-options.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import {
  type DeleteManyOptions,
  type KeyEntry,
  type List,
  type PutManyOptions,
  writeMany,
} from "../ranges/many.ts";
import type { Basis, Read, Seen, SiblingsRead, ValueRead, Written } from "../result.ts";
import { waitInTime } from "../time/call-time.ts";
import { type FullKey, groupBytes, type Key, ownKey } from "../values/key.ts";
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
export interface PutEntry<T> extends PutOptions, KeyEntry {
  readonly value: T;
  readonly basis: Basis;
}

type Copy<T> = Entry<T> & { readonly basis: Basis };
type Fields<T> = Omit<PutEntry<T>, keyof KeyEntry> & Partial<SiblingsRead<T>>;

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

  #put(
    key: FullKey,
    value: T,
    basis: Basis,
    options: PutOptions,
    seen: Basis = basis,
  ): Promise<Written> {
    const { gate, codec, writes } = this.#parts;
    const taken = gate.take("put", options);
    gate.checkBasis("put", basis, taken);
    const write = beginWrite(this.#parts, key, taken, lastingBasis(basis));
    return writes.write(
      write.withValue(codec.encodePut(value, key, write, codec.replacedBy(seen))),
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
   * Writes many entries, a page at a time. If some fail, the others are still written. Then throws a `ManyError`. An
   * entry that was read fits if you add a `basis`. It keeps its group, siblings and expiries.
   */
  putMany(entries: List<PutEntry<T> | Copy<T>>, options: PutManyOptions = {}): Promise<Written[]> {
    const write = async (
      key: FullKey,
      fields: Fields<T>,
      _source: unknown,
      seen: Seen,
    ): Promise<Written> => {
      const { value, basis, context: _, siblings, siblingsExpireAtMs, ...each } = fields;
      const put = async (one: T, expiresAtMs = each.expiresAtMs): Promise<Written> =>
        this.#put(key, one, basis, { ...each, expiresAtMs }, seen);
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
    return writeMany(this.#parts, "putMany", entries, options, { write });
  }

  /**
   * Deletes what each entry has seen of its key, a page at a time. Entries that were read fit. For an entry of `keys`,
   * it deletes what a read finds now. If some deletes fail, the others are still done. Then throws a `ManyError`.
   */
  deleteMany(
    entries: List<(KeyEntry & Seen) | LiveKey>,
    options: DeleteManyOptions = {},
  ): Promise<Written[]> {
    const { bucket, gate, kvClient, writes } = this.#parts;
    return writeMany<WriteOptions & Partial<Seen>, Written>(
      this.#parts,
      "deleteMany",
      entries,
      options,
      {
        write: async (key, { context: given, ...each }, source) => {
          const taken = gate.take("delete", each);
          if (given === undefined && source === undefined) {
            const message =
              "a bucket with siblings deletes what was read: pass { key, context } for each key";
            throw new CoterieError("INVALID", message);
          }
          const { level, strict, regions, signal, timeoutMs, bookmark } = taken;
          const asked = { level, strict, regions, signal, timeoutMs, bookmark };
          const read = () => readKey(this.#parts, kvClient.sender.begin(bucket, key, asked));
          const context = given ?? source?.context ?? (await read()).context;
          return writes.write(beginWrite(this.#parts, key, taken, { context }));
        },
      },
    );
  }
}
