// The arithmetic of an increment of a linearizable key, and the stored form of its result.
import { type ByteReader, type ByteWriter, decodeUtf8, whyRounded } from "@coterie/core";
import type { ValueEncoding } from "@coterie/versions";

/** Adds to the number of a key, within limits. All numbers are safe integers. */
export interface Increment {
  readonly by: number;
  readonly min: number;
  readonly max: number;
  /** A number without an expiry gets one: this many milliseconds after the increment. */
  readonly ttlMs: number | undefined;
}

/** Why an increment has changed nothing. `value` and `expiresAtMs` are those of the number that it has found. */
export type IncrementRefusal =
  | { readonly type: "outOfRange"; readonly value: number; readonly expiresAtMs?: number }
  | { readonly type: "notANumber" };

export type IncrementResult =
  { readonly type: "counted"; readonly value: number } | IncrementRefusal;

/** A longer value is not read, so that an increment of a large value costs nothing. */
const NUMBER_BYTES_MAX = 64;
const NUMBER = /^\s*-?\d[\d.eE+-]*\s*$/;
/** By their stored numbers. 0 stands for a change that is no increment. */
const TYPES = [undefined, "counted", "outOfRange", "notANumber"] as const;
const NEGATIVE = 4;
/** A refusal has found the expiry that the key has now. An earlier expiry is not stored, because its number is gone. */
const SAME_EXPIRY = 8;

interface Stored {
  readonly value: Uint8Array;
  readonly encoding: ValueEncoding;
  readonly expiresAtMs: number | undefined;
}

/** What an increment makes of a value. An absent key counts as 0. A number beyond a limit may move towards it. */
export function resultOf({ by, min, max }: Increment, stored: Stored | undefined): IncrementResult {
  const value = stored === undefined ? 0 : wholeNumberIn(stored);
  if (value === undefined) return { type: "notANumber" };
  // A sum that is rounded is no safe integer, so it has passed the limit in its direction.
  const sum = value + by;
  if ((min <= sum || by > 0) && (sum <= max || by < 0)) return { type: "counted", value: sum };
  return outOfRange(value, stored?.expiresAtMs);
}

function outOfRange(value: number, expiresAtMs: number | undefined): IncrementRefusal {
  return { type: "outOfRange", value, ...(expiresAtMs !== undefined && { expiresAtMs }) };
}

function wholeNumberIn({ value, encoding }: Stored): number | undefined {
  if (encoding !== "json" || value.length > NUMBER_BYTES_MAX) return undefined;
  if (value.some((byte) => byte > 0x7f)) return undefined;
  const text = decodeUtf8(value);
  const number = NUMBER.test(text) ? Number(text) : Number.NaN;
  // Adding 0 turns -0 into 0.
  return Number.isSafeInteger(number) && whyRounded(text) === undefined ? number + 0 : undefined;
}

/** `expiresAtMs` is that of the key's present value, here and in `readResult`. */
export function writeResult(
  writer: ByteWriter,
  result: IncrementResult | undefined,
  expiresAtMs: number | undefined,
): void {
  const value = result !== undefined && "value" in result ? result.value : 0;
  const isSame = result?.type === "outOfRange" && expiresAtMs && result.expiresAtMs === expiresAtMs;
  const flags = (value < 0 ? NEGATIVE : 0) + (isSame ? SAME_EXPIRY : 0);
  writer.uint8(TYPES.indexOf(result?.type) + flags).varint(Math.abs(value));
}

export function readResult(
  reader: ByteReader,
  expiresAtMs: number | undefined,
): IncrementResult | undefined {
  const flags = reader.uint8();
  const size = reader.varint();
  const type = TYPES[flags % NEGATIVE];
  if (type === undefined) return undefined;
  const value = flags & NEGATIVE ? -size : size;
  if (flags & SAME_EXPIRY) return outOfRange(value, expiresAtMs);
  return type === "notANumber" ? { type } : { type, value };
}
