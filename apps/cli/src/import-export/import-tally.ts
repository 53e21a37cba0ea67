import { CliError } from "../cli-error.ts";
import type { ImportSummary } from "../shared/transfer/summary.ts";
import type { Progress } from "./checkpoint.ts";
import { countsWith, isAllMalformed, type LineOutcome } from "./import-lines.ts";
import type { FileRecords } from "./read-files.ts";
import type { Format } from "./read-records.ts";

/** Counts what becomes of the records of an import, and says how the import went. */
export class ImportTally {
  /** The signal that has stopped the import. */
  stoppedBy: string | undefined;
  readonly #files: Pick<FileRecords, "format" | "placeInWords">;
  /** With the records that earlier attempts at this import have written. */
  #counts: Omit<Progress, "offset" | "lines">;
  #progress: Progress;
  #failed = 0;
  #doubtful = 0;
  /** The last record that was read, if reading could not go on after it. */
  #cut: Pick<Progress, "file" | "lines"> | undefined;

  constructor(from: Progress, files: Pick<FileRecords, "format" | "placeInWords">) {
    this.#files = files;
    this.#counts = from;
    this.#progress = from;
  }

  add({ type, inDoubt, progress, stopsReading, file = 0, record, line }: LineOutcome): void {
    if (stopsReading) this.#cut = { file, lines: (record ?? line) - 1 };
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
    return !isAllMalformed(this.#counts) && (!this.isUndisturbed || this.#cut !== undefined);
  }

  summary(conflicts: number, seconds: number): ImportSummary {
    const { records, unchanged = 0, skipped = 0, expired = 0 } = this.#counts;
    const { replacing, deleted, outdated } = this.#counts;
    const written = records - unchanged;
    const failed = this.faults;
    const doubt = this.#doubtful > 0 ? { inDoubt: this.#doubtful } : {};
    return {
      records,
      written,
      unchanged,
      skipped,
      expired,
      ...(replacing && { replaced: replacing }),
      ...(deleted && { deleted }),
      ...(outdated && { outdated }),
      failed,
      ...doubt,
      conflicts,
      seconds,
    };
  }

  /** Throws the error with which the command ends, unless the bucket has all records that are still valid. */
  check(): void {
    const [failed, doubtful] = [this.#failed, this.#doubtful];
    const { malformed, skipped = 0 } = this.#counts;
    const { format, placeInWords } = this.#files;
    if (isAllMalformed(this.#counts) && failed === 0) throw nothingRead(format, malformed);
    const goOn = `run the same command again to continue after ${placeInWords(this.#progress)}`;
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
    if (this.#cut !== undefined) {
      const cure = "remove the cause, and run the command again to continue";
      throw new CliError("invalid", `nothing after ${placeInWords(this.#cut)} was read: ${cure}`);
    }
    const left = [
      malformed > 0 && `${malformed === 1 ? "1 line" : `${malformed} lines`} cannot be written`,
      skipped > 0 && `${skipped === 1 ? "1 record is" : `${skipped} records are`} not stored`,
    ].filter(Boolean);
    if (left.length > 0) throw new CliError("invalid", `${left.join(", and ")}; all others are`);
  }
}

function nothingRead(format: Format, malformed: number): CliError {
  const words = { jsonl: "JSON lines", json: "JSON", csv: "a table (CSV or TSV)", tsv: "TSV" };
  return new CliError(
    "invalid",
    `nothing is imported: the file was read as ${words[format]}, and its first ${malformed === 1 ? "record is" : `${malformed} records are`} malformed. See the reasons above. If they name no cure, and the file has another format, name it with --format`,
  );
}
