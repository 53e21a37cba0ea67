import { type Definitions, linearizableBucketsOf, type Manifest } from "@coterie/backup";
import { countToText, quantityToText } from "../shared/output/table.ts";

const NAMES_MAX = 10;

/** What a backup of a whole cluster has: "6 rows of 2 buckets and 3 users". */
export function contentInWords({ buckets, users = [] }: Definitions, rows: number): string {
  const data = `${quantityToText(rows, "row")} of ${quantityToText(buckets.length, "bucket")}`;
  return users.length === 0 ? data : `${data} and ${quantityToText(users.length, "user")}`;
}

/** "2 buckets: carts, users" */
export function bucketsInWords({ buckets }: Definitions): string {
  const names = namesInWords(buckets.map(({ name }) => name));
  return buckets.length === 0
    ? "no buckets"
    : `${quantityToText(buckets.length, "bucket")}: ${names}`;
}

/** The first names, and how many are left. A cluster may have thousands of buckets. */
export function namesInWords(names: readonly string[]): string {
  const first = names.slice(0, NAMES_MAX).join(", ");
  const rest = names.length - NAMES_MAX;
  return rest > 0 ? `${first} and ${countToText(rest)} more` : first;
}

/** What a plain backup lacks of its linearizable keys, or of those of one bucket, in sentences. */
export function linearizableGapsInWords(manifest: Manifest, only?: string): readonly string[] {
  if (manifest.follows) return [];
  const buckets = linearizableBucketsOf(manifest).filter((name) => name === (only ?? name));
  const incomplete = buckets.filter((name) => manifest.incompleteBuckets.includes(name));
  const gaps: string[] = [];
  if (incomplete.length > 0) {
    const fate = manifest.hasFences
      ? "have the value of the replicas that answered, which may be an old one. Keys that these did not have are missing"
      : "are missing";
    gaps.push(`linearizable keys of ${incomplete.join(", ")} that had no majority ${fate}`);
  }
  const uncut = buckets.filter(
    (name) => manifest.uncutBuckets?.includes(name) ?? manifest.hasFences,
  );
  if (uncut.length > 0) {
    const why =
      manifest.uncutBuckets === undefined
        ? "the cluster was below feature level 6"
        : "too few of their replicas answered";
    gaps.push(`the backup may have parts of transactions in ${uncut.join(", ")}, because ${why}`);
  }
  if (buckets.length > 0 && !manifest.hasFences) {
    gaps.push(
      "the backup lacks fences, because release 0.2.0 has read it: stop all holders of locks before a restored cluster is used",
    );
  }
  return gaps;
}
