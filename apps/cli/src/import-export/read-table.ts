import { finished } from "node:stream/promises";
import { CsvError, Parser } from "csv-parse";
import { CliError } from "../cli-error.ts";
import { type Line, TOO_LONG } from "../shared/input/read-lines.ts";
import { END_OF_DATA, markHider, valueOfCell, whyUnclear } from "./cell-syntax.ts";
import {
  isBlank,
  isComment,
  parserOptions,
  type TableOptions,
  type TableShape,
} from "./table-shape.ts";

/** What spreadsheets call a row of sums. */
const SUM = /^(grand |sub)?totals?:?$/i;
/** Spreadsheets shorten long numbers like this, even in CSV files. Different keys would become the same. */
const ROUNDED = /^-?\d([.,]\d+)?E\+\d{2,}$/;
const STRAY_MARK =
  "a quotation mark is out of place or never closed: put its cell in marks, and write the mark twice. If a backslash stands before each mark in a cell, as from Cassandra or Spark, add --cells backslashed. If all marks are text, add --cells plain";
const ROWS_IN_CELL =
  "quotation marks enclose lines that look like rows: if they are one cell, add --cells quoted. If the marks are text, add --cells plain";

/**
 * Yields the rows below the header as JSON objects. Every cell stays a text: 007 does not become 7. Only the spaces
 * around a key are removed, because nobody would find the key with them. Reading stops where the rest of the table is
 * not clear.
 */
export async function* readTable(
  bytes: AsyncIterable<Uint8Array>,
  shape: TableShape,
  { padRows, cells: given, say }: TableOptions,
): AsyncGenerator<Line, void, undefined> {
  const { columns, keyColumns, syntax, skipped, delimiter } = shape;
  const keyAt = columns.indexOf(keyColumns[0]!);
  const said = new Set<string>();
  const sayOnce = (kind: string, sentence: string): void => {
    if (!said.has(kind)) say?.(sentence);
    said.add(kind);
  };
  let isHeader = shape.hasHeader;
  /** The parser counts each CRLF in a cell as two lines. This is their number so far. */
  let pairs = 0;
  let last: Omit<Line, "text"> = { number: skipped.lines, nextOffset: skipped.bytes };
  try {
    for await (const rows of rowsOf(bytes, shape)) {
      for (const { cells, lines, nextOffset } of rows) {
        const knownAs = skipped.lines + lines;
        if (knownAs - pairs > last.number + 1) {
          const text = cells.join(delimiter);
          pairs += text.split("\r\n").length - 1;
          const isRow = (line: string): boolean => line.split(delimiter).length === columns.length;
          if (given === undefined && columns.length > 1 && text.split(/[\r\n]+/).every(isRow))
            throw new CliError("usage", ROWS_IN_CELL);
        }
        const unclear = syntax === undefined && cells.map(whyUnclear).find(Boolean);
        if (unclear) throw new CliError("usage", unclear);
        const number = knownAs - pairs;
        last = { number, ...(pairs > 0 && { knownAs }), nextOffset };
        if (isBlank(cells) || (syntax === "escaped" && cells.join() === END_OF_DATA)) continue;
        if (isHeader) {
          isHeader = false;
          continue;
        }
        const key = cells[keyAt]?.trim() ?? "";
        const isPadded = padRows === true && cells.length < columns.length;
        if (isPadded && shape.hasComments && isComment(cells)) {
          sayOnce(
            "#",
            `from line ${number} on, short rows that begin with # are left out as comments`,
          );
          continue;
        }
        if (SUM.test(key) || (isPadded && key !== "" && (cells.length === 1 || isComment(cells))))
          sayOnce(
            "note",
            `line ${number} counts as a record with the key "${key}". If it is a note or holds sums, remove it from the file`,
          );
        yield {
          ...last,
          ...objectOf(shape, isPadded ? columns.map((_, i) => cells[i] ?? "") : cells),
        };
      }
    }
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    const { number, nextOffset } = last;
    yield {
      number: number + 1,
      nextOffset,
      text: undefined,
      fault: error.message,
      stopsReading: true,
    };
  }
}

