import { fields, latestBy, max, min, union } from "@coterie/client/merge";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type TestCluster, testCluster } from "../src/index.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster();
});
afterAll(() => cluster.close());

const readings = () =>
  cluster.store.bucket("readings", {
    merge: latestBy<{ at: number; of?: string }>(({ at }) => at),
  });

test("under latestBy, a put of an earlier value leaves the later one, with its expiry", async () => {
  await readings().put("k", { at: 10 }, { ttlMs: 3_600_000 });
  const { expiresAtMs } = (await readings().get("k")) as { expiresAtMs: number };
  await readings().put("k", { at: 5 }, { ttlMs: 60_000 });
  await readings().putMany([{ key: "k", value: { at: 7 } }]);
  expect(await readings().get("k")).toMatchObject({ value: { at: 10 }, expiresAtMs });
  expect((await cluster.store.rawBucket("readings").get("k")).siblings).toHaveLength(1);
  await readings().put("k", { at: 11 });
  const read = await readings().get("k");
  expect(read).toMatchObject({ value: { at: 11 } });
  expect(read).not.toHaveProperty("expiresAtMs");
});

test("a put of the same time, a put with a basis and an update replace the value", async () => {
  const bucket = readings();
  await bucket.put("same", { at: 10, of: "z" });
  await bucket.put("same", { at: 10, of: "a" });
  expect(await bucket.get("same")).toMatchObject({ value: { of: "a" } });
  await bucket.put("same", { at: 5 }, { basis: await bucket.get("same") });
  expect(await bucket.get("same")).toMatchObject({ value: { at: 5 } });
  await bucket.update("same", () => ({ at: 1 }));
  expect(await bucket.get("same")).toMatchObject({ value: { at: 1 } });
});

test.each([
  ["bytes", new Uint8Array([255])],
  ["json", new TextEncoder().encode("null")],
] as const)("a put repairs a value that cannot be compared: %s", async (key, bytes) => {
  await cluster.store.rawBucket("readings").put(key, { bytes, encoding: key }, "unseen");
  await readings().put(key, { at: 1 });
  expect(await readings().get(key)).toMatchObject({ value: { at: 1 } });
});

test("max and min hold against a later put, also as fields, and a union is replaced", async () => {
  const merge = fields<{ high: number; low: number; tags: string[] }>({
    high: max(),
    low: min(),
    tags: union(),
  });
  const days = cluster.store.bucket("days", { merge });
  await days.put("k", { high: 10, low: 1, tags: ["a"] });
  await days.put("k", { high: 5, low: 3, tags: ["b"] });
  expect(await days.get("k")).toHaveProperty("value", { high: 10, low: 1, tags: ["b"] });
  const marks = cluster.store.bucket<number>("marks", { merge: max() });
  for (const mark of [3, 10, 5]) await marks.put("k", mark);
  expect(await marks.get("k")).toHaveProperty("value", 10);
});
