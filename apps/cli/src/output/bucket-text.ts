import type { BucketInfo } from "@coterie/client";
import { type Bucket, BucketMode, Encoding } from "@coterie/wire";

export const modes = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  linearizable: BucketMode.LINEARIZABLE,
  types: BucketMode.TYPES,
} as const;
export type ModeName = keyof typeof modes;

/** A bucket for scripts and for the console. It has all that the SDK tells of a bucket. */
export function bucketToJson({ name, n, r, w, rMin, wMin, mode, ttlMs, feedKeepMs, home }: Bucket) {
  const json = {
    name,
    n,
    r,
    w,
    rMin,
    wMin,
    mode: modeToText(mode),
    ttlMs: ttlMs || undefined,
    feedKeepMs,
    home,
  };
  return json satisfies Record<keyof BucketInfo, unknown>;
}

export function modeToText(mode: BucketMode): string {
  const known = Object.entries(modes).find(([, wire]) => wire === mode);
  return known?.[0] ?? "siblings";
}

export function encodingToText(encoding: Encoding): string {
  switch (encoding) {
    case Encoding.UTF8:
      return "text";
    case Encoding.JSON:
      return "json";
    default:
      return "bytes";
  }
}
