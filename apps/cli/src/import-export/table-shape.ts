import { CsvError, type InfoRecord, type Options, parse } from "csv-parse/sync";
import { CliError } from "../cli-error.ts";
import { quote } from "../shared/connection/command-to-paste.ts";
import { LINE_BYTES_MAX } from "../shared/input/read-lines.ts";
import { visible } from "../shared/output/visible.ts";
import { type CellSyntax, markHider } from "./cell-syntax.ts";
import { meantName } from "./record-shape.ts";

/** What the user says of a table. */
export interface TableOptions {
  /** The fields that make the key of a record. Empty if the lines come from an export. */
  readonly keyFields: readonly string[];
  readonly cells?: CellSyntax | undefined;
  /** The character between the cells. Undefined: the content shows it. */
  readonly delimiter?: string | undefined;
  /** The names of the columns. Undefined: the header has them. */
  readonly columns?: readonly string[] | undefined;
  /** Rows may lack their last cells. */
  readonly padRows?: boolean | undefined;
  /** Gets remarks about the records, while they are read. */
  readonly say?: (sentence: string) => void;
}

interface Dialect {
  readonly delimiter: string;
  /** Undefined: only cells that mean the same in each syntax can be read. */
  readonly syntax: CellSyntax | undefined;
  /** A space follows each delimiter of the header. */
  readonly isSpaced: boolean;
}

/** A way to read a table from one of its lines on. */
interface Reading extends Dialect {
  /** The number of the lines before that one, and of their bytes. */
  readonly skipped: { readonly lines: number; readonly bytes: number };
  /** The first rows that are not empty. */
  readonly rows: readonly Row[];
}

type Row = readonly string[];

export interface TableShape extends Omit<Reading, "rows"> {
  readonly hasHeader: boolean;
  readonly columns: Row;
  readonly keyColumns: Row;
  /** The most cells that a row may have. It exceeds the columns if the first rows all end with more delimiters. */
  readonly cellsMax: number;
  /** Comments stand above the table, and its first record does not look like one. */
  readonly hasComments: boolean;
}

const DELIMITERS: Row = [",", ";", "\t", "|"];
/** The header must be among so many lines, and so many rows from there on are looked at. */
export const FIRST_ROWS = 50;
const NO_HEADER = "If the table has no header, name its columns, as in --columns id,name,city";
const OTHER_DELIMITER = "If another character stands between the cells, name it with --delimiter";
/** A number, a date, a time or a mail address. Few columns have such a name. */
const DATA = /^[-+]?\d[\d.,:/ TZ+-]*$|^[^\s@]+@[^\s@]+$/;

/** A mark that may be meant as syntax: at the begin of a cell, or behind a delimiter or a backslash. */
const UNCLEAR_MARK = /^[\s=]*"|[,;\t|\\]"/;

/**
 * Gives each row to `onRow`. A mark within a cell that is not quoted is text, as in `27" wide`. For that the parser
 * must be lenient. Then it also accepts a quoted cell that is closed wrongly and may have swallowed rows, and leaves
 * the opening mark in it. So a cell with an unclear mark is an error, unless its row quotes it properly.
 */
export function parserOptions(
  { delimiter, syntax, isSpaced }: Dialect,
  onRow: (cells: Row, info: InfoRecord) => void,
): Options {
  const isQuoted = syntax === "quoted" || syntax === "backslashed";
  const options: Options<undefined, { record: Row; raw: string }> = {
    delimiter,
    quote: isQuoted ? '"' : null,
    ltrim: isSpaced,
    record_delimiter: ["\r\n", "\n", "\r"],
    relax_column_count: true,
    relax_quotes: true,
    raw: true,
    max_record_size: LINE_BYTES_MAX,
    on_record: ({ record, raw }, info) => {
      const isStray = (cell: string): boolean =>
        UNCLEAR_MARK.test(cell) && !raw.includes(`"${cell.replaceAll('"', '""')}"`);
      if (isQuoted && raw.includes('"') && record.some(isStray))
        throw new CsvError("INVALID_OPENING_QUOTE", "a quotation mark is out of place");
      onRow(record, info);
    },
  };
  // The types of the parser do not know that `raw` changes what `on_record` gets.
  return options as unknown as Options;
}

