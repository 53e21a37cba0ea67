import { type JsonValue, toJson } from "@bufbuild/protobuf";
import { bytesEqual, decodeUtf8, encodeUtf8 } from "@coterie/core";
import { BucketSchema, IndexSchema } from "@coterie/wire";
import { BackupError } from "../model/backup-error.ts";
import { type Manifest, type PlainManifest, type RowFile, wasAltered } from "../model/manifest.ts";
import {
  messageOfJson,
  type SavedUsers,
  usersOfJson,
  usersToJson,
} from "../model/saved-definitions.ts";
import type { Directory } from "../ports/directory.ts";
import { isDiskError } from "../ports/machine.ts";
import { damaged, tryReading } from "./damage.ts";

/** The newest format. A backup has the lowest one that its content allows, so that earlier releases can read it. */
const FORMAT = 4;
export const MANIFEST = "backup.json";
export const SUMS = "SHA256SUMS";

/** Whether a directory has the backup of a whole cluster. */
export async function isClusterBackup(directory: Directory): Promise<boolean> {
  try {
    return (await directory.list()).includes(MANIFEST);
  } catch (error) {
    if (!isDiskError(error)) throw error;
    if (error.code === "ENOENT") return false;
    throw new BackupError({ type: "noBackup", path: directory.path, detail: error.message });
  }
}

/** In `backup.json`, indexes stand beside the buckets. So an earlier release can still restore the keys. */
interface SavedIndex {
  readonly bucket: string;
  readonly name: string;
  readonly fields: string[];
}

/**
 * Replaces `backup.json`. If the backup is complete now, the checksums of all files come first. So a backup that is
 * stopped between the two can still be continued.
 */
export async function writeManifest(directory: Directory, manifest: Manifest): Promise<void> {
  const bytes = encode(manifest);
  if (manifest.follows) await writeSums(directory, bytes, []);
  else if (manifest.endedAt !== undefined || manifest.awaitsNodes)
    await writeSums(directory, bytes, [...manifest.files, ...(manifest.changes ?? [])]);
  await directory.replace(MANIFEST, bytes);
}

/** Lets a continuous backup have compact steps. Readers that do not know these refuse it from now on. */
export async function raiseFormat(directory: Directory): Promise<void> {
  await checkManifest(directory);
  const stored = await directory.read(MANIFEST);
  const raised = inFormat(directory, stored, 4);
  if (bytesEqual(stored, raised)) return;
  await writeSums(directory, raised, []);
  await directory.replace(MANIFEST, raised);
}

/** The manifest of a continuous backup with this format. Any other one stays as it is. */
function inFormat({ machine }: Directory, manifest: Uint8Array, format: number): Uint8Array {
  const text = machine.codecs.toText(manifest);
  return text.includes('"follows": true')
    ? encodeUtf8(text.replace(/(?<="format": )[34]/, `${format}`))
    : manifest;
}

function writeSums(
  directory: Directory,
  manifest: Uint8Array,
  files: readonly RowFile[],
): Promise<void> {
  const own = { name: MANIFEST, sha256: sha256Of(directory, manifest) };
  const lines = [own, ...files].map(({ name, sha256 }) => `${sha256}  ${name}\n`);
  return directory.replace(SUMS, encodeUtf8(lines.join("")));
}

function sha256Of({ machine }: Directory, bytes: Uint8Array): string {
  return machine.codecs.sha256().update(bytes).digest("hex");
}

function encode(manifest: Manifest): Uint8Array {
  const json = manifest.follows ? { format: 3, ...manifest } : plainToJson(manifest);
  return encodeUtf8(`${JSON.stringify(json, undefined, 2)}\n`);
}

