// The opposite of what a window has done to a counter, so that it counts once, however often it is written.
//
// The value of a counter is what its series have counted, less what removals have noted of them (see `Tally`). Both
// only move forward, so a window has moved each over a span of numbers: from the tally 7 with the total 100, say,
// to the tally 9 with the total 130. The opposite of that span is two tallies, one with +100 and one with −130. They
// have the numbers of its ends, and series whose names follow from the series that they undo. So the same opposite is
// the same two tallies. And the counter tells which spans are undone: an undo of a wider window takes only the rest.
import { encodeUtf8 } from "@coterie/core";
import type { Version } from "@coterie/versions";
import { hashOf, type KeyToUndo, type UndoWrite } from "@coterie/versions/internal";
import { type Entry, encodeEntry, entryOf, type Path } from "./entry.ts";
import { type Count, Counter, countOf, countText, type Tally } from "./tally.ts";

/** The entries of one item, flag, register or counter, in the three states of its key. */
export interface Part extends Record<keyof KeyToUndo, Version[]> {
  readonly entry: Entry;
}

/** How a part is undone. `changedAgain`: it stays as it is, because a later write has replaced that of the window. */
export type Opposite =
  | { readonly removed: readonly Version[]; readonly added: readonly UndoWrite[] }
  | "changedAgain"
  | undefined;

type Point = Pick<Tally, "number" | "total">;
type Span = readonly [from: Point, to: Point];

/** How far a series has come. */
interface Series {
  counted: Point;
  noted: Point;
  expiresAtMs: number | undefined;
}

type State = ReadonlyMap<string, Series>;

/** Tallies by the time at which they expire. */
type Tallies = Map<number | undefined, Tally[]>;

const START: Point = { number: 0, total: 0 };
/** With which sign the two sides of a series add to the value. */
const SIGNS = { counted: 1, noted: -1 } as const;

export function undoCounter(part: Part): Opposite {
  const [before, after, now] = [stateOf(part.before), stateOf(part.after), stateOf(part.now)];
  const [wanted, present] = [counterOf(part.before).value, counterOf(part.now)];
  const opposite = oppositeOf(before, after, now);
  const isUnwritten = [...now].every(
    ([name, { counted }]) => counted.number <= (after.get(name)?.counted.number ?? 0),
  );
  const isToVanish = wanted === undefined && present.value !== undefined && isUnwritten;
  const isToAppear = wanted !== undefined && counterOf(part.after).value === undefined;
  const isToCount = (tallies: readonly Tally[]): boolean =>
    tallies.reduce((sum, { total }) => sum + BigInt(total), 0n) !== 0n ||
    (isToAppear && present.value === undefined);
  const due = [...opposite].filter(([, tallies]) => isToCount(tallies));
  if (due.length === 0 && !isToVanish) return undefined;
  // A removal has taken the increments of the window already. Their opposite would count below zero.
  if (isRemovedSince(after, now)) return present.value === wanted ? undefined : "changedAgain";
  const { path } = part.entry;
  if (!isToVanish) {
    const added = due.flatMap(([expiresAtMs, tallies]) =>
      tallies.map((tally) => writeOf(path, { type: "tally", tally }, expiresAtMs)),
    );
    return { removed: [], added };
  }
  // The note takes the opposite too, in case that another run writes it.
  for (const tally of [...opposite.values()].flat()) present.add({ type: "tally", tally });
  const lastMs = Math.max(...[...now.values()].map(({ expiresAtMs }) => expiresAtMs ?? Infinity));
  const note = writeOf(path, present.noted!, Number.isFinite(lastMs) ? lastMs : undefined);
  return { removed: part.now, added: [note] };
}

/** The tallies that undo those spans of the window which no earlier run has undone. */
function oppositeOf(before: State, after: State, now: State): Tallies {
  const opposite: Tallies = new Map();
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const first = before.get(name) ?? { counted: START, noted: START, expiresAtMs: undefined };
    // A series that is gone was removed as a whole.
    const last = after.get(name) ?? { ...first, noted: first.counted };
    const { expiresAtMs } = before.get(name) ?? last;
    for (const side of ["counted", "noted"] as const) {
      const sign = SIGNS[side];
      const seriesOf = (index: number, end: "from" | "to"): string =>
        hashOf(encodeUtf8(`undo ${name} ${side} ${index} ${end}`));
      let spans: readonly Span[] = [[first[side], last[side]]];
      let index = 0;
      for (; now.has(seriesOf(index, "to")); index++) {
        // An undo within the window is undone like any other write.
        if (after.has(seriesOf(index, "to"))) continue;
        const from = now.get(seriesOf(index, "from"))?.counted ?? START;
        const to = now.get(seriesOf(index, "to"))!.counted;
        const start = { number: from.number - 1, total: sign * from.total };
        const end = { number: to.number, total: -sign * to.total };
        spans = spans.flatMap((span) => without(span, [start, end]));
      }
      for (const [from, to] of spans.filter(([a, b]) => a.number < b.number)) {
        const tallies = opposite.get(expiresAtMs) ?? [];
        opposite.set(expiresAtMs, tallies);
        // The number of a tally is at least 1.
        tallies.push(
          { series: seriesOf(index, "from"), number: from.number + 1, total: sign * from.total },
          { series: seriesOf(index++, "to"), number: to.number, total: -sign * to.total },
        );
      }
    }
  }
  return opposite;
}

/** What is left of a span before and after another one. Each of the two may be empty. */
function without([from, to]: Span, [start, end]: Span): Span[] {
  const rest: Span[] = [
    [from, start.number < to.number ? start : to],
    [end.number > from.number ? end : from, to],
  ];
  return rest.filter(([a, b]) => a.number < b.number);
}

function isRemovedSince(after: State, now: State): boolean {
  return (
    [...after.keys()].some((name) => !now.has(name)) ||
    [...now].some(([name, { noted }]) => noted.number > (after.get(name)?.noted.number ?? 0))
  );
}

function stateOf(versions: readonly Version[]): State {
  const state = new Map<string, Series>();
  for (const [count, { expiresAtMs }] of countsOf(versions)) {
    for (const tally of count.type === "tally" ? [count.tally] : count.tallies) {
      const series = state.get(tally.series) ?? { counted: START, noted: START, expiresAtMs };
      state.set(tally.series, series);
      if (tally.number > series.counted.number) series.counted = tally;
      if (count.type === "tally") series.expiresAtMs = expiresAtMs;
      else if (tally.number > series.noted.number) series.noted = tally;
    }
  }
  return state;
}

function counterOf(versions: readonly Version[]): Counter {
  const counter = new Counter();
  for (const [count] of countsOf(versions)) counter.add(count);
  return counter;
}

function countsOf(versions: readonly Version[]): (readonly [Count, Version])[] {
  return versions
    .flatMap((each) => [each, ...(each.twins ?? [])])
    .map((version) => [countOf(entryOf(version).text), version]);
}

function writeOf(path: Path, count: Count, expiresAtMs: number | undefined): UndoWrite {
  const value = encodeEntry({ kind: "counter", path, text: countText(count) });
  return { tombstone: false, encoding: "entry", expiresAtMs, value };
}
