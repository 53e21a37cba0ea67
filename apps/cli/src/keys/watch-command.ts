import { setTimeout as sleep } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { CliError } from "../cli-error.ts";
import { membersToText } from "../cluster/members-command.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions, wholeNumber } from "../shared/connection/cluster-options.ts";
import { addReadOptions } from "../shared/connection/consistency-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { warnOfIdleFlags } from "../shared/input/idle-flags.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { jsonLine } from "../shared/output/json-line.ts";
import { bytesToText, countToText } from "../shared/output/table.ts";
import { print, type Terminal } from "../shared/output/terminal.ts";
import { followKey } from "./get-command.ts";

/** The facts about a member whose change is worth a line. */
interface Glimpse {
  readonly id: string;
  readonly state: string;
  readonly circuit: string;
  readonly isDegraded: boolean;
}

const CLEAR_BELOW = "\u001b[0J";

function declare(command: Command) {
  const own = addReadOptions(command)
    .argument("[bucket]")
    .argument("[key]")
    .addOption(groupOption())
    .option("--every <seconds>", "seconds between two updates of the members", pause, 1)
    .option("--count <looks>", "stop after this number of updates", wholeNumber(1, 1_000_000_000));
  return addClusterOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((bucket, key, options) => {
    if (bucket === undefined) {
      const flags = ["--group", "--r", "--level", "--strict", "--each-region"];
      warnOfIdleFlags(terminal, command, flags, "without a bucket and a key");
      return watchMembers(terminal, options);
    }
    if (key === undefined) {
      const others = "`range --follow` watches a group, and `feed read --follow` a whole bucket";
      throw new CliError("usage", `name a key as well: \`watch BUCKET KEY\`. ${others}`);
    }
    warnOfIdleFlags(terminal, command, ["--every"], "with a key: changes are shown at once");
    return followKey(terminal, bucket, key, options);
  });
}

export const help = (program: string): string => `
With a bucket and a key, it prints the value now and after each change, as \`get --follow\` does. Ctrl-C stops it.
--timeout-ms limits each read, not the watch.

Without them, it shows members, phi, circuits and hints. A terminal is redrawn in place; other output gets one line for
each change. With --count, the last update decides the exit code.

Examples:
  ${program} watch carts alice
  ${program} watch
  ${program} watch --every 5 --cluster 127.0.0.1:7400,127.0.0.1:7401`;

/** The limit in seconds, because timers cannot wait longer than 2^31 - 1 milliseconds. Fractions are allowed. */
const PAUSE_MAX_S = 2_147_483;

function pause(text: string): number {
  const value = Number(text);
  if (text.trim() !== "" && value >= 0 && value <= PAUSE_MAX_S) return value;
  throw new InvalidArgumentError(`It is not a number of seconds up to ${PAUSE_MAX_S}.`);
}

async function watchMembers(terminal: Terminal, options: Options): Promise<void> {
  const inPlace = terminal.stdout.isTTY === true && !options.json;
  let linesBefore = 0;
  let before = "";
  for (let look = 0; options.count === undefined || look < options.count; look++) {
    if (look > 0) await sleep(options.every * 1000);
    const { text, line, failure } = await view(terminal, options);
    if (failure !== undefined && look + 1 === options.count) throw failure;
    if (inPlace) {
      if (linesBefore > 0) terminal.stdout.write(`\u001b[${linesBefore}A\r${CLEAR_BELOW}`);
      print(terminal, text);
      linesBefore = rowsOf(text, terminal.stdout.columns);
    } else if (line !== before) {
      print(terminal, line);
      before = line;
    }
  }
}

/**
 * Returns the whole view, and the part of it whose change is worth a line. If the cluster does not answer, the view
 * says so.
 */
async function view(
  terminal: Terminal,
  options: Options,
): Promise<{ text: string; line: string; failure?: CliError }> {
  try {
    const cluster = new ClusterAdmin(options);
    const status = await cluster.ask("getStatus", {});
    const hints = status.nodes.reduce((sum, node) => sum + node.hints, 0);
    const bytes = status.nodes.reduce((sum, node) => sum + node.hintBytes, 0);
    const states = status.nodes.map(({ id, state, circuit, degraded }) => ({
      id,
      state,
      // Each attempt to connect is half-open for a moment. That is not worth a line.
      circuit: circuit === "half-open" ? "open" : circuit,
      isDegraded: degraded !== "",
    }));
    const kept = `${countToText(hints)} hints kept, ${bytesToText(bytes)}`;
    return {
      text: `${membersToText(terminal, status)}\n${kept}; seen by ${status.answeredBy}`,
      // JSON: Without a key, for each change:
      line: options.json
        ? jsonLine({ members: states, hints })
        : `${states.map(inWords).join("  ")}  ${kept}`,
    };
  } catch (error) {
    // An outage passes, and a wrong option does not.
    if (!(error instanceof CliError) || error.code === "usage") throw error;
    // JSON: Without a key, if the cluster cannot be asked:
    const line = options.json ? jsonLine({ error: { message: error.message } }) : error.message;
    return { text: error.message, line, failure: error };
  }
}

/** Number of rows that a text takes in a terminal, which breaks long lines. */
function rowsOf(text: string, columns = Number.POSITIVE_INFINITY): number {
  const widths = text.split("\n").map((line) => stripVTControlCharacters(line).length);
  return widths.reduce((rows, width) => rows + Math.max(1, Math.ceil(width / columns)), 0);
}

function inWords({ id, state, circuit, isDegraded }: Glimpse): string {
  const remarks = [
    ...(circuit === "open" ? ["circuit open"] : []),
    ...(isDegraded ? ["degraded"] : []),
  ];
  return remarks.length === 0 ? `${id} ${state}` : `${id} ${state} (${remarks.join(", ")})`;
}
