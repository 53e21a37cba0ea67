import { LINE_BYTES_MAX, type Line, textOf } from "./read-lines.ts";

const [QUOTE, BACKSLASH, COMMA, NEWLINE] = [0x22, 0x5c, 0x2c, 0x0a];
const BRACKET = 0x5b;
const OPENING = new Set([BRACKET, 0x7b]);
const CLOSING = new Set([0x5d, 0x7d]);
const isSpace = (byte: number): boolean => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);

/**
 * Yields the elements of a JSON array, or JSON objects that follow one another over any number of lines. Each is the
 * original text, so parsing changes nothing. `number` counts elements. Holds one element in memory at a time.
 */
export async function* splitJson(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Line, void, undefined> {
  let [number, offset, line] = [1, 0, 1];
  let [depth, inText, isEscaped, isOver] = [0, false, false, false];
  /** The depth of the elements: 1 in an array, otherwise 0. Undefined as long as there was only space. */
  let base: 0 | 1 | undefined;
  let parts: Uint8Array[] = [];
  let length = 0;
  const take = (part: Uint8Array): void => {
    length += part.length;
    if (length <= LINE_BYTES_MAX) parts.push(part);
    else parts = [];
  };
  const end = (nextOffset: number): Line => {
    const beginLine = line - linesAfterBegin(parts);
    const element = { number: number++, beginLine, nextOffset, ...elementOf(parts, length) };
    parts = [];
    length = 0;
    return element;
  };
  for await (const chunk of chunks) {
    let from = 0;
    for (let at = 0; at < chunk.length; at++) {
      const byte = chunk[at]!;
      if (byte === NEWLINE) line++;
      if (inText) {
        if (isEscaped) isEscaped = false;
        else if (byte === BACKSLASH) isEscaped = true;
        else if (byte === QUOTE) inText = false;
      } else if (isOver) {
        if (!isSpace(byte)) {
          const fault = "something follows the end of the array";
          yield {
            number,
            beginLine: line,
            nextOffset: offset + at,
            text: undefined,
            fault,
            stopsReading: true,
          };
          return;
        }
      } else if (byte === QUOTE) inText = true;
      else if (OPENING.has(byte)) {
        base ??= byte === BRACKET ? 1 : 0;
        if (depth++ === 0 && base === 1) from = at + 1;
      } else if (CLOSING.has(byte)) {
        if (--depth > 0) continue;
        if (base === 0) {
          take(chunk.slice(from, at + 1));
          yield end(offset + at + 1);
          from = at + 1;
          // A surplus bracket is one malformed record, and says nothing about the next one.
          depth = 0;
          continue;
        }
        take(chunk.slice(from, at));
        isOver = true;
        // Many files have a comma after the last element.
        if (length > LINE_BYTES_MAX || !isBlank(parts)) yield end(offset + at + 1);
      } else if (byte === COMMA && depth === 1 && base === 1) {
        take(chunk.slice(from, at));
        yield end(offset + at + 1);
        from = at + 1;
      }
    }
    if (!isOver && base !== undefined) take(chunk.slice(from));
    offset += chunk.length;
  }
  if (!isOver && (base === 1 || !isBlank(parts))) {
    const fault = "the file ends in the middle of a JSON text";
    const beginLine = line - linesAfterBegin(parts);
    yield { number, beginLine, nextOffset: offset, text: undefined, fault, stopsReading: true };
  }
}

function isBlank(parts: readonly Uint8Array[]): boolean {
  return parts.every((part) => part.every(isSpace));
}

/** Number of line ends after the first character that is no space. */
function linesAfterBegin(parts: readonly Uint8Array[]): number {
  let lines = 0;
  let hasBegun = false;
  for (const part of parts) {
    let at = hasBegun ? 0 : part.findIndex((byte) => !isSpace(byte));
    if (at < 0) continue;
    hasBegun = true;
    for (at = part.indexOf(NEWLINE, at); at >= 0; at = part.indexOf(NEWLINE, at + 1)) lines++;
  }
  return lines;
}

function elementOf(parts: readonly Uint8Array[], length: number): Pick<Line, "text" | "fault"> {
  const element = textOf(parts, length);
  const { text } = element;
  if (text === undefined) return element;
  // A missing element between two commas must not count as an empty line.
  if (text.trim() === "") return { text: undefined, fault: "an element is missing" };
  return { text: text.trim() };
}
