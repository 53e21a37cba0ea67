import type { NodeId } from "@coterie/core";
import { parseRowKey, partitionOfRow } from "@coterie/shard-engine";
import {
  create,
  type GetTopResponse,
  GetTopResponseSchema,
  type ReadTrafficResult,
  ReadTrafficSchema,
  type RowCount,
  type TopEntry,
  TopEntrySchema,
  type TopLists,
  TopListsSchema,
  type Traffic,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import type { TrafficCounter } from "../../local/observation/traffic-counter.ts";

export interface TopParts extends Pick<Core, "peers"> {
  readonly traffic: TrafficCounter;
}

const ASK_TIMEOUT_MS = 1_000;
/** Below this share of the requests, the error of the sketch could decide the order. */
const LISTED_SHARE_MIN = 0.01;
const HOT_FACTOR = 3;
/** Among few requests, a key can get several times the mean by chance. It does not get this many more. */
const HOT_MARGIN = 20;

/** Asks these nodes what they have counted, and adds it up. */
export async function top(
  parts: TopParts,
  nodes: readonly NodeId[],
  mayRead: (bucket: string) => boolean,
): Promise<GetTopResponse> {
  const { period, windowMs } = parts.traffic.window();
  const answers = await Promise.all(nodes.map((id) => ask(parts, id, period)));
  const results = answers.filter((answer) => typeof answer !== "string");
  return create(GetTopResponseSchema, {
    windowMs,
    reads: topLists(
      results.flatMap(({ reads }) => reads),
      mayRead,
    ),
    writes: topLists(
      results.flatMap(({ writes }) => writes),
      mayRead,
    ),
    uncounted: answers.flatMap((reason, index) =>
      typeof reason === "string" ? [{ id: nodes[index]!, reason }] : [],
    ),
  });
}

/** The counts of a node, or why there are none. */
async function ask(
  { peers }: TopParts,
  id: NodeId,
  period: number,
): Promise<ReadTrafficResult | string> {
  const call = create(ReadTrafficSchema, { period });
  const asked = await askPeer(peers, id, "traffic", call, ASK_TIMEOUT_MS);
  if (asked.type === "answer") return asked.value;
  return asked.type === "error" ? asked.reason : `it does not answer (${asked.reason})`;
}

export function topLists(
  traffic: readonly Traffic[],
  mayRead: (bucket: string) => boolean,
): TopLists {
  const byPartition = (traffic[0]?.partitions ?? []).map((_, partition) =>
    sum(traffic, ({ partitions }) => partitions[partition]!),
  );
  const total = sum(byPartition, (requests) => requests);
  const used = byPartition
    .map((requests, partition) => ({ partition, requests }))
    .filter(({ requests }) => requests > 0);
  const keys = topRows(traffic, "keys", total);
  const groups = topRows(traffic, "groups", total);
  const isReadable = ({ bucket }: TopEntry): boolean => mayRead(bucket!);
  return create(TopListsSchema, {
    requests: total,
    keys: keys.filter(isReadable),
    groups: groups.filter(isReadable),
    partitions: mostRequested(used, total).map((each) => ({
      hot: isHot(each.requests, total, used.length),
      ...each,
    })),
    undercountMax: sum(traffic, (each) =>
      Math.max(each.keys!.undercountMax, each.groups!.undercountMax),
    ),
    hidden: [...keys, ...groups].filter((entry) => !isReadable(entry)).length,
  });
}

function topRows(traffic: readonly Traffic[], kind: "keys" | "groups", total: number): TopEntry[] {
  const sketches = traffic.map((each) => each[kind]!);
  const merged = new Map<number, Pick<RowCount, "rowKey" | "requests">>();
  for (const { id, rowKey, requests } of sketches.flatMap((sketch) => sketch.top))
    merged.set(id, { rowKey, requests: requests + (merged.get(id)?.requests ?? 0) });
  const totalOfKind = sum(sketches, ({ requests }) => requests);
  // This may be too few. Then the mean is too high, which never makes a key hot.
  const distinct = Math.max(merged.size, ...sketches.map(({ distinctMin }) => distinctMin));
  return mostRequested([...merged.values()], total).map(({ rowKey, requests }) => {
    const { bucket, key, keyGroup } = parseRowKey(rowKey);
    return create(TopEntrySchema, {
      partition: partitionOfRow(rowKey, traffic[0]!.partitions.length),
      bucket,
      requests,
      hot: isHot(requests, totalOfKind, distinct),
      ...(keyGroup && { group: keyGroup }),
      ...(kind === "keys" && { key }),
    });
  });
}

function mostRequested<T extends { requests: number }>(counts: readonly T[], total: number): T[] {
  return counts
    .filter(({ requests }) => requests >= LISTED_SHARE_MIN * total)
    .sort((a, b) => b.requests - a.requests);
}

function isHot(requests: number, total: number, distinct: number): boolean {
  const meanOfOthers = (total - requests) / Math.max(1, distinct - 1);
  return requests >= HOT_FACTOR * meanOfOthers + HOT_MARGIN;
}

function sum<T>(items: readonly T[], numberOf: (item: T) => number): number {
  return items.reduce((total, item) => total + numberOf(item), 0);
}
