import { CliError } from "../cli-error.ts";
import { flagOf } from "../shared/input/flag-words.ts";
import { type Line, type LineStart, readLines } from "../shared/input/read-lines.ts";
import { decodeInput, NOT_TEXT, peek } from "./decode-input.ts";
import { plainItem } from "./dynamodb-item.ts";
import { readTable } from "./read-table.ts";
import { splitJson } from "./split-json.ts";
import { FIRST_ROWS, findTableShape, type TableOptions } from "./table-shape.ts";

export const FORMATS = ["jsonl", "json", "csv", "tsv"] as const;
export type Format = (typeof FORMATS)[number];

/** What the numbers of a file count. */
export function unitOf(format: Format): string {
  return format === "json" ? "record" : "line";
}

export interface RecordOptions extends TableOptions {
  /** Undefined: the content shows it. */
  readonly format: Format | undefined;
  /** Undefined: UTF-8, or what a byte-order mark shows. */
  readonly encoding: string | undefined;
  /** The field of a JSON object whose array has the records. */
  readonly records?: string | undefined;
  /** The records are in the typed JSON of DynamoDB. With `replace`, they may be changes. */
  readonly dynamodb?: boolean | undefined;
  readonly replace?: boolean | undefined;
}

export interface Records {
  readonly format: Format;
  /** One line for each record, with its JSON text. */
  readonly lines: AsyncIterable<Line>;
}

const SAMPLE_BYTES = 64 * 1024;
const TABLES_ONLY = ["cells", "columns", "delimiter", "padRows"] as const;
const JSON_ONLY = ["records", "dynamodb"] as const;

/** Reads the records of a file in any of the formats, and leaves out those before `start`. Throws `CliError`. */
export async function readRecords(
  input: AsyncIterable<Uint8Array>,
  start: LineStart,
  options: RecordOptions,
): Promise<Records> {
  const { sample, bytes } = await withSample(decodeInput(input, options.encoding));
  const text = sample.toString().trimStart();
  const format = options.format ?? formatOf(text);
  if (text === "" && sample.length < SAMPLE_BYTES) return { format, lines: splitJson(bytes) };
  // UTF-16 without a byte-order mark is often valid UTF-8.
  if (/^[^\n]*\n?\0/.test(text)) throw new CliError("invalid", `line 1: ${NOT_TEXT}`);
  const isTable = format === "csv" || format === "tsv";
  const misfit = (isTable ? JSON_ONLY : TABLES_ONLY).find((name) => options[name] !== undefined);
  if (misfit !== undefined) {
    const what = isTable ? "JSON from the first line on" : "a table, and this is JSON";
    throw new CliError("usage", `${flagOf(misfit)} needs ${what}: leave it out, or add --format`);
  }
  if (isTable) {
    if (options.keyFields.length === 0)
      throw new CliError(
        "usage",
        "it does not begin as JSON: if it is a table, name the column that holds each record's key with --key",
      );
    const delimiter = options.delimiter ?? (format === "tsv" ? "\t" : undefined);
    // A line that the end of the sample cuts would seem to lack cells.
    const end = sample.length < SAMPLE_BYTES ? 0 : sample.lastIndexOf("\n") + 1;
    const shape = findTableShape(sample.subarray(0, end || undefined), { ...options, delimiter });
    const rows = readTable(bytes, shape, options);
    return { format, lines: behind(start, rows) };
  }
  const isLines = format === "jsonl" && options.records === undefined;
  const lines = after(
    start,
    isLines ? readLines(bytes, { offset: 0, number: 1 }) : splitJson(bytes, options.records),
  );
  return {
    format: isLines ? format : "json",
    lines: options.dynamodb ? unwrapped(lines, options.replace === true) : lines,
  };
}

/** Reads enough of a text to tell its format. If a byte of that part is no text, the error names its line. */
async function withSample(text: AsyncIterable<Uint8Array>): ReturnType<typeof peek> {
  let sound: Buffer = Buffer.alloc(0);
  try {
    return await peek(text, (sample) => {
      sound = sample;
      return showsFormat(sample);
    });
  } catch (error) {
    if (!(error instanceof CliError && error.message === NOT_TEXT)) throw error;
    throw new CliError("invalid", `line ${sound.toString().split(/\r\n?|\n/).length}: ${NOT_TEXT}`);
  }
}

/** One line of JSON is enough, because it may come from a log that somebody follows. */
function showsFormat(sample: Buffer): boolean {
  if (sample.length >= SAMPLE_BYTES) return true;
  const text = sample.toString();
  return /^\s*\{.*\r?\n/.test(text) || text.split("\n").length > 2 * FIRST_ROWS;
}

function formatOf(text: string): Format {
  if (/^\[\s*([[\]{"]|$)/.test(text)) return "json";
  if (text !== "" && !text.startsWith("{")) return "csv";
  // An object that continues in the next line was formatted for people. Old programs end lines with CR only.
  return /[{[,:]\s*$|\}\r+\{/.test(text.split("\n", 1)[0]!) ? "json" : "jsonl";
}

async function* unwrapped(lines: AsyncIterable<Line>, mayReplace: boolean): AsyncGenerator<Line> {
  for await (const line of lines) {
    yield line.text === undefined ? line : { ...line, ...plainItem(line.text, mayReplace) };
  }
}

/** If a file cannot be read to its end, such as a download that was cut off, the records before that count. */
async function* after(start: LineStart, lines: AsyncIterable<Line>): AsyncGenerator<Line> {
  let [number, nextOffset] = [0, 0];
  try {
    for await (const line of lines) {
      ({ number, nextOffset } = line);
      if (number >= start.number || line.stopsReading) yield line;
    }
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    yield {
      number: number + 1,
      nextOffset,
      text: undefined,
      fault: error.message,
      stopsReading: true,
    };
  }
}

/** Earlier releases have counted some line ends in cells twice. Only the position is the same in their checkpoints. */
async function* behind({ offset }: LineStart, rows: AsyncIterable<Line>): AsyncGenerator<Line> {
  for await (const row of rows) if (row.nextOffset > offset || row.stopsReading) yield row;
}
