import { CliError } from "../cli-error.ts";
import { LINE_BYTES_MAX, type Line, TOO_LONG } from "../shared/input/read-lines.ts";
import { NOT_TEXT } from "./decode-input.ts";

/** A string, a mark, or a word. A string or a word that reaches the end of the text may go on in the next piece. */
const TOKEN = /"[^"]*"?|[[\]{}:,]|[^ \t\r\n"[\]{}:,]+/g;
/** These are hidden from `TOKEN`, because a pattern that knows escapes overflows the stack if a string has millions. */
const ESCAPED = /\\["\\]/g;
/** The words that may stand outside a record. Python writes `NaN` and `Infinity`. */
const VALUE = /^(-?(\d[\d.e+-]*|Infinity)|NaN|true|false|null)$/i;

/**
 * Yields the elements of JSON arrays, or JSON objects that follow one another. With `field`, such as `data.items`, it
 * yields the elements of that array in each object, as the pages of a web service have them. Each record is cut from
 * the original text, so its digits and escapes stay. `number` counts records.
 *
 * It looks only at brackets and strings. So whatever else is wrong in a record costs only that record.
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
  /** The last token, and the position behind it. */
  let [before, readTo] = ["", 0];
  const dropUpTo = (offset: number): string => {
    const text = kept.toString("utf8", 0, offset - keptAt);
    for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) line++;
    if (offset > keptAt) [kept, keptAt] = [kept.subarray(offset - keptAt), offset];
    return text;
  };
  const isAmongRecords = (): boolean =>
    field === undefined ||
    (path.at(-1) === null && path.filter((it) => it !== null).join(".") === field);
  const addRecord = (end: number): void => {
    found.push({ number: number++, beginLine: line, nextOffset: end, text: dropUpTo(end) });
  };
  const onToken = (token: string, offset: number): void => {
    const opens = token === "{" || token === "[";
    const closes = token === "}" || token === "]";
    const isWord = !'"[]{}:,'.includes(token[0]!);
    if (depth === 0) dropUpTo(offset);
    // After a stray mark, strings and the rest have changed places. Then nothing tells where records end.
    if (isWord && before[0] === '"') throw notJson("a quotation mark is out of place");
    if (depth > 0) {
      depth += Number(opens) - Number(closes);
      if (depth > 0) return;
      if (token === "]" && kept.toString("latin1", 0, 1) === "{") throw notJson('a "}" is missing');
      addRecord(offset + 1);
    } else if (isWord ? !VALUE.test(token) : closes && path.length === 0) {
      throw notJson(`Unexpected "${textOf(token).slice(0, 20)}"`);
    } else if (closes) {
      path.pop();
      if (path.length === 0 && !hasArray)
        throw new CliError("invalid", `an object of the file has no array "${field}"`);
      hasArray &&= path.length > 0;
    } else if (isAmongRecords() && token !== "," && (token !== "[" || path.length > 0)) {
      if (opens) depth = 1;
      else addRecord(offset + token.length);
    } else if (opens) {
      path.push(token === "{" ? "" : null);
      hasArray ||= isAmongRecords();
    } else if (token === ":" && path.length > 0) path[path.length - 1] = nameOf(before);
  };
  const readTokens = (isLast: boolean): void => {
    // In Latin-1, each byte is one character. So positions in the text count bytes.
    const [from, text] = [readTo, kept.toString("latin1", readTo - keptAt)];
    for (const { 0: match, index } of text.replace(ESCAPED, "__").matchAll(TOKEN)) {
      const token = text.slice(index, index + match.length);
      if (!isLast && index + token.length === text.length && !"[]{}".includes(token)) return;
      onToken(token, from + index);
      before = token;
      readTo = from + index + token.length;
    }
  };
  try {
    for await (const chunk of chunks) {
      kept = Buffer.concat([kept, chunk]);
      readTokens(false);
      yield* found.splice(0);
      if (kept.length > LINE_BYTES_MAX) throw new CliError("invalid", TOO_LONG);
    }
    readTokens(true);
    if (depth + path.length > 0)
      throw new CliError("invalid", "the file ends in the middle of a JSON text");
    yield* found;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    // Between records, the fault is behind all that has come.
    if (depth === 0 && error.message === NOT_TEXT) dropUpTo(keptAt + kept.length);
    yield* found;
    yield {
      number,
      beginLine: line,
      nextOffset: keptAt,
      text: undefined,
      fault: error.message,
      stopsReading: true,
    };
  }
}

function notJson(why: string): CliError {
  return new CliError("invalid", `it is not JSON (${why})`);
}

function textOf(token: string): string {
  return Buffer.from(token, "latin1").toString();
}

function nameOf(token: string): string {
  try {
    return String(JSON.parse(textOf(token)));
  } catch {
    throw notJson("the name of a field is no valid string");
  }
}
