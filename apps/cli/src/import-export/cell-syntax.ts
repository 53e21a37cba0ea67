/**
 * How a table writes the text of its cells:
 * - `quoted`: a cell may stand in quotation marks, and has its own marks twice. This is CSV.
 * - `backslashed`: the same, but a backslash stands before a mark or a backslash, as Cassandra and Spark write it.
 * - `plain`: every character is text.
 * - `escaped`: a backslash begins an escape, and `\N` is null, as in the text format of PostgreSQL's COPY.
 */
export const CELL_SYNTAXES = ["quoted", "backslashed", "plain", "escaped"] as const;
export type CellSyntax = (typeof CELL_SYNTAXES)[number];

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
const [QUOTE, BACKSLASH, HIDDEN_MARK] = [0x22, 0x5c, "\0"];

/** The value of a cell. Undefined if one of its backslashes begins no escape of the syntax `escaped`. */
export function valueOfCell(
  cell: string,
  syntax: CellSyntax | undefined,
): string | null | undefined {
  if (syntax === "backslashed")
    return cell.replace(/\\([\\\0])/g, (_, next: string) => (next === HIDDEN_MARK ? '"' : next));
  if (syntax !== "escaped") return cell;
  if (cell === "\\N") return null;
  let isValid = true;
  const text = cell.replace(/\\(.?)/g, (_, letter: string) => {
    isValid &&= letter in ESCAPES;
    return ESCAPES[letter] ?? "";
  });
  return isValid ? text : undefined;
}

/**
 * Returns a function for the pieces of a `backslashed` table, which hides each mark behind a backslash from the parser.
 * csv-parse knows escapes only within quotation marks, and cqlsh also writes them in other cells.
 */
export function markHider(): (piece: Uint8Array) => Uint8Array {
  let isEscaped = false;
  return (piece) =>
    piece.map((byte) => {
      const isHidden = isEscaped && byte === QUOTE;
      isEscaped = !isEscaped && byte === BACKSLASH;
      return isHidden ? HIDDEN_MARK.charCodeAt(0) : byte;
    });
}

/** Says why the value of a cell depends on the syntax of its table. Undefined if it does not. */
export function whyUnclear(cell: string): string | undefined {
  if (cell.startsWith('"'))
    return "a cell begins with a quotation mark: add --cells quoted if marks enclose cells, as spreadsheets write them, or --cells plain if they are text";
  if (cell.includes("\\") && valueOfCell(cell, "escaped") !== undefined)
    return "a cell has a backslash: add --cells escaped if it begins an escape of PostgreSQL's COPY, or else --cells plain or --cells quoted";
  return undefined;
}
