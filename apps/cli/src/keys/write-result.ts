import type { Written } from "@coterie/client";
import { contextBytesToText } from "../shared/output/key-value-text.ts";
import { colors, print, type Terminal } from "../shared/output/terminal.ts";
import { receiptToJson, receiptToText } from "./receipt.ts";

/** Prints the result of a put or delete. `value` is that of a counter. */
export function printWritten(
  terminal: Terminal,
  json: boolean,
  done: string,
  { context, receipt, version }: Written,
  value?: number,
): void {
  const text = contextBytesToText(context);
  if (json) {
    print(
      terminal,
      JSON.stringify({ context: text, version, value, receipt: receiptToJson(receipt) }),
    );
    return;
  }
  const { dim } = colors(terminal);
  print(terminal, `${done}, on disk at ${receiptToText(receipt, "w")}`);
  print(terminal, dim(version === undefined ? `context ${text}` : `version ${version}`));
  if (value !== undefined) print(terminal, `value ${value}`);
}
