import { History, type ReadRecord, type WriteRecord } from "../history/history.ts";

/** Machines that were lost at one moment, beyond the budget of losses. */
export interface Loss {
  readonly atMs: number;
  /** The nodes that had each operation at that moment. */
  readonly holders: ReadonlyMap<string, readonly string[]>;
  /** Whether the copy of the key that this node had then is gone. */
  readonly isLost: (node: string) => boolean;
}

/**
 * The history with the promises that outlast a loss. It differs only in earlier calls whose whole quorum was lost.
 * Later quorums need not meet theirs. Such a write must still be there in the end, unless no survivor had it.
 */
export function excuse(history: History, { atMs, holders, isLost }: Loss): History {
  const hasLostQuorum = ({ startMs, receipts }: ReadRecord | WriteRecord): boolean =>
    startMs <= atMs && receipts[0]?.acknowledged.every(isLost) === true;
  const excused = new History();
  excused.late.push(...history.late);
  for (const read of history.reads)
    excused.addRead(hasLostQuorum(read) ? { ...read, monotonic: false } : read);
  for (const write of history.writes) {
    const hasSurvived = holders.get(write.operationId)?.some((id) => !isLost(id));
    const outcome = hasSurvived ? "ok" : "inDoubt";
    excused.addWrite(hasLostQuorum(write) ? { ...write, strict: false, outcome } : write);
  }
  return excused;
}
