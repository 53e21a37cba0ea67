// How a shard's results reach the event loop: mailboxes call listeners, in the order of the shard's work. A listener is
// usually the caller's own record of its request. It must not throw, and it may give the shard further commands.

import type { Refused } from "./refusal.ts";
import type { CommitResult, ReadResult, Staged, WriteCommand } from "./shard-commands.ts";

/** Hears both results of a write, each once and in this order. A refusal may come before `writeFor` has returned. */
export interface WriteListener<Commit extends CommitResult = CommitResult> {
  /** The result in the open transaction, before it is on disk. The other replicas are sent it now. */
  onStaged?(staged: Staged): void;
  /** Whether the write is durable. After a refusal it has failed, with the kind `refused`. */
  onCommitted(commit: Commit, staged: Staged): void;
}

export interface ReadListener<Result = ReadResult> {
  onRead(result: Result): void;
}

/** A write that has committed or was refused. `staged` is undefined if it is in doubt whether it has committed. */
export interface EndedWrite {
  readonly command: WriteCommand;
  readonly staged: Staged | undefined;
}

/** Hears of each batch of a shard, before the listeners of its writes do. */
export interface BatchWatch {
  /** The batch is staged, and the shard waits for its disk. */
  onSyncBegan?(): void;
  onSyncEnded?(): void;
  onWrites?(writes: readonly EndedWrite[]): void;
}

/** Ends a write that does not reach the shard. */
export function refuseWrite(listener: WriteListener, refusal: Refused): void {
  listener.onStaged?.(refusal);
  listener.onCommitted({ type: "failed", kind: "refused", detail: refusal.detail }, refusal);
}

/** The writes that a shard has staged, until their batch commits. */
export class StagedWrites {
  readonly watches: BatchWatch[] = [];
  #writes: { command: WriteCommand; staged: Staged; listener: WriteListener }[] = [];
  /** A batch in which all writes were refused is committed too, and may wait for the disk. */
  #isSyncing = false;

  get length(): number {
    return this.#writes.length;
  }

  add(command: WriteCommand, staged: Staged, listener: WriteListener): void {
    if (!this.#isSyncing) for (const watch of this.watches) watch.onSyncBegan?.();
    this.#isSyncing = true;
    if (staged.type === "refused") {
      this.#tell([{ command, staged }]);
      refuseWrite(listener, staged);
    } else {
      this.#writes.push({ command, staged, listener });
      listener.onStaged?.(staged);
    }
  }

  end(commit: CommitResult): void {
    if (this.#isSyncing) for (const watch of this.watches) watch.onSyncEnded?.();
    this.#isSyncing = false;
    const writes = this.#writes;
    if (writes.length === 0) return;
    this.#writes = [];
    if (commit.type === "committed") this.#tell(writes);
    else if (commit.inDoubt)
      this.#tell(writes.map(({ command }) => ({ command, staged: undefined })));
    for (const { listener, staged } of writes) listener.onCommitted(commit, staged);
  }

  #tell(writes: readonly EndedWrite[]): void {
    for (const watch of this.watches) watch.onWrites?.(writes);
  }
}

/** The promises of a write, for background work. They never reject. */
export class PromisedWrite<Commit extends CommitResult = CommitResult>
  implements WriteListener<Commit>
{
  onStaged!: (staged: Staged) => void;
  onCommitted!: (commit: Commit) => void;
  readonly staged: Promise<Staged> = new Promise((resolve) => {
    this.onStaged = resolve;
  });
  readonly committed: Promise<Commit> = new Promise((resolve) => {
    this.onCommitted = resolve;
  });
}

export function promisedWrite<Command, Commit extends CommitResult>(
  to: { writeFor(command: Command, listener: WriteListener<Commit>): void },
  command: NoInfer<Command>,
): PromisedWrite<Commit> {
  const write = new PromisedWrite<Commit>();
  to.writeFor(command, write);
  return write;
}

/** The result of a read if it is known at once, and otherwise its promise. */
export function promisedRead<Result>(
  read: (listener: ReadListener<Result>) => Result | undefined,
): Result | Promise<Result> {
  const listener: ReadListener<Result> = { onRead: () => {} };
  return (
    read(listener) ??
    new Promise((resolve) => {
      listener.onRead = resolve;
    })
  );
}
