import type { NodeSample, Sample, Traffic } from "@coterie/lab/console";
import type { NodeStatus, RequestCounts } from "@coterie/wire";

const KEEP_MS = 15 * 60_000;
/** A mean over a longer time would hide that nothing was measured, for example while this machine slept. */
const GAP_MS = 15_000;

/** Like `RequestCounts`, but per second. */
type Rates = Pick<RequestCounts, "reads" | "writes" | "failed" | "rejected">;

interface Heard {
  readonly status: NodeStatus;
  readonly sample: number;
  readonly monotonicMs: number;
}

/** The figures of the last minutes. What was not measured is absent, and never zero. */
export class History {
  #samples: Sample[] = [];
  #number = 0;
  readonly #lastHeard = new Map<string, Heard>();

  /** `nodes` is empty if nobody has answered. */
  add(wallMs: number, monotonicMs: number, nodes: readonly NodeStatus[]): void {
    const lastMs = this.#samples.at(-1)?.atMs ?? wallMs;
    if (wallMs - lastMs > GAP_MS)
      this.#samples.push({ number: ++this.#number, atMs: lastMs + 1, nodes: [] });
    const number = ++this.#number;
    const rates: Rates[] = [];
    const expected = nodes.filter(
      ({ owner, uptimeMs, state }) => owner || uptimeMs > 0 || state === "alive",
    );
    const sampled = expected.map((status): NodeSample => {
      const { id, uptimeMs, diskSilent, hints, diskBytes } = status;
      if (uptimeMs === 0) return { id };
      const before = this.#lastHeard.get(id);
      const now = { status, sample: number, monotonicMs };
      this.#lastHeard.set(id, now);
      const hasRestarted = before !== undefined && isRestart(before, now);
      const own =
        before?.sample === number - 1 && !hasRestarted
          ? ratesBetween(before.status, status)
          : undefined;
      if (own !== undefined) rates.push(own);
      return {
        id,
        traffic: own && trafficOf([own]),
        ...(!diskSilent && { hints, diskBytes }),
        ...(hasRestarted && { restartedAtMs: wallMs - uptimeMs }),
      };
    });
    // The first counts are only the base for the next ones.
    if (number === 1) return;
    // Samples lie in the future if the clock was set back.
    this.#samples = this.#samples.filter(({ atMs }) => atMs >= wallMs - KEEP_MS && atMs < wallMs);
    this.#samples.push({
      number,
      atMs: wallMs,
      nodes: sampled,
      traffic: rates.length > 0 ? trafficOf(rates) : undefined,
    });
  }

  after(number: number): Sample[] {
    return this.#samples.filter((sample) => sample.number > number);
  }
}

/** After a long silence, a new process may be older than the last one was when it was heard. */
function isRestart(before: Heard, now: Heard): boolean {
  const agedMs = now.status.uptimeMs - before.status.uptimeMs;
  return agedMs < Math.max(0, now.monotonicMs - before.monotonicMs - GAP_MS);
}

/** By the node's own clock, so that a late answer makes no peak. */
function ratesBetween(before: NodeStatus, now: NodeStatus): Rates | undefined {
  const [was, is] = [before.requests, now.requests];
  const seconds = (now.uptimeMs - before.uptimeMs) / 1_000;
  if (was === undefined || is === undefined || seconds <= 0) return undefined;
  const rate = (count: number, earlier = 0): number => Math.max(0, count - earlier) / seconds;
  return {
    reads: is.reads.map((count, bin) => rate(count, was.reads[bin])),
    writes: is.writes.map((count, bin) => rate(count, was.writes[bin])),
    failed: rate(is.failed, was.failed),
    rejected: rate(is.rejected, was.rejected),
  };
}

/** Percentiles of nodes cannot be averaged, so their histograms are added first. */
function trafficOf(nodes: readonly Rates[]): Traffic {
  const added = (kind: "reads" | "writes"): number[] =>
    Array.from({ length: Math.max(...nodes.map((node) => node[kind].length)) }, (_, bin) =>
      sum(nodes.map((node) => node[kind][bin] ?? 0)),
    );
  const [reads, writes] = [added("reads"), added("writes")];
  return {
    reads: sum(reads),
    writes: sum(writes),
    failed: sum(nodes.map(({ failed }) => failed)),
    rejected: sum(nodes.map(({ rejected }) => rejected)),
    readMs: percentilesOf(reads),
    writeMs: percentilesOf(writes),
  };
}

function percentilesOf(bins: readonly number[]): Traffic["readMs"] {
  const total = sum(bins);
  if (total === 0) return undefined;
  const at = (share: number): number => {
    let bin = 0;
    for (let below = bins[0]!; below < share * total; below += bins[bin]!) bin++;
    return 2 ** (bin / 4) / 16;
  };
  return { p50: at(0.5), p95: at(0.95), p99: at(0.99) };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
