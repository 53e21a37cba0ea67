import { createInterface } from "node:readline";
import type { Terminal } from "../output/terminal.ts";
import { printable } from "../output/visible.ts";

/** Asks a person. The answer is empty if the input ends first. */
export async function answerTo({ stdin, stderr }: Terminal, question: string): Promise<string> {
  stderr.write(printable(question));
  const lines = createInterface({ input: stdin });
  const { value = "" } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value.trim();
}
