import { compareDots } from "@coterie/vector-clock/internal";
import {
  decodeVersions,
  dotOfWrite,
  EMPTY_VERSIONS,
  encodeVersions,
  mergeVersions,
  touch,
} from "@coterie/versions";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MintCommand } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { MintTools, RowUpdate } from "./add-write-to-row.ts";

/** The client of a touch has not seen the value, so it gets no context. */
const NOTHING_SEEN = { encodedContext: new Uint8Array(0), follows: [] };

/**
 * Extends the value that the coordinator has read (`MintCommand.isTouch`). The row may lack that value, or have a later
 * write, which stays as it is. If that is a delete, the result is `superseded`.
 */
export function addTouchToRow(
  { value, expiresAtMs = 0 }: MintCommand,
  stored: StoredRow | undefined,
  { minter, hybridClock }: MintTools,
): RowUpdate | Refused {
  const read = decodeVersions(value);
  const ours = stored === undefined ? EMPTY_VERSIONS : decodeVersions(stored.versions);
  const set = mergeVersions("lww", ours, read);
  const winner = set.siblings[0]!;
  const { timestamp, expiresAtMs: heldUntilMs = 0 } = winner;
  // A later delete may have lost to this timestamp. Repair lets it win only if no row has seen it
  // (docs/decisions/0023).
  if (hybridClock.isAhead(timestamp)) {
    const why = "the value has a timestamp from the future, because a clock is or was wrong";
    return refused("drift", `${why}: only a put can extend it`);
  }
  const isReplaced = compareDots(dotOfWrite(winner), dotOfWrite(read.siblings[0]!)) !== 0;
  // A tombstone that has not replaced the value is that value itself, which has expired and was removed since the read.
  if (
    winner === ours.siblings[0] &&
    (winner.tombstone || isReplaced || heldUntilMs >= expiresAtMs)
  ) {
    const { versions } = stored!;
    const deleted = winner.tombstone ? { superseded: true as const } : undefined;
    return { type: "unchanged", versions, timestamp, dot: winner.dot, ...NOTHING_SEEN, ...deleted };
  }
  const current = { set, lastOwnCounter: stored && minter.lastOwnCounter(stored) };
  const dot = minter.next();
  // A longer touch that this row lacks may be on one replica only. So this one is written too, and must win over it.
  const versions = encodeVersions(touch(current, dot, Math.max(expiresAtMs, heldUntilMs + 1)));
  return { type: "versionAdded", versions, timestamp, dot, ...NOTHING_SEEN };
}
