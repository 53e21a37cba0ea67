import type { PlanFile, PlanLine } from "./plan-file.ts";
export type Sample = Pick<PlanLine, "key" | "group" | "before" | "after" | "now" | "result">;

const SAMPLES_MAX = 5;

/** Counts keys, and keeps the first few. */
export class Samples {
  count = 0;
  readonly samples: Sample[] = [];

  add({ key, group, before, after, now, result }: Sample): void {
    if (++this.count <= SAMPLES_MAX) this.samples.push({ key, group, before, after, now, result });
  }
}

const FATES = ["restore", "delete", "reverse", "overwrite", "partly", "skip"] as const;

/** The keys of a plan, by what becomes of them. In the last three, a key was changed again after the window. */
export type PlanSummary = Record<(typeof FATES)[number], Samples>;

/** Reads the whole plan, so a line that was spoiled is refused before anything is written. */
export async function summarize(plan: PlanFile, overwrite: boolean): Promise<PlanSummary> {
  const fates = FATES.map((fate) => [fate, new Samples()]);
  const summary = Object.fromEntries(fates) as PlanSummary;
  for await (const lines of plan.lines()) {
    for (const line of lines) {
      const kept = line.action === "skip" ? "skip" : "partly";
      const later = overwrite || line.overwrite ? "overwrite" : kept;
      const fate = line.overwrite === undefined ? line.action : later;
      summary[fate].add(fate === "overwrite" ? { ...line, result: undefined } : line);
    }
  }
  return summary;
}

export function countKeys(summary: PlanSummary): number {
  return Object.values(summary).reduce((sum, { count }) => sum + count, 0);
}
