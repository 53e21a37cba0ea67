import {
  checkOptions,
  losslessJson,
  OPTION,
  type OptionRules,
  withSortedFields,
} from "@coterie/core";
import { compareDots, type Dot } from "./dot.ts";
import { type DotInterval, IntervalClock } from "./interval-clock.ts";
import { nextOwnDot } from "./own-dots.ts";
import { EMPTY_SET, mergeSiblings, putSibling, type SiblingSet } from "./sibling-set.ts";
import type { CausalOrder } from "./version-vector.ts";

/** What `JSON.stringify` writes for a `Versioned`. */
export interface VersionedJSON<T> {
  /** For each actor, the first and last counters of the writes that were seen: `[1, 3, 5, 5]` is 1 to 3, and 5. */
  readonly clock: Readonly<Record<string, readonly number[]>>;
  readonly siblings: readonly (Dot & { readonly value: T })[];
}

/** The options of `Versioned.write`. */
export interface WriteOptions<T> {
  /**
   * A lasting name of the writer, such as that of a device. The clock then has one entry for it, and not one for each
   * start of its process. The writer must always write on top of its own last write, so it needs a new name when its
   * data is lost or restored from a backup.
   */
  readonly actor?: string | undefined;
  /** The earlier copy that the writer has read. Only its values are replaced. By default, all values are. */
  readonly seen?: Versioned<T> | VersionedJSON<T> | undefined;
}

const WRITE_RULES: OptionRules<WriteOptions<unknown>> = {
  actor: { ...OPTION.text, otherNames: ["id", "node", "writer", "device", "replica"] },
  seen: { ...OPTION.object, otherNames: ["context", "basis", "clock"] },
};

/** A value is kept as its JSON text, so that nobody can change it after it was written. */
interface Sibling {
  readonly dot: Dot;
  readonly json: string;
}

/**
 * A JSON value that several writers change without asking each other. A write replaces the values that it has seen.
 * Writes that have not seen each other stay side by side, as *siblings*. Immutable: each method returns a new object.
 */
export class Versioned<T = unknown> {
  #set: SiblingSet<Sibling> = EMPTY_SET;

  /** A value that was never written. */
  constructor(...none: never[]) {
    if (none.length > 0)
      throw new TypeError(
        "new Versioned() takes no argument: use new Versioned().write(value), or Versioned.fromJSON(json)",
      );
  }

  /** None before the first write and after a delete, and several after concurrent writes. Each call makes copies. */
  get values(): T[] {
    return this.#set.siblings.map(({ json }) => JSON.parse(json));
  }

  /** Returns a copy in which `value` replaces the present values. Throws a `TypeError` if JSON would change it. */
  write(value: T, options: WriteOptions<T> = {}): Versioned<T> {
    checkOptionsOf("write", options, WRITE_RULES);
    const json = losslessJson("a versioned value", value);
    const { actor } = options;
    const seen = Versioned.fromJSON(options.seen ?? this).#set.context;
    const known = this.#set.context.join(seen);
    const dot =
      actor === undefined ? nextOwnDot(known) : { actor, counter: known.lastOf(actor) + 1 };
    return Versioned.#of(putSibling(this.#set, { dot, json }, { seen }).set);
  }

  /**
   * Returns a copy without values, or without those of `seen`. Store it like any other: its clock keeps the deleted
   * values from coming back.
   */
  delete(options: Pick<WriteOptions<T>, "seen"> = {}): Versioned<T> {
    checkOptionsOf("delete", options, { seen: WRITE_RULES.seen });
    const { context } = Versioned.fromJSON(options.seen ?? this).#set;
    return Versioned.#of(mergeSiblings(this.#set, { context, siblings: [] }));
  }

