import type { Bucket } from "./bucket.ts";

/** The r or w of a request by name: 1, ⌊N/2⌋+1 or N. */
export type Level = "one" | "quorum" | "all";

/**
 * How many replicas must answer a request. By default the number that the bucket says, and for a strict request at
 * least the bucket's minimum.
 */
export interface Consistency {
  /** An explicit r or w. It has priority over `level`. */
  readonly count?: number | undefined;
  readonly level?: Level | undefined;
  /** Only primaries count, and numbers below the bucket's minimum are refused. */
  readonly strict: boolean;
  /** The quorum is needed in every region, and not only in that of the coordinator. */
  readonly eachRegion?: boolean | undefined;
}

/** The number of replicas, or a sentence that says why the requested number is not possible. */
export type RequiredCount =
  | { readonly type: "count"; readonly count: number }
  | { readonly type: "invalid"; readonly detail: string };

/** The r of a read or the w of a write in `bucket`. */
export function requiredCount(kind: "r" | "w", asked: Consistency, bucket: Bucket): RequiredCount {
  const least = kind === "r" ? bucket.rMin : bucket.wMin;
  const usual = Math.max(kind === "r" ? bucket.r : bucket.w, asked.strict ? least : 1);
  const count = asked.count ?? countOf(asked.level, bucket.n) ?? usual;
  if (!Number.isInteger(count) || count < 1) {
    return invalid(`${kind}=${count} is no number of replicas: use 1 to ${bucket.n}`);
  }
  if (count > bucket.n) {
    return invalid(
      `${kind}=${count} can never be met: bucket "${bucket.name}" keeps ${bucket.n} replicas of a key. Use 1 to ${bucket.n}`,
    );
  }
  if (asked.strict && count < least) {
    const what = kind === "r" ? "reads" : "writes";
    return invalid(
      `strict ${what} of bucket "${bucket.name}" need ${kind} of at least ${least}, and this one has ${count}: raise ${kind}, or leave strict out`,
    );
  }
  return { type: "count", count };
}

function countOf(level: Level | undefined, n: number): number | undefined {
  switch (level) {
    case "one":
      return 1;
    case "quorum":
      return Math.floor(n / 2) + 1;
    case "all":
      return n;
    case undefined:
      return undefined;
  }
}

function invalid(detail: string): RequiredCount {
  return { type: "invalid", detail };
}
