import type { Store } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";
import { ttlToText } from "../shared/input/ttl.ts";
import { modes } from "../shared/output/bucket-text.ts";
import type { BucketKind } from "./record-shape.ts";

/**
 * Creates the bucket with the definition that it had when it was exported. An existing bucket keeps its definition, and
 * `say` gets a sentence about a difference.
 */
export async function makeExportedBucket(
  store: Store,
  name: string,
  kind: BucketKind | undefined,
  options: ClusterOptions,
  say: (text: string) => void,
): Promise<void> {
  if (kind === undefined) return;
  const { mode, ttlMs } = kind;
  const indexes = Object.entries(kind.indexes ?? {}).map(([name, fields]) => ({
    name,
    fields: [...fields],
  }));
  const there = (await store.buckets()).find((bucket) => bucket.name === name);
  if (there === undefined) {
    if (mode === "types") {
      throw new CliError(
        "usage",
        `the export is of a bucket with data types, and has only the values that readers see. "backup" and "restore" keep such a bucket. To keep the values as plain JSON, create the bucket first: bucket create ${name}`,
      );
    }
    if (mode === "siblings" && ttlMs === undefined && indexes.length === 0) return;
    const bucket = { name, mode: modes[mode], ttlMs: ttlMs ?? 0, indexes };
    await new ClusterAdmin(options).command("createBucket", { bucket });
    // From now on, this client knows the mode.
    await store.buckets();
    return;
  }
  const present = new Map(Object.entries(there.indexes ?? {}));
  for (const index of indexes) {
    const [fields, wanted] = [present.get(index.name)?.join(", "), index.fields.join(", ")];
    const command = `coterie index add ${name} ${index.name} ${index.fields.join(" ")}`;
    if (fields === undefined)
      say(`bucket ${name} lacks an index of the exported one. To add it, run "${command}"`);
    else if (fields !== wanted)
      say(
        `bucket ${name} keeps its index ${index.name} on ${fields}; the exported one is on ${wanted}`,
      );
  }
  if (there.mode !== mode || there.ttlMs !== ttlMs) {
    say(`bucket ${name} is ${kindText(there)}; the export is of one that is ${kindText(kind)}`);
  }
}

function kindText({ mode, ttlMs }: BucketKind): string {
  return ttlMs === undefined ? mode : `${mode} with puts that live ${ttlToText(ttlMs)}`;
}
