import { type NodeId, nodeIdsIn, type RowKey } from "@coterie/core";
import { decodeVersions, type VersionSet } from "@coterie/versions";
import type { LinearizableProposal } from "./commands/linearizable-commands.ts";
import { decodeHint } from "./hints/hint-store.ts";
import { decodeLinearizableRow } from "./linearizable/linearizable-row-codec.ts";
import { decodeRow } from "./row-format/row-codec.ts";
import { isRowKey, parseRowKey } from "./row-format/row-key.ts";
import type { MemorySnapshot } from "./store/memory-store.ts";
import type { Entry, Space } from "./store/ordered-store.ts";

/** A row, or a hint of a row, as it is on a disk. */
export interface DiskRow {
  /** Token, bucket and key. */
  readonly rowKey: RowKey;
  readonly bucket: string;
  /** Of the bucket. Absent: 0. */
  readonly generation?: number;
  readonly key: Uint8Array;
  readonly keyGroup?: Uint8Array;
  /** Undefined if the row is damaged. */
  readonly versions: VersionSet | undefined;
  /** The primaries that a hint is for. Empty for a row. */
  readonly hintFor: readonly NodeId[];
}

/** A linearizable key, as it is on a disk. */
export interface DiskLinearizableKey {
  readonly bucket: string;
  /** Of the bucket. Absent: 0. */
  readonly generation?: number;
  readonly key: Uint8Array;
  readonly keyGroup?: Uint8Array;
  /** What this replica has accepted last. Undefined: nothing yet, or the row is damaged. */
  readonly accepted: LinearizableProposal | undefined;
}

/** The rows and hints of a disk in memory, for tools that show them. The process need not run. */
export function rowsOnDisk(disk: MemorySnapshot): DiskRow[] {
  const rows = entriesOf(disk, "rows").map(({ key, value }): DiskRow => {
    const stored = decodeRow(key, value);
    const versions = stored && decodeVersions(stored.versions);
    return { rowKey: key, ...parseRowKey(key), versions, hintFor: [] };
  });
  const hints = entriesOf(disk, "hints").map(({ key, value }): DiskRow => {
    const stored = decodeHint(key, value);
    const versions = stored && decodeVersions(stored.versions);
    return {
      rowKey: key,
      ...parseRowKey(key),
      versions,
      hintFor: nodeIdsIn(stored?.intendedFor ?? ""),
    };
  });
  return [...rows, ...hints];
}

/** The linearizable keys of a disk in memory, likewise. */
export function linearizableKeysOnDisk(disk: MemorySnapshot): DiskLinearizableKey[] {
  return entriesOf(disk, "linearizableKeys").map(({ key, value }) => ({
    ...parseRowKey(key),
    accepted: decodeLinearizableRow(key, value)?.accepted,
  }));
}

const NO_KEY = new Uint8Array();

/** The entries whose keys are whole. A damaged key is none that a client wrote. */
function entriesOf({ spaces }: MemorySnapshot, space: Space): Entry[] {
  const entries = spaces[space].range(NO_KEY, undefined, Number.POSITIVE_INFINITY);
  return entries.filter(({ key }) => isRowKey(key));
}
