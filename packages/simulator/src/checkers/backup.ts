// What a mark of a backup promises: its state has every write that was acknowledged before its first time, and none
// that began after its second.
import type { History } from "../history/history.ts";
import { accountedFor, acknowledged } from "./causality.ts";
import type { Violation } from "./violation.ts";

/** The values of each key of one bucket. The name of a key in a group begins with the group and a slash. */
export type Contents = ReadonlyMap<string, readonly string[]>;

/** The two times of a mark, on the monotonic clock of the world. */
export interface MarkTimes {
  readonly firstMs: number;
  readonly secondMs: number;
}

/** When a call began, and when it was acknowledged. `Infinity`: never. */
export interface Span {
  startMs: number;
  doneMs: number;
}

/** A key that is written once, and perhaps removed once. */
export interface Item {
  readonly bucket: string;
  readonly key: string;
  readonly put: Span;
  /** A delete, an expiry or the drop of its bucket. */
  readonly removal: Span;
}

export function checkItems(
  items: readonly Item[],
  contents: Contents,
  times: MarkTimes,
): Violation[] {
  const { firstMs, secondMs } = times;
  return items.flatMap(({ bucket, key, put, removal }) => {
    const blame = (what: string, ms: number): Violation[] => [
      violationOf(key, times, `${what} at ${ms.toFixed(1)} ms, in ${bucket}`),
    ];
    if (!contents.has(key)) {
      const isOwed = put.doneMs < firstMs && removal.startMs > secondMs;
      return isOwed ? blame("lacks the key, whose put was acknowledged", put.doneMs) : [];
    }
    if (put.startMs > secondMs) return blame("has the key, whose put began", put.startMs);
    const isGone = removal.doneMs < firstMs;
    return isGone ? blame("has the key, whose removal was acknowledged", removal.doneMs) : [];
  });
}

/** For the bucket of the usual clients. As in `checkStaleReads`, an operation that was minted twice may come back. */
export function checkSavedHistory(
  history: History,
  timesMinted: ReadonlyMap<string, number>,
  contents: Contents,
  times: MarkTimes,
): Violation[] {
  const violations: Violation[] = [];
  for (const key of history.keys) {
    const blame = (what: string): unknown => violations.push(violationOf(key, times, what));
    const values = contents.get(key) ?? [];
    for (const value of values) {
      const { startMs, outcome } = history.write(value)!;
      if (startMs > times.secondMs) blame(`has ${value}, which began at ${startMs.toFixed(1)} ms`);
      if (outcome === "failed" || outcome === "invalid") blame(`has ${value}, which has failed`);
    }
    const accounted = accountedFor(history, key, new Set(values), times.secondMs);
    for (const { kind, operationId, endMs, covers } of acknowledged(history, key)) {
      if (endMs >= times.firstMs) continue;
      const write = `${kind} ${operationId}, acknowledged at ${endMs.toFixed(1)} ms`;
      const back = values.find((old) => covers.has(old) && (timesMinted.get(old) ?? 0) < 2);
      if (back !== undefined) blame(`has ${back}, which ${write}, had replaced`);
      if (kind === "put" && !accounted.has(operationId))
        blame(`has [${values.join(" ")}], without ${write}, or anything that covers it`);
    }
  }
  return violations;
}

/** Each transaction moves an amount between two accounts, and writes or deletes the receipt for it. */
export interface Receipt {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** Each account has exactly what the receipts say. So no transaction is there in part. */
export function checkReceiptsAddUp(contents: Contents, times: MarkTimes): Violation[] {
  const surplus = new Map<string, number>();
  const add = (key: string, by: number): unknown => surplus.set(key, (surplus.get(key) ?? 0) + by);
  for (const [key, [text]] of contents) {
    const value: Receipt | number = JSON.parse(text!);
    if (typeof value === "number") add(key, value);
    else {
      add(value.from, value.amount);
      add(value.to, -value.amount);
    }
  }
  return [...surplus]
    .filter(([, amount]) => amount !== 0)
    .map(([key, by]) => violationOf(key, times, `has ${by} more in it than its receipts say`));
}

export function violationOf(key: string, times: MarkTimes, what: string): Violation {
  const mark = `the mark from ${times.firstMs.toFixed(1)} to ${times.secondMs.toFixed(1)} ms`;
  return { checker: "marks", key, detail: `${mark} ${what}` };
}
