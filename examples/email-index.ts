// An index by e-mail address that follows the feed. Programs that write users know nothing of it. It lags a little
// behind them, so it cannot keep addresses unique: see unique-names.ts for that. Run one indexer at a time.
import { setTimeout as sleep } from "node:timers/promises";
import { CoterieError, connect, set } from "@coterie/client";

const USERS = 30;
const STRICT = { strict: true } as const;
const LATEST = { ...STRICT, monotonic: true };

await using store = await connect(undefined, { timeoutMs: 30_000 });
const users = store.bucket<{ email: string }>("members", { mode: "lww" });
const idsByEmail = store.bucket("members-by-email", { type: set<string>() });
/** The feed has no old values, so the indexer notes under which addresses it has entered each user. */
const entered = store.bucket("members-entered", { type: set<string>() });
const cursors = store.bucket<string>("cursors", { mode: "lww" });

/** Can be repeated after a crash at any line: each entry of the index has its note, from before it until after it. */
async function index(id: string, email: string | undefined): Promise<void> {
  for (const old of (await entered.get(id, STRICT)).value) {
    if (old === email) continue;
    await idsByEmail.remove(old, id, STRICT);
    await entered.remove(id, old, STRICT);
  }
  if (email === undefined) return;
  await entered.add(id, email, STRICT);
  await idsByEmail.add(email, id, STRICT);
}

/** The cursor comes first, so the feed has whatever the listings miss. */
async function rebuild(): Promise<string> {
  const cursor = await users.feedCursor();
  for await (const { key } of entered.keys(STRICT)) {
    if ((await users.get(key, LATEST)).kind === "absent") await index(key, undefined);
  }
  const everybody = users.entries({ ...LATEST, regions: "each" });
  for await (const { key, value } of everybody) await index(key, value.email);
  return cursor;
}

/** A service would not stop at `caughtUp`, but stay in the loop. */
async function catchUp(): Promise<void> {
  const saved = await cursors.get("email-index", STRICT);
  const cursor = saved.kind === "value" ? saved.value : await rebuild();
  try {
    for await (const page of users.feed({ cursor })) {
      for (const { key, read } of page.entries) {
        await index(key, read.kind === "value" ? read.value.email : undefined);
      }
      await cursors.put("email-index", page.cursor, STRICT);
      if (page.caughtUp) return;
    }
  } catch (error) {
    if (!(error instanceof CoterieError && error.code === "CURSOR_EXPIRED")) throw error;
    await cursors.delete("email-index", STRICT);
    await catchUp();
  }
}

const ids = Array.from({ length: USERS }, (_, number) => `user${number}`);

async function foundAt(domain: string): Promise<number> {
  const reads = await Promise.all(ids.map((id) => idsByEmail.get(`${id}@${domain}`, STRICT)));
  return reads.filter(({ value }, at) => value.join() === ids[at]).length;
}

async function change(what: string, count: number, domain?: string): Promise<void> {
  for (const id of ids.slice(0, count)) {
    if (domain === undefined) await users.delete(id, STRICT);
    else await users.put(id, { email: `${id}@${domain}` }, STRICT);
    await sleep(50);
  }
  await catchUp();
  const [com, org] = await Promise.all([foundAt("example.com"), foundAt("example.org")]);
  console.log(`${count} ${what}: the index finds ${com} at example.com, ${org} at example.org`);
}

await users.enableFeed();
await change("sign up", USERS, "example.com");
await change("move", 20, "example.org");
await change("leave", 5);
