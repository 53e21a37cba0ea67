// The row for whole jobs: on the keys of a group, and on one number.
import { JOBS, type Job } from "./load.ts";
import type { Run, Side, Turns, Work } from "./run.ts";
import { type Line, middle, type Series } from "./table.ts";

const WORK = { operation: "jobs", keys: 2_000, valueBytes: 100, clients: 16 } as const;
const MODES = ["lww", "linearizable"] as const;
/** A round of all jobs takes seconds, so a turn is this many times as long as others. */
const LENGTH = 2;
/** Rounds of all jobs that V8 needs to compile their code. */
const WARM_UP_ROUNDS = 8;

export function jobTitle(job: Job, mode: (typeof MODES)[number]): string {
  return `job "${job}", ${mode}: ms`;
}

/** The last release lacks some of these calls, so it takes no turns. */
export async function jobs(run: Run): Promise<{ lines: Line[] }> {
  const ours = [await run.stores.present()];
  const workOf = (mode: Work["mode"]): Work => ({ ...WORK, bucket: `jobs-${mode}`, mode });
  const sides: Side[] = MODES.map((mode) => [ours, workOf(mode)]);
  sides.push([await run.stores.etcd(), workOf("linearizable")]);
  for (const [stores, work] of sides)
    await run.warmUp(stores, work, stores === ours && !run.pace.isQuick ? WARM_UP_ROUNDS : 1);
  const turns = await run.compare(sides, LENGTH);
  const [etcd] = turns.at(-1)!;
  const lines = JOBS.flatMap((job) =>
    MODES.map(
      (mode, at): Line => ({
        title: jobTitle(job, mode),
        builds: [timesOf(job, turns[at]![0]!)],
        better: "lower",
        ...(etcd && { against: { name: "etcd", builds: [timesOf(job, etcd)] } }),
      }),
    ),
  );
  return { lines: lines.filter(({ title }) => title !== jobTitle("number", "lww")) };
}

function timesOf(job: Job, turns: Turns): Series {
  return turns.map((turn) => (turn?.jobs?.[job] ? middle(turn.jobs[job]) : null));
}
