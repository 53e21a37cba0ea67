// The program that wrote the data of release f98fe97. It reads that data with the present SDK.
// Usage: COTERIE_CLUSTER=host:port,… tsx program.ts write|read
import {
  type Basis,
  CoterieError,
  connect,
  ManyError,
  type MergedBucket,
  type Read,
  type SiblingBucket,
  type Store,
  type Written,
} from "@coterie/client";
import {
  type Counter,
  count,
  counter,
  fields,
  latestBy,
  max,
  min,
  total,
  union,
  unionBy,
} from "@coterie/client/merge";

interface Person {
  readonly id: string;
  readonly name: string;
  readonly tags: readonly string[];
}

const step = process.argv[2];
await using store: Store = await connect(undefined, {
  timeoutMs: 20_000,
  name: "program",
  callsMax: 512,
});
const people: SiblingBucket<Person> = store.bucket<Person>("people", {
  definition: { n: 3, r: 2, w: 2 },
});
const carts: MergedBucket<readonly string[]> = store.bucket<readonly string[]>("carts", {
  merge: union<string>(),
});
const flags = store.bucket("flags", { encoding: "utf8", merge: "lww" });
const blobs = store.bucket("blobs", { encoding: "bytes" });
const visits = store.bucket<Counter>("visits", { merge: counter });
const say = (name: string, value: unknown): void =>
  console.log(`${name}: ${JSON.stringify(value)}`);

if (step === "write") {
  const names = ["Ada", "Zoë", "李雷", "Søren", "أمينة", "O'Neil; DROP", "=1+1", "tab\there"];
  const writes: Written[] = await people.putMany(
    Array.from({ length: 400 }, (_, i) => ({
      key: `p${i}`,
      value: { id: `p${i}`, name: names[i % names.length]!, tags: [`t${i % 7}`] },
      basis: "unseen" as Basis,
    })),
    { concurrency: 32 },
  );
  say("written", writes.length);
  await people.put("both", { id: "both", name: "left", tags: [] }, "unseen");
  await people.put("both", { id: "both", name: "right", tags: [] }, "unseen");
  for (let i = 0; i < 40; i++) await people.delete(`p${i}`, await people.get(`p${i}`));
  await people.update("p50", (read) =>
    read.kind === "value" ? { ...read.value, name: "changed" } : undefined,
  );
  await carts.put("alice", ["milk"]);
  await carts.update("alice", (cart = []) => [...cart, "eggs"]);
  await flags.put("dark-mode", "on");
  await flags.put("dark-mode", "off");
  await flags.put("brief", "gone", { expiresAtMs: Date.now() + 1_000 });
  await flags.put("long", "stays", { expiresAtMs: 4_102_444_800_000 });
  await blobs.put(
    new Uint8Array([0, 255, 10, 13]),
    new Uint8Array([0, 1, 2, 253, 254, 255]),
    "unseen",
  );
  await blobs.put("large", new Uint8Array(300_000).fill(7), "unseen", { w: 3, strict: true });
  await visits.update("home", (c) => count(count(c, "web1", 5), "web2", -2));
  await new Promise((resolve) => setTimeout(resolve, 1_200));
}

const both: Read<Person> = await people.get("both", {
  level: "quorum",
  strict: true,
  monotonic: true,
});
say("both", both.kind === "siblings" ? both.siblings.map(({ name }) => name).sort() : both);
say("deleted", (await people.get("p3")).kind);
const changed = await people.get("p50");
say("changed", changed.kind === "value" && changed.value.name);
const some = await people.getMany(["p41", "p42", "p3"]);
say(
  "some",
  [...some].map(([key, read]) => [key, read.kind === "value" ? read.value.name : read.kind]),
);
let live = 0;
for await (const entry of people.entries()) if (entry.keyBytes.length > 0) live++;
say("live", live);
const cart = await carts.get("alice");
say("cart", cart.kind === "value" && [...cart.value].sort());
const mode = await flags.get("dark-mode", { r: 1 });
say("flag", mode.kind === "value" && mode.value);
say("expired", (await flags.get("brief")).kind);
say("long", (await flags.get("long")).kind);
const blob = await blobs.get(new Uint8Array([0, 255, 10, 13]));
say("blob", blob.kind === "value" && [...blob.value]);
const large = await store.rawBucket("blobs").get("large");
say(
  "large",
  large.siblings.map(({ bytes }) => bytes.length),
);
const home = await visits.get("home");
say("visits", home.kind === "value" && total(home.value));
const buckets = (await store.buckets()).filter(({ name }) =>
  ["blobs", "carts", "flags", "people", "visits"].includes(name),
);
say(
  "buckets",
  buckets
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(({ name, n, r, w, mode }) => [name, n, r, w, mode]),
);
say("merges", [
  max<number>()(1, 2),
  min<number>()(1, 2),
  latestBy((v: { at: number }) => v.at)({ at: 1 }, { at: 2 }),
  unionBy((v: { id: number }) => String(v.id))([{ id: 1 }], [{ id: 2 }]).length,
  fields<{ a: number }>({ a: max<number>() })({ a: 1 }, { a: 3 }),
]);
try {
  await people.get("", { signal: AbortSignal.timeout(5_000) });
} catch (error) {
  say(
    "error",
    error instanceof CoterieError && !(error instanceof ManyError) && [error.code, error.retryable],
  );
}
