import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { resolve } from "node:path";
import process from "node:process";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import {
  CHAOS_FAULTS,
  canIsolate,
  isIsolated,
  runChaos,
  runIsolated,
  unmountOldDisks,
} from "@coterie/chaos";
import { ClusterNotWhole } from "@coterie/local-cluster";
import { CliError } from "../../cli-error.ts";
import { nodeProgram } from "../../node-program.ts";
import { wholeNumber } from "../../shared/connection/cluster-options.ts";
import { note, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { terminalBar } from "../../shared/output/terminal-bar.ts";
import { Supervisor } from "../../shared/process/supervisor.ts";
import { faultList } from "../simulate/fault-list.ts";
import { checkHistoryFile, writeHistory } from "../simulate/history-file.ts";
import { keepStory, printChaos, printChaosViolations } from "./chaos-report.ts";

export function define(command: Command, terminal: Terminal): void {
  command
    .option("--minutes <m>", "duration in minutes, such as 20 or 0.5", minutes, 1)
    .option("--nodes <n>", "number of nodes, each in its own process", wholeNumber(3, 9), 5)
    .option(
      "--seed <s>",
      "seed of the faults and the load (default: a random one)",
      wholeNumber(0, 2 ** 48),
    )
    .option(
      "--faults <list>",
      `all, none, or some of ${CHAOS_FAULTS.join(",")}`,
      faultList(CHAOS_FAULTS),
      CHAOS_FAULTS,
    )
    .addOption(
      new Option(
        "--network <kind>",
        "how network faults are made. auto: network namespaces if run as root, otherwise TCP proxies",
      )
        .choices(["auto", "namespaces", "proxies"])
        .default("auto"),
    )
    .option("--linearizable", "also use a linearizable bucket, and check each of its answers")
    .option(
      "--history <file>",
      "write the calls on the linearizable bucket to this file, for another checker",
    )
    .option("--data <dir>", "data directory; it must be empty or not exist", ".coterie/chaos")
    .option("--json", "print one line of JSON")
    .action(async (options) => {
      checkHistoryFile(options.history, options.linearizable);
      if (options.network !== "proxies" && !isIsolated()) {
        if (canIsolate()) {
          // The isolated process has already printed everything.
          process.exit(await runIsolated());
        }
        if (options.network === "namespaces") {
          throw new CliError("usage", "--network namespaces needs Linux and root: leave it out");
        }
      }
      const { minutes, nodes, faults } = options;
      const seed = options.seed ?? Math.floor(Math.random() * 1_000_000_000);
      const directory = resolve(options.data);
      mkdirSync(directory, { recursive: true });
      unmountOldDisks(directory);
      if (readdirSync(directory).length > 0) {
        throw new CliError("usage", `${directory} is not empty: give --data another directory`);
      }
      const supervisor = new Supervisor();
      const bar = terminalBar(terminal, "{bar} {value}/{total} s  {calls} calls  {faults} faults");
      if (!options.json) bar.start(Math.round(minutes * 60), 0, { calls: 0, faults: 0 });
      try {
        if (options.json !== true) note(terminal, `chaos over ${nodes} nodes, seed ${seed}`);
        const report = await runChaos({
          directory,
          program: nodeProgram(),
          nodes,
          seed,
          minutes,
          faults,
          linearizable: options.linearizable ?? false,
          onProgress: (ms, calls, faults) => bar.update(Math.floor(ms / 1_000), { calls, faults }),
          cancelled: supervisor.stopAsked,
        });
        bar.stop();
        if (options.history !== undefined)
          writeHistory(options.history, report.linearizable!.history);
        const { log, violations, linearizable, ...others } = report;
        const { calls, overlapping } = linearizable ?? {};
        const facts = { ...others, ...(linearizable && { linearizable: { calls, overlapping } }) };
        if (violations.length === 0) {
          if (options.json) printJson(terminal, { ...facts, violations });
          else printChaos(terminal, report);
          rmSync(directory, { recursive: true, force: true });
          return;
        }
        const story = keepStory(directory, report);
        if (options.json) {
          // JSON: After a violation:
          printJson(terminal, { ...facts, violations, story });
        } else {
          printChaos(terminal, report);
          printChaosViolations(terminal, report);
        }
        const sentence = `the store broke a promise: ${violations[0]!.detail}; data, logs and history are in ${directory}`;
        throw new CliError("violation", sentence, { seed, directory });
      } catch (error) {
        throw error instanceof ClusterNotWhole
          ? new CliError("start_failed", error.message)
          : error;
      } finally {
        bar.stop();
        supervisor.leave();
      }
    });
}

export const help = (program: string): string => `
Examples:
  ${program} chaos --minutes 20
  ${program} chaos --minutes 0.5 --faults kill,partition --seed 7
  ${program} chaos --minutes 5 --linearizable

The same seed gives the same faults at the same times, but the processes may react differently. If a check fails, the
exit code is 1 and the history of the key is printed. Data, logs and the whole history are then kept.`;

function minutes(text: string): number {
  const value = Number(text);
  if (value > 0 && value <= 10_000) return value;
  throw new InvalidArgumentError("It is not a number of minutes above 0 and up to 10000.");
}
