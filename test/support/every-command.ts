import { PassThrough } from "node:stream";
import { Command, type CommandUnknownOpts } from "@commander-js/extra-typings";
import { commands } from "../../apps/cli/src/commands.ts";

/** Every command by its name. Subcommands have names such as `ring join`. */
export async function everyCommand(): Promise<Map<string, CommandUnknownOpts>> {
  const terminal = {
    ...{ stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() },
    env: {},
  };
  const found = new Map<string, CommandUnknownOpts>();
  for (const { name, load } of commands) {
    const command = new Command(name);
    (await load()).define(command, terminal);
    found.set(name, command);
    for (const inner of command.commands) found.set(`${name} ${inner.name()}`, inner);
  }
  return found;
}
