// A transactional outbox: each paid order gets its mail, although the relay that sends the mails is killed.
//
// Only a write of one key is atomic. So the outbox is a field of the order: both change, or neither does. Sending a
// mail and taking it out of the outbox are two steps. So a mail can come twice, and the receiver knows it by its id.
import { fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { CoterieError, connect, map, register, set } from "@coterie/client";

const ORDERS = 60;
const STRICT = { mode: "strict" } as const;

await using store = await connect(undefined, { timeoutMs: 30_000 });
const type = map({ state: register<string>(), outbox: set<string>() });
const orders = store.bucket("shop-orders", { type });
const cursors = store.bucket<string>("cursors", { merge: "lww" });

async function pay(id: string): Promise<void> {
  await orders.update(id, (order) => {
    order.state.set("paid");
    order.outbox.add(`${id}/receipt`);
  });
}

/** A mail leaves the outbox when the receiver has confirmed it. Mails that are added meanwhile stay. */
async function sendAll(id: string, outbox: readonly string[]): Promise<void> {
  for (const mail of outbox) {
    process.send!(mail);
    await once(process, "message");
    await orders.update(id, (order) => order.outbox.remove(mail), STRICT);
  }
}

/** The cursor comes first, so the feed has whatever the listing misses. */
async function sendBacklog(): Promise<string> {
  const cursor = await orders.feedCursor();
  const backlog = orders.entries({ ...STRICT, regions: "each" });
  for await (const { key, value } of backlog) await sendAll(key, value.outbox);
  return cursor;
}

async function relay(saved?: string): Promise<void> {
  try {
    for await (const page of orders.feed({ cursor: saved ?? (await sendBacklog()) })) {
      for (const { key, read } of page.entries) await sendAll(key, read.value.outbox);
      await cursors.put("relay", page.cursor);
    }
  } catch (error) {
    if (!(error instanceof CoterieError && error.code === "CURSOR_EXPIRED")) throw error;
    await relay();
  }
}

/** Plays the mail service. It starts a relay, and kills it in the middle of a mail when `take` returns false. */
async function receive(take: (mail: string) => boolean): Promise<void> {
  const child = fork(fileURLToPath(import.meta.url), ["relay"]);
  child.on("message", (mail) => (take(String(mail)) ? child.send("ok") : child.kill("SIGKILL")));
  const [code] = await once(child, "exit");
  if (code !== null) throw new Error(`the relay has failed with exit code ${code}`);
}

async function shop(): Promise<void> {
  await orders.enableFeed();
  const ids = Array.from({ length: ORDERS }, () => crypto.randomUUID());
  const awaited = new Set(ids.map((id) => `${id}/receipt`));
  const sell = async (): Promise<void> => {
    for (const id of ids) await pay(id).then(() => sleep(50));
  };
  const deliver = async (): Promise<void> => {
    await receive((mail) => {
      if (awaited.size === ORDERS - 10) return false;
      awaited.delete(mail);
      return true;
    });
    console.log(`the relay is killed after ${ORDERS - awaited.size} mails`);
    await receive((mail) => {
      awaited.delete(mail);
      return awaited.size > 0;
    });
  };
  await Promise.all([sell(), deliver()]);
  console.log(`with the next relay, ${ORDERS - awaited.size} of ${ORDERS} orders have their mail`);
}

if (process.argv[2] === "relay") {
  process.on("disconnect", () => process.exit(1));
  const saved = await cursors.get("relay");
  await relay(saved.kind === "value" ? saved.value : undefined);
} else {
  await shop();
}
