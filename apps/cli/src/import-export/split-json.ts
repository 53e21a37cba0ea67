import { Tokenizer, TokenizerError, TokenType } from "@streamparser/json";
import { CliError } from "../cli-error.ts";
import { LINE_BYTES_MAX, type Line, TOO_LONG } from "../shared/input/read-lines.ts";

const { LEFT_BRACE, LEFT_BRACKET, RIGHT_BRACE, RIGHT_BRACKET, COLON, COMMA } = TokenType;

/**
 * Yields the elements of JSON arrays, or JSON objects that follow one another. With `field`, such as `data.items`, it
 * yields the elements of that array in each object, as the pages of a web service have them. Each record is cut from
 * the original text, so its digits and escapes stay. `number` counts records.
 */
export async function* splitJson(
  chunks: AsyncIterable<Uint8Array>,
  field?: string,
): AsyncGenerator<Line, void, undefined> {
  const found: Line[] = [];
  /** For each open object around the records, the name of its present field. An open array has null. */
  const path: (string | null)[] = [];
  /** `kept` has the bytes from the position `keptAt` on, which is in the line `line`. */
  let [kept, keptAt, line] = [Buffer.alloc(0), 0, 1];
  /** `depth` counts the open brackets of the present record. */
  let [number, depth, hasArray] = [1, 0, false];
  let before: unknown;
  const dropUpTo = (offset: number): string => {
    const text = kept.toString("utf8", 0, offset - keptAt);
    for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) line++;
    if (offset > keptAt) [kept, keptAt] = [kept.subarray(offset - keptAt), offset];
    return text;
  };
  const isAmongRecords = (): boolean =>
    field === undefined ||
    (path.at(-1) === null && path.filter((it) => it !== null).join(".") === field);
  const tokenizer = new Tokenizer();
  tokenizer.onToken = ({ token, value, offset }) => {
    const opens = token === LEFT_BRACE || token === LEFT_BRACKET;
    const closes = token === RIGHT_BRACE || token === RIGHT_BRACKET;
    if (depth > 0) {
      depth += Number(opens) - Number(closes);
      if (depth > 0) return;
      found.push({
        number: number++,
        beginLine: line,
        nextOffset: offset + 1,
        text: dropUpTo(offset + 1),
      });
      return;
    }
    dropUpTo(offset);
    if (closes) {
      if (path.pop() === undefined) throw new TokenizerError(`Unexpected "${value}"`);
      if (path.length === 0 && !hasArray)
        throw new CliError("invalid", `an object of the file has no array "${field}"`);
      hasArray &&= path.length > 0;
    } else if (isAmongRecords() && token !== COMMA && (token !== LEFT_BRACKET || path.length > 0)) {
      if (opens) depth = 1;
      else
        found.push({
          number: number++,
          beginLine: line,
          nextOffset: offset,
          text: JSON.stringify(value),
        });
    } else if (opens) {
      path.push(token === LEFT_BRACE ? "" : null);
      hasArray ||= isAmongRecords();
    } else if (token === COLON && path.length > 0) path[path.length - 1] = String(before);
    before = value;
  };
  try {
    for await (const chunk of chunks) {
      kept = Buffer.concat([kept, chunk]);
      tokenizer.write(chunk);
      yield* found.splice(0);
      if (kept.length > LINE_BYTES_MAX) throw new CliError("invalid", TOO_LONG);
    }
    if (depth + path.length > 0)
      throw new CliError("invalid", "the file ends in the middle of a JSON text");
    tokenizer.end();
    yield* found;
  } catch (error) {
    if (!(error instanceof CliError || error instanceof TokenizerError)) throw error;
    const fault = error instanceof CliError ? error.message : `it is not JSON (${error.message})`;
    yield* found;
    yield {
      number,
      beginLine: line,
      nextOffset: keptAt,
      text: undefined,
      fault,
      stopsReading: true,
    };
  }
}
