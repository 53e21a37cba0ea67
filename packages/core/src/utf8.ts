import { CodecError } from "./byte-codec.ts";

// See system-clock.ts for why these are declared here. They are the same on every platform.
declare class TextEncoder {
  encode(text: string): Uint8Array;
}
declare class TextDecoder {
  constructor(label: string, options: { fatal: boolean; ignoreBOM: boolean });
  decode(bytes: Uint8Array): string;
}

const encoder = new TextEncoder();
// `ignoreBOM` keeps a leading byte order mark as a character, so that decoding loses nothing.
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** V8 keeps an array up to this length in its heap. The encoder allocates outside, which takes six times as long. */
const SHORT_MAX = 64;

/** Encodes `text` as UTF-8. A lone surrogate becomes U+FFFD, as the standard says. */
export function encodeUtf8(text: string): Uint8Array {
  if (typeof text !== "string" || text.length > SHORT_MAX) return encoder.encode(text);
  const ascii = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) return encoder.encode(text);
    ascii[i] = code;
  }
  return ascii;
}

/** Whether `text` can be encoded without loss. A lone surrogate cannot, because `encodeUtf8` turns it into U+FFFD. */
export function isWellFormed(text: string): boolean {
  return (text as string & { isWellFormed(): boolean }).isWellFormed();
}

/** Decodes UTF-8. Throws `CodecError` if the bytes are not valid. */
export function decodeUtf8(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    throw new CodecError("not valid UTF-8");
  }
}
