// The program that wrote the data of release bfb511c (0.2.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|read
import {
  CoterieError,
  connect,
  contextFromText,
  contextToText,
  counter,
  flag,
  map,
  register,
  set,
} from "@coterie/client";

const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000 });
const notes = store.bucket<string>("notes");
const sessions = store.bucket<{ user: string }>("sessions", {
  merge: "lww",
  definition: { ttlMs: 3_000_000_000_000 },
});
const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
const baskets = store.bucket("baskets", { type: set<string>() });
const hits = store.bucket("hits", { type: counter() });
const posts = store.bucket("posts", {
  type: map({ title: register<string>(), tags: set<string>(), likes: counter(), open: flag() }),
});
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);
const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => "ok",
    (error) => (error instanceof CoterieError ? error.code : error),
  );

if (step === "write") {
  await notes.putMany(
    Array.from({ length: 300 }, (_, i) => ({
      key: `room/${i % 3}/${i}`,
      value: `note ${i}`,
      basis: "unseen" as const,
    })),
  );
  await notes.put("both", "left", "unseen");
  await notes.put("both", "right", "unseen");
  await notes.delete("room/0/0", contextFromText(contextToText(await notes.get("room/0/0"))));
  await notes.put("large", "x".repeat(200_000), "unseen");
  await sessions.put("stays", { user: "Zoë" });
  await sessions.put("ends", { user: "李雷" }, { ttlMs: 1_000 });
  await accounts.put("alice", 100, { ifVersion: 0 });
  await accounts.update("alice", (balance = 0) => balance - 30);
  await accounts.put("closed", 1);
  await accounts.delete("closed");
  for (const holder of [1, 2]) {
    await using lock = await store.lock("nightly", { ttlMs: 60_000 });
    await accounts.put("report", holder, { fence: lock.token });
  }
  for (const item of ["milk", "eggs", "tea"]) await baskets.add("bob", item);
  await baskets.remove("bob", "eggs");
  for (let i = 0; i < 20; i++) await hits.increment("home", i % 5 === 0 ? -1 : 2);
  await posts.update("p1", (post) => {
    post.title.set("Hello");
    post.tags.add("new", "short");
    post.likes.increment();
    post.open.enable();
  });
  await posts.update("p1", (post) => post.tags.remove("new"));
  await new Promise((resolve) => setTimeout(resolve, 1_200));
}

const both = await notes.get("both", { strict: true });
say("both", both.kind === "siblings" && [...both.siblings].sort());
say("deleted", (await notes.get("room/0/0")).kind);
const large = await notes.get("large");
say("large", large.kind === "value" && large.value.length);
let inRoom = 0;
for await (const _ of notes.keys({ prefix: "room/0/" })) inRoom++;
say("keys in room 0", inRoom);
const stays = await sessions.get("stays");
say("sessions", [stays.kind === "value" && stays.value, (await sessions.get("ends")).kind]);
const alice = await accounts.get("alice");
say("alice", alice.kind === "value" && alice.value);
say("taken name", await codeOf(accounts.put("alice", 1, { ifVersion: 0 })));
say("closed", (await accounts.get("closed")).kind);
{
  await using lock = await store.lock("nightly", { ttlMs: 60_000 });
  say("new holder writes", await codeOf(accounts.put("report", 3, { fence: lock.token })));
  say("old holder writes", await codeOf(accounts.put("report", 4, { fence: lock.token - 1 })));
}
say("basket", (await baskets.get("bob")).value);
say("hits", (await hits.get("home")).value);
say("post", (await posts.get("p1")).value);
