import { Command, CommanderError, type CommandUnknownOpts } from "@commander-js/extra-typings";
import { checkArguments } from "./argument-check.ts";
import { CliError, CommandExit, ExitCode } from "./cli-error.ts";
import { commandOf, commands } from "./commands.ts";
import { withPriority } from "./shared/output/journal.ts";
import { colors, note, programName, type Terminal } from "./shared/output/terminal.ts";
import { fileFault } from "./shared/output/user-file.ts";
import { visible, visibleLines } from "./shared/output/visible.ts";
import { version } from "./version.ts";

/** Carries out one command line and resolves to the exit code. Never rejects and never ends the process. */
export async function run(argv: readonly string[], terminal: Terminal): Promise<number> {
  let words = argv;
  try {
    checkArguments(argv, terminal);
    const program = await build(argv, terminal);
    words = withDashes(argv, program);
    await program.parseAsync([...words], { from: "user" });
    return ExitCode.done;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return ExitCode.done;
    if (error instanceof CommandExit) return error.exitCode;
    const failure = asCliError(error, argv, terminal);
    // What follows `--` belongs to another command.
    const own = words.includes("--") ? words.slice(0, words.indexOf("--")) : words;
    printError(failure, own.includes("--json"), terminal);
    return failure.exitCode;
  }
}

/** Builds the program with the command that is used. Of the others it has only names and summaries. */
async function build(argv: readonly string[], terminal: Terminal): Promise<Command> {
  const program = new Command("coterie")
    .description(
      "A leaderless, always-writable key-value store. Start nodes, read and write data, and operate a cluster.",
    )
    .version(version, "-V, --version", "print the version")
    .helpOption("-h, --help", "print this help")
    .helpCommand(false)
    .addHelpText("after", overview(terminal));
  configure(program, terminal);
  const wanted = commandOf(argv);
  for (const { name, summary, heading, load } of commands) {
    const command = program.command(name).summary(summary).description(summary).helpGroup(heading);
    configure(command, terminal);
    if (name !== wanted?.name) continue;
    const { define, help } = await load();
    define(command, terminal);
    command.addHelpText("after", help(programName(terminal)));
    for (const inner of command.commands) {
      configure(inner, terminal);
      if (inner.description() === "") inner.description(inner.summary());
    }
  }
  const help = program.command("help").argument("[command...]").helpGroup(commands[0]!.heading);
  help.summary("print help for a command, such as `help bucket create`");
  configure(help, terminal);
  help.action((words) => commandAt(program, words).outputHelp());
  return program;
}

/**
 * Puts `--` before the program that a command runs, so that the options behind its name stay its own. Commander's
 * `passThroughOptions` would already stop at the first argument, and our options may follow that.
 */
function withDashes(argv: readonly string[], program: CommandUnknownOpts): readonly string[] {
  let [command, operands] = [program, 0];
  for (let at = 0; at < argv.length && argv[at] !== "--"; at++) {
    const word = argv[at]!;
    const inner = command.commands.find((each) => each.name() === word);
    if (word.startsWith("-"))
      at += command.options.some((it) => it.long === word && it.required) ? 1 : 0;
    else if (inner !== undefined) command = inner;
    else if (command.registeredArguments[operands++]?.name() === "program")
      return argv.toSpliced(at, 0, "--");
  }
  return argv;
}

/** Finds a command or subcommand. Commander's own `help` does not know subcommands. Throws `CliError`. */
function commandAt(program: CommandUnknownOpts, words: readonly string[]): CommandUnknownOpts {
  let command = program;
  for (const word of words) {
    const { commands } = command;
    if (commands.length === 0) break;
    const next = commands.find((each) => each.name() === word);
    if (next === undefined) {
      const names = commands.map((each) => each.name()).join(", ");
      throw new CliError("usage", `there is no command "${word}"; there are ${names}`);
    }
    command = next;
  }
  return command;
}

function configure(command: CommandUnknownOpts, terminal: Terminal): void {
  command
    .exitOverride()
    .showSuggestionAfterError(true)
    .configureOutput({
      writeOut: (text) => terminal.stdout.write(text),
      writeErr: () => {},
      outputError: () => {},
      getOutHasColors: () => colors(terminal).isColorSupported,
    })
    .configureHelp({ styleTitle: (text) => colors(terminal).bold(text) });
}

function overview(terminal: Terminal): string {
  const program = programName(terminal);
  return `
Examples:
  ${program} dev                        start a local cluster of three nodes
  ${program} put carts alice milk       write a value
  ${program} get carts alice            read it
  ${program} status                     show the nodes and their state

Exit codes:
  0  done
  1  simulate or chaos found a violation
  2  wrong usage or input
  3  not found
  4  failed: a single change was not made; of several steps, some may be done
  5  in doubt: the change may have been made
  6  the cluster refuses this node: do not restart it`;
}

function asCliError(error: unknown, argv: readonly string[], terminal: Terminal): CliError {
  if (error instanceof CliError) return error;
  if (error instanceof CommanderError) return usageError(error, argv, terminal);
  const fault = fileFault(error);
  if (fault !== undefined) return new CliError("storage", fault, {}, { cause: error });
  const { message, stack } = error instanceof Error ? error : new Error(String(error));
  return new CliError(
    "internal",
    `${message} (this is a bug in coterie: ${stack ?? "no stack"})`,
    {},
    { hasLines: true },
  );
}

/** Turns an error of commander into one sentence, which names the help that has the answer. */
function usageError(
  { code, message }: CommanderError,
  argv: readonly string[],
  terminal: Terminal,
): CliError {
  const program = programName(terminal);
  if (code === "commander.help") {
    return new CliError("usage", `no command given: \`${program} --help\` lists all commands`);
  }
  // biome-ignore lint/plugin: commander has laid out its text for a terminal
  const sentence = message.replace(/^error: /, "").replaceAll(/\s*\n\s*/g, " ");
  const command = commandOf(argv)?.name;
  const help = command === undefined ? program : `${program} ${command}`;
  return new CliError("usage", `${sentence} (see \`${help} --help\`)`);
}

/** Prints the error that ended a command to stderr. */
export function printError(
  { code, message, facts, hasLines }: CliError,
  json: boolean,
  terminal: Terminal,
): void {
  const red = colors(terminal, "stderr").red;
  const shown = hasLines ? visibleLines(message) : visible(message);
  const text = json
    ? JSON.stringify({ error: { code, message, ...facts } })
    : `${red("coterie:")} ${shown}`;
  note(terminal, withPriority(terminal, "stderr", "error", text));
}
