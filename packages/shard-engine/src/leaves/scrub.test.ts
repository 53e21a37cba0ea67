import { expect, test } from "vitest";
import { MemoryStore } from "../store/memory-store.ts";
import type { DamagedRows } from "./damaged-rows.ts";
import type { MerkleLeaves } from "./merkle-leaves.ts";
import { Scrub } from "./scrub.ts";

const GIB = 2 ** 30;
const DAY_MS = 86_400_000;

test.each([
  { what: "many small rows", rows: 50_000_000, rowBytes: 5 * GIB, steps: 50_000_000 / 256 },
  { what: "few large rows", rows: 1_000_000, rowBytes: 100 * GIB, steps: 100 * 1024 },
])("a quiet shard with $what is checked once a day", ({ rows, rowBytes, steps }) => {
  const partitions = 16;
  const leaves = {
    space: { partitions },
    hasToRead: false,
    totals: { rows, rowBytes },
    unflushedSinceMs: undefined,
    walk: (partition: number) => ({
      partition,
      step: () => ({ rows: 0, bytes: 0, ended: true }),
    }),
    isConfirmedBy: () => true,
    endWalk: () => {},
  };
  const scrub = new Scrub(new MemoryStore().begin(), {
    leaves: leaves as unknown as MerkleLeaves,
    damagedRows: {} as DamagedRows,
    further: { hasEnded: true, entries: 0, rewind() {}, step() {}, skip() {} },
    shard: 0,
    shards: 1,
    clock: { nowMs: () => 0 },
  });
  // The pauses are short until the first pass is over.
  scrub.step({} as never, 256);
  expect((scrub.pauseMs(256) * steps) / DAY_MS).toBeCloseTo(1);
});
