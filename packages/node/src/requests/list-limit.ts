// The only way in which an index refuses a write. It is checked for clients alone: a replica takes every copy.
import { whyListsRefused } from "@coterie/shard-engine";
import type { PutRequest } from "@coterie/wire";
import { indexesOf } from "../cluster/buckets/index-definitions.ts";
import { encodingOf } from "../local/wire/request-checks.ts";

/** Says why a value has too long a list for an index of its bucket, or two different lists. Undefined if not. */
export function whyListTooLong(
  { value, encoding }: Pick<PutRequest, "value" | "encoding">,
  bucket: Parameters<typeof indexesOf>[0] | undefined,
): string | undefined {
  if (bucket?.indexes === undefined) return undefined;
  const indexes = indexesOf(bucket).map(({ fields }) => fields);
  return whyListsRefused({ value, encoding: encodingOf(encoding)! }, indexes);
}
