// A program that follows the user docs of release fe0d8e5f (0.9.0). It must compile against the next release, and print the same.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|transfer|read|resume
import { CoterieError, connect, counter, record, set } from "@coterie/client";

const ACCOUNTS = Array.from({ length: 40 }, (_, i) => `account/${i}`);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
const seats = store.bucket<string>("seats", { mode: "linearizable" });
const notes = store.bucket<string>("notes", { mode: "lww" });
const titles = store.bucket<string>("titles");
const polls = store.bucket("polls", { type: record(counter()) });
const baskets = store.bucket("baskets", { type: set<string>() });
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);
const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => "done",
    (error: unknown) => error instanceof CoterieError && error.code,
  );

if (step === "write") {
  const opening = accounts.atomic();
  for (const key of ACCOUNTS) opening.put(key, 25);
  await opening.commit();
  for (let round = 0; round < 12; round++)
    await Promise.all([0, 1, 2].map((i) => seats.put(`seat/${i}`, `guest ${round}`)));
  await seats.delete("seat/0");
  await notes.putMany(
    Array.from({ length: 100 }, (_, i) => ({ key: `note/${i}`, value: `text ${i}` })),
  );
  await titles.put("page", "Summer", "unseen");
  await titles.put("page", "Winter", "unseen");
  // Counters that come and go leave notes, which feature level 9 collects.
  for (let day = 0; day < 40; day++) {
    await polls.update("lunch", (votes) => {
      votes.at("pizza").increment();
      votes.at(`special/${day}`).increment();
    });
    if (day < 39) await polls.update("lunch", (votes) => votes.remove(`special/${day}`));
  }
  await baskets.add("first", "milk");
  await baskets.add("first", "eggs");
  for (let holder = 0; holder < 2; holder++) {
    await using lock = await store.lock("report");
    await seats.put("report", `of holder ${holder}`, { fence: lock.token });
  }
} else if (step === "write-without-n3") {
  await seats.put("seat/0", "late guest", { ifVersion: 0 });
  await seats.delete("seat/2");
  await notes.delete("note/99");
  await notes.put("note/0", "late");
  await baskets.remove("first", "eggs");
  await polls.update("lunch", (votes) => {
    votes.remove("special/39");
    votes.at("pizza").increment();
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
  await using lock = await store.lock("report");
  say(
    "a new holder passes the fence",
    await codeOf(seats.put("report", "of holder 1", { fence: lock.token })),
  );
  await polls.update("lunch", (votes) => votes.at("special/0").increment());
  say("a removed counter begins anew", (await polls.get("lunch")).value["special/0"]);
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
  const taken = await Promise.all(
    ["seat/0", "seat/1", "seat/2", "report"].map((key) => seats.get(key)),
  );
  say(
    "seats",
    taken.map((read) => (read.kind === "value" ? read.value : null)),
  );
  const written = await Promise.all(["note/0", "note/50", "note/99"].map((key) => notes.get(key)));
  say(
    "notes",
    written.map((read) => (read.kind === "value" ? read.value : null)),
  );
  const title = await titles.get("page");
  say("titles", title.kind === "siblings" && title.siblings.toSorted());
  say("poll", (await polls.get("lunch")).value);
  say("basket", (await baskets.get("first")).value);
  say("a taken seat", await codeOf(seats.put("seat/0", "second guest", { ifVersion: 0 })));
}
