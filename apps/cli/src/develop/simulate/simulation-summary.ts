import type { Campaign } from "@coterie/simulator";
import { countToText, durationToText, quantityToText, table } from "../../shared/output/table.ts";
import { colors, print, type Terminal } from "../../shared/output/terminal.ts";

export interface Speed {
  readonly operations: number;
  /** CPU of all threads of this process. Counts divided by it are rates per core. */
  readonly cpuSeconds: number;
}

export interface Summary {
  readonly firstSeed: number;
  readonly campaign: Campaign;
  readonly speed: Speed;
  /** Number of violations in the last run. The runs before it had none. */
  readonly violations: number;
  /** The faults and states that no run has reached, although the chosen options allow them. */
  readonly missed: readonly string[];
}

/** Prints the verdict, what the runs did and reached, and what none of them reached. */
export function printSummary(
  terminal: Terminal,
  { firstSeed, campaign, speed: { operations, cpuSeconds }, violations, missed }: Summary,
): void {
  const { bold, dim } = colors(terminal);
  const { runs, events, virtualSeconds, calls, overlapping, faults, reached } = campaign;
  const { linearizable } = campaign;
  const seeds = runs === 1 ? `seed ${firstSeed}` : `seeds ${firstSeed} to ${firstSeed + runs - 1}`;
  const speed = [
    `${countToText(Math.round(operations / cpuSeconds))} operations/s`,
    `${countToText(Math.round(events / cpuSeconds))} events/s per core`,
  ].join(", ");
  const verdict = violations === 0 ? "no violation" : quantityToText(violations, "violation");
  const duration = `${durationToText(virtualSeconds * 1_000)} of cluster life`;
  print(terminal, `${bold(seeds)}: ${verdict} in ${duration}, ${speed}`);
  const outcomes = ["ok", "failed", "inDoubt", "invalid"] as const;
  const kinds = new Set([
    "put",
    "delete",
    "get",
    ...Object.keys(calls).map((name) => name.split(" ")[0]!),
  ]);
  const rows = [...kinds].map((kind) => [
    kind,
    ...outcomes.map((outcome) => countToText(calls[`${kind} ${outcome}`] ?? 0)),
  ]);
  print(terminal, table(terminal, ["calls", "ok", "failed", "in doubt", "invalid"], rows));
  print(terminal, overlapText(overlapping));
  if (linearizable !== undefined) printLinearizable(terminal, linearizable);
  print(terminal, `${bold("faults")} ${listed([...faults, ...campaign.disasters]) || "none"}`);
  print(terminal, `${bold("states")} ${listed(reached)}`);
  if (missed.length > 0) print(terminal, dim(`never reached: ${missed.join(", ")}`));
}

/** Prints the calls of the clients of a linearizable bucket. Used in the reports of `simulate` and `chaos`. */
export function printLinearizable(
  terminal: Terminal,
  { calls, overlapping }: NonNullable<Campaign["linearizable"]>,
): void {
  const rows = ["put", "delete", "get"].map((kind) => [
    kind,
    ...(["ok", "mismatch", "failed", "inDoubt"] as const).map((outcome) =>
      countToText(calls[`${kind} ${outcome}`] ?? 0),
    ),
  ]);
  const titles = ["linearizable calls", "ok", "other version", "failed", "in doubt"];
  print(terminal, table(terminal, titles, rows));
  print(terminal, overlapText(overlapping));
}

/** Used in the reports of `simulate` and `chaos`. */
export function overlapText(overlapping: number): string {
  return `${countToText(overlapping)} successful calls while another client wrote the same key`;
}

function listed(counts: readonly (readonly [string, number])[]): string {
  return counts
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${name} ${countToText(count)}`)
    .join(", ");
}
