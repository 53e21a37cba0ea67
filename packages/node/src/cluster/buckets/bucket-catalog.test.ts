import { create, toBinary } from "@bufbuild/protobuf";
import { BucketMode, BucketSchema } from "@coterie/wire";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { bucketToWire } from "../../local/wire/bucket.ts";
import { BucketCatalog } from "./bucket-catalog.ts";
import {
  type Definition,
  defaultBucket,
  definitionFromWire,
  definitionsFromWire,
  inGeneration,
  markOfDrop,
} from "./bucket-definition.ts";

const eternal = fc.record({
  name: fc.constantFrom("a", "b"),
  n: fc.integer({ min: 1, max: 5 }),
  r: fc.integer({ min: 1, max: 3 }),
  w: fc.integer({ min: 1, max: 3 }),
  rMin: fc.integer({ min: 1, max: 2 }),
  wMin: fc.integer({ min: 1, max: 2 }),
  mode: fc.constantFrom<"siblings" | "lww" | "types">("siblings", "lww", "types"),
});

const living = fc.oneof(
  eternal,
  fc
    .tuple(eternal, fc.integer({ min: 1, max: 3 }))
    .map(([bucket, ttlMs]) => ({ ...bucket, ttlMs })),
);

const definition = fc.oneof(
  living,
  fc
    .tuple(living, fc.integer({ min: 1, max: 7 }))
    // Data types are always chosen.
    .map(([bucket, parts]) => ({ ...bucket, parts: bucket.mode === "types" ? parts & ~2 : parts }))
    .map(({ parts, ...bucket }) => (parts === 0 ? bucket : { ...bucket, unchosen: parts })),
);

function merged(...batches: Definition[][]): readonly Definition[] {
  const catalog = new BucketCatalog();
  for (const batch of batches) catalog.merge(batch);
  return catalog.list();
}