/** Finds the header and the delimiter in the beginning of a table. Throws `CliError` unless both are clear. */
export function findTableShape(sample: Buffer, options: TableOptions): TableShape {
  const { keyFields, columns: named, say } = options;
  const { header, seen } = findHeader(readingsOf(sample, options), options);
  if (header === undefined && named === undefined) throw noHeader(seen, keyFields);
  const { rows, ...reading } = header ?? withoutHeader(seen, named!, options);
  const records = header === undefined ? rows : rows.slice(1);
  const columns = named ?? namesOf(rows);
  const line = reading.skipped.lines + 1;
  const keyColumns = keyFields.map((name) => {
    const column = columnOf(columns, name);
    if (column !== undefined) return column;
    throw new CliError("usage", `--key ${visible(name)} is none of the names in --columns`);
  });
  if (header !== undefined) refuseRecord(header, keyColumns, seen.flat());
  const double = columns.find((name, i) => name !== "" && columns.indexOf(name) < i);
  if (double !== undefined)
    throw new CliError(
      "invalid",
      `line ${line}: two columns are called "${visible(double)}": rename one of them`,
    );
  const isRenamed = named === undefined && columns[0] !== rows[0]![0]!.trim();
  const cellsMax = cellsMaxOf(records, columns);
  if (line > 1) say?.(`the table begins in line ${line}; what stands above it is left out`);
  if (isRenamed) say?.(`the first column has no name, so it is stored as "${columns[0]}"`);
  if (cellsMax > columns.length)
    say?.(
      "the rows end with empty cells that have no column, and these are left out. If a cell has the separator in it, the later cells have moved: quote that cell",
    );
  if (header === undefined && (standsOut(rows) || (columns.length > 2 && widthOf(rows[0]) === 1)))
    say?.(`line ${line} counts as a record; if it is a title or a header, remove it`);
  if (named === undefined && columns.some((name) => DATA.test(name)))
    say?.(`line ${line} is taken for the header; if it is a record, add --columns`);
  const hasComments = line > 1 && sample[0] === "#".charCodeAt(0) && !isComment(records[0]);
  return {
    ...reading,
    hasHeader: header !== undefined,
    columns,
    keyColumns,
    cellsMax,
    hasComments,
  };
}

/** For each of the first lines that is not empty, a reading with each delimiter. */
function* readingsOf(
  sample: Buffer,
  { delimiter: given, cells, columns }: TableOptions,
): Generator<Reading[]> {
  const bytes = cells === "backslashed" ? Buffer.from(markHider()(sample)) : sample;
  const text = bytes.toString("latin1");
  // Excel takes the delimiter from a first line such as `sep=;`, so some programs write one.
  const announced = /^"?sep=([\t!#-~])"?[\r\n]/i.exec(text)?.[1];
  const only = given ?? announced;
  const lines = [...text.matchAll(/([^\r\n]*)(?:\r\n?|\n|$)/g)].slice(0, FIRST_ROWS);
  for (const [number, { 1: line = "", index }] of lines.entries()) {
    if (/^[ \t,;|]*$/.test(line) || (announced !== undefined && number === 0)) continue;
    yield (only === undefined ? DELIMITERS : [only]).map((delimiter) => {
      const names = columns === undefined ? line.split(delimiter) : [];
      // Tables with tabs or bars have no standard. But a program that quotes the header quotes the cells too.
      const isQuoted = !"\t|".includes(delimiter) || names.some((name) => name.startsWith('"'));
      const isSpaced = names.length > 1 && names.slice(1).every((name) => name.startsWith(" "));
      const dialect = { delimiter, syntax: cells ?? (isQuoted ? "quoted" : undefined), isSpaced };
      return {
        ...dialect,
        skipped: { lines: number, bytes: index },
        rows: firstRows(bytes.subarray(index), dialect),
      };
    });
  }
}

