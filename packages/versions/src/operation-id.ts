import { assert, type ByteReader, type ByteWriter } from "@coterie/core";

// The operation id is the largest part of a small version. With the general codec, which works byte by byte, it would
// take half of the time of decoding, and more than half of encoding.

export const OPERATION_ID_BYTES = 16;

const CODES = new Uint8Array(16);
for (let digit = 0; digit < 16; digit++) CODES[digit] = digit.toString(16).charCodeAt(0);

const spelling = new Array<number>(32).fill(0);

// One operation id is read many times: wherever its row is merged, and from each version that follows it. So ids are
// cached in a fixed table, addressed by their two ends, of which at least one is random. After a collision the id is
// only decoded again. An unused slot is right for the id of all zeros.
const SLOTS = 1024;
const words = new Uint32Array(4 * SLOTS);
const ids = new Array<string>(SLOTS).fill("0".repeat(32));

/** Reads 16 bytes as 32 lower-case hexadecimal digits. */
export function readOperationId(reader: ByteReader): string {
  const a = reader.uint32();
  const b = reader.uint32();
  const c = reader.uint32();
  const d = reader.uint32();
  const slot = ((a ^ d) >>> 0) % SLOTS;
  const at = 4 * slot;
  if (words[at] !== a || words[at + 1] !== b || words[at + 2] !== c || words[at + 3] !== d) {
    words[at] = a;
    words[at + 1] = b;
    words[at + 2] = c;
    words[at + 3] = d;
    ids[slot] = spell(at);
  }
  return ids[slot]!;
}

function spell(from: number): string {
  for (let at = 0; at < 4; at++) {
    const word = words[from + at]!;
    for (let i = 0; i < 8; i++) spelling[8 * at + i] = CODES[(word >>> (28 - 4 * i)) & 15]!;
  }
  return String.fromCharCode.apply(null, spelling);
}

/** Writes `operationId` as 16 bytes. */
export function writeOperationId(writer: ByteWriter, operationId: string): void {
  let digits = 0;
  for (let at = 0; at < 32; at += 8) {
    let word = 0;
    for (let i = at; i < at + 8; i++) {
      const code = operationId.charCodeAt(i);
      const digit = code <= 0x39 ? code - 0x30 : code - 0x57;
      word = (word << 4) | digit;
      // An invalid digit is negative or above 15, and stays visible in the higher bits.
      digits |= digit;
    }
    writer.uint32(word);
  }
  const spelled = operationId.length === 32 && digits >>> 4 === 0;
  assert(spelled, "an operation id is 32 lower-case hex digits");
}

/**
 * The last 4 bytes of an operation id as a number. Equal ids have equal tails, and different ones nearly never do: all
 * changes of one request begin alike, but end differently.
 */
export function operationTailOf(operationId: string): number {
  return Number.parseInt(operationId.slice(-8), 16);
}

/** `operationTailOf` of the operation id whose 16 bytes begin at `at`. */
export function operationTailAt(bytes: Uint8Array, at: number): number {
  const tail = at + OPERATION_ID_BYTES - 4;
  const high = (bytes[tail]! << 8) | bytes[tail + 1]!;
  return high * 0x1_0000 + ((bytes[tail + 2]! << 8) | bytes[tail + 3]!);
}
