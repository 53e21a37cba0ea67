// Reads one answer of a node: of `GetRange` in a group, and of `List` in a whole bucket.
import { create } from "@bufbuild/protobuf";
import { compareBytes } from "@coterie/core";
import { BucketMode, type KeyCount, ListRequestSchema, type ListResponse } from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { Sender } from "../attempts/call.ts";
import type { CallQueue } from "../attempts/call-queue.ts";
import { keyFieldsOf, NOTHING } from "../attempts/key-fields.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Readiness } from "../definitions/bucket-guard.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { ManyOptions } from "../map-concurrently.ts";
import type { KvClient } from "../messages/kv-client.ts";
import { type PageOptions, rangeFields } from "../messages/range-messages.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import type { CallLimits } from "../time/call-time.ts";
import { groupBytes, type LiveKey, namesOf, textOfKey } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import type { Operations } from "../writes/operations.ts";
import { type KeyRange, type ListingStart, prefixBytes } from "./key-range.ts";
import { ListedByGroup } from "./listed-by-group.ts";
import { readMatches, whenBuilt } from "./matches.ts";
import { isCursor } from "./range-cursor.ts";

export interface ScanParts {
  readonly bucket: string;
  /** Set if the calls are for one group of the bucket. */
  readonly group?: Uint8Array | undefined;
  readonly kvClient: KvClient;
  readonly operations: Operations;
  readonly view: ClusterView;
  readonly ready: Readiness;
  /** For one piece of bulk work, whose calls have these limits. */
  readonly newQueue: (limits: CallLimits) => CallQueue;
}

export interface ScanOptions extends PageOptions, KeyRange, ListingStart, ManyOptions {
  /** One key of each group. `afterGroup` then needs no `after`. */
  readonly groupsOnly?: boolean | undefined;
}

export interface KeyWithRead extends LiveKey {
  readonly read: RawRead;
}

/** It may be short or empty, and still have a `next`. */
export interface Page {
  readonly entries: readonly KeyWithRead[];
  readonly next: Uint8Array | undefined;
  /** With `countOnly`: the keys of the page that are not among its entries. */
  readonly count: KeyCount | undefined;
}

/** `next` is that of the page before. A watch passes its `sender`. */
export async function readPage(
  parts: ScanParts,
  options: ScanOptions,
  next: Uint8Array | undefined,
  sender?: Sender,
): Promise<Page> {
  const { bucket, group, kvClient, ready } = parts;
  const { after, afterGroup, groupPrefix, from, to, groupsOnly } = options;
  if ([after, from, to].some(isCursor))
    throw invalid(
      "`after`, `from` and `to` take keys: pass `next` of a page to range() as `cursor`",
    );
  if (group === undefined) {
    if (afterGroup !== undefined && after === undefined && !groupsOnly)
      throw invalid("afterGroup is the group of the key `after`: pass both");
    if (after !== undefined && afterGroup === undefined && groupPrefix !== undefined)
      throw invalid(
        "groupPrefix selects keys in groups, so `after` needs the group of that key as afterGroup",
      );
    return listPage(parts, options, next);
  }
  if (afterGroup !== undefined)
    throw invalid("afterGroup is for a whole bucket: within a group, pass only `after`");
  if (groupPrefix !== undefined || groupsOnly)
    throw invalid("a group has no groups: call this on the bucket");
  const asked = { ...options, after: next === undefined ? after : furtherOf(next, options) };
  const page = await ready(asked, (left) => kvClient.getRange(bucket, group, left, sender));
  const entries = page.entries.map(({ key, read }) => {
    ListedByGroup.mark(key, bucket);
    return { read, key: textOfKey(key), keyBytes: key };
  });
  return { ...page, entries };
}

/** Within a group, `next` is a key too. A page begins behind both. */
function furtherOf(next: Uint8Array, options: ScanOptions): Uint8Array {
  const { after, reverse } = rangeFields(options);
  return after.length > 0 && compareBytes(after, next) > 0 !== reverse ? after : next;
}

/** While the nodes order their stored keys, it waits as long as they get on. */
async function listPage(
  parts: ScanParts,
  options: ScanOptions,
  next: Uint8Array | undefined,
): Promise<Page> {
  const { bucket, kvClient, ready } = parts;
  let [left, highest] = [kvClient.sender.timeLeft(options), 0];
  const goesOn = (builtShare: number, pauseMs: number): boolean => {
    if (builtShare > highest) [left, highest] = [kvClient.sender.timeLeft(options), builtShare];
    return left().timeoutMs > 2 * pauseMs;
  };
  const ask = () => ready(options, (each) => list(parts, each, next));
  const answer = await whenBuilt(kvClient, ask, options.signal, goesOn);
  // The one key of a group may have gone since the node has read it. The group has existed, and may have other keys.
  const fits = ({ siblings }: RawRead): boolean => options.groupsOnly || siblings.length > 0;
  const matches = await readMatches(answer, { kvClient, bucket, options: () => options, fits });
  return {
    entries: matches.map(({ key, read }) => ({ read, ...namesOf(key) })),
    next: answer.next.length > 0 ? answer.next : undefined,
    count: answer.count,
  };
}

function list(
  { bucket, kvClient, view }: ScanParts,
  options: ScanOptions,
  after: Uint8Array = NOTHING,
): Promise<ListResponse> {
  checkCallOptions(options);
  const { level, strict, regions } = keyFieldsOf(bucket, "any", options);
  const { $typeName: _, after: afterKey, countOnly = false, ...range } = rangeFields(options);
  const { groupPrefix, afterGroup, groupsOnly = false, monotonic = false } = options;
  const asked = {
    ...range,
    ...{ bucket, after, afterKey, countOnly, groupsOnly, level, strict, regions, monotonic },
    groupPrefix: groupPrefix === undefined ? undefined : prefixBytes(groupPrefix),
    afterGroup: afterGroup === undefined ? NOTHING : groupBytes(afterGroup),
  };
  const isLinearizable = view.generationOf(bucket).mode === BucketMode.LINEARIZABLE;
  const reach = view.topology.reachOf(bucket, options);
  return kvClient.sender.perform({
    call: kvClient.sender.beginAt({ bucket, reach }, options),
    kind: "list",
    policy: POLICY.read,
    // A node that has not heard of a linearizable bucket may answer for an ordinary one of its name.
    accepts: (reply) => !isLinearizable || (reply.case === "list" && reply.value.linearizable),
    message: (timeoutMs) => create(ListRequestSchema, { timeoutMs, ...asked }),
    read: (answer) => answer,
  });
}

function invalid(sentence: string): CoterieError {
  return new CoterieError("INVALID", sentence);
}
