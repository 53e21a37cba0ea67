import { CliError } from "../cli-error.ts";
import { quote } from "../cluster/command-to-paste.ts";
import type { Row } from "./split-rows.ts";

/** The delimiters that are found without `--delimiter`. */
export const DELIMITERS: readonly string[] = [",", ";", "\t", "|"];

/** A way to split the first rows of a table. */
export interface Split {
  readonly delimiter: string;
  /** The rows that then have one cell for each column. */
  readonly fitting: readonly Row[];
}

/** A title, a comment or a row of sums may have a comma, whatever the delimiter is. */
const STRAY_ROWS = 3;

/** Excel takes the delimiter from a first line such as `sep=;`, so some programs write one. */
export function announcedDelimiter(sample: Uint8Array): string | undefined {
  return /^"?sep=([\t!#-~])"?[\r\n]/i.exec(Buffer.from(sample.subarray(0, 8)).toString())?.[1];
}

/** The split that fits the most rows. Undefined if none fits a row. Throws `CliError` if another one is as good. */
export function bestSplit<T extends Split>(splits: readonly T[]): T | undefined {
  const [best, ...others] = splits.toSorted((a, b) => b.fitting.length - a.fitting.length);
  if (best === undefined || best.fitting.length === 0) return undefined;
  const most = best.fitting.length;
  const least = best.delimiter === "," ? Math.max(most - STRAY_ROWS, (most + 1) / 2) : most;
  const tied = [best, ...others.filter(({ fitting }) => fitting.length >= least)];
  // With the right delimiter, quotation marks enclose whole cells. With a wrong one, they stand in other cells too.
  const isClean = ({ cells, quoted }: Row): boolean =>
    cells.every((cell, i) => quoted.includes(i) || !cell.includes('"'));
  const quoting = tied.filter(({ fitting }) =>
    fitting.some((row) => row.quoted.length > 0 && isClean(row)),
  );
  const left = quoting.length > 0 ? quoting : tied;
  if (left.length === 1) return left[0];
  const ways = left.map(({ delimiter, fitting: [row] }) => {
    const cells = row!.cells.slice(0, 4).map((cell) => JSON.stringify(cell.slice(0, 30)));
    return `--delimiter ${delimiter === "\t" ? "tab" : quote(delimiter)} to read line ${row!.number} as ${cells.join(" ")}`;
  });
  throw new CliError("usage", `more than one delimiter fits this table: add ${ways.join(", or ")}`);
}
