// How the console shows keys and values, which may be any bytes.
import { isUtf8 } from "node:buffer";
import type { RawValue } from "@coterie/client";
import type { Name, ValueText } from "@coterie/lab/console";
import { isJson } from "../../shared/output/key-value-text.ts";
import { visible, visibleLines } from "../../shared/output/visible.ts";

const TEXT_BYTES_MAX = 16_384;
const BINARY_BYTES_MAX = 512;
const PREVIEW_BYTES = 120;
const BYTES_PER_LINE = 8;
const INDENTS_MAX = 16;

export function nameOf(bytes: Uint8Array): Name {
  const buffer = Buffer.from(bytes);
  const text = isUtf8(bytes) ? visible(buffer.toString()) : `0x${buffer.toString("hex")}`;
  return buffer.equals(Buffer.from(text))
    ? { text }
    : { text, base64: buffer.toString("base64url") };
}

export function previewOf(value: RawValue): string {
  if (!isText(value)) return "(binary)";
  return (
    visible(beginOf(value.bytes, PREVIEW_BYTES)) + (value.bytes.length > PREVIEW_BYTES ? "…" : "")
  );
}

/** `length` is that of the whole value, if `value` has only its beginning. */
export function textOf(value: RawValue, length = value.bytes.length): ValueText {
  const { bytes, encoding } = value;
  const isWhole = length === bytes.length;
  if (!isText(value, isWhole)) {
    const shown = bytes.subarray(0, BINARY_BYTES_MAX);
    return { format: "binary", text: hexDump(shown), isCut: length > shown.length };
  }
  const begin = beginOf(bytes, TEXT_BYTES_MAX);
  const isCut = !isWhole || length > TEXT_BYTES_MAX;
  return encoding === "json" && (!isWhole || isJson(Buffer.from(bytes).toString()))
    ? { format: "JSON", text: visibleLines(indented(begin)), isCut }
    : { format: "text", text: visibleLines(begin), isCut };
}

/** A beginning may end within a character, so only its encoding can tell. */
function isText({ bytes, encoding }: RawValue, isWhole = true): boolean {
  return encoding !== "bytes" && (!isWhole || isUtf8(bytes));
}

/** Ends before a character that would be cut. */
function beginOf(bytes: Uint8Array, length: number): string {
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes.subarray(0, length), {
    stream: true,
  });
}

/** Changes only white space. A parser would round numbers, reorder fields, and refuse the beginning of a long text. */
function indented(json: string): string {
  let depth = 0;
  const newLine = (): string => `\n${"  ".repeat(Math.min(depth, INDENTS_MAX))}`;
  return json.replace(/"(?:[^"\\]|\\.)*"?|\{\}|\[\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") depth++;
    if (token === "{" || token === "[" || token === ",") return token + newLine();
    if (token !== "}" && token !== "]") return token === ":" ? ": " : token.trimStart();
    depth--;
    return newLine() + token;
  });
}

function hexDump(bytes: Uint8Array): string {
  return Array.from({ length: Math.ceil(bytes.length / BYTES_PER_LINE) }, (_, line) => {
    const part = Buffer.from(bytes.subarray(line * BYTES_PER_LINE, (line + 1) * BYTES_PER_LINE));
    const digits = part
      .toString("hex")
      .replace(/../g, "$& ")
      .padEnd(3 * BYTES_PER_LINE);
    return `${digits} ${part.toString("latin1").replace(/[^ -~]/g, ".")}`;
  }).join("\n");
}
