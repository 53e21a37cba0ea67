import { CliError } from "../cli-error.ts";

const [QUOTE, BACKSLASH, COMMA, COLON, NEWLINE, SPACE] = [0x22, 0x5c, 0x2c, 0x3a, 0x0a, 0x20];
const [BRACKET, BRACKET_END, BRACE, BRACE_END] = [0x5b, 0x5d, 0x7b, 0x7d];
/** Of a longer text, only the beginning is kept. It is no name that a user has typed. */
const NAME_BYTES_MAX = 4_096;

/**
 * Yields the array in a field of a JSON object, such as `posts` or `data.items`. If objects follow one another, as the
 * pages of a web service do, their arrays are joined. Everything else turns into spaces, so lines keep their numbers.
 * Nothing is parsed, so numbers keep their digits, and the array may be larger than memory. Throws `CliError`.
 */
export async function* arrayInField(
  chunks: AsyncIterable<Uint8Array>,
  field: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  /** For each open object around the array, the name of its present field. An open array has none. */
  const names: (string | undefined)[] = [];
  /** The bytes of the last text outside the array. */
  let text: number[] = [];
  let [inText, isEscaped, isFound, isFirstElement, hasElements] = [
    false,
    false,
    false,
    false,
    false,
  ];
  /** 1 between the elements of the array, and 0 outside it. */
  let depth = 0;
  for await (const chunk of chunks) {
    // Each array gains one byte, and has lost its opening bracket before.
    const result = new Uint8Array(chunk.length + (chunk.length >> 1) + 1);
    let length = 0;
    for (const byte of chunk) {
      const wasInside = depth > 0;
      if (isFirstElement && byte > SPACE) {
        isFirstElement = false;
        if (byte !== BRACKET_END) result[length++] = hasElements ? COMMA : BRACKET;
        hasElements ||= byte !== BRACKET_END;
      }
      if (inText) {
        inText = isEscaped || byte !== QUOTE;
        isEscaped = !isEscaped && byte === BACKSLASH;
        if (inText && !wasInside && text.length < NAME_BYTES_MAX) text.push(byte);
      } else if (byte === QUOTE) {
        inText = true;
        if (!wasInside) text = [];
      } else if (byte === BRACKET || byte === BRACE) {
        if (wasInside) depth++;
        else if (byte === BRACKET && isAt(names, field))
          [depth, isFound, isFirstElement] = [1, true, true];
        else names.push(undefined);
      } else if (byte === BRACKET_END || byte === BRACE_END) {
        if (wasInside) depth--;
        else names.pop();
        if (!wasInside && names.length === 0) {
          if (!isFound) {
            yield result.subarray(0, length);
            if (hasElements) yield Uint8Array.of(BRACKET_END);
            throw new CliError("invalid", `an object of the file has no array "${field}"`);
          }
          isFound = false;
        }
      } else if (byte === COLON && !wasInside && names.length > 0) {
        names[names.length - 1] = nameOf(text);
      }
      result[length++] = (wasInside && depth > 0) || byte === NEWLINE ? byte : SPACE;
    }
    yield result.subarray(0, length);
  }
  if (hasElements && depth === 0) yield Uint8Array.of(BRACKET_END);
  if (names.length > 0) throw new CliError("invalid", "the file ends in the middle of a JSON text");
}

function isAt(names: readonly (string | undefined)[], field: string): boolean {
  return (
    names.at(-1) !== undefined && names.filter((name) => name !== undefined).join(".") === field
  );
}

function nameOf(bytes: readonly number[]): string {
  const text = Buffer.from(bytes).toString();
  try {
    return JSON.parse(`"${text}"`);
  } catch {
    return text;
  }
}
