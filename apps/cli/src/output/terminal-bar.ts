import { type Options, Presets, SingleBar } from "cli-progress";
import { colors, note, type Terminal } from "./terminal.ts";

/** A progress bar on stderr that disappears when it stops. `format` is a template of cli-progress. */
export function terminalBar(terminal: Terminal, format: string, options?: Options): SingleBar {
  const dimmed = format.replace("{bar}", colors(terminal, "stderr").dim("{bar}"));
  return new SingleBar(
    { stream: terminal.stderr, format: dimmed, clearOnComplete: true, ...options },
    Presets.shades_classic,
  );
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
