import type { RowKey } from "@coterie/core";
import { UNREAD } from "@coterie/quorum/internal";
import { contextOwnerOf, PAGE_BYTES_MAX, rowInGroup } from "@coterie/shard-engine";
import { hasLiveValue, type Mode } from "@coterie/versions";
import { create, type RangeEntry, ReceiptSchema } from "@coterie/wire";
import { expiryUnsure } from "../local/wire/failure.ts";
import { counted, PAGE_ENTRIES, rangeOf, whyInvalidRange } from "../local/wire/range.ts";
import { consistencyOf, KEY_BYTES_MAX } from "../local/wire/request-checks.ts";
import { receiptToWire } from "../local/wire/write-response.ts";
import { whyNoSuchRead } from "./conditions.ts";
import { failureOf } from "./coordinator-adapter.ts";
import { typedAnswer } from "./data-types/typed-answer.ts";
import { isExpiryUnsure } from "./expiry.ts";
import type { KeyOperation } from "./key-operation.ts";
import { readOf } from "./read-answer.ts";

const NOTHING = new Uint8Array(0);
const NO_RECEIPT = create(ReceiptSchema);

/** Reads one page of the keys of a group. */
export const range: KeyOperation<"getRange"> = {
  name: "get_range",
  writes: false,
  whyInvalid: (request) => whyInvalidRange(request, KEY_BYTES_MAX),
  whyNotFor: whyNoSuchRead,

  async coordinate(target, rows) {
    const { message: request, rowKey, bucket, deadlineMs, finish } = target;
    const nowMs = rows.time.earliestMs;
    const untilMs = rows.time.unsureUntilMs(nowMs);
    let isUnsure = false;
    // A count needs no context, which is most of the work.
    const isCount = request.countOnly && request.keysOnly && bucket.mode !== "types";
    const asked = {
      rowKey,
      bucket,
      deadlineMs,
      nowMs,
      consistency: consistencyOf(request.r, request),
      range: rangeOf(request),
      limit: request.limit ?? PAGE_ENTRIES.usual,
      keysSuffice: isCount && untilMs <= nowMs,
      replicas: rows.replicas,
      entryOf: (key: Uint8Array, versions: Uint8Array) => {
        isUnsure ||= isExpiryUnsure(versions, nowMs, untilMs);
        if (isCount)
          return versions === UNREAD || hasLiveValue(versions, nowMs) ? countedKey(key) : undefined;
        return rangeEntryOf(
          key,
          rowInGroup(rowKey, key),
          versions,
          bucket.mode,
          nowMs,
          request.keysOnly,
        );
      },
    };
    const page = await rows.coordinator.getRange(asked, rows.tracedReplicas(target));
    if (page.type !== "ok") return finish(failureOf(page));
    if (isUnsure) return finish(expiryUnsure());
    const { entries, lookedAt, next = NOTHING } = page;
    const receipt = receiptToWire(page.receipt);
    const $typeName = "coterie.v1.GetRangeResponse";
    const found = request.countOnly ? counted(entries) : { entries };
    finish({ $typeName, lookedAt, next, receipt, digest: NOTHING, ...found });
  },

  linearizable: (request, key, keys) => keys.range(request, key),
};

function countedKey(key: Uint8Array): RangeEntry {
  return {
    $typeName: "coterie.v1.RangeEntry",
    key,
    siblings: [],
    context: NOTHING,
    tooLarge: false,
  };
}

/** What a get would answer for this version set, as an entry of a page. Undefined if the key has no value. */
export function rangeEntryOf(
  key: Uint8Array,
  rowKey: RowKey,
  versions: Uint8Array,
  mode: Mode,
  nowMs: number,
  keysOnly: boolean,
): RangeEntry | undefined {
  const $typeName = "coterie.v1.RangeEntry";
  const owner = contextOwnerOf(rowKey);
  const { siblings, context } =
    mode === "types"
      ? typedAnswer({ versions }, [], owner, NO_RECEIPT, nowMs)
      : readOf(versions, [], owner, nowMs);
  if (siblings.length === 0) return undefined;
  if (keysOnly)
    return {
      $typeName,
      key,
      siblings: [],
      siblingCount: siblings.length,
      context,
      tooLarge: false,
    };
  if (versions.length <= PAGE_BYTES_MAX)
    return { $typeName, key, siblings, context, tooLarge: false };
  return { $typeName, key, siblings: [], context: NOTHING, tooLarge: true };
}
