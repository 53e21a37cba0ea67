import { ByteReader, bytesEqual, compareBytes } from "@coterie/core";
import type { RangeRows } from "@coterie/versions";

/** A key that is live at one replica at least. */
export interface FoundKey {
  readonly key: Uint8Array;
  /** The version set on which all answers agree. Undefined: the key must be read with a get. */
  versions: Uint8Array | undefined;
}

/** Stands for a live version set that nobody has asked for. */
export const UNREAD: Uint8Array = new Uint8Array(0);

/** What one step has covered. */
interface Covered {
  /** In the order of the read. */
  readonly keys: readonly FoundKey[];
  /** The last key that every replica has looked at. Undefined: the end of the range. */
  readonly bound: Uint8Array | undefined;
}

/** Compares the answers of one step, up to the nearest of their bounds. Pure. */
export function compareAnswers(
  answers: readonly RangeRows[],
  reverse: boolean,
  keysSuffice = false,
): Covered {
  const rowsOf = (answer: RangeRows): AnsweredRow[] =>
    answeredRows(answer, keysSuffice ? UNREAD : undefined);
  const order = reverse ? (a: Uint8Array, b: Uint8Array) => compareBytes(b, a) : compareBytes;
  const bounds = answers.map(({ bound }) => bound).filter((bound) => bound !== undefined);
  const bound = bounds.sort(order).at(0);
  const full = answers.find(({ versions }) => versions.length > 0) ?? answers[0]!;
  if (answers.every(({ index }) => bytesEqual(index, full.index)))
    return { keys: rowsOf(full), bound };

  const rows = answers
    .flatMap(rowsOf)
    .filter(({ key }) => bound === undefined || order(key, bound) <= 0);
  rows.sort((a, b) => order(a.key, b.key));
  const keys: FoundKey[] = [];
  for (let at = 0; at < rows.length;) {
    const { key, causality } = rows[at]!;
    const copies = rows.slice(at, at + answers.length).filter((row) => bytesEqual(row.key, key));
    const isEverywhere = copies.length === answers.length;
    const isAgreed = isEverywhere && copies.every((row) => bytesEqual(row.causality, causality));
    keys.push({
      key,
      versions: isAgreed ? copies.find((row) => row.versions)?.versions : undefined,
    });
    at += copies.length;
  }
  return { keys, bound };
}

interface AnsweredRow extends FoundKey {
  readonly causality: Uint8Array;
}

function answeredRows(answer: RangeRows, unsent: Uint8Array | undefined): AnsweredRow[] {
  const index = new ByteReader(answer.index);
  const sets = new ByteReader(answer.versions);
  const rows: AnsweredRow[] = [];
  while (index.remaining > 0) {
    const set = sets.remaining > 0 ? sets.block() : undefined;
    rows.push({
      key: index.block(),
      causality: index.block(),
      versions: set?.length ? set : unsent,
    });
  }
  return rows;
}
