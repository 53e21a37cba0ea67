import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Versioned } from "./versioned.ts";

const travelled = <T>(copy: Versioned<T>): Versioned<T> => Versioned.fromJSON(JSON.stringify(copy));
const actorsOf = (copy: Versioned): string[] => Object.keys(copy.toJSON().clock);
const first = new Versioned<string>().write("first");

test("two writes on top of one copy are siblings, until a write has seen both", () => {
  const [here, there] = [first.write("here"), travelled(first).write("there")];
  const both = travelled(here).merge(travelled(there));
  expect(both.values.sort()).toEqual(["here", "there"]);
  expect(there.merge(both.write("both")).values).toEqual(["both"]);
  expect([first.compare(here), here.compare(there), both.compare(here)]).toEqual([
    "before",
    "concurrent",
    "after",
  ]);
  expect(both.compare(there.merge(here))).toBe("equal");
});

test("a delete is newer than what it has seen, and spares a concurrent write", () => {
  const deleted = travelled(first.delete());
  expect(first.merge(deleted).values).toEqual([]);
  expect(deleted.compare(first)).toBe("after");
  expect(deleted.merge(first.write("kept")).values).toEqual(["kept"]);
});

test("a write with `seen` replaces only what its writer has read", () => {
  const read = new Versioned<string>().write("old", { actor: "server" });
  const stored = read
    .write("a", { actor: "server", seen: read })
    .write("b", { actor: "server", seen: read.delete().toJSON() });
  expect(stored.values).toEqual(["a", "b"]);
  expect(stored.toJSON().clock).toEqual({ server: [1, 3] });
});

test("the clock does not grow while a process writes several values in turn", () => {
  let copies = [new Versioned<number>(), new Versioned<number>()];
  for (let i = 0; i < 50; i++) copies = copies.map((copy) => travelled(copy.write(i)));
  expect(copies.map((copy) => Object.values(copy.toJSON().clock))).toEqual([[[1, 50]], [[1, 50]]]);
});

test("a write on top of a restored backup is not taken for an old one", () => {
  const backup = new Versioned<string>().write("one");
  const newest = backup.write("two").write("three");
  const restored = travelled(backup).write("after the restore");
  expect(newest.merge(restored).values.sort()).toEqual(["after the restore", "three"]);
  expect(actorsOf(restored)).toHaveLength(2);
});

test("copies keep exactly the writes that no write or delete has seen, in any history", async () => {
  const step = fc.tuple(fc.constantFrom("write", "delete", "merge"), fc.nat(), fc.nat());
  const property = fc.property(fc.array(step, { maxLength: 40, size: "max" }), (steps) => {
    // Any earlier copy can be used again. The model lists the writes that it has seen, and those that are gone.
    const copies = [{ copy: new Versioned<number>(), seen: [] as number[], gone: [] as number[] }];
    steps.forEach(([action, i, j], write) => {
      const [a, b] = [copies[i % copies.length]!, copies[j % copies.length]!];
      const { copy, seen, gone } = {
        write: () => ({ copy: a.copy.write(write), seen: [...a.seen, write], gone: a.seen }),
        delete: () => ({ copy: a.copy.delete(), seen: a.seen, gone: a.seen }),
        merge: () => ({
          copy: a.copy.merge(b.copy),
          seen: [...new Set([...a.seen, ...b.seen])],
          gone: [...new Set([...a.gone, ...b.gone])],
        }),
      }[action]();
      expect(copy.values.sort()).toEqual(seen.filter((each) => !gone.includes(each)).sort());
      expect(JSON.stringify(a.copy.merge(b.copy))).toBe(JSON.stringify(b.copy.merge(a.copy)));
      copies.push({ copy: travelled(copy), seen, gone });
    });
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test("a change of an object does not change what was written", () => {
  const cart = { items: ["tea"] };
  const stored = new Versioned<typeof cart>().write(cart);
  cart.items.push("milk");
  stored.values[0]!.items.push("rum");
  expect(stored.values).toEqual([{ items: ["tea"] }]);
});

test("a named actor that writes twice on top of one copy is found out", () => {
  const write = (value: object): Versioned => new Versioned().write(value, { actor: "__proto__" });
  expect(() => write({ a: 1 }).merge(travelled(write({ a: 2 })))).toThrow("two different writes");
  expect(write({ a: 1, b: 2 }).compare(write({ b: 2, a: 1 }))).toBe("equal");
});

test("a value that JSON would change is refused, with the part", () => {
  expect(() => new Versioned().write({ at: new Date() })).toThrow("at is a Date");
  expect(() => new Versioned().write(undefined)).toThrow("the value is undefined");
  expect(() => first.write("text", "laptop" as never)).toThrow("such as { actor }");
});

test("a missing key is a value that was never written", () => {
  expect([Versioned.fromJSON(null).values, Versioned.fromJSON(undefined).values]).toEqual([[], []]);
});

const sibling = { actor: "a", counter: 1, value: 0 };

test.each([
  [[], "it is no object"],
  [{ text: "a note" }, 'it lacks "clock" or "siblings"'],
  [{ clock: { a: 1 }, siblings: [] }, "no ascending pairs"],
  [{ clock: { a: [1] }, siblings: [] }, "no ascending pairs"],
  [{ clock: { a: [1, 2, 3, 4] }, siblings: [] }, "no ascending pairs"],
  [{ clock: { a: [2, 2] }, siblings: [sibling] }, 'its clock lacks a sibling of "a"'],
  [{ clock: { a: [1, 1] }, siblings: [sibling, sibling] }, "a sibling twice"],
  [{ clock: { a: [1, 1] }, siblings: [{ actor: "a", counter: 1 }] }, "a sibling lacks"],
])("%j is refused", (json, why) => {
  expect(() => Versioned.fromJSON(json as never)).toThrow(why);
});

test("a delete with seen spares the value that it has not seen", () => {
  const both = first.write("second").merge(new Versioned<string>().write("other"));
  expect(both.delete({ seen: first }).values.sort()).toEqual(["other", "second"]);
  expect(both.delete({ seen: both }).merge(both).values).toEqual([]);
});

test.each([
  [() => first.write("x", first as never), "{ seen: copy }"],
  [() => first.delete(first.toJSON() as never), "{ seen: copy }"],
  [() => new Versioned("milk" as never), "takes no argument"],
  [() => Versioned.fromJSON(Buffer.from("{}") as never), "it is bytes"],
])("a slip that would drop a value is refused: %#", (slip, why) => {
  expect(slip).toThrow(why);
});
