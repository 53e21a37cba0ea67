import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ACTORS, clockOf, operation, versionOf, versionSet } from "../test/arbitraries.ts";
import { withTwinsApart } from "./merge.ts";
import { PartlyDecoded } from "./partly-decoded.ts";
import { expandTwins } from "./twins.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

const nothing = { concerns: () => false, operations: [] };
const dotsOf = ({ concerned }: PartlyDecoded): readonly number[] =>
  expandTwins(concerned.siblings).map(({ dot }) => dot.counter);

test("whatever is decoded, the whole set is encoded again", async () => {
  await fc.assert(
    fc.property(versionSet, fc.func(fc.boolean()), (set, concerns) => {
      const encoded = encodeVersions(set);
      const part = PartlyDecoded.decode(encoded, {
        ...nothing,
        concerns: ({ counter }) => concerns(counter),
      });
      expect(part.encode(part.concerned)).toEqual(encoded);
      const decoded = expandTwins(part.concerned.siblings);
      expect(withTwinsApart(set).siblings).toEqual(expect.arrayContaining([...decoded]));
    }),
  );
});

const entry = (counter: number, over: Parameters<typeof versionOf>[1] = {}) =>
  versionOf(
    { actor: ACTORS[2]!, counter },
    {
      operationId: operation(counter),
      tombstone: false,
      encoding: "entry",
      expiresAtMs: undefined,
      value: Uint8Array.of(counter),
      ...over,
    },
  );

test("a change that concerns a version also gets its twins, and those that it follows", () => {
  const siblings = [
    entry(1),
    entry(2, { operationId: operation(1), repeated: true }),
    entry(3),
    entry(4, { follows: [operation(9)] }),
    entry(5),
  ];
  const context = clockOf(siblings.map(({ dot }) => dot));
  const encoded = encodeVersions({ context, siblings });
  const first = { ...nothing, concerns: ({ counter }: { counter: number }) => counter === 1 };
  expect(dotsOf(PartlyDecoded.decode(encoded, nothing))).toEqual([4]);
  expect(dotsOf(PartlyDecoded.decode(encoded, first))).toEqual([1, 2, 4]);
  const third = PartlyDecoded.decode(encoded, { ...nothing, operations: [operation(3)] });
  expect(dotsOf(third)).toEqual([3, 4]);
});

test("a changed part takes its place among the versions that stayed", () => {
  const set = {
    context: clockOf([1, 2, 3].map((n) => entry(n).dot)),
    siblings: [1, 2, 3].map((n) => entry(n)),
  };
  const part = PartlyDecoded.decode(encodeVersions(set), {
    ...nothing,
    concerns: ({ counter }) => counter === 2,
  });
  const context = set.context.add(entry(4).dot);
  const changed = decodeVersions(part.encode({ context, siblings: [entry(4)] }));
  expect(changed.siblings.map(({ dot }) => dot.counter)).toEqual([1, 3, 4]);
  expect(changed.context).toEqual(context);
});
