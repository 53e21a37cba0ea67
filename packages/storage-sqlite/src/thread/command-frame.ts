import type {
  CommitResult,
  Refused,
  ShardWrite,
  Staged,
  WriteCommand,
  WriteWatch,
} from "@coterie/shard-engine";
import { type FrameReader, FrameWriter } from "./frame.ts";
import { LazyPromise } from "./lazy-promise.ts";
import { END } from "./protocol.ts";

/** A read or scan that waits for its result. */
export interface PendingRead {
  readonly answer: (frame: FrameReader) => void;
  readonly refuse: (refused: Refused) => void;
}

/**
 * A write that is sent to the shard, and its two results. Most callers wait for only one of them, so a promise is
 * created only when it is asked for.
 */
export class PendingWrite implements ShardWrite {
  readonly #command: WriteCommand;
  readonly #watch: WriteWatch | undefined;
  readonly #staged = new LazyPromise<Staged>();
  readonly #committed = new LazyPromise<CommitResult>();

  constructor(command: WriteCommand, watch: WriteWatch | undefined) {
    this.#command = command;
    this.#watch = watch;
  }

  get staged(): Promise<Staged> {
    return this.#staged.promise;
  }

  get committed(): Promise<CommitResult> {
    return this.#committed.promise;
  }

  /** The versions of a merge. Undefined for other commands. */
  get sent(): Uint8Array | undefined {
    return this.#command.type === "merge" ? this.#command.versions : undefined;
  }

  stagedAs(result: Staged): void {
    this.#staged.settle(result);
  }

  /** Call this after `stagedAs`. */
  committedAs(result: CommitResult): void {
    const staged = this.#staged.result!;
    if (result.type === "committed" || staged.type === "refused") {
      this.#watch?.(this.#command, staged);
    } else if (result.inDoubt) this.#watch?.(this.#command, undefined);
    this.#committed.settle(result);
  }
}

/** Commands that go to the shard's thread together. */
export class CommandFrame {
  /** The number of its commands that have no result yet. */
  open = 0;
  readonly #writer: FrameWriter;

  constructor(capacityBytes: number) {
    this.#writer = new FrameWriter(new ArrayBuffer(capacityBytes));
  }

  get bytes(): number {
    return this.#writer.length;
  }

  /** Returns the writer for the command with this id. */
  add(id: number): FrameWriter {
    this.open++;
    this.#writer.uint32(id);
    return this.#writer;
  }

  /** Returns the bytes, ready to be transferred. */
  finish(): ArrayBuffer {
    this.#writer.uint32(END);
    return this.#writer.buffer;
  }
}
