import type { Row } from "./split-rows.ts";

/**
 * How a table writes the text of its cells. Tables with tabs have no standard:
 * - `quoted`: a cell may stand in quotation marks, as in CSV. Spreadsheets do this.
 * - `plain`: every character is text.
 * - `escaped`: a backslash begins an escape, and `\N` is null, as in the text format of PostgreSQL's COPY.
 */
export const CELL_SYNTAXES = ["quoted", "plain", "escaped"] as const;
export type CellSyntax = (typeof CELL_SYNTAXES)[number];

const NULL = "\\N";
/** A line of its own behind the last row of a dump. */
export const END_OF_DATA = "\\.";
/** All that COPY TO writes. It never writes the octal and hexadecimal escapes that COPY FROM reads. */
const ESCAPES: Readonly<Record<string, string>> = {
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  "\\": "\\",
};

/** The value of an escaped cell. Undefined if one of its backslashes begins no escape. */
export function unescaped(cell: string): string | null | undefined {
  if (cell === NULL) return null;
  let isValid = true;
  const text = cell.replace(/\\(.?)/g, (_, letter: string) => {
    isValid &&= letter in ESCAPES;
    return ESCAPES[letter] ?? "";
  });
  return isValid ? text : undefined;
}

/** The syntax of a table with tabs, from its header and its first rows. They are split as if it were `quoted`. */
export function guessCellSyntax(rows: readonly Row[]): CellSyntax {
  const isLoose = rows.some((row) => row.hasLooseMark);
  const needsQuotes = ({ cells, quoted }: Row, at: number): boolean =>
    quoted.some((i) => at === 0 || /["\t\r\n]/.test(cells[i]!));
  if (!isLoose && rows.some(needsQuotes)) return "quoted";
  const all = rows.flatMap((row) => row.cells).filter((cell) => cell !== END_OF_DATA);
  // Other escapes prove nothing: `C:\temp` has one.
  if (all.includes(NULL) && all.every((cell) => unescaped(cell) !== undefined)) return "escaped";
  // A program that quotes would have quoted a cell that has a mark.
  return isLoose || all.some((cell) => cell.includes('"')) ? "plain" : "quoted";
}

/** Says where a row would have other values if the guess of the syntax were wrong. */
export function* doubtsAbout({ cells, quoted }: Row, guess: CellSyntax): Generator<string> {
  if (quoted.length > 0) {
    yield "quotation marks around a cell are removed. If they belong to the text, import with --cells plain";
  } else if (guess !== "quoted" && cells.some((cell) => cell.startsWith('"'))) {
    yield "quotation marks are kept as text. If they only enclose cells, import with --cells quoted";
  }
  if (!cells.some((cell) => cell.includes("\\") && unescaped(cell) !== undefined)) return;
  yield guess === "escaped"
    ? "\\N is read as null, and a backslash as an escape of PostgreSQL's COPY. If they are text, import with --cells plain"
    : "backslashes are kept as text. If they are escapes of PostgreSQL's COPY, import with --cells escaped";
}
