import { type Store, set } from "@coterie/client";
import { expect, test } from "vitest";
import { testCluster } from "../src/index.ts";

type Write = (value: number) => Promise<{ readonly context: Uint8Array }>;

const WRITERS: Readonly<Record<string, (store: Store) => Write>> = {
  "an lww key": (store) => {
    const bucket = store.bucket<number>("prices", { merge: "lww" });
    return (value) => bucket.put("k", value);
  },
  "a set": (store) => {
    const bucket = store.bucket("tags", { type: set<number>() });
    return (value) => bucket.add("k", value % 6);
  },
};

test.each(Object.entries(WRITERS))(
  "the contexts of two stores that write %s in turns, and never read it, stop growing",
  { tags: "long" },
  async (_, open) => {
    await using cluster = await testCluster({ nodes: 1, store: { timeoutMs: 60_000 } });
    const writers = [open(cluster.store), open(await cluster.via("a"))];
    const lengths: number[] = [];
    for (let turn = 0; turn < 2_600; turn++)
      lengths.push((await writers[turn % 2]!(turn)).context.length);
    expect(Math.max(...lengths)).toBeLessThan(2_300);
    expect(Math.max(...lengths.slice(-2))).toBeLessThan(1_000);
  },
);
