import type { ClusterOptions } from "../connection/cluster-options.ts";
import { commandToPaste } from "../connection/command-to-paste.ts";
import { flagWords } from "../input/flag-words.ts";
import { print, type Terminal } from "../output/terminal.ts";
import type { Conflicts } from "./contested-keys.ts";

/** The result of a transfer. Its JSON form is documented and stable. */
export interface Summary {
  /** For an import, the records that are in the store now: the sum of `written` and `unchanged`. */
  readonly records: number;
  /** For an import, the records that are malformed, were refused or could not be written. */
  readonly failed: number;
  /** Number of `failed` records that may have been written all the same. Absent if there are none. */
  readonly inDoubt?: number;
  readonly seconds: number;
}

/** Further counts of an import. */
export interface ImportSummary extends Summary {
  /** Number of `records` that this import has written. */
  readonly written: number;
  /** Number of `records` that were in the store before. */
  readonly unchanged: number;
  /** Records whose key has another value that stays, or that have gone since an earlier import wrote them. */
  readonly skipped: number;
  /** Records that had expired before they were written. */
  readonly expired: number;
  /** Number of `records` that a later record with the same key has replaced. Absent if there are none. */
  readonly replaced?: number;
  /** Records of an incremental export that have deleted their key. Absent if there are none. */
  readonly deleted?: number;
  /** Records of DynamoDB for whose key something newer was imported. Absent if there are none. */
  readonly outdated?: number;
  /** Keys of the records that have more than one value now. */
  readonly conflicts: number;
}

export function printExported(terminal: Terminal, summary: Summary, json: boolean): void {
  // JSON: The summary:
  print(terminal, json ? JSON.stringify(summary) : sentence("exported", summary));
}

export function printImported(terminal: Terminal, summary: ImportSummary, json: boolean): void {
  if (json) {
    print(terminal, JSON.stringify(summary));
    return;
  }
  const { written, unchanged, skipped, expired, deleted } = summary;
  const done = unchanged > 0 ? `imported (${written} written, ${unchanged} unchanged)` : "imported";
  print(terminal, sentence(done, summary));
  if (skipped > 0) {
    const why = "the file repeats the key, or the key has another value or was deleted";
    print(
      terminal,
      `${recordsWere(skipped)} skipped: ${why}. With --replace, the file's last record of each key is written`,
    );
  }
  if (summary.replaced) {
    const cure = "To keep all, repeat --key to combine fields that tell them apart";
    print(
      terminal,
      `${recordsWere(summary.replaced)} replaced, because the file repeats the key. ${cure}`,
    );
  }
  if (expired > 0) print(terminal, `${recordsWere(expired)} skipped: expired before this import`);
  if (summary.outdated)
    print(terminal, `${recordsWere(summary.outdated)} skipped: the bucket has a newer state`);
  if (written + unchanged + (deleted ?? 0) === 0 && skipped + expired + (summary.outdated ?? 0) > 0)
    print(terminal, "nothing was written");
  if (deleted) print(terminal, `${deleted === 1 ? "1 key was" : `${deleted} keys were`} deleted`);
}

/** Says how many keys have several values, and how to settle that. */
export function conflictsText(
  terminal: Terminal,
  bucket: string,
  { count, isExact, example, group, isRepeated }: Conflicts,
  options: ClusterOptions,
): string {
  const keys = count === 1 ? "1 key has" : `${isExact ? "" : "at least "}${count} keys have`;
  const show =
    typeof example === "string" && typeof group !== "object" && !`${example}${group}`.includes("\0")
      ? `\`${commandToPaste(terminal, ["get", bucket, example], options, flagWords({ group }))}\` shows ${count === 1 ? "them" : "those of one"}. `
      : "";
  const cure = isRepeated
    ? "The file has several records with this key. Repeat --key to combine fields that tell them apart"
    : "To keep only the records of this file, import it again with --replace";
  return `${keys} more than one value now. ${show}${cure}`;
}

function sentence(done: string, { records, failed, inDoubt, seconds }: Summary): string {
  const doubt = inDoubt === undefined ? "" : ` (${inDoubt} of them in doubt, and perhaps written)`;
  const rate = Math.round(records / Math.max(seconds, 0.001));
  return `${records === 1 ? "1 record" : `${records} records`} ${done}, ${failed} failed${doubt}, in ${seconds} s (${rate}/s)`;
}

function recordsWere(records: number): string {
  return records === 1 ? "1 record was" : `${records} records were`;
}

export function secondsSince(beganMs: number): number {
  return Math.round((performance.now() - beganMs) / 100) / 10;
}
