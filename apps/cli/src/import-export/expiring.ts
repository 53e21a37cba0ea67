// What an import tells people about the expiry of its records.
import { recordOf } from "./import-lines.ts";
import type { FileRecords } from "./read-files.ts";
import type { ImportRecord, RecordShape } from "./record-shape.ts";

/** The records that would expire after their import. */
export interface Expiring {
  /** Number of records that would be written with an expiry. */
  readonly records: number;
  /** When the first of them would expire. */
  readonly firstMs: number;
  /** When the last of them would expire. */
  readonly lastMs: number;
}

export function withExpiry(before: Expiring | undefined, ms: number): Expiring {
  const { records = 0, firstMs = ms, lastMs = ms } = before ?? {};
  return { records: records + 1, firstMs: Math.min(firstMs, ms), lastMs: Math.max(lastMs, ms) };
}

/** When the last value of a record would expire if it were written now. The bucket's own time to live is not known. */
export function endOf({ values, ttlMs }: ImportRecord, defaultTtlMs: number = Infinity): number {
  const laterMs = Date.now() + (ttlMs ?? defaultTtlMs);
  const ends = values.map(({ expiresAtMs }) => expiresAtMs ?? laterMs);
  return ends.length === 0 ? Infinity : Math.max(...ends);
}

export const timeOf = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+/, "");

/** Says at the end if `--ttl-field` has given no record an expiry. Its name may be mistyped. */
export async function* withExpiryRemark(
  lines: FileRecords["lines"],
  shape: RecordShape | undefined,
  say: (sentence: string) => void,
): FileRecords["lines"] {
  let isUsed: boolean | undefined = shape?.expiry === undefined || undefined;
  // Records that are refused for their expiry show that the field has the right name.
  const refused = `its field "${shape?.expiry?.field}" is`;
  for await (const line of lines) {
    const record: ImportRecord | string =
      isUsed || line.isDeletion ? "" : recordOf(line, { shape });
    if (typeof record !== "string") isUsed = endOf(record) < Infinity;
    else if (record.includes(refused)) isUsed = true;
    yield line;
  }
  if (isUsed === false)
    say(
      `no record expires, because none has ${shape?.expiry?.means ? "an expiry" : "a time in seconds"} in its field "${shape?.expiry?.field}"`,
    );
}
