import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import type { RawBucket, Store } from "@coterie/client";
import type { CallQueue } from "@coterie/client/core";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { clusterTime } from "../shared/connection/cluster-time.ts";
import { addWriteOptions, readForWrite } from "../shared/connection/consistency-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { withStore } from "../shared/connection/with-store.ts";
import { flagWords } from "../shared/input/flag-words.ts";
import { KEY_TYPES, type KeyType } from "../shared/input/key-types.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { decoderFor } from "../shared/input/text-encoding.ts";
import { ttl } from "../shared/input/ttl.ts";
import { jsonLine } from "../shared/output/json-line.ts";
import { valuesToJson } from "../shared/output/key-value-text.ts";
import { note, print, type Terminal } from "../shared/output/terminal.ts";
import { progressLines } from "../shared/output/terminal-bar.ts";
import { visible } from "../shared/output/visible.ts";
import { StopSignal } from "../shared/process/stop-signal.ts";
import { type Conflicts, ContestedKeys } from "../shared/transfer/contested-keys.ts";
import { conflictsText, printImported, secondsSince } from "../shared/transfer/summary.ts";
import { clusterTransferBar, type TransferBar } from "../shared/transfer/transfer-bar.ts";
import { addTransferOptions, callOptionsOf } from "../shared/transfer/transfer-options.ts";
import { CELL_SYNTAXES } from "./cell-syntax.ts";
import { ChangeTimes } from "./change-times.ts";
import { BEGINNING, Checkpoint, type Progress } from "./checkpoint.ts";
import { checkDataFile } from "./dynamodb-export.ts";
import { type Expiring, endOf, timeOf, withExpiry, withExpiryRemark } from "./expiring.ts";
import { TTL_MEANINGS } from "./expiry-field.ts";
import { faultTeller, placeText } from "./fault-teller.ts";
import { importLines, type LineOutcome, placeOf, recordOf, repeatInWords } from "./import-lines.ts";
import { ImportTally } from "./import-tally.ts";
import { checkFit, type ImportedTable, importedInWords } from "./imported-table.ts";
import { type ImportInput, type InputFile, inputFiles } from "./input-files.ts";
import { makeExportedBucket } from "./make-exported-bucket.ts";
import { type FileRecords, readFiles } from "./read-files.ts";
import { FORMATS } from "./read-records.ts";
import type { RecordShape } from "./record-shape.ts";
import { SeenKeys } from "./seen-keys.ts";
import { withSortKeys } from "./sort-keys.ts";

const KEY_SEPARATOR = "/";
const SAVE_EVERY_MS = 1_000;
/** Number of records that a dry run shows. */
const PREVIEWED_MAX = 5;

function declare(command: Command) {
  const own = addWriteOptions(command)
    .argument("<bucket>", "bucket; its first use creates it with default settings")
    .argument(
      "<files...>",
      "files with JSON lines, a JSON array, CSV or TSV, plain or gzipped, or directories of them; `-` reads stdin",
    )
    .option(
      "--key <field>",
      "field or column with the key of each record, such as `id` or `address.zip`; repeat it to combine several. Not needed for files from `export`",
      (field: string, fields: readonly string[] = []) => [...fields, field],
    )
    .option("--key-separator <text>", "text between the parts of a combined key", KEY_SEPARATOR)
    .option(
      "--key-types <types>",
      "how each --key sorts in a group: text, number or binary, as in text,number (default: text, or the type of DynamoDB's sort key)",
      keyTypeNames,
    )
    .addOption(groupOption("put all records into the group of this name").conflicts("groupField"))
    .option("--group-field <field>", "field or column with the group of each record")
    .option("--value <field>", "field to store (default: the whole record)")
    .option(
      "--ttl <duration>",
      "time from its write after which each record expires, unless it has an expiry from `export`: 90s, 15m, 12h, 30d",
      ttl,
    )
    .option(
      "--ttl-field <field>",
      "field or column that says when each record expires; empty, 0 and -1 give it no expiry",
      notEmpty,
    )
    .addOption(
      new Option(
        "--ttl-means <unit>",
        "what --ttl-field counts: the time since 1970, or the time that is left, as in Redis (default: seconds since 1970, and a time over five years ago is refused)",
      )
        .choices(TTL_MEANINGS)
        .conflicts("dynamodb"),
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
        "how a table writes its cells: in quotation marks where needed, the same with \\\" for a mark, as they are, or with the escapes of PostgreSQL's COPY",
      ).choices(CELL_SYNTAXES),
    )
    .option(
      "--delimiter <character>",
      "character between the cells of a table, such as ';' or tab, if it is not recognised",
      delimiterNamed,
    )
    .option(
      "--columns <names>",
      "names for the columns of a table without a header, such as id,name,city",
      columnNames,
    )
    .option(
      "--pad-rows",
      "take rows of a table that lack their last cells, and store those as empty",
    )
    .option(
      "--records <field>",
      "field of a JSON object whose array has the records, such as `data.items`",
      notEmpty,
    )
    .option("--dynamodb", "turn the typed values of a DynamoDB export into plain JSON")
    .option(
      "--accept-mismatch",
      "with --dynamodb: also import exports of another table, a second full export, or one after a gap",
    )
    .option(
      "--encoding <name>",
      "encoding of a file that is not UTF-8 and has no byte-order mark, such as windows-1252",
      encodingNamed,
    )
    .option("--replace", "replace the values that a key has")
    .option(
      "--dry-run",
      "read everything, show the first records and when records would expire, but write nothing",
    );
  return addTransferOptions(own);
}

