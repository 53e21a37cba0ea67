import { readFileSync } from "node:fs";
import { settings } from "@coterie/storage-node/config";
import { isPair, isScalar, parseDocument, visit, YAMLError } from "yaml";
import { CliError } from "../../cli-error.ts";
import { visible } from "../output/visible.ts";
import { textOfFile } from "./text-encoding.ts";

/** Settings for which YAML's numbers and booleans count. Elsewhere `007` and `1e3` are names. */
const TYPED = new Set<unknown>([
  ...settings.filter(({ kind }) => kind === "number" || kind === "boolean").map(({ name }) => name),
  "weight",
]);

/** Other errors of the system, such as that of a network share, may pass. */
const WRONG_PATH = new Set(["ENOENT", "ENOTDIR", "EISDIR", "EACCES", "ELOOP", "ENAMETOOLONG"]);

/** Reads a node's settings from a YAML file, for `resolveConfig`. Throws `CliError`. */
export function readConfigFile(path: string): { path: string; content: unknown } {
  try {
    return { path, content: parseSettings(decode(readFileSync(path))) };
  } catch (error) {
    // The parser shows the lines around a fault.
    const hasLines = error instanceof YAMLError;
    const { syscall, code = "" } = error as NodeJS.ErrnoException;
    throw new CliError(
      syscall === undefined || WRONG_PATH.has(code) ? "usage" : "start_failed",
      `--config ${visible(path)} cannot be read: ${(error as Error).message}`,
      {},
      { hasLines },
    );
  }
}

function decode(bytes: Uint8Array): string {
  const text = textOfFile(bytes);
  // UTF-16 without a byte-order mark is often valid UTF-8.
  if (text !== undefined && !text.includes("\0")) return text;
  throw new Error("it is not UTF-8 text: save it as UTF-8");
}

/** Parses YAML. Settings that are text keep the text of the file, whatever YAML would make of it. */
export function parseSettings(text: string): unknown {
  // In YAML a single CR ends a line. The library treats it as part of the line, so a comment would continue to the end.
  const document = parseDocument(text.replace(/\r\n?/g, "\n"));
  const [fault] = document.errors;
  if (fault !== undefined) throw fault;
  visit(document, {
    Scalar: (place, node, ancestors) => {
      if (place === "key" || node.value === null || node.source === undefined) return;
      const pair = ancestors.findLast((each) => isPair(each));
      const name = isPair(pair) && isScalar(pair.key) ? pair.key.value : undefined;
      if (!TYPED.has(name)) node.value = node.source;
    },
  });
  return document.toJS() as unknown;
}
