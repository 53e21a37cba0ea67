import { mapConcurrently } from "@coterie/client/core";
import { decodeVersions } from "@coterie/versions";
import { inPages, type KeyWrite, type LiveBucket, PAGES_AT_ONCE } from "./live-bucket.ts";
import type { PlanFile, PlanLine } from "./plan-file.ts";
import { Samples } from "./plan-summary.ts";

/** What a run has done with the keys of its plan. */
export class Outcome {
  undone = 0;
  /** Keys in which nothing was left to undo. */
  alreadyUndone = 0;
  /** Keys in which a later write stays. Some other fields of a map may be undone. */
  readonly left = new Samples();
  /** Keys whose old value the bucket does not take, and the last reason. */
  readonly refused = new Samples();
  whyRefused: string | undefined;
}

/**
 * Undoes the keys of a plan. Each key is read again first. So a write since the plan stays, and the plan can run any
 * number of times. With `overwrite`, the later writes that the plan has seen are undone too.
 */
export async function runPlan(
  bucket: LiveBucket,
  plan: PlanFile,
  overwrite: boolean,
  outcome: Outcome,
  onProgress: (keys: number) => void,
): Promise<void> {
  const isReset = (line: PlanLine): boolean =>
    line.overwrite !== undefined && (overwrite || line.overwrite);
  const isSkipped = (line: PlanLine): boolean => line.action === "skip" && !isReset(line);
  const undo = async (page: readonly PlanLine[]): Promise<number> => {
    for (const line of page.filter(isSkipped)) outcome.left.add(line);
    for await (const keys of bucket.read(page.filter((line) => !isSkipped(line)))) {
      const run = await bucket.runUntil(plan.head.endMs);
      const writes: (KeyWrite & { line: PlanLine })[] = [];
      for (const [line, now] of keys) {
        const before = decodeVersions(line.states[0]!);
        const after = decodeVersions(line.states[isReset(line) ? 2 : 1]!);
        const { set, isChangedAgain } = bucket.oppositeOf({ before, after, now }, run);
        if (set !== undefined) writes.push({ rowKey: line.rowKey, now, set, line });
        if (isChangedAgain) outcome.left.add(line);
        else if (set === undefined) outcome.alreadyUndone++;
      }
      const refused = await bucket.write(writes);
      for (const [{ line }, { code, message }] of refused) {
        (code === "INVALID" ? outcome.refused : outcome.left).add(line);
        if (code === "INVALID") outcome.whyRefused = message;
      }
      outcome.undone += writes.length - refused.length;
    }
    return page.length;
  };
  const bytesOf = ({ states }: PlanLine): number =>
    states.reduce((sum, { length }) => sum + length, 0);
  let keys = 0;
  for await (const count of mapConcurrently(inPages(plan.lines(), bytesOf), PAGES_AT_ONCE, undo)) {
    keys += count;
    onProgress(keys);
  }
}
