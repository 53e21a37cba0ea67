import process from "node:process";

let isIgnored = false;

/** From now on, SIGHUP ends nothing in this process. */
export function ignoreHangup(): void {
  if (!isIgnored) process.on("SIGHUP", () => {});
  isIgnored = true;
}

/** Node.js resets ignored signals at its start, and so undoes `nohup`. `bin/coterie` looks before, and tells. */
export function obeyNohup(): void {
  if (process.env["_COTERIE_NOHUP"] === "1") ignoreHangup();
}

/** Those of the signals that a command may act on. */
export function withoutIgnored(signals: readonly NodeJS.Signals[]): readonly NodeJS.Signals[] {
  return signals.filter((signal) => signal !== "SIGHUP" || !isIgnored);
}
