import type { BucketInfo } from "@coterie/client";
import { nodesInWords } from "@coterie/core/internal";
import { type Bucket, BucketMode, Encoding } from "@coterie/wire";
import type { IndexState } from "@coterie/wire/internal";
import { visible } from "./visible.ts";

export const modes = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  linearizable: BucketMode.LINEARIZABLE,
  types: BucketMode.TYPES,
} as const;
export type ModeName = keyof typeof modes;

/** A bucket for scripts. It has all that the SDK tells of a bucket. */
export function bucketToJson(bucket: Bucket) {
  const { name, n, r, w, rMin, wMin, feedKeepMs, home } = bucket;
  const [mode, ttlMs] = [modeToText(bucket.mode), bucket.ttlMs || undefined];
  const named = bucket.indexes.map((index) => [index.name, index.fields] as const);
  const indexes = named.length === 0 ? undefined : Object.fromEntries(named);
  const json = { name, n, r, w, rMin, wMin, mode, ttlMs, feedKeepMs, home, indexes };
  return json satisfies Record<keyof BucketInfo, unknown>;
}

export function indexToText(
  { name, fields }: { readonly name: string; readonly fields: readonly string[] },
  state?: IndexState,
): string {
  const what = `index ${name} on ${visible(fields.join(", "))}`;
  if (state === undefined) return what;
  const { ready, builtShare, building, unheard } = state;
  const facts = [
    ready ? "ready" : "not ready",
    building.length > 0 &&
      `${Math.floor(100 * builtShare)} % built, and ${nodesInWords(building)} still at work`,
    unheard.length > 0 && `no answer from ${nodesInWords(unheard)}`,
  ];
  return `${what}: ${facts.filter(Boolean).join("; ")}`;
}

export function modeToText(mode: BucketMode): ModeName {
  const known = Object.entries(modes).find(([, wire]) => wire === mode);
  return (known?.[0] as ModeName | undefined) ?? "siblings";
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
