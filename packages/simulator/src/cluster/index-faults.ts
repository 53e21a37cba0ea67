import { decodeUtf8, toHex } from "@coterie/core";
import { readableLinearizableState } from "@coterie/quorum/internal";
import {
  encodeRowKey,
  keyEntryKey,
  linearizableKeysOnDisk,
  parseRowKey,
  RowValue,
  rowsOnDisk,
  storedTerms,
} from "@coterie/shard-engine";
import type { SimulatedDisk } from "./simulated-disk.ts";

/** The key of an entry begins with the number of its index. */
const ID_BYTES = 4;

/**
 * Says how the entries on a disk differ from those that its rows call for, if these buckets all have these indexes.
 * Undefined if they do not. The entries of damaged rows stay until the scrub finds them, and do no harm.
 */
export function faultOfEntries(
  disk: SimulatedDisk,
  buckets: readonly string[],
  indexes: readonly (readonly string[])[],
): string | undefined {
  const snapshot = disk.copy();
  const ordinary = rowsOnDisk(snapshot)
    .filter(({ hintFor }) => hintFor.length === 0)
    .map(({ rowKey, versions }) => ({
      rowKey,
      contents: (versions?.siblings ?? []).flatMap((each) => [each, ...(each.twins ?? [])]),
    }));
  const linearizable = linearizableKeysOnDisk(snapshot).map((held) => {
    const { bucket, key, generation, keyGroup, accepted } = held;
    const state = accepted && readableLinearizableState(accepted.state);
    const contents = [state?.content, state?.intent?.write?.content].filter((each) => !!each);
    return { rowKey: encodeRowKey(bucket, key, generation, keyGroup), contents };
  });
  const ofKeyOrder = new Set(
    [...ordinary, ...linearizable].map(({ rowKey }) =>
      toHex(keyEntryKey(0, rowKey).subarray(ID_BYTES)),
    ),
  );
  const all = snapshot.spaces.indexEntries?.range(new Uint8Array(), undefined, Infinity) ?? [];
  const stored = all.filter(({ key }) => !ofKeyOrder.has(toHex(key.subarray(ID_BYTES))));
  const unclaimed = new Map(stored.map(({ key }) => [toHex(key.subarray(ID_BYTES)), key]));
  let wanted = 0;
  for (const { rowKey, contents } of [...ordinary, ...linearizable]) {
    const { bucket, key } = parseRowKey(rowKey);
    for (const fields of buckets.includes(bucket) ? indexes : []) {
      const values = contents.flatMap(({ encoding, value }) =>
        encoding === "json" ? new RowValue(value) : [],
      );
      for (const bytes of storedTerms(values, { fields }).keys()) {
        const term = toHex(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
        wanted++;
        if (!unclaimed.delete(`${term}00${toHex(rowKey)}`))
          return `key ${decodeUtf8(key)} of ${bucket} lacks an entry for ${fields.join(", ")}`;
      }
    }
  }
  if (stored.length === wanted || disk.everRotted) return undefined;
  const [extra] = unclaimed.keys();
  const example = extra ? `, such as ${extra}` : "";
  return `${stored.length - wanted} entries belong to no value${example}`;
}
