import type { LineOutcome, placeOf } from "./import-lines.ts";
import type { InputFile } from "./input-files.ts";

/** Further records with the same kind of fault are counted but not shown. */
const SHOWN_MAX = 100;
const FAULTS: Partial<Record<LineOutcome["type"], string>> = {
  malformed: "cannot be written",
  failed: "failed",
  skipped: "is skipped",
  replacing: "replaces a record",
};

/** Returns a function that says what is wrong with a record, if anything is. `say` must escape what it gets. */
export function faultTeller(
  json: boolean,
  files: readonly InputFile[],
  say: (text: string) => void,
): (outcome: Omit<LineOutcome, "progress">) => void {
  const counts = new Map<LineOutcome["type"], number>();
  return (outcome) => {
    const { line, record, type, detail: message, inDoubt } = outcome;
    const what = inDoubt ? "may or may not be written" : FAULTS[type];
    if (what === undefined) return;
    const count = (counts.get(type) ?? 0) + 1;
    counts.set(type, count);
    if (count > SHOWN_MAX && !outcome.stopsReading) return;
    const file = outcome.file === undefined ? undefined : files[outcome.file]!.name;
    if (json)
      say(JSON.stringify({ file, line, record, type, message, ...(inDoubt && { inDoubt }) }));
    else say(`${placeText(outcome, files)} ${what}: ${message}`);
  };
}

export function placeText(
  { file, line, record }: ReturnType<typeof placeOf>,
  files: readonly InputFile[],
): string {
  const place = record === undefined ? `line ${line}` : `record ${record} (line ${line})`;
  return file === undefined ? place : `${place} of ${files[file]!.name}`;
}
