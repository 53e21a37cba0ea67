import { create } from "@bufbuild/protobuf";
import { type User, UserSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { usersToKeep } from "./restore-users.ts";

const user = (name: string, ...admin: string[]): User => create(UserSchema, { name, admin });

test("a user whom the cluster knows with other permissions keeps them", () => {
  const saved = [user("ann", "*"), user("bob", "carts"), user("eve")];
  expect(usersToKeep(saved, [user("ann", "*"), user("bob")], undefined)).toEqual(["bob"]);
});

test("whoever restores does not lose the right to it", () => {
  const saved = [user("ann"), user("bob")];
  expect(usersToKeep(saved, [], "ann")).toEqual(["ann"]);
  expect(usersToKeep([user("ann", "*")], [], "ann")).toEqual([]);
});
