import { Level, type PutRequest, Regions } from "@coterie/wire";
import type { CallOptions } from "../options/call-options.ts";
import { type FullKey, KeyInGroup, keyBytes } from "../values/key.ts";

/** The fields that all messages for a key have. */
export type KeyFields = Pick<
  PutRequest,
  "bucket" | "key" | "groupedKey" | "level" | "strict" | "regions"
>;

export const NOTHING: Uint8Array = new Uint8Array(0);
const LEVELS = { one: Level.ONE, quorum: Level.QUORUM, all: Level.ALL };

/** Throws a `CoterieError` if it is no key. */
export function keyFieldsOf(bucket: string, full: FullKey, options: CallOptions): KeyFields {
  const { level, strict = false } = options;
  const isInGroup = full instanceof KeyInGroup;
  return {
    bucket,
    key: isInGroup ? NOTHING : keyBytes(full),
    groupedKey: isInGroup
      ? { $typeName: "coterie.v1.GroupedKey", group: full.group, key: full.key }
      : undefined,
    level: level === undefined ? Level.UNSPECIFIED : LEVELS[level],
    strict,
    regions: options.regions === "each" ? Regions.EACH : undefined,
  };
}
