import { setTimeout as sleep } from "node:timers/promises";
import { isatty } from "node:tty";
import { type Command, Option } from "@commander-js/extra-typings";
import { logEvents, openLog, StartFailure, startStorageNode } from "@coterie/storage-node";
import {
  isOpenToAll,
  type NodeSettings,
  resolveConfig,
  type Setting,
  settings,
} from "@coterie/storage-node/config";
import { CliError } from "../../cli-error.ts";
import { isJournal } from "../../shared/output/journal.ts";
import { print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { ignoreHangup } from "../../shared/process/hangup.ts";
import { Supervisor } from "../../shared/process/supervisor.ts";

/** A node that has waited this long for its cluster counts as started. A new one waits for `coterie init`. */
const START_WAIT_MS = 5_000;

export function define(command: Command, terminal: Terminal): void {
  for (const setting of settings) command.addOption(optionOf(setting));
  command
    .addOption(new Option("--config <file>", "YAML file of these settings").env("COTERIE_CONFIG"))
    .option("--print-config", "print every setting and its source, then exit")
    .option("--json", "print one line of JSON when the node is ready, or the error")
    .action(async (options) => {
      // Most nodes start without a file, and need no parser for one.
      const file =
        options.config === undefined
          ? {}
          : {
              file: (await import("../../shared/input/config-file.ts")).readConfigFile(
                options.config,
              ),
            };
      const resolved = resolveConfig({
        flags: flagsOf(command),
        environment: terminal.env,
        ...file,
      });
      if (resolved.type === "invalid") throw new CliError("usage", resolved.problems.join("; "));
      const isJson = options.json === true;
      if (options.printConfig) {
        const { printConfig } = await import("./print-config.ts");
        printConfig(terminal, resolved, isJson);
      } else {
        await serve(terminal, resolved.config, isJson);
      }
    });
}

export const help = (program: string): string => `
A flag overrides the environment variable, which overrides the file, which overrides the default.
On SIGTERM or Ctrl-C the node finishes running requests and exits with code 0. After exit codes 2 (wrong settings) and 6 (the
cluster refuses this node) do not restart it: it needs an operator. The log goes to stderr.

With --join a node waits until one of the addresses belongs to a cluster, or \`${program} init\` creates one. A node that joins a
cluster later stores no data until \`${program} ring join\` gives it a share.

Examples:
A cluster of three nodes on this machine. Each command needs a terminal of its own; run the last one once:
  ${program} node --id n1 --listen 127.0.0.1:7400 --data ./n1 --join 127.0.0.1:7401,127.0.0.1:7402
  ${program} node --id n2 --listen 127.0.0.1:7401 --data ./n2 --join 127.0.0.1:7400,127.0.0.1:7402
  ${program} node --id n3 --listen 127.0.0.1:7402 --data ./n3 --join 127.0.0.1:7400,127.0.0.1:7401
  ${program} init --cluster 127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402

A fourth node, which has its settings in a file:
  ${program} node --id n4 --listen 127.0.0.1:7403 --data ./n4 --join 127.0.0.1:7400 --print-config > n4.yaml
  ${program} node --config n4.yaml
  ${program} ring join n4`;

function optionOf({ name, kind, description, defaultText, variable }: Setting): Option {
  const given = defaultText === undefined ? "" : ` (default: ${defaultText})`;
  const value = kind === "boolean" ? "" : ` <${placeholders[kind]}>`;
  return new Option(`--${name}${value}`, `${description}${given} [${variable}]`);
}

const placeholders = { text: "value", number: "n", addresses: "addr,…", owners: "owner,…" };

/** The settings of the command line as text. `resolveConfig` combines them with the others. */
function flagsOf(command: Command): Record<string, string> {
  const flags: Record<string, string> = {};
  for (const option of command.options) {
    const attribute = option.attributeName();
    if (command.getOptionValueSource(attribute) !== "cli") continue;
    flags[option.long!.slice(2)] = String(command.getOptionValue(attribute));
  }
  return flags;
}

async function serve(terminal: Terminal, config: NodeSettings, json: boolean): Promise<void> {
  // Without a terminal, SIGHUP comes from a hook that asks for a reload. It must not take the node down.
  if (![0, 1, 2].some(isatty)) ignoreHangup();
  const supervisor = new Supervisor();
  try {
    await runNode(terminal, config, json, supervisor);
  } catch (error) {
    const failure = error instanceof StartFailure ? asCliError(error) : error;
    if (failure instanceof CliError) supervisor.tell({ type: "failed", reason: failure.message });
    throw failure;
  } finally {
    supervisor.leave();
  }
}

async function runNode(
  terminal: Terminal,
  config: NodeSettings,
  json: boolean,
  supervisor: Supervisor,
): Promise<void> {
  const log = openLog(config["log-level"], isJournal(terminal, "stderr"));
  if (isOpenToAll(config)) {
    const { listen } = config;
    log.warn({ listen }, "without TLS, everybody who reaches this node may do everything");
  }
  const running = await startStorageNode(config, { onEvent: logEvents(log), log });
  const { id, address, dataDirectory, statusAddress } = running;
  if (statusAddress !== undefined) log.info({ statusAddress }, "serving metrics and health");
  const ended = Promise.race([supervisor.stopAsked, running.broken]).then(async (why) => {
    log.info({ why: typeof why === "string" ? why : why.message }, "stopping");
    await running.stop();
    log.info("stopped");
    if (typeof why === "string" || supervisor.isStopAsked) return;
    throw new CliError("storage", why.message, why.kind === "refused" ? { refused: true } : {});
  });
  const begun = Promise.race([running.serving, ended]);
  await Promise.race([begun, sleep(START_WAIT_MS, undefined, { ref: false })]);
  supervisor
    .tellStarted()
    .catch(({ message: reason }: Error) =>
      log.warn({ reason }, "cannot tell systemd that the node has started"),
    );
  await begun;
  if (!supervisor.isStopAsked) {
    const facts = { id, pid: process.pid, address, dataDir: dataDirectory, statusAddress };
    supervisor.tell({ type: "serving", ...facts });
    log.info(facts, "serving");
    if (json) printJson(terminal, { node: facts });
    else print(terminal, `node ${id} serves at ${address}, data in ${visible(dataDirectory)}`);
  }
  await ended;
}

function asCliError({ kind, message }: StartFailure): CliError {
  if (kind === "refused") return new CliError("start_failed", message, { refused: true });
  return new CliError(kind === "failed" ? "start_failed" : kind, message);
}
