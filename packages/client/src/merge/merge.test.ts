import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { MergeFunction } from "../core.ts";
import {
  type Counter,
  count,
  counter,
  fields,
  latestBy,
  max,
  min,
  total,
  union,
  unionBy,
} from "./index.ts";

const json = fc.oneof(
  fc.integer(),
  fc.string({ maxLength: 3 }),
  fc.record({ id: fc.constantFrom("a", "b", "c"), size: fc.integer({ max: 3, min: 0 }) }),
);
const stamped = fc.record({ at: fc.integer({ min: 0, max: 3 }), value: fc.constantFrom("x", "y") });
const sums = fc.tuple(fc.nat(5), fc.nat(5));
const counters = fc.dictionary(fc.constantFrom("p", "q", "r"), sums) as fc.Arbitrary<Counter>;
const users = fc.record(
  { logins: fc.nat(5), tags: fc.array(fc.constantFrom("u", "v", "w")) },
  { requiredKeys: [] },
);

function laws<T>(name: string, values: fc.Arbitrary<T>, merge: MergeFunction<T>): void {
  /** Merging a value with itself brings it into the form that merges return. */
  const settle = (value: T): T => merge(value, value);
  describe(name, () => {
    test("gives the same whichever comes first", async () => {
      await fc.assert(
        fc.property(values, values, (a, b) => {
          expect(merge(a, b)).toEqual(merge(b, a));
        }),
        { numRuns: 200 },
      );
    });
    test("gives the same however three are paired", async () => {
      await fc.assert(
        fc.property(values, values, values, (a, b, c) => {
          expect(merge(merge(a, b), c)).toEqual(merge(a, merge(b, c)));
        }),
        { numRuns: 200 },
      );
    });
    test("changes nothing when it is done again", async () => {
      await fc.assert(
        fc.property(values, values, (a, b) => {
          expect(merge(merge(a, b), b)).toEqual(merge(a, b));
          expect(settle(settle(a))).toEqual(settle(a));
        }),
        { numRuns: 200 },
      );
    });
  });
}

laws("union", fc.array(json, { maxLength: 5 }), union());
laws(
  "unionBy",
  fc.array(fc.record({ id: fc.constantFrom("a", "b", "c"), n: fc.nat(4) }), { maxLength: 5 }),
  unionBy((item) => item.id),
);
laws("max", fc.integer(), max<number>());
laws("min", fc.string(), min<string>());
laws(
  "latestBy",
  stamped,
  latestBy((value) => value.at),
);
laws("counter", counters, counter);
laws(
  "fields",
  users,
  fields<{ logins?: number; tags?: readonly string[] }>({ logins: max(), tags: union() }) as never,
);

test("a union keeps what either side has, once", () => {
  expect(union<string>()(["milk", "eggs"], ["eggs", "tea"])).toEqual(["eggs", "milk", "tea"]);
});

test("items that a schema has made of JSON are equal if their JSON is", () => {
  const [eve, day] = [new Date("2026-12-24"), new Date("2026-12-25")];
  expect(union<Date>()([day, eve], [new Date(day)])).toEqual([eve, day]);
  const [red, blue] = ["red", "blue"].map((name) => ({ toJSON: () => ({ name }), secret: 1 }));
  expect(union<unknown>()([{ of: red }], [{ of: blue }, { of: { name: "red" } }])).toHaveLength(2);
  const latest = latestBy<{ at: number; due: Date }>(({ at }) => at);
  const [early, late] = [eve, day].map((due) => ({ at: 1, due }));
  expect(latest(early!, late!)).toBe(latest(late!, early!));
});

test("counts of several writers add up, and a copy of one is not counted twice", () => {
  const a = count(count(undefined, "a", 5), "a", -2);
  const b = count(a, "b", 10);
  expect(total(counter(a, b))).toBe(13);
  expect(total(counter(counter(a, b), b))).toBe(13);
});

test("a count in doubt is neither lost nor doubled if the next one has another name", () => {
  const before = count(undefined, "a", 5);
  const inDoubt = count(before, "a", 1);
  for (const seen of [before, inDoubt]) {
    expect(total(counter(inDoubt, count(seen, "a again", 1)))).toBe(7);
  }
  expect(total(counter(inDoubt, count(before, "a", 1))), "under the same name").toBe(6);
});

test("a writer or a field may have any name, also one that every object has", () => {
  for (const writer of ["constructor", "__proto__", "toString"]) {
    const ours = count(count(undefined, writer, 2), writer, 3);
    expect(total(ours)).toBe(5);
    const merged = counter(count(undefined, "other", 1), ours);
    expect(total(JSON.parse(JSON.stringify(merged)))).toBe(6);
  }
  const merge = fields<Record<string, number>>({ valueOf: max<number>(), a: max<number>() });
  expect(merge({ a: 1 }, { a: 2 })).toEqual({ a: 2 });
});
