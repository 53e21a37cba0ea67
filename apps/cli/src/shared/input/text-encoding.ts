// Node's own decoder misreads Korean and Big5 text.
import { getBOMEncoding, TextDecoder } from "@exodus/bytes/encoding.js";

/**
 * The decoder for a text that begins with these bytes. A byte-order mark has priority over `encoding`, as in browsers.
 * The decoder throws a `TypeError` for bytes that are no text.
 */
export function decoderFor(
  begin: Uint8Array,
  encoding = "utf-8",
): InstanceType<typeof TextDecoder> {
  return new TextDecoder(getBOMEncoding(begin) ?? encoding, { fatal: true });
}

/** The text of a whole file. Undefined if it is neither UTF-8, nor UTF-16 with a byte-order mark. */
export function textOfFile(bytes: Uint8Array): string | undefined {
  try {
    return decoderFor(bytes).decode(bytes);
  } catch {
    return undefined;
  }
}
