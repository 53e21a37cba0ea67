import { decodeUtf8, type RowKey, toHex } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { nextStep } from "@coterie/rebalance";
import { parseRowKey, partitionOfRow, rowsOnDisk } from "@coterie/shard-engine";
import { causalityOf, encodeVersions } from "@coterie/versions";
import type { World } from "../world/world.ts";
import type { SimulatedMachine } from "./simulated-machine.ts";

const ASK_MS = 60_000;

/**
 * Returns a sentence for each thing that is not settled yet: nodes disagree on members, buckets or the ring, a node
 * still recovers or holds rows that belong to others, or a ring change waits for a node. `ring` is the newest ring.
 */
export async function disagreementsOf(
  world: World,
  nodes: readonly SimulatedMachine[],
  ring: RingView,
): Promise<string[]> {
  const sentences: string[] = [];
  const buckets = new Set<string>();
  const rings = new Set<string>();
  for (const { id, storageNode, disk } of nodes) {
    if (storageNode?.ring === undefined) {
      sentences.push(`${id} does not serve`);
      continue;
    }
    const strange = disk
      .rowKeys()
      .filter((rowKey) => !isAtHome(rowKey, id, storageNode, ring)).length;
    if (strange > 0) sentences.push(`${id} still holds ${strange} rows that are not its own`);
    const { epoch, phase } = storageNode.ring.record;
    rings.add(`epoch ${epoch} (${phase})`);
    buckets.add(JSON.stringify(storageNode.operators.listBuckets().buckets));
    const status = await world.until(storageNode.operators.status(), ASK_MS);
    if (!("nodes" in status)) {
      sentences.push(`${id} is not ready: ${status.message}`);
      continue;
    }
    for (const other of status.nodes) {
      if (ring.record.removed.includes(other.id)) continue;
      if (other.state !== "alive") sentences.push(`${id} takes ${other.id} for ${other.state}`);
      if (other.id === id && other.recoveringPartitions > 0) {
        sentences.push(`${id} still recovers ${other.recoveringPartitions} partitions`);
      }
    }
  }
  if (rings.size > 1) sentences.push(`rings differ: ${[...rings].join(" and ")}`);
  if (ring.record.change !== undefined) sentences.push(`the ring is ${[...rings][0]} still`);
  if (buckets.size > 1) sentences.push(`buckets differ: ${[...buckets].join(" and ")}`);
  if (ring.regions.length > 1 && sentences.length === 0)
    sentences.push(...unequalRows(nodes, ring));
  const [first] = nodes;
  return first?.storageNode === undefined
    ? sentences
    : [...sentences, ...(await ringBlockers(world, first.storageNode))];
}

/** Compares the rows of all buckets, because no quorum carries a `local` write to the readers of another region. */
function unequalRows(nodes: readonly SimulatedMachine[], ring: RingView): string[] {
  const states = new Map<string, { bucket: string; key: Uint8Array; holders: string[] }>();
  for (const { id, disk } of nodes) {
    for (const { rowKey, bucket, key, versions, hintFor } of rowsOnDisk(disk.copy())) {
      if (versions === undefined || hintFor.length > 0) continue;
      const state = `${toHex(rowKey)} ${toHex(causalityOf(encodeVersions(versions)))}`;
      states.set(state, { bucket, key, holders: [...(states.get(state)?.holders ?? []), id] });
    }
  }
  const { buckets } = nodes[0]!.storageNode!.operators.listBuckets();
  const copies = new Map(buckets.map(({ name, n }) => [name, ring.allPrimaries(0, n).length]));
  return [...states.values()]
    .filter(({ bucket, holders }) => holders.length < copies.get(bucket)!)
    .map(
      ({ bucket, key, holders }) =>
        `only ${holders.join("+")} have their state of ${decodeUtf8(key)} in ${bucket}`,
    );
}

/**
 * Whether the ring gives the row to this node. The rows come from the disk, because a node that has forgotten its
 * leftovers does not report them.
 */
function isAtHome(
  rowKey: RowKey,
  id: string,
  { operators }: NonNullable<SimulatedMachine["storageNode"]>,
  ring: RingView,
): boolean {
  const { bucket, generation = 0 } = parseRowKey(rowKey);
  const known = operators.listBuckets().buckets.find(({ name }) => name === bucket);
  return (
    known?.generation === generation &&
    ring.isPrimary(id, partitionOfRow(rowKey, ring.record.partitions), known.n)
  );
}

async function ringBlockers(
  world: World,
  { ring, reportPoller }: NonNullable<SimulatedMachine["storageNode"]>,
): Promise<string[]> {
  if (ring === undefined) return [];
  const reports = await world.until(reportPoller.poll(), ASK_MS);
  const step = nextStep(ring, reports);
  if (step.type !== "wait") return [];
  return step.blockers.map(({ node, reason }) => `the ring waits for ${node}: ${reason}`);
}
