import { type KeyRange, PAGE_BYTES_MAX, rangeAfter, rowInGroup } from "@coterie/versions";
import type { Failed, GetOutcome, Invalid } from "../outcomes.ts";
import type { ReadRequest, ReadTools } from "../read/read.ts";
import type { Receipt } from "../receipt.ts";
import type { Ports } from "../replicas.ts";
import { requiredCount } from "../required-count.ts";
import { compareAnswers, type FoundKey } from "./compare-answers.ts";
import { type GroupRead, RangeStep, type StepOutcome } from "./range-step.ts";

const STEPS_MAX = 16;
const GETS_AT_ONCE = 16;

export interface PageRequest<Entry> extends GroupRead {
  readonly range: KeyRange;
  readonly limit: number;
  /** What the client gets for a key. Undefined if it has no value. */
  entryOf(key: Uint8Array, versions: Uint8Array): Entry | undefined;
}

interface Page<Entry> {
  readonly type: "ok";
  readonly entries: Entry[];
  /** The last key that the page covers. Undefined: it covers the rest of the range. */
  readonly next: Uint8Array | undefined;
  /** Of the step or get to which the fewest primaries have answered. */
  readonly receipt: Receipt;
  /** The rows that a replica has passed over for the page, live or not. */
  readonly lookedAt: number;
}

export type PageOutcome<Entry> = Page<Entry> | Failed | Invalid;

type Get = (request: ReadRequest) => Promise<GetOutcome>;

/**
 * Reads one page of a group's keys. For every key from its start to its cursor, the page shows what a get could have
 * shown during the call. In each *step*, R replicas send their live rows and their *bound*: the last key that they have
 * looked at. The rules:
 *
 * 1. A step covers keys only up to the nearest bound. Beyond it, fewer than R replicas have spoken.
 * 2. A replica tells its bound. The number of its rows says nothing, because it may have stopped among tombstones.
 * 3. Where the answers differ on a key, also by its absence, a get decides. So replicas need not send tombstones.
 * 4. A short page is not the end: live keys may lie behind deleted ones. Only an absent cursor ends a range.
 * 5. If a page ends before the bound, its cursor is the last key that it has handled.
 * 6. A recovering replica does not count, nor one that has met a damaged row.
 * 7. A step lives in one epoch, which each replica checks in its transaction. Former primaries drop their rows.
 * 8. Fallbacks never answer alone. A few hints would look like the whole group.
 */
export async function readPage<Entry>(
  ports: Ports,
  tools: ReadTools,
  get: Get,
  read: PageRequest<Entry>,
): Promise<PageOutcome<Entry>> {
  const required = requiredCount("r", read.consistency, read.bucket);
  if (required.type === "invalid") return required;
  const halfTimeMs = (ports.clock.monotonicMs() + read.deadlineMs) / 2;
  const entries: Entry[] = [];
  const receipts: Receipt[] = [];
  let bytes = 0;
  let lookedAt = 0;
  const isFull = (): boolean => entries.length >= read.limit || bytes >= PAGE_BYTES_MAX;
  const isLate = (): boolean => ports.clock.monotonicMs() >= halfTimeMs;
  const pageUpTo = (next: Uint8Array | undefined): Page<Entry> => {
    return { type: "ok", entries, next, lookedAt, receipt: receipts.reduce(weaker) };
  };

  for (let steps = 1, range = read.range; ; steps++) {
    const asked = { read, range, limit: read.limit, required: required.count };
    const step = await new Promise<StepOutcome>((resolve) =>
      new RangeStep(ports, tools, asked, resolve).begin(),
    );
    if (step.type !== "ok") return step;
    receipts.push(step.receipt);
    lookedAt += Math.max(...step.answers.map((answer) => answer.lookedAt));
    const { keys, bound } = compareAnswers(step.answers, range.reverse, read.keysSuffice);
    for (let at = 0; at < keys.length; at++) {
      const found = keys[at]!;
      const needsGet = found.versions === undefined;
      if (isFull() || (needsGet && at > 0 && isLate())) return pageUpTo(keys[at - 1]!.key);
      for (const outcome of needsGet ? await settle(keys.slice(at), read, get) : []) {
        if (outcome.type !== "ok") return outcome;
        receipts.push(outcome.receipt);
      }
      const entry = read.entryOf(found.key, found.versions!);
      if (entry === undefined) continue;
      entries.push(entry);
      bytes += found.key.length + found.versions!.length;
    }
    if (bound === undefined || isFull() || steps >= STEPS_MAX || isLate()) return pageUpTo(bound);
    range = rangeAfter(range, bound);
  }
}

/** Fills in the versions of the next keys that lack them. The gets also repair the replicas that differ. */
function settle(keys: readonly FoundKey[], read: GroupRead, get: Get): Promise<GetOutcome[]> {
  const { bucket, consistency, deadlineMs } = read;
  const open = keys.filter(({ versions }) => versions === undefined).slice(0, GETS_AT_ONCE);
  return Promise.all(
    open.map(async (found) => {
      const rowKey = rowInGroup(read.rowKey, found.key);
      const outcome = await get({ rowKey, bucket, deadlineMs, consistency, monotonic: false });
      if (outcome.type === "ok") found.versions = outcome.versions;
      return outcome;
    }),
  );
}

function weaker(a: Receipt, b: Receipt): Receipt {
  return b.primaries < a.primaries ? b : a;
}
