import {
  describeFault,
  FAULT_KINDS,
  type LoggedEvent,
  type SimulationOptions,
  type SimulationReport,
  SWITCHES,
  shorten,
  timelineOf,
  type Violation,
} from "@coterie/simulator";
import { quote } from "../../shared/connection/command-to-paste.ts";
import { flagOf } from "../../shared/input/flag-words.ts";
import { quantityToText } from "../../shared/output/table.ts";
import { colors, print, programName, type Terminal } from "../../shared/output/terminal.ts";

/** Number of violations that are printed. The others are only counted. */
const VIOLATIONS_SHOWN = 5;
/** Number of stacks that are printed for errors that nodes have reported. */
const STACKS_SHOWN = 3;
/** Number of lines of the timeline that are printed. Earlier ones are left out. */
const LINES_SHOWN = 150;

export interface Finding {
  readonly seen: SimulationReport;
  /** The command that repeats the run. */
  readonly replay: string;
  readonly smallest: { readonly options: SimulationOptions; readonly report: SimulationReport };
  /** The file with the smallest run, if it could be written. */
  readonly file: string | undefined;
}

/** The command that shows a run that was written to a file. */
export function labCommand(terminal: Terminal, file: string): string {
  return `${programName(terminal)} lab ${quote(file)}`;
}

/** The command that repeats a run. */
export function replayCommand(terminal: Terminal, options: SimulationOptions): string {
  const { seed, nodes, operations, faults, keep, ringChanges } = options;
  const kinds = faults.length === FAULT_KINDS.length ? "all" : faults.join(",") || "none";
  const kept = keep === undefined ? "" : ` --keep ${keep.join(",") || "none"}`;
  const rings = ringChanges === undefined ? "" : ` --${ringChanges ? "" : "no-"}ring-changes`;
  const switches = SWITCHES.map(([name]) => (options[name] ? ` ${flagOf(name)}` : "")).join("");
  return `${programName(terminal)} simulate --seed ${seed} --nodes ${nodes} --ops ${operations} --faults ${kinds}${kept}${rings}${switches}`;
}

/**
 * Prints what was violated, how to repeat it, the smallest run that shows it, and what happened to the key in that run.
 */
export function printViolation(
  terminal: Terminal,
  { seen, replay, smallest, file }: Finding,
): void {
  const { bold, dim } = colors(terminal);
  printViolations(terminal, seen.violations, `seed ${seen.seed}: `);
  print(terminal, `again: ${bold(replay)}`);
  const { options, report } = smallest;
  const first = report.violations[0]!;
  const faults = report.schedule.map((planned) => `  ${describeFault(planned)}`);
  print(terminal, "");
  print(terminal, bold(`smallest: ${options.operations} operations, ${faults.length} faults`));
  for (const line of faults) print(terminal, line);
  print(terminal, `  ${first.checker}: ${shorten(first.detail)}`);
  print(terminal, `again: ${bold(`${replayCommand(terminal, options)} --no-minimise`)}`);
  if (file !== undefined) print(terminal, `to see it: ${bold(labCommand(terminal, file))}`);
  const stacks = new Set(report.log.flatMap(({ aside }) => aside ?? []));
  for (const stack of [...stacks].slice(0, STACKS_SHOWN)) print(terminal, dim(stack));
  if (first.key === undefined) return;
  print(terminal, "");
  printTimeline(terminal, report.log, first.key);
}

/** Prints how many violations there are, and the first ones. Used in the reports of `simulate` and `chaos`. */
export function printViolations(terminal: Terminal, all: readonly Violation[], before = ""): void {
  const { bold, red } = colors(terminal);
  print(terminal, red(bold(before + quantityToText(all.length, "violation"))));
  for (const { checker, key, detail } of all.slice(0, VIOLATIONS_SHOWN)) {
    print(terminal, `  ${checker}${key === undefined ? "" : ` of ${key}`}: ${shorten(detail)}`);
  }
}

/** Prints what happened to a key and around it. */
export function printTimeline(terminal: Terminal, log: readonly LoggedEvent[], key: string): void {
  const { bold, dim } = colors(terminal);
  const lines = timelineOf(log, key);
  print(terminal, bold(`what happened to ${key}`));
  const left = lines.length - LINES_SHOWN;
  if (left > 0) print(terminal, dim(`  (${left} earlier lines left out)`));
  for (const line of lines.slice(-LINES_SHOWN)) print(terminal, line);
}
