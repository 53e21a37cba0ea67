import { CLOCK_DIFFERENCE_MS_MAX } from "@coterie/core";
import { HybridClock } from "@coterie/versions";
import type { Refused } from "../commands/refusal.ts";
import type { MintCommand, Minted } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import { addChangesToRow } from "./add-changes-to-row.ts";
import { addTouchToRow } from "./add-touch-to-row.ts";
import { addWriteToRow, type MintTools, type RowUpdate } from "./add-write-to-row.ts";

/** Applies any kind of write to a row or a hint. */
export function addToRow(
  command: MintCommand,
  stored: StoredRow | undefined,
  ofShard: MintTools,
): RowUpdate | Refused {
  const tools = command.nowMs === undefined ? ofShard : atTime(ofShard, command.nowMs);
  if (command.isUpdate) return addChangesToRow(command, stored, tools);
  if (command.isTouch) return addTouchToRow(command, stored, tools);
  return addWriteToRow(command, stored, tools);
}

/** The answer of a shard that has minted in a row or in a hint. */
export function mintedOf(
  {
    type,
    versions,
    encodedContext: context,
    follows,
    timestamp,
    dot,
    superseded,
    updates,
  }: RowUpdate,
  recovering: boolean,
  era: Minted["era"],
): Minted {
  const wasStoredBefore =
    updates?.some((each) => each.type === "minted" && each.wasStoredBefore) ??
    type !== "versionAdded";
  return {
    type: "minted",
    versions,
    encodedContext: context,
    follows,
    timestamp,
    dot,
    wasStoredBefore,
    superseded,
    updates,
    recovering,
    era,
  };
}

/** The shard's own clock may be wrong, or may have adopted the timestamp of a wrong one. So it has no say here. */
function atTime({ minter, limits }: MintTools, nowMs: number): MintTools {
  const clock = { nowMs: (): number => nowMs };
  const hybridClock = new HybridClock({ clock, maxDriftMs: CLOCK_DIFFERENCE_MS_MAX });
  return { minter, hybridClock, limits };
}
