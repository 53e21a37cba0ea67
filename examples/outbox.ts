// A transactional outbox: each paid order gets its mail, although the relay that sends the mails is killed.
//
// One transaction writes the order and puts its mail into the outbox, so both happen or neither does. Sending a mail
// and taking it out of the outbox are two steps. So a mail can come twice, and the receiver knows it by its id.
import { fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { CoterieError, connect } from "@coterie/client";

const ORDERS = 60;

await using store = await connect(undefined, { timeoutMs: 30_000 });
const orders = store.bucket<string>("paid-orders", { mode: "linearizable" });
const outbox = orders.group("outbox");
const cursors = store.bucket<string>("cursors", { mode: "lww" });

async function pay(id: string): Promise<void> {
  await orders.transact(async (tx) => {
    if ((await tx.get(id)) === "paid") return;
    tx.put(id, "paid");
    tx.in(outbox).put(`${id}/receipt`, "Thank you for your order");
  });
}

/** A mail leaves the outbox when the receiver has confirmed it. */
async function send(mail: string): Promise<void> {
  process.send!(mail);
  await once(process, "message");
  await outbox.delete(mail);
}

/** The cursor comes first, so the feed has whatever the listing misses. */
async function sendBacklog(): Promise<string> {
  const cursor = await orders.feedCursor();
  for await (const { key } of outbox.keys()) await send(key);
  return cursor;
}

async function relay(saved?: string): Promise<void> {
  try {
    for await (const page of orders.feed({ cursor: saved ?? (await sendBacklog()) })) {
      for (const { group, key, read } of page.entries)
        if (group === "outbox" && read.kind === "value") await send(key);
      await cursors.put("outbox", page.cursor);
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
  const saved = await cursors.get("outbox");
  await relay(saved.kind === "value" ? saved.value : undefined);
} else {
  await shop();
}
