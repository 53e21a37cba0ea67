import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import { assert } from "@coterie/core";
import {
  type CommitResult,
  refused,
  type ShardEngine,
  type Staged,
  StorageError,
  type WriteCommand,
} from "@coterie/shard-engine";
import type { SqliteStore } from "../sqlite-store.ts";
import { collectBuffersAfter } from "./buffer-collector.ts";
import { decodeCommand } from "./command-codec.ts";
import { FrameReader, FrameWriter, freeFrames, USUAL_FRAME_BYTES_MAX } from "./frame.ts";
import {
  type Answer,
  COMMITTED,
  type Question,
  READS,
  RESULTS,
  type ToThread,
} from "./protocol.ts";
import {
  encodeCommitted,
  encodeReadLinearizableResult,
  encodeReadResult,
  encodeScanResult,
  encodeStaged,
} from "./result-codec.ts";

/** A batch takes no further frame after this many bytes. That limits how long its first command waits. */
const BATCH_BYTES_MAX = 4 << 20;
const REPLY_BYTES = 16 << 10;
const COMMITTED_BYTES = 256;
/** When the results of reads reach this size, they are sent without waiting for the rest of the batch. */
const PART_BYTES_MAX = 1 << 20;
const REUSABLE_BUFFERS_MAX = 2;
/**
 * After this many batches, the thread returns to its own event loop. Node then delivers up to 1,000 waiting messages
 * before it runs timers.
 */
const BATCHES_PER_TURN = 16;
/** A batch larger than this can take milliseconds. So the outcome of the previous commit does not wait for it. */
const PIGGYBACK_BYTES_MAX = 128 << 10;

/** Rows that one step of the scrub checks, in about a millisecond. */
const SCRUB_ROWS = 256;

/** Pages that one step of a backup copies, in some milliseconds. Batches run between the steps. */
const BACKUP_STEP_PAGES = 256;

/** A reply frame that is being written. */
interface OpenReply {
  readonly reply: FrameWriter;
  /** The first byte of the frame: flags that say what it contains. */
  readonly contents: number;
  /** The offset at which the reply says how many frames of commands it answers. */
  readonly countAt: number;
}

/**
 * The loop that runs in a shard's thread. It does *group commit*: all commands that arrive during one commit form the
 * next batch, and share one transaction. For each batch, it
 * 1. answers the reads and scans, which see only committed rows,
 * 2. applies the writes and sends their results, so that the event loop can send copies to other replicas at once,
 * 3. commits, and waits for the disk.
 *
 * Each message wakes the event loop. So if the next batch is already waiting, the outcome of step 3 is sent together
 * with the results of that batch.
 */
export class ShardLoop {
  readonly #port: MessagePort;
  readonly #store: SqliteStore;
  readonly #engine: ShardEngine;
  /** Buffers of finished command frames. They are reused for replies, which have about the same size. */
  #reusableBuffers: ArrayBuffer[] = [];
  /** The outcome of the last batch with writes, if it has not been sent yet. */
  #unsentCommit: CommitResult | undefined;
  #closed = false;

  constructor(port: MessagePort, store: SqliteStore, engine: ShardEngine) {
    this.#port = port;
    this.#store = store;
    this.#engine = engine;
  }

  run(): void {
    this.#port.on("message", (message: ToThread) => this.#runBatches(message));
    this.#scrub();
    this.#maintain();
    this.#shrink();
  }