/** They end before a row that cannot be read in this way. */
function firstRows(bytes: Buffer, dialect: Dialect): Row[] {
  const rows: Row[] = [];
  try {
    parse(bytes, { ...parserOptions(dialect, (row) => rows.push(row)), to: FIRST_ROWS });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
  }
  return rows.filter((row) => !isBlank(row));
}

/**
 * The header is the first row that has the columns of the key, and under which most rows fit. If the rows fit under no
 * such row, it is the first one all the same. `seen` has the readings of the lines up to there, or of all first lines.
 */
function findHeader(
  lines: Iterable<Reading[]>,
  { keyFields, columns }: TableOptions,
): { readonly header: Reading | undefined; readonly seen: readonly Reading[][] } {
  const seen: Reading[][] = [];
  const isHeader = ({ rows }: Reading): boolean =>
    columns === undefined
      ? keyFields.every((name) => columnOf(namesOf(rows), name) !== undefined)
      : lettersOf(rows[0]) === lettersOf(columns);
  const fits = ({ rows }: Reading): boolean => {
    const names = namesOf(rows);
    // Some tables have a row of labels (`Full name`) above the same names for programs (`full_name`).
    if (widthOf(names) < 2 || lettersOf(rows[0]) === lettersOf(rows[1])) return false;
    return isTrueOfMost(
      rows,
      (row) => row.length > 1 && row.every((cell, i) => cell === "" || names[i]),
    );
  };
  for (const readings of lines) {
    seen.push(readings);
    const header = onlyOne(readings.filter((each) => isHeader(each) && fits(each)));
    if (header !== undefined) return { header, seen };
  }
  const headers = seen.flat().filter(isHeader);
  return { header: headers.find(({ rows }) => rows[0]!.length > 1) ?? headers[0], seen };
}

