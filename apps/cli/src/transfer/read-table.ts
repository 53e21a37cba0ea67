import { CliError } from "../cli-error.ts";
import { visible } from "../output/visible.ts";
import {
  type CellSyntax,
  doubtsAbout,
  END_OF_DATA,
  guessCellSyntax,
  unescaped,
} from "./cell-syntax.ts";
import type { DecodedInput } from "./decode-input.ts";
import { type Line, NOT_UTF8 } from "./read-lines.ts";
import { meantName } from "./record-shape.ts";
import { type CellStyle, type Row, RowSplitter } from "./split-rows.ts";
import { unsupportedFormat } from "./unsupported-format.ts";

/** Where the header of a table is, and how its cells are written. */
export interface TableShape extends CellStyle {
  /** The number of the line with the column names, from 1. Lines before it are no records. */
  readonly headerLine: number;
  readonly columns: readonly string[];
  /** The columns that make the key of a record. */
  readonly keyColumns: readonly string[];
  readonly syntax: CellSyntax;
  /** Neither the user nor a standard has named the syntax. */
  readonly isGuessed: boolean;
  /** What the first column holds, if the header has no name for it. `columns` has the name that it got here. */
  readonly rowNames?: "numbers" | "texts";
}

type Header = Pick<TableShape, "delimiter" | "columns" | "keyColumns"> & { readonly row: Row };

const DELIMITERS = [",", ";", "\t", "|"];

/** The header must be among the first rows. */
const FIRST_ROWS = 50;

/** pandas and R write the number or the name of each row into a first column without a name. It gets this name. */
const ROW = "row";
const ROW_NUMBER = /^\d+$/;

/**
 * Finds the header and the delimiter. The header is the first row that has the columns of the key, whatever is above
 * it. The delimiter is the first one with which there is such a row. Names that differ in upper and lower case count
 * too, unless a wider row has the exact ones. Throws `CliError` if there is none.
 */
