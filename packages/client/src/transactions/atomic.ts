import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import { checkLinearizableOptions } from "../options/option-checks.ts";
import { waitInTime } from "../time/call-time.ts";
import type { Key } from "../values/key.ts";
import { SCHEMA_TOO_SLOW } from "../values/value-codec.ts";
import {
  type CommitOptions,
  type Committed,
  type Item,
  isWritten,
  withFirstKeyFirst,
} from "./commits.ts";
import {
  type AtomicOptions,
  type Encoded,
  encodeFor,
  type Joinable,
  keyIn,
  type Member,
  memberOf,
  replacedAt,
} from "./members.ts";

/** One call before `commit`, or what it has thrown. */
type Step = (Item & { readonly encoded?: Promise<Encoded> }) | { readonly error: unknown };

/**
 * Checks, puts and deletes of up to 100 keys of one bucket, which take effect together or not at all. Nothing is
 * written before `commit`, which also reports what is wrong with the calls before it.
 */
export class Atomic<T> {
  readonly #member: Member<T>;
  readonly #steps: Step[];

  /** Use `atomic` of a linearizable bucket. */
  constructor(member: Member<T>, steps: Step[] = []) {
    this.#member = member;
    this.#steps = steps;
  }

  put(
    key: Key,
    value: T,
    options: AtomicOptions & Pick<LinearizablePutOptions, "ttlMs" | "expiresAtMs"> = {},
  ): this {
    return this.#add(() => {
      const { group, ifVersion, ...expiry } = this.#member.gate.take("atomic.put", options);
      const own = keyIn(this.#member, key, group);
      const encoded = encodeFor(
        this.#member,
        own,
        value,
        expiry,
        replacedAt(this.#member, own, ifVersion),
      );
      return { action: "put", key: own, ifVersion, encoded };
    });
  }

  delete(key: Key, options: AtomicOptions = {}): this {
    return this.#add(() => {
      const { group, ifVersion } = this.#member.gate.take("atomic.delete", options);
      return { action: "delete", key: keyIn(this.#member, key, group), ifVersion };
    });
  }

  /** The transaction commits only if the key has this version. 0: only if it is absent. */
  check(key: Key, version: number, options: Pick<AtomicOptions, "group"> = {}): this {
    return this.#add(() => {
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
      return new Atomic(memberOf(other, this.#member), this.#steps);
    } catch (error) {
      return this.#add(() => ({ error })) as unknown as Atomic<U>;
    }
  }

  /**
   * Fails with `VERSION_MISMATCH` if a condition does not hold, and the error's `mismatches` name the keys. After
   * `IN_DOUBT`, commit again with the error's `operationId`.
   */
  async commit(options: CommitOptions = {}): Promise<Committed> {
    const { bucket, gate, ready, commits, operations, linearizableKvClient: keys } = this.#member;
    const taken = gate.take("atomic.commit", options);
    checkLinearizableOptions(taken);
    const steps = this.#steps.map((step) => {
      if ("error" in step) throw step.error;
      checkLinearizableOptions({ ifVersion: step.ifVersion });
      return step;
    });
    const left = keys.sender.timeLeft(taken);
    const commit = async (operation: Operation): Promise<Committed> => {
      const encoding = Promise.all(steps.map(({ encoded }) => encoded));
      const values = await waitInTime(encoding, left(), keys.sender, SCHEMA_TOO_SLOW);
      const items = steps.map((step, i) => ({ content: values[i]?.content, ...step }));
      return ready(left(), (each) => commits.commit(operation, bucket, items, each));
    };
    // The operation belongs to the first key. A repeat in another order has another one, and must still be recognised.
    const subjects = withFirstKeyFirst(steps)
      .filter(isWritten)
      .map(({ key }) => ({ bucket, key }));
    const known = subjects.find((subject) => operations.isRepeat(subject, taken));
    return operations.run(known ?? subjects[0] ?? { bucket }, taken, commit);
  }

  #add(make: () => Step): this {
    try {
      this.#steps.push(make());
    } catch (error) {
      this.#steps.push({ error });
    }
    return this;
  }
}
