import type { Worker } from "node:worker_threads";
import { systemTimers, type Timers, TRAFFIC } from "@coterie/core";
import {
  type AnswerTo,
  type BatchWatch,
  type CommitResult,
  type LinearizableRead,
  type QuestionKind,
  type QuestionOf,
  type ReadCommand,
  type ReadLinearizableCommand,
  type ReadListener,
  type ReadResult,
  type RefusalReason,
  type Refused,
  refuseWrite,
  type ScanCommand,
  type ScanResult,
  type ShardMailbox,
  type ShardStats,
  StagedWrites,
  StorageError,
  type WriteCommand,
  type WriteListener,
} from "@coterie/shard-engine";
import { collectBuffersAfter } from "./buffer-collector.ts";
import {
  encodeReadCommand,
  encodeReadLinearizableCommand,
  encodeScanCommand,
  encodeWriteCommand,
} from "./command-codec.ts";
import { FrameReader, FrameWriter, USUAL_FRAME_BYTES_MAX } from "./frame.ts";
import type { MailboxLimits } from "./mailbox-limits.ts";
import { type Answer, END, type FromThread, type Question, type ThreadData } from "./protocol.ts";
import { Questions } from "./questions.ts";
import {
  decodeReadLinearizableResult,
  decodeReadResult,
  decodeScanResult,
  decodeStaged,
} from "./result-codec.ts";
import { startThread } from "./start-thread.ts";

/**
 * Limit for unanswered frames while the thread works: one that it works on, and one that waits for it. Later commands
 * gather in the next frame, so frames grow with the load. While the thread waits for the disk there is no limit, and
 * every turn of the event loop sends its frame. All of these form the next batch. (With the limit, the commands of the
 * third turn would miss that batch. Measured: 6 % more rows per commit with 64 writers, 19 % with 256.)
 */
const UNANSWERED_MAX = 2;
const FRAME_BYTES_MIN = 1024;

/** Commands that go to the thread together. */
interface CommandFrame {
  readonly writer: FrameWriter;
  /** The number of its commands that have no result yet. */
  open: number;
}

/** A command without a result: a write, or a read with the decoder of its result. */
type OpenCommand = { readonly frame: CommandFrame } & (
  | { readonly work: WriteCommand; readonly listener: WriteListener }
  | { readonly work: (reply: FrameReader) => unknown; readonly listener: ReadListener<unknown> }
);

/** A shard in its own thread. The event loop never waits for its disk. */
export class WorkerMailbox implements ShardMailbox {
  readonly #staged = new StagedWrites();
  /** Resolves when the thread has ended, because of `close` or by itself. */
  readonly ended: Promise<void>;
  readonly #worker: Worker;
  readonly #commandsMax: number;
  readonly #bytesMax: number;
  readonly #onFailure: (error: Error) => void;
  /** The frame in which the next commands gather. */
  #frame: CommandFrame | undefined;
  #flushing = false;
  #frameBytes = FRAME_BYTES_MIN;
  /** The number of frames that were sent, and that the thread has not taken yet. */
  #unanswered = 0;
  /** The commands without a result, each at its id minus 1. A `Map` would keep finished ones: see `TransientMap`. */
  readonly #open: (OpenCommand | undefined)[] = [];
  readonly #freeIds: number[] = [];
  #bytes = 0;
  readonly #questions: Questions;
  readonly #timers: Timers;
  #stats!: ShardStats;
  #state: "open" | "closing" | "gone" = "open";
  #closed: Promise<void> | undefined;

  /**
   * Starts the thread. Throws `StorageError` if it cannot open its file. `onFailure` is called if the thread ends by
   * itself, which is a bug. The shard then refuses everything as `closed`.
   */
  static async open(
    data: ThreadData,
    limits: MailboxLimits,
    onFailure: (error: Error) => void,
  ): Promise<WorkerMailbox> {
    const worker = await startThread(data);
    const mailbox = new WorkerMailbox(worker, limits, onFailure);
    await mailbox.stats();
    return mailbox;
  }

