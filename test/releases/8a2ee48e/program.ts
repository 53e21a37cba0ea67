// The program that wrote the data of release 8a2ee48e (0.7.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|transfer|read|resume
import { CoterieError, connect } from "@coterie/client";

type Event = { message: string; at: string; n: number };
const LONG = "the payment has failed, because the bank did not answer in time. ".repeat(20);
const ACCOUNTS = Array.from({ length: 40 }, (_, i) => `account/${i}`);
const TENANTS = Array.from({ length: 120 }, (_, i) => `tenant-${i}`);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
const notes = store.bucket<Event>("notes", {
  mode: "lww",
  indexes: { byMessage: ["message", "n"], byTime: ["at"] },
});
const tenant = (name: string) => store.bucket<string>(name, { mode: "lww" });
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);

/** Consumes the notes with the prefix "order/" until `isLast` says so, and returns the keys that came. */
async function consumeOrders(isLast: (keys: Set<string>) => boolean): Promise<Set<string>> {
  const keys = new Set<string>(),
    stop = new AbortController();
  const handle = ({ key }: { key: string }): void => {
    if (isLast(keys.add(key))) stop.abort();
  };
  await notes.consume("mailer", handle, { signal: stop.signal, prefix: "order/" });
  return keys;
}

if (step === "write") {
  const opening = accounts.atomic();
  for (const key of ACCOUNTS) opening.put(key, 25);
  await opening.commit();
  // A later minute has an earlier text in every second note.
  const at = (i: number): string =>
    i % 2 ? `2030-03-01T09:${10 + (i % 50)}:00.000001Z` : `2030-03-01T11:${10 + (i % 50)}:00+02:00`;
  await notes.putMany(
    Array.from({ length: 200 }, (_, i) => ({
      key: `${i < 60 ? "order" : "note"}/${i}`,
      value: { message: LONG, at: at(i), n: i },
    })),
  );
  await notes.enableFeed({ keepMs: 365 * 86_400_000 });
  for (const name of TENANTS) await tenant(name).put("name", name);
  await consumeOrders((keys) => keys.size === 45);
} else if (step === "write-without-n3") {
  await notes.delete("note/199");
  await notes.put("order/new", { message: "short", at: "2030-03-01T08:00:00Z", n: -1 });
  await tenant("tenant-7").put("name", "renamed");
} else if (step === "transfer") {
  // Runs until the nodes are killed, so that the stored data has transactions in every phase.
  await Promise.all(
    Array.from({ length: 10 }, async (_, client) => {
      const keys = ACCOUNTS.slice(4 * client, 4 * client + 4);
      for (let round = 0; round < 10_000; round++) {
        await accounts.transact(async (tx) => {
          const read = await Promise.all(keys.map((key) => tx.get(key)));
          keys.forEach((key, i) => tx.put(key, read[i]! + (i === round % 4 ? 3 : -1)));
        });
      }
    }),
  );
} else if (step === "resume") {
  const keys = await consumeOrders((seen) => seen.has("order/new"));
  say("the consumer went on within its first page", [
    keys.size < 61,
    [...keys].every((key) => key.startsWith("order/")),
  ]);
} else {
  say(
    "sum",
    await accounts.transact(async (tx) =>
      (await Promise.all(ACCOUNTS.map((key) => tx.get(key)))).reduce<number>(
        (sum, each) => sum + each!,
        0,
      ),
    ),
  );
  say(
    "latest",
    (await notes.index("byMessage").range({ equals: [LONG], reverse: true, limit: 3 })).entries.map(
      ({ key }) => key,
    ),
  );
  const early = await notes.index("byTime").range({ to: "2030-03-01T09:11:30Z" });
  say("early", early.entries.map(({ key }) => key).sort());
  const names = await Promise.all(TENANTS.map((name) => tenant(name).get("name")));
  say("tenants", [
    names.filter((read) => read.kind === "value").length,
    names[7]!.kind === "value" && names[7]!.value,
  ]);
  const refusal = await accounts
    .atomic()
    .put("account/0", 0, { ifVersion: 0 })
    .commit()
    .catch((error: unknown) => error);
  say("refusal", refusal instanceof CoterieError && [refusal.code, refusal.inDoubt]);
}
