import { CliError } from "../cli-error.ts";
import type { CellSyntax } from "./cell-syntax.ts";
import { type DecodedInput, decodeInput } from "./decode-input.ts";
import { type Line, type LineStart, readLines } from "./read-lines.ts";
import { findTableShape, readTable, remarkOn } from "./read-table.ts";
import { splitJson } from "./split-json.ts";
import { unsupportedFormat } from "./unsupported-format.ts";

export const FORMATS = ["jsonl", "json", "csv", "tsv"] as const;
export type Format = (typeof FORMATS)[number];

/** What the numbers of a file count. */
export function unitOf(format: Format): string {
  return format === "json" ? "record" : "line";
}

export interface RecordOptions {
  /** Undefined: the content shows it. */
  readonly format: Format | undefined;
  /** Undefined: UTF-8, or UTF-16 if the content shows it. */
  readonly encoding: string | undefined;
  /** The fields that make the key of a record. Empty if the lines come from an export. */
  readonly keyFields: readonly string[];
  /** Undefined: quoted, or in a table with tabs what its first rows show. */
  readonly cells?: CellSyntax | undefined;
  /** Gets remarks about the records, while they are read. */
  readonly say?: (sentence: string) => void;
}

export interface Records {
  readonly format: Format;
  /** One line for each record, with its JSON text. */
  readonly lines: AsyncIterable<Line>;
  /** A sentence for people about how the file is read. Undefined if there is nothing to say. */
  readonly remark: string | undefined;
}

/**
 * Reads the records of a file in any of the formats. A plain file of JSON lines can be read from the middle. Then
 * `open` is called again with the position. Other files are read from the beginning, and the records before `start` are
 * left out.
 */
export async function readRecords(
  open: (offset: number) => AsyncIterable<Uint8Array>,
  start: LineStart,
  options: RecordOptions,
): Promise<Records> {
  const { lines, ...facts } = await recordsOf(open, start, options);
  return { ...facts, lines: untilFault(lines, start) };
}

async function recordsOf(
  open: (offset: number) => AsyncIterable<Uint8Array>,
  start: LineStart,
  options: RecordOptions,
): Promise<Records> {
  const input = await decodeInput(open(0), options.encoding);
  const format = options.format ?? formatOf(input.sample);
  if (options.cells !== undefined && (format === "json" || format === "jsonl")) {
    await close(input.bytes);
    throw new CliError(
      "usage",
      "--cells needs a table, and this is JSON: leave it out, or add --format",
    );
  }
  switch (format) {
    case "jsonl": {
      const { bytes, offset } = input;
      if (start.offset > 0 && offset !== undefined) {
        await close(bytes);
        return { format, remark: undefined, lines: readLines(open(start.offset), start) };
      }
      const lines = readLines(bytes, { offset: offset ?? 0, number: 1 });
      return { format, remark: undefined, lines: after(start, lines) };
    }
    case "json":
      return { format, remark: undefined, lines: after(start, splitJson(input.bytes)) };
    case "csv":
    case "tsv":
      return { format, ...tableOf(input, start, options, format) };
  }
}

function tableOf(
  input: DecodedInput,
  start: LineStart,
  { keyFields, cells, say }: RecordOptions,
  format: Format,
): Pick<Records, "lines" | "remark"> {
  if (keyFields.length === 0) {
    throw new CliError(
      "usage",
      unsupportedFormat(Buffer.from(input.sample).toString()) ??
        "it looks like a table: name the column that holds each record's key with --key",
    );
  }
  const shape = findTableShape(input, keyFields, format === "tsv" ? ["\t"] : undefined, cells);
  return { remark: remarkOn(shape), lines: behind(start, readTable(input.bytes, shape, say)) };
}

/** Finds the format by the first line that is not empty. */
function formatOf(sample: Uint8Array): Format {
  const text = Buffer.from(sample).toString("utf8").trimStart();
  const [first = ""] = text.split("\n", 1);
  if (first.startsWith("[")) return "json";
  if (first !== "" && !first.startsWith("{")) return "csv";
  // An object that continues in the next line was formatted for people. Old programs end lines with CR only.
  return /[{[,:]\s*$|\}\r+\{/.test(first) ? "json" : "jsonl";
}

async function* after(start: LineStart, lines: AsyncIterable<Line>): AsyncGenerator<Line> {
  for await (const line of lines) if (line.number >= start.number) yield line;
}

/** Earlier releases have counted some line ends in cells twice. Only the position is the same in their checkpoints. */
async function* behind({ offset }: LineStart, rows: AsyncIterable<Line>): AsyncGenerator<Line> {
  for await (const row of rows) if (row.nextOffset > offset) yield row;
}

/** If a file cannot be read to its end, such as a download that was cut off, the records before that count. */
async function* untilFault(lines: AsyncIterable<Line>, start: LineStart): AsyncGenerator<Line> {
  let last: Line = { number: start.number - 1, nextOffset: start.offset, text: "" };
  try {
    for await (const line of lines) {
      last = line;
      yield line;
    }
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    const { message: fault } = error;
    yield { ...last, number: last.number + 1, text: undefined, fault, stopsReading: true };
  }
}

async function close(bytes: AsyncIterable<Uint8Array>): Promise<void> {
  await bytes[Symbol.asyncIterator]().return?.();
}
