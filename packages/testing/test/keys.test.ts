import { contextFromText, contextToText } from "@coterie/client/core";
import { type TestCluster, testCluster } from "@coterie/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster();
});
afterAll(() => cluster.close());

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}
const names = async (keys: AsyncIterable<{ readonly key: string }>) =>
  (await all(keys)).map(({ key }) => key);
/** 60 keys with two prefixes. One of them is deleted. */
async function filled(name: string) {
  const bucket = cluster.store.bucket<number>(name, { merge: "lww" });
  const keys = Array.from({ length: 60 }, (_, i) => `${i % 2 === 0 ? "user" : "order"}:${i}`);
  await bucket.putMany(keys.map((key, value) => ({ key, value })));
  await bucket.delete("user:0");
  return { bucket, live: keys.slice(1) };
}

test("live keys are listed once each, all of them or those with a prefix", async () => {
  const { bucket, live } = await filled("listed");
  expect((await names(bucket.keys())).sort()).toEqual([...live].sort());
  const users = await names(bucket.keys({ prefix: "user:" }));
  expect(users.sort()).toEqual(live.filter((key) => key.startsWith("user:")).sort());
  expect(await names(bucket.keys({ prefix: "user:59x" }))).toEqual([]);
  const entries = await all(bucket.entries({ prefix: "order:3" }));
  expect(entries.map(({ value }) => value).sort()).toEqual([3, 31, 33, 35, 37, 39]);
});

test("pages that begin after one another's last key hold every key once, though that key is deleted meanwhile", async () => {
  const { bucket, live } = await filled("paged");
  const found: string[] = [];
  for (let after: string | undefined; ; after = found.at(-1)) {
    const page = await names(bucket.keys({ after, limit: 7 }));
    expect(page.length).toBeLessThanOrEqual(7);
    if (page.length === 0) break;
    found.push(...page);
    await bucket.delete(page.at(-1)!);
  }
  expect(found.sort()).toEqual([...live].sort());
});

test("clearing a bucket deletes its keys and keeps its definition, and clearing a prefix deletes only the keys with that prefix", async () => {
  const { bucket, live } = await filled("cleared");
  const orders = live.filter((key) => key.startsWith("order:"));
  const progress: number[] = [];
  const deleted = await bucket.clear({
    prefix: "user:",
    onProgress: (done) => progress.push(done),
  });
  expect(deleted).toBe(live.length - orders.length);
  expect(progress.at(-1)).toBe(deleted);
  expect((await names(bucket.keys())).sort()).toEqual([...orders].sort());
  expect(await cluster.store.rawBucket("cleared").clear()).toBe(orders.length);
  expect(await names(bucket.keys())).toEqual([]);
  const known = (await cluster.store.buckets()).find(({ name }) => name === "cleared");
  expect(known).toMatchObject({ mode: "lww", n: 3 });
});

test("an invalid range is refused with the name of the option", async () => {
  const notes = cluster.store.bucket("notes");
  await expect(all(notes.keys({ limit: 0 }))).rejects.toThrow(/^limit is 0/);
  await expect(all(notes.keys({ after: "" }))).rejects.toThrow("a key has 1 to 4096 bytes");
  await expect(all(notes.keys({ prefix: 7 as never }))).rejects.toThrow(
    '"prefix" is no key: a key is text',
  );
});

test("a context goes through text, and the write that it comes back with replaces what was read", async () => {
  const notes = cluster.store.bucket<string>("notes");
  await notes.put("form", "one", "unseen");
  await notes.put("form", "two", "unseen");
  const text = contextToText(await notes.get("form"));
  expect(new URLSearchParams({ text }).toString()).toBe(`text=${text}`);
  await notes.put("form", "settled", contextFromText(text));
  expect(await notes.get("form")).toMatchObject({ kind: "value", value: "settled" });
  const never = contextFromText(contextToText(await notes.get("never")));
  await notes.put("never", "now", never);
  for (const wrong of ["a b", "ä", "abcde", undefined, 7]) {
    expect(() => contextFromText(wrong as never)).toThrow("this is no context");
  }
});

test.each(["keepExpiry", "ttl", "expiresAt"])(
  "a linearizable put with %s is not advised a TTL of its bucket",
  async (name) => {
    const put = cluster.store.bucket("scores", { mode: "linearizable" }).put("k", 1, { [name]: 1 });
    await expect(put).rejects.toThrow(/expiresAtMs of a (put|read)$/);
  },
);
