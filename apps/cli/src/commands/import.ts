import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { type Command, Option } from "@commander-js/extra-typings";
import type { RawBucket, Store } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import { clusterTime } from "../cluster/cluster-time.ts";
import { addWriteOptions, readForWrite } from "../cluster/consistency-options.ts";
import { groupOption } from "../cluster/group-option.ts";
import { withStore } from "../cluster/with-store.ts";
import type { OptionsOf } from "../input/option-types.ts";
import { ttl } from "../input/ttl.ts";
import { valueToJson } from "../output/key-value-text.ts";
import { note, print, type Terminal } from "../output/terminal.ts";
import { visible } from "../output/visible.ts";
import { StopSignal } from "../process/stop-signal.ts";
import { CELL_SYNTAXES } from "../transfer/cell-syntax.ts";
import { BEGINNING, Checkpoint, type Progress } from "../transfer/checkpoint.ts";
import { type Conflicts, ContestedKeys } from "../transfer/contested-keys.ts";
import { importLines, type LineOutcome, placeOf } from "../transfer/import-lines.ts";
import { ImportTally } from "../transfer/import-tally.ts";
import { makeExportedBucket } from "../transfer/make-exported-bucket.ts";
import { FORMATS, type Records, readRecords, unitOf } from "../transfer/read-records.ts";
import { parseLine } from "../transfer/record.ts";
import { intoGroup, type RecordShape } from "../transfer/record-shape.ts";
import { conflictsText, printImported, secondsSince } from "../transfer/summary.ts";
import { type TransferBar, transferBar } from "../transfer/transfer-bar.ts";
import { addTransferOptions, callOptionsOf } from "../transfer/transfer-options.ts";

const KEY_SEPARATOR = "/";
const SAVE_EVERY_MS = 1_000;
/** Further malformed records and failed writes are counted but not shown. */
const SHOWN_MAX = 100;
/** Number of records that a dry run shows. */
const PREVIEWED_MAX = 5;

function declare(command: Command) {
  const own = addWriteOptions(command)
    .argument("<bucket>", "bucket; its first use creates it with default settings")
    .argument(
      "<file>",
      "file with JSON lines, a JSON array, CSV or TSV, plain or gzipped; `-` reads stdin",
    )
    .option(
      "--key <field>",
      "field or column with the key of each record, such as `id` or `address.zip`; repeat it to combine several. Not needed for files from `export`",
      (field: string, fields: readonly string[] = []) => [...fields, field],
    )
    .option("--key-separator <text>", "text between the parts of a combined key", KEY_SEPARATOR)
    .addOption(groupOption("put all records into the group of this name").conflicts("groupField"))
    .option("--group-field <field>", "field or column with the group of each record")
    .option("--value <field>", "field to store (default: the whole record)")
    .option(
      "--ttl <duration>",
      "time from its write after which each record expires, unless it has an expiry from `export`: 90s, 15m, 12h, 30d",
      ttl,
    )
    .addOption(
      new Option(
        "--format <name>",
        "format of the file, if it is not recognised correctly",
      ).choices(FORMATS),
    )
    .addOption(
      new Option(
        "--cells <syntax>",
        "how a table writes its cells: in quotation marks where needed, as they are, or with the backslashes of PostgreSQL's COPY",
      ).choices(CELL_SYNTAXES),
    )
    .option("--encoding <name>", "encoding of a file that is not Unicode, such as windows-1252")
    .option("--replace", "replace existing values of a key instead of keeping both")
    .option("--dry-run", "read the whole file and show the first records, but write nothing");
  return addTransferOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((bucket, file, options) =>
    options.dryRun === true
      ? tryOut(terminal, bucket, file, options)
      : importFile(terminal, bucket, file, options),
  );
}

