// The program that wrote the data of release 92ca22a (0.3.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|read|resume
import { connect, counter, record, set, sortable } from "@coterie/client";

const CENTURY_MS = 3_000_000_000_000;
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000 });
const messages = store.bucket<string>("messages", { merge: "lww" });
const room = messages.group("room-1");
const drafts = store.bucket<string>("drafts").group("Zoë");
const sessions = store.bucket<string>("sessions", { merge: "lww" });
const polls = store.bucket("polls", { type: record(counter()) });
const online = store.bucket("online", { type: set<string>() });
const cursors = store.bucket<string>("cursors", { mode: "linearizable" });
const cache = store.bucket<string>("cache", { merge: "lww" });
const strict = { strict: true } as const;
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);
const valueOf = <T>(read: { kind: string; value?: T }): T | undefined => read.value;

if (step === "write") {
  await room.putMany(
    Array.from({ length: 300 }, (_, i) => ({ key: sortable(i - 5, "a b"), value: `message ${i}` })),
  );
  await messages.enableFeed({ keepMs: 365 * 86_400_000 });
  await cursors.put("feed", await messages.feedCursor());
  await cursors.put("page", (await room.range({ reverse: true, limit: 50, ...strict })).next ?? "");
  await drafts.put("both", "left", "unseen");
  await drafts.put("both", "right", "unseen");
  await sessions.put("touched", "李雷", { ttlMs: 8_000 });
  await sessions.touch("touched", { ttlMs: CENTURY_MS });
  await sessions.put("ends", "x", { ttlMs: 1_000 });
  await store.alterBucket("sessions", { r: 3 });
  for (const name of ["tea", "tea", "milk"])
    await polls.update("drinks", (poll) => poll.at(name).increment());
  await online.add("room-1", "stays", { ttlMs: CENTURY_MS });
  await online.add("room-1", "leaves", { ttlMs: 1_000 });
  await cache.put("old", "dropped");
  await store.dropBucket("cache", { keepSettings: true });
  await new Promise((resolve) => setTimeout(resolve, 8_500));
  await cache.put("new", "kept");
  await messages.put("large", "x".repeat(200_000));
  await room.delete(sortable(-5, "a b"));
}

if (step === "resume") {
  const page = await room.range({
    reverse: true,
    limit: 1,
    cursor: valueOf(await cursors.get("page")) ?? "",
  });
  say(
    "next page",
    page.entries.map(({ value }) => value),
  );
  const changed = new Map<string, string>();
  for await (const { entries, caughtUp } of messages.feed({
    cursor: valueOf(await cursors.get("feed")) ?? "",
  })) {
    for (const { key, read } of entries) changed.set(key, read.kind);
    if (caughtUp) break;
  }
  say("feed", [changed.get("large"), changed.get(sortable(-5, "a b"))]);
} else {
  say(
    "first",
    (await room.range({ limit: 2, ...strict })).entries.map(({ key, value }) => [key, value]),
  );
  let count = 0;
  for await (const _ of room.entries(strict)) count++;
  say("in the room", count);
  say("large", valueOf(await messages.get("large"))?.length);
  const both = await drafts.get("both", strict);
  say("both", both.kind === "siblings" && [...both.siblings].sort());
  say("sessions", [valueOf(await sessions.get("touched")), (await sessions.get("ends")).kind]);
  say("poll", (await polls.get("drinks")).value);
  say("online", (await online.get("room-1")).value);
  say("cache", [(await cache.get("old")).kind, valueOf(await cache.get("new"))]);
  const bookmark = store.bookmark();
  await cache.put("mine", "seen", { bookmark, regions: "local" });
  say(
    "bookmark",
    valueOf(await cache.get("mine", { bookmark: store.bookmark(bookmark.toString()) })),
  );
  for await (const read of cache.watch("mine")) {
    say("watched", valueOf(read));
    break;
  }
}
