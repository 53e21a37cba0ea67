import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CHAOS_FAULTS, type ChaosReport } from "@coterie/chaos";
import { countToText, durationToText, quantityToText, table } from "../../shared/output/table.ts";
import { colors, print, type Terminal } from "../../shared/output/terminal.ts";
import { overlapText, printLinearizable } from "../simulate/simulation-summary.ts";
import { printTimeline, printViolations } from "../simulate/violation-report.ts";

/** Prints the calls and faults of a run, and the faults that were not possible here. */
export function printChaos(terminal: Terminal, report: ChaosReport): void {
  const { bold, dim } = colors(terminal);
  const { seed, calls, overlapping, faults, skipped, keys, seconds, violations } = report;
  const verdict =
    violations.length === 0 ? "no violation" : quantityToText(violations.length, "violation");
  print(
    terminal,
    `${bold(`seed ${seed}`)}: ${durationToText(seconds * 1_000)}, ${countToText(keys)} keys, ${verdict}`,
  );
  const outcomes = ["ok", "failed", "inDoubt", "invalid"];
  const rows = ["put", "delete", "get", "increment"].map((kind) => [
    kind,
    ...outcomes.map((outcome) => countToText(calls[`${kind} ${outcome}`] ?? 0)),
  ]);
  print(terminal, table(terminal, ["calls", "ok", "failed", "in doubt", "invalid"], rows));
  const increments = outcomes.reduce((sum, each) => sum + (calls[`increment ${each}`] ?? 0), 0);
  const percent = (100 * (calls["increment inDoubt"] ?? 0)) / Math.max(1, increments);
  print(terminal, `${percent.toFixed(1)} % of the increments ended in doubt`);
  const { "feed entries": entries = 0, "feed expired": expired = 0 } = calls;
  print(
    terminal,
    `a copy has followed the feed: ${countToText(entries)} entries, ${expired} expired cursors`,
  );
  print(terminal, overlapText(overlapping));
  if (report.linearizable !== undefined) printLinearizable(terminal, report.linearizable);
  const done = CHAOS_FAULTS.filter((kind) => (faults[kind] ?? 0) > 0);
  const listed = done.map((kind) => `${kind} ${countToText(faults[kind]!)}`).join(", ");
  print(terminal, `${bold("faults")} ${listed || "none"}`);
  const never = CHAOS_FAULTS.filter((kind) => !done.includes(kind));
  if (never.length > 0) print(terminal, dim(`never injected: ${never.join(", ")}`));
  for (const why of skipped) print(terminal, dim(`skipped ${why}`));
}

/** Prints the violations, and what happened to the key and around it. */
export function printChaosViolations(terminal: Terminal, { violations, log }: ChaosReport): void {
  printViolations(terminal, violations);
  const key = violations.find((violation) => violation.key !== undefined)?.key;
  if (key !== undefined) printTimeline(terminal, log, key);
}

/** Writes every call, fault and violation of the run to a file beside the data. Returns the file. */
export function keepStory(directory: string, { log, violations }: ChaosReport): string {
  const file = join(directory, "story.jsonl");
  const lines = [...violations.map((violation) => ({ violation })), ...log];
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return file;
}
