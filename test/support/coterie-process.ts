import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { commandOf } from "../../apps/cli/src/commands.ts";
import { run } from "../../apps/cli/src/run.ts";
import { PATIENCE_MS } from "./eventually.ts";

/** The program that `npx coterie` runs. */
export const program = fileURLToPath(new URL("../../apps/cli/bin/coterie", import.meta.url));

/** These processes end with the tests that started them, whatever the tests did. */
const running = new Set<ChildProcessWithoutNullStreams>();
process.on("exit", () => {
  for (const child of running) send(child, "SIGKILL");
});

/** Without an id it could not be started, and Node.js could signal the whole group of this process. */
function send(child: ChildProcessWithoutNullStreams, signal: NodeJS.Signals): void {
  if (child.pid !== undefined) child.kill(signal);
}

// The test runner sends this signal to its workers if a test takes too long.
process.once("SIGTERM", () => process.exit(143));

export interface Finished {
  /** Undefined if a signal has ended it. */
  readonly code: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface SpawnOptions {
  readonly stdin?: string | Uint8Array;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** A command that starts the process, such as `ip netns exec NAME`. */
  readonly via?: readonly string[];
  /** The `coterie` program of another build. */
  readonly program?: string;
}

/** One running `coterie` process. */
export class CoterieProcess {
  readonly finished: Promise<Finished>;
  readonly #child: ChildProcessWithoutNullStreams;
  #stdout = "";
  #stderr = "";
  #changed: () => void = () => {};

  constructor(args: readonly string[], options: SpawnOptions = {}) {
    const { stdin, env, cwd, via = [] } = options;
    const [command, ...words] = [...via, options.program ?? program, ...args];
    const child = spawn(command!, words, {
      env: { ...cleanEnvironment(), ...env },
      ...(cwd === undefined ? {} : { cwd }),
    });
    running.add(child);
    this.#child = child;
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      this.#stdout += text;
      this.#changed();
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr += text;
      this.#changed();
    });
    child.stdin.on("error", () => {});
    child.stdin.end(stdin);
    this.finished = new Promise((resolve) => {
      child.once("close", (code) => {
        running.delete(child);
        resolve({ code: code ?? undefined, stdout: this.#stdout, stderr: this.#stderr });
        this.#changed();
      });
    });
  }

  get pid(): number {
    return this.#child.pid!;
  }

  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /** Resolves to the first line of stdout. Rejects with stderr if the process ends before. */
  async firstLine(timeoutMs = PATIENCE_MS): Promise<string> {
    const endMs = Date.now() + timeoutMs;
    let ended = false;
    void this.finished.then(() => {
      ended = true;
    });
    while (!this.#stdout.includes("\n")) {
      if (ended) throw new Error(`it ended without a word on stdout: ${this.#stderr}`);
      const leftMs = endMs - Date.now();
      if (leftMs <= 0) throw new Error(`no line on stdout after ${timeoutMs} ms: ${this.#stderr}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, Math.min(leftMs, 1_000));
        this.#changed = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return this.#stdout.split("\n", 1)[0]!;
  }

  signal(signal: NodeJS.Signals): void {
    send(this.#child, signal);
  }
}

/** Runs `coterie` until it ends. */
export function coterie(args: readonly string[], options?: SpawnOptions): Promise<Finished> {
  return new CoterieProcess(args, options).finished;
}

/**
 * Carries out a command in this process. Exit code and output are those of `coterie`, but it saves the half second in
 * which a process starts. Tests of the process itself (signals, pipes, the environment) need `coterie`. Without
 * `cluster`, the command must name a cluster, because no cluster may be asked at the default address. If several
 * clusters are asked at the same time, use `--cluster`, because this process has only one environment.
 */
export async function command(
  args: readonly string[],
  cluster = "",
  stdin: string | Uint8Array = "",
): Promise<Finished> {
  if (commandOf(args)?.serves) throw new Error(`${args[0]} needs a process of its own`);
  process.env["COTERIE_CLUSTER"] = cluster;
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const printed = Promise.all([text(stdout), text(stderr)]);
  const terminal = { stdin: Readable.from([Buffer.from(stdin)]), stdout, stderr };
  const code = await run(args, { ...terminal, env: cleanEnvironment() });
  stdout.end();
  stderr.end();
  const [out, err] = await printed;
  return { code, stdout: out, stderr: err };
}

/**
 * The environment without variables that would change the behaviour of a command. Extra certificates are left out as
 * well: Node reads them at each start, which can take as long as the whole command.
 */
export function cleanEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(
    ([name]) => !/^(COTERIE_|npm_|FORCE_COLOR$|NODE_(OPTIONS|EXTRA_CA_CERTS)$|VITEST)/.test(name),
  );
  return Object.fromEntries(kept);
}
