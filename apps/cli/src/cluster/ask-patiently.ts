import { setTimeout as sleep } from "node:timers/promises";
import { CliError } from "../cli-error.ts";
import { passes } from "../shared/connection/passing-errors.ts";

/** A node that restarts is back sooner. */
export const PATIENCE_MS = 30_000;
const PAUSE_MS = 500;

/**
 * Asks how far long work has come. It goes on in the cluster, whoever asks. So a command that follows it does not end
 * because no node answers for a moment.
 */
export async function askPatiently<T>(
  ask: () => Promise<T>,
  patienceMs = PATIENCE_MS,
  pauseMs = PAUSE_MS,
): Promise<T> {
  const endMs = performance.now() + patienceMs;
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof CliError && passes(error) === "soon")) throw error;
      if (performance.now() >= endMs) {
        const message = `${error.message}. What was begun goes on without this command`;
        throw new CliError(error.code, message, {}, { cause: error });
      }
    }
    await sleep(pauseMs);
  }
}