export const help = (program: string): string => `
Cells of a table are stored as text, so 007 stays 007. Of several records with one key, the last one wins in buckets of mode
lww and with --replace, and ordinary buckets keep all. To import the same file again in the same way changes nothing: records
that were deleted or replaced since are skipped and counted, and --replace brings them back. An import that was stopped
continues where it was; FILE.coterie-import stores the position. A record from \`export\` replaces the values that the
export had read. Any other record is kept beside existing values that differ from it, unless you add --replace. A
bucket that does not exist yet gets the mode and time to live that the export names.

Exit codes:
  0  all records are written
  2  some records are malformed or were refused; all others are written, up to where the file could be read
  4  some writes failed
  5  some writes are in doubt

Examples:
  ${program} import people people.csv --key id --dry-run
  ${program} import cities cities.ndjson --key country --key id
  ${program} import messages chat.csv --group-field room --key time
  ${program} export carts carts.ndjson && ${program} import carts carts.ndjson
  curl -s https://example.com/dump.gz | ${program} import events - --key _id`;

async function importFile(
  terminal: Terminal,
  bucketName: string,
  file: string,
  options: Options,
): Promise<void> {
  const beganMs = performance.now();
  const bytes = file === "-" ? undefined : await sizeOf(file);
  const shape = shapeOf(options);
  await withStore(options, async (store) => {
    if (store.rawBucket(bucketName).hasDataTypes) {
      throw new CliError(
        "invalid",
        `nothing is imported: bucket "${bucketName}" has data types, which take changes and no whole values. Import into another bucket, or use \`add\` and \`incr\``,
      );
    }
    const { clusterId } = store;
    const { buckets } = await new ClusterAdmin(options).ask("listBuckets", {});
    const job = {
      clusterId,
      bucket: bucketName,
      generation: buckets.find(({ name }) => name === bucketName)?.generation,
      key: nameOf(shape),
      settings: nameOfRest(options),
    };
    const checkpoint = bytes === undefined ? undefined : new Checkpoint(file, job);
    const from = (await checkpoint?.load()) ?? BEGINNING;
    const records = await open(terminal, file, from, options, (text) => bar.say(text));
    if (from.lines > 0) {
      note(terminal, `continuing after ${unitOf(records.format)} ${from.lines}`);
    }
    if (records.remark !== undefined) note(terminal, records.remark);
    const bar = transferBar(terminal, bytes, options);
    const parts = { store, bucketName, shape, options, records, from, checkpoint, bar };
    const fileImport = new FileImport(parts);
    const { tally } = fileImport;
    await fileImport.write();
    const conflicts = await fileImport.conflicts();
    const summary = tally.summary(conflicts?.count ?? 0, secondsSince(beganMs));
    printImported(terminal, summary, options.json === true);
    if (conflicts !== undefined && options.json !== true) {
      print(terminal, conflictsText(terminal, bucketName, conflicts, options));
    }
    tally.check();
  });
}

interface FileImportParts {
  readonly store: Store;
  readonly bucketName: string;
  readonly shape: RecordShape | undefined;
  readonly options: Options;
  readonly records: Records;
  /** Where an earlier import of this file was stopped. */
  readonly from: Progress;
  /** Undefined if the file can be read only once. */
  readonly checkpoint: Checkpoint | undefined;
  readonly bar: TransferBar;
}

/** Writes the records of one file, shows the progress, and keeps it for the next import if this one is stopped. */
class FileImport {
  readonly tally: ImportTally;
  readonly #parts: FileImportParts;
  readonly #bucket: RawBucket;
  readonly #contested = new ContestedKeys();

  constructor(parts: FileImportParts) {
    const { store, bucketName, from, records } = parts;
    this.tally = new ImportTally(from, records.format);
    this.#parts = parts;
    this.#bucket = store.rawBucket(bucketName);
  }

  /** Resolves when all records are written that can be, or when a signal has come. */
  async write(): Promise<void> {
    const { tally } = this;
    const { records, checkpoint, bar, options } = this.#parts;
    const stop = new StopSignal();
    const save = saver(checkpoint, bar.say);
    const faultOf = faultTeller(options.json === true);
    try {
      for await (const outcome of await this.#outcomes(stop.until(records.lines))) {
        tally.add(outcome);
        const isFault = outcome.type === "malformed" || outcome.type === "failed";
        if (isFault && tally.faults <= SHOWN_MAX) bar.say(faultOf(outcome));
        bar.update(tally.progress.offset, tally.records);
        await save.ifDue(tally.progress, SAVE_EVERY_MS);
      }
    } finally {
      bar.stop();
      stop.release();
    }
    tally.stoppedBy = stop.signal;
    if (tally.isWorthRepeating) await save.ifDue(tally.progress, 0);
    else await save.remove();
  }

