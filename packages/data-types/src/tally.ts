// How counters merge.
//
// Each increment is counted by the node that took it from its client. That node writes one tally of the counter after
// the other. Together they are a series. Each tally has the total of what the series has counted, and a number that
// grows with every write. So of two tallies of one series, the one with the higher number includes the other. The value
// of a counter is the sum of the totals of all series.
//
// A removal notes the tallies that it takes. Their series may go on at the same time, and the next tally includes what
// was removed. So readers subtract what was noted.
import { CodecError } from "@coterie/core";
import { decodeEntry, placeOf } from "./entry.ts";

/** What one series has counted. */
export interface Tally {
  /** 16 hexadecimal digits, drawn when the series began. */
  readonly series: string;
  readonly number: number;
  readonly total: number;
}

/** The text of a counter's entry: the tally of a series, or what a removal has noted of several. */
export type Count =
  | { readonly type: "tally"; readonly tally: Tally }
  | { readonly type: "noted"; readonly tallies: readonly Tally[] };

const NOTED = "noted ";

export function countText(count: Count): string {
  if (count.type === "tally") return tallyText(count.tally);
  return NOTED + count.tallies.map(tallyText).join(" ");
}

function tallyText({ series, number, total }: Tally): string {
  return `${series}:${number}:${total}`;
}

/** The inverse of `countText`. Throws `CodecError` for anything else. */
export function countOf(text: string): Count {
  if (!text.startsWith(NOTED)) return { type: "tally", tally: tallyOf(text) };
  return { type: "noted", tallies: text.slice(NOTED.length).split(" ").map(tallyOf) };
}

/** Whether a removal has made this entry, to note what it took of a counter. It takes no place from anything else. */
export function isNote(entry: Uint8Array): boolean {
  return placeOf(entry).kind === "counter" && countOf(decodeEntry(entry).text).type === "noted";
}

function tallyOf(text: string): Tally {
  const [, series, ...numbers] = /^([0-9a-f]{16}):([0-9]{1,16}):(-?[0-9]{1,16})$/.exec(text) ?? [];
  const [number, total] = numbers.map(Number);
  if (series === undefined || !Number.isSafeInteger(number) || !Number.isSafeInteger(total)) {
    throw new CodecError("a counter has no valid tally");
  }
  return { series, number: number!, total: total! };
}

/** Collects what all entries of one counter say. */
export class Counter {
  readonly #tallies = new Map<string, Tally>();
  readonly #noted = new Map<string, Tally>();

  add(count: Count): void {
    if (count.type === "tally") keepLatest(this.#tallies, count.tally);
    else for (const tally of count.tallies) keepLatest(this.#noted, tally);
  }

  /** Undefined if nothing was counted since the counter was removed. The sum of the totals may be above 2^53. */
  get value(): bigint | undefined {
    const counting = [...this.#tallies.values()].filter(
      ({ series, number }) => number > (this.#noted.get(series)?.number ?? 0),
    );
    if (counting.length === 0) return undefined;
    return counting.reduce(
      (sum, { series, total }) => sum + BigInt(total) - BigInt(this.#noted.get(series)?.total ?? 0),
      0n,
    );
  }

  /** What a removal notes that takes all of these entries. Undefined if there were none. */
  get noted(): Count | undefined {
    const latest = new Map(this.#noted);
    for (const tally of this.#tallies.values()) keepLatest(latest, tally);
    const tallies = [...latest.values()].sort((a, b) => (a.series < b.series ? -1 : 1));
    return tallies.length === 0 ? undefined : { type: "noted", tallies };
  }
}

function keepLatest(tallies: Map<string, Tally>, tally: Tally): void {
  if ((tallies.get(tally.series)?.number ?? -1) < tally.number) tallies.set(tally.series, tally);
}
