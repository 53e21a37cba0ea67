import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { constants, hostname } from "node:os";
import { basename } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Lock, LockHolder } from "@coterie/client";
import type { Command } from "commander";
import { CliError, CommandExit } from "../cli-error.ts";
import {
  addClusterOptions,
  type ClusterOptions,
  describeTimeout,
  wholeNumber,
} from "../cluster/cluster-options.ts";
import { withStore } from "../cluster/with-store.ts";
import { ttl } from "../input/ttl.ts";
import { note, programName, type Terminal } from "../output/terminal.ts";
import { visible } from "../output/visible.ts";

interface Options extends ClusterOptions {
  readonly ttl: number;
  /** False: `--no-wait`. */
  readonly wait: number | boolean;
  readonly about?: string;
  readonly conflictExitCode?: number;
}

const TTL_MS = 10_000;
/**
 * When the lock can no longer be relied on, a tenth of `--ttl` is left until others may have it. The command gets most
 * of it to end by itself.
 */
const GRACE_SHARE = 0.07;
/** Exit codes of shells for a program that is not there, or cannot be run. */
const NOT_FOUND = 127;
const NOT_RUN = 126;

export function define(command: Command, terminal: Terminal): void {
  command
    .argument("<name>", "name of the lock")
    .argument("<command...>", "what to run while this machine has the lock; write it after `--`")
    .option(
      "--ttl <duration>",
      "time after which others take over from a machine that has crashed: 10s, 2m",
      ttl,
      TTL_MS,
    )
    .option(
      "--wait <duration>",
      "wait no longer than this while somebody else has the lock (default: no limit)",
      ttl,
    )
    .option("--no-wait", "fail at once if somebody else has the lock and renews it")
    .option(
      "--conflict-exit-code <n>",
      "exit code if somebody else has the lock (default: 4)",
      wholeNumber(0, 255),
    )
    .option("--about <text>", "what others see of the holder (default: host, process, program)")
    .action((name: string, words: readonly string[], options: Options) =>
      lock(terminal, name, words, options),
    );
  addClusterOptions(command);
  describeTimeout(command, "time in which the cluster must answer at the start, in milliseconds");
  const program = programName(terminal);
  command.addHelpText(
    "after",
    `
Runs a command on one machine at a time. The exit code is that of the command. Exit code 4: the command did not run,
because somebody else has the lock or the cluster does not answer. --conflict-exit-code tells the two apart.

If the holder seems to have crashed, this waits for the holder's --ttl and takes over, also with --no-wait or --wait.

The lock is renewed while the command runs. If the cluster does not confirm it in time, the command gets SIGTERM, and soon
after it SIGKILL, before anybody else can have the lock. A machine that was paused may notice it too late. Only a fence
stops its writes: the command finds it in COTERIE_TOKEN.

Examples:
  ${program} lock nightly-report --ttl 10s -- ./make-report.sh
  ${program} lock nightly-report --no-wait -- ./make-report.sh      from cron on every machine
  ${program} lock backup -- sh -c '${program} put reports last "$(date)" --fence $COTERIE_TOKEN'`,
  );
}

async function lock(
  terminal: Terminal,
  name: string,
  words: readonly string[],
  options: Options,
): Promise<void> {
  const { wait, timeoutMs } = options;
  const forwarding = new SignalForwarding(terminal.stdin.isTTY === true);
  const about = options.about ?? `${hostname()}, process ${process.pid} (${basename(words[0]!)})`;
  const waitMs = wait === false ? 0 : wait === true ? undefined : wait;
  const onWait = (holder: LockHolder): void => tellWait(terminal, name, holder, options);
  try {
    await withStore(
      options,
      async (store) => {
        const claim = { ttlMs: options.ttl, about, waitMs, onWait, signal: forwarding.stopped };
        const held = await store.lock(name, claim).catch((error) => {
          const { signal } = forwarding;
          if (signal !== undefined) throw new CommandExit(128 + constants.signals[signal]);
          // Only the write that takes the lock is in doubt. It is certain that the command has not run.
          if (error.inDoubt) {
            const text = `the cluster did not confirm lock "${visible(name)}" in time, and the command did not run: try again`;
            throw new CliError("unavailable", text);
          }
          const { conflictExitCode: exitCode } = options;
          if (exitCode === undefined || error.code !== "LOCKED") throw error;
          throw new CliError("locked", error.message, { exitCode });
        });
        try {
          throw new CommandExit(await runUnder(terminal, held, words, options, forwarding));
        } finally {
          // The cluster may be away for as long as the lock lasts. Then a signal ends the wait, and the lock ends by
          // itself.
          forwarding.child = undefined;
          await Promise.race([held.release(), once(forwarding.stopped, "abort")]);
        }
      },
      { connectTimeoutMs: timeoutMs, timeoutMs },
    );
  } finally {
    forwarding.end();
  }
}

function tellWait(
  terminal: Terminal,
  name: string,
  { about, token }: LockHolder,
  { json, wait }: Options,
): void {
  const doubt = wait === false ? ", and seems to have crashed" : "";
  const text = `waiting for lock "${visible(name)}": ${visible(about || "a process")} has it${doubt}`;
  note(terminal, json ? JSON.stringify({ event: "waiting", holder: { about, token } }) : text);
}

