import type { RowKey, Token } from "@coterie/core";
import { contextOwnerOf, PAGE_BYTES_MAX } from "@coterie/shard-engine/internal";
import { encodeContextToken, isLive, loneVersionOf, type Mode } from "@coterie/versions";
import { create, type RangeEntry, ReceiptSchema } from "@coterie/wire";
import { siblingOf } from "../wire/content.ts";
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
  const { siblings, context } = readOf(versions, contextOwnerOf(row), mode, nowMs);
  if (siblings.length === 0) return undefined;
  if (keysOnly) return { $typeName, key, siblings: [], context, tooLarge: false };
  if (versions.length <= PAGE_BYTES_MAX)
    return { $typeName, key, siblings, context, tooLarge: false };
  return { $typeName, key, siblings: [], context: NOTHING, tooLarge: true };
}

/** Most keys have one plain version. Not decoding its clock saves the event loop about a quarter of its work. */
function readOf(
  versions: Uint8Array,
  owner: Token,
  mode: Mode,
  nowMs: number,
): Pick<RangeEntry, "siblings" | "context"> {
  if (mode === "types") return typedAnswer({ versions }, [], owner, NO_RECEIPT, nowMs);
  const lone = loneVersionOf(versions);
  if (lone === undefined || !isLive(lone, nowMs))
    return readAnswer(versions, [], owner, NO_RECEIPT, nowMs);
  const { context, stamp } = lone;
  return {
    siblings: [siblingOf(lone, stamp.wallMs)],
    context: encodeContextToken({ context, stamp, follows: [] }, owner),
  };
}
