import { once } from "node:events";
import type { BucketInfo, RawBucket } from "@coterie/client";
import type { Command } from "commander";
import { CliError } from "../cli-error.ts";
import { addReadOptions } from "../cluster/consistency-options.ts";
import { type GroupOption, groupOption, inGroup } from "../cluster/group-option.ts";
import { withStore } from "../cluster/with-store.ts";
import { programName, type Terminal } from "../output/terminal.ts";
import { writeUserFile } from "../output/user-file.ts";
import { exportLine } from "../transfer/record.ts";
import { printExported, secondsSince } from "../transfer/summary.ts";
import { transferBar } from "../transfer/transfer-bar.ts";
import {
  addTransferOptions,
  callOptionsOf,
  type TransferOptions,
} from "../transfer/transfer-options.ts";

interface Options extends TransferOptions, GroupOption {}

const STDOUT: readonly (string | undefined)[] = ["-", "/dev/stdout"];

export function define(command: Command, terminal: Terminal): void {
  addReadOptions(command)
    .argument("<bucket>")
    .argument("[file]", "output file (default: stdout, which is also `-`)")
    .addOption(groupOption("only the keys of this group"))
    .action((bucket: string, file: string | undefined, options: Options) =>
      exportBucket(terminal, bucket, STDOUT.includes(file) ? undefined : file, options),
    );
  addTransferOptions(command);
  const program = programName(terminal);
  command.addHelpText(
    "after",
    `
Writes one line for each key: {"bucket","key","values","encodings","context"}, and "expiresAtMs" if a value expires.
A key in a group also has "group", and its context is "groupContext".
The first line also has "definition" if the bucket is not a default one. \`${program} import\` reads this format. The
file appears when the export is complete; a named pipe gets the lines at once. Without a file, the summary goes to stderr.

JSON that parsing would change, such as 2.50 or 1e400, is written as a string with the encoding "json-text".
\`jq '.values[0] | fromjson'\` reads it.

Examples:
  ${program} export carts carts.ndjson
  ${program} export carts | gzip > carts.ndjson.gz`,
  );
}

async function exportBucket(
  terminal: Terminal,
  name: string,
  file: string | undefined,
  options: Options,
): Promise<void> {
  const beganMs = performance.now();
  const records = await withStore(options, async (store) => {
    const info = (await store.buckets()).find((bucket) => bucket.name === name);
    if (info === undefined) {
      throw new CliError("bucket_unknown", `there is no bucket "${name}"`);
    }
    const source = { info, bucket: inGroup(store.rawBucket(name), options.group) };
    return file === undefined
      ? writeEntries(terminal, source, terminal.stdout, options)
      : writeUserFile(file, (output) => writeEntries(terminal, source, output, options));
  });
  const summary = { records, failed: 0, seconds: secondsSince(beganMs) };
  const to = file === undefined ? { ...terminal, stdout: terminal.stderr } : terminal;
  printExported(to, summary, options.json === true);
}

interface Source {
  readonly info: BucketInfo;
  readonly bucket: RawBucket;
}

async function writeEntries(
  terminal: Terminal,
  { info, bucket }: Source,
  output: NodeJS.WritableStream,
  options: Options,
): Promise<number> {
  const bar = transferBar(terminal, undefined);
  let records = 0;
  try {
    const { concurrency, r } = options;
    for await (const entry of bucket.entries({ ...callOptionsOf(options), r, concurrency })) {
      if (!output.write(`${exportLine(info, entry, options.group)}\n`)) await once(output, "drain");
      bar.update(0, ++records);
    }
    return records;
  } finally {
    bar.stop();
  }
}
