import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { CliError } from "../cli-error.ts";
import { decoderFor } from "../shared/input/text-encoding.ts";

const GZIP = Buffer.of(0x1f, 0x8b);
const MARK_BYTES = 3;

export const NOT_TEXT =
  "its bytes are not UTF-8 text, or not in the encoding that --encoding names. If the other lines are right, correct this one. If the whole file has another encoding, name it, as in --encoding windows-1252 or --encoding utf-16le, or convert it with iconv. Save a spreadsheet as CSV first";

/**
 * Yields a text as UTF-8, also if it is gzipped. Its encoding is that of its byte-order mark, or else `encoding`, or
 * else UTF-8. Throws `CliError`. All text before a wrong byte comes first, so that the reader can name its line.
 */
export async function* decodeInput(
  input: AsyncIterable<Uint8Array>,
  encoding: string | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hasBegun = ({ length }: Buffer): boolean => length >= MARK_BYTES;
  let { sample, bytes } = await peek(input, hasBegun);
  // A pipe has no name that would tell.
  if (GZIP.equals(sample.subarray(0, 2))) ({ sample, bytes } = await peek(gunzip(bytes), hasBegun));
  // A decoder that throws loses the piece and its own state. So `behind` gets only what `decoder` has accepted.
  const [decoder, behind] = [decoderFor(sample, encoding), decoderFor(sample, encoding)];
  for await (const piece of bytes) {
    const text = decode(decoder, piece);
    yield Buffer.from(text ?? textBeforeFault(behind, piece));
    if (text === undefined) throw new CliError("invalid", NOT_TEXT);
    decode(behind, piece);
  }
  const rest = decode(decoder, undefined);
  if (rest === undefined) throw new CliError("invalid", NOT_TEXT);
  yield Buffer.from(rest);
}

type Decoder = ReturnType<typeof decoderFor>;

/** Undefined if the bytes are no text. Without a piece, the text ends. */
function decode(decoder: Decoder, piece: Uint8Array | undefined): string | undefined {
  try {
    return decoder.decode(piece, { stream: piece !== undefined });
  } catch {
    return undefined;
  }
}

function textBeforeFault(decoder: Decoder, piece: Uint8Array): string {
  let text = "";
  for (const byte of piece) {
    const next = decode(decoder, Uint8Array.of(byte));
    if (next === undefined) break;
    text += next;
  }
  return text;
}

/** Reads until `isEnough` or the end. `bytes` yields everything, with the sample first. */
export async function peek(
  input: AsyncIterable<Uint8Array>,
  isEnough: (sample: Buffer) => boolean,
): Promise<{ readonly sample: Buffer; readonly bytes: AsyncIterable<Uint8Array> }> {
  const iterator = input[Symbol.asyncIterator]();
  let sample = Buffer.alloc(0);
  while (!isEnough(sample)) {
    const next = await iterator.next();
    if (next.done === true) break;
    sample = Buffer.concat([sample, next.value]);
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    try {
      yield sample;
      yield* { [Symbol.asyncIterator]: () => iterator };
    } finally {
      await iterator.return?.();
    }
  }
  return { sample, bytes: all() };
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
