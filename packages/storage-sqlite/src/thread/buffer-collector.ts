import { USUAL_FRAME_BYTES_MAX } from "./frame.ts";

/** Half of this saves no more memory, and costs CPU. */
const COLLECT_AFTER_BYTES = 2 << 20;

/** Each thread has its own heap, and its own copy of this count. */
let bytesSinceCollection = 0;

/**
 * Collects the young generation after every few large frames. V8 does so when small objects have filled it, and large
 * values bring few of those. Their dead buffers would pile up until V8 collects the whole heap.
 * This saves a node 40 MiB. It does nothing without `--expose-gc`.
 */
export function collectBuffersAfter(frameBytes: number): void {
  if (frameBytes <= USUAL_FRAME_BYTES_MAX) return;
  bytesSinceCollection += frameBytes;
  if (bytesSinceCollection < COLLECT_AFTER_BYTES) return;
  bytesSinceCollection = 0;
  globalThis.gc?.({ type: "minor" });
}
