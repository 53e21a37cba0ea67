import type { Command } from "@commander-js/extra-typings";
import {
  Campaign,
  FAULT_KINDS,
  minimise,
  type SimulationOptions,
  type SimulationReport,
  SWITCHES,
  simulate,
  simulateSeeds,
  whyNoRegions,
} from "@coterie/simulator";
import { CliError } from "../../cli-error.ts";
import { wholeNumber } from "../../shared/connection/cluster-options.ts";
import { flagOf } from "../../shared/input/flag-words.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { countToText } from "../../shared/output/table.ts";
import { note, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { progressBar } from "../../shared/output/terminal-bar.ts";
import { faultList } from "./fault-list.ts";
import { checkHistoryFile, writeHistory } from "./history-file.ts";
import { Interrupt } from "./interrupt.ts";
import { writeRun } from "./run-file.ts";
import { printSummary, type Speed } from "./simulation-summary.ts";
import { type Finding, labCommand, printViolation, replayCommand } from "./violation-report.ts";

type Switches = { [name in (typeof SWITCHES)[number][0]]?: true };
type Options = OptionsOf<typeof declare> & Switches;

const SEED_MAX = 2 ** 48;

function declare(command: Command) {
  return command
    .description("run simulated clusters in virtual time, inject faults and check the results")
    .option("--seed <s>", "first seed (default: a random one)", wholeNumber(0, SEED_MAX))
    .option("--seeds <count>", "number of seeds; each is one run", wholeNumber(1, 1_000_000), 1)
    .option("--nodes <n>", "number of nodes in each cluster", wholeNumber(2, 50), 5)
    .option(
      "--jobs <n>",
      "seeds that run at the same time, each in its own thread",
      wholeNumber(1, 64),
      1,
    )
    .option("--ops <m>", "number of client calls in each run", wholeNumber(1, 1_000_000), 1_000)
    .option(
      "--faults <list>",
      `all, none, or some of ${FAULT_KINDS.join(",")}`,
      faultList(FAULT_KINDS),
      FAULT_KINDS,
    )
    .option(
      "--keep <numbers>",
      "inject only these of the planned faults, by number: 3,17 or none",
      numberList,
    )
    .option("--ring-changes", "change the ring in every run (default: in every third run)")
    .option("--no-ring-changes", "never change the ring")
    .option(
      "--history <file>",
      "write the calls on the linearizable bucket to this file, for another checker",
    )
    .option("--no-minimise", "do not search for a smaller run that also fails")
    .option("--json", "print one line of JSON");
}

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((options) => runSimulations(terminal, options));
  for (const [name, text] of SWITCHES) command.option(flagOf(name), text);
}

export const help = (program: string): string => `
Examples:
  ${program} simulate --seeds 1000 --jobs 4
  ${program} simulate --seed 7 --faults crash,partition --ops 5000
  ${program} simulate --seed 7 --linearizable --history calls.jsonl

The same seed always gives the same run. If a check fails, the exit code is 1. The output then has the command that
repeats the run, and the one that shows it in the lab, moment by moment.`;

