import { availableParallelism } from "node:os";

/**
 * V8 flags of a node. They must be on Node's command line, because V8 promises nothing for flags that are set while it
 * runs.
 */
export const V8_FLAGS: readonly string[] = [
  // When a process is idle, V8 collects garbage and also drops what it knows about frequently used code. After 20 s
  // without load, each shard's thread has to compile some hundred functions again. These two flags save 8 % of the CPU
  // for puts.
  "--no-flush-bytecode",
  "--no-memory-reducer",
  // If most objects of one literal survive a collection, V8 makes further ones in the old generation. That happens to
  // requests that wait for their replicas, although they end soon. With this flag, a cluster serves 12 to 15 % more
  // pages of an index, and 6 to 10 % more transactions.
  "--no-allocation-site-pretenuring",
  // V8 collects its whole heap when that has grown by this share, and new buffers count as growth. With 50, a node does
  // so after every few large values, which takes a third of its CPU. More than 200 costs memory, and gains little.
  "--heap-growing-percent=200",
  // With this, the threads free the buffers of large values early (`collectBuffersAfter` of the storage).
  "--expose-gc",
  // A put costs several times as much until its code is optimized. With these flags, the quick compiler (Maglev) takes
  // a function early, and the slow one (Turbofan) only when it is very hot. So the first 15,000 puts of new nodes take
  // a tenth less CPU, for 15 MiB more memory. An earlier Maglev queues more work, which takes 25 MiB and gains nothing.
  // Without Turbofan, the first puts would be cheaper still, but a warm put would cost a fifth more.
  "--invocation-count-for-maglev=200",
  "--minimum-invocations-after-ic-update=100",
  "--invocation-count-for-turbofan=20000",
  // With 0, Node gives V8 one thread fewer than there are cores, however many those are. On a small machine, the usual
  // four compilers starve the event loop. Without them, a node serves a quarter more puts in its first seconds.
  `--v8-pool-size=${availableParallelism() > 4 ? 4 : 0}`,
];
