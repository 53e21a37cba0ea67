// test/cluster/host-names.test.ts in the root tries lookups with real name servers.
import { expect, test } from "vitest";
import { addressesInHosts, fullNames } from "./look-up.ts";

test("the hosts file gives every address of a name or alias, in any case, and none of a comment", () => {
  const text =
    "10.0.0.1\tDB1.shop db1 # db2\r\n# 10.0.0.2 db1\n  fd00::1 db1\n10.0.0.3 db10\nbad db1";
  expect(addressesInHosts(text, "db1")).toEqual(["10.0.0.1", "fd00::1"]);
  expect(addressesInHosts(text, "db1.shop")).toEqual(["10.0.0.1"]);
  expect(addressesInHosts(text, "db2")).toEqual([]);
});

test.each([
  ["db", "search a b", {}, ["db.a", "db.b", "db"]],
  ["db.x", "search a", {}, ["db.x", "db.x.a"]],
  ["db.x", "search a\noptions rotate ndots:5", {}, ["db.x.a", "db.x"]],
  ["db.", "search a", {}, ["db."]],
  ["db", "search a\ndomain b\r\n# search c", {}, ["db.b", "db"]],
  ["db", "search .", {}, ["db"]],
  ["db", "search a\noptions ndots:5", { LOCALDOMAIN: "b", RES_OPTIONS: "ndots:0" }, ["db", "db.b"]],
])("%s is searched as the settings %j and %j say", (name, settings, env, names) => {
  expect(fullNames(name, settings, env)).toEqual(names);
});
