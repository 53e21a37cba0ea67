import type { BucketSize } from "@coterie/wire";
import { bytesToText, countToText, quantityToText } from "../../shared/output/table.ts";

// The size of a bucket is undefined if no owner could tell it.

export function sizeToJson(size: BucketSize | undefined) {
  if (size === undefined) return {};
  const { keys, tombstones, bytes, whyEstimated } = size;
  return { size: { keys, tombstones, bytes, whyEstimated: whyEstimated || undefined } };
}

/** The cells for keys and bytes. */
export function sizeToCells(size: BucketSize | undefined): string[] {
  if (size === undefined) return ["?", "?"];
  const about = size.whyEstimated === "" ? "" : "~";
  return [about + countToText(size.keys), about + bytesToText(size.bytes)];
}

export function sizeToText({ keys, tombstones, bytes, whyEstimated }: BucketSize): string {
  const deleted = tombstones > 0 ? ` and ${quantityToText(tombstones, "tombstone")}` : "";
  const text = `${quantityToText(keys, "key")}${deleted}, ${bytesToText(bytes)} before replication`;
  return whyEstimated === "" ? text : `${text} (estimated: ${whyEstimated})`;
}
