import pc from "picocolors";
import { printable } from "./visible.ts";

/** The environment of a command. Tests can replace it. */
export interface Terminal {
  readonly stdin: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  readonly stdout: NodeJS.WritableStream & {
    readonly isTTY?: boolean;
    readonly columns?: number;
  };
  readonly stderr: NodeJS.WritableStream & {
    readonly isTTY?: boolean;
    readonly columns?: number;
  };
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The command line as the system has it. Undefined if that is not known. */
  readonly commandLine?: () => Uint8Array | undefined;
}

/** Prints a result to stdout. */
export function print({ stdout }: Terminal, text: string): void {
  stdout.write(`${printable(text)}\n`);
}

/** Prints a result to stdout as one line of JSON. */
export function printJson(terminal: Terminal, result: object): void {
  print(terminal, JSON.stringify(result));
}

/** Prints to stderr everything that is no result, so that stdout can be piped. */
export function note({ stderr }: Terminal, text: string): void {
  stderr.write(`${printable(text)}\n`);
}

/** Colours for one of the two streams. There are none if it is no terminal or NO_COLOR is set. */
export function colors(
  terminal: Terminal,
  stream: "stdout" | "stderr" = "stdout",
): ReturnType<typeof pc.createColors> {
  const { NO_COLOR, FORCE_COLOR, TERM } = terminal.env;
  if (NO_COLOR !== undefined && NO_COLOR !== "") return pc.createColors(false);
  const forced = FORCE_COLOR !== undefined && FORCE_COLOR !== "" && FORCE_COLOR !== "0";
  return pc.createColors(forced || (terminal[stream].isTTY === true && TERM !== "dumb"));
}

/** How the user has called this program, for commands that can be pasted. */
export function programName({ env }: Pick<Terminal, "env">): string {
  const throughNpm = env["npm_command"] !== undefined || env["npm_lifecycle_event"] !== undefined;
  return throughNpm ? "npx coterie" : "coterie";
}

/** Whether a script of a package.json has called this program, such as `npm start`. npx calls itself a script, too. */
export function isNpmScript({ env }: Terminal): boolean {
  const { npm_lifecycle_event: script } = env;
  return script !== undefined && script !== "npx";
}
