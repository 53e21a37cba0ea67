import { expectTypeOf, test } from "vitest";
import * as z from "zod";
import type { LinearizableBucket, VersionedRead } from "./buckets/linearizable-bucket.ts";
import type { MergedBucket } from "./buckets/merged-bucket.ts";
import type { SiblingBucket } from "./buckets/sibling-bucket.ts";
import { union } from "./merge/index.ts";
import type { Read, SettledRead } from "./result.ts";
import type { Store } from "./store.ts";

// These are checks for the compiler: `npm test` type-checks the tests, and an expected error that does not occur is an
// error. Nothing here runs.
interface Note {
  readonly text: string;
}
declare const store: Store;
declare const notes: SiblingBucket<Note>;
declare const read: Read<Note>;

test("a read that nobody has looked at has no value", () => {
  expectTypeOf<Read<Note>>().not.toHaveProperty("value");
  // @ts-expect-error siblings have no `value`
  void (() => read.value);
});

test("a read has a value where it is known to be one, and siblings where they are", () => {
  type Kind<K> = Extract<Read<Note>, { kind: K }>;
  expectTypeOf<Kind<"value">["value"]>().toEqualTypeOf<Note>();
  expectTypeOf<Kind<"siblings">["siblings"]>().toEqualTypeOf<readonly Note[]>();
  expectTypeOf<Kind<"siblings">>().not.toHaveProperty("value");
  expectTypeOf<Kind<"absent">>().not.toHaveProperty("value");
});

test("a put says what it has seen", () => {
  // @ts-expect-error no basis
  void (() => notes.put("k", { text: "x" }));
  // @ts-expect-error a basis is a read, a write or "unseen"
  void (() => notes.put("k", { text: "x" }, "whatever"));
  void (() => notes.put("k", { text: "x" }, "unseen"));
  void (() => notes.put("k", { text: "x" }, read));
  // @ts-expect-error a delete has seen something
  void (() => notes.delete("k"));
});

test("a value of another type is an error", () => {
  // @ts-expect-error a number is no text
  void (() => notes.put("k", { text: 1 }, "unseen"));
  // @ts-expect-error
  void (() => notes.update("k", () => "text"));
});

test("a bucket with a merge reads as a value or absent, and its puts are short", () => {
  const carts = () => store.bucket("carts", { merge: union<string>() });
  expectTypeOf(carts).returns.toEqualTypeOf<MergedBucket<string[]>>();
  expectTypeOf<MergedBucket<Note>["get"]>().returns.resolves.toEqualTypeOf<SettledRead<Note>>();
  void (() => carts().put("k", ["milk"]));
  // @ts-expect-error items are text
  void (() => carts().put("k", [1]));
});

test("a schema gives the type of the values", () => {
  const Cart = z.object({ items: z.array(z.string()) });
  const plain = () => store.bucket("carts", { schema: Cart });
  expectTypeOf(plain).returns.toEqualTypeOf<SiblingBucket<{ items: string[] }>>();
  const merged = () =>
    store.bucket("carts", { schema: Cart, merge: (a, b) => ({ items: [...a.items, ...b.items] }) });
  expectTypeOf(merged).returns.toEqualTypeOf<MergedBucket<{ items: string[] }>>();
  // @ts-expect-error the schema's values have no `size`
  void (() => store.bucket("carts", { schema: Cart, merge: (a) => a.size }));
});

test("an encoding gives the type of the values", () => {
  const bytes = () => store.bucket("photos", { encoding: "bytes" });
  expectTypeOf(bytes).returns.toEqualTypeOf<SiblingBucket<Uint8Array>>();
  const text = () => store.bucket("words", { encoding: "utf8", merge: "lww" });
  expectTypeOf(text).returns.toEqualTypeOf<MergedBucket<string>>();
});

test("a linearizable bucket reads a value with its version, or absent", () => {
  const notes = () => store.bucket<Note>("notes", { mode: "linearizable" });
  expectTypeOf(notes).returns.toEqualTypeOf<LinearizableBucket<Note>>();
  expectTypeOf<LinearizableBucket<Note>["get"]>().returns.resolves.toEqualTypeOf<
    VersionedRead<Note>
  >();
  void (() => notes().put("k", { text: "x" }, { ifVersion: 0 }));
  void (() => notes().update("k", (note) => ({ text: `${note?.text}!` })));
  const bytes = () => store.bucket("photos", { mode: "linearizable", encoding: "bytes" });
  expectTypeOf(bytes).returns.toEqualTypeOf<LinearizableBucket<Uint8Array>>();
  const text = () => store.bucket("words", { mode: "linearizable", encoding: "utf8" });
  expectTypeOf(text).returns.toEqualTypeOf<LinearizableBucket<string>>();
  const Cart = z.object({ items: z.array(z.string()) });
  const checked = () => store.bucket("carts", { mode: "linearizable", schema: Cart });
  expectTypeOf(checked).returns.toEqualTypeOf<LinearizableBucket<{ items: string[] }>>();
});

