import { PassThrough } from "node:stream";
import { type AddHelpTextPosition, Command } from "commander";
import { fileExporting } from "./sources.ts";

/** A command that remembers what commander does not give back. */
export class DefinedCommand extends Command {
  /** What follows the options in `--help`. */
  explanation = "";
  /** Where the source calls `action`. A command that only has subcommands has no action. */
  actionAt: { readonly file: string; readonly line: number } | undefined;

  /** Such as `ring join`. */
  get fullName(): string {
    return this.parent === null ? this.name() : `${this.parent.name()} ${this.name()}`;
  }

  override createCommand(name?: string): DefinedCommand {
    return new DefinedCommand(name);
  }

  override addHelpText(_: AddHelpTextPosition, text: unknown): this {
    this.explanation += `${text}\n`;
    return this;
  }

  override action(): this {
    const caller = new Error().stack!.split("\n")[2]!;
    const [, file, line] = /(\/.*):(\d+):\d+\)?$/.exec(caller)!;
    this.actionAt = { file: file!, line: Number(line) };
    return this;
  }
}

/** All commands of `coterie` in the order of `--help`, each followed by its subcommands. */
export async function definedCommands(): Promise<DefinedCommand[]> {
  const { commands } = await import(fileExporting("apps/cli/src", "commands"));
  const stream = new PassThrough();
  const terminal = { stdin: stream, stdout: stream, stderr: stream, env: {} };
  const defined: DefinedCommand[] = [];
  for (const { name, summary, heading, load } of commands) {
    const command = new DefinedCommand(name).description(summary).helpGroup(heading);
    const { define, help } = await load();
    define(command, terminal);
    command.addHelpText("after", help("coterie"));
    defined.push(command, ...(command.commands as DefinedCommand[]));
  }
  return defined;
}