async function runSimulations(terminal: Terminal, options: Options): Promise<void> {
  const { nodes, ops, faults, keep, ringChanges, linearizable, history } = options;
  checkHistoryFile(history, linearizable);
  if (history !== undefined && options.seeds > 1) {
    throw new CliError("usage", "--history takes one run: leave out --seeds");
  }
  const unfit = (options.regions || options.disasters) && whyNoRegions(options);
  if (unfit) throw new CliError("usage", unfit);
  const first = options.seed ?? Math.floor(Math.random() * 1_000_000_000);
  const campaign = new Campaign();
  const bar = progressBar(terminal);
  if (!options.json) bar.begin("", options.seeds);
  const began = process.cpuUsage();
  let failed: SimulationReport | undefined;
  const switches: Switches = {};
  for (const [name] of SWITCHES) if (options[name]) switches[name] = true;
  const run = {
    nodes,
    operations: ops,
    faults,
    ...(keep && { keep }),
    ...(ringChanges !== undefined && { ringChanges }),
    ...switches,
  };
  const { seeds: count, jobs } = options;
  const interrupt = new Interrupt();
  const { asked: cancelled } = interrupt;
  try {
    for await (const result of simulateSeeds({ ...run, first, count, jobs, cancelled })) {
      const { seed, report, fault } = result;
      bar.step(`seed ${seed}`);
      if (report === undefined) throw await brokenRun(terminal, { ...run, seed }, fault);
      campaign.add(report);
      if (report.violations.length === 0) continue;
      failed = report;
      break;
    }
  } finally {
    bar.end();
    interrupt.leave();
  }
  if (failed === undefined && campaign.runs < count) {
    if (campaign.runs === 0) throw new CliError("unavailable", "interrupted during the first run");
    note(
      terminal,
      `interrupted after ${countToText(campaign.runs)} of ${countToText(count)} seeds`,
    );
  }
  const { user, system } = process.cpuUsage(began);
  if (history !== undefined && campaign.runs > 0) {
    // The same seed gives the same run.
    const { linearizable } = await simulate({ ...run, seed: first });
    writeHistory(history, linearizable!.history);
  }
  const speed: Speed = { operations: campaign.runs * ops, cpuSeconds: (user + system) / 1e6 };
  const missed = campaign.missed(run);
  const summary = { firstSeed: first, campaign, speed, missed };
  if (failed === undefined) {
    if (options.json) printJson(terminal, toJson(first, campaign, speed));
    else printSummary(terminal, { ...summary, violations: 0 });
    return;
  }

  const failedOptions = { ...run, seed: failed.seed };
  const replay = replayCommand(terminal, failedOptions);
  const sentence = `seed ${failed.seed} breaks a promise of the store: ${failed.violations[0]!.detail}`;
  if (options.json) {
    const { violations } = failed;
    const file = await writeRun(terminal, failedOptions);
    const found = { ...toJson(first, campaign, speed), violations, replay, file };
    // JSON: After a violation:
    printJson(terminal, found);
    throw new CliError("violation", sentence, { seed: failed.seed, replay });
  }
  printSummary(terminal, { ...summary, violations: failed.violations.length });
  let smallest: Finding["smallest"] = { options: failedOptions, report: failed };
  if (options.minimise && !interrupt.isAsked) {
    note(terminal, "searching for a smaller run that also fails");
    bar.begin("", MINIMISE_RUNS);
    smallest = await minimise(failedOptions, failed, {
      runsMax: MINIMISE_RUNS,
      onRun: (_, left) => bar.step(`${left} faults left`),
    });
    bar.end();
  }
  const file = await writeRun(terminal, smallest.options);
  printViolation(terminal, { seen: failed, replay, smallest, file });
  throw new CliError("violation", sentence, { seed: failed.seed, replay });
}

const MINIMISE_RUNS = 150;

/** The error for a run that an assertion of the store ended. There is nothing to judge then. */
async function brokenRun(
  terminal: Terminal,
  options: SimulationOptions,
  fault: string,
): Promise<CliError> {
  const replay = replayCommand(terminal, options);
  // biome-ignore lint/plugin: the lines of a stack are only laid out
  const [what = "", ...where] = fault.split("\n");
  if (where.length > 0) note(terminal, where.join("\n"));
  const file = await writeRun(terminal, options);
  if (file !== undefined) note(terminal, `to see it: ${labCommand(terminal, file)}`);
  const sentence = `seed ${options.seed} ended its run: ${what} (again: ${replay})`;
  return new CliError("violation", sentence, { seed: options.seed, replay });
}

function toJson(seed: number, campaign: Campaign, { operations, cpuSeconds }: Speed) {
  const { runs, events, virtualSeconds, calls, overlapping, faults, reached } = campaign;
  const { linearizable } = campaign;
  return {
    seed,
    seeds: runs,
    operations,
    events,
    virtualSeconds: Math.round(virtualSeconds),
    cpuSeconds,
    operationsPerSecond: Math.round(operations / cpuSeconds),
    eventsPerSecond: Math.round(events / cpuSeconds),
    calls,
    overlapping,
    ...(linearizable && { linearizable }),
    faults: Object.fromEntries([...faults, ...campaign.disasters]),
    reached: Object.fromEntries(reached),
    neverReached: [...faults, ...reached].filter(([, count]) => count === 0).map(([name]) => name),
  };
}

function numberList(text: string): readonly number[] {
  return text === "none" ? [] : text.split(",").map(wholeNumber(1, SEED_MAX));
}
