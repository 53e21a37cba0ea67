import { type Clock, type RowKey, surplusKeys, type Timers, toHex } from "@coterie/core";
import { decodeChanges, setsRegister } from "@coterie/data-types";
import {
  type Coordinator,
  type Failed,
  type GetOutcome,
  type ReadRequest,
  type Replicas,
  requiredCount,
  type WriteOutcome,
  type WriteRequest,
} from "@coterie/quorum";
import { latestDeadlineMs, type Queued, RowQueues } from "./row-queues.ts";

/** Larger batches serve a hot key faster, and make the other keys of its shard wait longer. */
const BATCH_REQUESTS = 512;
const BATCH_CHANGES = 512;
const BATCH_BYTES = 2 * 1024 * 1024;
/** The gets of a batch cost one read, and then only the bytes of their answers. */
const BATCH_ANSWER_BYTES = 16 * 1024 * 1024;
/** From this size on, the requests of a row without data types are queued too. */
const LARGE_ROW_BYTES = 32 * 1024;
/** The sizes of this many large rows are remembered. */
const LARGE_ROWS_MAX = 4_096;

/** `replicas`: see `Coordinator.write`. */
interface BatchedRequest<Request> {
  readonly asked: Request;
  readonly deadlineMs: number;
  readonly replicas: Replicas | undefined;
}

type QueuedWrite = Queued<BatchedRequest<WriteRequest>, WriteOutcome>;

/**
 * Keeps one key from taking all the time of its shard and of the links to its replicas. A row is read, stored and sent
 * as a whole, so a request of ten bytes can cost a megabyte at each replica. The requests of such a row wait here,
 * where they hold up no other key, and go on in batches:
 * - Updates of a data type become one write. Each keeps its operation id and its context, and gets its own outcome.
 * - Gets share one read. It is sent after all of them have begun, so it misses no write (see `SharedReads`).
 * - Puts and deletes stay single writes. The larger the row is, the fewer run at a time.
 *
 * It takes no requests of small rows without data types.
 */
export class BatchingCoordinator {
  readonly #coordinator: Pick<Coordinator, "write" | "get">;
  readonly #writes: RowQueues<BatchedRequest<WriteRequest>, WriteOutcome>;
  readonly #reads: RowQueues<BatchedRequest<ReadRequest>, GetOutcome>;
  /** The size of each large row when it was last read or written. */
  readonly #largeRows = new Map<string, number>();

