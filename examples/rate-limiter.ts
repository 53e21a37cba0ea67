// A rate limiter: each user may make five calls in a window of two seconds.
import { setTimeout as sleep } from "node:timers/promises";
import { connect, counter } from "@coterie/client";

const LIMIT = 5;
const WINDOW_MS = 2_000;

await using store = await connect();
const calls = store.bucket("calls", { type: counter(), definition: { ttlMs: WINDOW_MS } });

/** One request, without a read. While nodes fail, more calls may pass: tenant.ts has a hard limit. */
async function mayCall(user: string): Promise<boolean> {
  return (await calls.increment(user)).value <= LIMIT;
}

async function burst(user: string, count: number): Promise<string> {
  const answers = await Promise.all(Array.from({ length: count }, () => mayCall(user)));
  return `${user}: ${answers.filter(Boolean).length} of ${count} calls pass`;
}

/** The windows of a counter begin at the multiples of their length, so every program knows when to try again. */
const nextWindow = (): Promise<void> => sleep(WINDOW_MS - (Date.now() % WINDOW_MS) + 20);

await calls.get("ada"); // the first use creates the bucket
await nextWindow();
for (const line of await Promise.all([burst("ada", 8), burst("bob", 3)])) console.log(line);
await nextWindow();
console.log(`in the next window, ${await burst("ada", 2)}`);
