import { CodecError, decodeUtf8 } from "@coterie/core";
import type { KeyType } from "./key-types.ts";

/** One line of a file, which may be larger than memory, or a record that may have several lines. */
export interface Line {
  /** Which of several files it is in, from 0. */
  readonly file?: number;
  /** Begins with 1. */
  readonly number: number;
  /** The line in which the record begins. Present if `number` counts records instead of lines. */
  readonly beginLine?: number;
  /**
   * The number by which an import knows the record again. Present if it is not `number`: release 0.1.0 counts the
   * line ends in cells of a table in another way.
   */
  readonly knownAs?: number;
  /** Position in the decoded text at which the next line begins, in bytes. */
  readonly nextOffset: number;
  /** The line without its end. Undefined if it is too long or not UTF-8. Then `fault` says what is wrong. */
  readonly text: string | undefined;
  readonly fault?: string;
  /** Reading ends with this fault. What follows in the file is not known. */
  readonly stopsReading?: true;
  /** The record says that its key was deleted. */
  readonly isDeletion?: true;
  /** Present if the record is a change of a DynamoDB table: its time since 1970, or 0 if it names none. */
  readonly changedMicros?: number;
  /** The fields that are binary in DynamoDB, and base64 in `text`. */
  readonly binaryFields?: readonly string[];
  /** Takes the place of `RecordShape.keyTypes`. */
  readonly keyTypes?: readonly KeyType[];
}

/** Where reading begins. */
export interface LineStart {
  readonly offset: number;
  /** Number of the line that begins there. */
  readonly number: number;
}

/** Limit for a line or another record. It is longer than the largest value of a node, escaped as JSON. */
export const LINE_BYTES_MAX = 16 << 20;
export const TOO_LONG = `it is longer than ${LINE_BYTES_MAX} bytes`;
const NEWLINE = 10;
const RETURN = 13;

/** Splits bytes into lines that end with LF or CRLF. Holds one line in memory at a time. */
export async function* readLines(
  chunks: AsyncIterable<Uint8Array>,
  start: LineStart,
): AsyncGenerator<Line, void, undefined> {
  let { number, offset } = start;
  let parts: Uint8Array[] = [];
  let length = 0;
  const take = (part: Uint8Array): void => {
    length += part.length;
    if (length <= LINE_BYTES_MAX) parts.push(part);
    else parts = [];
  };
  const end = (withNewline: number): Line => {
    offset += length + withNewline;
    const line = { number: number++, nextOffset: offset, ...textOf(parts, length) };
    parts = [];
    length = 0;
    return line;
  };
  for await (const chunk of chunks) {
    let from = 0;
    for (let at = chunk.indexOf(NEWLINE); at >= 0; at = chunk.indexOf(NEWLINE, from)) {
      take(chunk.subarray(from, at));
      yield end(1);
      from = at + 1;
    }
    if (from < chunk.length) take(chunk.slice(from));
  }
  if (length > 0) yield end(0);
}

/** Joins the parts and decodes them. `parts` may be empty if `length` is more than `LINE_BYTES_MAX`. */
function textOf(parts: readonly Uint8Array[], length: number): Pick<Line, "text" | "fault"> {
  if (length > LINE_BYTES_MAX) {
    return { text: undefined, fault: TOO_LONG };
  }
  const bytes = Buffer.concat(parts);
  try {
    return { text: decodeUtf8(bytes.at(-1) === RETURN ? bytes.subarray(0, -1) : bytes) };
  } catch (error) {
    if (error instanceof CodecError) return { text: undefined, fault: "it is not UTF-8" };
    throw error;
  }
}
