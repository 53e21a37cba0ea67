import { FIRST_KEY } from "@coterie/shard-engine";
import type { GetRangeRequest } from "@coterie/wire";

/** A key, with its group if it has one. */
export interface RequestKey {
  readonly key: Uint8Array;
  readonly group?: Uint8Array | undefined;
}

/** The fields by which a request names its key. */
export interface KeyFields {
  readonly key: Uint8Array;
  readonly groupedKey?: RequestKey | undefined;
}

/** A range is routed like the lowest key of its group. */
export function keyOf(request: KeyFields | GetRangeRequest): RequestKey {
  if (!("key" in request)) return { key: FIRST_KEY, group: request.group };
  return request.groupedKey ?? request;
}
