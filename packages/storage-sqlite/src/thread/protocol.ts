import type {
  AnswerTo,
  CommitResult,
  QuestionKind,
  QuestionOf,
  ShardStats,
  StorageErrorKind,
} from "@coterie/shard-engine";
import type { SqliteStoreOptions } from "../sqlite-store.ts";

/** The parameters with which a shard's thread is started. */
export interface ThreadData {
  readonly file: string;
  readonly shard: number;
  readonly shards: number;
  readonly store: SqliteStoreOptions;
  /** Set if the shard keeps a `DiskReserve`. */
  readonly reserve?: { readonly blockBytes: number };
  readonly engine: {
    readonly maxDriftMs?: number;
    readonly siblingsMax?: number;
    readonly valueBytesMax?: number;
  };
}

/** The thread's first message. */
export type Opened =
  | { readonly type: "opened" }
  | { readonly type: "failed"; readonly kind: StorageErrorKind; readonly message: string };

/**
 * What the event loop sends: a frame of commands (each after its id, and then `END`), or questions, which need no
 * codec.
 */
export type ToThread = ArrayBuffer | Question | Question[];

export interface Question {
  readonly id: number;
  readonly ask:
    | {
        readonly type: "ask";
        readonly kind: QuestionKind;
        readonly question: QuestionOf<QuestionKind>;
      }
    | { readonly type: "stats" }
    | { readonly type: "backUp"; readonly file: string }
    | { readonly type: "shutDown" };
}

/**
 * What the thread sends: a frame of results, the outcome of the last batch with writes, or answers to questions.
 *
 * A frame begins with 1 if that batch has committed and this was not said yet, and otherwise with 0. Then come the
 * results, each after the id of its command, then `END`, then the number of command frames that the thread has taken
 * since it last said so.
 */
export type FromThread = ArrayBuffer | CommitResult | Answer[];

/** No command has this id. */
export const END = 0;

export interface Answer {
  readonly id: number;
  readonly result:
    | { readonly type: "answer"; readonly answer: AnswerTo<QuestionKind> }
    | { readonly type: "stats"; readonly stats: ShardStats }
    | { readonly type: "done" }
    | { readonly type: "failed"; readonly kind: StorageErrorKind; readonly message: string };
}
