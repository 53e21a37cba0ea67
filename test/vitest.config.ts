import { existsSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { defineConfig } from "vitest/config";
import { filesOfTier } from "../tools/test-tiers.ts";
import { common } from "../vitest.config.ts";
import { PATIENCE_MS } from "./support/eventually.ts";

/**
 * A file system in memory, if there is one with enough room. On a disk that other tests and builds keep busy, one fsync
 * can take seconds. The tests of `@coterie/storage-sqlite` and the proofs use the disk.
 */
function parentOfData(): string {
  const memory = "/dev/shm";
  if (!existsSync(memory)) return tmpdir();
  const { bavail, bsize } = statfsSync(memory);
  return bavail * bsize >= 4 * 2 ** 30 ? memory : tmpdir();
}

export default defineConfig({
  test: {
    ...filesOfTier(import.meta.dirname),
    ...common,
    // Clusters of real processes often wait for one another and for their timers, so a file needs half a core on
    // average. With more files at a time, nodes get so little CPU that their calls to one another time out.
    maxWorkers: 3,
    // The same holds for the clusters of one file.
    maxConcurrency: 3,
    // Loading the command line takes a second of CPU, and once for each worker is enough.
    isolate: false,
    // Limits tests that never end. It must be long enough for a busy machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    env: {
      // With few partitions, nodes recover and compare their data in a moment.
      TEST_PARTITIONS: "64",
      TEST_DATA_PARENT: parentOfData(),
      // For commands that run in the test's process. A test that expects a timeout names a short deadline.
      COTERIE_TIMEOUT_MS: String(PATIENCE_MS),
    },
  },
});
