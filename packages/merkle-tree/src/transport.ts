import { CodecError } from "@coterie/core";

/** A `Uint8Array` with a buffer of its own, as `fetch` takes it. Written so that TypeScript before 5.7 can read it. */
export type Bytes = ReturnType<Uint8Array["slice"]>;

/** A user's transport. It carries a request to the other side, and returns the reply. */
export type Send = (
  request: Bytes,
) => Uint8Array | ArrayBuffer | PromiseLike<Uint8Array | ArrayBuffer>;

/** As many bytes of a wrong message are shown, if they are text. */
const SHOWN_MAX = 60;

/**
 * Decodes bytes that came through a user's transport or storage. `what` says what they should be. Throws a `TypeError`
 * for anything but bytes, and a `CodecError` for other bytes. Those are often an error page, so text is shown.
 */
export function decoded<T>(message: unknown, what: string, decode: (bytes: Uint8Array) => T): T {
  const kind = Object.prototype.toString.call(message).slice("[object ".length, -1);
  if (kind !== "Uint8Array" && kind !== "ArrayBuffer")
    throw new TypeError(`${what} must be a Uint8Array or an ArrayBuffer, not of type ${kind}`);
  const bytes =
    kind === "ArrayBuffer" ? new Uint8Array(message as ArrayBuffer) : (message as Uint8Array);
  try {
    return decode(bytes);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    const start = String.fromCharCode(...bytes.subarray(0, SHOWN_MAX));
    const text = /^[\s -~]{2,}$/.test(start) ? `, and it begins with ${JSON.stringify(start)}` : "";
    throw new CodecError(
      `this is not ${what}: ${bytes.length === 0 ? "it is empty" : error.message}${text}`,
    );
  }
}