  /** The written keys that have several values now. Undefined if there are none, or if they cannot be read. */
  async conflicts(): Promise<Conflicts | undefined> {
    // Without a cluster that answers, each of these reads would last as long as it may.
    if (!this.tally.isUndisturbed) return undefined;
    const { options } = this.#parts;
    const read = readForWrite(callOptionsOf(options), this.#bucket);
    return this.#contested.conflicts(this.#bucket, options.concurrency, read);
  }

  async #outcomes(lines: Records["lines"]): Promise<AsyncIterable<LineOutcome>> {
    const { store, bucketName, shape, options, from, bar } = this.#parts;
    const known = (await store.buckets()).find(({ name }) => name === bucketName);
    // An earlier import would have sent the same operation ids, and made the bucket.
    const firstAttempt = known === undefined && from === BEGINNING;
    return importLines(lines, from, {
      bucket: this.#bucket,
      shape,
      group: options.group,
      ttlMs: options.ttl,
      clusterTime: clusterTime(new ClusterAdmin(options)),
      replace: options.replace === true,
      mode: known?.mode,
      contested: this.#contested,
      write: { ...callOptionsOf(options), w: options.w, firstAttempt },
      concurrency: options.concurrency,
      prepare: (kind) => makeExportedBucket(store, bucketName, kind, options, bar.say),
    });
  }
}

/** Reads everything like an import, but writes nothing and needs no cluster. */
async function tryOut(
  terminal: Terminal,
  bucket: string,
  file: string,
  options: Options,
): Promise<void> {
  if (file !== "-") await sizeOf(file);
  const { lines, format, remark } = await open(terminal, file, BEGINNING, options, (text) =>
    note(terminal, text),
  );
  const faultOf = faultTeller(options.json === true);
  if (remark !== undefined) note(terminal, remark);
  const shape = shapeOf(options);
  let good = 0;
  let malformed = 0;
  let [last, isCut] = [0, false];
  for await (const line of lines) {
    const { text, fault: unreadable = "" } = line;
    isCut = line.stopsReading === true;
    if (!isCut) last = line.number;
    if (text?.trim() === "") continue;
    const record =
      text === undefined ? unreadable : intoGroup(parseLine(text, bucket, shape), options.group);
    if (typeof record === "string") {
      if (++malformed <= SHOWN_MAX) {
        const outcome = {
          ...placeOf(line),
          type: "malformed",
          detail: record,
          inDoubt: false,
        } as const;
        note(terminal, faultOf(outcome));
      }
    } else if (++good <= PREVIEWED_MAX) {
      const [group, key] = [record.group, record.key].map(
        (name) => name && JSON.stringify(Buffer.from(name).toString()),
      );
      const values = record.values.map(valueToJson).join(",");
      print(terminal, `{${group ? `"group":${group},` : ""}"key":${key},"values":[${values}]}`);
    }
  }
  const counts = { wouldWrite: good, malformed, format };
  const words = `${recordsOf(good)} of ${format} would be written, ${malformed} malformed`;
  print(terminal, options.json === true ? JSON.stringify(counts) : words);
  const more = isCut ? `: nothing after ${unitOf(format)} ${last} was read` : "";
  if (malformed > 0) throw new CliError("invalid", `${recordsOf(malformed)} malformed${more}`);
}

function recordsOf(count: number): string {
  return count === 1 ? "1 record" : `${count} records`;
}

function shapeOf({ key, keySeparator, value, groupField }: Options): RecordShape | undefined {
  if (key !== undefined) return { keyFields: key, keySeparator, valueField: value, groupField };
  if ((value ?? groupField) === undefined) return undefined;
  const [flag, own] = value === undefined ? ["--group-field", "groups"] : ["--value", "values"];
  throw new CliError(
    "usage",
    `${flag} needs --key: records from \`export\` contain their own ${own}`,
  );
}

