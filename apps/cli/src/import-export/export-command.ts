import { once } from "node:events";
import { tmpdir } from "node:os";
import type { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import type { Command } from "@commander-js/extra-typings";
import { type Directory, openBackup, saveBucket } from "@coterie/backup";
import type { BucketInfo } from "@coterie/client";
import { linearizableGapsInWords } from "../backup/backup-text.ts";
import { flawInWords } from "../backup/damage-text.ts";
import { withWordedFaults } from "../backup/fault-text.ts";
import { localDirectory } from "../backup/local-directory.ts";
import { markInWords } from "../backup/moments-text.ts";
import { withCluster } from "../backup/remote-cluster.ts";
import { CliError } from "../cli-error.ts";
import { onUserFiles } from "../data-files.ts";
import { addReadOptions } from "../shared/connection/consistency-options.ts";
import { groupOption, inGroup } from "../shared/connection/group-option.ts";
import { groupPrefixOption, groupsOf } from "../shared/connection/range-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { moment, momentInWords } from "../shared/input/moment.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { bucketToJson } from "../shared/output/bucket-text.ts";
import { note, type Terminal } from "../shared/output/terminal.ts";
import { writeUserFile } from "../shared/output/user-file.ts";
import { printExported, secondsSince } from "../shared/transfer/summary.ts";
import { clusterTransferBar, transferBar, withProgress } from "../shared/transfer/transfer-bar.ts";
import { addTransferOptions, callOptionsOf } from "../shared/transfer/transfer-options.ts";
import { type ExportedEntry, exportLine } from "./record.ts";
import { savedEntries, withScratchDirectory } from "./saved-entries.ts";

const STDOUT: readonly (string | undefined)[] = ["-", "/dev/stdout"];
/** The ends of names that promise something other than JSON lines, plain or gzipped. */
const OTHER_FORMAT =
  /\.(csv|tsv|xlsx?|ods|xml|ya?ml|sql|parquet|avro|zip|tar|tgz|7z|bz2|xz|zst|lz4|br)(\.gz)?$/i;
const KEY_BY_KEY =
  "If no transaction runs meanwhile, or parts of one do no harm, add --no-snapshot";

function declare(command: Command) {
  const own = addReadOptions(command)
    .argument("<bucket>")
    .argument(
      "[file]",
      "file for the JSON lines, gzipped if its name ends in .gz (default: stdout, which is also `-`)",
    )
    .addOption(groupOption("only the keys of this group"))
    .addOption(groupPrefixOption())
    .option(
      "--snapshot",
      "all keys of a linearizable bucket as at one moment (the default for such a bucket)",
    )
    .option("--no-snapshot", "read key by key, and accept parts of transactions")
    .option(
      "--backup <directory>",
      "read the bucket from this backup, and not from the cluster",
      notEmpty,
    )
    .option(
      "--at <time>",
      'with --backup: the moment, such as 09:59 or "15m ago" (default: the newest)',
      moment,
    )
    .option(
      "--accept-loss",
      "with --backup: export the bucket although writes or parts of transactions may be missing",
    );
  return addTransferOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (name, path, options) => {
    const file = STDOUT.includes(path) ? undefined : path;
    const beganMs = performance.now();
    if (options.at !== undefined && options.backup === undefined)
      throw new CliError("usage", "only a backup has earlier moments: name one with --backup");
    if (options.acceptLoss && options.backup === undefined)
      throw new CliError("usage", "--accept-loss needs --backup");
    if (options.snapshot === false && options.backup !== undefined)
      throw new CliError("usage", "--no-snapshot does not fit --backup: leave it out");
    if (OTHER_FORMAT.test(file ?? ""))
      throw new CliError(
        "usage",
        `an export has JSON lines, and the name ${file} promises another format: let it end in .ndjson or .ndjson.gz`,
      );
    if (/\.json(\.gz)?$/i.test(file ?? "") && !options.json)
      note(terminal, "the file gets a line of JSON for each key, and not one JSON array");
    const write: Write = (source) =>
      file === undefined
        ? writeEntries(terminal, source, terminal.stdout, options)
        : writeExport(file, (output) => writeEntries(terminal, source, output, options));
    const records = await withWordedFaults(() =>
      options.backup === undefined
        ? fromCluster(terminal, name, options, write)
        : fromBackup(terminal, localDirectory(options.backup), name, options, write),
    );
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

Only you can read a new file. A linearizable bucket is exported as at one moment, so each transaction is whole. That needs
the permission for backups, and room for the bucket in the temporary directory. Lines from such a snapshot or from a
backup have an empty context and no order. Other exports are in the order of "keys".

Examples:
  ${program} export carts carts.ndjson
  ${program} export carts carts.ndjson.gz
  ${program} export orders acme.ndjson --group-prefix acme/
  ${program} export carts carts.ndjson --backup ./live --at "15m ago"`;

interface Source {
  readonly info: Parameters<typeof exportLine>[0];
  readonly entries: AsyncIterable<ExportedEntry>;
  /** The entries are read from the cluster while they are written. */
  readonly isLive?: true;
}

/** Returns the number of records. */
type Write = (source: Source) => Promise<number>;

/** A new file is as private as the data directories and backups that have the same values. */
function writeExport(file: string, write: (output: Writable) => Promise<number>): Promise<number> {
  const zipped = async (output: Writable): Promise<number> => {
    const gzip = createGzip();
    const [records] = await Promise.all([
      write(gzip).finally(() => gzip.end()),
      pipeline(gzip, output, { end: false }),
    ]);
    return records;
  };
  return writeUserFile(file, /\.gz$/i.test(file) ? zipped : write, 0o600);
}

function fromCluster(
  terminal: Terminal,
  name: string,
  options: Options,
  write: Write,
): Promise<number> {
  return withExistingBucket(options, name, (bucket, info) => {
    if (options.snapshot ?? info.mode === "linearizable")
      return fromCut(terminal, info, options, write);
    const { concurrency, r, group } = options;
    const asked = { ...callOptionsOf(options), ...groupsOf(options), r, concurrency };
    return write({
      info,
      isLive: true,
      entries: inGroup(bucket, group).entries(asked),
    });
  });
}

/** Later rows replace earlier ones. So the bucket is saved as in a backup first, and exported from there. */
function fromCut(
  terminal: Terminal,
  { name, mode }: BucketInfo,
  options: Options,
  write: Write,
): Promise<number> {
  if (mode !== "linearizable")
    throw new CliError(
      "usage",
      `only linearizable buckets have transactions, and "${name}" is none: leave out --snapshot`,
    );
  const work = async (path: string): Promise<number> => {
    const directory = localDirectory(path);
    const bar = clusterTransferBar(terminal, undefined, options);
    const onProgress = (_: number, __: number, rows: number): void => bar.update(0, rows);
    const { manifest, unread } = await withWordedFaults(() =>
      withCluster(options, (cluster) =>
        saveBucket({ cluster, directory, patienceMs: options.timeoutMs, onProgress }, name),
      ),
    )
      .catch((error: unknown) => {
        if (!(error instanceof CliError) || error.code !== "forbidden") throw error;
        const cure = `An export with whole transactions needs that permission. ${KEY_BY_KEY}`;
        throw new CliError("forbidden", `${error.message}. ${cure}`);
      })
      .finally(bar.stop);
    if (manifest.droppedBuckets?.includes(name))
      throw new CliError("bucket_unknown", `bucket "${name}" was dropped during the export`);
    if (manifest.endedAt === undefined) {
      const nodes = [...unread].map(([node, reason]) => `${node} (${reason})`).join(", ");
      throw new CliError(
        "unavailable",
        `the keys cannot be brought to one moment without ${nodes}: try again later`,
      );
    }
    const backup = await openBackup(directory);
    const saved = manifest.buckets.find((bucket) => bucket.name === name)!;
    return write({
      info: infoOf(saved),
      entries: savedEntries(backup, backup.timeline.newest, saved, options),
    });
  };
  return onUserFiles(`cannot write to ${tmpdir()}, which TMPDIR changes`, () =>
    withScratchDirectory(tmpdir(), work),
  );
}

async function fromBackup(
  terminal: Terminal,
  directory: Directory,
  name: string,
  options: Options,
  write: Write,
): Promise<number> {
  const { at, acceptLoss } = options;
  const backup = await openBackup(directory, { acceptLoss });
  for (const flaw of backup.flaws) note(terminal, `warning: ${flawInWords(flaw)}`);
  const mark = backup.choose(at, { role: "at", buckets: [name], acceptLoss });
  const state = backup.stateAt(mark);
  const bucket = state.buckets.find((each) => each.name === name);
  if (bucket === undefined)
    throw new CliError(
      "bucket_unknown",
      `the backup has no bucket "${name}"${backup.manifest.follows ? " at this moment" : ""}`,
    );
  const { manifest } = backup;
  // An export has no fences anyway, and the release that saved none had no transactions.
  const gaps =
    manifest.follows || !manifest.hasFences ? [] : [...linearizableGapsInWords(manifest, name)];
  if (mark.incompleteBuckets.includes(name) || state.droppedBuckets?.includes(name))
    gaps.push(`the backup may lack writes of "${name}"`);
  if (gaps.length > 0 && !acceptLoss)
    throw new CliError("storage", `${gaps.join("; ")}. To export what it has, add --accept-loss`);
  for (const gap of gaps) note(terminal, `warning: ${gap}`);
  if (at?.ms !== undefined) note(terminal, `--at is ${momentInWords(at.ms)}`);
  if (!options.json) note(terminal, `exporting ${markInWords(mark)}`);
  return write({ info: infoOf(bucket), entries: savedEntries(backup, mark, bucket, options) });
}

function infoOf(bucket: Parameters<typeof bucketToJson>[0]): Source["info"] {
  return bucketToJson(bucket) as Source["info"];
}

async function writeEntries(
  terminal: Terminal,
  { info, entries, isLive }: Source,
  output: NodeJS.WritableStream,
  options: Options,
): Promise<number> {
  const writeAll = async (onProgress: (records: number) => void): Promise<number> => {
    let records = 0;
    for await (const entry of entries) {
      if (!output.write(`${exportLine(info, entry, options.group)}\n`)) await once(output, "drain");
      onProgress(++records);
    }
    return records;
  };
  return withProgress(terminal, options, writeAll, isLive ? clusterTransferBar : transferBar);
}