  private constructor(
    worker: Worker,
    {
      commandsMax = TRAFFIC.shard.commandsMax,
      bytesMax = TRAFFIC.shard.bytesMax,
      timers = systemTimers,
    }: MailboxLimits,
    onFailure: (error: Error) => void,
  ) {
    this.#worker = worker;
    this.#timers = timers;
    this.#commandsMax = commandsMax;
    this.#bytesMax = bytesMax;
    this.#onFailure = onFailure;
    this.#questions = new Questions((question) => worker.postMessage(question));
    worker.on("message", (message: FromThread) => this.#receive(message));
    // An error can arrive before the results that the thread has sent earlier. The end comes after them.
    let fault: Error | undefined;
    worker.on("error", (error: Error) => {
      fault = error;
    });
    this.ended = new Promise((resolve) => {
      worker.on("exit", () => {
        this.#fail(fault ?? new Error(GONE));
        resolve();
      });
    });
  }

  writeFor(command: WriteCommand, listener: WriteListener): void {
    const refused = this.#unavailable();
    if (refused !== undefined) refuseWrite(listener, refused);
    else encodeWriteCommand(this.#add({ frame: this.#gather(), work: command, listener }), command);
  }

  watchBatches(watch: BatchWatch): void {
    this.#staged.watches.push(watch);
  }

  readFor(command: ReadCommand, listener: ReadListener): ReadResult | undefined {
    return this.#look(encodeReadCommand, command, decodeReadResult, listener);
  }

  readKeyFor(
    command: ReadLinearizableCommand,
    listener: ReadListener<LinearizableRead>,
  ): LinearizableRead | undefined {
    return this.#look(
      encodeReadLinearizableCommand,
      command,
      decodeReadLinearizableResult,
      listener,
    );
  }

  scan(command: ScanCommand): Promise<ScanResult> {
    return new Promise((onRead) => {
      const refused = this.#look(encodeScanCommand, command, decodeScanResult, { onRead });
      if (refused !== undefined) onRead(refused);
    });
  }

  async ask<K extends QuestionKind>(kind: K, question: QuestionOf<K>): Promise<AnswerTo<K>> {
    const refused = this.#unavailable();
    if (refused !== undefined) return refused;
    const result = await this.#ask({ type: "ask", kind, question });
    return result?.type === "answer" ? result.answer : this.#refusal("closed", GONE);
  }

  /** After the shard was closed, these are the last ones that were read. */
  async stats(): Promise<ShardStats> {
    if (this.#state === "open") {
      const result = await this.#ask({ type: "stats" });
      if (result?.type === "stats") this.#stats = result.stats;
    }
    return this.#stats;
  }

  /**
   * Copies the shard's file while it is in use. The copy has what is committed when the copying ends. Throws
   * `StorageError`.
   */
  async backUp(file: string): Promise<void> {
    const result = this.#state === "open" ? await this.#ask({ type: "backUp", file }) : undefined;
    if (result === undefined) throw new StorageError("io", GONE);
    if (result.type === "failed") throw new StorageError(result.kind, result.message);
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    if (this.#state === "gone") return;
    this.#state = "closing";
    const last = await this.#ask({ type: "shutDown" });
    if (last?.type === "stats") this.#stats = last.stats;
    await this.ended;
  }

  #look<Command, Result>(
    encode: (frame: FrameWriter, command: Command) => void,
    command: Command,
    decode: (reply: FrameReader) => Result | Refused,
    listener: ReadListener<Result | Refused>,
  ): Refused | undefined {
    const refused = this.#unavailable();
    if (refused !== undefined) return refused;
    encode(this.#add({ frame: this.#gather(), work: decode, listener }), command);
    return undefined;
  }

  /** The frame for the next command. It is sent at the end of this tick, or later if too many are unanswered. */
  #gather(): CommandFrame {
    if (!this.#flushing) {
      this.#flushing = true;
      this.#timers.endOfTurn(() => {
        this.#flushing = false;
        const waitsForDisk = this.#staged.length > 0;
        if (waitsForDisk || this.#unanswered < UNANSWERED_MAX) this.#flush();
      });
    }
    this.#frame ??= { writer: new FrameWriter(new ArrayBuffer(this.#frameBytes)), open: 0 };
    return this.#frame;
  }

