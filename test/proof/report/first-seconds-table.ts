import { median } from "./median.ts";
import { textTable, thousands } from "./text-table.ts";

export interface FirstSecondsTurn {
  /** Seconds until all three nodes serve, which start at the same moment. */
  readonly startS: number;
  /** Puts per second, right after the start and later. */
  readonly cold: number;
  readonly warm: number;
  /** Seconds that one `coterie get` takes. */
  readonly commandS: number;
}

interface Figure {
  readonly name: string;
  readonly of: (turn: FirstSecondsTurn) => number;
  readonly goal?: { readonly bound: "at least" | "at most"; readonly value: number };
}

const FIGURES: readonly Figure[] = [
  { name: "start, s", of: ({ startS }) => startS, goal: { bound: "at most", value: 2 } },
  { name: "cold puts/s", of: ({ cold }) => cold },
  { name: "warm puts/s", of: ({ warm }) => warm },
  {
    name: "cold, as a share of warm",
    of: ({ cold, warm }) => cold / warm,
    goal: { bound: "at least", value: 0.7 },
  },
  {
    name: "`coterie get`, s",
    of: ({ commandS }) => commandS,
    goal: { bound: "at most", value: 0.25 },
  },
];

/** A line for each figure, and a sentence for each goal that the median of the turns misses. */
export function firstSecondsTable(turns: readonly FirstSecondsTurn[]): {
  readonly table: string;
  readonly missed: readonly string[];
} {
  const missed: string[] = [];
  const lines = FIGURES.map(({ name, of, goal }) => {
    const values = turns.map(of);
    const middle = median(values);
    const figures = [middle, Math.min(...values), Math.max(...values)].map(rounded);
    if (goal === undefined) return [name, ...figures];
    const wanted = `${goal.bound} ${goal.value}`;
    const isMet = goal.bound === "at least" ? middle >= goal.value : middle <= goal.value;
    if (!isMet) missed.push(`${name}: ${rounded(middle)}, and the goal is ${wanted}`);
    return [name, ...figures, wanted];
  });
  return { table: textTable(["", "median", "lowest", "highest", "goal"], lines), missed };
}

function rounded(value: number): string {
  return value < 100 ? value.toFixed(2) : thousands(value);
}
