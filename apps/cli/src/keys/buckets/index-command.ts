import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "@commander-js/extra-typings";
import { Backoff, nodesInWords } from "@coterie/core";
import type { IndexState } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions, type ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { ifAnswered } from "../../shared/connection/passing-errors.ts";
import { bucketToJson, indexToText, indexWarnings } from "../../shared/output/bucket-text.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { progressLines, terminalBar } from "../../shared/output/terminal-bar.ts";

const TIMEOUT_MS = 30_000;
/** Between two questions how far the index is. The pause doubles. */
const PAUSE_MS = { first: 50, max: 1_000 };

export function define(command: Command, terminal: Terminal): void {
  const add = command
    .command("add")
    .description("add an index to a bucket, and wait until it answers queries")
    .argument("<bucket>")
    .argument("<name>")
    .argument("<fields...>", "one to four fields of the JSON values; a dot leads into an object")
    .option("--no-wait", "return at once, while the nodes build the index");
  addClusterOptions(add, TIMEOUT_MS).action(async (bucket, name, words, options) => {
    const index = { name, fields: words.flatMap((word) => word.split(",")).filter(Boolean) };
    const changed = await alter(terminal, options, { name: bucket, addIndexes: [index] });
    const state = options.wait ? await untilReady(terminal, options, bucket, name) : undefined;
    const { ready, entries, longLists } = state ?? {};
    if (options.json) return printJson(terminal, { ...changed, ready, entries, longLists });
    print(terminal, `${bucket} has the ${indexToText(index, state)}`);
    if (state === undefined) return;
    const keys = entries === 0 ? await countKeys(options, bucket) : undefined;
    for (const warning of indexWarnings(bucket, state, keys)) note(terminal, warning);
  });
  const drop = command
    .command("drop")
    .description("drop an index; the keys stay")
    .argument("<bucket>")
    .argument("<name>");
  addClusterOptions(drop, TIMEOUT_MS).action(async (bucket, name, options) => {
    const changed = await alter(terminal, options, { name: bucket, dropIndexes: [name] });
    if (options.json) return printJson(terminal, changed);
    print(terminal, `${bucket} has no index ${name}${changed.unchanged ? ", as before" : " now"}`);
  });
  command.on("command:*", ([word]: string[]) => {
    const advice = '"coterie bucket show BUCKET" lists the indexes of a bucket';
    throw new CliError("usage", `there is no command "${word}"; there are add, drop. ${advice}`);
  });
}

export const help = (program: string): string => `
Clients go on working meanwhile. The nodes go on building if you stop the command. "bucket show" lists the indexes of a
bucket, and "query" reads one.

Examples:
  ${program} index add orders byEmail email at
  ${program} index drop orders byEmail`;

async function alter(
  terminal: Terminal,
  options: ClusterOptions,
  request: {
    name: string;
    addIndexes?: { name: string; fields: string[] }[];
    dropIndexes?: string[];
  },
) {
  const { bucket, unheard, unchanged } = await new ClusterAdmin(options).command(
    "alterBucket",
    request,
  );
  if (unheard.length > 0) {
    const warning = `warning: ${nodesInWords(unheard)} did not confirm, and will hear of it from other nodes`;
    note(terminal, warning);
  }
  return { bucket: bucketToJson(bucket!), unheard, unchanged };
}

/** Waits until every owner that answers has built the index. */
async function untilReady(
  terminal: Terminal,
  options: ClusterOptions,
  bucket: string,
  name: string,
): Promise<IndexState> {
  const line = progressLines(terminal, options.json);
  const bar = terminalBar(terminal, "{bar} {percentage}% built  {eta_formatted} to go");
  bar.start(1_000, 0);
  let builtMs: number | undefined;
  let share = 0;
  try {
    const backoff = new Backoff(PAUSE_MS);
    for (;;) {
      const request = { name: bucket, withIndexStates: true };
      const { indexStates } = await new ClusterAdmin(options).ask("showBucket", request);
      const state = indexStates.find((each) => each.name === name);
      if (state?.ready && state.building.length === 0) return state;
      // The mean falls when an owner that is ahead does not answer.
      share = Math.max(share, state?.building.length ? state.builtShare : 0);
      bar.update(Math.floor(1_000 * share));
      if (!terminal.stderr.isTTY) line(`${Math.floor(100 * share)} % built`);
      // Nobody who answers is at work, so waiting helps only if nodes return or hear of the index.
      builtMs = state?.building.length ? undefined : (builtMs ?? performance.now());
      if (builtMs !== undefined && performance.now() - builtMs > options.timeoutMs)
        throw notReady(bucket, name, state);
      await sleep(backoff.nextMs());
    }
  } finally {
    bar.stop();
  }
}

/** Undefined if no node says it now. That is no failure, because the index is there. */
async function countKeys(options: ClusterOptions, name: string): Promise<number | undefined> {
  const shown = new ClusterAdmin(options).ask("showBucket", { name, withSize: true });
  return (await ifAnswered(shown))?.size?.keys;
}

function notReady(bucket: string, name: string, state: IndexState | undefined): CliError {
  if (state === undefined)
    return new CliError("invalid", `somebody has dropped the index "${name}" of "${bucket}" again`);
  const why = `${nodesInWords(state.unheard) || "replicas that recover"} cannot answer for it`;
  return new CliError(
    "unavailable",
    `the index "${name}" is added, but ${why}: see "coterie status"`,
  );
}
