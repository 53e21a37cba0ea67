import { once } from "node:events";
import type { Command } from "@commander-js/extra-typings";
import type { BucketInfo, RawBucket } from "@coterie/client";
import { addReadOptions } from "../cluster/consistency-options.ts";
import { groupOption, inGroup } from "../cluster/group-option.ts";
import { withExistingBucket } from "../cluster/with-store.ts";
import type { OptionsOf } from "../input/option-types.ts";
import type { Terminal } from "../output/terminal.ts";
import { writeUserFile } from "../output/user-file.ts";
import { exportLine } from "../transfer/record.ts";
import { printExported, secondsSince } from "../transfer/summary.ts";
import { transferBar } from "../transfer/transfer-bar.ts";
import { addTransferOptions, callOptionsOf } from "../transfer/transfer-options.ts";

const STDOUT: readonly (string | undefined)[] = ["-", "/dev/stdout"];

function declare(command: Command) {
  const own = addReadOptions(command)
    .argument("<bucket>")
    .argument("[file]", "output file (default: stdout, which is also `-`)")
    .addOption(groupOption("only the keys of this group"));
  return addTransferOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (name, path, options) => {
    const file = STDOUT.includes(path) ? undefined : path;
    const beganMs = performance.now();
    const records = await withExistingBucket(options, name, (bucket, info) => {
      const source = { info, bucket: inGroup(bucket, options.group) };
      return file === undefined
        ? writeEntries(terminal, source, terminal.stdout, options)
        : writeUserFile(file, (output) => writeEntries(terminal, source, output, options));
    });
    const summary = { records, failed: 0, seconds: secondsSince(beganMs) };
    const to = file === undefined ? { ...terminal, stdout: terminal.stderr } : terminal;
    printExported(to, summary, options.json === true);
  });
}

export const help = (program: string): string => `
Writes one line for each key: {"bucket","key","values","encodings","context"}, and "expiresAtMs" if a value expires.
A key in a group also has "group", and its context is "groupContext". A linearizable key has its "version".
Each line also has "definition" if the bucket is not a default one. \`${program} import\` reads this format. The
file appears when the export is complete; a named pipe gets the lines at once. Without a file, the summary goes to stderr.

JSON that parsing would change, such as 2.50 or 1e400, is written as a string with the encoding "json-text".
\`jq -r '.values[0]'\` prints it with all its digits.

Examples:
  ${program} export carts carts.ndjson
  ${program} export carts | gzip > carts.ndjson.gz`;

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
  const bar = transferBar(terminal, undefined, options);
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
