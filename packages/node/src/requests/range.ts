import type { RowKey, Token } from "@coterie/core";
import { contextOwnerOf, PAGE_BYTES_MAX, rowInGroup } from "@coterie/shard-engine/internal";
import { encodeContextToken, isLive, loneVersionOf, type Mode } from "@coterie/versions";
import { create, type RangeEntry, ReceiptSchema } from "@coterie/wire";
import { siblingOf } from "../wire/content.ts";
import { PAGE_ENTRIES, rangeOf, whyInvalidRange } from "../wire/range.ts";
import { consistencyOf, KEY_BYTES_MAX } from "../wire/request-checks.ts";
import { receiptToWire } from "../wire/write-response.ts";
import { newBucketOfRead, whyNoSuchRead } from "./conditions.ts";
import { failureOf } from "./coordinator-adapter.ts";
import { typedAnswer } from "./data-types/typed-answer.ts";
import type { KeyOperation } from "./key-operation.ts";
import { readAnswer } from "./read-answer.ts";

const NOTHING = new Uint8Array(0);
const NO_RECEIPT = create(ReceiptSchema);

/** Reads one page of the keys of a group. */
export const range: KeyOperation<"getRange"> = {
  kind: "getRange",
  name: "get_range",
  writes: false,
  whyInvalid: (request) => whyInvalidRange(request, KEY_BYTES_MAX),
  newBucket: newBucketOfRead,
  whyNotFor: whyNoSuchRead,

  async coordinate(request, target, rows) {
    const { row, bucket, deadlineMs } = target;
    const nowMs = rows.time.earliestMs;
    const asked = {
      row,
      bucket,
      deadlineMs,
      nowMs,
      consistency: consistencyOf(request.r, request),
      range: rangeOf(request),
      limit: request.limit ?? PAGE_ENTRIES.usual,
      replicas: rows.replicas,
      entryOf: (key: Uint8Array, versions: Uint8Array) =>
        rangeEntryOf(key, rowInGroup(row, key), versions, bucket.mode, nowMs, request.keysOnly),
    };
    const page = await rows.unbatched.getRange(asked, rows.tracedReplicas(target));
    if (page.type !== "ok") return failureOf(page);
    const { entries, lookedAt, next = NOTHING } = page;
    const receipt = receiptToWire(page.receipt);
    const $typeName = "coterie.v1.GetRangeResponse";
    return { $typeName, entries, lookedAt, next, receipt, digest: NOTHING };
  },

  linearizable: (asked, keys) => keys.range(asked),
};

/** What a get would answer for this version set, as an entry of a page. Undefined if the key has no value. */
function rangeEntryOf(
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
