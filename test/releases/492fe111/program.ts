// The program that wrote the data of release 492fe111 (0.6.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|transfer|read|resume
import { CoterieError, connect, counter } from "@coterie/client";

type Account = { town: string; amount: number; tags: string[] };
const TOWNS = ["Åre", "Zürich", "東京", "zug"];
const ACCOUNTS = Array.from({ length: 40 }, (_, i) => `account/${i}`);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
const indexes = { byTown: ["town", "amount"], byTag: ["tags"] } as const;
const accounts = store.bucket<Account, typeof indexes>("accounts", {
  mode: "linearizable",
  indexes,
});
const notes = store.bucket<{ n: number; text: string }>("notes", {
  mode: "lww",
  indexes: { byN: ["n"] },
});
const visits = store.bucket("visits", { type: counter() });
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);

/** Consumes the notes until `isLast` says so, and returns the keys that came. */
async function consumeNotes(isLast: (keys: Set<string>) => boolean): Promise<Set<string>> {
  const keys = new Set<string>(),
    stop = new AbortController();
  const handle = ({ key }: { key: string }): void => {
    if (isLast(keys.add(key))) setTimeout(() => stop.abort(), 3_000); // leaves time to save the position
  };
  await notes.consume("reader", handle, { signal: stop.signal });
  return keys;
}

if (step === "write") {
  const opening = accounts.atomic();
  ACCOUNTS.forEach((key, i) =>
    opening.put(key, {
      town: TOWNS[i % 4]!,
      amount: 25,
      tags: i % 10 === 0 ? ["old", "gold"] : ["new"],
    }),
  );
  await opening.commit();
  await notes.putMany(
    Array.from({ length: 200 }, (_, i) => ({
      key: `note ${i}`,
      value: { n: i - 100.5, text: `李雷 ${i}` },
    })),
  );
  await notes.enableFeed({ keepMs: 365 * 86_400_000 });
  await visits.increment("home", 5);
  await consumeNotes((keys) => keys.size === 200);
} else if (step === "write-without-n3") {
  await notes.delete("note 1");
  await notes.put("note 150", { n: -1_000, text: "moved" });
  await visits.increment("home", 2);
} else if (step === "transfer") {
  // Runs until the nodes are killed, so that the stored data has transactions and shared checks in every phase.
  await accounts.put("open", { town: "", amount: 0, tags: [] });
  await Promise.all(
    Array.from({ length: 10 }, async (_, client) => {
      const keys = ACCOUNTS.slice(4 * client, 4 * client + 4);
      for (let round = 0; round < 10_000; round++) {
        await accounts.transact(async (tx) => {
          const [, ...read] = await Promise.all(["open", ...keys].map((key) => tx.get(key)));
          keys.forEach((key, i) =>
            tx.put(key, { ...read[i]!, amount: read[i]!.amount + (i === round % 4 ? 3 : -1) }),
          );
        });
      }
    }),
  );
} else if (step === "resume") {
  const keys = await consumeNotes((seen) => seen.has("note 1") && seen.has("note 150"));
  say("the consumer went on", keys.size < 200);
} else {
  let sum = 0,
    count = 0;
  for (const town of TOWNS) {
    for await (const { value } of accounts.index("byTown").entries({ equals: [town] }))
      ((sum += value.amount), count++);
  }
  say("accounts", [count, sum]);
  say(
    "gold",
    (await accounts.index("byTag").range({ equals: ["gold"] })).entries
      .map(({ key }) => key)
      .sort(),
  );
  const first = await notes.index("byN").range({ limit: 2 });
  const second = await notes.index("byN").range({ limit: 2, cursor: first.next! });
  say(
    "lowest",
    [...first.entries, ...second.entries].map(({ key }) => key),
  );
  say(
    "highest",
    (await notes.index("byN").range({ to: 98, reverse: true, limit: 1 })).entries.map(
      ({ value }) => value.text,
    ),
  );
  const home = await visits.get("home");
  say("visits", home.kind === "value" && Number(home.value));
  const refusal = await accounts
    .atomic()
    .put("account/0", { town: "", amount: 0, tags: [] }, { ifVersion: 0 })
    .commit()
    .catch((error: unknown) => error);
  say("refusal", refusal instanceof CoterieError && [refusal.code, refusal.inDoubt]);
}
