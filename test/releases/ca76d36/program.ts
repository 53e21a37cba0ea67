// The program that wrote the data of release ca76d36 (0.4.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|read|resume
import { connect, counter, sortable } from "@coterie/client";

const FAR_MS = Date.UTC(2100, 0, 1);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000 });
const posts = store.bucket<string>("posts", { merge: "lww" });
const thread = posts.group("thread-1");
const archive = store.bucket<string>("archive", { merge: "lww" });
const sessions = store.bucket<string>("sessions", { merge: "lww" });
const views = store.bucket("views", { type: counter() });
const stock = store.bucket<number>("stock", { mode: "linearizable" });
const cursors = store.bucket<string>("cursors", { mode: "linearizable" });
const strict = { strict: true } as const;
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);
const valueOf = <T>(read: { kind: string; value?: T }): T | undefined => read.value;

if (step === "write") {
  await thread.putMany(
    Array.from({ length: 120 }, (_, i) => ({ key: sortable(i), value: `post ${i}` })),
  );
  await thread.put("pinned", "Zoë", { expiresAtMs: FAR_MS });
  await archive.putMany(posts.entries(strict));
  await posts.enableFeed({ keepMs: 365 * 86_400_000 });
  await stock.put("tea", 10, { ifVersion: 0 });
  await stock.put("gone", 1);
  await views.increment("home", 2);
  for (let i = 0; i < 20; i++)
    await sessions.put(`short-${i}`, "x".repeat(3_000), { ttlMs: 8_000, w: 3 });
  await sessions.put("long", "李雷", { expiresAtMs: FAR_MS, w: 3 });
} else if (step === "write-without-n3") {
  await cursors.put("feed", await posts.feedCursor());
  await posts.put("large", "x".repeat(200_000));
  await thread.delete(sortable(0));
  await stock.update("tea", (left = 0) => left - 3);
  await stock.delete("gone");
  await views.increment("home", 3);
} else if (step === "resume") {
  const changed = new Map<string, string>();
  for await (const { entries, caughtUp } of posts.feed({
    cursor: valueOf(await cursors.get("feed")) ?? "",
  })) {
    for (const { key, read } of entries) changed.set(key, read.kind);
    if (caughtUp) break;
  }
  say("feed", [changed.get("large"), changed.get(sortable(0))]);
} else {
  say(
    "first",
    (await thread.range({ limit: 2, ...strict })).entries.map(({ value }) => value),
  );
  let copied = 0;
  for await (const _ of archive.group("thread-1").entries(strict)) copied++;
  const pinned = await archive.group("thread-1").get("pinned", strict);
  say("archive", [
    copied,
    pinned.kind === "value" && pinned.expiresAtMs === FAR_MS && pinned.value,
  ]);
  say("large", valueOf(await posts.get("large", strict))?.length);
  const alive: string[] = [];
  for await (const { key, value } of sessions.entries(strict)) alive.push(`${key} ${value}`);
  say("sessions", alive);
  const tea = await stock.get("tea");
  say("stock", [valueOf(tea), (await stock.get("gone")).kind]);
  say("views", (await views.get("home", strict)).value);
  const bookmark = store.bookmark(),
    replies = archive.group("replies");
  await replies.put("mine", "seen", { bookmark });
  say(
    "bookmark",
    (await replies.range({ bookmark })).entries.map(({ value }) => value),
  );
}