/**
 * Names the shape for the checkpoint. If the key field says everything, that is the whole name, as in earlier releases.
 */
function nameOf(shape: RecordShape | undefined): string | undefined {
  if (shape === undefined) return undefined;
  const { keyFields, valueField } = shape;
  return keyFields.length === 1 && valueField === undefined ? keyFields[0] : JSON.stringify(shape);
}

/** Names the other options that change what is written, for the checkpoint. */
function nameOfRest(options: Options): string {
  const { ttl: ttlMs, replace, encoding, format, cells, group, groupField } = options;
  // Earlier releases name only the first two. So their checkpoints still fit where nothing else is given.
  const rest = { encoding, format, cells, group, groupField };
  const named = Object.values(rest).some((each) => each !== undefined) ? [rest] : [];
  return JSON.stringify([ttlMs ?? null, replace === true, ...named]);
}

function open(
  terminal: Terminal,
  file: string,
  from: Progress,
  { format, encoding, cells, key = [], keySeparator }: Options,
  say: (sentence: string) => void,
): Promise<Records> {
  if (key.length < 2 && keySeparator !== KEY_SEPARATOR) {
    note(terminal, "--key-separator has no effect without a second --key");
  }
  // Node's default size of pieces. Larger ones survive a small garbage collection, and pile up until a full one.
  const read = (offset: number): AsyncIterable<Uint8Array> =>
    file === "-" ? (terminal.stdin as AsyncIterable<Uint8Array>) : bytesOf(file, offset);
  const start = { offset: from.offset, number: from.lines + 1 };
  return readRecords(read, start, { format, encoding, cells, say, keyFields: key });
}

async function* bytesOf(file: string, start: number): AsyncGenerator<Uint8Array> {
  try {
    // A pipe has no positions, and refuses to begin even at the first one.
    const place = start === 0 ? {} : { start };
    yield* createReadStream(file, place) as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw new CliError("usage", `cannot read ${file}: ${(error as Error).message}`);
  }
}

/** Saves the progress from time to time. If that fails, the import continues without a checkpoint. */
function saver(checkpoint: Checkpoint | undefined, say: (text: string) => void) {
  let savedMs = performance.now();
  let target = checkpoint;
  return {
    async ifDue(progress: Progress, everyMs: number): Promise<void> {
      if (target === undefined || performance.now() - savedMs < everyMs) return;
      try {
        await target.save(progress);
        savedMs = performance.now();
      } catch (error) {
        const { path } = target;
        target = undefined;
        const { code } = error as NodeJS.ErrnoException;
        say(
          `cannot write ${path} (${code}): if the import is stopped, it will start from the beginning next time`,
        );
      }
    },
    async remove(): Promise<void> {
      await target?.remove().catch(() => {});
    },
  };
}

/** Returns a function that says what is wrong with a record. */
function faultTeller(json: boolean) {
  return ({ line, record, type, detail, inDoubt }: Omit<LineOutcome, "progress">): string => {
    if (json) {
      const message = detail;
      return JSON.stringify({ line, record, type, message, ...(inDoubt ? { inDoubt } : {}) });
    }
    const place = record === undefined ? `line ${line}` : `record ${record} (line ${line})`;
    const what = type === "failed" ? "failed" : "cannot be written";
    return `${place} ${inDoubt ? "may or may not be written" : what}: ${visible(detail)}`;
  };
}

/** Undefined for a pipe, such as `<(zcat dump.gz)` in a shell. It can be read only once. */
async function sizeOf(file: string): Promise<number | undefined> {
  try {
    const found = await stat(file);
    if (!found.isDirectory()) return found.isFile() ? found.size : undefined;
  } catch (error) {
    throw new CliError("usage", `cannot read ${file}: ${(error as Error).message}`);
  }
  throw new CliError("usage", `${file} is a directory, not a file`);
}
