import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

const ROUNDS = 200;
/** V8 logs this field when the program first sets it. What comes before it in the log is the start. */
const MARK = "theStartIsOver";

/** Each round makes every usual kind of request, at a primary and at a node that may have to forward it. */
const PROGRAM = `
import { counter, set } from "@coterie/client/core";
import { testCluster } from "@coterie/testing";

const cluster = await testCluster({ nodes: 5, store: { timeoutMs: 60_000 } });
const stores = [cluster.store, await cluster.via("a")];
const uses = stores.map((store, index) => {
  const siblings = store.bucket("siblings");
  const lww = store.bucket("lww", { merge: "lww" });
  const sets = store.bucket("sets", { type: set() });
  const counters = store.bucket("counters", { type: counter() });
  const linearizable = store.bucket("linearizable", { mode: "linearizable" });
  return async (round) => {
    const key = index + "-" + round;
    await siblings.put(key, 1, "unseen");
    await siblings.put(key, 2, await siblings.get(key), { strict: true });
    await siblings.delete(key, await siblings.get(key, { strict: true, monotonic: true }));
    await lww.put(key, 1);
    await lww.get(key);
    await sets.add(key, "x");
    await sets.remove(key, "x");
    await counters.increment(key);
    await counters.get(key);
    await linearizable.put(key, 1, { ifVersion: 0 });
    await linearizable.update(key, (value) => value + 1);
    await linearizable.atomic().put(key + "a", 1).put(key + "b", 1).commit();
    await linearizable.transact(async (tx) => {
      await tx.get(key);
      tx.put(key + "a", (await tx.get(key + "b")) + 1);
      tx.delete(key + "b");
    });
    await lww.update(key, (value) => value + 1);
  };
});
for (let round = -20; round < ${ROUNDS}; round++) {
  if (round === 0) ({}).${MARK} = true;
  await Promise.all(uses.map((use) => use(round)));
}
await cluster.close();
`;

/** How often each place in the code has made a new shape by adding a field, from a log of `--log-maps`. */
function newShapesIn(log: string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const entry of log.split("\n")) {
    if (!entry.startsWith("map,Transition,")) continue;
    const [line, column, , field] = entry.split(",").slice(6);
    const place = `the field ${field} at line ${line}, column ${column} of a built file`;
    counts.set(place, (counts.get(place) ?? 0) + 1);
  }
  return counts;
}

// `{ ...object, added }` gives each result a shape of its own, which makes all code slow that reads it. With the spread
// in second place, V8 reuses one shape (docs/decisions/0024).
test("no request makes a new shape of object each time", { tags: "long" }, async () => {
  const directory = mkdtempSync(join(tmpdir(), "coterie-shapes-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "v8.log");
  const logging = ["--log-maps", "--no-log-maps-details", "--no-logfile-per-isolate"];
  const program = ["--input-type=module", "--eval", PROGRAM];
  await promisify(execFile)(process.execPath, [...logging, `--logfile=${file}`, ...program], {
    cwd: import.meta.dirname,
  });
  const log = readFileSync(file, "utf8");
  const start = log.indexOf(`,${MARK}\n`);
  expect(start).toBeGreaterThan(0);
  const frequent = [...newShapesIn(log.slice(start))].filter(([, count]) => count >= ROUNDS / 2);
  expect(frequent).toEqual([]);
});
