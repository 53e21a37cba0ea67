import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { MerkleIndex } from "./merkle-index.ts";

const many = Array.from({ length: 10_000 }, (_, i) => [`key ${i}`, "1"] as const);

test("diff names exactly the keys that differ, and roots are equal if there are none", async () => {
  const key = fc.constantFrom("", "a", "b", "10.0.0.1:6379", "😀", "\ufeff", "__proto__");
  const entries = fc.array(fc.tuple(key, fc.constantFrom("", "1")));
  await fc.assert(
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
  expect(() => new MerkleIndex().set("a", {} as never)).toThrow("string or a Uint8Array");
  expect(() => new MerkleIndex().set("\ud800", "1")).toThrow("lone surrogate");
  expect(() => new MerkleIndex(["ab"] as never)).toThrow("must be a pair");
});

test("compare says which side has a key, in one process and over a transport", async () => {
  const entries = fc.array(
    fc.tuple(fc.constantFrom("", "a", "b", "c", "😀"), fc.constantFrom("", "1")),
  );
  await fc.assert(
    fc.property(entries, entries, fc.integer({ min: 1, max: 40 }), async (a, b, leaves) => {
      const [here, there] = [new MerkleIndex(a, { leaves }), new MerkleIndex(b, { leaves })];
      const [mine, theirs] = [new Map(a), new Map(b)];
      const expected = {
        onlyHere: [...mine.keys()].filter((key) => !theirs.has(key)).sort(),
        onlyThere: [...theirs.keys()].filter((key) => !mine.has(key)).sort(),
        different: [...mine.keys()]
          .filter((key) => (theirs.get(key) ?? mine.get(key)) !== mine.get(key))
          .sort(),
      };
      expect(await here.compare(there)).toEqual(expected);
      expect(await here.compare(async (request) => there.answer(request.buffer).buffer)).toEqual(
        expected,
      );
    }),
    { seed: 1 },
  );
});

test.each([
  [new TextEncoder().encode("<html>502 Bad Gateway"), 'begins with "<html>502 Bad Gateway"'],
  [new Uint8Array(0), "it is empty"],
  ["text", "must be a Uint8Array or an ArrayBuffer, not of type String"],
  [new Response(), "not of type Response"],
])("a transport that returns %o is told what is wrong", async (reply, cause) => {
  await expect(new MerkleIndex().compare(() => reply as never)).rejects.toThrow(cause);
  expect(() => new MerkleIndex().answer(reply as never)).toThrow(cause);
});

test("a saved index has the same shape, root and keys, and can be changed further", async () => {
  const index = new MerkleIndex([...many, ["", ""], ["😀", "x"]], { leaves: 100, fanOut: 3 });
  index.delete("key 1");
  const loaded = MerkleIndex.load(Buffer.from(index.save()));
  expect(loaded.root).toBe(index.root);
  loaded.set("key 2", "new").set("key 1", "1").delete("😀");
  expect(await loaded.compare(index)).toEqual({
    onlyHere: ["key 1"],
    onlyThere: ["😀"],
    different: ["key 2"],
  });
  expect(MerkleIndex.load(new MerkleIndex().save()).root).toBe(new MerkleIndex().root);
});

test("a saved index with any changed byte, or cut anywhere, is refused", () => {
  const saved = new MerkleIndex([
    ["a", "1"],
    ["b", "2"],
  ]).save();
  for (const [at, byte] of saved.entries()) {
    expect(() => MerkleIndex.load(saved.with(at, byte ^ 1))).toThrow("not a saved MerkleIndex");
    expect(() => MerkleIndex.load(saved.subarray(0, at))).toThrow("not a saved MerkleIndex");
  }
});

test("an unknown option warns and names the likely one, and a wrong type is refused", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  new MerkleIndex([], { fanout: 4 } as never);
  expect(warn.mock.calls[0]?.[0]).toContain('Did you mean "fanOut"?');
  expect(() => new MerkleIndex([], { leaves: "8" } as never)).toThrow('leaves is "8"');
  expect(() => new MerkleIndex({ leaves: 8 } as never)).toThrow("pairs of key and value first");
  expect(() => new MerkleIndex().diff(new Map() as never)).toThrow("with another MerkleIndex");
});

test("a row with more than two columns causes a warning, and a number a refusal that names the key", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  new MerkleIndex([["a", "text", "edited"]] as never);
  expect(warn.mock.calls[0]![0]).toContain("only the first two items");
  expect(() => new MerkleIndex([["a", 7]] as never)).toThrow('the value of "a" must be a string');
});
