import { create } from "@bufbuild/protobuf";
import { type User, UserSchema } from "@coterie/wire";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  hasPermission,
  joinUsers,
  normalized,
  type Permission,
  whyInvalidPatterns,
} from "./permissions.ts";

const patterns = fc.subarray(["*", "carts", "shop-*", "shop-eu"]);
const anyUser = fc
  .record({ revision: fc.nat(2), read: patterns, write: patterns, admin: patterns })
  .map((fields) => normalized(create(UserSchema, { name: "ann", ...fields })));

describe("two definitions of a user", () => {
  test("become the same one at every node, in whatever order they arrive", async () => {
    await fc.assert(
      fc.property(anyUser, anyUser, anyUser, (a, b, c) => {
        expect(joinUsers(a, b)).toEqual(joinUsers(b, a));
        expect(joinUsers(joinUsers(a, b), c)).toEqual(joinUsers(a, joinUsers(b, c)));
        expect(joinUsers(a, a)).toEqual(a);
      }),
    );
  });

  test("never give a permission that the later one does not give", async () => {
    const permissions = fc.constantFrom<Permission>("read", "write", "admin");
    const buckets = fc.constantFrom("carts", "shop-eu", "other");
    await fc.assert(
      fc.property(anyUser, anyUser, permissions, buckets, (a, b, permission, bucket) => {
        fc.pre(a.revision >= b.revision && hasPermission(joinUsers(a, b), permission, bucket));
        expect(hasPermission(a, permission, bucket)).toBe(true);
      }),
    );
  });
});

test("a permission covers a name, the names with a beginning, or all", () => {
  const user = create(UserSchema, { read: ["carts", "shop-*"], admin: ["logs*"] });
  const may = (permission: Permission, bucket: string) => hasPermission(user, permission, bucket);
  expect(["carts", "carts2", "shop-", "shop-eu", "shop"].map((name) => may("read", name))).toEqual([
    ...[true, false, true, true, false],
  ]);
  expect(may("write", "carts")).toBe(false);
  expect([may("read", "logs"), may("write", "logs-1"), may("admin", "logs-1")]).toEqual([
    ...[true, true, true],
  ]);
  expect([may("any", "carts"), may("any", "other")]).toEqual([true, false]);
  const all: User = create(UserSchema, { write: ["*"] });
  expect([hasPermission(all, "write", "x"), hasPermission(all, "admin", "x")]).toEqual([
    true,
    false,
  ]);
});

test("an invalid pattern of bucket names is refused with a sentence", () => {
  expect(whyInvalidPatterns(["carts", "shop-*", "*"])).toBeUndefined();
  for (const bad of ["", "a b", "*-eu", "a**"])
    expect(whyInvalidPatterns([bad])).toMatch(/neither/);
});
