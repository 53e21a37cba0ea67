// test/cluster/cluster/host-names.test.ts in the root asks real name servers.
import { expect, test } from "vitest";
import { fullNames } from "./name-servers.ts";

const SETTINGS = "domain old.test\nsearch a.test b.test # two\noptions timeout:1 ndots:2\n";

test("a name with fewer dots than ndots is first asked for in the search domains", () => {
  expect(fullNames("db.x", SETTINGS, {})).toEqual(["db.x.a.test", "db.x.b.test", "db.x"]);
  expect(fullNames("db.x.y", SETTINGS, {})).toEqual(["db.x.y", "db.x.y.a.test", "db.x.y.b.test"]);
});

test("a name that ends in a dot is not searched for", () => {
  expect(fullNames("db.", SETTINGS, {})).toEqual(["db."]);
});

test("the environment overrides the file", () => {
  const env = { LOCALDOMAIN: "c.test", RES_OPTIONS: "ndots:1" };
  expect(fullNames("db.x", SETTINGS, env)).toEqual(["db.x", "db.x.c.test"]);
});
