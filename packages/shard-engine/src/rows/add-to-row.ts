import type { Refused } from "../commands/refusal.ts";
import type { MintCommand } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import { addChangesToRow } from "./add-changes-to-row.ts";
import { addTouchToRow } from "./add-touch-to-row.ts";
import { addWriteToRow, type MintTools, type RowUpdate } from "./add-write-to-row.ts";

/** Applies any kind of write to a row or a hint. */
export function addToRow(
  command: MintCommand,
  stored: StoredRow | undefined,
  tools: MintTools,
): RowUpdate | Refused {
  if (command.isUpdate) return addChangesToRow(command, stored, tools);
  if (command.isTouch) return addTouchToRow(command, stored, tools);
  return addWriteToRow(command, stored, tools);
}
