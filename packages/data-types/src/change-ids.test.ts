import { expect, test } from "vitest";
import { write } from "../test/replica.ts";
import { changeIdOf, changeIdsOf } from "./change-ids.ts";
import { encodeEntry } from "./entry.ts";

const REQUEST = "0123456789abcdef0123456789abcdef";
const REMOVAL = { type: "remove" } as const;

function note(field: string) {
  const text = "noted 00000000000000aa:1:5";
  return { type: "write", entry: encodeEntry({ kind: "counter", path: [field], text }) } as const;
}

test("a write has the same id however many tombstones the removal before it has become", () => {
  const [, one] = changeIdsOf(REQUEST, [REMOVAL, write("set", "x")]);
  const [, tombstone, other] = changeIdsOf(REQUEST, [REMOVAL, REMOVAL, write("set", "x")]);
  expect(other).toBe(one);
  expect(tombstone).not.toBe(one);
});

test("the note of a counter has the same id whichever other counters are noted", () => {
  const [, views] = changeIdsOf(REQUEST, [REMOVAL, note("views")]);
  const [, likes, viewsAgain] = changeIdsOf(REQUEST, [REMOVAL, note("likes"), note("views")]);
  expect(viewsAgain).toBe(views);
  expect(likes).not.toBe(views);
});

test("in a request that only writes, the place of a change says its id", () => {
  const writes = ["a", "b", "c"].map((element) => write("set", element));
  expect(changeIdsOf(REQUEST, writes)).toEqual([0, 1, 2].map((i) => changeIdOf(REQUEST, i)));
});
