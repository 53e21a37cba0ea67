import { setImmediate } from "node:timers/promises";
import {
  type Bucket,
  BucketMode,
  BucketSchema,
  create,
  GetStatusResponseSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import type { Note } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";
import { createBuckets } from "./restore-buckets.ts";

test("ordinary buckets are created many at a time, and linearizable ones alone", async () => {
  const saved = Array.from({ length: 600 }, (_, number) => {
    const mode = number % 100 === 0 ? BucketMode.LINEARIZABLE : BucketMode.SIBLINGS;
    return create(BucketSchema, { name: `tenant-${number}`, mode });
  });
  const running = new Set<Bucket>();
  const mostAtOnce = new Map<BucketMode, number>();
  const created: string[] = [];
  const pool = {
    ask: async () => ({ buckets: [saved[1]] }),
    write: async (_: string, { bucket }: { bucket: Bucket }) => {
      running.add(bucket);
      await setImmediate();
      mostAtOnce.set(bucket.mode, Math.max(mostAtOnce.get(bucket.mode) ?? 0, running.size));
      running.delete(bucket);
      created.push(bucket.name);
      return { bucket };
    },
  } as unknown as Cluster;
  const notes: Note[] = [];
  await createBuckets(pool, create(GetStatusResponseSchema), saved, (note) => notes.push(note));
  expect([created.length, new Set(created).size]).toEqual([599, 599]);
  expect(mostAtOnce.get(BucketMode.LINEARIZABLE)).toBe(1);
  expect(mostAtOnce.get(BucketMode.SIBLINGS)).toBe(32);
  expect(notes[0]).toEqual({ type: "bucketsCreated", created: 500, of: 599 });
});
