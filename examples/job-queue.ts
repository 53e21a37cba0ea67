// A queue is a group of keys. Four producers add jobs, and a worker handles each of them at least once.
import { connect, sortable } from "@coterie/client";

const PRODUCERS = ["a", "b", "c", "d"];
const JOBS_EACH = 50;
const STRICT = { strict: true } as const;
const NAME = `mail-${crypto.randomUUID()}`;

async function produce(producer: string): Promise<void> {
  await using store = await connect(undefined, { timeoutMs: 30_000 });
  const queue = store.bucket<string>("jobs", { mode: "lww" }).group(NAME);
  for (let number = 1; number <= JOBS_EACH; number++) {
    await queue.put(sortable(Date.now(), crypto.randomUUID()), `${producer}${number}`, STRICT);
  }
}

/**
 * The worker remembers no position, because a job can arrive after one with a higher key. It always reads from the
 * start, and deletes what it has handled. So the next worker finds all that this one has left.
 */
async function work(handle: (job: string) => Promise<void>, signal: AbortSignal): Promise<void> {
  await using store = await connect(undefined, { timeoutMs: 30_000 });
  const queue = store.bucket<string>("jobs", { mode: "lww" }).group(NAME);
  for await (const { entries } of queue.watchRange({ ...STRICT, signal })) {
    for (const job of entries) {
      await handle(job.value);
      await queue.delete(job.key, { ...STRICT, basis: job });
    }
  }
}

const total = PRODUCERS.length * JOBS_EACH;
const done = new Set<string>();
const finished = new AbortController();

async function send(job: string): Promise<void> {
  if (done.size === 0) console.log("the worker has its first job");
  done.add(job);
  if (done.size === total) finished.abort();
}

await Promise.all([work(send, finished.signal), ...PRODUCERS.map(produce)]);
console.log(`${done.size} of ${total} jobs are done`);
