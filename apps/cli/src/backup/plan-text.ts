import {
  countKeys,
  type PlanHead,
  type PlanSummary,
  type Sample,
  type Samples,
} from "@coterie/backup";
import { momentInWords } from "../shared/input/moment.ts";
import { keyInWords } from "../shared/output/key-value-text.ts";
import { countToText, durationToText, quantityToText } from "../shared/output/table.ts";
import { visible } from "../shared/output/visible.ts";

/** A line for each key, and one for the rest. */
export function samplesToLines(
  { count, samples }: Samples,
  show: (sample: Sample) => string,
): string[] {
  const rest = count - samples.length;
  const lines = [...samples.map(show), ...(rest > 0 ? [`and ${countToText(rest)} more`] : [])];
  return lines.map((line) => `  ${line}`);
}

/** What becomes of a key, after its count. */
const FATES = {
  restore: "to get the old value back",
  delete: "to delete, absent before the window",
  reverse: "to get the opposite change",
  overwrite: "changed again after the window, to get the old value back all the same",
  partly: "with fields that were changed again after the window, to undo in the other fields",
  skip: "changed again after the window, to leave alone",
} as const;

/** What to do about keys in which a later write stays. */
export const LEFT_ALONE = `A later write may build on a wrong value, so check the keys that were changed again, and any sum over them.
--save-plan FILE lists them all, with their values before the window, after it, and now.
Correct them with new writes, or add --overwrite to give them their old values, which loses the later writes.`;

/** Whether the words of a plan have that advice. */
export function leavesAlone({ skip, partly }: PlanSummary): boolean {
  return skip.count + partly.count > 0;
}

export function planInWords(head: PlanHead, summary: PlanSummary, isLinearizable: boolean): string {
  const lines = [...windowInWords(head), ""];
  for (const [fate, keys] of Object.entries(summary) as [keyof PlanSummary, Samples][]) {
    if (keys.count > 0)
      lines.push(
        `${quantityToText(keys.count, "key")} ${FATES[fate]}`,
        ...samplesToLines(keys, sampleInWords),
        "",
      );
  }
  if (leavesAlone(summary)) lines.push(LEFT_ALONE);
  if (countKeys(summary) === 0) return [...lines, "There is nothing to undo."].join("\n");
  if (countKeys(summary) === summary.skip.count) return [...lines, "Nothing is undone."].join("\n");
  const transactions =
    " A transaction is not undone at once, and stays undone in part if one of its keys is left out. Stop the programs that need these keys to fit together.";
  lines.push(
    "The undo takes back the writes of all programs in this window.",
    `Keys are written one by one, so readers see a mix until the end.${isLinearizable ? transactions : ""}`,
  );
  return lines.join("\n");
}

function sampleInWords({ key, group, before, after, now, result }: Sample): string {
  const rows = Object.entries({ before, after, now, result }).flatMap(([name, text]) =>
    text === undefined ? [] : `${name.padEnd(6)}  ${text === null ? "(absent)" : visible(text)}`,
  );
  return [keyInWords(key, group), ...rows].join("\n      ");
}

export function planToJson(head: PlanHead, summary: PlanSummary) {
  const [from, to] = [head.beginMs, head.endMs].map((ms) => new Date(ms).toISOString());
  return { bucket: head.bucket, from, to, plan: summary };
}

function windowInWords({ bucket, beginMs, earliestMs, endMs, fromMs, toMs }: PlanHead): string[] {
  const spanOf = (ms: number): string => (ms < 1_000 ? `${Math.ceil(ms)} ms` : durationToText(ms));
  const wider = [
    ...(fromMs !== undefined && earliestMs < fromMs
      ? [`begins ${spanOf(fromMs - earliestMs)} earlier`]
      : []),
    ...(toMs !== undefined && endMs > toMs ? [`ends ${spanOf(endMs - toMs)} later`] : []),
  ];
  const lines = [
    `Undo in bucket "${bucket}"`,
    `  from  ${momentInWords(fromMs ?? beginMs)}`,
    `  to    ${momentInWords(toMs ?? endMs)}`,
  ];
  if (wider.length === 0) return lines;
  return [...lines, `The backup's nearest moments widen the window: it ${wider.join(" and ")}.`];
}
