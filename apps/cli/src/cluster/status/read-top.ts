import type { UnaryCallOptions, UnaryResult } from "@coterie/transport-grpc/client";
import type { TopEntry, TopLists } from "@coterie/wire";
import type { Admin } from "../../shared/connection/cluster-admin.ts";
import { keyToJson } from "../../shared/output/key-value-text.ts";

/** The most requested keys, groups and partitions, as plain JSON. `GetTopResponse` explains the fields. */
export interface Top {
  readonly seconds: number;
  readonly reads: Ranking;
  readonly writes: Ranking;
  readonly uncounted: readonly { readonly id: string; readonly reason: string }[];
}

export interface Ranking {
  readonly requests: number;
  readonly undercountMax: number;
  readonly hidden: number;
  readonly keys: readonly Ranked[];
  readonly groups: readonly Ranked[];
  readonly partitions: readonly Ranked[];
}

export interface Ranked {
  readonly bucket: string | undefined;
  readonly group: string | { readonly base64: string } | undefined;
  readonly key: string | { readonly base64: string } | undefined;
  readonly partition: number;
  readonly requests: number;
  /** Of all reads or all writes, from 0 to 1. */
  readonly share: number;
  readonly hot: boolean;
}

/** Asks one node, which asks the others for up to a second. Each list has at most `limit` entries. */
export async function readTop(
  admin: Admin,
  call: UnaryCallOptions,
  limit = 10,
): Promise<UnaryResult<Top>> {
  const result = await admin.getTop({}, call);
  if (result.type !== "ok") return result;
  const { windowMs, reads, writes, uncounted } = result.response;
  const response = {
    seconds: windowMs / 1_000,
    reads: rankingOf(reads!, limit),
    writes: rankingOf(writes!, limit),
    uncounted: uncounted.map(({ id, reason }) => ({ id, reason })),
  };
  return { ...result, response };
}

function rankingOf(lists: TopLists, limit: number): Ranking {
  const ranked = (entries: readonly TopEntry[]): Ranked[] =>
    entries.slice(0, limit).map(({ bucket, group, key, partition, requests, hot }) => ({
      bucket,
      group: group && keyToJson(group),
      key: key && keyToJson(key),
      partition,
      requests,
      share: requests / lists.requests,
      hot,
    }));
  return {
    requests: lists.requests,
    undercountMax: lists.undercountMax,
    hidden: lists.hidden,
    keys: ranked(lists.keys),
    groups: ranked(lists.groups),
    partitions: ranked(lists.partitions),
  };
}