/** Resolves to the exit code of the command. */
async function runUnder(
  terminal: Terminal,
  { token, signal: lost }: Lock,
  [program, ...args]: readonly string[],
  { ttl: ttlMs, json }: Options,
  forwarding: SignalForwarding,
): Promise<number> {
  const env = { ...process.env, COTERIE_TOKEN: String(token) };
  let child: ChildProcess;
  try {
    // A group of its own lets a signal reach everything that the command has started. At a terminal, it would lose it.
    child = spawn(program!, args, { stdio: "inherit", env, detached: !forwarding.isAtTerminal });
  } catch (error) {
    // Node.js throws some reasons at once, and reports others as an event.
    throw notRun(program!, error as NodeJS.ErrnoException);
  }
  forwarding.child = child;
  let killer: NodeJS.Timeout | undefined;
  const onLost = (): void => {
    const text = `the lock may be lost, because the cluster did not confirm it in time: the command is stopped`;
    note(terminal, json ? JSON.stringify({ event: "lost" }) : `coterie: ${text}`);
    forwarding.send("SIGTERM");
    killer = setTimeout(() => forwarding.send("SIGKILL"), ttlMs * GRACE_SHARE);
  };
  lost.addEventListener("abort", onLost, { once: true });
  if (lost.aborted) onLost();
  try {
    return await new Promise<number>((resolve, reject) => {
      child.once("error", (error) => reject(notRun(program!, error)));
      child.once("exit", (code, signal) => resolve(code ?? 128 + constants.signals[signal!]));
    });
  } finally {
    await forwarding.untilAllEnded();
    clearTimeout(killer);
    lost.removeEventListener("abort", onLost);
  }
}

function notRun(program: string, error: NodeJS.ErrnoException): CliError {
  const isMissing = program === "" || error.code === "ENOENT" || error.code === "ENOTDIR";
  const why = isMissing ? "there is no such program" : error.message;
  const exitCode = isMissing ? NOT_FOUND : NOT_RUN;
  return new CliError("usage", `"${visible(program)}" was not run: ${why}`, { exitCode });
}

/** How often to look whether processes of the command still run. */
const GROUP_POLL_MS = 50;

/**
 * Whether a process of the group still runs. One that has ended also counts as there until somebody reaps it, which may
 * never happen in a container. Linux tells the two apart.
 */
async function isGroupRunning(group: number): Promise<boolean> {
  if (process.platform !== "linux") return true;
  const ids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name));
  const isRunning = async (id: string): Promise<boolean> => {
    const stat = await readFile(`/proc/${id}/stat`, "utf8").catch(() => "");
    // The name of the program stands in brackets, and may have any character.
    const [, state = "", , itsGroup] = stat.slice(stat.lastIndexOf(")")).split(" ");
    return Number(itsGroup) === group && !"ZX".includes(state);
  };
  return (await Promise.all(ids.map(isRunning))).includes(true);
}

const SIGNALS = ["SIGTERM", "SIGINT", "SIGQUIT", "SIGHUP"] as const;
/** A terminal sends these to the command as well. */
const FROM_KEYBOARD: readonly NodeJS.Signals[] = ["SIGINT", "SIGQUIT"];

/** Passes on to the command the signals that this process gets. Before the command runs, they end the wait. */
class SignalForwarding {
  readonly isAtTerminal: boolean;
  child: ChildProcess | undefined;
  /** The signal that has ended the wait. */
  signal: NodeJS.Signals | undefined;
  /** Whether the command was told to end. */
  #hasSent = false;
  readonly #stop = new AbortController();
  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (this.child === undefined) {
      this.signal = signal;
      this.#stop.abort();
    } else if (!this.isAtTerminal || !FROM_KEYBOARD.includes(signal)) {
      this.send(signal);
    }
  };

  constructor(isAtTerminal: boolean) {
    this.isAtTerminal = isAtTerminal;
    for (const signal of SIGNALS) process.on(signal, this.#onSignal);
  }

  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  send(signal: NodeJS.Signals): void {
    this.#hasSent = true;
    this.#kill(signal);
  }

  /**
   * A shell ends at once when it gets a signal, and what it has started may take longer. Nobody else may have the lock
   * until then. What a command leaves running when it ends by itself is not waited for.
   */
  async untilAllEnded(): Promise<void> {
    if (!this.#hasSent || this.isAtTerminal) return;
    while (this.#kill(0) && (await isGroupRunning(this.child!.pid!))) await sleep(GROUP_POLL_MS);
  }

  /** Signal 0 only tests. Returns false if there is nobody left to get it. */
  #kill(signal: NodeJS.Signals | 0): boolean {
    const pid = this.child?.pid;
    if (pid === undefined) return false;
    try {
      return process.kill(this.isAtTerminal ? pid : -pid, signal);
    } catch {
      return false;
    }
  }

  end(): void {
    for (const signal of SIGNALS) process.off(signal, this.#onSignal);
  }
}
