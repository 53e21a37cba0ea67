import { CliError, ExitCode } from "./cli-error.ts";
import type { CommandEntry } from "./commands.ts";
import { printError } from "./run.ts";
import type { Terminal } from "./shared/output/terminal.ts";

/** How long a command that is done may keep its process, for example by an open connection. */
const LINGER_MS = 3_000;

/**
 * Watches whether the output of a command can be written, and ends the process when the command is done. Whoever reads
 * the output may be slow, or may leave, as in `coterie keys … | head`. The reader decides when the process ends, but
 * not whether the work is done:
 * - A command whose output is all that it does (`endsWithReader`) ends when nobody takes the output.
 * - Any other command does all of its work. If its result was lost on a full disk, it says so at the end.
 * - What goes to stderr may always be lost.
 */
export class CommandOutput {
  readonly #process: Pick<NodeJS.Process, "exit" | "exitCode">;
  readonly #terminal: Terminal;
  readonly #command: Pick<CommandEntry, "serves" | "endsWithReader">;
  readonly #json: boolean;
  /** Why the result is lost. */
  #lost: Error | undefined;
  /** Streams that take nothing any more. */
  readonly #broken = new Set<NodeJS.WritableStream>();

  constructor(
    process: Pick<NodeJS.Process, "exit" | "exitCode">,
    terminal: Terminal,
    command: Pick<CommandEntry, "serves" | "endsWithReader">,
    json: boolean,
  ) {
    this.#process = process;
    this.#terminal = terminal;
    this.#command = command;
    this.#json = json;
    const { stdout, stderr } = terminal;
    stderr.on("error", () => this.#broken.add(stderr));
    stdout.on("error", (error: NodeJS.ErrnoException) => {
      this.#broken.add(stdout);
      // A reader that leaves has what it wants. That is no error.
      if (error.code !== "EPIPE") this.#lost ??= error;
      if (command.endsWithReader) process.exit(this.#exitCode(ExitCode.done));
    });
  }

  /** Ends the process as soon as all output is taken. Call it when the command is done. */
  async end(exitCode: number): Promise<void> {
    const { stdout, stderr } = this.#terminal;
    // A node that is told to stop must end, even if nobody reads its log any more.
    if (!this.#command.serves) await Promise.all([this.#written(stdout), this.#written(stderr)]);
    const code = this.#exitCode(exitCode);
    this.#process.exitCode = code;
    // Nothing should keep the event loop alive now. If something does, an operator's SIGTERM must still end a node.
    setTimeout(() => this.#process.exit(code), LINGER_MS).unref();
  }

  /** If the result is lost, a command that has succeeded says so. */
  #exitCode(exitCode: number): number {
    if (this.#lost === undefined || this.#command.serves || exitCode !== ExitCode.done) {
      return exitCode;
    }
    // The command may have been carried out. Only its answer is lost.
    const message = `the result could not be written: ${this.#lost.message}`;
    const failure = new CliError("in_doubt", message);
    printError(failure, this.#json, this.#terminal);
    return failure.exitCode;
  }

  /** Resolves when the stream has passed on everything, or has failed. */
  async #written(stream: NodeJS.WritableStream): Promise<void> {
    if (this.#broken.has(stream)) return;
    // The stream reports an error first to the callback, and then to its listeners.
    await new Promise<void>((resolve) => stream.write("", () => setImmediate(resolve)));
  }
}