/** The delimiter is the one that divides most rows into at least a cell for each column. */
function withoutHeader(
  lines: readonly Reading[][],
  columns: Row,
  { padRows }: TableOptions,
): Reading {
  // Keys may begin with # too, but not with # and a space.
  const hasComments = lines[0]?.some(({ rows }) => /^#+( |$)/.test(rows[0]?.[0] ?? ""));
  const readings = lines.find(
    (each) => !hasComments || !each.some(({ rows }) => isComment(rows[0])),
  );
  if (readings === undefined)
    throw new CliError("usage", `the first ${FIRST_ROWS} lines have no record: remove them`);
  const dividing = (least: number): Reading | undefined =>
    onlyOne(readings.filter(({ rows }) => isTrueOfMost(rows, ({ length }) => length >= least)));
  const found =
    (padRows || columns.length < 3 ? undefined : dividing(columns.length)) ?? dividing(2);
  if (found === undefined && columns.length > 1 && readings.length > 1) {
    const what = `--columns has ${columns.length}, and most rows have one cell or a stray quotation mark`;
    throw new CliError("usage", `${what}. ${OTHER_DELIMITER}`);
  }
  return found ?? readings[0]!;
}

/** Throws `CliError` if there are several. */
function onlyOne(readings: readonly Reading[]): Reading | undefined {
  if (readings.length < 2) return readings[0];
  const ways = readings.map(({ delimiter, skipped, rows: [row] }) => {
    const cells = row!.slice(0, 4).map((cell) => JSON.stringify(cell.slice(0, 30)));
    return `--delimiter ${delimiter === "\t" ? "tab" : quote(delimiter)} to read line ${skipped.lines + 1} as ${cells.join(" ")}`;
  });
  throw new CliError("usage", `more than one delimiter fits this table: add ${ways.join(", or ")}`);
}

function noHeader(lines: readonly Reading[][], keyFields: Row): CliError {
  const wanted = keyFields.map((name) => `"${name}"`).join(" and ");
  const [widest = []] = lines
    .flat()
    .map(({ rows }) => namesOf(rows))
    .sort((a, b) => widthOf(b) - widthOf(a));
  const there = widest.slice(0, 20).map((name) => `"${visible(name)}"`);
  return new CliError(
    "usage",
    `it does not begin as JSON, and none of its first rows names ${wanted}: --key takes a column of the header, which seems to be ${there.join(", ")}. ${widest.length === 1 ? `${OTHER_DELIMITER}. ` : ""}${NO_HEADER}`,
  );
}

/** Throws `CliError` if the header may be a record of a table that has none. It and all above it would be left out. */
function refuseRecord(
  { rows, delimiter, skipped }: Reading,
  keyColumns: Row,
  readings: readonly Reading[],
): void {
  if (standsOut(rows)) return;
  const [names, line] = [rows[0]!, skipped.lines + 1];
  const isLikeRecord = (row: Row | undefined): boolean =>
    row?.length === names.length &&
    2 * widthOf(row) > widthOf(names) &&
    !isComment(row) &&
    lettersOf(row) !== lettersOf(names);
  const above = readings.find(
    (it) =>
      it.delimiter === delimiter && it.skipped.lines < skipped.lines && isLikeRecord(it.rows[0]),
  );
  if (above !== undefined) {
    const what = `line ${line} has "${visible(keyColumns[0]!)}", but line ${above.skipped.lines + 1} above it looks like a record`;
    throw new CliError(
      "usage",
      `${what}. ${NO_HEADER}. Otherwise remove what stands above the header`,
    );
  }
  const data = [...keyColumns, names[0]!].find((name) => DATA.test(name));
  // pandas numbers the columns that have no names.
  if (data === undefined || names.filter(Boolean).every((name, i) => name === `${i}`)) return;
  throw new CliError(
    "usage",
    `line ${line} looks like a record and not like a header, because it has "${visible(data)}". ${NO_HEADER}`,
  );
}

/** The names in the first row. pandas and R give the first column none, so it is called `row` if all rows fill it. */
function namesOf([first = [], ...others]: readonly Row[]): Row {
  const names = first.map((name) => name.trim());
  if (names[0] !== "" || others.length === 0 || others.some((row) => row[0]!.trim() === ""))
    return names;
  let name = "row";
  while (names.includes(name)) name += "_";
  return names.with(0, name);
}

/**
 * Some programs write a delimiter behind each cell of a record, but not behind the last name of the header. If only
 * some rows are longer than the header, a cell of theirs has the delimiter in it, and the later cells have moved.
 */
function cellsMaxOf(records: readonly Row[], columns: Row): number {
  const whole = records.filter(({ length }) => length >= columns.length);
  const least = Math.min(...whole.map(({ length }) => length));
  const shortest = whole.filter(({ length }) => length === least);
  const isSpare = (row: Row): boolean => widthOf(row.slice(columns.length)) === 0;
  return whole.length > 0 && shortest.every(isSpare) ? least : columns.length;
}

/** Whether the first row has words in a column in which all the others have digits. */
function standsOut([first = [], ...others]: readonly Row[]): boolean {
  const hasDigits = (i: number): boolean => others.every((row) => /\d/.test(row[i] ?? ""));
  return others.length > 0 && first.some((cell, i) => /^\D+$/.test(cell) && hasDigits(i));
}

function isTrueOfMost(rows: readonly Row[], test: (row: Row) => unknown): boolean {
  return 2 * rows.filter(test).length > rows.length;
}

function columnOf(columns: Row, name: string): string | undefined {
  return columns.includes(name) ? name : meantName(columns, name);
}

function lettersOf(row: Row = []): string {
  return row
    .join("\n")
    .toLowerCase()
    .replace(/[ "_-]/g, "");
}

function widthOf(row: Row = []): number {
  return row.filter(Boolean).length;
}

export const isBlank = (row: Row): boolean => row.every((cell) => cell.trim() === "");
export const isComment = (row: Row = []): boolean => row[0]?.startsWith("#") === true;