  /**
   * Returns what both copies know together, or this object if `other` adds nothing. Copies can be merged in any order
   * and any number of times. Throws if it finds that a named actor has written two values on top of the same copy.
   */
  merge(other: Versioned<T> | VersionedJSON<T>): Versioned<T> {
    const theirs = Versioned.fromJSON(other).#set;
    checkSameWrites(this.#set, theirs);
    const merged = mergeSiblings(this.#set, theirs);
    return merged === this.#set ? this : Versioned.#of(merged);
  }

  /** `before` means that `other` has every write and delete of this copy, and more. */
  compare(other: Versioned<T> | VersionedJSON<T>): CausalOrder {
    const theirs = Versioned.fromJSON(other);
    const hasNothingNew = theirs.merge(this) === theirs;
    if (this.merge(theirs) === this) return hasNothingNew ? "equal" : "after";
    return hasNothingNew ? "before" : "concurrent";
  }

  /** What `JSON.stringify` writes. Equal copies have equal texts. */
  toJSON(): VersionedJSON<T> {
    const { context, siblings } = this.#set;
    return {
      clock: Object.fromEntries(context.entries.map(({ actor, bounds }) => [actor, [...bounds]])),
      siblings: siblings.map(({ dot, json }) => ({ ...dot, value: JSON.parse(json) })),
    };
  }

  /**
   * Reads the result of `toJSON`, or its JSON text. `undefined` and `null`, which stores return for a missing key, give
   * a value that was never written. Throws a `SyntaxError` for text that is not JSON, and a `TypeError` for other JSON.
   */
  static fromJSON<T = unknown>(
    json: Versioned<T> | VersionedJSON<T> | string | null | undefined,
  ): Versioned<T> {
    if (json instanceof Versioned) return json;
    const parsed = typeof json === "string" ? JSON.parse(json) : json;
    if (parsed === undefined || parsed === null) return new Versioned();
    // An object of another copy of this package is no instance of this class.
    const isOfOtherCopy = typeof parsed.merge === "function" && typeof parsed.toJSON === "function";
    return Versioned.#of(setIn(isOfOtherCopy ? parsed.toJSON() : parsed));
  }

  static #of<T>(set: SiblingSet<Sibling>): Versioned<T> {
    const versioned = new Versioned<T>();
    versioned.#set = set;
    return versioned;
  }

  /** Lets Node's `console.log` show the values. */
  [Symbol.for("nodejs.util.inspect.custom")](): VersionedJSON<T> {
    return this.toJSON();
  }
}

/** A copy in place of `{ seen: copy }` would look like no options, and the call would replace unseen values. */
function checkOptionsOf<Options extends object>(
  method: string,
  options: Options,
  rules: OptionRules<NoInfer<Options>>,
): void {
  if (isRecord(options) && ("merge" in options || "siblings" in options))
    throw new TypeError(`Versioned.${method}: pass the earlier copy as { seen: copy }`);
  checkOptions(`Versioned.${method}`, options, rules);
}

/** A merge takes two siblings with the same dot for the same write, and would silently drop one of them. */
function checkSameWrites(a: SiblingSet<Sibling>, b: SiblingSet<Sibling>): void {
  const nameOf = ({ actor, counter }: Dot): string => `${counter} ${actor}`;
  const texts = new Map(a.siblings.map(({ dot, json }) => [nameOf(dot), json]));
  for (const { dot, json } of b.siblings) {
    const other = texts.get(nameOf(dot)) ?? json;
    // Some databases reorder the fields of the JSON that they store.
    if (other === json || withSortedFields(other) === withSortedFields(json)) continue;
    throw new Error(
      `the actor "${dot.actor}" has two different writes with the number ${dot.counter}. Give each writer a name of its own, and a new one after a restore, or leave the option actor out`,
    );
  }
}

function setIn(json: unknown): SiblingSet<Sibling> {
  if (ArrayBuffer.isView(json)) refuse('it is bytes. Read a file with the encoding "utf8"');
  const { clock, siblings: listed } = isRecord(json) ? json : refuse("it is no object");
  if (!isRecord(clock) || !Array.isArray(listed)) refuse('it lacks "clock" or "siblings"');
  const context = IntervalClock.ofIntervals(Object.entries(clock).flatMap(intervalsIn));
  const siblings = listed.map((sibling: unknown): Sibling => {
    const { actor, counter, value } = isRecord(sibling)
      ? sibling
      : refuse("a sibling is no object");
    if (typeof actor !== "string" || !isCounter(counter) || value === undefined)
      refuse('a sibling lacks "actor", "counter" or "value"');
    if (!context.contains({ actor, counter })) refuse(`its clock lacks a sibling of "${actor}"`);
    return { dot: { actor, counter }, json: losslessJson("a versioned value", value) };
  });
  siblings.sort((a, b) => compareDots(a.dot, b.dot));
  if (siblings.some(({ dot }, i) => i > 0 && compareDots(dot, siblings[i - 1]!.dot) === 0))
    refuse("it has a sibling twice");
  return { context, siblings };
}

function intervalsIn([actor, bounds]: [string, unknown]): DotInterval[] {
  const why = `the counters of "${actor}" are no ascending pairs of whole numbers`;
  if (!Array.isArray(bounds) || bounds.length === 0) refuse(why);
  const intervals: DotInterval[] = [];
  for (let i = 0; i < bounds.length; i += 2) {
    const [from, to]: unknown[] = bounds.slice(i, i + 2);
    const least = (intervals.at(-1)?.to ?? -1) + 2;
    if (!isCounter(from) || !isCounter(to) || from < least || to < from) refuse(why);
    intervals.push({ actor, from, to });
  }
  return intervals;
}

function isCounter(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 1;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.prototype.toString.call(value) === "[object Object]";
}

function refuse(why: string): never {
  throw new TypeError(`this is not the JSON of a Versioned: ${why}`);
}
