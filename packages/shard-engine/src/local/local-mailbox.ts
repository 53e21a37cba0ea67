import type { Timers } from "@coterie/core";
import type {
  LinearizableRead,
  ReadLinearizableCommand,
} from "../commands/linearizable-commands.ts";
import type { Refused } from "../commands/refusal.ts";
import type {
  CommitResult,
  ReadCommand,
  ReadResult,
  ScanCommand,
  ScanResult,
  ShardStats,
  Staged,
  WriteCommand,
} from "../commands/shard-commands.ts";
import {
  NamedQuestions,
  type ShardWrite,
  type WatchableMailbox,
  type WriteWatch,
} from "../commands/shard-mailbox.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "../commands/shard-questions.ts";
import type { ShardEngine } from "../shard-engine.ts";
import { refusedWrite } from "./shard.ts";

export interface LocalMailboxOptions {
  readonly timers: Timers;
  /** Milliseconds between staging a batch and its commit. Called with the size of each batch. Default 0. */
  readonly commitMs?: (writes: number) => number;
  /**
   * Time between a commit and its answer, in milliseconds. A crash in this time leaves a write that is durable but not
   * acknowledged. Default 0.
   */
  readonly answerMs?: () => number;
  /** Rows in a step of the engine's background work. Default: the background work does not run. */
  readonly scrubRows?: number;
}

interface QueuedWrite {
  readonly command: WriteCommand;
  readonly watch: WriteWatch;
  readonly staged: (staged: Staged) => void;
  readonly committed: (result: CommitResult) => void;
}

/**
 * A shard without a thread of its own, for tests and the simulator. It has the batches, the order and the delays of a
 * shard in a worker. Reads wait while a batch commits, as they would for a busy worker.
 */
export class LocalMailbox extends NamedQuestions implements WatchableMailbox {
  readonly #engine: ShardEngine;
  readonly #timers: Timers;
  readonly #commitMs: (writes: number) => number;
  readonly #answerMs: () => number;
  #looks: (() => void)[] = [];
  #writes: QueuedWrite[] = [];
  #state: "idle" | "busy" | "crashed" = "idle";
  #closing: (() => void) | undefined;
  #closed: Promise<void> | undefined;

  constructor(engine: ShardEngine, options: LocalMailboxOptions) {
    super();
    this.#engine = engine;
    this.#timers = options.timers;
    this.#commitMs = options.commitMs ?? (() => 0);
    this.#answerMs = options.answerMs ?? (() => 0);
    if (options.scrubRows !== undefined) this.#scrub(options.scrubRows);
  }

  read(command: ReadCommand): Promise<ReadResult> {
    return this.#look(() => this.#engine.read(command));
  }

  scan(command: ScanCommand): Promise<ScanResult> {
    return this.#look(() => this.#engine.scan(command));
  }

  ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): Promise<AnswerTo<K>> {
    return this.#look(() => this.#engine.ask(kind, question));
  }

  readLinearizableKey(command: ReadLinearizableCommand): Promise<LinearizableRead> {
    return this.#look(() => this.#engine.readLinearizableKey(command));
  }

  /** Works after the engine was closed, too, because the sums are in memory. */
  stats(): Promise<ShardStats> {
    if (this.#state === "crashed") return new Promise(() => {});
    return Promise.resolve(this.#engine.stats());
  }

  write(command: WriteCommand): ShardWrite {
    return this.writeWatched(command, unwatched);
  }

  writeWatched(command: WriteCommand, watch: WriteWatch): ShardWrite {
    if (this.#closed !== undefined) return refusedWrite(this.#refusal());
    let staged!: QueuedWrite["staged"];
    let committed!: QueuedWrite["committed"];
    const write: ShardWrite = {
      staged: new Promise((resolve) => {
        staged = resolve;
      }),
      committed: new Promise((resolve) => {
        committed = resolve;
      }),
    };
    this.#writes.push({ command, watch, staged, committed });
    this.#wake();
    return write;
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      this.#closing = resolve;
      if (this.#state === "idle") this.#rest();
    });
    return this.#closed;
  }

  /** Simulates the death of the process: nothing more is answered or committed. */
  crash(): void {
    this.#state = "crashed";
  }

  #scrub(rows: number): void {
    if (this.#state === "crashed" || this.#closed !== undefined) return;
    this.#timers.after(this.#engine.scrub(rows), () => this.#scrub(rows));
  }

  #look<T>(look: () => T): Promise<T | Refused> {
    if (this.#closed !== undefined) return Promise.resolve(this.#refusal());
    return new Promise((resolve) => {
      this.#looks.push(() => resolve(look()));
      this.#wake();
    });
  }

  #refusal(): Refused {
    return {
      type: "refused",
      reason: "closed",
      detail: "the shard is closing",
      epoch: this.#engine.epoch,
    };
  }

  #wake(): void {
    if (this.#state !== "idle") return;
    this.#state = "busy";
    this.#timers.endOfTurn(() => this.#run());
  }

  /** Runs one batch: first its reads, then its writes. What arrives meanwhile belongs to the next batch. */
  #run(): void {
    if (this.#state === "crashed") return;
    const looks = this.#looks.splice(0);
    const writes = this.#writes.splice(0);
    for (const look of looks) look();
    if (writes.length === 0) {
      this.#engine.commit();
      this.#rest();
      return;
    }
    const committing: QueuedWrite["committed"][] = [];
    const results = this.#engine.stageAll(writes.map(({ command }) => command));
    for (const [i, { command, watch, staged, committed }] of writes.entries()) {
      const result = results[i]!;
      staged(result);
      if (result.type !== "refused") {
        committing.push((ended) => {
          if (ended.type === "committed") watch(command, result);
          else if (ended.inDoubt) watch(command, undefined);
          committed(ended);
        });
      } else {
        watch(command, result);
        committed({ type: "failed", kind: "refused", detail: result.detail });
      }
    }
    this.#timers.after(this.#commitMs(writes.length), () => this.#commit(committing));
  }

  #commit(committing: QueuedWrite["committed"][]): void {
    if (this.#state === "crashed") return;
    const result = this.#engine.commit();
    this.#timers.after(this.#answerMs(), () => {
      if (this.#state === "crashed") return;
      for (const committed of committing) committed(result);
      this.#state = "idle";
      if (this.#looks.length + this.#writes.length > 0) this.#wake();
      else this.#rest();
    });
  }

  #rest(): void {
    this.#state = "idle";
    if (this.#closing === undefined) return;
    this.#engine.close();
    this.#closing();
    this.#closing = undefined;
  }
}

function unwatched(): void {}
