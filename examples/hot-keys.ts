// Two cures for a hot key. One thread at each replica serves a key, so more nodes do not help it.
import { randomInt, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, counter } from "@coterie/client";

await using store = await connect();
const crowd = <T>(visit: () => Promise<T>) => Promise.all(Array.from({ length: 200 }, visit));

// Many writes: split the counter. Its parts lie in different partitions, so they must not be in one group.
// The price: a read asks for all parts. You can add parts later, readers first.
const likes = store.bucket("likes", { type: counter() });
const post = randomUUID();
const parts = Array.from({ length: 8 }, (_, part) => `${post}/${part}`);

await crowd(() => likes.increment(parts[randomInt(parts.length)]!));
const counts = [...(await likes.getMany(parts)).values()].map(({ value }) => value);
const sum = counts.reduce((a, b) => a + b);
console.log(`${sum} likes in ${counts.filter((count) => count > 0).length} keys`);

// Many reads: keep the value in each process. The price: it can be old, by STALE_MS at most.
const FRESH_MS = 500;
const STALE_MS = 60_000;

function cached<T>(load: () => Promise<T>): () => Promise<T> {
  let last: { value: T; freshUntilMs: number; usableUntilMs: number } | undefined;
  let loading: Promise<T> | undefined;

  async function refresh(): Promise<T> {
    const usableUntilMs = performance.now() + STALE_MS;
    const value = await load();
    // Jitter: processes that have started together do not all come back at the same moment.
    const freshUntilMs = performance.now() + randomInt(FRESH_MS / 2, FRESH_MS);
    last = { value, freshUntilMs, usableUntilMs };
    return value;
  }

  return async () => {
    if (last && performance.now() < last.freshUntilMs) return last.value;
    // All callers share one read.
    if (loading === undefined) {
      loading = refresh().finally(() => {
        loading = undefined;
      });
      loading.catch((error) => console.warn(`the cache was not refreshed: ${error}`));
    }
    // Stale-while-revalidate: nobody waits for that read while the old value will do.
    return last && performance.now() < last.usableUntilMs ? last.value : loading;
  };
}

const headlines = store.bucket<string>("headlines", { mode: "lww" });
let reads = 0;
const headline = cached(async () => {
  reads++;
  const read = await headlines.get(post);
  return read.kind === "value" ? read.value : "no news";
});

async function show(when: string): Promise<void> {
  const seen = await crowd(headline);
  console.log(`${when}: ${seen.length} visitors see ${[...new Set(seen)]}, reads so far: ${reads}`);
}

await headlines.put(post, "rain");
await show("cold");
await headlines.put(post, "sun");
await sleep(FRESH_MS + 10);
await show("stale");
while ((await headline()) === "rain") await sleep(10);
console.log("refreshed:", await headline());