type Options = OptionsOf<typeof declare>;

function columnNames(text: string): string[] {
  const names = text.split(",").map((name) => name.trim());
  if (!names.includes("") && new Set(names).size === names.length) return names;
  throw new InvalidArgumentError("Each column needs a name of its own.");
}

function keyTypeNames(text: string): KeyType[] {
  const types = text.split(",").map((name) => KEY_TYPES.find((type) => type === name.trim()));
  if (types.every((type) => type !== undefined)) return types;
  throw new InvalidArgumentError(`The types are ${KEY_TYPES.join(", ")}.`);
}

function encodingNamed(name: string): string {
  try {
    return decoderFor(new Uint8Array(), name).encoding;
  } catch {
    throw new InvalidArgumentError(
      "It is not known: use a name that browsers know, such as windows-949, or convert the file with iconv.",
    );
  }
}

function delimiterNamed(text: string): string {
  if (/^(tab|\\t)$/i.test(text)) return "\t";
  if (Buffer.byteLength(text) === 1 && !/["\r\n\w]/.test(text)) return text;
  throw new InvalidArgumentError("It must be tab, or one ASCII character such as ';'.");
}

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (bucket, names, options) => {
    const input = await inputFiles(names, (text) => note(terminal, visible(text)));
    const { files } = input;
    const progress = progressLines(terminal, options.json);
    for (const [done, { name, origin }] of files.entries()) {
      progress(`${done} of ${files.length} files compared with their manifest`);
      if (origin !== undefined) await checkDataFile(name, origin);
    }
    await (options.dryRun
      ? tryOut(terminal, input, options)
      : importFiles(terminal, bucket, input, options));
  });
}

export const help = (program: string): string => `
Cells of a table are stored as text, so 007 stays 007. Without --replace, an import overwrites nothing: if a key has another
value, a bucket with siblings keeps both, and other buckets skip the record. With --replace, the last record of each key
wins. An import that was stopped continues where it was; FILE.coterie-import stores the position. A bucket that does not
exist yet gets the mode and time to live that an export names.

Several files are read in the order given, and those of a directory in the order of their names. Of a DynamoDB export,
the manifests say which files are read. An incremental export needs --replace, and also deletes keys. With --dynamodb,
a bucket takes one full export of one table, and the incremental ones that follow it without a gap. The bucket
BUCKET.import-times remembers what it has.

Exit codes:
  0  all records are written, were there before, or have expired
  2  some records are malformed, or were refused or skipped; all others are written, up to where the file could be read
  4  some writes failed
  5  some writes are in doubt

Examples:
  ${program} import people people.csv --key id --dry-run
  ${program} import cities cities.ndjson --key country --key id
  ${program} import orders ./dump --columns id,customer,total --key id
  ${program} import orders ./AWSDynamoDB --dynamodb --group-field customer --key id
  ${program} import cache redis.ndjson --key key --value value --ttl-field ttl --ttl-means seconds-left
  ${program} import messages chat.csv --group-field room --key time
  ${program} export carts carts.ndjson && ${program} import carts carts.ndjson
  curl -s https://example.com/dump.gz | ${program} import events - --key _id`;

