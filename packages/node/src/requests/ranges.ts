import type { RowKey } from "@coterie/core";
import { contextOwnerOf, PAGE_BYTES_MAX } from "@coterie/shard-engine/internal";
import type { Mode } from "@coterie/versions";
import { create, type RangeEntry, ReceiptSchema } from "@coterie/wire";
import { typedAnswer } from "./data-types/typed-answer.ts";
import { readAnswer } from "./read-answer.ts";

const NOTHING = new Uint8Array(0);
const NO_RECEIPT = create(ReceiptSchema);

/** What a get would answer for this version set, as an entry of a page. Undefined if the key has no value. */
export function rangeEntryOf(
  key: Uint8Array,
  row: RowKey,
  versions: Uint8Array,
  mode: Mode,
  nowMs: number,
  keysOnly: boolean,
): RangeEntry | undefined {
  const $typeName = "coterie.v1.RangeEntry";
  const { siblings, context } =
    mode === "types"
      ? typedAnswer({ versions }, [], contextOwnerOf(row), NO_RECEIPT, nowMs)
      : readAnswer(versions, [], contextOwnerOf(row), NO_RECEIPT, nowMs);
  if (siblings.length === 0) return undefined;
  if (keysOnly) return { $typeName, key, siblings: [], context, tooLarge: false };
  if (versions.length <= PAGE_BYTES_MAX)
    return { $typeName, key, siblings, context, tooLarge: false };
  return { $typeName, key, siblings: [], context: NOTHING, tooLarge: true };
}
