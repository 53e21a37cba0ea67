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
  // By default, V8 lets the heap grow to several times what was alive at the last full collection. Cached rows are
  // outside of the heap, so a full collection is short, and may come more often.
  "--heap-growing-percent=50",
  // With this, the threads free the buffers of large values early (`collectBuffersAfter` of the storage).
  "--expose-gc",
];
