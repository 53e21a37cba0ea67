import { ByteWriter } from "@coterie/core";
import { PAGE_BYTES_MAX, type ScannedEntries, type WhyUnanswered } from "@coterie/shard-engine";
import { create, type ReadIndex, type ReadIndexResult, ReadIndexResultSchema } from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import type { Answering } from "../../cluster/core/feature.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { entriesIn, uniteEntries, withSurplus } from "../../local/wire/index-entries.ts";
import { refusalToWire } from "../../local/wire/refusal.ts";
import { IndexMaintenance } from "./index-maintenance.ts";

/** Keeps the indexes of this node's shards, and shows their entries to the nodes that answer queries and listings. */
export function indexesFeature(core: Core): Answering<"readIndex"> {
  const maintenance = new IndexMaintenance(core);
  const follow = (): void => maintenance.followDefinitions();
  return {
    work: [maintenance],
    onRing: follow,
    onBucketsChanged: follow,
    answers: {
      readIndex: async (request) => {
        const result = await readIndex(core.store, request);
        if (result.unbuilt.length > 0) maintenance.wake();
        return result;
      },
    },
  };
}

/** If one shard refuses, the node does. */
async function readIndex(store: NodeStore, request: ReadIndex): Promise<ReadIndexResult> {
  const { bucket, generation, linearizable, fields, partitions, keyFrom, keyTo, reverse } = request;
  const { epoch, n, from, to, withSize, view, expiredByMs } = request;
  const { tells, withoutValues, oneOfEachGroup } = request;
  // A message to a shard's thread takes the whole memory of a view along.
  const keys = { from: new Uint8Array(keyFrom), to: new Uint8Array(keyTo) };
  const answers = await store.scanIndex({
    ...{ epoch, n, from, to, reverse, withSize, view, expiredByMs, withoutValues, oneOfEachGroup },
    index: { bucket, generation, linearizable, fields },
    partitions: new Uint32Array(partitions),
    limit: withSurplus(request.limit, 1 / store.shardCount),
    tells: tells && new Uint8Array(tells),
    keys: keyFrom.length + keyTo.length > 0 ? keys : undefined,
  });
  const refusal = answers.find((answer) => answer.type === "refused");
  if (refusal !== undefined) return create(ReadIndexResultSchema, refusalToWire(refusal));
  const scans = answers.filter((answer) => answer.type === "entries");
  const { positions, rows, bound } = scans.length === 1 ? scans[0]! : united(scans, reverse);
  const unanswered = scans.flatMap((scan) => scan.unanswered);
  const partitionsIf = (is: (why: WhyUnanswered) => boolean): number[] =>
    unanswered.filter(({ why }) => is(why)).map(({ partition }) => partition);
  return create(ReadIndexResultSchema, {
    ...{ positions, rows, bound },
    tooManyAlike: scans.some(({ tooManyAlike }) => tooManyAlike),
    unindexedRow: scans.find(({ unindexed }) => unindexed)?.unindexed,
    unbuilt: partitionsIf((why) => why === "building"),
    recovering: partitionsIf((why) => why !== "building"),
    entries: scans.reduce((sum, { size }) => sum + (size?.entries ?? 0), 0),
    longLists: scans.reduce((sum, { size }) => sum + (size?.longLists ?? 0), 0),
  });
}

/** One answer from those of the shards, no larger than each of them may be. */
function united(
  scans: readonly ScannedEntries[],
  reverse: boolean,
): Pick<ScannedEntries, "positions" | "rows" | "bound"> {
  const answers = scans.map((scan) => ({ entries: entriesIn(scan, ""), bound: scan.bound }));
  const { entries, bound } = uniteEntries(answers, reverse);
  const [positions, rows] = [new ByteWriter(1_024), new ByteWriter(1_024)];
  const last = entries.find(
    ({ position, mark, body }) =>
      positions.block(position).length + rows.block(mark).block(body).length >= PAGE_BYTES_MAX,
  );
  return { positions: positions.finish(), rows: rows.finish(), bound: last?.position ?? bound };
}
