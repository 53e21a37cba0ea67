import type { History, ReadRecord, WriteRecord } from "../history/history.ts";
import { accountedFor, acknowledged } from "./causality.ts";
import { shareRegion } from "./regions.ts";
import type { Violation } from "./violation.ts";

/** A write that reads have to see if they begin after the call `by`, and the reason. */
interface Established {
  readonly write: WriteRecord;
  readonly by: ReadRecord | WriteRecord;
  readonly because: string;
}

/**
 * For buckets with R + W > N. Checks strict and monotonic reads that began after a strict write was acknowledged, or
 * after a monotonic read returned a write. They return that write or what replaced it, and nothing that it replaced.
 * What a monotonic read has found gone stays gone. Replaced operations that were minted more than once are left out,
 * because the writer may have seen only one of the twins. All of this holds between calls that share a region.
 */
export function checkStaleReads(
  history: History,
  timesMinted: ReadonlyMap<string, number>,
): Violation[] {
  const violations: Violation[] = [];
  const mintedOnce = (operation: string): boolean => (timesMinted.get(operation) ?? 0) < 2;
  for (const key of history.keys) {
    const established = establishedWrites(history, key);
    const foundGone = readsThatMissed(history, key, established);
    for (const read of history.readsOf(key)) {
      if (read.outcome !== "ok") continue;
      if (!read.strict && !read.monotonic) continue;
      const again = read.returned.find(
        (old) => foundGone.get(old)?.some((by) => binds(by, read)) && mintedOnce(old),
      );
      if (again !== undefined) {
        violations.push(violationOf(read, `got ${again}, which a monotonic read had found gone`));
      }
      const returned = new Set(read.returned);
      const accounted = accountedFor(history, key, returned, read.endMs);
      for (const { write, by, because } of established) {
        if (!binds(by, read)) continue;
        const back = read.returned.find((old) => write.covers.has(old) && mintedOnce(old));
        if (back !== undefined) {
          violations.push(violationOf(read, `got ${back}, which ${because}, had replaced`));
        }
        if (write.kind === "delete" || accounted.has(write.operationId)) continue;
        const got = `got [${read.returned.join(" ")}], without ${because}, or anything that covers it`;
        violations.push(violationOf(read, got));
      }
    }
  }
  return violations;
}

function establishedWrites(history: History, key: string): Established[] {
  const established: Established[] = [];
  for (const write of acknowledged(history, key)) {
    if (!write.strict) continue;
    const because = `${write.kind} ${write.operationId}, acknowledged at ${write.endMs.toFixed(1)} ms`;
    established.push({ write, by: write, because });
  }
  for (const read of history.readsOf(key)) {
    if (!read.monotonic || read.outcome !== "ok") continue;
    for (const operation of read.returned) {
      const write = history.write(operation);
      if (write === undefined) continue;
      const because = `${write.kind} ${operation}, returned by a monotonic read at ${read.endMs.toFixed(1)} ms`;
      established.push({ write, by: read, because });
    }
  }
  return established;
}

/** Whether `read` has to know what the call `by` has written or found. */
function binds(by: ReadRecord | WriteRecord, read: ReadRecord): boolean {
  return by.endMs < read.startMs && shareRegion(by, read);
}

/** For each write, the monotonic reads that ended without it, though it was established before they began. */
function readsThatMissed(
  history: History,
  key: string,
  established: readonly Established[],
): ReadonlyMap<string, readonly ReadRecord[]> {
  const missed = new Map<string, ReadRecord[]>();
  for (const read of history.readsOf(key)) {
    if (!read.monotonic || read.outcome !== "ok") continue;
    for (const { write, by } of established) {
      const { operationId } = write;
      if (!binds(by, read) || read.returned.includes(operationId)) continue;
      const reads = missed.get(operationId) ?? [];
      if (reads.at(-1) !== read) reads.push(read);
      missed.set(operationId, reads);
    }
  }
  return missed;
}

function violationOf({ key, client, startMs }: ReadRecord, what: string): Violation {
  return {
    checker: "stale reads",
    key,
    detail: `${client} read from ${startMs.toFixed(1)} ms and ${what}`,
  };
}
