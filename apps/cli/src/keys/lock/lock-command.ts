import { once } from "node:events";
import { hostname } from "node:os";
import { basename } from "node:path";
import process from "node:process";
import type { Command } from "@commander-js/extra-typings";
import type { LockHolder } from "@coterie/client";
import { CliError, CommandExit } from "../../cli-error.ts";
import { addClusterOptions, wholeNumber } from "../../shared/connection/cluster-options.ts";
import { withStore } from "../../shared/connection/with-store.ts";
import { warnOfIdleFlags } from "../../shared/input/idle-flags.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { ttl } from "../../shared/input/ttl.ts";
import { note, type Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { GuardedJob } from "./guarded-job.ts";

const START_TIMEOUT_MS = 5_000;
const TTL_MS = 10_000;
/**
 * When the lock can no longer be relied on, a tenth of `--ttl` is left until others may have it. The command gets most
 * of it to end by itself.
 */
const GRACE_SHARE = 0.07;

function declare(command: Command) {
  const own = command
    .argument("<name>", "name of the lock")
    .argument("<program...>", "what to run while this machine has the lock, with its own arguments")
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
    .option("--about <text>", "what others see of the holder (default: host, process, program)");
  return addClusterOptions(
    own,
    START_TIMEOUT_MS,
    "time in which the cluster must answer at the start, in milliseconds",
  );
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (name, words, options) => {
    if (options.wait === undefined) {
      warnOfIdleFlags(
        terminal,
        command,
        ["--conflict-exit-code"],
        "without --wait or --no-wait: the command waits until it has the lock",
      );
    }
    const { wait, timeoutMs } = options;
    const job = new GuardedJob({
      isAtTerminal: terminal.stdin.isTTY === true,
      graceMs: options.ttl * GRACE_SHARE,
      onStop: (why) => tellLost(terminal, why, options),
      onLeftOver: (pids) => tellLeftOver(terminal, pids, options),
    });
    const { interrupted } = job;
    const onRenew = (validMs: number): void => job.extend(validMs);
    const about = options.about ?? `${hostname()}, process ${process.pid} (${basename(words[0]!)})`;
    const waitMs = wait === false ? 0 : wait;
    const onWait = (holder: LockHolder): void => tellWait(terminal, name, holder, options);
    try {
      await withStore(
        options,
        async (store) => {
          const claim = { ttlMs: options.ttl, about, waitMs, onWait, onRenew, signal: interrupted };
          const held = await store.lock(name, claim).catch((error) => {
            if (interrupted.aborted) throw new CommandExit(interrupted.reason);
            // Only the write that takes the lock is in doubt. It is certain that the command has not run.
            if (error.inDoubt) {
              const text = `the cluster did not confirm lock "${visible(name)}" in time, and the command did not run: try again`;
              throw new CliError("unavailable", text);
            }
            const { conflictExitCode: exitCode } = options;
            if (exitCode === undefined || error.code !== "LOCKED") throw error;
            throw new CliError("locked", error.message, { exitCode });
          });
          held.signal.addEventListener("abort", () => job.stop(held.signal.reason.message));
          try {
            throw new CommandExit(await job.run(words, { COTERIE_TOKEN: String(held.token) }));
          } finally {
            // The cluster may be away for as long as the lock lasts. Then a signal ends the wait, and the lock ends by
            // itself.
            await Promise.race([held.release(), once(interrupted, "abort")]);
          }
        },
        { connectTimeoutMs: timeoutMs, timeoutMs },
      );
    } finally {
      job.close();
    }
  });
}

export const help = (program: string): string => `
Runs a command on one machine at a time. The exit code is that of the command. Exit code 4: the command did not run,
because somebody else has the lock or the cluster does not answer. --conflict-exit-code tells the two apart.

Those who wait get the lock in the order of their arrival.
If the holder seems to have crashed, this waits for the holder's --ttl and takes over, also with --no-wait or --wait.

The lock is renewed until all processes of the command have ended.
If that fails, or this program is killed or stopped, all processes of the
command get SIGTERM, and then SIGKILL, before anybody else can have the lock. A machine that was paused may notice it too
late. Only a fence stops its writes: the command finds it in COTERIE_TOKEN.

Examples:
  ${program} lock nightly-report --ttl 10s -- ./make-report.sh
  ${program} lock nightly-report --no-wait -- ./make-report.sh      from cron on every machine
  ${program} lock backup -- sh -c '${program} put reports last "$(date)" --fence $COTERIE_TOKEN'`;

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

function tellLost(terminal: Terminal, why: string | undefined, { json }: Options): void {
  const reason = why ?? "it was not renewed in time";
  const text = `coterie: the lock may be lost, so the command is stopped: ${visible(reason)}`;
  note(terminal, json ? JSON.stringify({ event: "lost", reason }) : text);
}

function tellLeftOver(terminal: Terminal, pids: readonly number[], { json }: Options): void {
  const text = `coterie: waiting for processes of the command to end: ${pids.join(", ")}`;
  note(terminal, json ? JSON.stringify({ event: "ending", pids }) : text);
}
