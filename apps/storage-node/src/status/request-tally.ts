import type { AnsweredRequest } from "@coterie/node";
import type { RequestCounts } from "@coterie/wire";

const NAME = "coterie_request_duration_seconds";
const HELP = "Requests of clients that this node has answered, by the time until the answer";
/** Upper bounds of the bins, in seconds. Prometheus calls the bins buckets. */
const BOUNDS: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

/** The histograms of `RequestCounts` have finer bins, of which the last is for a minute and more. */
const FINE_BINS = 81;
const READS: readonly string[] = ["get", "get_range", "list_keys", "query_index"];
/** The results that are the cluster's fault, as in the alert CoterieRequestsFail. */
const FAILURES: readonly string[] = [
  "unavailable",
  "in_doubt",
  "overloaded",
  "not_ready",
  "internal",
];

/** The requests that have the same labels. */
interface Series {
  readonly labels: string;
  /** Number of requests by bin. The last one is for those that took longer than every bound. */
  readonly counts: Float64Array;
  sumMs: number;
  /** Shared by all reads, or by all writes. */
  readonly fineCounts: Float64Array;
}

/**
 * Counts the requests of clients, and how long they took. `Histogram` of prom-client makes a text of the labels for
 * each request, which costs ten times as much as all that is done here.
 */
export class RequestTally {
  /** By operation, level and result. Each is one of a few words, so there are few series. */
  readonly #series = new Map<string, Map<string, Map<string, Series>>>();
  readonly #reads = new Float64Array(FINE_BINS);
  readonly #writes = new Float64Array(FINE_BINS);
  #failed = 0;
  #rejected = 0;

  /** For `NodePorts.onRequest`. */
  readonly count = (request: AnsweredRequest): void => {
    const { operation, level, result, tookMs } = request;
    const series =
      this.#series.get(operation)?.get(level)?.get(result) ?? this.#begin(operation, level, result);
    const seconds = tookMs / 1_000;
    let bin = 0;
    while (bin < BOUNDS.length && seconds > BOUNDS[bin]!) bin++;
    series.counts[bin]!++;
    series.sumMs += tookMs;
    const fineBin = Math.round(4 * Math.log2(Math.max(1, 16 * tookMs)));
    series.fineCounts[Math.min(fineBin, FINE_BINS - 1)]!++;
    if (result === "ok") return;
    if (FAILURES.includes(result)) this.#failed++;
    else this.#rejected++;
  };

  /** For `NodePorts.requestCounts`. */
  totals(): RequestCounts {
    const used = (bins: Float64Array): number[] => [
      ...bins.subarray(0, bins.findLastIndex((count) => count > 0) + 1),
    ];
    return {
      $typeName: "coterie.v1.RequestCounts",
      reads: used(this.#reads),
      writes: used(this.#writes),
      failed: this.#failed,
      rejected: this.#rejected,
    };
  }

  /** Returns a histogram in the text format of Prometheus. */
  render(): string {
    const lines = [`# HELP ${NAME} ${HELP}`, `# TYPE ${NAME} histogram`];
    for (const byLevel of this.#series.values()) {
      for (const byResult of byLevel.values()) {
        for (const series of byResult.values()) lines.push(...linesOf(series));
      }
    }
    return `${lines.join("\n")}\n`;
  }

  #begin(operation: string, level: string, result: string): Series {
    const labels = `operation="${operation}",level="${level}",result="${result}"`;
    const fineCounts = READS.includes(operation) ? this.#reads : this.#writes;
    const series = { labels, fineCounts, counts: new Float64Array(BOUNDS.length + 1), sumMs: 0 };
    const byLevel = this.#series.get(operation) ?? new Map<string, Map<string, Series>>();
    const byResult = byLevel.get(level) ?? new Map<string, Series>();
    this.#series.set(operation, byLevel.set(level, byResult.set(result, series)));
    return series;
  }
}

function linesOf({ labels, counts, sumMs }: Series): string[] {
  let count = 0;
  const bins = Array.from(counts, (inBin, i) => {
    count += inBin;
    return `${NAME}_bucket{${labels},le="${BOUNDS[i] ?? "+Inf"}"} ${count}`;
  });
  return [...bins, `${NAME}_sum{${labels}} ${sumMs / 1_000}`, `${NAME}_count{${labels}} ${count}`];
}
