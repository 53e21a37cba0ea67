// Exports of DynamoDB add up to one state of one table only if they follow each other without a gap. An import can
// vouch for nothing else. Nor can it tell a filtered export from a whole one, so no export stands in for another.
import { basename } from "node:path";
import { CliError } from "../cli-error.ts";
import type { TableExport } from "./dynamodb-export.ts";
import type { ImportInput } from "./input-files.ts";

/** What a bucket has of a table. It has all changes between the two times, and everything if `fromMs` is 0. */
export interface ImportedTable {
  readonly table: string;
  /** The time of its full export, even if the import of that has not ended. */
  readonly fullMs?: number | undefined;
  readonly fromMs: number;
  readonly toMs: number;
}

type Span = Pick<TableExport, "fromMs" | "toMs"> & Partial<TableExport>;

const timeOf = (ms: number): string => new Date(ms).toISOString();

/** Throws `CliError` unless the input fits together, and fits what the bucket has. */
export function checkFit(imported: ImportedTable | undefined, input: ImportInput): void {
  const why = whyUnfit(imported, input);
  if (why === undefined) return;
  const accept =
    "To write these records over what the bucket has all the same, add --accept-mismatch";
  throw new CliError("usage", `nothing is imported: ${why}. ${accept}`);
}

function whyUnfit(
  imported: ImportedTable | undefined,
  { files, exports }: ImportInput,
): string | undefined {
  const named = exports.filter(({ isNamed }) => isNamed);
  const table = imported?.table ?? named[0]?.table;
  if (table === undefined) return undefined;
  const bare = files.find(({ origin }) => origin === undefined);
  if (bare !== undefined)
    return `no manifest lists ${bare.name}, so its table and its time are unknown: copy its whole export from S3`;
  const fullMs = imported?.fullMs ?? named.find(({ fromMs }) => fromMs === 0)?.toMs;
  for (const each of named) {
    const { directory, fromMs, toMs } = each;
    if (each.table !== table) {
      const other = imported === undefined ? named[0]!.directory : "the bucket";
      return `${directory} is of another table (${basename(each.table)}) than ${other} (${basename(table)}): name only the directories of one table`;
    }
    if (fullMs === undefined || toMs === fullMs || (fromMs > 0 && toMs > fullMs)) continue;
    return toMs < fullMs
      ? `${directory} is older than the full export of ${timeOf(fullMs)}: leave it out, unless the two are filtered and have different items`
      : `${directory} is a full export, and newer than that of ${timeOf(fullMs)}. It would not delete what was deleted since: import it into a new bucket, unless the two are filtered and have different items`;
  }
  if (imported !== undefined && imported.fullMs === undefined && (fullMs ?? 0) > imported.toMs)
    return `the full export is newer than the changes in the bucket, and would not delete what was deleted since: import it into a new bucket`;
  const { gap, toMs } = joined(imported, exports);
  if (gap === undefined) return undefined;
  const before =
    toMs === 0
      ? "the import of the full export has not ended: repeat it first"
      : `the changes from ${timeOf(toMs)} to ${timeOf(gap.fromMs)} are missing: export and import them too`;
  return `${gap.directory ?? "the bucket"} leaves a gap in time, because ${before}`;
}

/** The time that the bucket and the exports cover together, and the first gap in it. `toMs` is where that begins. */
function joined(imported: ImportedTable | undefined, exports: readonly TableExport[]) {
  const table = imported?.table ?? exports.find(({ isNamed }) => isNamed)?.table;
  const spans: Span[] = [imported ?? [], exports.filter((each) => each.table === table)].flat();
  spans.sort((a, b) => a.fromMs - b.fromMs);
  const fromMs = spans.find(({ isNamed }) => isNamed !== false)!.fromMs;
  let toMs = fromMs;
  for (const span of spans) {
    if (span.fromMs <= toMs) toMs = Math.max(toMs, span.toMs);
    else if (span.isNamed !== false) return { fromMs, toMs, gap: span };
  }
  return { fromMs, toMs, gap: undefined };
}

/**
 * What the bucket has while these exports are imported, or when all their records are written. An accepted gap counts
 * as closed, and an accepted table as the bucket's new one.
 */
export function withExports(
  before: ImportedTable | undefined,
  exports: readonly TableExport[],
  isWritten: boolean,
): ImportedTable | undefined {
  const newest = exports.findLast(({ isNamed }) => isNamed);
  if (newest === undefined) return before;
  const { table } = newest;
  const named = exports.filter((each) => each.isNamed && each.table === table);
  const { fromMs } = named[0]!;
  const had = before?.table === table ? before : { table, fromMs, toMs: fromMs };
  const fulls = named.filter((each) => each.fromMs === 0).map(({ toMs }) => toMs);
  const fullMs = had.fullMs ?? fulls[0];
  if (!isWritten || named.some(({ isPartial }) => isPartial)) return { ...had, fullMs };
  return {
    table,
    fullMs,
    fromMs: Math.min(had.fromMs, ...named.map((each) => each.fromMs)),
    toMs: Math.max(had.toMs, newest.toMs),
  };
}

export function importedInWords({ table, fromMs, toMs }: ImportedTable): string {
  if (fromMs === toMs) return `the bucket has only a part of an export of ${basename(table)}`;
  return fromMs === 0
    ? `the bucket has the table ${basename(table)} as of ${timeOf(toMs)}`
    : `the bucket has only the changes of ${basename(table)} from ${timeOf(fromMs)} to ${timeOf(toMs)}`;
}
