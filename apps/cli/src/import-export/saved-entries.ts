// The keys of a bucket in a backup, as an export lists them.

import { rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Backup, type Mark, versionsOf } from "@coterie/backup";
import type { RawSibling } from "@coterie/client";
import { bytesEqual, encodeUtf8 } from "@coterie/core";
import { jsonOf, withoutExpired } from "@coterie/data-types";
import { parseRowKey } from "@coterie/shard-engine";
import { highestTimestamp, live, timeOfWrite, type VersionSet } from "@coterie/versions";
import { type Bucket, BucketMode } from "@coterie/wire";
import { cleanUpAtSignals } from "../shared/process/clean-up-at-signals.ts";
import type { ExportedEntry } from "./record.ts";

/** The cluster may have another bucket of this name by now, in which the saved clocks would mean something else. */
const NO_CONTEXT = new Uint8Array(0);

/** The keys that had a value at a mark. With `group` or `groupPrefix`, only those of these groups. */
export async function* savedEntries(
  backup: Backup,
  mark: Mark,
  { name, mode }: Bucket,
  { group, groupPrefix }: { readonly group?: string; readonly groupPrefix?: string },
): AsyncGenerator<ExportedEntry> {
  const text = group ?? groupPrefix;
  const wanted = text === undefined ? undefined : encodeUtf8(text);
  for await (const batch of backup.keysAt(mark)) {
    for (const { rowKey, parts } of batch) {
      const { bucket, key, keyGroup } = parseRowKey(rowKey);
      const compared = group === undefined ? keyGroup?.subarray(0, wanted?.length) : keyGroup;
      if (bucket !== name || (wanted && !(compared && bytesEqual(compared, wanted)))) continue;
      const set = versionsOf(parts);
      const siblings = siblingsOf(set, mode, mark.secondMs);
      if (siblings.length === 0) continue;
      yield {
        keyBytes: key,
        siblings,
        context: NO_CONTEXT,
        ...(keyGroup && { groupBytes: keyGroup }),
        ...(mode === BucketMode.LINEARIZABLE && { version: set.siblings[0]!.dot.counter }),
      };
    }
  }
}

/** What a reader would have got at that time. */
function siblingsOf(set: VersionSet, mode: BucketMode, nowMs: number): RawSibling[] {
  if (mode === BucketMode.TYPES) {
    const json = jsonOf(withoutExpired(set, nowMs));
    if (json === undefined) return [];
    const writtenAtMs = highestTimestamp(set).wallMs;
    return [{ bytes: encodeUtf8(json), encoding: "json", writtenAtMs, expiresAtMs: undefined }];
  }
  return live(set, nowMs).map((version) => ({
    bytes: version.value,
    encoding: version.encoding === "entry" ? "bytes" : version.encoding,
    writtenAtMs: timeOfWrite(version),
    expiresAtMs: version.expiresAtMs,
  }));
}

/** Runs work with a new directory in `parent`, and deletes that afterwards, also if a signal ends the process. */
export async function withScratchDirectory<T>(
  parent: string,
  work: (directory: string) => Promise<T>,
): Promise<T> {
  const directory = await mkdtemp(join(parent, "coterie-export-"));
  const release = cleanUpAtSignals(() => rmSync(directory, { recursive: true, force: true }));
  try {
    return await work(directory);
  } finally {
    release();
    await rm(directory, { recursive: true, force: true });
  }
}
