import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { record, type SimulationOptions } from "@coterie/simulator";
import { RECORDING_FORMAT } from "@coterie/simulator/recording";
import { note, type Terminal } from "../../shared/output/terminal.ts";

const FOLDER = join(".coterie", "runs");

/**
 * Runs a seed again, and writes what happened to a file that `coterie lab` opens. Returns the file, or undefined if it
 * cannot be written. The verdict counts, and the file only helps to understand it.
 */
export async function writeRun(
  terminal: Terminal,
  options: SimulationOptions,
): Promise<string | undefined> {
  const recording = await record(options);
  const file = join(FOLDER, `seed-${options.seed}.json`);
  try {
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(file, JSON.stringify(recording));
    return file;
  } catch (error) {
    note(terminal, `The run could not be written for the lab: ${(error as Error).message}`);
    return undefined;
  }
}

/** Whether a text is a run that the page of this release can show. */
export function isRun(text: string): boolean {
  try {
    return JSON.parse(text)?.format === RECORDING_FORMAT;
  } catch {
    return false;
  }
}
