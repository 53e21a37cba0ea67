import { isUtf8 } from "node:buffer";
import { LINE_BYTES_MAX, TOO_LONG } from "./read-lines.ts";

/** How the cells of a table are written. */
export interface CellStyle {
  /** One ASCII character. */
  readonly delimiter: string;
  /** Every separator is followed by a space, which belongs to no cell. */
  readonly isSpaced: boolean;
  /** Quotation marks around a cell are no part of it. Otherwise they are text like any other character. */
  readonly isQuoted: boolean;
}

/** One row of a table. It has several lines if a quoted cell has line ends. */
export interface Row {
  /** The line in which it ends, from 1. */
  readonly number: number;
  /** The line in which it ends, if each CRLF in a cell counts as two lines (`Line.knownAs`). */
  readonly knownAs: number;
  /** Position at which the next row begins, in bytes. */
  readonly nextOffset: number;
  /** None if the row has a fault. */
  readonly cells: readonly string[];
  /** False: some cells have U+FFFD in place of their bytes. A file may also have this character itself. */
  readonly isUtf8: boolean;
  readonly fault?: string;
  /** A quotation mark begins a cell that is not quoted. Programs that quote cells never write that. */
  readonly hasLooseMark: boolean;
  /** The indexes of the cells that stood in quotation marks. */
  readonly quoted: readonly number[];
}

/** Where a row ends, and what was found in it. */
interface End {
  readonly at: number;
  /** Where the next row begins. */
  readonly next: number;
  readonly hasLooseMark: boolean;
  /** Position of a mark that begins a cell and is not closed in this line. */
  readonly strayMark?: number;
}

const [QUOTE, SPACE, NEWLINE, RETURN] = [0x22, 0x20, 0x0a, 0x0d];
const isLineEnd = (byte: number | undefined): boolean => byte === NEWLINE || byte === RETURN;

/**
 * Splits a table into rows. A quoted cell may have line ends and delimiters (RFC 4180). It ends with a mark before a
 * delimiter or a line end. If a mark begins a cell that does not end so, somebody has written it without thinking of
 * quotes:
 * - If the next mark is on the same line, as in `"Ada" Lovelace`, the text is taken as it stands.
 * - Otherwise the line is a fault, and reading goes on with the next one. A parser that searched for the end of the
 *   cell would swallow all rows up to the next mark.
 *
 * This is no job for csv-parse or Papa Parse: both lose those rows.
 */
export class RowSplitter {
  readonly #style: CellStyle;
  readonly #separator: number;
  /** The begin of a row whose end has not come yet. */
  #rest: Uint8Array = new Uint8Array(0);
  /** How far it was searched for its end. Without this, a long row would be searched again with each piece. */
  #searched = { bytes: 0, isBegin: true, hasLooseMark: false };
  #number = 1;
  /** Number of CRLF in the cells so far. */
  #pairs = 0;
  #offset = 0;
  /** The present line is too long. What has come of it was dropped. */
  #isDropped = false;

  constructor(style: CellStyle) {
    this.#style = style;
    this.#separator = style.delimiter.charCodeAt(0);
  }