  constructor(
    coordinator: Pick<Coordinator, "write" | "get">,
    clock: Pick<Clock, "monotonicMs">,
    timers: Timers,
  ) {
    this.#coordinator = coordinator;
    this.#writes = new RowQueues(clock, timers, {
      run: (batch) =>
        batch.length > 1 && batch[0]!.request.asked.isUpdate
          ? this.#writeTogether(batch)
          : this.#writeEach(batch),
      timedOut: ({ asked }, hasStarted) => (hasStarted ? unconfirmed(asked) : timedOut("w", asked)),
    });
    this.#reads = new RowQueues(clock, timers, {
      run: async (batch) => {
        const outcome = await coordinator.get(...sharedCall(batch));
        for (const { answer } of batch) answer(outcome);
      },
      timedOut: ({ asked }) => timedOut("r", asked),
    });
  }

  takesWrite({ rowKey, value, isUpdate }: WriteRequest): boolean {
    return isUpdate === true || value.length >= LARGE_ROW_BYTES || this.#knownBytes(rowKey) > 0;
  }

  takesGet({ rowKey, bucket }: ReadRequest): boolean {
    return bucket.mode === "types" || this.#knownBytes(rowKey) > 0;
  }

  write(asked: WriteRequest, replicas?: Replicas): Promise<WriteOutcome> {
    const { rowKey, value, isUpdate, deadlineMs } = asked;
    const bytes = isUpdate ? value.length : Math.max(value.length, this.#knownBytes(rowKey));
    const changes = isUpdate ? decodeChanges(value).length : 0;
    const cost = Math.max(1 / BATCH_REQUESTS, changes / BATCH_CHANGES, bytes / BATCH_BYTES);
    // A node that doubts its clock refuses to set registers, and takes other updates.
    const name = queueName(
      asked,
      asked.era,
      asked.mayBeFallback,
      isUpdate,
      isUpdate && setsRegister(value),
    );
    return this.#writes.add(name, { asked, deadlineMs, replicas }, cost);
  }

  get(asked: ReadRequest, replicas?: Replicas): Promise<GetOutcome> {
    const { rowKey, monotonic, deadlineMs } = asked;
    const cost = Math.max(1 / BATCH_REQUESTS, this.#knownBytes(rowKey) / BATCH_ANSWER_BYTES);
    return this.#reads.add(queueName(asked, monotonic), { asked, deadlineMs, replicas }, cost);
  }

  async #writeTogether(batch: readonly QueuedWrite[]): Promise<void> {
    const [first, replicas] = sharedCall(batch);
    const furtherUpdates = batch.slice(1).map(({ request }) => request.asked);
    const outcome = await this.#coordinator.write({ ...first, furtherUpdates }, replicas);
    // Nothing was written, and the reason may hold for the first update only.
    if (outcome.type === "invalid") return this.#writeEach(batch);
    for (const [index, { request, answer }] of batch.entries()) {
      const { operationId } = request.asked;
      if (outcome.type === "ok") answer(outcome.updates![index]!);
      else answer(outcome.type === "inDoubt" ? { ...outcome, operationId } : outcome);
    }
  }

  async #writeEach(batch: readonly QueuedWrite[]): Promise<void> {
    await Promise.all(
      batch.map(({ request, answer }) =>
        this.#coordinator.write(request.asked, request.replicas).then(answer),
      ),
    );
  }

  /** 0 unless the row is known to be large. */
  #knownBytes(rowKey: RowKey): number {
    return this.#largeRows.size === 0 ? 0 : (this.#largeRows.get(toHex(rowKey)) ?? 0);
  }

  /** To be called with the size of each row that was read or written. */
  noteSize(rowKey: RowKey, bytes: number): void {
    const rows = this.#largeRows;
    if (rows.size > 0) rows.delete(toHex(rowKey));
    if (bytes < LARGE_ROW_BYTES) return;
    rows.set(toHex(rowKey), bytes);
    for (const oldest of surplusKeys(rows, LARGE_ROWS_MAX)) rows.delete(oldest);
  }
}

/** Requests share a queue only if one quorum can answer them all. So none waits for a replica that it does not need. */
function queueName(
  { rowKey, bucket, consistency }: WriteRequest | ReadRequest,
  ...alike: readonly unknown[]
): string {
  return toHex(rowKey) + JSON.stringify([bucket, consistency, alike]);
}

/** The arguments of one call for a whole batch. It has the time of the most patient request. */
function sharedCall<Request>(
  batch: readonly { readonly request: BatchedRequest<Request> }[],
): [Request, Replicas | undefined] {
  const traced = batch.find(({ request }) => request.replicas !== undefined);
  return [
    { ...batch[0]!.request.asked, deadlineMs: latestDeadlineMs(batch) },
    traced?.request.replicas,
  ];
}

function timedOut(kind: "r" | "w", { consistency, bucket }: WriteRequest | ReadRequest): Failed {
  const quorum = requiredCount(kind, consistency, bucket);
  const required = quorum.type === "invalid" ? bucket[kind] : quorum.count;
  const detail = `not ${kind === "w" ? "written" : "read"}: the deadline passed while the request waited with others for the same key`;
  return { type: "failed", reason: "deadline", required, received: 0, detail };
}

function unconfirmed(request: WriteRequest): WriteOutcome {
  const { required, received } = timedOut("w", request);
  const detail = `in doubt: the deadline passed before ${required} durable copies were confirmed. Some replica may have the write`;
  return { type: "inDoubt", required, received, operationId: request.operationId, detail };
}
