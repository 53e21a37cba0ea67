/**
 * Returns a page whose last part is a Markdown table, with one row added. A row with the same first cell is replaced.
 * The rows are in the order of `names`, which are their first cells.
 */
export function withRow(
  page: string,
  names: readonly string[],
  cells: readonly [string, ...(string | number)[]],
): string {
  const lines = page.trimEnd().split("\n");
  const begin = lines.findIndex((line) => /^\| ?-/.test(line)) + 1;
  const rows = new Map(lines.slice(begin).map((line) => [line.split(" ")[1] ?? "", line]));
  rows.set(cells[0], `| ${cells.join(" | ")} |`);
  const place = (name: string): number => names.indexOf(name);
  const sorted = [...rows].sort(([a], [b]) => place(a) - place(b)).map(([, line]) => line);
  return `${[...lines.slice(0, begin), ...sorted].join("\n")}\n`;
}

/** How far a proof has come over all pieces in which it was run, and how long they took together. */
export interface Pieces {
  readonly done: number;
  readonly total: number;
  readonly seconds: number;
  readonly nodeVersions: readonly string[];
}

/** The cell "result" of a proof that ended with this exit code. Only a complete proof has passed. */
export function resultOf(exitCode: number, pieces?: Pieces): string {
  if (exitCode !== 0) return "**failed**";
  if (pieces === undefined || pieces.done >= pieces.total) return "passed";
  const [done, total] = [pieces.done, pieces.total].map((count) => count.toLocaleString("en"));
  return `unfinished: ${done} of ${total}`;
}

/** Flags with which a proof runs only a part of itself. */
const PARTIAL = /^--(quick|rows)(=|$)/;

/** Whether a run with these arguments may stand for its proof in the table. A part may pass where the whole fails. */
export function isWholeRun(args: readonly string[]): boolean {
  return !args.some((argument) => PARTIAL.test(argument));
}
