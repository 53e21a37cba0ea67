// The program that `other-runtimes.test.ts` runs with Bun and Deno. It finds its cluster in the environment.
import assert from "node:assert/strict";
import process from "node:process";
import { connect } from "@coterie/client";

const [name = "", otherAuthority = ""] = process.argv.slice(2);
const store = await connect({ timeoutMs: 60_000, connectTimeoutMs: 60_000, onWarning: () => {} });
const notes = store.bucket(name, { merge: "lww" });

await notes.put("small", "milk");
const large = "x".repeat(900_000);
await notes.put("large", large);
// A new session reads with a wide window. It must narrow the window when large values also travel the other way.
const second = await connect({
  failFast: true,
  timeoutMs: 60_000,
  connectTimeoutMs: 60_000,
  onWarning: () => {},
});
const same = second.bucket(name, { merge: "lww" });
for (let i = 0; i < 3; i++) await same.get("large");
const gets = Array.from({ length: 8 }, () => same.get("large"));
await Promise.all(gets.map(() => same.put("other", large)));
for (const read of await Promise.all(gets))
  assert.ok(read.kind === "value" && read.value === large);
second.close();

const keys = [];
for await (const { key } of notes.keys()) keys.push(key);
assert.deepEqual(keys.sort(), ["large", "other", "small"]);

for await (const read of notes.watch("small")) {
  if (read.kind === "value" && read.value === "tea") break;
  await notes.put("small", "tea");
}

const lock = await store.lock(name, { ttlMs: 60_000 });
await assert.rejects(store.lock(name, { waitMs: 0, ttlMs: 60_000 }), { name: "CoterieError" });
await lock.release();

await assert.rejects(connect("127.0.0.1:1", { failFast: true }), /connection refused/);
const cert = process.env["COTERIE_TLS_CERT"];
if (cert !== undefined) {
  const distrusting = connect({
    failFast: true,
    connectTimeoutMs: 60_000,
    tls: { cert, ca: otherAuthority },
  });
  await assert.rejects(distrusting, /is not trusted/);
}
// The process must now end by itself.
store.close();
console.log("done");
