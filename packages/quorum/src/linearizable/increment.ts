// The arithmetic of an increment of a linearizable key, and the stored form of its result.
import { type ByteReader, type ByteWriter, decodeUtf8, whyRounded } from "@coterie/core";
import type { ValueEncoding } from "@coterie/versions";

/** Adds to the number of a key, unless the sum lies outside the limits. All numbers are safe integers. */
export interface Increment {
  readonly by: number;
  readonly min: number;
  readonly max: number;
  /** A number without an expiry gets one: the next multiple of this many milliseconds. */
  readonly ttlMs: number | undefined;
}

/** Why an increment has changed nothing. `value` is the number that it has found. */
export type IncrementRefusal =
  { readonly type: "outOfRange"; readonly value: number } | { readonly type: "notANumber" };

export type IncrementResult =
  { readonly type: "counted"; readonly value: number } | IncrementRefusal;

/** A longer value is not read, so that an increment of a large value costs nothing. */
const NUMBER_BYTES_MAX = 64;
const NUMBER = /^\s*-?\d[\d.eE+-]*\s*$/;
/** By their stored numbers. 0 stands for a change that is no increment. */
const TYPES = [undefined, "counted", "outOfRange", "notANumber"] as const;
const NEGATIVE = 4;

interface Stored {
  readonly value: Uint8Array;
  readonly encoding: ValueEncoding;
}

/** What an increment makes of a value. An absent key counts as 0. */
export function resultOf({ by, min, max }: Increment, stored: Stored | undefined): IncrementResult {
  const value = stored === undefined ? 0 : wholeNumberIn(stored);
  if (value === undefined) return { type: "notANumber" };
  // A sum that is rounded is no safe integer, so it lies outside all limits.
  const sum = value + by;
  return min <= sum && sum <= max ? { type: "counted", value: sum } : { type: "outOfRange", value };
}

function wholeNumberIn({ value, encoding }: Stored): number | undefined {
  if (encoding !== "json" || value.length > NUMBER_BYTES_MAX) return undefined;
  if (value.some((byte) => byte > 0x7f)) return undefined;
  const text = decodeUtf8(value);
  const number = NUMBER.test(text) ? Number(text) : Number.NaN;
  // Adding 0 turns -0 into 0.
  return Number.isSafeInteger(number) && whyRounded(text) === undefined ? number + 0 : undefined;
}

/** The end of the window in which an increment counts at this time. Undefined if it has no windows. */
export function windowEndMs({ ttlMs }: Increment, nowMs: number): number | undefined {
  return ttlMs && (Math.floor(nowMs / ttlMs) + 1) * ttlMs;
}

export function writeResult(writer: ByteWriter, result: IncrementResult | undefined): void {
  const value = result !== undefined && "value" in result ? result.value : 0;
  writer.uint8(TYPES.indexOf(result?.type) + (value < 0 ? NEGATIVE : 0)).varint(Math.abs(value));
}

export function readResult(reader: ByteReader): IncrementResult | undefined {
  const flags = reader.uint8();
  const size = reader.varint();
  const type = TYPES[flags % NEGATIVE];
  if (type === undefined) return undefined;
  return type === "notANumber" ? { type } : { type, value: flags & NEGATIVE ? -size : size };
}
