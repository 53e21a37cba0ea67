import { mapConcurrently } from "@coterie/client/core";
import { type Bucket, BucketMode, type GetStatusResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { bucketToJson, modeToText } from "../output/bucket-text.ts";
import { countToText, quantityToText } from "../output/table.ts";
import type { BackupFacts } from "./backup-directory.ts";
import { checkHasIndexes, type NodePool, onNewNodes } from "./node-pool.ts";

type OnNote = (sentence: string) => void;

/** Buckets that are created at the same time share their commits, and their looks at the ring record. */
const BUCKETS_AT_ONCE = 32;
/** So many buckets take seconds, and get a line of progress. */
const MANY = 500;

/**
 * Creates the buckets that are missing, and returns those that existed before. A bucket that exists keeps its
 * definition, unless its mode is another one.
 */
export async function createBuckets(
  pool: NodePool,
  status: GetStatusResponse,
  saved: readonly Bucket[],
  onNote: OnNote,
): Promise<ReadonlyMap<string, Bucket>> {
  const { buckets } = await pool.ask("listBuckets", {});
  const known = new Map(buckets.map((bucket) => [bucket.name, bucket]));
  for (const { name, mode } of saved) {
    const there = known.get(name);
    if (there === undefined || there.mode === mode) continue;
    throw new CliError(
      "bucket_exists",
      `bucket "${name}" has the mode ${modeToText(there.mode)} in this cluster and ${modeToText(mode)} in the backup. Nothing was restored`,
    );
  }
  const missing = saved.filter(({ name }) => !known.has(name));
  const create = async (bucket: Bucket): Promise<void> => {
    const home = homeHere(status, bucket);
    const made = await pool.write("createBucket", { bucket: { ...bucket, home } });
    const got = made.bucket?.home;
    if (got !== undefined && got !== bucket.home)
      onNote(
        `bucket "${bucket.name}" gets the home ${got}. For another one, create the bucket before the restore`,
      );
  };
  // Each linearizable bucket changes the ring record, so these are created one after the other.
  for (const bucket of missing) if (bucket.mode === BucketMode.LINEARIZABLE) await create(bucket);
  const ordinary = missing.filter(({ mode }) => mode !== BucketMode.LINEARIZABLE);
  let created = missing.length - ordinary.length;
  for await (const _ of mapConcurrently(ordinary, BUCKETS_AT_ONCE, create)) {
    if (++created % MANY === 0)
      onNote(`${countToText(created)} of ${quantityToText(missing.length, "bucket")} created`);
  }
  for (const bucket of saved) {
    const there = known.get(bucket.name);
    const other = there === undefined ? "" : differences(there, bucket).join("; ");
    if (other !== "")
      onNote(`bucket "${bucket.name}" exists with other settings, and keeps them (${other})`);
    warnOfQuorums(status, there ?? bucket, onNote);
  }
  return known;
}

/** Leaves out the feed and the indexes, which a restore gives back. */
function differences(there: Bucket, saved: Bucket): string[] {
  const { feedKeepMs: _feed, indexes: _indexes, ...kept } = bucketToJson(there);
  const had: Record<string, unknown> = bucketToJson(saved);
  return Object.entries(kept)
    .filter(([setting, value]) => value !== had[setting])
    .map(([setting, value]) => `${setting}=${value ?? "none"}, not ${had[setting] ?? "none"}`);
}

/** Gives the buckets that existed the indexes that they had. In a merge, they keep their own choice. */
export async function restoreIndexes(
  pool: NodePool,
  { merge, onNote }: { merge: boolean; onNote: OnNote },
  saved: readonly Bucket[],
  existing: ReadonlyMap<string, Bucket>,
): Promise<void> {
  for (const { name: bucket, indexes } of saved.filter(({ name }) => existing.has(name))) {
    for (const { name, fields } of indexes) {
      const subject = `index "${name}" of bucket "${bucket}"`;
      const present = existing.get(bucket)!.indexes.find((each) => each.name === name);
      if (present !== undefined) {
        const [kept, had] = [present.fields.join(", "), fields.join(", ")];
        if (kept !== had)
          onNote(`warning: ${subject} keeps its fields ${kept}. In the backup it has ${had}`);
        continue;
      }
      const request = { name: bucket, addIndexes: [{ name, fields }] };
      const obstacle = merge
        ? "the bucket keeps its present settings"
        : await whyRefused(async () => {
            checkHasIndexes((await pool.write("alterBucket", request)).bucket!);
          }, "keep an index");
      onNote(
        obstacle === undefined
          ? `bucket "${bucket}" has its index "${name}" again`
          : `warning: ${subject} is not restored (${obstacle}). To add it, run "coterie index add ${bucket} ${name} ${fields.join(" ")}"`,
      );
    }
  }
}

/** The home that a bucket had, if this cluster can have it. Otherwise the region of the node that was asked. */
function homeHere(
  { nodes, answeredBy }: GetStatusResponse,
  { mode, home }: Bucket,
): string | undefined {
  if (mode !== BucketMode.LINEARIZABLE) return undefined;
  if (nodes.some(({ region }) => region && (home === "all" || home === region))) return home;
  return nodes.find(({ id }) => id === answeredBy)?.region;
}

/** The majority of a linearizable key shrinks with the cluster. R and W do not. */
function warnOfQuorums(
  { nodes }: GetStatusResponse,
  { name, mode, r, w }: Bucket,
  onNote: OnNote,
): void {
  const owners = nodes.filter(({ owner }) => owner).length;
  if (mode === BucketMode.LINEARIZABLE || Math.max(r, w) <= owners) return;
  const lower = `coterie bucket set ${name} --r ${Math.min(r, owners)} --w ${Math.min(w, owners)}`;
  onNote(
    `warning: bucket "${name}" has R=${r} and W=${w}, which ${quantityToText(owners, "node")} cannot meet. Requests fail until you add nodes, or run "${lower}"`,
  );
}

/** Enables the feeds that these buckets had. In a merge, a bucket that existed keeps its own choice. */
export async function restoreFeeds(
  pool: NodePool,
  { facts, merge, onNote }: { facts: BackupFacts; merge: boolean; onNote: OnNote },
  saved: readonly Bucket[],
  existing: ReadonlyMap<string, Bucket>,
): Promise<void> {
  const names = new Set(saved.map(({ name }) => name));
  for (const { bucket, keepMs } of facts.feeds ?? []) {
    if (!names.has(bucket) || existing.get(bucket)?.feedKeepMs) continue;
    const obstacle =
      merge && existing.has(bucket)
        ? "it keeps its present settings"
        : await whyRefused(
            () => pool.write("setFeed", { bucket, keepMs, enabled: true }),
            "keep a feed",
          );
    onNote(
      obstacle === undefined
        ? `bucket "${bucket}" has its feed again. Its consumers must take a new cursor`
        : `warning: the feed of bucket "${bucket}" is not restored (${obstacle}). To enable it, run "coterie feed enable ${bucket} --keep ${keepMs}ms"`,
    );
  }
}

/** Returns why the cluster refuses, for example during a ring change. The restore goes on all the same. */
async function whyRefused(
  change: () => Promise<unknown>,
  what: string,
): Promise<string | undefined> {
  try {
    await onNewNodes(change, what);
    return undefined;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return error.message;
  }
}
