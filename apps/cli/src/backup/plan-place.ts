import { randomUUID } from "node:crypto";
import { accessSync, constants, existsSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isDiskError } from "@coterie/backup";
import { cleanUpAtSignals } from "../shared/process/clean-up-at-signals.ts";

/**
 * Where an undo keeps its plan. A confirmed plan stays until it has run to its end. The same command finds
 * it there after an interruption. A new plan could have another window, because "now" and "15m ago" move.
 */
export class PlanPlace {
  path: string;
  /** For a plan that is not confirmed yet. */
  draft: string;
  /** False if the plan cannot lie beside the backup. Then only --run-plan continues an undo. */
  isFoundAgain = true;
  readonly #release = cleanUpAtSignals(() => this.close());

  /** `name` differs from command to command. */
  constructor(directory: string, name: string, isDryRun: boolean) {
    this.path = `${directory}.coterie-undo-${name}`;
    this.draft = `${isDryRun ? join(tmpdir(), "coterie-undo") : this.path}.${randomUUID()}.draft`;
    if (!isWritable(dirname(directory))) this.#moveAway();
  }

  /** Writes the draft. If the volume of the backup is full, it goes to the temporary directory. */
  async write(writeTo: (path: string) => Promise<void>): Promise<void> {
    try {
      await writeTo(this.draft);
    } catch (error) {
      if (!(this.isFoundAgain && error instanceof Error && isDiskError(error.cause))) throw error;
      this.#moveAway();
      await writeTo(this.draft);
    }
  }

  get hasPlan(): boolean {
    return existsSync(this.path);
  }

  confirm(): void {
    if (existsSync(this.draft)) renameSync(this.draft, this.path);
  }

  finish(): void {
    rmSync(this.path, { force: true });
  }

  close(): void {
    this.#release();
    rmSync(this.draft, { force: true });
  }

  /** Other users can write to the temporary directory, so nothing that lies there is trusted. */
  #moveAway(): void {
    this.isFoundAgain = false;
    this.path = join(tmpdir(), `coterie-undo-${randomUUID()}`);
    this.draft = `${this.path}.draft`;
  }
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
