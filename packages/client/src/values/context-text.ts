import { CoterieError } from "../coterie-error.ts";
import type { Seen } from "../result.ts";

/**
 * Encodes what a read or a write has seen as text for a URL, a form or JSON. So a browser can keep it between a read
 * and its write. `contextFromText` decodes it, and so does `--context` of the command line.
 */
export function contextToText({ context }: Seen): string {
  return Buffer.from(context.buffer, context.byteOffset, context.length).toString("base64url");
}

/**
 * Returns the basis of a write from the text of `contextToText`. Throws a `CoterieError` for any other text. Empty text
 * has seen nothing: it comes from a read of a key that never existed.
 */
export function contextFromText(text: string): Seen {
  if (typeof text === "string" && /^[A-Za-z0-9_-]*$/.test(text) && text.length % 4 !== 1) {
    return { context: new Uint8Array(Buffer.from(text, "base64url")) };
  }
  throw new CoterieError("INVALID", "this is no context: pass the text that contextToText gave");
}
