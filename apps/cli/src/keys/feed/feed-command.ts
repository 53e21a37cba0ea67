import { spawn } from "node:child_process";
import { once } from "node:events";
import { fstatSync, fsyncSync } from "node:fs";
import type { Command } from "@commander-js/extra-typings";
import { type BucketInfo, CoterieError, type RawBucket } from "@coterie/client";
import { nodesInWords } from "@coterie/core";
import { CliError } from "../../cli-error.ts";
import { exportLine } from "../../import-export/record.ts";
import { cliErrorOf } from "../../shared/connection/client-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions, type ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { withExistingBucket } from "../../shared/connection/with-store.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { readPosition, writePosition } from "../../shared/input/position-file.ts";
import { ttl, ttlToText } from "../../shared/input/ttl.ts";
import {
  note,
  print,
  printJson,
  programName,
  type Terminal,
} from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";

const TIMEOUT_MS = 30_000;

function declareRead(command: Command) {
  const read = command
    .command("read")
    .description("print a line of JSON for each key that has changed since the last call")
    .argument("<bucket>")
    .argument(
      "[program...]",
      "gets each page of lines on its stdin. The position is saved when it has ended with exit code 0",
    )
    .requiredOption(
      "--cursor-file <file>",
      "keeps the position. If it does not exist, reading begins now",
      notEmpty,
    )
    .option("--follow", "wait for further changes");
  return addClusterOptions(
    read,
    TIMEOUT_MS,
    "milliseconds without progress until it fails, or warns with --follow",
  );
}

/** Resolves when the lines cannot be lost any more. */
type Deliver = (lines: string) => Promise<void>;
type ReadOptions = OptionsOf<typeof declareRead> & { readonly deliver: Deliver };

export function define(command: Command, terminal: Terminal): void {
  const enable = command
    .command("enable")
    .description("record which keys of a bucket change, or change for how long")
    .argument("<bucket>")
    .option(
      "--keep <duration>",
      "how long a reader may be away: 15m, 12h, 7d (default: as before, or 24h)",
      ttl,
    );
  addClusterOptions(enable, TIMEOUT_MS).action((name, options) =>
    setFeed(terminal, name, true, options, options.keep),
  );
  const disable = command
    .command("disable")
    .description("stop recording; all cursors expire")
    .argument("<bucket>");
  addClusterOptions(disable, TIMEOUT_MS).action((name, options) =>
    setFeed(terminal, name, false, options),
  );
  declareRead(command).action((name, program, options) => {
    const fd = descriptorOf(terminal.stdout);
    const output = fd === undefined ? undefined : fstatSync(fd);
    if (program.length === 0 && (output?.isFIFO() || output?.isSocket())) {
      const cure = "name that program after `--`, as in `-- ./handle.sh`, or append to a file";
      const why = "changes that wait in a pipe are lost if the program that reads it fails";
      throw new CliError("usage", `${why}: ${cure}`);
    }
    const deliver: Deliver = (text) =>
      program.length === 0 ? writeOut(terminal, text) : handOver(program, text);
    return withExistingBucket(options, name, (bucket, info) =>
      readFeed(terminal, bucket, info, { ...options, deliver }),
    );
  });
}

export const help = (program: string): string => `
The lines are those of an export. A deleted key has no values. A key may come more than once. The lines go to a
terminal, a file or a program that you name. A pipe is refused, because it cannot tell which lines were handled.

Examples:
  ${program} feed enable users --keep 7d
  ${program} feed read users --cursor-file users.cursor >> users.ndjson
  ${program} feed read users --cursor-file users.cursor --follow -- ./handle.sh`;

async function setFeed(
  terminal: Terminal,
  bucket: string,
  enabled: boolean,
  options: ClusterOptions,
  keepMsAsked = 0,
): Promise<void> {
  const request = { bucket, enabled, keepMs: keepMsAsked };
  const { keepMs, changed, unheard } = await new ClusterAdmin(options).command("setFeed", request);
  const state = enabled ? `a feed that keeps changes for ${ttlToText(keepMs)}` : "no feed";
  if (options.json) printJson(terminal, { bucket, enabled, keepMs, changed, unheard });
  else print(terminal, `${bucket} has ${state}${changed ? " now" : ", as before"}`);
  if (unheard.length === 0) return;
  note(
    terminal,
    `warning: ${nodesInWords(unheard)} did not confirm, and will hear of it from other nodes`,
  );
}

