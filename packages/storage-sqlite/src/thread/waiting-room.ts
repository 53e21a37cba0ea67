/** What a job must not overtake, and whether others may overtake it. */
export interface Order {
  /** It comes after the earlier writes to this partition, after all earlier writes, or after every earlier job. */
  readonly follows: number | "writes" | "everything" | "nothing";
  /** A write that follows all writes concerns every partition. */
  readonly isWrite: boolean;
}

interface Waiting<Job> {
  readonly job: Job;
  isFetched: boolean;
}

/**
 * The jobs of a shard that have not run yet. While one waits for its pages, others pass it. The writes to one partition
 * keep their order. Nobody relies on more, because other partitions may be in other shards.
 */
export class WaitingRoom<Job> {
  readonly #orderOf: (job: Job) => Order;
  readonly #onFetched: () => void;
  #waiting: Waiting<Job>[] = [];

  constructor(orderOf: (job: Job) => Order, onFetched: () => void) {
    this.#orderOf = orderOf;
    this.#onFetched = onFetched;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** `pages` resolves when the job need not wait for the disk any more. */
  add(job: Job, pages?: Promise<unknown>): void {
    const waiting = { job, isFetched: pages === undefined };
    this.#waiting.push(waiting);
    void pages?.then(() => {
      waiting.isFetched = true;
      this.#onFetched();
    });
  }

  /** Removes the jobs that can run, and returns them in their order. */
  takeReady(): Job[] {
    const ready: Job[] = [];
    const staying: Waiting<Job>[] = [];
    const written = new Set<Order["follows"]>();
    const isHeldUp = ({ follows }: Order): boolean => {
      if (typeof follows === "number") return written.has(follows) || written.has("writes");
      return follows === "writes" ? written.size > 0 : follows === "everything";
    };
    for (const waiting of this.#waiting) {
      const { job, isFetched } = waiting;
      if (isFetched && (staying.length === 0 || !isHeldUp(this.#orderOf(job)))) ready.push(job);
      else {
        staying.push(waiting);
        const { follows, isWrite } = this.#orderOf(job);
        if (isWrite) written.add(follows);
      }
    }
    this.#waiting = staying;
    return ready;
  }
}
