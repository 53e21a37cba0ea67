// The messages of `sync`. Each is "CS", the number of the format, its type, and a body. The body of a comparison is a
// message of `MerkleIndex`. All other bodies are JSON.
import { ByteReader, CodecError, decodeUtf8, encodeUtf8, isWellFormed } from "@coterie/core";
import { type Bytes, decoded } from "@coterie/merkle-tree/internal";

/** A message names at most this many keys. */
export const KEYS_MAX = 256;
/** A message takes no further value once its values have this many characters. */
export const VALUES_LENGTH_MAX = 256 * 1024;

export type Found = readonly [key: string, value?: unknown];

/** A key, the `fingerprintOf` the value that the sender has read there, and the value that is to replace it. */
export type Write = readonly [key: string, expected: string, value: unknown];

/** The body of each type of message. The replies are `compared`, `got` and `skipped`, or `refused` for any request. */
interface Bodies {
  /** The first request of a comparison, for which the other side looks at its store anew. */
  begin: Uint8Array;
  compare: Uint8Array;
  compared: Uint8Array;
  get: readonly string[];
  /** The first of the keys, at least one. An absent key has no value. */
  got: readonly Found[];
  set: readonly Write[];
  /** The keys that were not written, because they have another value than expected. */
  skipped: readonly string[];
  /** Why the request was not carried out. */
  refused: string;
}

export type Message = {
  [Type in keyof Bodies]: { readonly type: Type; readonly body: Bodies[Type] };
}[keyof Bodies];

const HEAD = [0x43, 0x53, 1];

const isKey = (key: unknown): boolean => typeof key === "string" && isWellFormed(key);
const isWrite = (write: unknown): boolean =>
  Array.isArray(write) && write.length === 3 && isKey(write[0]) && typeof write[1] === "string";
const listOf =
  (isItem: (item: unknown) => boolean) =>
  (body: unknown): boolean =>
    Array.isArray(body) && body.length <= KEYS_MAX && body.every(isItem);

/** The place in this list is the number of the type. A type with a check has a body of JSON. */
const TYPES: readonly (readonly [type: keyof Bodies, isBody?: (body: unknown) => boolean])[] = [
  ["begin"],
  ["compare"],
  ["compared"],
  ["get", listOf(isKey)],
  ["got", listOf((found) => Array.isArray(found) && found.length <= 2 && isKey(found[0]))],
  ["set", listOf(isWrite)],
  ["skipped", listOf(isKey)],
  ["refused", (body) => typeof body === "string"],
];

export function encodeMessage({ type, body }: Message): Bytes {
  const bytes = body instanceof Uint8Array ? body : encodeUtf8(JSON.stringify(body));
  const message = new Uint8Array(HEAD.length + 1 + bytes.length);
  message.set([...HEAD, TYPES.findIndex(([name]) => name === type)]);
  message.set(bytes, HEAD.length + 1);
  return message;
}

/** `what` says what the message should be. Throws for anything that `encodeMessage` does not make. */
export function decodeMessage(message: unknown, what: string): Message {
  return decoded(message, what, (bytes) => {
    const reader = new ByteReader(bytes);
    if (HEAD.some((byte) => reader.uint8() !== byte)) throw new CodecError("it has another format");
    const [type, isBody] = TYPES[reader.uint8()] ?? [];
    if (type === undefined) throw new CodecError("its type is unknown");
    const rest = reader.raw(reader.remaining);
    const body = isBody === undefined ? rest : jsonIn(rest);
    if (isBody?.(body) === false) throw new CodecError(`it is no valid "${type}"`);
    return { type, body } as Message;
  });
}

function jsonIn(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decodeUtf8(bytes));
  } catch {
    throw new CodecError("it is damaged or cut short");
  }
}
