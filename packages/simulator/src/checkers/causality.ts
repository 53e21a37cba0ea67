import type { History, WriteRecord } from "../history/history.ts";

/**
 * Returns the operations on a key that are accounted for by what is `visible`: the visible ones, and those that a later
 * write replaced after it had seen them. That write must itself be accounted for, and it may have been carried out. A
 * delete leaves nothing to see, so every delete that may have been carried out accounts for what it covers. Only writes
 * that began before `beforeMs` count.
 */
export function accountedFor(
  history: History,
  key: string,
  visible: ReadonlySet<string>,
  beforeMs = Number.POSITIVE_INFINITY,
): ReadonlySet<string> {
  const accounted = new Set<string>(visible);
  const toVisit: WriteRecord[] = [];
  for (const write of history.writesOf(key)) {
    if (write.startMs >= beforeMs) break;
    if (visible.has(write.operationId)) toVisit.push(write);
    else if (write.kind === "delete" && mayHaveHappened(write)) toVisit.push(write);
  }
  for (let at = toVisit.pop(); at !== undefined; at = toVisit.pop()) {
    if (!mayHaveHappened(at)) continue;
    for (const covered of at.covers) {
      if (accounted.has(covered)) continue;
      accounted.add(covered);
      const write = history.write(covered);
      if (write !== undefined && write.startMs < beforeMs) toVisit.push(write);
    }
  }
  return accounted;
}

/** Whether the write was acknowledged or nobody can tell. False if it was refused outright. */
export function mayHaveHappened({ outcome }: Pick<WriteRecord, "outcome">): boolean {
  return outcome !== "failed" && outcome !== "invalid";
}

export function acknowledged(history: History, key: string): readonly WriteRecord[] {
  return history.writesOf(key).filter((write) => write.outcome === "ok");
}
