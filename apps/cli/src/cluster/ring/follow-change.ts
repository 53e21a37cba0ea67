import { setTimeout as sleep } from "node:timers/promises";
import type { RingChangeState } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { terminalBar } from "../../shared/output/terminal-bar.ts";
import { printable } from "../../shared/output/visible.ts";
import { askPatiently } from "../ask-patiently.ts";
import { adviceInWords, askCheckedAdvice } from "./advice.ts";
import { type AskedChange, shortfall } from "./asked-change.ts";
import { blockersInWords, stateInWords, stateToJson } from "./state-text.ts";
import { TimeLeft } from "./time-left.ts";

const POLL_MS = 500;
/** After this many polls with the same blockers, they are reported. */
const BLOCKED_POLLS = 10;

/** The change that a command has begun, and the epoch in which it did so. */
export interface BegunChange {
  readonly asked: AskedChange;
  readonly epoch: number;
}

/**
 * Shows the progress of the current change until it is over and no node has leftovers. A terminal gets a progress bar.
 * Otherwise there is a line for each tenth and each step. Throws `CliError` if the change is paused, or if the owners
 * are not as it was to make them, because somebody has cancelled it. Whoever stops or erases nodes afterwards relies on
 * that.
 */
export async function followChange(
  terminal: Terminal,
  options: ClusterOptions,
  begun?: BegunChange,
): Promise<void> {
  const bar = progressBar(terminal);
  const timeLeft = new TimeLeft();
  let blocked = 0;
  let told = "";
  let asked = begun?.asked;
  let epoch = begun?.epoch ?? 0;
  let state: RingChangeState;
  let missed: string | undefined;
  let isFollowing = begun !== undefined;
  try {
    for (;;) {
      state = await ask(options, isFollowing);
      isFollowing = true;
      const isOld = state.epoch < epoch;
      if (!isOld) {
        epoch = state.epoch;
        if (state.id !== "") asked ??= state;
        timeLeft.see(state, performance.now());
        bar.show(state, timeLeft.secondsLeft(state));
        if (state.paused) break;
        if (state.id === "" && state.blockers.length === 0) {
          const ring = await askPatiently(() => new ClusterAdmin(options).ask("getRing", {}));
          missed = asked && shortfall(asked, ring.owners);
          if (ring.epoch >= epoch) break;
        }
      }
      const blockers = isOld
        ? "the node that answers, which does not know the newest ring yet"
        : blockersInWords(state.blockers).join("\n");
      blocked = blockers === told ? blocked + 1 : 0;
      told = blockers;
      if (blocked === BLOCKED_POLLS && blockers !== "") {
        const advice = adviceInWords(
          terminal,
          options,
          await askPatiently(() => askCheckedAdvice(options)),
        );
        const aside = advice.length > 0 ? ["Ctrl-C ends this command, and not the change."] : [];
        bar.say(["waiting for", blockers, ...aside, ...advice].join("\n"));
      }
      await sleep(POLL_MS);
    }
  } finally {
    bar.stop();
  }
  // JSON: When the command has followed a change to its end:
  if (options.json) printJson(terminal, stateToJson(state));
  else if (state.paused) print(terminal, stateInWords(state));
  else if (missed === undefined) print(terminal, `done: ring epoch ${state.epoch}`);
  const command = (word: string, ...flags: string[]): string =>
    `\`${commandToPaste(terminal, ["ring", word], options, flags)}\``;
  if (state.paused) {
    const cure = `${command("resume")} continues it, and ${command("status", "--follow")} waits for its end`;
    throw new CliError("unavailable", `the ring change is paused: ${cure}`);
  }
  if (missed !== undefined) {
    const cure = "begin it again if you still want it, and do not stop or erase nodes before";
    throw new CliError("unavailable", `the ring change was cancelled, and ${missed}: ${cure}`);
  }
  if (asked?.kind === "leave" && options.tlsCert && !options.json) {
    const cure = "stop it, and run `coterie certs revoke FILE` with its certificate";
    note(
      terminal,
      `a node that has left is still a member, and may read all data. To end that, ${cure}`,
    );
  }
}

/**
 * A node that restarts meanwhile is no reason to stop. Other nodes are asked, and later this one again. But if no node
 * has answered yet, the address may be wrong.
 */
async function ask(options: ClusterOptions, isFollowing: boolean): Promise<RingChangeState> {
  const getChange = () => new ClusterAdmin(options).ask("getRingChange", {});
  const { state } = await (isFollowing ? askPatiently(getChange) : getChange());
  if (state === undefined)
    throw new CliError("internal", "the answer of the node has no ring state");
  return state;
}

interface ChangeBar {
  readonly show: (state: RingChangeState, secondsLeft: number | undefined) => void;
  readonly say: (text: string) => void;
  readonly stop: () => void;
}

function progressBar(terminal: Terminal): ChangeBar {
  if (terminal.stderr.isTTY !== true) {
    const say = (text: string): void => note(terminal, text);
    let last = "";
    const show: ChangeBar["show"] = (state, secondsLeft) => {
      const tenths = Math.floor((10 * state.copied) / Math.max(1, state.toCopy));
      const stage = [state.id, state.phase, state.paused, state.aborting, tenths].join();
      if (stage !== last) say(stateInWords(state, secondsLeft));
      last = stage;
    };
    return { show, say, stop: () => {} };
  }
  const bar = terminalBar(terminal, "{bar} {percentage}%  {doing}");
  let begun = false;
  return {
    show: (state, secondsLeft) => {
      const doing = stateInWords(state, secondsLeft);
      if (!begun) bar.start(Math.max(1, state.toCopy), state.copied, { doing });
      else if (state.id !== "") bar.setTotal(Math.max(1, state.toCopy));
      begun = true;
      bar.update(state.id === "" ? bar.getTotal() : state.copied, { doing });
    },
    say: (text) => {
      terminal.stderr.write(`\r\u001b[K${printable(text)}\n`);
    },
    stop: () => bar.stop(),
  };
}
