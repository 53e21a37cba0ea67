import { ByteWriter } from "@coterie/core";
import { PAGE_BYTES_MAX, type WhyUnanswered } from "@coterie/shard-engine";
import { create, type ReadIndex, type ReadIndexResult, ReadIndexResultSchema } from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import type { Answering } from "../../cluster/core/feature.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { positionsIn, uniteEntries, withSurplus } from "../../local/wire/index-entries.ts";
import { refusalToWire } from "../../local/wire/refusal.ts";

/** Shows this node's entries to the nodes that answer queries. */
export function queriesFeature({ store }: Core): Answering<"readIndex"> {
  return { answers: { readIndex: (request) => readIndex(store, request) } };
}

/** Unites the answers of the shards. If one shard refuses, the node does. */
async function readIndex(store: NodeStore, request: ReadIndex): Promise<ReadIndexResult> {
  const {
    epoch,
    bucket,
    generation,
    linearizable,
    fields,
    n,
    partitions,
    from,
    to,
    reverse,
    withSize,
    view,
    expiredByMs,
  } = request;
  // A node of release 0.9.0 tries the first format while an index is being built. No shard has that format.
  if (!request.secondFormat) return create(ReadIndexResultSchema, { unbuilt: partitions });
  const index = { bucket, generation, linearizable, fields };
  const limit = withSurplus(request.limit, 1 / store.shardCount);
  const answers = await store.scanIndex({
    epoch,
    index,
    n,
    partitions: new Uint32Array(partitions),
    from,
    to,
    reverse,
    limit,
    withSize,
    view,
    expiredByMs,
  });
  const refusal = answers.find((answer) => answer.type === "refused");
  if (refusal !== undefined) return create(ReadIndexResultSchema, refusalToWire(refusal));
  const scans = answers.filter((answer) => answer.type === "entries");
  const united = uniteEntries(
    scans.map(({ positions, bound }) => ({ positions: positionsIn(positions), bound })),
    reverse,
  );
  const blocks = new ByteWriter(1_024);
  const last = united.positions.find((position) => blocks.block(position).length >= PAGE_BYTES_MAX);
  const unanswered = scans.flatMap((scan) => scan.unanswered);
  const partitionsIf = (is: (why: WhyUnanswered) => boolean): number[] =>
    unanswered.filter(({ why }) => is(why)).map(({ partition }) => partition);
  return create(ReadIndexResultSchema, {
    positions: blocks.finish(),
    bound: last ?? united.bound,
    tooManyAlike: scans.some(({ tooManyAlike }) => tooManyAlike),
    unindexedRow: scans.find(({ unindexed }) => unindexed)?.unindexed,
    unbuilt: partitionsIf((why) => why === "building"),
    recovering: partitionsIf((why) => why !== "building"),
    entries: scans.reduce((sum, { size }) => sum + (size?.entries ?? 0), 0),
    longLists: scans.reduce((sum, { size }) => sum + (size?.longLists ?? 0), 0),
  });
}