async function readFeed(
  terminal: Terminal,
  bucket: RawBucket,
  info: BucketInfo,
  options: ReadOptions,
): Promise<void> {
  const { cursorFile: file, timeoutMs } = options;
  let cursor = readPosition(file, "cursor");
  // To begin now could hide a gap.
  if (cursor === "")
    throw new CliError("usage", `${file} is empty: put its cursor back, or delete it to begin now`);
  if (cursor === undefined) {
    cursor = await bucket.feedCursor({ timeoutMs });
    await writePosition(file, cursor);
    note(
      terminal,
      `${visible(file)} does not exist, so reading begins now: earlier changes are left out, except those of nodes that are down now`,
    );
  }
  try {
    await printPages(terminal, bucket, info, cursor, options);
  } catch (error) {
    if (!(error instanceof CoterieError && ["CURSOR_EXPIRED", "INVALID"].includes(error.code)))
      throw error;
    // A cursor that is invalid here may be the only one of another bucket or cluster.
    const step =
      error.code === "INVALID" ? `name a new file in place of ${file}` : `delete ${file}`;
    const advice = `To begin again, ${step}, repeat this command, and then export the bucket`;
    throw cliErrorOf(error, `${error.message}. ${advice}`);
  }
}

async function printPages(
  terminal: Terminal,
  bucket: RawBucket,
  info: BucketInfo,
  from: string,
  { cursorFile, follow, timeoutMs, deliver }: ReadOptions,
): Promise<void> {
  let saved = from;
  let progressMs = performance.now();
  let cause: string | undefined;
  const onRetry = (error: CoterieError): void => {
    cause = cliErrorOf(error).message;
  };
  const pages = bucket.feed({ cursor: from, timeoutMs, onRetry });
  for await (const { entries, cursor, caughtUp } of pages) {
    const lines = entries.map(({ read, ...key }) => exportLine(info, { ...key, ...read }));
    if (lines.length > 0) await deliver(`${lines.join("\n")}\n`);
    if (cursor !== saved) await writePosition(cursorFile, cursor);
    if (caughtUp && !follow) return;
    if (caughtUp || cursor !== saved || lines.length > 0) {
      progressMs = performance.now();
      cause = undefined;
    }
    saved = cursor;
    if (performance.now() - progressMs < timeoutMs) continue;
    cause ??= `nodes are down or recovering. See "${programName(terminal)} status"`;
    const stall = `the feed cannot catch up: ${cause}`;
    if (!follow) throw new CliError("unavailable", `${stall}. The same command goes on later`);
    note(terminal, `warning: ${stall}`);
    progressMs = performance.now();
  }
}

/** Resolves when the system has the text. A file is synced, or a power cut could keep the cursor and lose the lines. */
async function writeOut({ stdout }: Terminal, text: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    stdout.write(text, (error) => (error ? reject(error) : resolve()));
  });
  const fd = descriptorOf(stdout);
  if (fd !== undefined && fstatSync(fd).isFile()) fsyncSync(fd);
}

function descriptorOf(stream: Terminal["stdout"]): number | undefined {
  return "fd" in stream && typeof stream.fd === "number" ? stream.fd : undefined;
}

/** Runs the program with the text as its input. Throws `CliError` unless it succeeds. */
async function handOver([program, ...args]: readonly string[], text: string): Promise<void> {
  let fault: string;
  try {
    const child = spawn(program!, args, { stdio: ["pipe", "inherit", "inherit"] });
    // Only the exit code says whether a program that reads no further has succeeded.
    child.stdin.on("error", () => {}).end(text);
    const [code, signal] = await once(child, "exit");
    if (code === 0) return;
    fault = `has ended with ${signal ?? `exit code ${code}`}`;
  } catch (error) {
    fault = `was not run (${(error as Error).message})`;
  }
  throw new CliError(
    "handler_failed",
    `"${program}" ${fault}: the same command delivers these changes again`,
  );
}
