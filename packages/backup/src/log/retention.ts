// Which steps a continuous backup need not keep any more. Any clock may be wrong, so the answer errs towards keeping.

import { CLOCK_DIFFERENCE_MS_MAX } from "@coterie/core";
import type { Chain } from "./log-chain.ts";
import type { LogFile } from "./log-file.ts";

/** The present by one clock. */
export interface Present {
  /** The age of a time counts up to here. */
  readonly earliestMs: number;
  /** A time after this one was written by a wrong clock, or the clock is wrong now. */
  readonly latestMs: number;
}

/** The nodes date the marks, and the follower's machine dates the files. */
export interface Clocks {
  readonly nodes: Present;
  readonly own: Present;
}

type Age = "old" | "young" | "unknown";

/**
 * The last step up to which the whole log is older than `keepMs`, or 0. Its file is old by both clocks, and no earlier
 * file is young by either. So one step with an early date cannot take the steps before it along. One with a date in the
 * future is as old as the steps after it.
 */
export function lastOldStep(
  chains: readonly Chain[],
  { nodes, own }: Clocks,
  keepMs: number,
): number {
  const ageOf = (ms: number | undefined, { earliestMs, latestMs }: Present): Age => {
    if (ms === undefined || ms > latestMs + CLOCK_DIFFERENCE_MS_MAX) return "unknown";
    return ms <= earliestMs - keepMs ? "old" : "young";
  };
  const files = [...new Set(chains.flatMap(([, ...log]) => log))].sort((a, b) => a.first - b.first);
  let last = 0;
  let hasSeenOld = ageOf(chains[0]?.[0].lastMark?.secondMs, nodes) === "old";
  for (const file of files) {
    const ages = [ageOf(file.lastMark?.secondMs, nodes), ageOf(file.writtenMs, own)];
    if ([...ages, ageOf(file.firstMark?.secondMs, nodes)].includes("young")) break;
    hasSeenOld ||= ages.includes("old");
    // If even the beginning of the log is in the future, it is the present that is wrong.
    if (!hasSeenOld) break;
    if (ages.every((age) => age === "old")) last = Math.max(last, file.last);
  }
  return last;
}

/** The present of the nodes, by the marks of the last steps. A jump ahead counts only when all of them show it. */
export function presentOfMarks(chain: readonly LogFile[], steps: number): Present {
  const marks = chain.flatMap(({ firstMark, lastMark }) =>
    firstMark ? [firstMark, lastMark!] : [],
  );
  const since = (marks.at(-1)?.step ?? 0) - steps;
  const recent = marks.slice(
    Math.max(
      0,
      marks.findLastIndex(({ step }) => step <= since),
    ),
  );
  const times = recent.map(({ secondMs }) => secondMs);
  return times.length === 0
    ? presentAt(0)
    : { earliestMs: Math.min(...times), latestMs: Math.max(...times) };
}

export function presentAt(ms: number): Present {
  return { earliestMs: ms, latestMs: ms };
}
