import type { Clock } from "@coterie/core";
import type { ReadListener, ShardMailbox } from "@coterie/shard-engine";
import type { RowListener } from "./quorum-write-gate.ts";

/** A `question` is a range or a scan of an index. It may take long on a sound shard. */
export type WorkKind = "read" | "write" | "question";

/** Hears of the work that is followed. */
export interface WorkWatch {
  began(kind: WorkKind, monotonicMs: number): void;
  /** The shard has answered a read, or staged a write. `queueMs` is the wait for that, without the time of syncs. */
  answered(queueMs: number, monotonicMs: number): void;
  /** For a write, this is the end of its commit. */
  ended(kind: WorkKind, beganMs: number, monotonicMs: number): void;
}

/** The time that one shard has spent between staging its batches and committing them. */
interface Syncs {
  running: number;
  sinceMs: number;
  endedMs: number;
}

interface Followed {
  readonly kind: WorkKind;
  readonly syncs: Syncs;
  readonly beganMs: number;
  readonly syncedMs: number;
}

/** Times the work of this node's shards. To follow one piece of each kind at a time is enough, and costs little. */
export class WorkFollower {
  readonly isFollowing: Record<WorkKind, boolean> = { read: false, write: false, question: false };
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #watch: WorkWatch;
  readonly #syncs = new Map<ShardMailbox, Syncs>();
  #question: Followed | undefined;

  constructor(
    shards: readonly ShardMailbox[],
    clock: Pick<Clock, "monotonicMs">,
    watch: WorkWatch,
  ) {
    this.#clock = clock;
    this.#watch = watch;
    for (const shard of shards) {
      const syncs = { running: 0, sinceMs: 0, endedMs: 0 };
      this.#syncs.set(shard, syncs);
      shard.watchBatches({
        onSyncBegan: () => {
          if (syncs.running++ === 0) syncs.sinceMs = clock.monotonicMs();
        },
        onSyncEnded: () => {
          if (syncs.running > 0 && --syncs.running === 0)
            syncs.endedMs += clock.monotonicMs() - syncs.sinceMs;
        },
      });
    }
  }

  /** Returns the listener to give to the shard. */
  write(shard: ShardMailbox, listener: RowListener): RowListener {
    const work = this.#begin("write", shard);
    return {
      onStaged: (staged) => {
        this.#answered(work);
        listener.onStaged?.(staged);
      },
      onCommitted: (commit, staged) => {
        this.#end(work, this.#clock.monotonicMs());
        listener.onCommitted(commit, staged);
      },
    };
  }

  /** Calls `read`, a method of the shard, and follows it unless its result is known at once. */
  read<Command, Result>(
    shard: ShardMailbox,
    read: (command: Command, listener: ReadListener<Result>) => Result | undefined,
    command: Command,
    listener: ReadListener<Result>,
  ): Result | undefined {
    const known = read.call(shard, command, {
      onRead: (result) => {
        this.#end(work!, this.#answered(work!));
        listener.onRead(result);
      },
    });
    const work = known === undefined ? this.#begin("read", shard) : undefined;
    return known;
  }

  question(shard: ShardMailbox, answer: Promise<unknown>): void {
    const work = this.#begin("question", shard);
    this.#question = work;
    const end = (): void => this.#end(work, this.#answered(work));
    answer.then(end, end);
  }

  /** How long the question that is followed has waited so far. 0 without one. */
  questionWaitMs(monotonicMs: number): number {
    return this.isFollowing.question ? waitMsOf(this.#question!, monotonicMs) : 0;
  }

  #begin(kind: WorkKind, shard: ShardMailbox): Followed {
    const syncs = this.#syncs.get(shard)!;
    const beganMs = this.#clock.monotonicMs();
    this.isFollowing[kind] = true;
    this.#watch.began(kind, beganMs);
    return { kind, syncs, beganMs, syncedMs: syncedMsAt(syncs, beganMs) };
  }

  /** Returns the time. */
  #answered(work: Followed): number {
    const monotonicMs = this.#clock.monotonicMs();
    this.#watch.answered(waitMsOf(work, monotonicMs), monotonicMs);
    return monotonicMs;
  }

  #end({ kind, beganMs }: Followed, monotonicMs: number): void {
    this.isFollowing[kind] = false;
    this.#watch.ended(kind, beganMs, monotonicMs);
  }
}

/** A shard answers only between its syncs, and a wait for those is no load. */
function waitMsOf({ syncs, beganMs, syncedMs }: Followed, monotonicMs: number): number {
  return monotonicMs - beganMs - (syncedMsAt(syncs, monotonicMs) - syncedMs);
}

function syncedMsAt({ running, sinceMs, endedMs }: Syncs, monotonicMs: number): number {
  return running === 0 ? endedMs : endedMs + monotonicMs - sinceMs;
}
