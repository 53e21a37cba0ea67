import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { HashRing } from "./hash-ring.ts";
import { Ring } from "./ring.ts";

const keys = Array.from({ length: 20_000 }, (_, i) => `user:${i}`);
const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `cache-${i}:6379`);

afterEach(() => vi.restoreAllMocks());

test("a ring may be empty, at its start and later", () => {
  const ring = new HashRing();
  expect([ring.get("key"), ring.replicas("key"), ring.nodes]).toEqual([undefined, [], []]);
  expect(ring.add("a").replicas("key", 3)).toEqual(["a"]);
  expect(ring.remove("a", "unknown").get("key")).toBeUndefined();
});

test("removing one of 100 nodes moves its keys and no others", () => {
  const ring = new HashRing(ids(100));
  const before = keys.map((key) => ring.get(key));
  ring.remove("cache-7:6379");
  const moved = keys.filter((key, i) => ring.get(key) !== before[i]);
  expect(moved).toEqual(keys.filter((_, i) => before[i] === "cache-7:6379"));
  expect(moved.length / keys.length).toBeCloseTo(0.01, 2);
});

test("a new node takes the place of at most one replica, and replicas are in as many zones as possible", async () => {
  const node = fc.record({
    weight: fc.integer({ min: 1, max: 3 }),
    zone: fc.constantFrom("", "x", "y"),
  });
  const nodes = fc.array(node, { minLength: 1, maxLength: 7 });
  const property = fc.property(nodes, fc.integer({ min: 1, max: 5 }), (drawn, replicas) => {
    const [added, ...old] = drawn.map((each, i) => ({ ...each, id: `n${i}` }));
    const before = new HashRing(old, { replicas });
    const after = new HashRing(old.toReversed(), { replicas }).add(added!);
    const zonesOf = (list: readonly string[]) =>
      new Set(list.map((id) => drawn[Number(id.slice(1))]!.zone)).size;
    const zones = new Set(drawn.map(({ zone }) => zone)).size;
    for (const key of keys.slice(0, 30)) {
      const list = after.replicas(key);
      expect(before.replicas(key)).toEqual(
        expect.arrayContaining(list.filter((id) => id !== "n0")),
      );
      expect(new Set(list).size).toBe(Math.min(replicas, drawn.length));
      expect(zonesOf(list)).toBe(Math.min(replicas, zones));
      expect(after.replicas(key, Number.POSITIVE_INFINITY).slice(0, replicas)).toEqual(list);
      expect(after.get(key)).toBe(list[0]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

test("a node that is added again gets its new weight", () => {
  const ring = new HashRing(["a", "b"]);
  const share = (): number => keys.filter((key) => ring.get(key) === "a").length / keys.length;
  expect(share()).toBeCloseTo(0.5, 1);
  ring.add({ id: "a", weight: 3 });
  expect(share()).toBeCloseTo(0.75, 1);
});

test("the placement stays the same from release to release", () => {
  const ring = new HashRing([..."abcdef"], { replicas: 2 });
  expect(
    keys
      .slice(0, 10)
      .map((key) => ring.replicas(key).join(""))
      .join(" "),
  ).toMatchInlineSnapshot(`"ba db eb cf ba af cf ae cd ab"`);
});

test("arguments of the wrong type are refused, and change nothing", () => {
  const ring = new HashRing(["a"]);
  expect(() => new HashRing("a" as never)).toThrow("must be an array");
  expect(() => new HashRing([], { replicas: "3" as never })).toThrow('replicas is "3"');
  expect(() => Ring.build(["a"], 3 as never)).toThrow("takes its options as an object");
  expect(() => ring.add("b", "c d")).toThrow('"c d" is not a node id');
  expect(() => ring.add(["b"] as never)).toThrow("An owner is no array");
  expect(() => ring.remove(["a"] as never)).toThrow("by its id");
  expect(() => Ring.build(["a", "b"]).without({ id: "a" } as never)).toThrow("by its id");
  expect(() => new HashRing().get(7 as never)).toThrow("not of type number");
  expect(() => ring.replicas("key", 0)).toThrow("positive integer");
  expect(ring.nodes).toEqual([{ id: "a", weight: 1, zone: "" }]);
});

test("a misspelt option or field causes a warning, and a caller's own field does not", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const own = { id: "a", host: "10.0.0.1", port: 6379 };
  Ring.build([own], { n: 3 } as never)
    .with("b")
    .without("a");
  new HashRing([{ id: "a", wieght: 2 } as never], { n: 3 } as never);
  expect(warn.mock.calls.map(([sentence]) => sentence)).toEqual([
    'Ring.build has no option "n", and ignores it. Did you mean "replicas"?',
    'HashRing has no option "n", and ignores it. Did you mean "replicas"?',
    'An owner of a ring has no field "wieght", and ignores it. Did you mean "weight"?',
  ]);
});
