// What a round takes from a row that has live versions. Votes are about that part alone, so the key may be written
// meanwhile ("Folding clocks" in docs/internals/deletes.md).
import { ByteReader, type Clock, type RowKey, toHex } from "@coterie/core";
import { spentNotes } from "@coterie/data-types";
import { IntervalClock } from "@coterie/vector-clock";
import {
  clockWithout,
  decodeCausality,
  decodeCausalityOf,
  decodeVersions,
  encodeVersions,
  foldCountAfter,
  hasReplaced,
  skipCausality,
  type VersionSet,
  withTwinsApart,
} from "@coterie/versions";
import type { CollectableRow } from "../commands/collection-commands.ts";
import type { MintCommand } from "../commands/shard-commands.ts";
import { decodeContext, encodeContext } from "../rows/request-context.ts";

export interface RowFold {
  /** Dots of replaced versions, which leave the clock. */
  readonly forgotten: IntervalClock;
  /** Dots of spent notes. Their versions leave the row, and the dots stay in its clock. */
  readonly notes: IntervalClock;
  /** The dots that count the folds of the row, with this one. Empty if it forgets no dot. */
  readonly count: IntervalClock;
}

export function foldOf(causality: Uint8Array, folded: Uint8Array): RowFold {
  const [before, after] = [decodeCausality(causality), decodeCausality(folded)];
  const forgotten = clockWithout(before.context, after.context);
  return {
    forgotten,
    count: forgotten.isEmpty ? forgotten : foldCountAfter(before.context),
    notes: clockWithout(IntervalClock.of(before.dots), IntervalClock.of(after.dots)),
  };
}

export function dropsNotes({ causality, folded }: CollectableRow): boolean {
  const dotsIn = (bytes: Uint8Array): number => skipCausality(new ByteReader(bytes));
  return folded !== undefined && dotsIn(folded) < dotsIn(causality);
}

/** The set after the fold. Undefined if it still needs something that the fold takes, or has not seen it. */
export function afterFold(
  set: VersionSet,
  { forgotten, notes, count }: RowFold,
): VersionSet | undefined {
  const spent = new Set(notes.isEmpty ? [] : spentNotes(set));
  const siblings = set.siblings.filter((each) => !(spent.has(each) && notes.contains(each.dot)));
  const { context } = set;
  const dots = withTwinsApart({ context, siblings }).siblings.map(({ dot }) => dot);
  if (dots.length === 0 || !hasReplaced({ context, dots }, forgotten.join(notes))) return undefined;
  return { context: clockWithout(context, forgotten).join(count), siblings };
}

const KEPT_MS = 3_600_000;
/** Of all rows together. That is about 10 MB. */
const ACTORS_MAX = 50_000;

/**
 * The dots that rows have lost in the last hour. Copies and contexts that were read before a fold still have them, and
 * each write of a busy key would bring them back. So writes leave them out, and clients get contexts without them.
 * Bookmarks have such dots too, and reads do not wait for them. Safety does not depend on this memory: a clock that has
 * grown again is folded again, and such a read asks all primaries.
 */
export class RecentFolds {
  readonly #clock: Pick<Clock, "nowMs">;
  /** The oldest first. */
  readonly #folds = new Map<string, { readonly dots: IntervalClock; readonly atMs: number }>();
  readonly #actorsMax: number;
  #actors = 0;
  /** Writes look at this first. */
  isEmpty = true;

  constructor(clock: Pick<Clock, "nowMs">, actorsMax = ACTORS_MAX) {
    this.#clock = clock;
    this.#actorsMax = actorsMax;
  }

  add(rowKey: RowKey, dots: IntervalClock): void {
    const name = toHex(rowKey);
    this.#forget(name);
    this.#folds.set(name, { dots, atMs: this.#clock.nowMs() });
    this.#actors += dots.entries.length;
    this.isEmpty = false;
    // Not for each row, because a map is slow to find its first entry after deletions.
    if (this.#actors > 1.1 * this.#actorsMax) this.#forgetOld();
  }

  of(rowKey: RowKey): IntervalClock | undefined {
    this.#forgetOld();
    return this.#folds.get(toHex(rowKey))?.dots;
  }

  /** The encoded versions of a row without its folded dots. Undefined if it has none of them. */
  shortened(rowKey: RowKey, versions: Uint8Array): Uint8Array | undefined {
    const dots = this.of(rowKey);
    if (dots === undefined) return undefined;
    const { context, dots: present } = decodeCausalityOf(versions);
    if (present.some((dot) => dots.contains(dot))) {
      // A restored backup has brought one of these versions back. Whatever replaces it needs its dot.
      this.#forget(toHex(rowKey));
      return undefined;
    }
    const short = clockWithout(context, dots);
    if (short.equals(context)) return undefined;
    return encodeVersions({ context: short, siblings: decodeVersions(versions).siblings });
  }

  /** The write with contexts that lack the folded dots of its row. Call `shortened` for the stored row first. */
  withShortContexts(command: MintCommand): MintCommand {
    const dots = this.of(command.rowKey);
    if (dots === undefined) return command;
    const short = <Write extends { readonly encodedContext: Uint8Array }>(write: Write): Write => {
      const seen = decodeContext(write.encodedContext);
      return seen ? { ...write, encodedContext: encodeContext(clockWithout(seen, dots)) } : write;
    };
    const { furtherUpdates } = command;
    return {
      ...short(command),
      ...(furtherUpdates && { furtherUpdates: furtherUpdates.map(short) }),
    };
  }

  #forgetOld(): void {
    const nowMs = this.#clock.nowMs();
    for (const [name, { atMs }] of this.#folds) {
      if (this.#actors <= this.#actorsMax && Math.abs(nowMs - atMs) < KEPT_MS) break;
      this.#forget(name);
    }
  }

  #forget(name: string): void {
    this.#actors -= this.#folds.get(name)?.dots.entries.length ?? 0;
    this.#folds.delete(name);
    this.isEmpty = this.#folds.size === 0;
  }
}
