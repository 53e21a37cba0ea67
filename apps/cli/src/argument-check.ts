import { isUtf8 } from "node:buffer";
import { CliError } from "./cli-error.ts";
import { commandOf } from "./commands.ts";
import type { Terminal } from "./shared/output/terminal.ts";
import { visible } from "./shared/output/visible.ts";

/** What Node writes for every part of an argument that is not UTF-8. */
const REPLACEMENT = "\ufffd";

/**
 * Refuses arguments that are not UTF-8, because Node has changed them: different keys would become the same, and a
 * value would be stored with other bytes. Whoever has typed U+FFFD means it. Only the bytes of the command line tell
 * the two apart, and where the system does not show them, both are refused. Throws `CliError`.
 */
export function checkArguments(
  argv: readonly string[],
  { commandLine = () => undefined }: Pick<Terminal, "commandLine">,
): void {
  const changed = argv.find((word) => word.includes(REPLACEMENT));
  if (changed === undefined) return;
  const bytes = commandLine();
  if (bytes !== undefined && isUtf8(bytes)) return;
  const advice =
    commandOf(argv)?.name === "put"
      ? "`put BUCKET KEY -` reads a value of any bytes from stdin, and `import` accepts such keys"
      : "convert it first, for example with iconv";
  const shown = changed.length > SHOWN_MAX ? `${changed.slice(0, SHOWN_MAX)}…` : changed;
  throw new CliError("usage", `the argument "${visible(shown)}" is not UTF-8 text: ${advice}`);
}

const SHOWN_MAX = 60;
