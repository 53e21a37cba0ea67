import { whyInvalidKeyOrQuorum } from "../local/wire/request-checks.ts";
import type { RequestKind, RequestOf } from "../local/wire/request-kinds.ts";
import { deletion } from "./delete.ts";
import { get } from "./get.ts";
import { increment } from "./increment.ts";
import type { KeyOperation } from "./key-operation.ts";
import { put } from "./put.ts";
import { range } from "./range.ts";
import { touch } from "./touch.ts";
import { update } from "./update.ts";

/** The requests for one key, or for one group of keys. A kind in proto/ that is missing here does not compile. */
export const KEY_OPERATIONS: { readonly [Kind in RequestKind]: KeyOperation<Kind> } = {
  put,
  get,
  delete: deletion,
  getRange: range,
  touch,
  increment,
  update,
};

/**
 * Says what is wrong with a request, whatever its bucket is like. This comes before the bucket is found, because the
 * first write creates it.
 */
export function whyInvalidRequest<Kind extends RequestKind>(
  operation: KeyOperation<Kind>,
  request: RequestOf<Kind>,
  node: Parameters<KeyOperation<Kind>["whyInvalid"]>[1],
): string | undefined {
  return whyInvalidKeyOrQuorum(request) ?? operation.whyInvalid(request, node);
}
