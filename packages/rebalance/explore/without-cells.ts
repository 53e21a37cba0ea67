import type { RingRecord } from "@coterie/hash-ring";

/** The same change without the cells that were chosen for it, so that the owners alone decide what moves. */
export function withoutCells(record: RingRecord): RingRecord {
  return { ...record, next: record.next.map(({ cell: _, ...owner }) => owner) };
}
