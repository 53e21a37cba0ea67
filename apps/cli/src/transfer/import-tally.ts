import { CliError } from "../cli-error.ts";
import type { Progress } from "./checkpoint.ts";
import { countsWith, type LineOutcome } from "./import-lines.ts";
import { type Format, unitOf } from "./read-records.ts";
import type { ImportSummary } from "./summary.ts";

/** Counts what becomes of the records of a file, and says how the import went. */
export class ImportTally {
  /** The signal that has stopped the import. */
  stoppedBy: string | undefined;
  readonly #format: Format;
  /** With the records that earlier attempts at this import have written. */
  #counts: Omit<Progress, "offset" | "lines">;
  #progress: Progress;
  #failed = 0;
  #doubtful = 0;
  /** Number of the last record that was read. */
  #lastRead: number;
  /** Whether reading could not go on after `#lastRead`. */
  #isCut = false;

  constructor(from: Progress, format: Format) {
    this.#format = format;
    this.#counts = from;
    this.#progress = from;
    this.#lastRead = from.lines;
  }

  add({ type, inDoubt, progress, stopsReading, record, line }: LineOutcome): void {
    if (stopsReading) this.#isCut = true;
    else this.#lastRead = record ?? line;
    this.#progress = progress;
    this.#counts = countsWith(this.#counts, type);
    if (type === "failed") this.#failed++;
    if (inDoubt) this.#doubtful++;
  }

  /** Where another import of the same file would continue. */
  get progress(): Progress {
    return this.#progress;
  }

  /** Number of records that are in the store. */
  get records(): number {
    return this.#counts.records;
  }

  /** Number of records that are malformed or could not be written. */
  get faults(): number {
    return this.#failed + this.#counts.malformed;
  }

  /** Whether the cluster answered to the end. */
  get isUndisturbed(): boolean {
    return this.#failed === 0 && this.stoppedBy === undefined;
  }

  /** Whether the same import would continue with what this one has left. */
  get isWorthRepeating(): boolean {
    return !this.#isNothing && (!this.isUndisturbed || this.#isCut);
  }

  summary(conflicts: number, seconds: number): ImportSummary {
    const { records, unchanged = 0, skipped = 0, expired = 0 } = this.#counts;
    const written = records - unchanged;
    const failed = this.faults;
    const doubt = this.#doubtful > 0 ? { inDoubt: this.#doubtful } : {};
    return { records, written, unchanged, skipped, expired, failed, ...doubt, conflicts, seconds };
  }

  /** Throws the error with which the command ends, unless all records are written. */
  check(): void {
    const [failed, doubtful] = [this.#failed, this.#doubtful];
    const { malformed } = this.#counts;
    if (this.#isNothing && failed === 0) throw nothingRead(this.#format, malformed);
    const unit = unitOf(this.#format);
    const goOn = `run the same command again to continue after ${unit} ${this.#progress.lines}`;
    if (doubtful > 0) {
      throw new CliError(
        "in_doubt",
        `${doubtful} writes are in doubt, ${failed - doubtful} failed: ${goOn}`,
      );
    }
    if (failed > 0) throw new CliError("unavailable", `${failed} writes failed: ${goOn}`);
    if (this.stoppedBy !== undefined) {
      throw new CliError("unavailable", `stopped by ${this.stoppedBy}: ${goOn}`);
    }
    if (this.#isCut) {
      const cure = "repair the file there, and run the same command again to continue";
      throw new CliError("invalid", `nothing after ${unit} ${this.#lastRead} was read: ${cure}`);
    }
    if (malformed > 0) {
      const lines = malformed === 1 ? "1 line" : `${malformed} lines`;
      throw new CliError("invalid", `${lines} cannot be written; all others are`);
    }
  }

  /** Whether all records are malformed: the file may have some other content. */
  get #isNothing(): boolean {
    const { records, malformed, skipped = 0, expired = 0 } = this.#counts;
    return records + skipped + expired === 0 && malformed > 0;
  }
}

function nothingRead(format: Format, malformed: number): CliError {
  const words = { jsonl: "JSON lines", json: "JSON", csv: "a table (CSV or TSV)", tsv: "TSV" };
  return new CliError(
    "invalid",
    `nothing is imported: the file was read as ${words[format]}, and its first ${malformed === 1 ? "record is" : `${malformed} records are`} malformed. See the reasons above. If the file has another format, name it with --format`,
  );
}