test("options that would break the promise of a linearizable bucket are errors", () => {
  const notes = () => store.bucket<Note>("notes", { mode: "linearizable", definition: { n: 5 } });
  // @ts-expect-error there are no two values to merge
  void (() => store.bucket<string[]>("notes", { mode: "linearizable", merge: union<string>() }));
  // @ts-expect-error
  void (() => store.bucket<Note>("notes", { mode: "linearizable", merge: "lww" }));
  // @ts-expect-error each call needs a majority
  void (() => store.bucket<Note>("notes", { mode: "linearizable", definition: { w: 1 } }));
  // @ts-expect-error
  void (() => notes().get("k", { r: 1 }));
  // @ts-expect-error
  void (() => notes().put("k", { text: "x" }, { w: 1 }));
  // @ts-expect-error
  void (() => notes().put("k", { text: "x" }, { level: "one" }));
  // @ts-expect-error
  void (() => notes().get("k", { monotonic: true }));
  // @ts-expect-error a version takes the place of a basis
  void (() => notes().put("k", { text: "x" }, "unseen"));
  // @ts-expect-error only a linearizable bucket has versions
  void (() => store.bucket<Note>("notes").put("k", { text: "x" }, "unseen", { ifVersion: 0 }));
  // @ts-expect-error a map is lost in JSON
  void (() => store.bucket<Map<string, number>>("m", { mode: "linearizable" }).get("k"));
});

test("the mode decides the type of a bucket, also in options that are spread", () => {
  const lww = { mode: "lww" } as const;
  const linearizable = { mode: "linearizable" } as const;
  expectTypeOf(() => store.bucket<Note>("b", { mode: "lww" })).returns.toEqualTypeOf<
    MergedBucket<Note>
  >();
  expectTypeOf(() => store.bucket<Note>("b", { ...lww })).returns.toEqualTypeOf<
    MergedBucket<Note>
  >();
  expectTypeOf(() => store.bucket<Note>("b", { mode: "siblings" })).returns.toEqualTypeOf<
    SiblingBucket<Note>
  >();
  expectTypeOf(() => store.bucket("b", { ...lww, encoding: "utf8" })).returns.toEqualTypeOf<
    MergedBucket<string>
  >();
  expectTypeOf(() =>
    store.bucket("b", { ...linearizable, encoding: "bytes" }),
  ).returns.toEqualTypeOf<LinearizableBucket<Uint8Array>>();
  // @ts-expect-error this mode belongs into `defaults`
  void (() => store.bucket("b", { mode: "strict" }));
});

interface Order {
  readonly email: string;
  readonly state: "held" | "sold";
  readonly at?: number;
  readonly tags: readonly string[];
  readonly address: { readonly city: string } | null;
  readonly items: readonly { readonly sku: number; readonly n: number }[];
}

test("an index has up to four fields that the values have, and only one list", () => {
  const mode = "linearizable";
  void (() => store.bucket<Order>("o", { mode, indexes: { a: ["address.city", "tags", "at"] } }));
  void (() => store.bucket<Order>("o", { mode: "lww", indexes: { a: ["items.sku"] } }));
  void (() =>
    store
      .bucket("o", { indexes: { a: ["any", "thing"] } })
      .index("a")
      .range({ equals: [1] }));
  void (() => store.bucket<Order>("o", { mode, indexes: { a: ["items.sku", "at", "items.n"] } }));
  // @ts-expect-error no such field
  void (() => store.bucket<Order>("o", { mode, indexes: { a: ["mail"] } }));
  // @ts-expect-error an object is no field
  void (() => store.bucket<Order>("o", { indexes: { a: ["address"] } }));
  // @ts-expect-error two lists
  void (() => store.bucket<Order>("o", { mode, indexes: { a: ["tags", "items.sku"] } }));
  // @ts-expect-error five fields
  void (() => store.bucket<Order>("o", { mode, indexes: { a: ["at", "at", "at", "at", "at"] } }));
  // @ts-expect-error an index cannot find merged values
  void (() => store.bucket<Order>("o", { merge: (a) => a, indexes: { a: ["at"] } }));
  const byTime = () => store.bucket<Order>("o", { indexes: { a: ["at"] } }).index("a");
  // @ts-expect-error no field is a date
  void (() => byTime().range({ to: new Date() }));
});

test("a query has the types of the fields of its index", () => {
  const indexes = { due: ["state", "at"], tagged: ["tags"] } as const;
  const open = () => store.bucket<Order, typeof indexes>("o", { mode: "linearizable", indexes });
  const due = () => open().index("due");
  void (() => due().range());
  void (() => due().range({ equals: ["held"], to: 5, limit: 1 }));
  void (() => due().entries({ prefix: "he" }));
  void (() =>
    open()
      .index("tagged")
      .range({ equals: ["red"] }));
  void ((): LinearizableBucket<Order> => open());
  // @ts-expect-error no such index
  void (() => open().index("other"));
  // @ts-expect-error no such state
  void (() => due().range({ equals: ["lost"] }));
  // @ts-expect-error the second field is a number
  void (() => due().range({ equals: ["held"], to: "5" }));
  // @ts-expect-error a number has no prefix
  void (() => due().range({ equals: ["held"], prefix: "5" }));
  // @ts-expect-error there is no third field
  void (() => due().range({ equals: ["held", 5], from: 5 }));
  // @ts-expect-error a linearizable bucket has no quorums to choose
  void (() => due().range({ r: 1 }));
});

test("with a schema, the compiler infers the indexes too", () => {
  const schema = z.object({ at: z.coerce.date() });
  const byTime = () =>
    store.bucket("o", { mode: "lww", schema, indexes: { byTime: ["at"] } }).index("byTime");
  void (async () => (await byTime().range({ to: new Date() })).entries[0]?.value.at.getTime());
  // @ts-expect-error the field is a date
  void (() => byTime().range({ to: 5 }));
});
