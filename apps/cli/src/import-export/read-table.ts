import { doubtsAbout, END_OF_DATA, unescaped } from "./cell-syntax.ts";
import { type Line, NOT_UTF8 } from "./read-lines.ts";
import { type Row, RowSplitter } from "./split-rows.ts";
import { ROW_NUMBER, skipsRowNumbers, type TableShape } from "./table-shape.ts";

/**
 * Yields the rows below the header as JSON objects. Every cell stays a text: 007 does not become 7. Only the spaces
 * around a key are removed, because nobody would find the key with them. `say` hears of the first row whose values
 * depend on a guess, once for each kind of doubt.
 */
export async function* readTable(
  bytes: AsyncIterable<Uint8Array>,
  shape: TableShape,
  say?: (sentence: string) => void,
): AsyncGenerator<Line, void, undefined> {
  const rows = new RowSplitter(shape);
  const said = new Set<string>();
  const keyAt = shape.columns.indexOf(shape.keyColumns[0]!);
  let hasSum = false;
  const lineOf = (row: Row): Line => {
    const { number, knownAs, nextOffset, fault } = row;
    for (const doubt of shape.isGuessed ? doubtsAbout(row, shape.syntax) : []) {
      if (!said.has(doubt)) say?.(`from line ${number} on, ${doubt}`);
      said.add(doubt);
    }
    const key = row.cells[keyAt]?.trim() ?? "";
    if (!hasSum && SUM.test(key)) {
      hasSum = true;
      say?.(
        `line ${number} has the key "${key}", and counts as a record. If it holds sums, remove it from the file`,
      );
    }
    const content = fault === undefined ? objectOf(shape, row) : { text: undefined, fault };
    return { number, ...(knownAs !== number && { knownAs }), nextOffset, ...content };
  };
  const isRecord = ({ number, cells, fault }: Row): boolean =>
    number > shape.headerLine &&
    !(shape.syntax === "escaped" && cells.length === 1 && cells[0] === END_OF_DATA) &&
    (fault !== undefined || cells.some((cell) => cell.trim() !== ""));
  for await (const piece of bytes) {
    for (const row of rows.split(piece, false)) if (isRecord(row)) yield lineOf(row);
  }
  for (const row of rows.split(NOTHING, true)) if (isRecord(row)) yield lineOf(row);
}

const NOTHING = new Uint8Array(0);

/** What spreadsheets call a row of sums. */
const SUM = /^(grand |sub)?totals?:?$/i;

/** Spreadsheets shorten long numbers like this, even in CSV files. Different keys would become the same. */
const ROUNDED = /^-?\d([.,]\d+)?E\+\d{2,}$/;

function objectOf(shape: TableShape, { cells: record, isUtf8 }: Row): Pick<Line, "text" | "fault"> {
  const { columns, keyColumns, syntax } = shape;
  const names = shape.headerLine === 0 ? "--columns" : "the header";
  const unnamed = record.findIndex((cell, i) => cell !== "" && (columns[i] ?? "") === "");
  if (unnamed >= 0) {
    const fault = `${names} has no name for its column ${unnamed + 1}, "${record[unnamed]}": add the missing name to ${names}, or quote a cell that has the separator in it`;
    return { text: undefined, fault };
  }
  if (record.length < columns.length) {
    const cells = record.length === 1 ? "1 cell" : `${record.length} cells`;
    const fault = `it has ${cells}, and ${names} names ${columns.length}`;
    return { text: undefined, fault };
  }
  if (!isUtf8) return { text: undefined, fault: NOT_UTF8 };
  const fields: string[] = [];
  for (const [i, name] of columns.entries()) {
    if (name === "") continue;
    if (i === 0 && skipsRowNumbers(shape) && ROW_NUMBER.test(record[0]!.trim())) continue;
    const isKey = keyColumns.includes(name);
    const cell = isKey ? record[i]!.trim() : record[i]!;
    if (isKey && ROUNDED.test(cell)) {
      const fault = `its key "${cell}" is a number that a spreadsheet has rounded: format column "${name}" as text or as a whole number there, and save the file again`;
      return { text: undefined, fault };
    }
    const value = syntax === "escaped" ? unescaped(cell) : cell;
    if (value === undefined) {
      const fault = `a backslash in its column "${name}" begins no escape that PostgreSQL's COPY writes: if backslashes are text, import with --cells plain`;
      return { text: undefined, fault };
    }
    fields.push(`${JSON.stringify(name)}:${JSON.stringify(value)}`);
  }
  return { text: `{${fields.join(",")}}` };
}