  /** Yields the rows that are complete with this piece of the table. With `isLast`, nothing follows. */
  *split(piece: Uint8Array, isLast: boolean): Generator<Row, void, undefined> {
    const bytes = Buffer.concat([this.#rest, piece]);
    let from = 0;
    for (;;) {
      const end = this.#endOfRow(bytes, from, isLast);
      if (end === undefined) break;
      const { at, next, hasLooseMark, strayMark } = end;
      const text = bytes.subarray(from, at);
      const stray =
        strayMark === undefined ? undefined : strayMarkIn(bytes.subarray(strayMark, at));
      const fault = this.#isDropped ? TOO_LONG : stray;
      const { lines, pairs } = lineEndsIn(text);
      this.#number += lines;
      this.#pairs += pairs;
      this.#offset += next - from;
      this.#isDropped = false;
      const number = this.#number++;
      const knownAs = number + this.#pairs;
      const row = {
        number,
        knownAs,
        nextOffset: this.#offset,
        isUtf8: isUtf8(text),
        hasLooseMark,
      };
      if (fault === undefined) yield { ...row, ...this.#cellsOf(text) };
      else yield { ...row, cells: [], quoted: [], fault };
      from = next;
    }
    this.#rest = bytes.subarray(from);
    if (this.#rest.length <= LINE_BYTES_MAX) return;
    this.#isDropped = true;
    this.#offset += this.#rest.length;
    this.#searched.bytes = 0;
    this.#rest = new Uint8Array(0);
  }

  /** Undefined if more bytes are needed. */
  #endOfRow(bytes: Buffer, from: number, isLast: boolean): End | undefined {
    const { isSpaced } = this.#style;
    const separator = this.#separator;
    const isQuoted = this.#style.isQuoted && !this.#isDropped;
    const isEnough = isLast || bytes.length - from > LINE_BYTES_MAX;
    let { isBegin, hasLooseMark } = this.#searched;
    let at = from + this.#searched.bytes;
    this.#searched = { bytes: 0, isBegin: true, hasLooseMark: false };
    const more = (): undefined => {
      this.#searched = { bytes: at - from, isBegin, hasLooseMark };
    };
    for (; at < bytes.length; at++) {
      const byte = bytes[at]!;
      if (isLineEnd(byte)) {
        // The second half of CRLF may be in the next piece.
        const isHalf = byte === RETURN && at + 1 === bytes.length && !isLast;
        return isHalf ? more() : { at, next: afterLineEnd(bytes, at), hasLooseMark };
      }
      if (byte !== QUOTE || !isBegin || !isQuoted) {
        isBegin = byte === separator || (isBegin && isSpaced && byte === SPACE);
        continue;
      }
      const close = nextMark(bytes, at + 1, isEnough);
      if (close === undefined) return more();
      if (!this.#endsCell(bytes, close)) {
        hasLooseMark = true;
        let end = at;
        while (end < close && !isLineEnd(bytes[end])) end++;
        if (end === bytes.length && !isLast) return more();
        if (end < close || close === bytes.length) {
          return { at: end, next: afterLineEnd(bytes, end), hasLooseMark, strayMark: at };
        }
      }
      isBegin = false;
      at = close;
    }
    if (!isLast) return more();
    return from < bytes.length ? { at, next: at, hasLooseMark } : undefined;
  }

  /** The cells of a whole row. */
  #cellsOf(row: Buffer): Pick<Row, "cells" | "quoted"> {
    const { isSpaced, isQuoted } = this.#style;
    const cells: string[] = [];
    const quoted: number[] = [];
    for (let from = 0; from <= row.length; ) {
      while (isSpaced && row[from] === SPACE) from++;
      const isMarked = isQuoted && row[from] === QUOTE;
      const close = isMarked ? nextMark(row, from + 1, true)! : from;
      const separator = row.indexOf(this.#separator, close);
      const end = separator < 0 ? row.length : separator;
      const isInMarks = isMarked && close + 1 === end;
      if (isInMarks) quoted.push(cells.length);
      cells.push(
        isInMarks
          ? row.toString("utf8", from + 1, close).replaceAll('""', '"')
          : row.toString("utf8", from, end),
      );
      from = end + 1;
    }
    return { cells, quoted };
  }

  /** Whether the mark at this position is the last character of a cell. */
  #endsCell(bytes: Buffer, mark: number): boolean {
    if (mark === bytes.length) return false;
    const following = bytes[mark + 1];
    return following === undefined || following === this.#separator || isLineEnd(following);
  }
}

/**
 * The next mark that is no part of a pair, which stands for one mark in the text. The length of `bytes` if there is
 * none. Undefined if more bytes may have it.
 */
function nextMark(bytes: Buffer, from: number, isEnough: boolean): number | undefined {
  let at = bytes.indexOf(QUOTE, from);
  while (at >= 0 && bytes[at + 1] === QUOTE) at = bytes.indexOf(QUOTE, at + 2);
  if ((at < 0 || at + 1 === bytes.length) && !isEnough) return undefined;
  return at < 0 ? bytes.length : at;
}

function afterLineEnd(bytes: Buffer, at: number): number {
  const isPair = bytes[at] === RETURN && bytes[at + 1] === NEWLINE;
  return Math.min(bytes.length, at + (isPair ? 2 : 1));
}

/** The number of line ends in a text, and how many of them are CRLF. */
function lineEndsIn(text: Buffer): { readonly lines: number; readonly pairs: number } {
  let [lines, pairs] = [0, 0];
  for (let at = 0; at < text.length; at++) {
    if (!isLineEnd(text[at])) continue;
    lines++;
    const last = afterLineEnd(text, at) - 1;
    if (last > at) pairs++;
    at = last;
  }
  return { lines, pairs };
}

/** What a fault shows of a cell. */
const SHOWN_BYTES_MAX = 40;

/** Says what is wrong with a cell that a mark begins. */
function strayMarkIn(cell: Buffer): string {
  const begin = cell
    .subarray(0, SHOWN_BYTES_MAX)
    .toString()
    .replace(/\ufffd+$/, "");
  const shown = cell.length > SHOWN_BYTES_MAX ? `${begin}…` : begin;
  return `the quotation mark before ${shown.slice(1)} is never closed: close it, or remove it`;
}
