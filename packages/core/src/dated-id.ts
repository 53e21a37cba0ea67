// An operation id of the SDK has 6 random bytes, the time of the nodes in 6 bytes with the lowest first, and a mark of
// 4 bytes. So any store and any node can tell when the first call of the operation began.
import { toHex } from "./bytes.ts";
import { type Random, randomBytes } from "./random.ts";

const MARK = Uint8Array.of(0xc0, 0x7e, 0x21, 0xe6);
const MARK_DIGITS = toHex(MARK);
const [TIME_START, TIME_END] = [6, 12];

/** A new operation id. Without a time above 0, all its bytes are random. */
export function newDatedId(random: Random, nodesMs: number): Uint8Array {
  const id = randomBytes(random, 16);
  if (nodesMs <= 0) return id;
  for (let i = TIME_START, rest = Math.floor(nodesMs); i < TIME_END; i++) {
    id[i] = rest % 256;
    rest = Math.floor(rest / 256);
  }
  id.set(MARK, TIME_END);
  return id;
}

/** The time in an id of 32 hexadecimal digits. Undefined for an id of the program's own, or of an older SDK. */
export function dateOfId(id: string): number | undefined {
  if (!id.endsWith(MARK_DIGITS)) return undefined;
  let ms = 0;
  for (let i = TIME_END - 1; i >= TIME_START; i--)
    ms = 256 * ms + Number.parseInt(id.slice(2 * i, 2 * i + 2), 16);
  return ms;
}
