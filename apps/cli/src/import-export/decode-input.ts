import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { CliError } from "../cli-error.ts";
import { encodingOf, isUtf32 } from "../input/text-encoding.ts";

export interface DecodedInput {
  /** UTF-8 without a byte-order mark, unless the input is damaged. */
  readonly bytes: AsyncIterable<Uint8Array>;
  /** The first bytes, for a look at the content. */
  readonly sample: Uint8Array;
  /** Whether these are all. */
  readonly isWhole: boolean;
  /** Position of the first of `bytes` in the file. Undefined if the file has another encoding or is zipped. */
  readonly offset: number | undefined;
}

const SAMPLE_BYTES = 64 * 1024;
/** If the input pauses for this long, it may be a log that somebody follows. The lines that are there are enough. */
const PAUSE_MS = 1_000;
/**
 * Replaces bytes that are no text in the named encoding. It is invalid in UTF-8, so the decoder of the line finds it.
 */
const NO_TEXT = Uint8Array.of(0xff);
/** The first bytes of spreadsheet files. Newer ones are ZIP archives. */
const WORKBOOKS = ["504b0304", "d0cf11e0"];

/**
 * Decodes text files as people save them: gzipped or not, with or without a byte-order mark, in UTF-8 or UTF-16.
 * `encoding` names another encoding, such as `windows-1252`, and has priority over what the bytes show.
 */
export async function decodeInput(
  input: AsyncIterable<Uint8Array>,
  encoding: string | undefined,
): Promise<DecodedInput> {
  const named = encoding === undefined ? undefined : encodingNamed(encoding);
  let { sample, isWhole, bytes } = await peek(input);
  let isCoded = false;
  if (sample[0] === 0x1f && sample[1] === 0x8b) {
    isCoded = true;
    ({ sample, isWhole, bytes } = await peek(gunzip(bytes)));
  }
  if (WORKBOOKS.includes(Buffer.from(sample.subarray(0, 4)).toString("hex"))) {
    throw new CliError(
      "usage",
      "it is a ZIP archive or a spreadsheet's own file: save the table as CSV, and import that",
    );
  }
  if (isUtf32(sample)) {
    throw new CliError(
      "usage",
      "it is UTF-32, which import does not read: convert it with `iconv -f UTF-32 -t UTF-8 FILE`",
    );
  }
  const found = encodingOf(sample);
  const from = named ?? found.encoding;
  if (ONE_BYTE_ENCODING.test(from) && isUtf8BeyondAscii(sample)) {
    throw new CliError(
      "usage",
      `it is UTF-8, and would get wrong letters as ${from}: leave out --encoding`,
    );
  }
  const skipped = found.encoding === from ? found.markBytes : 0;
  if (from !== "utf-8") {
    const decoded = await peek(transcode(bytes, from));
    return { ...decoded, offset: undefined };
  }
  return {
    sample: sample.subarray(skipped),
    isWhole,
    bytes: skipped === 0 ? bytes : skip(bytes, skipped),
    offset: isCoded ? undefined : skipped,
  };
}

/** Text in such an encoding is practically never valid UTF-8 by chance, unless it is ASCII. */
const ONE_BYTE_ENCODING = /^(windows-(125\d|874)|iso-8859-|koi8-|ibm866|macintosh|x-mac-)/;

function isUtf8BeyondAscii(sample: Uint8Array): boolean {
  if (sample.every((byte) => byte < 0x80)) return false;
  try {
    // The last character of a sample may be incomplete.
    const stream = sample.length === SAMPLE_BYTES;
    new TextDecoder("utf-8", { fatal: true }).decode(sample, { stream });
    return true;
  } catch {
    return false;
  }
}

/** Returns TextDecoder's own name of an encoding. Throws `CliError`. */
function encodingNamed(name: string): string {
  try {
    return new TextDecoder(name).encoding;
  } catch {
    throw new CliError(
      "usage",
      `--encoding: "${name}" is not known; there are utf-8, utf-16le, windows-1252, iso-8859-2, shift_jis, gb18030 and others. For any other, such as cp850, pipe the file through \`iconv -f ${name} -t utf-8\``,
    );
  }
}

async function peek(input: AsyncIterable<Uint8Array>): Promise<Omit<DecodedInput, "offset">> {
  const iterator = input[Symbol.asyncIterator]();
  const seen: Uint8Array[] = [];
  let length = 0;
  let isWhole = false;
  /** What was asked for when the input paused. */
  let late: Promise<IteratorResult<Uint8Array>> | undefined;
  while (length < SAMPLE_BYTES) {
    const asked = iterator.next();
    const next = seen.some(hasLineEnd) ? await within(PAUSE_MS, asked) : await asked;
    if (next === undefined) {
      late = asked;
      break;
    }
    isWhole = next.done === true;
    if (next.done === true) break;
    seen.push(next.value);
    length += next.value.length;
  }
  async function* all(): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      yield* seen.splice(0);
      let next = await (late ?? iterator.next());
      for (; next.done !== true; next = await iterator.next()) {
        yield next.value;
      }
    } finally {
      await iterator.return?.();
    }
  }
  return { sample: Buffer.concat(seen).subarray(0, SAMPLE_BYTES), isWhole, bytes: all() };
}

function hasLineEnd(bytes: Uint8Array): boolean {
  return bytes.includes(0x0a) || bytes.includes(0x0d);
}

/** Resolves like `answer`, or to undefined if that takes too long. */
async function within<T>(limitMs: number, answer: Promise<T>): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), limitMs);
  });
  // Whoever reads on gets the answer, and its error.
  answer.catch(() => {});
  try {
    return await Promise.race([answer, late]);
  } finally {
    clearTimeout(timer);
  }
}

async function* gunzip(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const unzipped = pipeline(Readable.from(bytes), createGunzip(), () => {});
  try {
    yield* unzipped as AsyncIterable<Uint8Array>;
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError("invalid", `it cannot be unzipped: ${(error as Error).message}`);
  }
}

async function* transcode(
  bytes: AsyncIterable<Uint8Array>,
  encoding: string,
): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder(encoding);
  // Tells U+FFFD in the file from U+FFFD in place of bytes that are no text. It does not say where such bytes are. So
  // after the first ones both count as no text.
  const strict = new TextDecoder(encoding, { fatal: true });
  let isSound = true;
  // The code pages of Windows have gaps, which the decoder replaces by control characters. They show that the file has
  // another code page.
  const isWindows = encoding.startsWith("windows-");
  const gaps = isWindows ? /[\uFFFD\x80-\x9F]/ : /\uFFFD/;
  const encode = (chunk: Uint8Array, stream: boolean): Uint8Array => {
    const text = decoder.decode(chunk, { stream });
    try {
      if (isSound) strict.decode(chunk, { stream });
    } catch {
      isSound = false;
    }
    const [first = "", ...others] = isSound && !isWindows ? [text] : text.split(gaps);
    if (others.length === 0) return Buffer.from(text);
    return Buffer.concat([
      Buffer.from(first),
      ...others.flatMap((part) => [NO_TEXT, Buffer.from(part)]),
    ]);
  };
  for await (const chunk of bytes) yield encode(chunk, true);
  yield encode(new Uint8Array(0), false);
}

async function* skip(bytes: AsyncIterable<Uint8Array>, count: number): AsyncGenerator<Uint8Array> {
  let left = count;
  for await (const chunk of bytes) {
    if (left < chunk.length) yield chunk.subarray(left);
    left = Math.max(0, left - chunk.length);
  }
}