interface ParsedRow {
  readonly cells: readonly string[];
  /** The parser's count of lines at the end of the row. */
  readonly lines: number;
  readonly nextOffset: number;
}

/** Yields the rows of each piece. A stream that fails drops what it holds, so the rows are taken from it at once. */
async function* rowsOf(
  bytes: AsyncIterable<Uint8Array>,
  shape: TableShape,
): AsyncGenerator<ParsedRow[]> {
  const rows: ParsedRow[] = [];
  const parser = new Parser(
    parserOptions(shape, (cells, { lines, bytes }) =>
      rows.push({ cells, lines, nextOffset: shape.skipped.bytes + bytes }),
    ),
  ).resume();
  const write = (piece: Uint8Array | string): Promise<unknown> =>
    new Promise((written) => parser.write(piece, written));
  const ended = finished(parser).catch((error: unknown) => error);
  const hide = shape.syntax === "backslashed" ? markHider() : undefined;
  let left = shape.skipped.bytes;
  try {
    for await (const piece of bytes) {
      const own = piece.subarray(left);
      left = Math.max(0, left - piece.length);
      if (await write(hide?.(own) ?? own)) break;
      yield rows.splice(0);
    }
  } catch (error) {
    // The parser looks some bytes ahead. Without these, it would keep the last whole row, and that would be blamed.
    await write("....");
    yield rows;
    throw error;
  }
  if (parser.writable) parser.end();
  const error = await ended;
  yield rows;
  if (error === undefined) return;
  if (!(error instanceof CsvError)) throw error;
  throw new CliError(
    "invalid",
    error.code === "CSV_MAX_RECORD_SIZE" ? `${TOO_LONG}, or ${STRAY_MARK}` : STRAY_MARK,
  );
}

function objectOf(shape: TableShape, cells: readonly string[]): Pick<Line, "text" | "fault"> {
  const { columns, keyColumns, syntax } = shape;
  const names = shape.hasHeader ? "the header" : "--columns";
  const faulty = (fault: string) => ({ text: undefined, fault });
  const unnamed = cells.findIndex((cell, i) => cell !== "" && !columns[i]);
  if (unnamed >= 0)
    return faulty(
      `${names} has no name for its column ${unnamed + 1}, "${cells[unnamed]}": add the missing name to ${names}, or quote a cell that has the separator in it`,
    );
  if (cells.length < columns.length || cells.length > shape.cellsMax) {
    const cure =
      cells.length < columns.length
        ? "If rows may lack their last cells, add --pad-rows"
        : "Quote a cell that has the separator in it, or remove the empty cells at its end";
    return faulty(
      `it has ${cells.length === 1 ? "1 cell" : `${cells.length} cells`}, and ${names} names ${columns.length}. ${cure}`,
    );
  }
  if (columns.length > 1 && columns.every((name, i) => name === cells[i]))
    return faulty("it repeats the header: remove it, or import each table from a file of its own");
  const fields: string[] = [];
  for (const [i, name] of columns.entries()) {
    if (name === "") continue;
    const isKey = keyColumns.includes(name);
    const cell = isKey ? cells[i]!.trim() : cells[i]!;
    if (isKey && ROUNDED.test(cell))
      return faulty(
        `its key "${cell}" is a number that a spreadsheet has rounded: format column "${name}" as text or as a whole number there, and save the file again`,
      );
    const value = valueOfCell(cell, syntax);
    if (value === undefined)
      return faulty(
        `a backslash in its column "${name}" begins no escape that PostgreSQL's COPY writes: if backslashes are text, import with --cells plain`,
      );
    fields.push(`${JSON.stringify(name)}:${JSON.stringify(value)}`);
  }
  return { text: `{${fields.join(",")}}` };
}
