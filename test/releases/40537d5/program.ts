// The program that wrote the data of release 40537d5 (0.5.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|transfer|read|resume
import { CoterieError, connect, sortable } from "@coterie/client";

const FAR_MS = Date.UTC(2100, 0, 1);
const ACCOUNTS = Array.from({ length: 40 }, (_, i) => `account/${i}`);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
const shop = <T>() => store.bucket<T>("shop", { mode: "linearizable" });
const numbers = shop<number>();
const orders = shop<{ item: string }>().group("orders/zoë");
const notes = store.bucket<string>("notes", { mode: "lww" });
const cursors = store.bucket<string>("cursors", { mode: "linearizable" });
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);
const valueOf = <T>(read: { kind: string; value?: T }): T | undefined => read.value;

const order = (id: number): Promise<void> =>
  numbers.transact(async (tx) => {
    tx.put("stock", ((await tx.get("stock")) ?? 0) - 1);
    tx.in(orders).put(sortable(id), { item: `tea ${id}` });
  });

if (step === "write") {
  const opening = numbers
    .atomic()
    .put("stock", 100, { ifVersion: 0 })
    .put("kept", 7, { expiresAtMs: FAR_MS });
  for (const account of ACCOUNTS) opening.put(account, 25);
  await opening.commit();
  await numbers.enableFeed({ keepMs: 365 * 86_400_000 });
  for (let id = 0; id < 60; id++) await order(id);
  await notes.putMany(
    Array.from({ length: 200 }, (_, i) => ({ key: `note ${i}`, value: `李雷 ${i}` })),
  );
} else if (step === "write-without-n3") {
  await cursors.put("feed", await numbers.feedCursor());
  await order(60);
  await orders.delete(sortable(0));
  await notes.delete("note 7");
} else if (step === "transfer") {
  // Runs until the nodes are killed, so that the stored data has transactions in every phase.
  await Promise.all(
    Array.from({ length: 10 }, async (_, client) => {
      const keys = ACCOUNTS.slice(4 * client, 4 * client + 4);
      for (let round = 0; round < 10_000; round++) {
        await numbers.transact(async (tx) => {
          const amounts = await Promise.all(keys.map((key) => tx.get(key)));
          keys.forEach((key, i) => tx.put(key, (amounts[i] ?? 0) + (i === round % 4 ? 3 : -1)));
        });
      }
    }),
  );
} else if (step === "resume") {
  const changed = new Map<string, string>();
  for await (const { entries, caughtUp } of numbers.feed({
    cursor: valueOf(await cursors.get("feed")) ?? "",
  })) {
    for (const { key, read } of entries) changed.set(key, read.kind);
    if (caughtUp) break;
  }
  say("feed", [changed.get(sortable(60)), changed.get(sortable(0))]);
} else {
  const amounts = await numbers.transact((tx) => Promise.all(ACCOUNTS.map((key) => tx.get(key))));
  say(
    "sum",
    amounts.reduce<number>((sum, amount) => sum + (amount ?? 0), 0),
  );
  say(
    "newest",
    (await orders.range({ reverse: true, limit: 2 })).entries.map(({ value }) => value.item),
  );
  say(
    "oldest",
    (await orders.range({ limit: 1 })).entries.map(({ value }) => value.item),
  );
  const stock = await numbers.get("stock"),
    kept = await numbers.get("kept");
  say("stock", [valueOf(stock), kept.kind === "value" && kept.expiresAtMs === FAR_MS]);
  const refusal = await numbers
    .atomic()
    .put("stock", 0, { ifVersion: 0 })
    .put("never", 1)
    .commit()
    .catch((error: unknown) => error);
  say("refusal", [
    refusal instanceof CoterieError && refusal.code,
    (await numbers.get("never")).kind,
  ]);
  const { version } = await numbers
    .atomic()
    .check("stock", stock.version)
    .put("checked", 1)
    .commit();
  say("checked", version > 0);
  say("notes", [valueOf(await notes.get("note 8")), (await notes.get("note 7")).kind]);
  const lease = store.lease("report"),
    { token } = await lease.take({ ttlMs: 30_000 });
  say("lease", [(await lease.holder())?.token === token, await lease.release(token)]);
}
