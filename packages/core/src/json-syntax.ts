// Checks that bytes are one JSON text (RFC 8259). Unlike `JSON.parse`, it builds no value, so a large one costs little.
import { decodeUtf8 } from "./utf8.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const DOT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const BACKSLASH = 0x5c;
const LIST_END = 0x5d;
const OBJECT_END = 0x7d;
/** Below this length, a view for reading words costs more than it saves. */
const WORDS_BYTES_MIN = 256;

/** Names the first fault of a JSON text, without quoting its data. Undefined if it has none. */
export function whyNotJson(bytes: Uint8Array): string | undefined {
  const scanner = new Scanner(bytes);
  if (!scanner.isJson()) return faultAt(bytes, scanner.at);
  try {
    if (!scanner.isAscii) decodeUtf8(bytes);
    return undefined;
  } catch {
    return "it is not valid UTF-8";
  }
}

function faultAt(bytes: Uint8Array, at: number): string {
  if (bytes.length === 0) return "it is empty";
  if (at >= bytes.length) return "it ends too early";
  const rest = String.fromCharCode(...bytes.subarray(at, at + 8));
  if (at === 0 && rest.startsWith("\xef\xbb\xbf")) return "it begins with a byte order mark";
  if (at < 2 && /^(\0|\xff\xfe|\xfe\xff)/.test(rest)) return "it is not valid UTF-8";
  const word = /^(NaN|Infinity)/.exec(rest)?.[0];
  return word === undefined
    ? `byte ${at + 1} is not allowed there`
    : `it has ${word} at byte ${at + 1}, and JSON has no such number (in Python, json.dumps needs allow_nan=False)`;
}

/** Each method takes one part of the text. If it returns false, `at` is the place of the fault. */
class Scanner {
  at = 0;
  readonly #bytes: Uint8Array;
  readonly #words: DataView | undefined;
  /** All bytes of all strings, combined with "or". */
  #bits = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    if (bytes.length >= WORDS_BYTES_MIN)
      this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isAscii(): boolean {
    return (this.#bits & 0x80808080) === 0;
  }

  isJson(): boolean {
    /** The bytes that end the open lists and objects. With recursion, a deep value would exhaust the stack. */
    const ends: number[] = [];
    for (;;) {
      const first = this.#next();
      // In ASCII, each closing bracket is two above its opening one.
      if (first + 2 === LIST_END || first + 2 === OBJECT_END) {
        this.at++;
        if (!this.#take(first + 2)) {
          ends.push(first + 2);
          if (first + 2 === OBJECT_END && !this.#name()) return false;
          continue;
        }
      } else if (!this.#scalar(first)) return false;
      while (ends.length > 0 && this.#take(ends[ends.length - 1]!)) ends.pop();
      if (ends.length === 0) return this.#next() < 0;
      if (!this.#take(COMMA)) return false;
      if (ends[ends.length - 1] === OBJECT_END && !this.#name()) return false;
    }
  }

  /** -1 at the end. */
  #byteAt(at: number): number {
    return at < this.#bytes.length ? this.#bytes[at]! : -1;
  }

  /** Skips white space, and returns the byte after it. */
  #next(): number {
    for (; ; this.at++) {
      const byte = this.#byteAt(this.at);
      if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return byte;
    }
  }

  #take(byte: number): boolean {
    if (this.#next() !== byte) return false;
    this.at++;
    return true;
  }

  #name(): boolean {
    return this.#next() === QUOTE && this.#string() && this.#take(COLON);
  }

  #scalar(first: number): boolean {
    if (first === QUOTE) return this.#string();
    if (first <= ZERO + 9) return this.#number();
    return this.#word("true") || this.#word("false") || this.#word("null");
  }

  #word(word: string): boolean {
    for (let i = 0; i < word.length; i++)
      if (this.#byteAt(this.at + i) !== word.charCodeAt(i)) return false;
    this.at += word.length;
    return true;
  }

  #number(): boolean {
    if (this.#byteAt(this.at) === MINUS) this.at++;
    if (this.#byteAt(this.at) === ZERO) this.at++;
    else if (!this.#digits()) return false;
    if (this.#byteAt(this.at) === DOT) {
      this.at++;
      if (!this.#digits()) return false;
    }
    if (!(this.#word("e") || this.#word("E"))) return true;
    if (!this.#word("+")) this.#word("-");
    return this.#digits();
  }

  #digits(): boolean {
    const start = this.at;
    while ((this.#byteAt(this.at) - ZERO) >>> 0 <= 9) this.at++;
    return this.at > start;
  }

  #string(): boolean {
    this.at++;
    for (;;) {
      this.#skipPlainText();
      const byte = this.#byteAt(this.at);
      if (byte < 0x20) return false;
      this.at++;
      if (byte === QUOTE) return true;
      if (!this.#escape()) return false;
    }
  }

  /** Goes to the next quote, backslash or control character. In large values, it looks at four bytes at once. */
  #skipPlainText(): void {
    const bytes = this.#bytes;
    const words = this.#words;
    let { at } = this;
    let bits = this.#bits;
    for (; words !== undefined && at + 4 <= bytes.length; at += 4) {
      const word = words.getInt32(at, true);
      const found =
        bytesBelow(word, 0x20) |
        bytesBelow(word ^ (QUOTE * 0x01010101), 1) |
        bytesBelow(word ^ (BACKSLASH * 0x01010101), 1);
      if (found !== 0) break;
      bits |= word;
    }
    for (; at < bytes.length; at++) {
      const byte = bytes[at]!;
      if (byte < 0x20 || byte === QUOTE || byte === BACKSLASH) break;
      bits |= byte;
    }
    this.at = at;
    this.#bits = bits;
  }

  #escape(): boolean {
    if (!this.#word("u")) return this.#oneOf('"\\/bfnrt');
    for (let i = 0; i < 4; i++) if (!this.#oneOf("0123456789abcdefABCDEF")) return false;
    return true;
  }

  #oneOf(characters: string): boolean {
    if (!characters.includes(String.fromCharCode(this.#byteAt(this.at)))) return false;
    this.at++;
    return true;
  }
}

/** Not 0 if one of the four bytes is below `limit`: only then does the subtraction set a high bit that was clear. */
function bytesBelow(word: number, limit: number): number {
  return (word - limit * 0x01010101) & ~word & 0x80808080;
}