describe("BucketCatalog", () => {
  test("every node comes to the same definitions, in whatever order they arrive", async () => {
    await fc.assert(
      fc.property(fc.array(definition, { maxLength: 6 }), fc.array(definition), (x, y) => {
        expect(merged(x, y)).toEqual(merged(y, x));
        expect(merged(x, y, x)).toEqual(merged(x, y));
      }),
    );
  });

  test("drops and changes of settings give the same result in any order and grouping, too", async () => {
    const small = fc.integer({ min: 1, max: 2 });
    const revised = fc
      .tuple(living, fc.record({ revision: small, rLowest: small, wLowest: small }))
      .map(([bucket, past]) => ({ ...bucket, ...past }));
    const entry = fc.oneof(
      small.map((generation) => ({ ...defaultBucket("a"), generation, dropped: true as const })),
      fc
        .tuple(fc.oneof(definition, revised), fc.nat(1))
        .map(([bucket, generation]) => inGeneration({ ...bucket, name: "a" }, generation)),
    );
    await fc.assert(
      fc.property(entry, entry, entry, (x, y, z) => {
        expect(merged([x, y, z, x])).toEqual(merged([z, y, x]));
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });

  test("a node reads every joined definition back, from its disk and from others", async () => {
    const valid = definition.filter(({ n, r, w, rMin, wMin }) => Math.max(r, w, rMin, wMin) <= n);
    await fc.assert(
      fc.property(valid, valid, (x, y) => {
        const joined = merged([{ ...x, name: "a" }], [{ ...y, name: "a" }]);
        expect(definitionsFromWire(joined.map(bucketToWire))).toEqual(joined);
      }),
    );
  });

  test("data types keep their own time to live, and take none that was meant for plain values", () => {
    const stored = create(BucketSchema, { name: "a", mode: BucketMode.TYPES, ttlMs: 5 });
    const typed = definitionsFromWire([stored]);
    expect(merged(typed, [defaultBucket("a")])).toMatchObject([{ mode: "types", ttlMs: 5 }]);
    const plain = definitionsFromWire([{ ...stored, mode: BucketMode.LWW }]);
    const lasting = definitionsFromWire([{ ...stored, ttlMs: 0, unchosen: 4 }]);
    expect(merged(plain, lasting)[0]).not.toHaveProperty("ttlMs");
  });

  test("between two definitions, the one with more replicas wins, and its rows must move", () => {
    const catalog = new BucketCatalog();
    catalog.merge([{ ...defaultBucket("carts"), n: 3 }]);
    const change = catalog.merge([{ ...defaultBucket("carts"), n: 5 }]);
    expect(change.resized).toEqual(["carts"]);
    expect(catalog.get("carts")?.n).toBe(5);
  });

  test("after two definitions are joined, neither creator gets less than it was promised", () => {
    const wide = { ...defaultBucket("carts"), n: 5, w: 1, r: 5, wMin: 1, ttlMs: 1_000 };
    const careful = { ...defaultBucket("carts"), w: 3, wMin: 3, ttlMs: 60_000 };
    const stands = { ...wide, w: 3, wMin: 3, rMin: 2, ttlMs: 60_000 };
    expect(merged([wide], [careful])).toEqual([stands]);
    const fast = { ...defaultBucket("carts"), n: 5, mode: "lww" } as const;
    expect(merged([fast], [careful])).toMatchObject([{ n: 5, mode: "siblings", wMin: 3 }]);
  });

  test("if quorums intersect under both definitions, they intersect under the joined one", async () => {
    const crossing = definition.filter(({ n, r, w }) => r <= n && w <= n && r + w > n);
    await fc.assert(
      fc.property(crossing, crossing, (x, y) => {
        const [stands] = merged([{ ...x, name: "a" }], [{ ...y, name: "a" }]);
        expect(stands!.r + stands!.w).toBeGreaterThan(stands!.n);
      }),
    );
  });

  test("siblings win over lww, which would lose writes that a client was told are kept", () => {
    const catalog = new BucketCatalog();
    catalog.merge([{ ...defaultBucket("carts"), mode: "lww" }]);
    catalog.merge([defaultBucket("carts")]);
    expect(catalog.get("carts")?.mode).toBe("siblings");
  });

  test("data types win over siblings, whose values they show", () => {
    const typed = { ...defaultBucket("carts"), mode: "types" } as const;
    expect(merged([typed], [defaultBucket("carts")])).toMatchObject([{ mode: "types" }]);
  });

  test("a chosen setting has priority over a default, even if the default is safer", () => {
    const chosen = definitionFromWire(
      create(BucketSchema, { name: "carts", n: 2, mode: BucketMode.LWW, ttlMs: 1_000 }),
    ) as Definition;
    expect(merged([defaultBucket("carts")], [chosen])).toEqual([chosen]);
    const ofClient = { ...defaultBucket("carts"), unchosen: 1 | 4, mode: "lww" } as const;
    expect(merged([ofClient], [{ ...chosen, mode: "lww" }])).toEqual([chosen]);
    expect(merged([ofClient], [defaultBucket("carts")])).toEqual([ofClient]);
  });
});

describe("definitionFromWire", () => {
  const asked = (fields: object) =>
    definitionFromWire(create(BucketSchema, { name: "b", ...fields }));

  test("r and w are a majority of n if they are left out", () => {
    expect(asked({ n: 5 })).toEqual({
      name: "b",
      n: 5,
      r: 3,
      w: 3,
      rMin: 3,
      wMin: 3,
      mode: "siblings",
    });
  });

  test("a time to live is in whole milliseconds, and the longer one of two wins", () => {
    expect(asked({ ttlMs: 60_000 })).toMatchObject({ ttlMs: 60_000 });
    expect(asked({ ttlMs: 0.5 })).toMatch(/not a whole number/);
    expect(asked({ ttlMs: -1 })).toMatch(/not a whole number/);
    const short = { ...defaultBucket("b"), ttlMs: 1 };
    expect(merged([short], [{ ...short, ttlMs: 2 }])).toEqual([{ ...short, ttlMs: 2 }]);
    expect(merged([short], [defaultBucket("b")])).toEqual([defaultBucket("b")]);
  });

  test("a number that could never be met is refused with a sentence", () => {
    expect(asked({ n: 3, w: 4 })).toBe("w=4 is above n=3: it could never be met");
    expect(asked({ n: 10 })).toMatch(/the most replicas/);
    expect(asked({ mode: 77 })).toMatch(/not known/);
    expect(definitionFromWire(create(BucketSchema, { name: "no spaces" }))).toMatch(/cannot name/);
  });
});

describe("room", () => {
  function* times<T>(count: number, make: (name: string) => T): Generator<T> {
    for (let at = 0; at < count; at++) yield make(`b${at}`);
  }

  test("after a million names, only a dropped name can get a bucket", { tags: "long" }, () => {
    const catalog = new BucketCatalog();
    catalog.merge(times(999_999, (name) => markOfDrop(name, 1)));
    expect(catalog.whyNoRoom("new")).toBeUndefined();
    catalog.merge([defaultBucket("last")]);
    expect(catalog.whyNoRoom("new")).toContain("limit of 1000000 names");
    expect(catalog.whyNoRoom("b7")).toBeUndefined();
  });

  test("large definitions fill the catalog before they fill a message, and drops make room", () => {
    const catalog = new BucketCatalog();
    const fields = [..."äöüß"].map((letter) => letter.repeat(128));
    const indexes = [..."abcdefgh"].map((name) => ({ name, fields, revision: 1 }));
    for (const bucket of times(1_200, (name) => ({ ...defaultBucket(name), indexes })))
      if (catalog.whyNoRoom(bucket.name) === undefined) catalog.merge([bucket]);
    const encoded = catalog.list().map((each) => toBinary(BucketSchema, bucketToWire(each)));
    expect(Buffer.concat(encoded).length).toBeLessThan(8_100_000);
    expect(catalog.whyNoRoom("b0")).toContain("limit of 8000000 bytes");
    catalog.merge([markOfDrop("b0", 1)]);
    expect(catalog.whyNoRoom("new")).toBeUndefined();
  });
});
