// Reads of a mailbox for tests and the simulator. Each returns its result if that is known at once, or else a promise.
import type {
  LinearizableRead,
  ReadLinearizableCommand,
} from "../commands/linearizable-commands.ts";
import type { ReadCommand, ReadResult } from "../commands/shard-commands.ts";
import { promisedRead } from "../commands/shard-listeners.ts";
import type { ShardMailbox } from "../commands/shard-mailbox.ts";

export function promisedRow(
  shard: ShardMailbox,
  command: ReadCommand,
): ReadResult | Promise<ReadResult> {
  return promisedRead((listener) => shard.readFor(command, listener));
}

export function promisedKey(
  shard: ShardMailbox,
  command: ReadLinearizableCommand,
): LinearizableRead | Promise<LinearizableRead> {
  return promisedRead((listener) => shard.readKeyFor(command, listener));
}
