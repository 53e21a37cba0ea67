// Web sessions: each request extends its session, an idle one ends by itself, and a logout holds.
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@coterie/client";

const IDLE_MS = 3_000;

await using store = await connect();
const sessions = store.bucket<{ user: string }>("sessions", { mode: "lww" });

async function signIn(user: string): Promise<string> {
  const id = crypto.randomUUID();
  await sessions.put(id, { user }, { ttlMs: IDLE_MS });
  return id;
}

/** What each request does. A put in place of the touch could bring the session back after a logout. */
async function userOf(id: string): Promise<string> {
  const [read] = await Promise.all([sessions.get(id), sessions.touch(id, { ttlMs: IDLE_MS })]);
  return read.kind === "value" ? read.value.user : "nobody";
}

const idle = await signIn("bob");
const busy = await signIn("ada");
for (const endMs = Date.now() + IDLE_MS + 500; Date.now() < endMs; await sleep(200))
  await userOf(busy);
console.log("the busy session:", await userOf(busy));
console.log("the idle session:", await userOf(idle));

// Other tabs send requests while one logs out.
await Promise.all([userOf(busy), sessions.delete(busy), userOf(busy), userOf(busy)]);
console.log("after the logout:", await userOf(busy));
