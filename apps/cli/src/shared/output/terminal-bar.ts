import { type Options, Presets, SingleBar } from "cli-progress";
import { colors, note, type Terminal } from "./terminal.ts";

/**
 * A progress bar on stderr that disappears when it stops. It draws nothing unless stderr is a terminal and the bar is
 * started. `format` is a template of cli-progress.
 */
export function terminalBar(terminal: Terminal, format: string, options?: Options): SingleBar {
  const dimmed = format.replace("{bar}", colors(terminal, "stderr").dim("{bar}"));
  return new SingleBar(
    { stream: terminal.stderr, format: dimmed, clearOnComplete: true, ...options },
    Presets.shades_classic,
  );
}

/** Counts the steps of some work. */
export interface ProgressBar {
  begin(doing: string, of: number): void;
  step(doing?: string): void;
  end(): void;
}

export function progressBar(terminal: Terminal): ProgressBar {
  const bar = terminalBar(terminal, "{bar} {value}/{total} {doing}");
  return {
    begin: (doing, of) => {
      if (of > 0) bar.start(of, 0, { doing });
    },
    step: (doing) => bar.increment(doing === undefined ? {} : { doing }),
    end: () => bar.stop(),
  };
}

/** Without a terminal, a line of progress comes this often. So short work prints none. */
export const LINE_EVERY_MS = 30_000;

/** Returns a function that writes its text to stderr from time to time. With `--json`, programs parse stderr too. */
export function progressLines(
  terminal: Terminal,
  json: boolean | undefined,
): (text: string) => void {
  let lineMs = performance.now();
  return (text) => {
    if (json || performance.now() - lineMs < LINE_EVERY_MS) return;
    lineMs = performance.now();
    note(terminal, text);
  };
}
