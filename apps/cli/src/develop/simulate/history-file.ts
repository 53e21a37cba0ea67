import { writeFileSync } from "node:fs";
import { historyToText, type KeyedOperation } from "@coterie/simulator";
import { CliError } from "../../cli-error.ts";

/** Refuses `--history` before a long run, if there would be nothing to write, or nowhere to write it. */
export function checkHistoryFile(file: string | undefined, linearizable: true | undefined): void {
  if (file === undefined) return;
  if (linearizable === undefined) {
    throw new CliError(
      "usage",
      "--history has the calls of a linearizable bucket: add --linearizable",
    );
  }
  writeHistory(file, []);
}

/** Writes the calls on a linearizable bucket for another checker. */
export function writeHistory(file: string, calls: readonly KeyedOperation[]): void {
  try {
    writeFileSync(file, historyToText(calls));
  } catch (error) {
    throw new CliError("usage", `the history cannot be written: ${(error as Error).message}`);
  }
}
