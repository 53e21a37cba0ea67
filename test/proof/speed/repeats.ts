// The rule by which the manual publishes only what two runs agree on.
import { figure } from "./table.ts";

/** One figure of both runs. */
export interface Pair {
  readonly values: readonly number[];
  /** A difference up to this size leaves no row out. It is for figures near 0, whose ratio says nothing. */
  readonly slack?: number;
  /** If the runs disagree, only this cell stays empty. It is for a figure without which the row says enough. */
  readonly isOptional?: boolean;
}

/** The ratios of the higher figure to the lower one. */
const RATIO = { range: 1.15, leftOut: 1.5 };

/**
 * The cells of a row, or the reason to leave it out. `objections` are what speaks against a run, such as failed
 * requests. A cell without a pair stays empty.
 */
export function publish(
  pairs: readonly (Pair | undefined)[],
  objections: readonly string[],
): { cells: string[] } | { why: string } {
  if (objections[0] !== undefined) return { why: objections[0] };
  const cells: string[] = [];
  for (const pair of pairs) {
    if (pair === undefined) {
      cells.push("");
      continue;
    }
    const [low, high] = [Math.min(...pair.values), Math.max(...pair.values)];
    if (!Number.isFinite(low + high)) return { why: "a run has no result" };
    const disagree = high >= RATIO.leftOut * low && high - low > (pair.slack ?? 0);
    if (disagree && !pair.isOptional)
      return { why: `the runs gave ${pair.values.map(figure).join(" and ")}` };
    const ends = high > RATIO.range * low ? [low, high] : [(low + high) / 2];
    cells.push(disagree ? "" : [...new Set(ends.map(figure))].join(" to "));
  }
  return { cells };
}
