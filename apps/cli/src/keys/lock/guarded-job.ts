import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { constants } from "node:os";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { CliError } from "../../cli-error.ts";
import { visible } from "../../shared/output/visible.ts";
import { withoutIgnored } from "../../shared/process/hangup.ts";
import { JobProcesses } from "./job-processes.ts";
import { POLL_MS, systemMs, type WatchdogOrder } from "./watchdog-order.ts";

export interface JobOptions {
  readonly isAtTerminal: boolean;
  /** The time between SIGTERM and SIGKILL when the lease is over. */
  readonly graceMs: number;
  /** Called once if the job is stopped, with the reason. Undefined: the lease was not extended in time. */
  readonly onStop: (why: string | undefined) => void;
  /** Called if the command has ended, and these processes of it have not. */
  readonly onLeftOver: (pids: readonly number[]) => void;
}

/** These ask for the end, so all processes of the job get them. */
const ENDING: readonly NodeJS.Signals[] = ["SIGTERM", "SIGINT", "SIGQUIT", "SIGHUP"];
/** Each program has its own use for these, so only the command gets them. */
const PASSED: readonly NodeJS.Signals[] = ["SIGUSR1", "SIGUSR2", "SIGALRM"];
/** A terminal sends these to the command as well. */
const FROM_KEYBOARD: readonly NodeJS.Signals[] = ["SIGINT", "SIGQUIT"];
/** Processes that outlast their command by this time are named. */
const LINGER_MS = 2_000;
/** Such processes may run for days, and each look reads the list of all processes. */
const LINGER_POLL_MS = 500;
/** Exit codes of shells for a program that is not there, or cannot be run. */
const NOT_FOUND = 127;
const NOT_RUN = 126;

/**
 * Runs a command for no longer than a lease, and passes signals on to it. A watchdog process keeps the time, because
 * this process may be killed or stopped. If the watchdog ends instead, this process stops the job.
 */
export class GuardedJob {
  readonly #options: JobOptions;
  /** Each job has another name, so that a job within a job has both markers. */
  readonly #marker = `_COTERIE_JOB_${randomBytes(8).toString("hex")}`;
  readonly #processes = new JobProcesses(this.#marker);
  readonly #interrupt = new AbortController();
  readonly #watchdog: ChildProcess;
  /** Resolves when the watchdog listens, or has failed. */
  readonly #ready: Promise<unknown>;
  #child: ChildProcess | undefined;
  #stopAtMs = 0;
  #isStopped = false;

  constructor(options: JobOptions) {
    this.#options = options;
    const program = fileURLToPath(new URL("./job-watchdog.js", import.meta.url));
    this.#watchdog = spawn(process.execPath, [program, this.#marker], {
      stdio: ["ignore", "ignore", "inherit", "ipc"],
      detached: true,
    });
    this.#ready = new Promise((resolve) => {
      for (const event of ["message", "error", "disconnect"]) this.#watchdog.on(event, resolve);
    });
    this.#watchdog.on("message", (message) => {
      if (message === "stopping") this.stop(undefined);
    });
    this.#watchdog.on("disconnect", () => {
      if (this.#child === undefined) return;
      this.stop("the watchdog process has ended");
      this.#processes.send("SIGTERM");
    });
    for (const signal of withoutIgnored([...ENDING, ...PASSED])) process.on(signal, this.#onSignal);
  }

  /** Aborts at a signal while no command runs. Its reason is the exit code for that signal. */
  get interrupted(): AbortSignal {
    return this.#interrupt.signal;
  }

  /** Lets the job run for this time from now on. */
  extend(validMs: number): void {
    if (this.#isStopped) return;
    this.#stopAtMs = systemMs() + validMs;
    if (this.#child !== undefined) this.#order();
  }

  /** Ends the lease now. */
  stop(why: string | undefined): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#stopAtMs = Math.min(this.#stopAtMs, systemMs());
    if (this.#child === undefined) return;
    this.#order();
    const leftMs = Math.max(0, this.#stopAtMs + this.#options.graceMs - systemMs());
    // In case the watchdog cannot do it.
    setTimeout(() => this.#processes.kill(), leftMs).unref();
    this.#options.onStop(why);
  }

  /** Resolves to the exit code of the command, when the job has ended. Throws `CliError` if it does not start. */
  async run([program, ...args]: readonly string[], variables: NodeJS.ProcessEnv): Promise<number> {
    await this.#ready;
    if (this.interrupted.aborted) return this.interrupted.reason;
    if (!this.#watchdog.connected)
      throw notRun(program!, new Error("its watchdog process has failed"));
    if (systemMs() >= this.#stopAtMs) {
      throw new CliError(
        "unavailable",
        "the lock was lost, and the command did not run: try again",
      );
    }
    this.#order();
    try {
      const [code, signal] = await this.#spawn(program!, args, variables);
      if (systemMs() >= this.#stopAtMs) this.stop(undefined);
      await this.#untilAllEnded();
      return code ?? exitCodeOf(signal!);
    } finally {
      this.#child = undefined;
      this.#watchdog.kill("SIGKILL");
    }
  }

  close(): void {
    this.#watchdog.kill("SIGKILL");
    for (const signal of [...ENDING, ...PASSED]) process.off(signal, this.#onSignal);
  }

  async #spawn(
    program: string,
    args: readonly string[],
    variables: NodeJS.ProcessEnv,
  ): Promise<[code: number | null, signal: NodeJS.Signals | null]> {
    const env = { ...process.env, ...variables, [this.#marker]: "1" };
    try {
      // In a session of its own, a command would lose its terminal.
      const detached = !this.#options.isAtTerminal;
      this.#child = spawn(program, args, { stdio: "inherit", env, detached });
      if (this.#child.pid !== undefined) this.#processes.startedAs(this.#child.pid);
      this.#order();
      const [code, signal] = await once(this.#child, "exit");
      return [code, signal];
    } catch (error) {
      throw notRun(program, error as NodeJS.ErrnoException);
    }
  }

  /** What the command has started may outlast it, and does work that needs the lock too. */
  async #untilAllEnded(): Promise<void> {
    const tellAtMs = systemMs() + LINGER_MS;
    for (let isTold = false; ; await sleep(isTold ? LINGER_POLL_MS : POLL_MS)) {
      const pids = this.#processes.list().map(({ pid }) => pid);
      if (pids.length === 0) return;
      if (isTold || systemMs() < tellAtMs) continue;
      this.#options.onLeftOver(pids);
      isTold = true;
    }
  }

  #order(): void {
    const stopAtMs = this.#stopAtMs;
    const killAtMs = stopAtMs + this.#options.graceMs;
    const order: WatchdogOrder = { pid: this.#child?.pid, stopAtMs, killAtMs };
    // A watchdog that is gone is noticed by the end of its channel.
    this.#watchdog.send(order, () => {});
  }

  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (this.#child === undefined) this.#interrupt.abort(exitCodeOf(signal));
    else if (PASSED.includes(signal)) this.#child.kill(signal);
    else {
      const outsideOwnGroup = this.#options.isAtTerminal && FROM_KEYBOARD.includes(signal);
      this.#processes.send(signal, { outsideOwnGroup });
    }
  };
}

function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

function notRun(program: string, error: NodeJS.ErrnoException): CliError {
  const isMissing = program === "" || error.code === "ENOENT" || error.code === "ENOTDIR";
  const why = isMissing ? "there is no such program" : error.message;
  const exitCode = isMissing ? NOT_FOUND : NOT_RUN;
  return new CliError("usage", `"${visible(program)}" was not run: ${why}`, { exitCode });
}
