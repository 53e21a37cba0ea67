import type { ClusterOptions } from "../connection/cluster-options.ts";
import { colors, note, type Terminal } from "../output/terminal.ts";
import { LINE_EVERY_MS, progressLines, terminalBar } from "../output/terminal-bar.ts";
import { visible } from "../output/visible.ts";
import { cleanUpAtSignals } from "../process/clean-up-at-signals.ts";
import { watchCapacity } from "./capacity-watch.ts";

export interface TransferBar {
  /** `done` has the unit of the total. */
  update(done: number, records: number): void;
  /** Writes a line above the bar. */
  say(text: string): void;
  stop(): void;
}

/** Shows progress on stderr: as a bar with speed and remaining time if that is a terminal, and otherwise as lines. */
export function transferBar(
  terminal: Terminal,
  totalBytes: number | undefined,
  { json }: { readonly json?: boolean | undefined },
): TransferBar {
  const say = (text: string): void => {
    note(terminal, visible(text));
  };
  const beganMs = performance.now();
  const known = totalBytes !== undefined && totalBytes > 0;
  if (terminal.stderr.isTTY !== true) {
    const line = progressLines(terminal, json);
    const update = (done: number, records: number): void =>
      line(
        `${known ? `${Math.floor((100 * done) / totalBytes)} %, ` : ""}${records} records so far`,
      );
    return { update, say, stop: () => {} };
  }
  const { dim } = colors(terminal, "stderr");
  const format = known
    ? `{bar} {percentage}%  {records} records  {rate}/s  ${dim("{eta_formatted} to go")}`
    : "{records} records  {rate}/s";
  const bar = terminalBar(terminal, format, { etaBuffer: 100 });
  bar.start(known ? totalBytes : 1, 0, { records: 0, rate: 0 });
  return {
    update: (done, records) => {
      const seconds = Math.max((performance.now() - beganMs) / 1000, 0.001);
      bar.update(known ? done : 0, { records, rate: Math.round(records / seconds) });
    },
    say: (text) => {
      terminal.stderr.write(`\r\u001b[K${visible(text)}\n`);
    },
    stop: () => bar.stop(),
  };
}

/** On a terminal, somebody watches the bar, and soon wonders why it is slow. */
const LOOK_EVERY_MS = 5_000;

/** The same for work on a cluster. It also says so if the cluster is at its capacity. */
export function clusterTransferBar(
  terminal: Terminal,
  totalBytes: number | undefined,
  options: ClusterOptions,
): TransferBar {
  const bar = transferBar(terminal, totalBytes, options);
  if (options.json) return bar;
  const everyMs = terminal.stderr.isTTY ? LOOK_EVERY_MS : LINE_EVERY_MS;
  const stopWatching = watchCapacity(options, everyMs, () =>
    bar.say("the cluster is at its capacity: this command waits for room, and goes on"),
  );
  const stop = (): void => {
    stopWatching();
    bar.stop();
  };
  return { ...bar, stop };
}

/** Shows the number of records that some work reports, until it ends. By default, it is work on a cluster. */
export async function withProgress<T>(
  terminal: Terminal,
  options: ClusterOptions,
  work: (onProgress: (records: number) => void) => Promise<T>,
  barOf: typeof clusterTransferBar = clusterTransferBar,
): Promise<T> {
  const bar = barOf(terminal, undefined, options);
  // A bar switches off the wrapping of lines, and the terminal would keep that after Ctrl-C.
  const release = cleanUpAtSignals(bar.stop);
  try {
    return await work((records) => bar.update(0, records));
  } finally {
    release();
    bar.stop();
  }
}