  #runBatches(first: ToThread): void {
    let message: ToThread | undefined = first;
    for (let batches = 1; message !== undefined; batches++) {
      this.#runBatch(message);
      message = batches < BATCHES_PER_TURN ? this.#nextMessage() : undefined;
    }
    this.#sendCommitted();
  }

  #nextMessage(): ToThread | undefined {
    return receiveMessageOnPort(this.#port)?.message as ToThread | undefined;
  }

  #runBatch(first: ToThread): void {
    const frames: ArrayBuffer[] = [];
    const questions: (Question | Question[])[] = [];
    let bytes = 0;
    for (let message: ToThread | undefined = first; message !== undefined; ) {
      if (message instanceof ArrayBuffer) frames.push(message);
      else questions.push(message);
      bytes += message instanceof ArrayBuffer ? message.byteLength : 0;
      if (bytes > BATCH_BYTES_MAX) break;
      message = this.#nextMessage();
    }
    if (bytes > PIGGYBACK_BYTES_MAX) this.#sendCommitted();
    if (frames.length > 0) this.#applyAndCommit(frames);
    if (questions.length > 0 || this.#store.isBehind) this.#sendCommitted();
    if (this.#store.isBehind) this.#store.catchUp();
    for (const asked of questions) {
      if (Array.isArray(asked)) this.#answerTogether(asked);
      else this.#answer(asked);
    }
    collectBuffersAfter(bytes);
  }

  /** Carries out one batch: the reads, then the writes, then one commit for all of them. */
  #applyAndCommit(frames: ArrayBuffer[]): void {
    const { reply, writes } = this.#answerReads(frames);
    for (const [i, staged] of this.#stage(writes).entries()) {
      const command = writes[i]!;
      const sent = command.type === "merge" ? command.versions : undefined;
      encodeStaged(reply, staged, sent);
    }
    // Send the results before the commit, so that the copies reach other replicas while this shard commits.
    this.#post(reply);
    this.#reusableBuffers = frames
      .filter(({ byteLength }) => byteLength <= USUAL_FRAME_BYTES_MAX)
      .slice(-REUSABLE_BUFFERS_MAX);
    // This waits for the disk. Commands that arrive meanwhile form the next batch.
    const result = this.#engine.commit();
    // Frees the reserve at once, so that the next command finds room.
    if (result.type === "failed" && result.kind === "full") this.#store.maintain();
    if (writes.length > 0) this.#unsentCommit = result;
    const large = frames.filter(({ byteLength }) => byteLength > USUAL_FRAME_BYTES_MAX);
    if (large.length > 0) freeFrames(large);
  }

  /** On a full disk, new data is refused command by command. So it cannot fail the batch that stores a drop. */
  #stage(writes: readonly WriteCommand[]): Staged[] {
    const detail = this.#store.whyFull;
    if (detail === undefined) return this.#engine.stageAll(writes);
    const staged = this.#engine.stageAll(writes.filter((command) => !addsData(command)));
    return writes.map((command) =>
      addsData(command) ? refused("storage", detail) : staged.shift()!,
    );
  }

  #sendCommitted(): void {
    if (this.#unsentCommit === undefined) return;
    const frame = new FrameWriter(new ArrayBuffer(COMMITTED_BYTES));
    this.#writeCommitted(frame, COMMITTED, this.#unsentCommit);
    this.#post(frame);
  }

  #writeCommitted(frame: FrameWriter, contents: number, result: CommitResult): void {
    frame.uint8(contents);
    encodeCommitted(frame, result);
    this.#unsentCommit = undefined;
  }

  /**
   * Answers the reads and scans of a batch. Large results are sent in parts, so that one answer does not keep all
   * values in memory. Returns the writes of the batch, and the unsent reply to which the caller adds their results.
   */
  #answerReads(frames: readonly ArrayBuffer[]): { reply: FrameWriter; writes: WriteCommand[] } {
    const writes: WriteCommand[] = [];
    let part = this.#beginResults(frames.length);
    let reads = 0;
    for (const frame of frames) {
      const reader = new FrameReader(frame);
      for (let left = reader.uint32(); left > 0; left--) {
        const command = decodeCommand(reader);
        const { reply } = part;
        if (command.type === "read") encodeReadResult(reply, this.#engine.read(command.read));
        else if (command.type === "scan") encodeScanResult(reply, this.#engine.scan(command.scan));
        else if (command.type === "readLinearizableKey") {
          encodeReadLinearizableResult(reply, this.#engine.readLinearizableKey(command.read));
        } else {
          writes.push(command);
          continue;
        }
        reads++;
        if (reply.length < PART_BYTES_MAX) continue;
        // The reply is full, and goes out now. Its first byte says READS instead of RESULTS (see `FromThread`).
        reply.patchUint8(0, (part.contents & ~RESULTS) | READS);
        reply.patchUint32(part.countAt, reads);
        this.#post(reply);
        part = this.#beginResults(frames.length);
        reads = 0;
      }
    }
    return { reply: part.reply, writes };
  }

  #beginResults(frames: number): OpenReply {
    const reply = new FrameWriter(this.#reusableBuffers.pop() ?? new ArrayBuffer(REPLY_BYTES));
    const contents = this.#unsentCommit === undefined ? RESULTS : COMMITTED + RESULTS;
    if (this.#unsentCommit === undefined) reply.uint8(contents);
    else this.#writeCommitted(reply, contents, this.#unsentCommit);
    const countAt = reply.length;
    reply.uint32(frames);
    return { reply, contents, countAt };
  }

  #answerTogether(questions: readonly Question[]): void {
    if (this.#closed) return;
    const answers = questions.map(({ id, ask }): Answer => {
      assert(ask.type === "ask", "only questions about data are gathered");
      return { id, result: { type: "answer", answer: this.#engine.ask(ask.kind, ask.question) } };
    });
    this.#port.postMessage(answers);
    this.#engine.commit();
  }

  #answer({ id, ask }: Question): void {
    switch (ask.type) {
      case "ask":
        this.#sendAnswer(id, { type: "answer", answer: this.#engine.ask(ask.kind, ask.question) });
        // Ends the transaction in which the answer was read.
        this.#engine.commit();
        break;
      case "stats":
        this.#sendAnswer(id, { type: "stats", stats: this.#engine.stats() });
        break;
      case "backUp":
        void this.#backUp(id, ask.file);
        break;
      case "close":
        this.#closed = true;
        this.#sendAnswer(id, { type: "stats", stats: this.#engine.stats() });
        this.#engine.close();
        this.#port.close();
    }
  }

  async #backUp(id: number, file: string): Promise<void> {
    try {
      await this.#store.backUp(file, BACKUP_STEP_PAGES);
      this.#sendAnswer(id, { type: "done" });
    } catch (error) {
      // Whatever the error is, it must not end the shard.
      const kind = error instanceof StorageError ? error.kind : "io";
      this.#sendAnswer(id, { type: "failed", kind, message: (error as Error).message });
    }
  }

  #scrub(): void {
    if (this.#closed) return;
    // The timer must not keep a closed thread alive.
    setTimeout(() => this.#scrub(), this.#engine.scrub(SCRUB_ROWS)).unref();
  }

  #maintain(): void {
    if (!this.#closed) setTimeout(() => this.#maintain(), this.#store.maintain()).unref();
  }

  #shrink(): void {
    if (this.#closed) return;
    setTimeout(() => this.#shrink(), this.#store.shrink(performance.now())).unref();
  }

  #post(frame: FrameWriter): void {
    this.#port.postMessage(frame.buffer, [frame.buffer]);
  }

  #sendAnswer(id: number, result: Answer["result"]): void {
    this.#port.postMessage({ id, result } satisfies Answer);
  }
}

function addsData(command: WriteCommand): boolean {
  if (command.type === "linearizable") return command.step !== "drop" && command.step !== "forget";
  return command.type === "mint" || command.type === "merge" || command.type === "keepHint";
}
