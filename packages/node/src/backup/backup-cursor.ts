import { fromBinary } from "@bufbuild/protobuf";
import { type BackupCursor, BackupCursorSchema } from "@coterie/wire/internal";

/** A cursor of `ReadBackupChanges`. Undefined if the bytes are none. */
export function decodeCursor(bytes: Uint8Array): BackupCursor | undefined {
  try {
    return fromBinary(BackupCursorSchema, bytes);
  } catch {
    return undefined;
  }
}
