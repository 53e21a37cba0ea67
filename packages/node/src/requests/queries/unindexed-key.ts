import { COMBINATIONS_MAX, type RowKey } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import { Error_Code } from "@coterie/wire";
import { keyText } from "../../local/observation/request-span.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";

/** Why an index answers no query: it has no terms for this row, so any answer might miss the key. */
export function unindexedKey(index: string, rowKey: RowKey): Failure {
  const { bucket, key, keyGroup } = parseRowKey(rowKey);
  const quoted = (bytes: Uint8Array): string => JSON.stringify(keyText(bytes));
  const place = keyGroup ? `${quoted(key)} of the group ${quoted(keyGroup)}` : quoted(key);
  const sentence = `index "${index}" of bucket "${bucket}" cannot answer: in the key ${place}, its fields lead into different lists with more than ${COMBINATIONS_MAX} combinations. Change or delete that key, or give each list an index of its own`;
  return failure(Error_Code.INVALID, sentence);
}
