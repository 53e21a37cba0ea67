import type { BenchResult } from "@coterie/bench";
import { median } from "./median.ts";
import { textTable, thousands } from "./text-table.ts";

export type Turn = Pick<BenchResult, "throughput" | "errors" | "cpuUsPerOperation" | "memory">;

/** The turns of one kind of load. Those that followed each other have the same index. */
export interface BothBuilds {
  readonly present: readonly Turn[];
  readonly released: readonly Turn[];
}

interface Figure {
  readonly name: string;
  readonly of: (turn: Turn) => number;
  /** Undefined if the figure only explains the others. */
  readonly better?: "higher" | "lower";
}

const FIGURES: readonly Figure[] = [
  { name: "requests/s", of: ({ throughput }) => throughput, better: "higher" },
  { name: "CPU µs", of: ({ cpuUsPerOperation }) => cpuUsPerOperation.allNodes ?? Number.NaN },
  {
    name: "MiB a node",
    of: ({ memory }) => Math.max(...Object.values(memory.nodes)) / 2 ** 20,
    better: "lower",
  },
];

/**
 * A line for each load and figure, and a sentence for each failure and each figure that has become worse. It is worse
 * if the median of this build is worse than every turn of the release.
 */
export function releaseTable(rows: ReadonlyMap<string, BothBuilds>): {
  readonly table: string;
  readonly worse: readonly string[];
} {
  const worse: string[] = [];
  const lines: string[][] = [];
  for (const [title, { present, released }] of rows) {
    for (const { name, of, better } of FIGURES) {
      const now = present.map(of);
      const before = released.map(of);
      const ratio = median(now.map((value, turn) => value / before[turn]!));
      lines.push([title, name, withSpread(now), withSpread(before), ratio.toFixed(2)]);
      const middle = median(now);
      const isWorse = (value: number): boolean =>
        better === "higher" ? middle < value : middle > value;
      if (better !== undefined && before.every(isWorse)) {
        worse.push(`${title}: ${thousands(middle)} ${name}, the release ${withSpread(before)}`);
      }
    }
    const failed = [...present, ...released].reduce((sum, { errors }) => sum + errors, 0);
    if (failed > 0) worse.push(`${title}: ${failed} requests failed`);
  }
  return { table: textTable(["", "", "this build", "release", "ratio"], lines), worse };
}

function withSpread(values: readonly number[]): string {
  const [lowest, highest] = [Math.min(...values), Math.max(...values)].map(thousands);
  return `${thousands(median(values))} (${lowest} to ${highest})`;
}
