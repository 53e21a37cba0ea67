import type { RowKey } from "@coterie/core";
import { partitionOfRow, type Space } from "@coterie/shard-engine";
import type { Command } from "./command-codec.ts";
import type { Question } from "./protocol.ts";
import type { Order } from "./waiting-room.ts";

/** The thread tells commands from questions by their types. A question with the type of a command does not compile. */
type Ask = Exclude<Question["ask"], { readonly type: Command["type"] }>;

/** A command or question in the shard's thread. */
export interface Job {
  readonly id: number;
  readonly task: Command | Ask;
  /** It has waited for the pages of a span already. */
  wasPutOff: boolean;
}

/** The fields by which commands and questions name what they read. */
interface Subject {
  readonly rowKey?: RowKey;
  readonly rows?: readonly { readonly rowKey: RowKey }[];
  readonly partition?: number;
  readonly limit?: number;
  readonly asFallback?: boolean | undefined;
}

/** The rows that are fetched for a question without a limit. */
const USUAL_SPAN_ROWS = 512;

export function kindOf({ task }: Job): "read" | "write" | "question" {
  switch (task.type) {
    case "read":
    case "scan":
    case "readLinearizableKey":
      return "read";
    case "ask":
    case "stats":
    case "backUp":
    case "shutDown":
      return "question";
    default:
      return "write";
  }
}

/** `partitions` is 0 before the shard has a ring. */
export function orderOf(job: Job, partitions: number): Order {
  const kind = kindOf(job);
  const isWrite = kind === "write";
  if (kind === "read") return { follows: "nothing", isWrite };
  if (job.task.type === "shutDown") return { follows: "everything", isWrite };
  const { rowKey, partition = "writes" } = subjectOf(job);
  return {
    follows: rowKey && partitions > 0 ? partitionOfRow(rowKey, partitions) : partition,
    isWrite,
  };
}

/** The single rows that a job reads. A write reads its row first. */
export function rowsOf(job: Job): { space: Space; rows: readonly RowKey[] } {
  const { type } = job.task;
  const { rowKey, rows, asFallback } = subjectOf(job);
  let space: Space = "rows";
  if (type === "linearizable" || type === "readLinearizableKey") space = "linearizableKeys";
  if (type === "keepHint" || type === "dropHint" || asFallback) space = "hints";
  if (Array.isArray(rows)) return { space, rows: rows.map((each) => each.rowKey) };
  return { space, rows: rowKey === undefined || type === "ask" ? [] : [rowKey] };
}

export function spanRowsOf(job: Job): number {
  return subjectOf(job).limit ?? USUAL_SPAN_ROWS;
}

function subjectOf({ task }: Job): Subject {
  if (task.type === "read" || task.type === "readLinearizableKey") return task.read;
  if (task.type === "page") return { rowKey: task.writes[0]!.rowKey, rows: task.writes };
  if (task.type === "scan") return task.scan;
  return (task.type === "ask" ? (task.question ?? {}) : task) as Subject;
}
