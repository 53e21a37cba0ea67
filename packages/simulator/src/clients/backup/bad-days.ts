// People take a backup when things go wrong. These plain backups meet a node that is cut off from its peers only, and a
// cluster without a majority.
import {
  BackupError,
  type Directory,
  openBackup,
  type SavedCluster,
  saveCluster,
} from "@coterie/backup";
import { below, pick, shuffle, toHex } from "@coterie/core";
import { checkItems, checkReceiptsAddUp, type MarkTimes } from "../../checkers/backup.ts";
import type { Harness } from "../harness.ts";
import { BackupCalls, type Caller } from "./backup-calls.ts";
import type { BackupMachine } from "./backup-machine.ts";
import { type ItemWriters, SHELF, TILL } from "./item-writers.ts";
import { contentsIn, rowsAt, type SavedRow } from "./saved-rows.ts";

/** The time in which nodes notice that others are gone, or are back. */
const NOTICE_MS = 10_000;
const PATIENCE_MS = 30_000;
/** A backup of a few partitions is done in this time, although some of its calls are held back. */
const USUAL_MS = 45_000;

export interface TimedBackup extends SavedCluster, MarkTimes {
  readonly rows: readonly SavedRow[];
  /** What it has said that it will lack, and how long after its start. */
  readonly lacks: readonly { nodes: string[]; buckets: readonly string[]; afterMs: number }[];
}

/** Does what `coterie backup` does, and reads the result, complete or not. Throws `BackupError`. */
export async function saveTimed(
  harness: Harness,
  directory: Directory,
  caller: Caller = {},
  onProgress: (partitions: number) => void = () => {},
): Promise<TimedBackup> {
  const { time } = harness.world;
  const firstMs = time.monotonicMs();
  const lacks: TimedBackup["lacks"][number][] = [];
  const saved = await saveCluster({
    cluster: new BackupCalls(harness, caller),
    directory,
    patienceMs: PATIENCE_MS,
    acceptLoss: false,
    once: false,
    onContinue: () => {},
    onProgress,
    onLack: (unread, buckets) =>
      lacks.push({
        nodes: [...unread.keys()].sort(),
        buckets,
        afterMs: time.monotonicMs() - firstMs,
      }),
  });
  const secondMs = time.monotonicMs();
  const backup = await openBackup(directory, { acceptLoss: true });
  return { ...saved, firstMs, secondMs, lacks, rows: await rowsAt(backup, backup.timeline.newest) };
}

/** The others serve, so the backup has all their writes, even if the operator names only the node that is cut off. */
export async function saveAroundCut(
  harness: Harness,
  machine: BackupMachine,
  writers: ItemWriters,
): Promise<void> {
  const { world, cluster, random } = harness;
  const { id } = pick(random, cluster.ring.record.owners);
  cluster.isolate(cluster.node(id));
  await writers.writeSome();
  const caller = below(random, 2) === 0 ? { given: [id] } : {};
  const saved = await saveOrBlame(harness, machine.directory("/backups/cut"), caller);
  cluster.healNetwork();
  await world.sleep(NOTICE_MS);
  if (saved === undefined) return;
  const { incompleteBuckets, uncutBuckets = [] } = saved.manifest;
  for (const name of [SHELF, TILL]) {
    if ([...incompleteBuckets, ...uncutBuckets].includes(name))
      harness.blame("plain backup", undefined, `${name} is incomplete while only ${id} is cut off`);
    const contents = contentsIn(saved.rows, name);
    const violations = checkItems(writers.itemsOf(name), contents, saved);
    if (name === TILL) violations.push(...checkReceiptsAddUp(contents, saved));
    for (const { key, detail } of violations) harness.blame("plain backup", key, detail);
  }
  harness.count("backup around a cut", "saved");
}

/** `whole` has the rows of the cluster. The backup must have those that are left. */
export async function saveWithoutMajority(
  harness: Harness,
  machine: BackupMachine,
  whole: readonly SavedRow[],
): Promise<void> {
  const { world, cluster, random } = harness;
  const owners = cluster.ring.record.owners.map(({ id }) => id);
  const lost = shuffle(random, [...owners]).slice(0, Math.ceil(owners.length / 2));
  for (const id of lost) cluster.node(id).crash();
  await world.sleep(NOTICE_MS);
  const survivors = owners.filter((id) => !lost.includes(id));
  const left = new Set(survivors.flatMap((id) => cluster.node(id).disk.rowKeys().map(toHex)));
  const saved = await saveOrBlame(harness, machine.directory("/backups/rescue"), {});
  for (const id of lost) cluster.bringUp(cluster.node(id));
  await world.sleep(NOTICE_MS);
  if (saved === undefined) return;
  const blame = (key: string | undefined, what: string): void =>
    harness.blame("plain backup", key, `without ${lost.join(", ")}, the backup ${what}`);
  const tookMs = saved.secondMs - saved.firstMs;
  if (tookMs > USUAL_MS) blame(undefined, `takes ${tookMs.toFixed(0)} ms`);
  const told = saved.lacks.at(-1)?.buckets ?? [];
  if (!saved.missing.buckets.every((name) => told.includes(name)))
    blame(undefined, "has not said what it will lack");
  const found = contentsIn(saved.rows, SHELF);
  for (const { row, bucket, key, values, expiresAtMs } of whole) {
    if (bucket !== SHELF || values.length === 0 || expiresAtMs < Infinity || found.has(key))
      continue;
    if (left.has(toHex(row.row))) blame(key, "lacks a key that is still there");
    else if (!told.includes(SHELF)) blame(key, "lacks a key, and does not say so");
  }
  harness.count("backup without a majority", "saved");
}

async function saveOrBlame(
  harness: Harness,
  directory: Directory,
  caller: Caller,
): Promise<TimedBackup | undefined> {
  try {
    return await saveTimed(harness, directory, caller);
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    harness.blame("plain backup", undefined, `${directory.path} is not saved: ${error.message}`);
    return undefined;
  }
}