function plainToJson(manifest: PlainManifest): object {
  // Only the settings, because earlier releases refuse fields that they do not know.
  const past = {
    generation: 0,
    revision: 0,
    rLowest: 0,
    wLowest: 0,
    indexes: [],
    droppedIndexes: [],
  };
  const all = manifest.buckets.flatMap(({ name: bucket, indexes }) =>
    indexes.map(({ name, fields }): SavedIndex => ({ bucket, name, fields })),
  );
  const indexes = all.length === 0 ? undefined : all;
  const buckets = manifest.buckets.map((bucket) => toJson(BucketSchema, { ...bucket, ...past }));
  const altered = manifest.buckets.filter(wasAltered).map(({ name }) => name);
  const alteredBuckets = altered.length === 0 ? undefined : altered;
  const users = manifest.users && usersToJson(manifest.users);
  const format = manifest.changes?.length ? 3 : manifest.groupedBuckets ? 2 : 1;
  return { format, ...manifest, buckets, indexes, alteredBuckets, users };
}

/** Throws `BackupError` if the file is missing or damaged, or of a newer format. */
export async function readManifest(directory: Directory): Promise<Manifest> {
  const { path } = directory;
  const found = await tryReading(directory, MANIFEST, async () => {
    const { format, ...json } = JSON.parse(decodeUtf8(await directory.read(MANIFEST)));
    if (format > FORMAT)
      throw new BackupError({ type: "newerFormat", path, format, known: FORMAT });
    return manifestOfJson(json, path);
  }).catch(async (error: unknown) => {
    // One wrong bit in a name also makes an unknown field. A backup has no checksums before it is complete.
    const isUnknown = error instanceof BackupError && error.fault.type === "newerField";
    if (isUnknown && (await directory.stat(SUMS)) !== undefined) await checkManifest(directory);
    throw isDiskError(error, "EACCES")
      ? new BackupError({ type: "noBackup", path, detail: error.message })
      : error;
  });
  if (found.type === "missing") throw new BackupError({ type: "noBackup", path });
  if (found.type !== "read") throw damaged(directory, MANIFEST, found);
  return found.value;
}

interface ManifestJson extends Omit<PlainManifest, "buckets" | "users">, Partial<SavedUsers> {
  readonly buckets: JsonValue[];
  readonly indexes?: SavedIndex[];
  readonly alteredBuckets?: string[];
}

function manifestOfJson(
  { indexes = [], alteredBuckets = [], users, wholeUsers, ...json }: ManifestJson,
  path: string,
): Manifest {
  const buckets = json.buckets.map((bucket) => messageOfJson(BucketSchema, bucket, path));
  const byName = new Map(buckets.map((bucket) => [bucket.name, bucket]));
  for (const { bucket, ...index } of indexes)
    byName.get(bucket)!.indexes.push(messageOfJson(IndexSchema, index, path));
  const altered = new Set(alteredBuckets);
  for (const bucket of buckets) if (altered.has(bucket.name)) bucket.revision = 1;
  return { ...json, buckets, ...(users && { users: usersOfJson({ users, wholeUsers }, path) }) };
}

/** Throws `BackupError` unless `backup.json` has the checksum that it was written with. */
export async function checkManifest(directory: Directory): Promise<void> {
  const sum = await tryReading(directory, SUMS, async () => {
    const lines = decodeUtf8(await directory.read(SUMS)).split("\n");
    const own = lines.find((line) => line.endsWith(`  ${MANIFEST}`));
    if (own === undefined) throw new Error(`it has no checksum of ${MANIFEST}`);
    return own.split("  ")[0]!;
  });
  if (sum.type !== "read") throw damaged(directory, SUMS, sum);
  const stored = await tryReading(directory, MANIFEST, () => directory.read(MANIFEST));
  if (stored.type !== "read") throw damaged(directory, MANIFEST, stored);
  // A crash or a copy may catch `raiseFormat` between its two files.
  const sums = [3, 4].map((format) =>
    sha256Of(directory, inFormat(directory, stored.value, format)),
  );
  if (!sums.includes(sum.value)) throw damaged(directory, MANIFEST, { type: "checksum" });
}
