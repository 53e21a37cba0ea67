import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import {
  type CommitResult,
  type ShardEngine,
  StorageError,
  type WriteCommand,
} from "@coterie/shard-engine";
import type { SqliteStore } from "../sqlite-store.ts";
import { decodeCommand } from "./command-codec.ts";
import { FrameReader, FrameWriter } from "./frame.ts";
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
/** Results of reads are sent when they are this large, and not only with those of the whole batch. */
const PART_BYTES_MAX = 1 << 20;
const SPENT_MAX = 2;
/**
 * Number of batches before the thread returns to Node's event loop. (Node hands on up to 1,000 waiting messages before
 * it runs timers.)
 */
const BATCHES_A_TURN = 16;
/**
 * Before a batch larger than this, the outcome of the last commit is sent at once, not with the results of the batch.
 * Those can take some milliseconds.
 */
const TOLD_TOGETHER_BYTES_MAX = 128 << 10;

/** Rows that one step of the scrub checks, in about a millisecond. */
const SCRUB_ROWS = 256;

/** Pages that one step of a backup copies, in some milliseconds. Batches run between the steps. */
const BACKUP_STEP_PAGES = 256;

/** A frame of results that has begun. */
interface Part {
  readonly reply: FrameWriter;
  readonly contents: number;
  /** Where the number of answered frames stands. */
  readonly countAt: number;
}

/**
 * The thread of a shard. It commits in groups: everything that arrives while one transaction waits for the disk becomes
 * the next transaction. Reads and scans go first and see committed rows. The results of writes are sent before the
 * commit, so that the event loop can send the writes to the other replicas meanwhile. The outcome of the commit is sent
 * with the results of the next batch if that has arrived already, because each message wakes the event loop.
 */
export class ShardLoop {
  readonly #port: MessagePort;
  readonly #store: SqliteStore;
  readonly #engine: ShardEngine;
  /** Frames that were carried out. Their memory is used for the next replies, which are about as large. */
  #spent: ArrayBuffer[] = [];
  /** The outcome of the last batch with writes, if it has not been sent yet. */
  #untold: CommitResult | undefined;
  #closed = false;

  constructor(port: MessagePort, store: SqliteStore, engine: ShardEngine) {
    this.#port = port;
    this.#store = store;
    this.#engine = engine;
  }

  run(): void {
    this.#port.on("message", (message: ToThread) => this.#batches(message));
    this.#scrub();
  }

  #batches(first: ToThread): void {
    let message: ToThread | undefined = first;
    for (let batches = 1; message !== undefined; batches++) {
      this.#batch(message);
      message = batches < BATCHES_A_TURN ? this.#next() : undefined;
    }
    this.#tellCommitted();
  }

  #next(): ToThread | undefined {
    return receiveMessageOnPort(this.#port)?.message as ToThread | undefined;
  }

  #batch(first: ToThread): void {
    const frames: ArrayBuffer[] = [];
    const questions: Question[] = [];
    let bytes = 0;
    for (let message: ToThread | undefined = first; message !== undefined; ) {
      if (message instanceof ArrayBuffer) frames.push(message);
      else questions.push(message);
      bytes += message instanceof ArrayBuffer ? message.byteLength : 0;
      if (bytes > BATCH_BYTES_MAX) break;
      message = this.#next();
    }
    if (bytes > TOLD_TOGETHER_BYTES_MAX) this.#tellCommitted();
    if (frames.length > 0) this.#carryOut(frames);
    if (questions.length > 0) this.#tellCommitted();
    for (const question of questions) this.#answer(question);
  }

  #carryOut(frames: ArrayBuffer[]): void {
    const { reply, writes } = this.#answerReads(frames);
    for (const [i, staged] of this.#engine.stageAll(writes).entries()) {
      const command = writes[i]!;
      const sent = command.type === "merge" ? command.versions : undefined;
      encodeStaged(reply, staged, sent);
    }
    this.#post(reply);
    this.#spent = frames.slice(-SPENT_MAX);
    const result = this.#engine.commit();
    if (writes.length > 0) this.#untold = result;
  }

  #tellCommitted(): void {
    if (this.#untold === undefined) return;
    const frame = new FrameWriter(new ArrayBuffer(COMMITTED_BYTES));
    this.#writeCommitted(frame, COMMITTED, this.#untold);
    this.#post(frame);
  }

  #writeCommitted(frame: FrameWriter, contents: number, result: CommitResult): void {
    frame.uint8(contents);
    encodeCommitted(frame, result);
    this.#untold = undefined;
  }

  /**
   * Answers the reads and scans at once. Large results are sent in parts, so that one answer does not keep all values
   * in memory. Returns the frame with the last of them, for the results of the writes, and the writes.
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
        // The reply is full. It goes out now, marked as a part that has only results of reads.
        reply.patchUint8(0, part.contents - RESULTS + READS);
        reply.patchUint32(part.countAt, reads);
        this.#post(reply);
        part = this.#beginResults(frames.length);
        reads = 0;
      }
    }
    return { reply: part.reply, writes };
  }

  #beginResults(frames: number): Part {
    const reply = new FrameWriter(this.#spent.pop() ?? new ArrayBuffer(REPLY_BYTES));
    const contents = this.#untold === undefined ? RESULTS : COMMITTED + RESULTS;
    if (this.#untold === undefined) reply.uint8(contents);
    else this.#writeCommitted(reply, contents, this.#untold);
    const countAt = reply.length;
    reply.uint32(frames);
    return { reply, contents, countAt };
  }

  #answer({ id, ask }: Question): void {
    switch (ask.type) {
      case "meta":
        this.#tell(id, { type: "answer", answer: this.#engine.meta(ask.prefix) });
        this.#engine.commit();
        break;
      case "hints":
        this.#tell(id, { type: "answer", answer: this.#engine.hints(ask.scan) });
        this.#engine.commit();
        break;
      case "merkle":
        this.#tell(id, { type: "answer", answer: this.#engine.merkle(ask.question) });
        this.#engine.commit();
        break;
      case "scanLinearizableKeys":
        this.#tell(id, { type: "answer", answer: this.#engine.scanLinearizableKeys(ask.scan) });
        this.#engine.commit();
        break;
      case "collection":
        this.#tell(id, { type: "answer", answer: this.#engine.collection(ask.question) });
        this.#engine.commit();
        break;
      case "stats":
        this.#tell(id, { type: "stats", stats: this.#engine.stats() });
        break;
      case "backUp":
        void this.#backUp(id, ask.file);
        break;
      case "close":
        this.#closed = true;
        this.#tell(id, { type: "stats", stats: this.#engine.stats() });
        this.#engine.close();
        this.#port.close();
    }
  }

  async #backUp(id: number, file: string): Promise<void> {
    try {
      await this.#store.backUp(file, BACKUP_STEP_PAGES);
      this.#tell(id, { type: "done" });
    } catch (error) {
      // Whatever the error is, it must not end the shard.
      const kind = error instanceof StorageError ? error.kind : "io";
      this.#tell(id, { type: "failed", kind, message: (error as Error).message });
    }
  }

  #scrub(): void {
    if (this.#closed) return;
    // The timer must not keep a closed thread alive.
    setTimeout(() => this.#scrub(), this.#engine.scrub(SCRUB_ROWS)).unref();
  }

  #post(frame: FrameWriter): void {
    this.#port.postMessage(frame.buffer, [frame.buffer]);
  }

  #tell(id: number, result: Answer["result"]): void {
    this.#port.postMessage({ id, result } satisfies Answer);
  }
}
