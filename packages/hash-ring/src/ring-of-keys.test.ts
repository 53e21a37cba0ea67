import { expect, test } from "vitest";
import { whyNoClusterRing } from "./cluster-ring.ts";
import { Ring } from "./ring.ts";

const servers = ["10.0.0.1:6379", "[::1]:6379", "redis://cache.example:6379/0"];
const keys = Array.from({ length: 6000 }, (_, i) => `user:${i}`);
const ring = Ring.build(servers);

test("addresses and URLs own equal shares of the keys", () => {
  for (const server of servers) {
    expect(keys.filter((key) => ring.get(key) === server).length / 6000).toBeCloseTo(1 / 3, 1);
  }
});

test("the partition of a key is the first 12 bits of the XXH64 of its UTF-8", () => {
  expect([ring.partitionOf(""), ring.partitionOf("abc")]).toEqual([0xef4, 0x44b]);
  expect(ring.partitionOf("käse")).toBe(ring.partitionOf(new TextEncoder().encode("käse")));
});

test("an owner that is added takes about its share, and gives the same keys back", () => {
  const larger = ring.with("10.0.0.4:6379");
  expect(keys.filter((key) => larger.get(key) !== ring.get(key)).length / 6000).toBeCloseTo(
    0.25,
    1,
  );
  const again = larger.without("10.0.0.4:6379");
  expect(keys.filter((key) => again.get(key) !== ring.get(key))).toEqual([]);
});

test("a changed ring keeps options and weights", () => {
  const first = Ring.build([{ id: "a", weight: 2 }, "b"], { partitions: 8, replicas: 2 });
  const changed = first.with("c").without("b");
  expect(changed).toMatchObject({ partitions: 8, owners: [{ weight: 2 }, { id: "c" }] });
  expect([...changed.replicasOf("key")].sort()).toEqual(["a", "c"]);
});

test("keys and owners of the wrong type are refused with the cause", () => {
  expect(() => ring.get(7 as never)).toThrow("not of type number");
  expect(() => Ring.build("a,b" as never)).toThrow("must be an array");
  expect(() => Ring.build([null as never])).toThrow("null is not a node id");
});

test("a cluster takes no address as the id or seat of an owner", () => {
  const owner = { id: "a", weight: 1, zone: "" };
  expect(whyNoClusterRing([owner], 8)).toBeUndefined();
  expect(whyNoClusterRing([{ ...owner, id: "a:1" }], 8)).toBe('"a:1" is not a node id.');
  expect(whyNoClusterRing([{ ...owner, seat: "a:1" }], 8)).toMatch("The seat");
  expect(whyNoClusterRing([owner], 7)).toMatch("power of two");
});
