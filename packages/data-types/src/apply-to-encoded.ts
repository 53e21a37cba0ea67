import { decodeVersions, encodeVersions, PartlyDecoded } from "@coterie/versions";
import {
  applyChanges,
  type ChangedRow,
  type ChangesRequest,
  type KindClash,
} from "./apply-changes.ts";
import { ConcernedEntries } from "./concerned-entries.ts";

/** A key as its replica stores it. */
export interface EncodedRow {
  readonly versions: Uint8Array;
  /** See `RowToMint`. */
  readonly lastOwnCounter: number | undefined;
}

/**
 * Does the same as `applyChanges` to an encoded row. Mostly only the entries are decoded that the changes concern. In
 * the result, `versions` is the whole row, and `set` may be a part of it.
 */
export function applyToEncoded(
  row: EncodedRow | undefined,
  request: ChangesRequest,
): (ChangedRow & { readonly versions: Uint8Array }) | KindClash {
  if (row === undefined) {
    const changed = applyChanges(undefined, request);
    return changed.type === "clash"
      ? changed
      : { versions: encodeVersions(changed.set), ...changed };
  }
  const { versions, lastOwnCounter } = row;
  const concerned = new ConcernedEntries(request);
  const part = PartlyDecoded.decode(versions, concerned);
  const set = concerned.isUnclear ? decodeVersions(versions) : part.concerned;
  const changed = applyChanges({ set, lastOwnCounter }, request);
  if (changed.type === "clash") return changed;
  if (changed.last === undefined) return { versions, ...changed };
  const encoded = concerned.isUnclear ? encodeVersions(changed.set) : part.encode(changed.set);
  return { versions: encoded, ...changed };
}