async function importFiles(
  terminal: Terminal,
  bucketName: string,
  input: ImportInput,
  options: Options,
): Promise<void> {
  const beganMs = performance.now();
  const { files } = input;
  const isRepeatable = files.every(({ bytes }) => bytes !== undefined);
  const bytes = isRepeatable ? files.reduce((sum, file) => sum + file.bytes!, 0) : undefined;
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
      settings: nameOfRest(options, files.length > 1),
    };
    const names = files.map(({ name }) => name);
    const checkpoint = isRepeatable && files.length > 0 ? new Checkpoint(names, job) : undefined;
    const from = (await checkpoint?.load()) ?? BEGINNING;
    let say = (text: string): void => void note(terminal, visible(text));
    const records = await open(terminal, files, from, options, (text) => say(text));
    if (from.lines > 0) say(`continuing after ${records.placeInWords(from)}`);
    const bar = clusterTransferBar(terminal, bytes, options);
    say = bar.say;
    const parts = { store, bucketName, shape, options, ...input, records, from, checkpoint, bar };
    const fileImport = new FileImport(parts);
    const { tally } = fileImport;
    const imported = await fileImport.write();
    const conflicts = await fileImport.conflicts();
    const summary = tally.summary(conflicts?.count ?? 0, secondsSince(beganMs));
    printImported(terminal, summary, options.json === true);
    if (imported !== undefined && options.json !== true)
      print(terminal, visible(importedInWords(imported)));
    if (conflicts !== undefined && options.json !== true) {
      print(terminal, conflictsText(terminal, bucketName, conflicts, options));
    }
    tally.check();
  });
}

interface FileImportParts extends ImportInput {
  readonly store: Store;
  readonly bucketName: string;
  readonly shape: RecordShape | undefined;
  readonly options: Options;
  readonly records: FileRecords;
  /** Where an earlier import of these files was stopped. */
  readonly from: Progress;
  /** Undefined if a file can be read only once. */
  readonly checkpoint: Checkpoint | undefined;
  readonly bar: TransferBar;
}

/** Writes the records of the files, shows the progress, and keeps it for the next import if this one is stopped. */
class FileImport {
  readonly tally: ImportTally;
  readonly #parts: FileImportParts;
  readonly #bucket: RawBucket;
  readonly #queue: CallQueue;
  readonly #contested = new ContestedKeys();
  readonly #times: ChangeTimes | undefined;

  constructor(parts: FileImportParts) {
    const { store, bucketName, from, records, files, exports, options, bar } = parts;
    this.tally = new ImportTally(from, records);
    this.#parts = parts;
    this.#bucket = store.rawBucket(bucketName);
    const [group, call] = [options.group, callOptionsOf(options)];
    const queue = store.callQueue(bucketName, { timeoutMs: call.timeoutMs });
    this.#queue = queue;
    this.#times =
      options.dynamodb &&
      new ChangeTimes({
        store,
        cluster: options,
        bucketName,
        group,
        files,
        exports,
        flags: flagsOf(options),
        call,
        queue,
        say: bar.say,
      });
  }

