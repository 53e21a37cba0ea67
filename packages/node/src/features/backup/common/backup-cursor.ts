import { fromBinary } from "@bufbuild/protobuf";
import { type BackupCursor, BackupCursorSchema } from "@coterie/wire";

/** A cursor of `ReadBackupChanges`. Undefined if the bytes are none. */
export function decodeCursor(bytes: Uint8Array): BackupCursor | undefined {
  try {
    const cursor = fromBinary(BackupCursorSchema, bytes);
    const { layouts } = cursor;
    return layouts.length > 0 && layouts.every(({ journals }) => journals) ? cursor : undefined;
  } catch {
    return undefined;
  }
}
