import { randomUUID } from "node:crypto";
import { accessSync, constants, existsSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { cleanUpAtSignals } from "../process/clean-up-at-signals.ts";

/**
 * Where an undo keeps its plan. A confirmed plan stays until it has run to its end. The same command finds
 * it there after an interruption. A new plan could have another window, because "now" and "15m ago" move.
 */
export class PlanPlace {
  /** For a plan that is not confirmed yet. */
  readonly draft: string;
  readonly path: string;
  /** False if the directory of the backup is read-only. Then only --run-plan continues an undo. */
  readonly isFoundAgain: boolean;
  readonly #release = cleanUpAtSignals(() => this.close());

  /** `name` differs from command to command. */
  constructor(directory: string, name: string, isDryRun: boolean) {
    this.isFoundAgain = isWritable(dirname(directory));
    // Other users can write to the temporary directory, so nothing that lies there is trusted.
    this.path = this.isFoundAgain
      ? `${directory}.coterie-undo-${name}`
      : join(tmpdir(), `coterie-undo-${randomUUID()}`);
    const stem = isDryRun ? join(tmpdir(), "coterie-undo") : this.path;
    this.draft = `${stem}.${randomUUID()}.draft`;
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
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
