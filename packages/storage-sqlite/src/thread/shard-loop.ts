import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { RowKey } from "@coterie/core";
import {
  type CommitResult,
  type ShardEngine,
  StorageError,
  type WriteCommand,
} from "@coterie/shard-engine";
import type { SqliteStore } from "../sqlite-store.ts";
import { collectBuffersAfter } from "./buffer-collector.ts";
import { decodeCommand } from "./command-codec.ts";
import { FrameReader, FrameWriter, USUAL_FRAME_BYTES_MAX } from "./frame.ts";
import { type Job, kindOf, orderOf, rowsOf, spanRowsOf } from "./jobs.ts";
import { type Answer, END, type ToThread } from "./protocol.ts";
import {
  encodeReadLinearizableResult,
  encodeReadResult,
  encodeScanResult,
  encodeStaged,
} from "./result-codec.ts";
import { WaitingRoom } from "./waiting-room.ts";

/** A batch takes no further frame after this many bytes. That limits how long its first command waits. */
const BATCH_BYTES_MAX = 4 << 20;
const REPLY_BYTES = 16 << 10;
/** When the results of reads reach this size, they are sent without waiting for the rest of the batch. */
const PART_BYTES_MAX = 1 << 20;
const REUSABLE_BUFFERS_MAX = 2;
/** Limits the size of a message with answers. */
const ANSWERS_MAX = 16;
/**
 * After this many batches, the thread returns to its own event loop. Node then delivers up to 1,000 waiting messages
 * before it runs timers.
 */
const BATCHES_PER_TURN = 16;
/** A batch larger than this can take milliseconds. So the outcome of the previous commit does not wait for it. */
const PIGGYBACK_BYTES_MAX = 128 << 10;

/**
 * Jobs whose pages have arrived start a batch at most this often, so that they share it and its reply. On a busy
 * machine, that halves the p99 of gets that need no disk.
 */
const FETCHED_INTERVAL_MS = 3;

/** Rows that one step of the scrub checks, in about a millisecond. */
const SCRUB_ROWS = 256;

/** Pages that one step of a backup copies, in some milliseconds. Batches run between the steps. */
const BACKUP_STEP_PAGES = 256;

/**
 * The loop that runs in a shard's thread. It does *group commit*: all commands that arrive during one commit form the
 * next batch, and share one transaction. For each batch, it
 * 1. answers the reads and scans, which see only committed rows,
 * 2. applies the writes and sends their results, so that the event loop can send copies to other replicas at once,
 * 3. commits, and waits for the disk.
 *
 * Each message wakes the event loop. So if the next batch is already waiting, the outcome of step 3 is sent together
 * with the results of that batch.
 *
 * While the disk is slow, a command joins a batch only when the `Prefetcher` has brought its pages.
 */
export class ShardLoop {
  readonly #port: MessagePort;
  readonly #store: SqliteStore;
  readonly #engine: ShardEngine;
  /** Buffers of finished command frames. They are reused for replies, which have about the same size. */
  #reusableBuffers: ArrayBuffer[] = [];
  /** The outcome of the last batch with writes, if it has not been sent yet. */
  #unsentCommit: CommitResult | undefined;
  readonly #isCached: (rowKey: RowKey) => boolean;
  readonly #jobs = new WaitingRoom<Job>(
    (job) => orderOf(job, this.#engine.partitions),
    () => this.#runFetched(),
  );
  /** The frames of commands that have arrived since the last batch. */
  #frames: ArrayBuffer[] = [];
  #arrivedBytes = 0;
  #runsSoon = false;
  #fetchedRunMs = Number.NEGATIVE_INFINITY;
  #fetchedTimer: NodeJS.Timeout | undefined;
  #state: "open" | "closing" | "closed" = "open";

  /** `isCached`: whether the engine can read the row without the store. */
  constructor(
    port: MessagePort,
    store: SqliteStore,
    engine: ShardEngine,
    isCached: (rowKey: RowKey) => boolean = () => false,
  ) {
    this.#port = port;
    this.#store = store;
    this.#engine = engine;
    this.#isCached = isCached;
  }

