import fc from "fast-check";
import { expect, test } from "vitest";
import { MerkleIndex } from "./merkle-index.ts";

const many = Array.from({ length: 10_000 }, (_, i) => [`key ${i}`, "1"] as const);

test("diff names exactly the keys that differ, and roots are equal if there are none", () => {
  const key = fc.constantFrom("", "a", "b", "10.0.0.1:6379", "😀", "\ufeff", "__proto__");
  const entries = fc.array(fc.tuple(key, fc.constantFrom("", "1")));
  fc.assert(
    fc.property(entries, entries, key, fc.integer({ min: 1, max: 40 }), (a, b, gone, leaves) => {
      const [here, there] = [new MerkleIndex(a, { leaves }), new MerkleIndex(b, { leaves })];
      const [mine, theirs] = [new Map(a), new Map(b)];
      expect(here.delete(gone)).toBe(mine.delete(gone));
      const all = new Set([...mine.keys(), ...theirs.keys()]);
      const differing = [...all].filter((each) => mine.get(each) !== theirs.get(each)).sort();
      expect(here.diff(there)).toEqual(differing);
      expect(here.root === there.root).toBe(differing.length === 0);
      expect(here.root).toBe(new MerkleIndex(mine, { leaves }).root);
    }),
    { seed: 1 },
  );
});

test.each([1, 4096])(
  "an empty index of %i leaves learns more keys than fit one message",
  (leaves) => {
    expect(new MerkleIndex([], { leaves }).diff(new MerkleIndex(many, { leaves }))).toHaveLength(
      many.length,
    );
  },
);

test("one changed key among 10,000 is found with less than 1 KB", () => {
  const there = new MerkleIndex(many).set("key 7", new Uint8Array([2]));
  const steps = new MerkleIndex(many).diffRemote();
  let bytes = 0;
  let step = steps.next();
  while (!step.done) {
    const reply = there.answer(step.value);
    bytes += step.value.length + reply.length;
    step = steps.next(reply);
  }
  expect(step.value).toEqual(["key 7"]);
  expect(bytes).toBeLessThan(1000);
});

test("another shape or a repeated reply is an error, not an empty result", () => {
  const here = new MerkleIndex([["a", "1"]]);
  expect(() => here.diff(new MerkleIndex([], { leaves: 8 }))).toThrow("has 8 leaves");
  const steps = here.diffRemote();
  const reply = new MerkleIndex().answer(steps.next().value as Uint8Array);
  steps.next(reply);
  expect(() => steps.next(reply)).toThrow("another request");
});

test("what has no bytes of its own is refused", () => {
  expect(() => new MerkleIndex().set("a", {} as never)).toThrow("not of type object");
  expect(() => new MerkleIndex().set("\ud800", "1")).toThrow("lone surrogate");
  expect(() => new MerkleIndex(["ab"] as never)).toThrow("must be a pair");
});
