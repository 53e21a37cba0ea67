import process from "node:process";
import { withoutIgnored } from "./hangup.ts";

/** If a signal ends the process, `cleanUp` runs first. The returned function takes that back. */
export function cleanUpAtSignals(cleanUp: () => void): () => void {
  const signals = withoutIgnored(["SIGINT", "SIGTERM", "SIGHUP"]);
  const stop = (signal: NodeJS.Signals): void => {
    cleanUp();
    process.kill(process.pid, signal);
  };
  for (const signal of signals) process.once(signal, stop);
  return () => {
    for (const signal of signals) process.off(signal, stop);
  };
}
