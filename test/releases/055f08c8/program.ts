// A program that follows the user docs of release 055f08c8 (0.10.0). It must compile against the next release, and print the same.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|transfer|read|resume
import { CoterieError, connect } from "@coterie/client";

type Order = { items: { sku: string; n: number }[] };
const ACCOUNTS = Array.from({ length: 40 }, (_, i) => `account/${i}`);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
const saas = store.bucket<number>("saas", { mode: "linearizable" });
const notes = store.bucket<string>("notes", { mode: "lww" });
const titles = store.bucket<string>("titles");
const indexes = { byItem: ["items.sku", "items.n"] } as const;
const orders = store.bucket<Order, typeof indexes>("orders", { mode: "lww", indexes });
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);
const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => "done",
    (error: unknown) => error instanceof CoterieError && error.code,
  );
const numbered = <T>(count: number, value: (i: number) => T) =>
  Array.from({ length: count }, (_, i) => ({
    key: `k${`${i}`.padStart(3, "0")}`,
    value: value(i),
  }));

if (step === "write") {
  const opening = accounts.atomic();
  for (const key of ACCOUNTS) opening.put(key, 25);
  await opening.commit();
  for (const tenant of ["acme", "acme-labs", "zeta"]) {
    await saas.group(`${tenant}/users`).putMany(numbered(30, (i) => i));
    for (let i = 0; i < 4; i++)
      await saas.group(`${tenant}/quotas`).increment("reports", 1, { max: 6 });
  }
  await notes.putMany(numbered(700, (i) => `text ${i}`));
  await notes.group("old").putMany(numbered(50, (i) => `old ${i}`));
  await notes.put("large", "x".repeat(50_000));
  await notes.clear({ prefix: "k1" });
  await titles.put("page", "Summer", "unseen");
  await titles.put("page", "Winter", "unseen");
  await orders.put("1", {
    items: [
      { sku: "tea", n: 1 },
      { sku: "milk", n: 2 },
    ],
  });
  await orders.put("2", { items: [{ sku: "tea", n: 2 }] });
} else if (step === "write-without-n3") {
  await saas.clear({ groupPrefix: "acme/" });
  await saas.group("zeta/quotas").increment("reports", 1, { max: 6 });
  await notes.group("old").clear({ to: "k040" });
  await notes.put("k150", "back");
  await notes.put("k000", "late");
  await orders.put("3", {
    items: [
      { sku: "milk", n: 1 },
      { sku: "tea", n: 2 },
    ],
  });
} else if (step === "transfer") {
  // Runs until the nodes are killed, so that the stored data has transactions in every phase.
  const transfers = Array.from({ length: 10 }, async (_, client) => {
    const keys = ACCOUNTS.slice(4 * client, 4 * client + 4);
    for (let round = 0; round < 10_000; round++) {
      await accounts.transact(async (tx) => {
        const read = await Promise.all(keys.map((key) => tx.get(key)));
        keys.forEach((key, i) => tx.put(key, read[i]! + (i === round % 4 ? 3 : -1)));
      });
    }
  });
  await Promise.all(transfers);
} else if (step === "resume") {
  const quotas = saas.group("zeta/quotas");
  say("the last unit", (await quotas.increment("reports", 1, { max: 6 })).value);
  say("one more", await codeOf(quotas.increment("reports", 1, { max: 6 })));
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
    "groups",
    (await Array.fromAsync(saas.groups())).map(({ group }) => group),
  );
  say(
    "keys of tenants",
    await Promise.all(
      ["acme/", "acme-labs/", "zeta/"].map((groupPrefix) => saas.count({ groupPrefix })),
    ),
  );
  say("notes", [
    await notes.count(),
    await notes.count({ prefix: "k1" }),
    await notes.group("old").count(),
  ]);
  const page = await notes.range({ from: "k098", limit: 3 });
  say(
    "a page",
    page.entries.map(({ key, value }) => [key, value]),
  );
  say(
    "the next page",
    (await notes.range({ from: "k098", limit: 2, cursor: page.next! })).entries.map(
      ({ key }) => key,
    ),
  );
  const written = await Promise.all(["k000", "large"].map((key) => notes.get(key)));
  say(
    "values",
    written.map((read) =>
      read.kind === "value" ? [read.value.slice(0, 4), read.value.length] : null,
    ),
  );
  const title = await titles.get("page");
  say("titles", title.kind === "siblings" && title.siblings.toSorted());
  await orders.index("byItem").ready();
  say(
    "two teas",
    (await orders.index("byItem").range({ equals: ["tea", 2] })).entries.map(({ key }) => key),
  );
}
