import type { LinearizablePutOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import { checkLinearizableOptions } from "../option-checks.ts";
import type { Key } from "../values/key.ts";
import type { CommitOptions, Committed, Item } from "./commits.ts";
import {
  type AtomicOptions,
  encodeFor,
  type Joinable,
  keyIn,
  type Member,
  memberOf,
} from "./members.ts";

/**
 * Checks, puts and deletes of up to 100 keys of one bucket, which take effect together or not at all. Nothing is sent
 * before `commit`, which also reports what is wrong with the calls before it.
 */
export class Atomic<T> {
  readonly #member: Member<T>;
  readonly #items: Promise<Item>[];

  /** Use `atomic` of a linearizable bucket. */
  constructor(member: Member<T>, items: Promise<Item>[] = []) {
    this.#member = member;
    this.#items = items;
  }

  put(
    key: Key,
    value: T,
    options: AtomicOptions & Pick<LinearizablePutOptions, "ttlMs" | "expiresAtMs"> = {},
  ): this {
    return this.#add(async () => {
      const { group, ifVersion, ...expiry } = this.#member.gate.take("atomic.put", options);
      const own = keyIn(this.#member, key, group);
      const { content } = await encodeFor(this.#member, own, value, expiry);
      return { action: "put", key: own, ifVersion, content };
    });
  }

  delete(key: Key, options: AtomicOptions = {}): this {
    return this.#add(async () => {
      const { group, ifVersion } = this.#member.gate.take("atomic.delete", options);
      return { action: "delete", key: keyIn(this.#member, key, group), ifVersion };
    });
  }

  /** The transaction commits only if the key has this version. 0: only if it is absent. */
  check(key: Key, version: number, options: Pick<AtomicOptions, "group"> = {}): this {
    return this.#add(async () => {
      if (typeof version !== "number")
        throw new CoterieError(
          "INVALID",
          "check takes a key and its version, as in check(key, read.version)",
        );
      const { group } = this.#member.gate.take("atomic.check", options);
      return { action: "check", key: keyIn(this.#member, key, group), ifVersion: version };
    });
  }

  /** The same transaction, for the keys of another object of this bucket: with its type, its schema and its group. */
  in<U>(other: Joinable<U>): Atomic<U> {
    try {
      return new Atomic(memberOf(other, this.#member), this.#items);
    } catch (error) {
      return this.#add(() => Promise.reject(error)) as unknown as Atomic<U>;
    }
  }

  /**
   * Fails with `VERSION_MISMATCH` if a condition does not hold, and the error's `mismatches` name the keys. After
   * `IN_DOUBT`, commit again with the error's `operationId`.
   */
  async commit(options: CommitOptions = {}): Promise<Committed> {
    const { bucket, gate, ready, commits } = this.#member;
    const taken = gate.take("atomic.commit", options);
    const items = await Promise.all(this.#items);
    for (const { ifVersion } of items) checkLinearizableOptions({ ifVersion });
    return commits.track(bucket, items, taken, () =>
      ready(taken, (left) => commits.commit(bucket, items, left)),
    );
  }

  #add(make: () => Promise<Item>): this {
    const item = make();
    item.catch(() => {});
    this.#items.push(item);
    return this;
  }
}