export function findTableShape(
  { sample, isWhole }: Pick<DecodedInput, "sample" | "isWhole">,
  keyColumns: readonly string[],
  delimiters: readonly string[] = DELIMITERS,
  given?: CellSyntax,
): TableShape {
  const rowsOf = (style: CellStyle) => new RowSplitter(style).split(sample, isWhole);
  let widest: readonly string[] = [];
  const shapeOf = ({ row: { number, isUtf8 }, ...header }: Header): TableShape => {
    const { delimiter } = header;
    const asTheyStand = [...rowsOf({ delimiter, isSpaced: false, isQuoted: true })].filter(
      (row) => row.number >= number,
    );
    const others = asTheyStand[0]?.cells.slice(1) ?? [];
    const isGuessed = given === undefined && delimiter === "\t";
    const syntax = isGuessed ? guessCellSyntax(asTheyStand) : (given ?? "quoted");
    const rowNames = header.columns[0] === "" ? rowNamesIn(asTheyStand.slice(1)) : undefined;
    const isNamed =
      rowNames !== undefined || header.keyColumns.some((name) => !header.columns.includes(name));
    return {
      ...header,
      ...(rowNames && { rowNames }),
      headerLine: number,
      columns: checked(isNamed ? withRowNamed(header.columns) : header.columns, isUtf8, number),
      isSpaced: others.length > 0 && others.every((name) => name.startsWith(" ")),
      isQuoted: syntax === "quoted",
      syntax,
      isGuessed,
    };
  };
  let similar: Header | undefined;
  /** The widest header in which a part of the key is the column without a name. */
  let unnamed: Header | undefined;
  for (const delimiter of delimiters) {
    let rows = 0;
    for (const row of rowsOf({ delimiter, isSpaced: true, isQuoted: true })) {
      if (++rows > FIRST_ROWS) break;
      const columns = row.cells.map((name) => name.trim());
      const names = keyColumns.map((name) =>
        columns.includes(name) ? name : meantName(columns, name),
      );
      // Below the header `ID`, a cell `id` is data.
      const isWider = widthOf(columns) > widthOf(similar?.columns ?? []);
      // Some tables have a row of labels (`Full name`) above the same names for programs (`full_name`).
      const isRepeated =
        similar?.row.number === row.number - 1 && lettersOf(columns) === lettersOf(similar.columns);
      if ((isWider || isRepeated) && names.every((name) => name !== undefined)) {
        similar = { row, delimiter, columns, keyColumns: names };
        if (names.every((name, i) => name === keyColumns[i])) return shapeOf(similar);
      }
      const named = withRowNamed(columns);
      if (widthOf(named) > widthOf(widest)) {
        widest = named;
        const hasKey = keyColumns.every((name) => named.includes(name));
        unnamed = hasKey ? { row, delimiter, columns, keyColumns } : undefined;
      }
    }
  }
  const found = similar ?? unnamed;
  if (found !== undefined) return shapeOf(found);
  const text = Buffer.from(sample).toString();
  const unsupported = unsupportedFormat(text);
  if (unsupported !== undefined) throw new CliError("usage", unsupported);
  const wanted = keyColumns.map((name) => `"${name}"`).join(" and ");
  const json = text.split("\n").findIndex((line) => /^\s*[[{]/.test(line));
  if (json > 0) {
    throw new CliError(
      "usage",
      `line 1 is neither JSON nor a header that names ${wanted}: if the records begin in line ${json + 1}, remove what stands above them`,
    );
  }
  const there = widest.slice(0, 20).map((name) => `"${visible(name)}"`);
  throw new CliError(
    "usage",
    `it looks like a table, and none of its first rows names ${wanted}: --key takes a column of the header, which seems to be ${there.join(", ")}`,
  );
}

/** Undefined if a row lacks a first cell. Then the column is a margin, perhaps with some notes in it. */
function rowNamesIn(rows: readonly Row[]): TableShape["rowNames"] {
  const filled = rows.filter(({ cells }) => cells.some((cell) => cell.trim() !== ""));
  const names = filled.map(({ cells }) => cells[0]!.trim());
  if (names.length === 0 || names.includes("")) return undefined;
  return names.every((name) => ROW_NUMBER.test(name)) ? "numbers" : "texts";
}

/** Gives a first column without a name one that no other column has. */
function withRowNamed(columns: readonly string[]): readonly string[] {
  if (columns[0] !== "") return columns;
  let name = ROW;
  while (columns.includes(name)) name += "_";
  return columns.with(0, name);
}

function lettersOf(columns: readonly string[]): string {
  return columns
    .join()
    .toLowerCase()
    .replace(/[\s_-]/g, "");
}

function widthOf(columns: readonly string[]): number {
  return columns.filter((name) => name !== "").length;
}

function checked(columns: readonly string[], isUtf8: boolean, line: number): readonly string[] {
  if (!isUtf8) throw new CliError("invalid", `line ${line}, the header: ${NOT_UTF8}`);
  const double = columns.find((name, i) => name !== "" && columns.indexOf(name) < i);
  if (double === undefined) return columns;
  throw new CliError(
    "invalid",
    `line ${line}: two columns are called "${visible(double)}": rename one of them`,
  );
}

/** Row numbers change when a table is sorted, so a record has them only if the user asks for them. */
function skipsRowNumbers({ rowNames, columns, keyColumns }: TableShape): boolean {
  return rowNames === "numbers" && !keyColumns.includes(columns[0]!);
}

/** Says how the table is read, where that may surprise. Undefined if there is nothing to say. */
export function remarkOn(shape: TableShape): string | undefined {
  const { headerLine, rowNames, columns } = shape;
  const remarks: string[] = [];
  if (headerLine > 1)
    remarks.push(`line ${headerLine} is the header; what stands above it is left out`);
  if (skipsRowNumbers(shape)) {
    remarks.push(
      "the first column has row numbers and no name, so it is left out; to keep it, name it in the header",
    );
  } else if (rowNames !== undefined) {
    remarks.push(`the first column has no name, so it is stored as "${columns[0]}"`);
  }
  return remarks.length === 0 ? undefined : remarks.join(". Also, ");
}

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
  const unnamed = record.findIndex((cell, i) => cell !== "" && (columns[i] ?? "") === "");
  if (unnamed >= 0) {
    const fault = `the header has no name for its column ${unnamed + 1}, "${record[unnamed]}": add the missing name to the header, or quote a cell that has the separator in it`;
    return { text: undefined, fault };
  }
  if (record.length < columns.length) {
    const cells = record.length === 1 ? "1 cell" : `${record.length} cells`;
    const fault = `it has ${cells}, and the header names ${columns.length}`;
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