  /** Gives the command an id, and returns the writer for the rest of it. */
  #add(command: OpenCommand): FrameWriter {
    const id = this.#freeIds.pop() ?? this.#open.length + 1;
    this.#open[id - 1] = command;
    command.frame.open++;
    command.frame.writer.uint32(id);
    return command.frame.writer;
  }

  #flush(): void {
    if (this.#frame === undefined || this.#state === "gone") return;
    const { writer } = this.#frame;
    this.#frame = undefined;
    writer.uint32(END);
    const { buffer, length } = writer;
    if (length <= USUAL_FRAME_BYTES_MAX) this.#frameBytes = Math.max(FRAME_BYTES_MIN, length);
    this.#bytes += length;
    this.#unanswered++;
    this.#worker.postMessage(buffer, [buffer]);
    collectBuffersAfter(length);
  }

  /** The question follows everything that was handed over before. */
  #ask(ask: Question["ask"]): Promise<Answer["result"] | undefined> {
    this.#flush();
    return this.#questions.ask(ask);
  }

  #receive(message: FromThread): void {
    if (message instanceof ArrayBuffer) this.#receiveResults(new FrameReader(message));
    else if (Array.isArray(message)) for (const answer of message) this.#questions.answer(answer);
    else this.#staged.end(message);
  }

  #receiveResults(reader: FrameReader): void {
    if (reader.uint8() === 1) this.#staged.end({ type: "committed" });
    for (let id = reader.uint32(); id !== END; id = reader.uint32()) {
      const open = this.#open[id - 1]!;
      this.#open[id - 1] = undefined;
      this.#freeIds.push(id);
      if (--open.frame.open === 0) this.#bytes -= open.frame.writer.length;
      if (isWrite(open)) {
        const { work, listener } = open;
        const sent = work.type === "merge" ? work.versions : undefined;
        this.#staged.add(work, decodeStaged(reader, sent), listener);
      } else open.listener.onRead(open.work(reader));
    }
    this.#unanswered -= reader.uint32();
    this.#flush();
  }

  #unavailable(): Refused | undefined {
    if (this.#state === "closing") return this.#refusal("closed", "the shard is closing");
    if (this.#state === "gone") return this.#refusal("closed", GONE);
    const bytes = this.#bytes + (this.#frame?.writer.length ?? 0);
    const commands = this.#open.length - this.#freeIds.length + this.#staged.length;
    if (commands < this.#commandsMax && bytes < this.#bytesMax) return undefined;
    const waiting = `${commands} commands of ${bytes} bytes wait for the shard already`;
    return this.#refusal("overloaded", waiting);
  }

  #refusal(reason: RefusalReason, detail: string): Refused {
    return { type: "refused", reason, detail, epoch: this.#stats.epoch };
  }

  /** The thread has ended. What it was doing may have become durable, and nobody will ever know. */
  #fail(error: Error): void {
    if (this.#state === "gone") return;
    const expected = this.#state === "closing";
    this.#state = "gone";
    const refused = this.#refusal("closed", GONE);
    const unknown: CommitResult = { type: "failed", kind: "closed", detail: GONE };
    for (const open of this.#open.filter((command) => command !== undefined)) {
      if (isWrite(open)) {
        open.listener.onStaged?.(refused);
        open.listener.onCommitted(unknown, refused);
      } else open.listener.onRead(refused);
    }
    this.#staged.end(unknown);
    this.#questions.abandon();
    if (!expected) this.#onFailure(error);
  }
}

function isWrite(open: OpenCommand): open is Extract<OpenCommand, { work: WriteCommand }> {
  return typeof open.work !== "function";
}

const GONE = "the shard's thread has ended";
