import { compareBytes, inLanes, type NodeId, type RowKey } from "@coterie/core";
import { parseRowKey, positionOfKey, sideOf, type TermRange } from "@coterie/shard-engine";
import { create, ScanLinearizableKeysSchema, ScanRowsSchema } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import { askInEpoch } from "../../cluster/ring/installed/ask-in-epoch.ts";
import { type Entries, orderOf } from "../../local/wire/index-entries.ts";
import type { IndexRead } from "./index-read.ts";

type Parts = CoreWith<"peers" | "ringGossip">;

interface UnorderedScan {
  readonly node: NodeId;
  readonly epoch: number;
  readonly partitions: readonly number[];
  readonly range: TermRange;
  readonly wanted: number;
}

const NOTHING = new Uint8Array(0);
const LANES = 16;
/** After this many partitions, a scan can tell whether it will end in time. */
const SAMPLE_PARTITIONS = 2 * LANES;

/**
 * Finds the first keys of a range at an owner that has not ordered them, because it is still building the order or runs
 * release 0.9.0. It reads all rows of the partitions, which only a small store can afford for each page. Undefined if
 * that fails, or would take too long.
 */
export async function scanUnordered(
  parts: Parts,
  read: IndexRead,
  scan: UnorderedScan,
): Promise<Entries | undefined> {
  const { clock } = parts;
  const { index, keys, reverse, deadlineMs } = read;
  const { node, partitions, range, wanted } = scan;
  const beganMs = clock.monotonicMs();
  const positions: Uint8Array[] = [];
  let [done, hasFailed] = [0, false];
  await inLanes(partitions, LANES, async (partition) => {
    let from: Uint8Array | undefined = NOTHING;
    while (from !== undefined) {
      const share = done < SAMPLE_PARTITIONS ? 1 : done / partitions.length;
      hasFailed ||= beganMs + (clock.monotonicMs() - beganMs) / share >= deadlineMs - 1;
      const page: Page | undefined = hasFailed
        ? undefined
        : await pageAt(parts, read, scan, partition, from);
      hasFailed ||= page === undefined;
      for (const { rowKey } of page?.rows ?? []) {
        const { bucket, generation = 0, key, keyGroup } = parseRowKey(rowKey);
        if (bucket !== index.bucket || generation !== index.generation) continue;
        const position = positionOfKey(key, keyGroup);
        const isInRange =
          compareBytes(position, range.from) >= 0 && compareBytes(position, range.to) < 0;
        if (isInRange && (keys === undefined || sideOf(key, keys) === 0)) positions.push(position);
      }
      from = page?.next.length ? page.next : undefined;
    }
    done++;
  });
  if (hasFailed) return undefined;
  const first = positions.sort(orderOf(reverse)).slice(0, wanted);
  return {
    entries: first.map((position) => ({ position, mark: NOTHING, body: NOTHING, node })),
    bound: first.length < positions.length ? first.at(-1) : undefined,
  };
}

interface Page {
  readonly rows: readonly { readonly rowKey: RowKey }[];
  readonly next: Uint8Array;
}

/** Undefined unless the owner has all rows of the page. */
async function pageAt(
  parts: Parts,
  { index, n, home, deadlineMs }: IndexRead,
  { node, epoch }: UnorderedScan,
  partition: number,
  from: Uint8Array,
): Promise<Page | undefined> {
  const leftMs = Math.ceil(deadlineMs - parts.clock.monotonicMs());
  if (index.linearizable) {
    const scan = create(ScanLinearizableKeysSchema, {
      epoch,
      partition,
      from,
      n,
      home,
      ballots: true,
    });
    const asked = await askInEpoch(parts, node, "scanLinearizableKeys", scan, leftMs);
    return asked.type === "answer" ? { rows: asked.value.keys, next: asked.value.next } : undefined;
  }
  const scan = create(ScanRowsSchema, { epoch, partition, from });
  const asked = await askInEpoch(parts, node, "scan", scan, leftMs);
  const page = asked.type === "answer" ? asked.value : undefined;
  return page?.recovering || page?.damaged ? undefined : page;
}
