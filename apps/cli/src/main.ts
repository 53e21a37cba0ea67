import { readFileSync } from "node:fs";
import { enableCompileCache } from "node:module";
import process from "node:process";
import { CommandOutput } from "./command-output.ts";
import { commandOf } from "./commands.ts";
import { run } from "./run.ts";
import { obeyNohup } from "./shared/process/hangup.ts";

// The next start finds the modules that `run` loads compiled.
enableCompileCache();

const { stdout, stderr, env } = process;
const terminal = {
  // Node opens it on first use, and most commands read nothing.
  get stdin(): typeof process.stdin {
    return process.stdin;
  },
  stdout,
  stderr,
  env,
  commandLine,
};
const words = process.argv.slice(2);
const isJson = words.includes("--json");
const output = new CommandOutput(process, terminal, commandOf(words) ?? {}, isJson);

obeyNohup();

// In a container, a command is process 1. For that process, Linux ignores each signal that the program does not handle.
if (process.pid === 1) {
  for (const [signal, exitCode] of [["SIGINT", 130] as const, ["SIGTERM", 143] as const]) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(exitCode);
    });
  }
}

/** Only Linux shows it. */
function commandLine(): Uint8Array | undefined {
  try {
    return readFileSync("/proc/self/cmdline");
  } catch {
    return undefined;
  }
}

void run(words, terminal).then((exitCode) => output.end(exitCode));
