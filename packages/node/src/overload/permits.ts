import { TRAFFIC } from "@coterie/core/internal";

const { permitsMin } = TRAFFIC.gate;

/** So many permits are there in any case. */
export const PERMITS_SURE = permitsMin / 4;
/** With a longer queue, the least limit falls in proportion. A request passes several queues, some more than once. */
const LONG_QUEUE_MS = 40;
/** A calm tick leaves room for this many times the running work, plus `permitsMin`. */
const GROWTH = 1.125;
/** Without calm ticks, the limit falls by half in this time. A far replica needs about as long to say that it is idle. */
const HALF_LIFE_MS = 250;
/** To pass over this many rows, or to carry this many bytes, costs about as much as one small request. */
const PERMIT = { rows: 32, bytes: 8 * 1024 };

/** The permits of a request that passes over these rows, tombstones too, and carries these bytes. */
export function permitsFor(rows: number, bytes: number): number {
  return 1 + Math.floor(rows / PERMIT.rows + bytes / PERMIT.bytes);
}

/** What the gate has seen at a tick. */
interface Tick {
  readonly sinceLastMs: number;
  /** The permits of the running requests. */
  readonly running: number;
  /** The longest standing delay of all that requests need. 0 if nothing is busy. */
  readonly queueMs: number;
  /** Whether the tick has come on time. If not, a queue may be about to stand. */
  readonly isPrompt: boolean;
}

/**
 * How many permits the running requests may hold after a tick. Links and shards work in order of arrival, so whatever
 * runs delays all that comes later, and cannot be refused without doubt any more. Therefore a node runs only as much as
 * keeps it busy.
 *
 * While nothing is busy, each tick adds room, however long the requests take. Otherwise the limit falls to
 * `permitsMin`, which keeps frames and commits efficient. It falls further only if even that makes long queues.
 */
export function nextLimit(
  limit: number,
  { sinceLastMs, running, queueMs, isPrompt }: Tick,
): number {
  const least = Math.max(PERMITS_SURE, permitsMin * Math.min(1, LONG_QUEUE_MS / queueMs));
  const wanted = queueMs === 0 && isPrompt ? GROWTH * Math.min(limit, running) + permitsMin : least;
  return Math.max(wanted, limit * 2 ** (-sinceLastMs / HALF_LIFE_MS));
}
