import {
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  PartlyDecoded,
  type VersionSet,
} from "@coterie/versions";
import {
  applyChanges,
  type ChangedRow,
  type ChangesRequest,
  type KindClash,
} from "./apply-changes.ts";
import { ConcernedEntries } from "./concerned-entries.ts";
import { hasExpiredRegister } from "./expiry.ts";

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
  const { set, encode } = decodeConcerned(row?.versions, [request]);
  const changed = applyChanges({ set, lastOwnCounter: row?.lastOwnCounter }, request);
  return changed.type === "clash" ? changed : { versions: encode(changed.set), ...changed };
}

/** The part of a row that some requests concern. */
interface ConcernedPart {
  readonly set: VersionSet;
  /** Encodes the whole row, with `changed` in the place of `set`. */
  readonly encode: (changed: VersionSet) => Uint8Array;
}

/** Decodes what `applyChanges` needs to carry out these requests, one after the other. */
export function decodeConcerned(
  versions: Uint8Array | undefined,
  requests: readonly Pick<ChangesRequest, "changes" | "seen" | "operationId" | "nowMs">[],
): ConcernedPart {
  if (versions === undefined) return { set: EMPTY_VERSIONS, encode: encodeVersions };
  const concerned = new ConcernedEntries(requests);
  const part = PartlyDecoded.decode(versions, concerned);
  if (concerned.isUnclear || hasExpiredRegister(part.concerned, concerned.nowMs))
    return { set: decodeVersions(versions), encode: encodeVersions };
  const set = part.concerned;
  return { set, encode: (changed) => (changed === set ? versions : part.encode(changed)) };
}
