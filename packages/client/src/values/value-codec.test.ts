import * as fc from "fast-check";
import { expect, test } from "vitest";
import * as z from "zod";
import { ValueCodec } from "./value-codec.ts";

test("any JSON value comes back as it was", async () => {
  const codec = new ValueCodec<unknown>("b", "json");
  await fc.assert(
    fc.property(fc.jsonValue(), async (value) => {
      expect(await codec.decode(await codec.encode(value))).toEqual(
        JSON.parse(JSON.stringify(value)),
      );
    }),
    { numRuns: 100 },
  );
});

class Money {
  readonly cents = 5;
  double(): number {
    return 2 * this.cents;
  }
}
class Decimal extends Money {
  toJSON(): string {
    return "0.05";
  }
}
class Point {
  readonly x = 1;
}
const loop: { self?: unknown } = {};
loop.self = { again: loop };

test.each<[string, unknown]>([
  ["a[2].when is a Date: store it as text", { a: [1, 2, { when: new Date(0) }] }],
  ["[0] is a Map", [new Map([["a", 1]])]],
  ["tags is a Set", { tags: new Set(["a"]) }],
  ["photo is a Uint8Array", { none: undefined, photo: new Uint8Array(2) }],
  ['["first name"] is a Buffer', { "first name": Buffer.from("x") }],
  ["list[1] is undefined", { list: ["a", undefined] }],
  ["[1] is undefined", new Array(2).fill("a", 0, 1)],
  ["price is NaN", { price: Number.NaN }],
  ["price is -Infinity", { price: Number.NEGATIVE_INFINITY }],
  ["price is NaN", { price: Object(Number.NaN) }],
  ["id is a bigint: store it as text", { id: 1n }],
  ["run is a function", { run: () => 1 }],
  ["mark is a symbol", { mark: Symbol("x") }],
  ["price is an object of class Money", { price: new Money() }],
  ["error is an object of class Error", { error: new Error("x") }],
  ["later is a Promise: await it", { later: Promise.resolve(1) }],
  ["self.again contains itself", loop],
  ["the value is a Date", new Date(0)],
  ["the value is undefined", undefined],
])("what JSON would lose is refused with its place: %s", async (sentence, value) => {
  const refused = new ValueCodec<unknown>("b", "json").encode(value);
  await expect(refused).rejects.toMatchObject({ code: "INVALID" });
  await expect(refused).rejects.toThrow(sentence);
});

test("a value that JSON keeps, or that has `toJSON`, is stored", async () => {
  const codec = new ValueCodec<unknown>("b", "json");
  const bare = Object.assign(Object.create(null), { a: 1 });
  const shared = { a: 1 };
  const value = {
    bare,
    left: shared,
    none: undefined,
    point: new Point(),
    price: new Decimal(),
    right: shared,
  };
  expect(await codec.decode(await codec.encode(value))).toEqual({
    bare: { a: 1 },
    left: shared,
    point: { x: 1 },
    price: "0.05",
    right: shared,
  });
});

test("a value that is nested without end is refused", async () => {
  let deep: unknown = 0;
  for (let i = 0; i < 1e5; i++) deep = [deep];
  const refused = new ValueCodec<unknown>("b", "json").encode(deep);
  await expect(refused).rejects.toMatchObject({ code: "INVALID" });
});

test("a schema that brings back what JSON loses makes it storable, and one that does not is named", async () => {
  const coerced = new ValueCodec("b", "json", z.object({ at: z.coerce.date() }));
  const value = { at: new Date(5) };
  expect(await coerced.decode(await coerced.encode(value))).toEqual(value);
  const strict = new ValueCodec("b", "json", z.object({ at: z.date() }));
  await expect(strict.encode(value)).rejects.toThrow("at is a Date");
  const anything = new ValueCodec("b", "json", z.object({ at: z.any(), id: z.any() }));
  await expect(anything.encode({ at: value, id: 1n })).rejects.toThrow("id is a bigint");
  const map = z.preprocess(
    (read) => (read instanceof Map ? read : new Map(Object.entries(read as object))),
    z.map(z.string(), z.number()),
  );
  const lossy = new ValueCodec("b", "json", map);
  await expect(lossy.encode(new Map([["a", 1]]))).rejects.toThrow("the value is a Map");
});

test("a text bucket takes text alone, a bytes bucket bytes alone", async () => {
  const text = new ValueCodec<unknown>("b", "utf8");
  await expect(text.encode(1)).rejects.toMatchObject({ code: "INVALID" });
  const bytes = new ValueCodec<unknown>("b", "bytes");
  await expect(bytes.encode("x")).rejects.toMatchObject({ code: "INVALID" });
});

test("damaged text is unreadable, and says how to see it", async () => {
  const codec = new ValueCodec<unknown>("b", "json");
  const damaged = codec.decode({ bytes: Uint8Array.of(0xff), encoding: "utf8" });
  await expect(damaged).rejects.toMatchObject({ code: "UNREADABLE" });
  const cut = codec.decode({ bytes: Uint8Array.of(0x7b), encoding: "json" });
  await expect(cut).rejects.toThrow("open it with");
});

test("a schema of zod fills in its defaults and names what it refuses", async () => {
  const Cart = z.object({ items: z.array(z.string()).default([]) });
  const codec = new ValueCodec<z.infer<typeof Cart>>("carts", "json", Cart);
  const bytes = new TextEncoder().encode("{}");
  expect(await codec.decode({ bytes, encoding: "json" })).toEqual({ items: [] });
  const wrong = codec.encode({ items: [1] } as never);
  await expect(wrong).rejects.toMatchObject({ code: "SCHEMA" });
  await expect(wrong).rejects.toThrow("items.0");
});
