import { describe, expect, test } from "vitest";
import { Replica, write } from "../test/replica.ts";
import type { ChangedRow } from "./apply-changes.ts";
import { CHANGES_MAX, type Change, decodeChanges, encodeChanges } from "./change.ts";
import { changeIdOf, isChangeOf } from "./change-ids.ts";
import { encodeEntry } from "./entry.ts";
import { FoundEntries, removedEntries } from "./removed-entries.ts";

describe("a request", () => {
  test("with several changes carries out all of them", () => {
    const replica = new Replica(1);
    replica.change([
      write("register", { text: "Hello" }, ["title"]),
      write("set", "b", ["tags"]),
      write("set", "a", ["tags"]),
      write("flag", true, ["a", "open"]),
    ]);
    expect(replica.value).toEqual({
      a: { open: true },
      tags: ["a", "b"],
      title: { text: "Hello" },
    });
  });

  test("that is repeated changes nothing", () => {
    const replica = new Replica(1);
    const changes = [write("set", "a"), write("set", "b")];
    replica.change(changes, { operation: 77 });
    const { set } = replica;
    const again = replica.change(changes, { operation: 77 }) as ChangedRow;
    expect(again.last).toBeUndefined();
    expect(again.seen.context.equals(set.context)).toBe(true);
    expect(replica.set).toBe(set);
  });

  test("that was carried out at two replicas adds each element once", () => {
    const [a, b] = [new Replica(1), new Replica(2)];
    for (const each of [a, b])
      each.change([write("set", "a"), write("set", "b")], { operation: 78 });
    expect(a.merge(b).value).toEqual(["a", "b"]);
    a.removeElement("a");
    expect(a.merge(b).value).toEqual(["b"]);
  });
});

test("a late attempt adds nothing if one of two attempts at a later write has replaced it", () => {
  const [a, b] = [new Replica(1), new Replica(2)];
  const late = "9001".padStart(28, "0").padEnd(32, "0");
  a.change([write("set", "x")], { operation: 9002 });
  b.change([write("set", "x")], { operation: 9001 });
  const seen = { context: b.set.context, follows: [late] };
  b.change([write("set", "x")], { operation: 9002, seen });
  a.merge(b);
  const told = a.change([write("set", "x")], { operation: 9001 });
  expect(told).toMatchObject({ superseded: true, last: undefined });
  expect(a.value).toEqual(["x"]);
});

describe("registers", () => {
  test("of two that were set at the same time, every replica shows the later one", () => {
    const [a, b] = [new Replica(1), new Replica(2)];
    a.change([write("register", "late")], { wallMs: 9 });
    b.change([write("register", "early")], { wallMs: 5 });
    expect(a.merge(b).value).toBe("late");
    expect(b.merge(a).value).toBe("late");
  });

  test("a register that is set again keeps one version", () => {
    const replica = new Replica(1);
    for (let i = 1; i <= 9; i++) replica.change([write("register", i)], { wallMs: i });
    expect(replica.value).toBe(9);
    expect(replica.set.siblings).toHaveLength(1);
  });
});

describe("what a path is", () => {
  test.each([
    ["a set is no register", ["t"], "register", "set"],
    ["a map is no set", [], "set", "map"],
    ["a set is no map", ["t", "x"], "flag", "set"],
  ] as const)("%s", (_, path, kind, is) => {
    const replica = new Replica(1);
    replica.add("a", ["t"]);
    const { set } = replica;
    expect(replica.change([write(kind, 1, path)])).toMatchObject({
      type: "clash",
      entry: { kind, path },
      is,
    });
    expect(replica.set).toBe(set);
  });

  test("two kinds at the same time: all replicas show the same one, and it can go on", () => {
    const [a, b] = [new Replica(1), new Replica(2)];
    a.change([write("flag", true, ["x"])]);
    b.add("e", ["x"]);
    expect(a.merge(b).value).toEqual({ x: ["e"] });
    expect(b.merge(a).value).toEqual({ x: ["e"] });
    a.add("f", ["x"]);
    expect(a.value).toEqual({ x: ["e", "f"] });
    a.remove({ type: "all", path: ["x"] });
    expect(a.value).toBeUndefined();
  });
});

