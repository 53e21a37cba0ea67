import prettyBytes from "pretty-bytes";
import prettyMs from "pretty-ms";
import stringWidth from "string-width";
import { colors, type Terminal } from "./terminal.ts";

const GAP = 2;

/**
 * A table without lines between its columns. The caller formats the numbers. A cell may have colours and several lines.
 * The time grows in proportion to the rows, of which there may be tens of thousands.
 */
export function table(
  terminal: Terminal,
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const { bold } = colors(terminal);
  const lines = [head.map((title) => bold(title)), ...rows].flatMap(linesOf);
  const widths: number[] = [];
  for (const cells of lines) {
    for (const [column, cell] of cells.entries()) {
      widths[column] = Math.max(widths[column] ?? 0, widthOf(cell));
    }
  }
  const padded = (cell: string, column: number): string =>
    cell + " ".repeat(widths[column]! - widthOf(cell) + GAP);
  return lines.map((cells) => cells.map(padded).join("").trimEnd()).join("\n");
}

/** The cells of each line of a row. */
function linesOf(row: readonly string[]): string[][] {
  const cells = row.map((cell) => cell.split("\n"));
  const length = Math.max(0, ...cells.map((lines) => lines.length));
  return Array.from({ length }, (_, line) => cells.map((lines) => lines[line] ?? ""));
}

/** How many columns of a terminal the text takes. */
function widthOf(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : stringWidth(text);
}

/** 1536 → "1.5 KiB". */
export function bytesToText(bytes: number): string {
  return prettyBytes(Math.round(bytes), { binary: true });
}

/** 3,723,000 → "1 h 2 min". */
export function durationToText(ms: number): string {
  if (ms < 1_000) return "0 s";
  const short = prettyMs(ms, { unitCount: 2, secondsDecimalDigits: 0, hideYear: true });
  return short.replace("m", "min").replace(/\d+/g, "$& ");
}

export function countToText(count: number): string {
  return count.toLocaleString("en");
}

/** (1, "hint") → "1 hint", (1200, "hint") → "1,200 hints". */
export function quantityToText(count: number, one: string, several = `${one}s`): string {
  return `${countToText(count)} ${count === 1 ? one : several}`;
}
