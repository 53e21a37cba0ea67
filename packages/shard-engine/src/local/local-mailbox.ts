import type { Timers } from "@coterie/core";
import type {
  LinearizableRead,
  ReadLinearizableCommand,
} from "../commands/linearizable-commands.ts";
import type { Refused } from "../commands/refusal.ts";
import type {
  ReadCommand,
  ReadResult,
  ScanCommand,
  ScanResult,
  ShardStats,
  WriteCommand,
} from "../commands/shard-commands.ts";
import {
  type BatchWatch,
  promisedRead,
  type ReadListener,
  refuseWrite,
  StagedWrites,
  type WriteListener,
} from "../commands/shard-listeners.ts";
import type { ShardMailbox } from "../commands/shard-mailbox.ts";
import type { AnswerTo, QuestionKind, QuestionOf } from "../commands/shard-questions.ts";
import type { ShardEngine } from "../shard-engine.ts";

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
  readonly listener: WriteListener;
}

/**
 * A shard without a thread of its own, for tests and the simulator. It has the batches, the order and the delays of a
 * shard in a worker. Reads wait while a batch commits, as they would for a busy worker.
 */
export class LocalMailbox implements ShardMailbox {
  readonly #staged = new StagedWrites();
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
    this.#engine = engine;
    this.#timers = options.timers;
    this.#commitMs = options.commitMs ?? (() => 0);
    this.#answerMs = options.answerMs ?? (() => 0);
    if (options.scrubRows !== undefined) this.#scrub(options.scrubRows);
  }

  watchBatches(watch: BatchWatch): void {
    this.#staged.watches.push(watch);
  }

  readFor(command: ReadCommand, listener: ReadListener): ReadResult | undefined {
    return this.#lookFor(() => this.#engine.read(command), listener);
  }

  scan(command: ScanCommand): Promise<ScanResult> {
    return this.#look(() => this.#engine.scan(command));
  }

  ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): Promise<AnswerTo<K>> {
    return this.#look(() => this.#engine.ask(kind, question));
  }

  readKeyFor(
    command: ReadLinearizableCommand,
    listener: ReadListener<LinearizableRead>,
  ): LinearizableRead | undefined {
    return this.#lookFor(() => this.#engine.readLinearizableKey(command), listener);
  }

  /** Works after the engine was closed, too, because the sums are in memory. */
  stats(): Promise<ShardStats> {
    if (this.#state === "crashed") return new Promise(() => {});
    return Promise.resolve(this.#engine.stats());
  }

  writeFor(command: WriteCommand, listener: WriteListener): void {
    if (this.#closed !== undefined) refuseWrite(listener, this.#refusal());
    else {
      this.#writes.push({ command, listener });
      this.#wake();
    }
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      this.#closing = resolve;
      if (this.#state === "idle") this.#goOn();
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

  #lookFor<T>(look: () => T, listener: ReadListener<T>): Refused | undefined {
    if (this.#closed !== undefined) return this.#refusal();
    this.#looks.push(() => listener.onRead(look()));
    this.#wake();
    return undefined;
  }

  #look<T>(look: () => T): Promise<T | Refused> {
    return Promise.resolve(promisedRead<T | Refused>((listener) => this.#lookFor(look, listener)));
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
      this.#goOn();
      return;
    }
    const results = this.#engine.stageAll(writes.map(({ command }) => command));
    for (const [i, { command, listener }] of writes.entries()) {
      this.#staged.add(command, results[i]!, listener);
    }
    this.#timers.after(this.#commitMs(writes.length), () => this.#commit());
  }

  #commit(): void {
    if (this.#state === "crashed") return;
    const result = this.#engine.commit();
    this.#timers.after(this.#answerMs(), () => {
      if (this.#state === "crashed") return;
      this.#staged.end(result);
      this.#goOn();
    });
  }

  /** Runs what has arrived during a batch. Without that, the shard rests, or ends if it is closing. */
  #goOn(): void {
    if (this.#state === "crashed") return;
    this.#state = "idle";
    if (this.#looks.length + this.#writes.length > 0) this.#wake();
    else if (this.#closing !== undefined) {
      this.#engine.close();
      this.#closing();
      this.#closing = undefined;
    }
  }
}
