import type { WriteRecord } from "../history/history.ts";

/** No write to an `lww` key may have won over one that began after it had ended. */
export function faultOfOrder(
  writes: readonly WriteRecord[],
  found: readonly string[],
): string | undefined {
  if (found.length > 1) return `an lww row reads as ${found.length} values`;
  const acknowledged = writes.filter(({ outcome }) => outcome === "ok");
  const outdated = (write: WriteRecord): WriteRecord | undefined => {
    const endMs = lastPossibleMs(write, writes);
    return acknowledged.find(({ startMs }) => startMs > endMs);
  };
  const [value] = found;
  if (value === undefined) {
    const isDeleted = writes.some((write) => write.kind === "delete" && !outdated(write));
    if (isDeleted || acknowledged.length === 0) return undefined;
    return "it is absent, and no delete is later than all puts";
  }
  const write = writes.find(({ operationId }) => operationId === value);
  if (write === undefined) return `it reads as ${value}, which nobody has written there`;
  if (write.outcome === "failed" || write.outcome === "invalid") {
    return `it reads as ${value}, whose client was told that nothing was done`;
  }
  const later = outdated(write);
  if (later === undefined) return undefined;
  return `it reads as ${value}, though ${later.operationId} began after that had ended`;
}

/**
 * The last time at which the operation may have been carried out. The grace period is at most two seconds here. So an
 * operation that is sent again after a delete may find that everything before the delete was forgotten. Then it is a
 * new write.
 */
function lastPossibleMs(write: WriteRecord, writes: readonly WriteRecord[]): number {
  const { endMs, repeatedMs = endMs } = write;
  const isForgotten = writes.some(
    ({ kind, startMs }) => kind === "delete" && startMs > endMs && startMs < repeatedMs,
  );
  return isForgotten ? repeatedMs : endMs;
}