  run(): void {
    this.#port.on("message", (message: ToThread) => {
      this.#admit(message);
      // Node would deliver message after message before the pages that it has read meanwhile.
      if (this.#store.isSlow) this.#runSoon();
      else this.#runBatches();
    });
    const scrub = (): number => this.#engine.scrub(SCRUB_ROWS);
    this.#repeat(async () => {
      const found = this.#store.unlessCold(scrub, { rows: SCRUB_ROWS, to: undefined });
      if (!(found instanceof Promise)) return found;
      this.#engine.commit();
      return this.#after(Promise.all([found, this.#store.prefetchFor("scrub")]), scrub);
    });
    this.#repeat(() =>
      this.#after(this.#store.prefetchFor("maintain"), () => this.#store.maintain()),
    );
    this.#repeat(async () => this.#store.shrink(performance.now()));
  }

  #runFetched(): void {
    if (this.#runsSoon || this.#fetchedTimer !== undefined) return;
    const run = (): void => {
      this.#fetchedTimer = undefined;
      this.#fetchedRunMs = performance.now();
      this.#runSoon();
    };
    const waitMs = this.#fetchedRunMs + FETCHED_INTERVAL_MS - performance.now();
    // No timer is shorter than a millisecond.
    if (waitMs < 1) run();
    else this.#fetchedTimer = setTimeout(run, waitMs);
  }

  #runSoon(): void {
    if (this.#runsSoon) return;
    this.#runsSoon = true;
    setImmediate(() => {
      this.#runsSoon = false;
      if (this.#state !== "closed") this.#runBatches();
    });
  }

  #runBatches(): void {
    let batches = 0;
    do this.#runBatch();
    while (++batches < BATCHES_PER_TURN && !this.#store.isSlow && this.#admitNext());
    this.#sendCommitted();
  }

  #admitNext(): boolean {
    const received = receiveMessageOnPort(this.#port);
    if (received !== undefined) this.#admit(received.message as ToThread);
    return received !== undefined;
  }

  #admit(message: ToThread): void {
    if (this.#state !== "open") return;
    if (message instanceof ArrayBuffer) {
      this.#frames.push(message);
      this.#arrivedBytes += message.byteLength;
      const reader = new FrameReader(message);
      const [reads, writes]: [Job[], Job[]] = [[], []];
      for (let id = reader.uint32(); id !== END; id = reader.uint32()) {
        const job = { id, task: decodeCommand(reader), wasPutOff: false };
        (kindOf(job) === "read" ? reads : writes).push(job);
      }
      // Writes may have to wait for room in the log, so reads do not wait with them.
      this.#add(reads);
      this.#add(writes);
      return;
    }
    for (const { id, ask } of [message].flat()) {
      this.#add([{ id, task: ask, wasPutOff: false }]);
      if (ask.type === "shutDown") this.#state = "closing";
    }
  }

  /** Cold jobs that came together also run together, and so share their replies. That saves a tenth of the CPU. */
  #add(jobs: readonly Job[]): void {
    const pages = this.#store.isSlow ? jobs.map((job) => this.#prefetch(job)) : undefined;
    const all = pages && Promise.all(pages);
    for (const [i, job] of jobs.entries()) this.#jobs.add(job, pages?.[i] && all);
  }

  #prefetch(job: Job): Promise<unknown> | undefined {
    const room = kindOf(job) === "write" ? this.#store.roomInLog : undefined;
    if (room !== undefined) return room.then(() => this.#prefetch(job));
    const { space, rows } = rowsOf(job);
    const cold = rows.filter((rowKey) => space !== "rows" || !this.#isCached(rowKey));
    const pages = cold.flatMap((rowKey) => this.#store.prefetch(space, rowKey) ?? []);
    return pages.length > 1 ? Promise.all(pages) : pages[0];
  }

  /** Undefined if the job has to wait for the span that it reads. That happens once at most. */
  #unlessCold<T>(job: Job, read: () => T): T | undefined {
    if (job.wasPutOff || this.#state !== "open") return read();
    const found = this.#store.unlessCold(read, { rows: spanRowsOf(job) });
    if (!(found instanceof Promise)) return found;
    job.wasPutOff = true;
    this.#jobs.add(job, found);
    return undefined;
  }

  #runBatch(): void {
    while (this.#arrivedBytes <= BATCH_BYTES_MAX && this.#admitNext());
    const [frames, bytes] = [this.#frames, this.#arrivedBytes];
    this.#frames = [];
    this.#arrivedBytes = 0;
    const batch = { read: [] as Job[], write: [] as Job[], question: [] as Job[] };
    for (const job of this.#jobs.takeReady()) batch[kindOf(job)].push(job);
    if (bytes > PIGGYBACK_BYTES_MAX) this.#sendCommitted();
    if (frames.length + batch.read.length + batch.write.length > 0) {
      this.#applyAndCommit(batch.read, batch.write, frames.length);
      // Waiting commands are views of their frames.
      if (this.#jobs.isEmpty) this.#recycle(frames);
    }
    if (batch.question.length > 0 || this.#store.isBehind) this.#sendCommitted();
    if (this.#store.isBehind) this.#store.catchUp();
    this.#answer(batch.question);
    collectBuffersAfter(bytes);
  }

  /** Carries out one batch: the reads, then the writes, then one commit for all of them. */
  #applyAndCommit(reads: readonly Job[], writes: readonly Job[], frames: number): void {
    let reply = this.#beginResults();
    for (const job of reads) {
      this.#read(job, reply);
      if (reply.length < PART_BYTES_MAX) continue;
      this.#postResults(reply, 0);
      reply = this.#beginResults();
    }
    const commands = writes.map(({ task }) => task as WriteCommand);
    for (const [i, staged] of this.#engine.stageAll(commands).entries()) {
      const command = commands[i]!;
      reply.uint32(writes[i]!.id);
      encodeStaged(reply, staged, command.type === "merge" ? command.versions : undefined);
    }
    // Send the results before the commit, so that the copies reach other replicas while this shard commits.
    this.#postResults(reply, frames);
    // This waits for the disk. Commands that arrive meanwhile form the next batch.
    const result = this.#engine.commit();
    // Frees the reserve at once, so that the next command finds room.
    if (result.type === "failed" && result.kind === "full") this.#store.maintain();
    if (writes.length > 0) this.#unsentCommit = result;
  }

  #recycle(frames: readonly ArrayBuffer[]): void {
    this.#reusableBuffers = frames
      .filter(({ byteLength }) => byteLength <= USUAL_FRAME_BYTES_MAX)
      .slice(-REUSABLE_BUFFERS_MAX);
    // Frees large frames now. Otherwise V8 would collect its whole heap for every few large values.
    for (const frame of frames) if (frame.byteLength > USUAL_FRAME_BYTES_MAX) frame.transfer(0);
  }

  #sendCommitted(): void {
    if (this.#unsentCommit === undefined) return;
    this.#port.postMessage(this.#unsentCommit);
    this.#unsentCommit = undefined;
  }

  #read(job: Job, reply: FrameWriter): void {
    const { id, task } = job;
    if (task.type === "scan") {
      const result = this.#unlessCold(job, () => this.#engine.scan(task.scan));
      if (result === undefined) return;
      reply.uint32(id);
      encodeScanResult(reply, result);
    } else if (task.type === "read") {
      reply.uint32(id);
      encodeReadResult(reply, this.#engine.read(task.read));
    } else if (task.type === "readLinearizableKey") {
      reply.uint32(id);
      encodeReadLinearizableResult(reply, this.#engine.readLinearizableKey(task.read));
    }
  }

  #beginResults(): FrameWriter {
    const reply = new FrameWriter(this.#reusableBuffers.pop() ?? new ArrayBuffer(REPLY_BYTES));
    if (this.#unsentCommit?.type === "failed") this.#sendCommitted();
    reply.uint8(this.#unsentCommit === undefined ? 0 : 1);
    this.#unsentCommit = undefined;
    return reply;
  }

  #postResults(reply: FrameWriter, frames: number): void {
    reply.uint32(END);
    reply.uint32(frames);
    const { buffer } = reply;
    this.#port.postMessage(buffer, [buffer]);
  }

  #answer(questions: readonly Job[]): void {
    if (questions.length === 0) return;
    const answers: Answer[] = [];
    for (const job of questions) {
      const { id, task } = job;
      if (task.type === "ask") {
        const answer = this.#unlessCold(job, () => this.#engine.ask(task.kind, task.question));
        if (answer !== undefined) answers.push({ id, result: { type: "answer", answer } });
      } else if (task.type === "backUp") void this.#backUp(id, task.file);
      else answers.push({ id, result: { type: "stats", stats: this.#engine.stats() } });
      if (answers.length >= ANSWERS_MAX) this.#port.postMessage(answers.splice(0));
    }
    if (answers.length > 0) this.#port.postMessage(answers);
    // Ends the transaction in which the answers were read.
    this.#engine.commit();
    if (questions.at(-1)!.task.type !== "shutDown") return;
    this.#state = "closed";
    this.#engine.close();
    this.#port.close();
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

  /** Runs the steps of some background work. Each resolves to the pause before the next one. */
  #repeat(step: () => Promise<number>): void {
    if (this.#state === "closed") return;
    // The timer must not keep a closed thread alive.
    void step().then((pauseMs) => setTimeout(() => this.#repeat(step), pauseMs).unref());
  }

  async #after(pages: Promise<unknown> | undefined, step: () => number): Promise<number> {
    await pages;
    return this.#state === "closed" ? 0 : step();
  }

  #sendAnswer(id: number, result: Answer["result"]): void {
    this.#port.postMessage([{ id, result }] satisfies Answer[]);
  }
}
