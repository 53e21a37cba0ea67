// The program that wrote the data of release 2ed8f48e (0.8.0). It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|write-without-n3|transfer|read|resume
import { CoterieError, connect } from "@coterie/client";

const SEATS = Array.from({ length: 30 }, (_, i) => `seat/${i}`);
const ACCOUNTS = Array.from({ length: 40 }, (_, i) => `account/${i}`);
const step = process.argv[2];
await using store = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
const seats = store.bucket<string>("seats", { mode: "linearizable" });
const notes = store.bucket<string>("notes", { mode: "lww" });
const files = store.bucket<string>("files", { mode: "lww" });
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
  // Writes without a version, more of them than a key lists, and deletes of keys that never existed.
  for (let round = 0; round < 12; round++)
    await Promise.all(SEATS.map((key) => seats.put(key, `guest ${round}`)));
  await Promise.all([...SEATS.slice(0, 10), "never/1", "never/2"].map((key) => seats.delete(key)));
  // Several stores write the same keys, so the clocks of these rows name all nodes.
  for (let client = 0; client < 6; client++) {
    await using other = await connect({ timeoutMs: 60_000, defaults: { strict: true } });
    await other
      .bucket<string>("notes", { mode: "lww" })
      .putMany(
        Array.from({ length: 100 }, (_, i) => ({ key: `note/${i}`, value: `by ${client}` })),
      );
  }
  const queue = store.callQueue("files", { timeoutMs: 60_000 });
  await Promise.all(
    [1, 2, 3].map((i) =>
      queue.run(() => files.put(`file/${i}`, `${i}`.repeat(300_000)), { sentBytes: 300_000 }),
    ),
  );
  for (let holder = 0; holder < 2; holder++) {
    await using lock = await store.lock("shop-report");
    await seats.put("report", `of holder ${holder}`, { fence: lock.token });
  }
} else if (step === "write-without-n3") {
  await seats.put("seat/0", "late guest", { ifVersion: 0 });
  await seats.delete("seat/29");
  await notes.delete("note/99");
  await notes.put("note/0", "late");
} else if (step === "transfer") {
  // Runs until the nodes are killed, so that the stored data has transactions and writes with a floor in every phase.
  const transfers = Array.from({ length: 10 }, async (_, client) => {
    const keys = ACCOUNTS.slice(4 * client, 4 * client + 4);
    for (let round = 0; round < 10_000; round++) {
      await accounts.transact(async (tx) => {
        const read = await Promise.all(keys.map((key) => tx.get(key)));
        keys.forEach((key, i) => tx.put(key, read[i]! + (i === round % 4 ? 3 : -1)));
      });
      await seats.put(`busy/${round % 3}`, "busy");
    }
  });
  await Promise.all(transfers);
} else if (step === "resume") {
  await using lock = await store.lock("shop-report");
  say(
    "a new holder passes the fence",
    await codeOf(seats.put("report", "of holder 1", { fence: lock.token })),
  );
  say("a deleted key can be created", await codeOf(seats.put("never/1", "now", { ifVersion: 0 })));
  await seats.delete("never/1");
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
  const taken = await Promise.all([...SEATS, "never/2", "report"].map((key) => seats.get(key)));
  say(
    "seats",
    taken.map((read) => (read.kind === "value" ? read.value : null)),
  );
  const written = await Promise.all(["note/0", "note/50", "note/99"].map((key) => notes.get(key)));
  say(
    "notes",
    written.map((read) => (read.kind === "value" ? read.value : null)),
  );
  const file = await files.get("file/2");
  say("file", file.kind === "value" && file.value === "2".repeat(300_000));
  say("a taken seat", await codeOf(seats.put("seat/0", "second guest", { ifVersion: 0 })));
}
