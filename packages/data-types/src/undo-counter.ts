// The opposite of what a window has done to a counter, so that it counts once, however often it is written.
//
// Each increment of a client is in effect or not. It is in effect from when its series counts it until a removal notes
// it (see `Tally`), or until an undo takes it back. An undo finds the increments for which this differs between the two
// ends of its window, and puts them back as they were at the beginning. So no order of undos takes an increment back
// twice, and an undo that was undone can be made again.
//
// Increments are known as spans of their series: from the tally 7 with the total 100, say, to the tally 9 with the
// total 130. A *correction* takes a span back, or lets it count again. It is two tallies, here one with +100 and one
// with −130. They have the numbers of the span's ends, and series whose names follow from the series that they correct.
// So two runs at the same time write the same tallies, and a later run finds them.
//
// A name leads only from a series to its corrections. So a row that has a correction must also name its series, and the
// corrections before it. Rounds keep the notes of such a row (`spentNotes`), but a round may drop a note between the
// read and the write of an undo. Therefore an undo relies on no note that it has read: it writes them all again.
import { encodeUtf8 } from "@coterie/core";
import type { Version } from "@coterie/versions";
import { hashOf, isOfUndo, type KeyToUndo, type UndoWrite } from "@coterie/versions";
import { type Entry, encodeEntry, entryOf, type Path } from "./entry.ts";
import { type Count, Counter, countOf, countText, isNote, type Tally } from "./tally.ts";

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

/** The increments of a series after `from`, up to `to`. With the sign 1 they are added, and with −1 taken away. */
interface Span {
  readonly from: Point;
  readonly to: Point;
  readonly sign: number;
}

/** How far a series has come. */
interface Series {
  counted: Point;
  noted: Point;
  expiresAtMs: number | undefined;
}

type State = ReadonlyMap<string, Series>;

const START: Point = { number: 0, total: 0 };
const SIGNS = [1, -1] as const;

/** `written`: the entries of the key that were written after the window. */
export function undoCounter(part: Part, written: ReadonlySet<Version>): Opposite {
  const [before, after, read] = [stateOf(part.before), stateOf(part.after), stateOf(part.now)];
  // The read may have missed the last tallies of the window.
  const now = new Map(stateOf([...part.after, ...part.now]));
  // After a round has dropped the note of a correction, a later undo may have used its name again.
  const counting = stateOf(part.now.filter((each) => !isOfUndo(each) && !isNote(each.value)));
  for (const name of stateOf(part.now.filter((each) => written.has(each) && isOfUndo(each))).keys())
    if (!counting.has(name)) now.set(name, read.get(name)!);
  const { path } = part.entry;
  // A series that is gone was removed as a whole, and a round has dropped its note.
  const gone = [...new Map([...before, ...after])].filter(([name]) => !read.has(name));
  const added = [
    ...copiesOfNotes(path, part.now),
    ...gone.map(([series, { counted, expiresAtMs }]) =>
      writeOf(path, { type: "noted", tallies: [{ ...counted, series }] }, expiresAtMs),
    ),
  ];
  const present = counterOf([...part.after, ...part.now]);
  let [isDue, isAnyMissing, isAnyLeft] = [false, false, false];
  const known = new Map([...now, ...after, ...before]);
  for (const name of seriesOfClients(known)) {
    const due: Span[] = [];
    for (const { from, to, times } of piecesOf(name, [before, after, now])) {
      const [first, last, latest] = times as [number, number, number];
      const sign = first === last ? 0 : Math.sign(first - latest);
      isAnyMissing ||= first !== last && latest <= 0;
      isAnyLeft ||= latest + sign !== 0;
      if (sign === 0) continue;
      const isJoined = due.at(-1)?.sign === sign && due.at(-1)!.to === from;
      due.push({ from: isJoined ? due.pop()!.from : from, to, sign });
    }
    for (const tally of talliesFor(name, due, known)) {
      isDue = true;
      present.add({ type: "tally", tally });
      added.push(writeOf(path, { type: "tally", tally }, known.get(name)!.expiresAtMs));
    }
  }
  // What a client has removed since must not come back.
  // The note of a series that had been removed by the end of the window may have been dropped. That changes nothing.
  const isCollected = [...after].some(
    ([name, { counted, noted }]) => counted.number > noted.number && !read.has(name),
  );
  if (isCollected || (isAnyMissing && isNotedSince(after, part.now))) {
    const isAsBefore = counterOf(part.now).value === counterOf(part.before).value;
    return isAsBefore || !(isDue || isAnyMissing) ? undefined : "changedAgain";
  }
  if (!isDue) return undefined;
  if (isAnyLeft) return { removed: part.now.filter(isNoteOfUndo), added };
  // Without an increment, the counter is absent. The note takes the corrections too, which another run may write.
  const lastMs = Math.max(...[...now.values()].map(({ expiresAtMs }) => expiresAtMs ?? Infinity));
  const note = writeOf(path, present.noted!, Number.isFinite(lastMs) ? lastMs : undefined);
  return { removed: part.now.filter((each) => !isNoteOfClient(each)), added: [note] };
}

