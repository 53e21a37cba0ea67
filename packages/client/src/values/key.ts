import { bytesEqual, encodeUtf8, isWellFormed, toHex } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import { snapshot } from "./snapshot.ts";

const KEY_BYTES_MAX = 4096;
const GROUP_BYTES_MAX = 1024;
const PLAIN_TEXT = /^[ -~]+$/;
const lossy = new TextDecoder("utf-8", { ignoreBOM: true });

/** The name of a value in its bucket: text, or 1 to 4096 bytes. Text stands for its UTF-8 bytes. */
export type Key = string | Uint8Array;

/** A key within a group. Both parts are checked. */
export class KeyInGroup {
  readonly group: Uint8Array;
  readonly key: Uint8Array;

  constructor(group: Uint8Array, key: Key) {
    this.group = group;
    this.key = keyBytes(key);
    const bytes = group.length + this.key.length;
    if (bytes <= KEY_BYTES_MAX) return;
    throw new CoterieError(
      "INVALID",
      `a group and its key have at most ${KEY_BYTES_MAX} bytes together; these have ${bytes}`,
    );
  }
}

/** Names one key of a bucket. Below the public classes of buckets, all calls and memories take this. */
export type FullKey = Key | KeyInGroup;

/** A copy of the caller's key, in its group if there is one. */
export function ownKey(key: Key, group: Uint8Array | undefined): FullKey {
  return fullKey(snapshot(key), group);
}

/** Like `ownKey`, for the entry of a list. That may name a `group`, if the call has none or the same one. */
export function keyOfEntry(
  key: Key,
  group: Key | undefined,
  ofCall: Uint8Array | undefined,
): FullKey {
  const named = group === undefined ? ofCall : groupBytes(group);
  if (ofCall !== undefined && ofCall !== named && !bytesEqual(ofCall, named!))
    throw new CoterieError(
      "INVALID",
      "the entry names another group than that of the call: call the bucket itself, or give the entry this group",
    );
  return ownKey(key, named);
}

export function fullKey(key: Key, group: Uint8Array | undefined): FullKey {
  return group === undefined ? key : new KeyInGroup(group, key);
}

/**
 * Names a key in the maps of one bucket, with one character for each byte. So the usual key is its own name, which
 * costs a put nothing. No byte is the character that separates a group from its key.
 */
export function idOfKey(key: FullKey): string {
  if (key instanceof KeyInGroup) return `${idOfKey(key.group)}\u0100${idOfKey(key.key)}`;
  if (typeof key === "string" && key.length <= KEY_BYTES_MAX && PLAIN_TEXT.test(key)) return key;
  return Reflect.apply(String.fromCharCode, undefined, keyBytes(key));
}

/** Returns the bytes of a key. Throws a `CoterieError` if they cannot be a key. */
export function keyBytes(key: Key): Uint8Array {
  return checkedBytes(key, "key", KEY_BYTES_MAX);
}

/** Returns a copy of a group's name, or throws a `CoterieError`. `around` is the group that the caller is in. */
export function groupBytes(name: Key, around?: Uint8Array): Uint8Array {
  if (around === undefined) return checkedBytes(snapshot(name), "group name", GROUP_BYTES_MAX);
  throw new CoterieError("INVALID", "a group has no groups: put both parts into one name");
}

function checkedBytes(key: Key, what: string, bytesMax: number): Uint8Array {
  if (typeof key !== "string" && !(ArrayBuffer.isView(key) && key.BYTES_PER_ELEMENT === 1)) {
    const found = ArrayBuffer.isView(key) ? key.constructor.name : typeof key;
    throw new CoterieError("INVALID", `a ${what} is text or a Uint8Array, not ${found}`);
  }
  if (typeof key === "string" && !isWellFormed(key)) {
    throw new CoterieError(
      "INVALID",
      `the ${what} ${showKey(key)} ends or begins in the middle of a character (a lone surrogate): it would be stored under the same bytes as others`,
    );
  }
  const bytes = typeof key === "string" ? encodeUtf8(key) : key;
  if (bytes.length > 0 && bytes.length <= bytesMax) return bytes;
  const found = bytes.length === 0 ? "is empty" : `has ${bytes.length}`;
  throw new CoterieError("INVALID", `a ${what} has 1 to ${bytesMax} bytes; this one ${found}`);
}

/** The text of a key or a group. Bytes that are not valid UTF-8 appear as U+FFFD. */
export function textOfKey(bytes: Uint8Array): string {
  return lossy.decode(bytes);
}

/** Describes a key in messages: as text, or else in hexadecimal digits. It may be no valid key. */
export function showKey(key: FullKey, lengthMax = 80): string {
  if (key instanceof KeyInGroup)
    return `${showKey(key.key, lengthMax)} of group ${showKey(key.group, lengthMax)}`;
  const isBytes = ArrayBuffer.isView(key);
  const quoted = JSON.stringify(isBytes ? textOfKey(key) : String(key));
  const text = isBytes && quoted.includes("\ufffd") ? `0x${toHex(key)}` : quoted;
  return text.length > lengthMax ? `${text.slice(0, lengthMax - 3)}…` : text;
}

/** A key of a bucket, as text and as bytes. */
export interface LiveKey {
  /** The key as text. Bytes that are not valid UTF-8 appear as U+FFFD. `keyBytes` is exact. */
  readonly key: string;
  /** The exact key. */
  readonly keyBytes: Uint8Array;
  /** In the listing of a whole bucket: the group of the key as text, if it has one. `groupBytes` is exact. */
  readonly group?: string;
  readonly groupBytes?: Uint8Array;
}

export function namesOf(key: Uint8Array | KeyInGroup): LiveKey {
  return key instanceof KeyInGroup
    ? { group: textOfKey(key.group), groupBytes: key.group, ...namesOf(key.key) }
    : { key: textOfKey(key), keyBytes: key };
}
