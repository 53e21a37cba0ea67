import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { type BackupRow, ReadClusterBackupRequestSchema } from "@coterie/wire";
import type { Scenario } from "../../../src/scenario/scenario.ts";

const NOTHING: Uint8Array = new Uint8Array();

export interface Backup {
  readonly rows: readonly BackupRow[];
  /** Nodes that could not be read, by the reason. */
  readonly gaps: Record<NodeId, string>;
  readonly incomplete: readonly number[];
}

/** Reads these partitions, or all, through one node, as `coterie backup` does. */
export async function backUp(
  scenario: Scenario,
  through: NodeId,
  { first = 0, end = scenario.cluster.ring.record.partitions } = {},
): Promise<Backup> {
  const { clusterBackup } = scenario.machine(through).storageNode!.operators;
  const rows: BackupRow[] = [];
  const gaps: Record<NodeId, string> = {};
  const incomplete = new Set<number>();
  let next = { partition: first, from: NOTHING, have: NOTHING };
  while (next.partition < end) {
    const read = clusterBackup.read(create(ReadClusterBackupRequestSchema, { ...next, end }));
    const page = await scenario.world.until(read, 60_000);
    if (page.$typeName === "coterie.v1.Error") throw new Error(page.message);
    rows.push(...page.rows);
    for (const { node, reason } of page.gaps) gaps[node] = reason;
    for (const each of page.incomplete) incomplete.add(each);
    next = { partition: page.nextPartition, from: page.next, have: page.nextHave };
  }
  return { rows, gaps, incomplete: [...incomplete] };
}
