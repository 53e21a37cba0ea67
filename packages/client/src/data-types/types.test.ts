import { expectTypeOf, test } from "vitest";
import { union } from "../merge/index.ts";
import type { Store } from "../store.ts";
import type { SetBucket } from "./typed-bucket.ts";
import { counter, flag, map, register, set } from "./types.ts";

// These are checks for the compiler, as in `../types.test.ts`. Nothing here runs.
declare const store: Store;

const carts = () => store.bucket("carts", { type: set<string>() });
const type = map({
  title: register<string>(),
  tags: set<"new" | "old">(),
  open: flag(),
  author: map({ name: register<string>() }),
});
const posts = () => store.bucket("posts", { type });

test("a bucket of sets adds and removes elements of their type", () => {
  expectTypeOf(carts).returns.toEqualTypeOf<SetBucket<string>>();
  expectTypeOf<SetBucket<string>["get"]>()
    .returns.resolves.toHaveProperty("value")
    .toEqualTypeOf<readonly string[]>();
  void (() => carts().add("alice", "milk"));
  // @ts-expect-error a number is no text
  void (() => carts().add("alice", 1));
  // @ts-expect-error a set is not put
  void (() => carts().put("alice", ["milk"]));
});

test("a map reads as an object, and each field takes the changes of its type", () => {
  const read = () => posts().get("p1");
  expectTypeOf(read).returns.resolves.toHaveProperty("value").toEqualTypeOf<{
    readonly title: string | undefined;
    readonly tags: readonly ("new" | "old")[];
    readonly open: boolean;
    readonly author: { readonly name: string | undefined };
  }>();
  void (() =>
    posts().update("p1", (post) => {
      post.tags.add("new");
      post.author.name.set("Ada");
      // @ts-expect-error not one of the tags
      post.tags.add("other");
      // @ts-expect-error a flag is enabled, not set
      post.open.set(true);
      // @ts-expect-error no such field
      post.likes.add(1);
    }));
});

test("a counter is incremented by numbers", () => {
  const hits = () => store.bucket("hits", { type: counter() });
  void (() => hits().increment("/", 2));
  // @ts-expect-error a text is no number
  void (() => hits().increment("/", "2"));
});

test("what JSON would lose is no element", () => {
  // @ts-expect-error a Date: store it as text or a number
  void (() => set<Date>());
  // @ts-expect-error when is a Date
  void (() => register<{ when: Date }>());
});

test("a type and a merge exclude one another", () => {
  // @ts-expect-error a type merges by itself
  void (() => store.bucket("carts", { type: set<string>(), merge: union<string>() }));
});
