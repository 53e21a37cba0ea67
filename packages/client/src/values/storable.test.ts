import { expectTypeOf, test } from "vitest";
import * as z from "zod";
import type { MergedBucket } from "../buckets/merged-bucket.ts";
import type { SiblingBucket } from "../buckets/sibling-bucket.ts";
import { type Counter, counter, latestBy, union } from "../merge/index.ts";
import type { Store } from "../store.ts";
import type { LossIn } from "./storable.ts";

// Compiled but never run: see `types.test.ts`.
declare const store: Store;

interface Line {
  readonly item: string;
  readonly when: Date;
}
interface Tree {
  readonly name: string;
  readonly children: readonly Tree[];
  readonly parent?: Tree;
}
declare const brand: unique symbol;
type UserId = string & { readonly [brand]: "user" };
interface Wide {
  readonly id: UserId;
  readonly tags?: readonly string[];
  readonly extra: unknown;
  readonly kind: "a" | "b" | null;
  readonly counts: Readonly<Record<string, number | undefined>>;
  readonly pair: readonly [number, string];
  readonly onChange?: () => void;
  readonly when: Date | string;
}
class Money {
  readonly cents = 0;
  toJSON(): number {
    return this.cents;
  }
  twice(): number {
    return this.cents * 2;
  }
}
class Point {
  readonly x = 0;
}

test("a type that JSON loses a part of gives no bucket, and says why", () => {
  const lines = () => store.bucket<{ lines: Line[] }>("carts");
  expectTypeOf(lines).returns.toEqualTypeOf<{
    readonly reason: "when is a Date: store it as text or a number";
  }>();
  // @ts-expect-error there is nothing to put into
  void (() => lines().put("k", { lines: [] }, "unseen"));
  const merged = () => store.bucket("carts", { merge: union<Line>() });
  // @ts-expect-error
  void (() => merged().put("k", []));
  const last = () => store.bucket<Line>("carts", { merge: "lww" });
  // @ts-expect-error
  void (() => last().get("k"));
  expectTypeOf<
    LossIn<{ a?: Map<string, number> }>
  >().toEqualTypeOf<"a is a Map or a Set: store a list or a plain object">();
  expectTypeOf<LossIn<Set<string> | null>>().not.toBeNever();
  expectTypeOf<LossIn<{ a: { photo: Uint8Array }[] }>>().not.toBeNever();
  expectTypeOf<LossIn<{ id: bigint }>>().not.toBeNever();
  expectTypeOf<LossIn<{ total: () => number }>>().not.toBeNever();
});

test("every other type gives a bucket as before", () => {
  const wide = () => store.bucket<Wide>("b");
  expectTypeOf(wide).returns.toEqualTypeOf<SiblingBucket<Wide>>();
  const tree = () => store.bucket<Tree>("b", { merge: latestBy((value) => value.name) });
  expectTypeOf(tree).returns.toEqualTypeOf<MergedBucket<Tree>>();
  const money = () => store.bucket<{ price: Money; at: Point }>("b");
  expectTypeOf(money).returns.toEqualTypeOf<SiblingBucket<{ price: Money; at: Point }>>();
  const counts = () => store.bucket("b", { merge: counter });
  expectTypeOf(counts).returns.toEqualTypeOf<MergedBucket<Counter>>();
  expectTypeOf(() => store.bucket("b")).returns.toEqualTypeOf<SiblingBucket<unknown>>();
  // biome-ignore lint/suspicious/noExplicitAny: that is the case.
  expectTypeOf<LossIn<{ free: any }>>().toBeNever();
  expectTypeOf(() => store.bucket<object>("b")).returns.toEqualTypeOf<SiblingBucket<object>>();
});

test("a type that is not known yet gives a bucket", () => {
  function open<T>(name: string): SiblingBucket<T> {
    return store.bucket<T>(name);
  }
  function inside<T extends { id: string }>(name: string): MergedBucket<{ at: number; value: T }> {
    return store.bucket<{ at: number; value: T }>(name, { merge: "lww" });
  }
  void [open, inside];
});

test("a schema may bring back what JSON loses", () => {
  const Event = z.object({ at: z.coerce.date() });
  const events = () => store.bucket("events", { schema: Event });
  expectTypeOf(events).returns.toEqualTypeOf<SiblingBucket<{ at: Date }>>();
});

test("a type of text or bytes may be named beside its encoding", () => {
  const words = () => store.bucket<string>("b", { encoding: "utf8", merge: "lww" });
  expectTypeOf(words).returns.toEqualTypeOf<MergedBucket<string>>();
  const ids = () => store.bucket<UserId>("b", { encoding: "utf8" });
  expectTypeOf(ids).returns.toEqualTypeOf<SiblingBucket<UserId>>();
  const photos = () => store.bucket<Uint8Array>("b", { encoding: "bytes" });
  expectTypeOf(photos).returns.toEqualTypeOf<SiblingBucket<Uint8Array>>();
});
