import { countToText } from "../../shared/output/table.ts";

type Owners = readonly { readonly region?: string | undefined }[];

const USUAL_N = 3;
/** With so many replicas of partitions on each owner, a join copies about 1.2 times the minimum. */
const REPLICAS_WANTED = 100;
/** Below this, the waste rises quickly: to 1.4 times the minimum with 48, and 2.4 times with 31. */
const REPLICAS_MIN = 50;
/** Smaller clusters have few partitions only on purpose, as in tests. */
const OWNERS_MIN = 10;

/** The number of partitions that suits these owners. */
export function partitionsFor(owners: Owners): number {
  const needed = (REPLICAS_WANTED * largestRegion(owners)) / USUAL_N;
  return Math.min(65_536, Math.max(1_024, 2 ** Math.ceil(Math.log2(needed))));
}

export function whyTooFewPartitions(partitions: number, owners: Owners): string | undefined {
  const count = largestRegion(owners);
  if (count < OWNERS_MIN || partitions * USUAL_N >= REPLICAS_MIN * count) return undefined;
  return `${countToText(partitions)} partitions are few for ${count} owners, so ring changes copy more data and wait for more nodes. Only a new cluster can have more (init --partitions ${partitionsFor(owners)})`;
}

/** Each region has all partitions. */
function largestRegion(owners: Owners): number {
  const regions = [...new Set(owners.map(({ region }) => region))];
  return Math.max(0, ...regions.map((name) => owners.filter((o) => o.region === name).length));
}