describe("a counter that was removed", () => {
  const tally = (total: number, number = 1) => `${"5".repeat(16)}:${number}:${total}`;
  const count = (text: string, path: readonly string[] = []): Change => ({
    type: "write",
    entry: encodeEntry({ kind: "counter", path, text }),
  });
  const remove = (replica: Replica, path: readonly string[] = []): void => {
    const removal = { type: "all", path } as const;
    const notes = new FoundEntries(replica.set)
      .talliesNotedBy(removal)
      .map(({ text }) => count(text, path));
    const removed = removedEntries(replica.set, removal);
    replica.change([{ type: "remove", removed }, ...notes]);
  };

  test("does not hide what others have put in its place at the same time", () => {
    const [a, b] = [new Replica(1), new Replica(2)];
    a.change([count(tally(3))]);
    remove(a);
    b.add("milk");
    expect(a.merge(b).value).toEqual(["milk"]);
    a.add("eggs");
    expect(a.value).toEqual(["eggs", "milk"]);
    remove(a);
    expect(a.value).toBeUndefined();
  });

  test("leaves its place to a value of another kind, or to the fields of a map", () => {
    const replica = new Replica(1);
    replica.change([count(tally(3), ["x"])]);
    expect(replica.change([write("set", "a", ["x"])])).toMatchObject({ is: "counter" });
    remove(replica, ["x"]);
    replica.add("a", ["x", "tags"]);
    expect(replica.value).toEqual({ x: { tags: ["a"] } });
    expect(replica.change([count(tally(5, 2), ["x"])])).toMatchObject({ is: "map" });
  });
});

test("one request can put something else in the place of what it removes", () => {
  const replica = new Replica(1);
  replica.add("a", ["x"]);
  const removed = removedEntries(replica.set, { type: "all", path: ["x"] });
  replica.change([{ type: "remove", removed }, write("register", 1, ["x"])]);
  expect(replica.value).toEqual({ x: 1 });
});

test("an element that is added again with the context of the answer has one entry", () => {
  const replica = new Replica(1);
  for (let i = 0; i < 5; i++) replica.add("x");
  expect(replica.set.siblings).toHaveLength(5);
  const { seen } = replica.change([write("set", "x")]) as ChangedRow;
  replica.change([write("set", "x")], { seen });
  expect(replica.set.siblings).toHaveLength(1);
});

test("removals leave one tombstone, however many there are", () => {
  const replica = new Replica(1);
  for (let i = 0; i < 20; i++) {
    replica.add(i);
    replica.removeElement(i);
  }
  expect(replica.set.siblings).toHaveLength(1);
});

test("changes are decoded as they were encoded", () => {
  const replica = new Replica(1);
  replica.add("x");
  const removed = { context: replica.set.context, follows: ["ab".repeat(16)] };
  const changes = [write("set", "ä", ["t", "ö"]), { type: "remove", removed } as const];
  expect(decodeChanges(encodeChanges(changes))).toEqual(changes);
});

test("each change has an id of its own, which shows its request, also if requests are counted", () => {
  const requests = [1, 2, 3].map((number) => `${number}`.padStart(32, "0"));
  const ids = requests.flatMap((request) =>
    Array.from({ length: CHANGES_MAX }, (_, index) => changeIdOf(request, index)),
  );
  expect(new Set(ids).size).toBe(requests.length * CHANGES_MAX);
  expect(ids[0]).toBe(requests[0]);
  for (const id of ids.slice(0, CHANGES_MAX)) expect(isChangeOf(id, requests[0]!)).toBe(true);
});
