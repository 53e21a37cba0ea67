import { VirtualTime } from "@coterie/core/testing";
import type { ShardStats } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import { DiskWatch } from "./disk-watch.ts";

/** A disk that can be full, and a shard that counts what failed on it. */
function watched({ freeBytes = 1 << 30 } = {}) {
  const time = new VirtualTime();
  const disk = {
    isFull: false,
    freeBytes,
    failedBatches: 0,
    probes: 0,
    readFault: undefined as string | undefined,
  };
  const readFaults: string[] = [];
  const changes: (string | undefined)[] = [];
  const lastFault = "there is no space left";
  const watch = new DiskWatch({
    timers: time,
    store: {
      stats: async () => {
        const { failedBatches, readFault } = disk;
        return [{ failedBatches, lastFault, readFault } as ShardStats];
      },
      probe: async () => {
        disk.probes++;
        if (!disk.isFull) return;
        disk.failedBatches++;
        throw new Error(lastFault);
      },
    },
    freeBytes: async () => disk.freeBytes,
    onChange: (reason) => changes.push(reason),
    onReadFault: (reason) => readFaults.push(reason),
  });
  watch.loop.start();
  return { time, disk, watch, changes, readFaults };
}

test("a disk that takes writes is never written to", async () => {
  const { time, disk, watch } = watched();
  await time.run(60_000);
  expect([disk.probes, watch.trouble]).toEqual([0, undefined]);
});

test("a write that failed for want of space is the reason until the disk takes one again", async () => {
  const { time, disk, watch, changes } = watched({ freeBytes: 12 << 10 });
  disk.isFull = true;
  disk.failedBatches++;
  await time.run(30_000);
  const reason = "its disk fails writes: there is no space left (12 KiB free)";
  expect(watch.trouble).toBe(reason);
  disk.isFull = false;
  disk.freeBytes = 1 << 30;
  await time.run(10_000);
  expect([watch.trouble, changes]).toEqual([undefined, [reason, undefined]]);
});

test("a full disk is noticed though nobody writes", async () => {
  const { time, disk, watch } = watched({ freeBytes: 0 });
  disk.isFull = true;
  await time.run(6_000);
  expect(watch.trouble).toContain("(0 KiB free)");
});

test("reads that fail are a trouble, and do not count as writes that fail", async () => {
  const { time, disk, watch, changes, readFaults } = watched();
  disk.readFault = "a page is damaged";
  await time.run(20_000);
  expect(watch.trouble).toBe("its disk fails reads: a page is damaged");
  expect([changes, readFaults]).toEqual([[], ["a page is damaged"]]);
  disk.readFault = undefined;
  await time.run(6_000);
  expect(watch.trouble).toBeUndefined();
});
