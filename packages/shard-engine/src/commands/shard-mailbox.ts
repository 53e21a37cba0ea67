import type { LinearizableRead, ReadLinearizableCommand } from "./linearizable-commands.ts";
import type {
  ReadCommand,
  ReadResult,
  ScanCommand,
  ScanResult,
  ShardStats,
  WriteCommand,
} from "./shard-commands.ts";
import type { BatchWatch, ReadListener, WriteListener } from "./shard-listeners.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "./shard-questions.ts";

/**
 * The access to a shard, which may run in another thread. Commands are carried out in batches and in order, but the
 * reads of a batch come before its writes and see only committed rows. Results come in the order of the shard's
 * replies. While a command waits for the disk, reads and the writes to other partitions may pass it. Promises never
 * reject: a failure is a result.
 */
export interface ShardMailbox {
  writeFor(command: WriteCommand, listener: WriteListener): void;
  /** Returns the result if it is known at once. If not, the listener hears it. */
  readFor(command: ReadCommand, listener: ReadListener): ReadResult | undefined;
  /** Reads what this replica has accepted for a linearizable key, as `readFor` reads a row. */
  readKeyFor(
    command: ReadLinearizableCommand,
    listener: ReadListener<LinearizableRead>,
  ): LinearizableRead | undefined;
  watchBatches(watch: BatchWatch): void;
  scan(command: ScanCommand): Promise<ScanResult>;
  /** Answers any kind of question about what is committed. */
  ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): Promise<AnswerTo<K>>;
  stats(): Promise<ShardStats>;
  /** Carries out the commands that it has, and ends. Later commands are refused as `closed`. */
  close(): Promise<void>;
}