  /** Resolves when all records are written that can be, or when a signal has come. Says what has become of a table. */
  async write(): Promise<ImportedTable | undefined> {
    const { tally } = this;
    const { files, records, checkpoint, bar, options } = this.#parts;
    const stop = new StopSignal();
    const save = saver(checkpoint, () => this.#times?.isResumable !== false, bar.say);
    const tell = faultTeller(options.json === true, files, bar.say);
    try {
      await this.#times?.open(options.acceptMismatch === true);
      for await (const outcome of await this.#outcomes(stop.until(records.lines))) {
        tally.add(outcome);
        tell(outcome);
        bar.update(records.bytesRead(), tally.records);
        await save.ifDue(tally.progress, SAVE_EVERY_MS);
      }
    } finally {
      bar.stop();
      stop.release();
    }
    tally.stoppedBy = stop.signal;
    if (tally.isWorthRepeating) await save.ifDue(tally.progress, 0);
    else await save.remove();
    return tally.isUndisturbed && tally.faults === 0 ? this.#times?.noteExports(true) : undefined;
  }

  /** The written keys that have several values now. Undefined if there are none, or if they cannot be read. */
  async conflicts(): Promise<Conflicts | undefined> {
    // Without a cluster that answers, each of these reads would last as long as it may.
    if (!this.tally.isUndisturbed) return undefined;
    const { options } = this.#parts;
    const read = readForWrite(callOptionsOf(options), this.#bucket);
    return this.#contested.conflicts(this.#bucket, options.concurrency, read, this.#queue);
  }

  async #outcomes(lines: FileRecords["lines"]): Promise<AsyncIterable<LineOutcome>> {
    const { store, bucketName, shape, options, files, from, bar } = this.#parts;
    const known = (await store.buckets()).find(({ name }) => name === bucketName);
    // An earlier import would have sent the same operation ids, and made the bucket. So may an earlier file.
    const firstAttempt = known === undefined && from === BEGINNING && files.length === 1;
    const existing = known && {
      bucket: this.#bucket,
      read: readForWrite(callOptionsOf(options), this.#bucket),
    };
    const typed = withSortKeys(withExpiryRemark(lines, shape, bar.say), {
      ...options,
      shape,
      existing,
      say: bar.say,
    });
    return importLines(typed, from, {
      bucket: this.#bucket,
      shape,
      group: options.group,
      ttlMs: options.ttl,
      clusterTime: clusterTime(new ClusterAdmin(options)),
      replace: options.replace === true,
      mode: known?.mode,
      times: this.#times,
      contested: this.#contested,
      write: { ...callOptionsOf(options), w: options.w, firstAttempt },
      concurrency: options.concurrency,
      queue: this.#queue,
      prepare: async (kind) => {
        await makeExportedBucket(store, bucketName, kind, options, bar.say);
        await this.#times?.noteExports(false);
      },
    });
  }
}

/** Reads everything like an import, but writes nothing and needs no cluster. */
async function tryOut(terminal: Terminal, input: ImportInput, options: Options): Promise<void> {
  const { files } = input;
  if (options.dynamodb && input.exports.length > 0) {
    checkFit(undefined, { ...input, flags: "" }, options.acceptMismatch === true);
    note(terminal, "a dry run does not compare the exports with what the bucket has");
  }
  const shape = shapeOf(options);
  const say = (text: string): void => note(terminal, visible(text));
  const { lines, format, placeInWords } = await open(terminal, files, BEGINNING, options, say);
  const tell = faultTeller(options.json === true, files, say);
  const seen = new SeenKeys();
  let [good, deletions, expired, malformed, repeated] = [0, 0, 0, 0, 0];
  let expiring: Expiring | undefined;
  let more = "";
  for await (const line of withSortKeys(withExpiryRemark(lines, shape, say), {
    ...options,
    shape,
    say,
  })) {
    if (line.stopsReading) {
      more = `: nothing after ${placeInWords({ ...line, lines: line.number - 1 })} was read`;
    }
    if (line.text?.trim() === "") continue;
    const record = recordOf(line, { shape, group: options.group });
    if (typeof record === "string") {
      malformed++;
      tell({ ...placeOf(line), type: "malformed", detail: record, inDoubt: false });
      continue;
    }
    const endMs = endOf(record, options.ttl);
    if (line.isDeletion) deletions++;
    else if (endMs <= Date.now()) expired++;
    else {
      const isEnding = endMs < Infinity;
      if (isEnding) expiring = withExpiry(expiring, endMs);
      if (!seen.add(record) && line.changedMicros === undefined && ++repeated === 1) {
        const fate = options.replace
          ? "Only the last record of a key stays"
          : "Only a bucket with siblings keeps different records of one key";
        say(`${placeText(placeOf(line), files)}: ${repeatInWords(record)}. ${fate}`);
      }
      if (++good > PREVIEWED_MAX) continue;
      const group = record.group && Buffer.from(record.group).toString();
      const key = Buffer.from(record.key).toString();
      const expires = isEnding ? timeOf(endMs) : undefined;
      // JSON: With --dry-run, for each of the first records:
      print(terminal, jsonLine({ group, key, values: valuesToJson(record.values), expires }));
    }
  }
  if (expiring !== undefined && options.json !== true) {
    const [first, last] = [timeOf(expiring.firstMs), timeOf(expiring.lastMs)];
    const when = first === last ? `at ${first}` : `between ${first} and ${last}`;
    print(terminal, `${recordsOf(expiring.records)} would expire ${when}`);
  }
  if (expired > 0 && options.replace && shape?.expiry)
    note(terminal, "with --replace, a record that has expired deletes its key");
  const counts = {
    wouldWrite: good,
    ...(deletions && { wouldDelete: deletions }),
    ...(expired && { expired }),
    ...(expiring && { expiring }),
    ...(repeated && { repeated }),
    malformed,
    format,
  };
  const deleted = deletions > 0 ? ` and ${deletions} deleted` : "";
  const words = `${recordsOf(good)} of ${format} would be written${deleted}, ${expired > 0 ? `${expired} expired, ` : ""}${repeated > 0 ? `${repeated} with a repeated key, ` : ""}${malformed} malformed`;
  // JSON: With --dry-run, the last line:
  print(terminal, options.json === true ? JSON.stringify(counts) : words);
  if (malformed > 0) throw new CliError("invalid", `${recordsOf(malformed)} malformed${more}`);
}

function recordsOf(count: number): string {
  return count === 1 ? "1 record" : `${count} records`;
}

function shapeOf({
  key,
  keySeparator,
  keyTypes,
  value,
  groupField,
  ttlField,
  ttlMeans,
  dynamodb,
}: Options): RecordShape | undefined {
  if (ttlMeans !== undefined && ttlField === undefined)
    throw new CliError(
      "usage",
      "--ttl-means needs --ttl-field, which names the field with the expiry",
    );
  if (keyTypes !== undefined && keyTypes.length !== key?.length) {
    throw new CliError(
      "usage",
      "--key-types needs one type for each --key, as in --key-types text,number",
    );
  }
  if (key !== undefined)
    return {
      keyFields: key,
      keySeparator,
      keyTypes,
      valueField: value,
      groupField,
      ...(ttlField !== undefined && {
        expiry: { field: ttlField, isOfDynamoDb: dynamodb === true, means: ttlMeans },
      }),
    };
  if (ttlField !== undefined)
    throw new CliError(
      "usage",
      "--ttl-field needs --key: records from `export` contain their own expiry",
    );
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

/** The options that all imports of one table must share. */
function flagsOf({ key = [], keySeparator, groupField, value, ttlField }: Options): string {
  const separator = key.length > 1 ? keySeparator : undefined;
  return flagWords({ key, keySeparator: separator, groupField, value, ttlField }).join(" ");
}

/** Names the other options that change what is written, for the checkpoint. */
function nameOfRest(options: Options, isSeveral: boolean): string {
  const { ttl: ttlMs, replace, encoding, format, cells, group, groupField, columns } = options;
  const { records, dynamodb, delimiter, keyTypes, ttlField, ttlMeans, padRows } = options;
  // A run that has stored no times of changes cannot be continued.
  const [timed, several] = [dynamodb && replace, isSeveral || undefined];
  // Earlier releases name only `ttlMs` and `replace`. So their checkpoints still fit where nothing else is given.
  const ofFiles = { encoding, format, cells, group, groupField, columns, records, dynamodb };
  const rest = { ...ofFiles, several, delimiter, keyTypes, timed, ttlField, ttlMeans, padRows };
  const named = Object.values(rest).some((each) => each !== undefined) ? [rest] : [];
  return JSON.stringify([ttlMs ?? null, replace === true, ...named]);
}

function open(
  terminal: Terminal,
  files: readonly InputFile[],
  from: Progress,
  options: Options,
  say: (sentence: string) => void,
): Promise<FileRecords> {
  const { format, encoding, key: keyFields = [], keySeparator } = options;
  if (keyFields.length < 2 && keySeparator !== KEY_SEPARATOR) {
    note(terminal, "--key-separator has no effect without a second --key");
  } else if (keySeparator !== KEY_SEPARATOR && options.keyTypes?.some((type) => type !== "text")) {
    note(terminal, "--key-separator has no effect on sortable keys");
  }
  if (options.dynamodb && keyFields.length === 0) {
    throw new CliError("usage", "--dynamodb needs --key, because an export does not name its key");
  }
  const stdin = terminal.stdin as AsyncIterable<Uint8Array>;
  return readFiles(files, from, stdin, { ...options, format, encoding, keyFields, say });
}

/** Saves the progress from time to time. If that fails, the import continues without a checkpoint. */
function saver(
  checkpoint: Checkpoint | undefined,
  isResumable: () => boolean,
  say: (text: string) => void,
) {
  let savedMs = performance.now();
  let target = checkpoint;
  return {
    async ifDue(progress: Progress, everyMs: number): Promise<void> {
      if (target === undefined || performance.now() - savedMs < everyMs || !isResumable()) return;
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