/** Copies of the notes among these versions, each of them once. */
function copiesOfNotes(path: Path, versions: readonly Version[]): UndoWrite[] {
  const copies = new Map<string, UndoWrite>();
  for (const [count, { expiresAtMs }] of countsOf(versions)) {
    if (count.type === "noted")
      copies.set(`${countText(count)} ${expiresAtMs}`, writeOf(path, count, expiresAtMs));
  }
  return [...copies.values()];
}

/** The names of the two tallies of a correction. Those with one sign are numbered from 0. */
function namesOf(series: string, sign: number, index: number): [from: string, to: string] {
  const nameOf = (end: string): string =>
    hashOf(encodeUtf8(`undo ${series} ${sign} ${index} ${end}`));
  return [nameOf("from"), nameOf("to")];
}

/** The names of the corrections that a series has with this sign. */
function correctionsOf(series: string, sign: number, state: State): [from: string, to: string][] {
  const all: [string, string][] = [];
  for (;;) {
    const names = namesOf(series, sign, all.length);
    if (!names.every((name) => state.has(name))) return all;
    all.push(names);
  }
}

function seriesOfClients(state: State): string[] {
  const names = [...state.keys()];
  const ofUndos = new Set(
    names.flatMap((name) => SIGNS.flatMap((sign) => correctionsOf(name, sign, state).flat())),
  );
  return names.filter((name) => !ofUndos.has(name));
}

/** The tallies of new corrections. The number of a tally is at least 1. */
function talliesFor(series: string, spans: readonly Span[], state: State): Tally[] {
  return SIGNS.flatMap((sign) => {
    const used = correctionsOf(series, sign, state).length;
    return spans
      .filter((span) => span.sign === sign)
      .flatMap(({ from, to }, at) => {
        const [first, second] = namesOf(series, sign, used + at);
        return [
          { series: first, number: from.number + 1, total: -sign * from.total },
          { series: second, number: to.number, total: sign * to.total },
        ];
      });
  });
}

/**
 * What a series adds to the value: what it has counted, and its corrections, as far as no removal has noted them. A
 * correction is a series too. It has corrections of its own if an undo has met it without its series, as release 0.9.0
 * could leave it.
 */
function spansOf(series: string, state: State): Span[] {
  const own = state.get(series);
  const spans: Span[] = own ? [{ from: own.noted, to: own.counted, sign: 1 }] : [];
  for (const sign of SIGNS) {
    for (const names of correctionsOf(series, sign, state)) {
      const [first, second] = names.map((name) => state.get(name)) as [Series, Series];
      const times = timesAt(second.counted, spansOf(names[1], state));
      if (times === 0) continue;
      const from = { number: first.counted.number - 1, total: -sign * first.counted.total };
      const to = { number: second.counted.number, total: sign * second.counted.total };
      spans.push({ from, to, sign: sign * times });
    }
  }
  return spans;
}

/** Cuts a series at the ends of all spans. `times`: how often each state counts the increments of a piece. */
function piecesOf(series: string, states: readonly State[]) {
  const spans = states.map((state) => spansOf(series, state));
  const ends = new Map(
    spans.flat().flatMap(({ from, to }) => [from, to].map((end) => [end.number, end])),
  );
  const points = [...ends.values()].sort((a, b) => a.number - b.number);
  return points
    .slice(1)
    .map((to, at) => ({ from: points[at]!, to, times: spans.map((each) => timesAt(to, each)) }));
}

/** How often these spans count the increment that has led to a point. */
function timesAt({ number }: Point, spans: readonly Span[]): number {
  return spans
    .filter(({ from, to }) => from.number < number && number <= to.number)
    .reduce((sum, { sign }) => sum + sign, 0);
}

/** Whether a client has removed more than it had at the end of the window. */
function isNotedSince(after: State, now: readonly Version[]): boolean {
  return [...stateOf(now.filter(isNoteOfClient))].some(
    ([name, { noted }]) => noted.number > (after.get(name)?.noted.number ?? 0),
  );
}

function isNoteOfClient(version: Version): boolean {
  return !isOfUndo(version) && isNote(version.value);
}

function isNoteOfUndo(version: Version): boolean {
  return isOfUndo(version) && isNote(version.value);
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
