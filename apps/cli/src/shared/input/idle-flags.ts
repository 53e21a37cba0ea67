import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { note, type Terminal } from "../output/terminal.ts";

/** Warns of each of these flags that is on the command line. `when` follows "has no effect". */
export function warnOfIdleFlags(
  terminal: Terminal,
  command: CommandUnknownOpts,
  flags: readonly string[],
  when: string,
): void {
  for (const option of command.options) {
    const name = option.attributeName();
    const isGiven =
      command.getOptionValueSource(name) === "cli" &&
      option.negate === (command.getOptionValue(name) === false);
    if (!isGiven || !flags.includes(option.long!)) continue;
    warn(terminal, command, `${option.long} has no effect ${when}`);
  }
}

/** Warns if one of these options is repeated. Users expect that to add a value, but it replaces the first. */
export function warnIfRepeated(
  terminal: Terminal,
  command: CommandUnknownOpts,
  names: readonly string[],
): void {
  for (const name of names) {
    let count = 0;
    command.on(`option:${name}`, () => count++);
    command.hook("preAction", () => {
      if (count > 1)
        warn(terminal, command, `an earlier --${name} has no effect: only the last one counts`);
    });
  }
}

function warn(terminal: Terminal, command: CommandUnknownOpts, message: string): void {
  const isJson = command.getOptionValue("json") === true;
  note(terminal, isJson ? JSON.stringify({ event: "warning", message }) : `warning: ${message}`);
}
