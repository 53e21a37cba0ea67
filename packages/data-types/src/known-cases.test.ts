// Hard cases of other systems, told anew: from the issues of Riak's riak_dt, and from the tests of Akka's distributed
// data. Where Akka's maps let removed contents return, these do not.
import { beforeEach, describe, expect, test } from "vitest";
import { Replica, write } from "../test/replica.ts";

let a: Replica;
let b: Replica;
let c: Replica;

beforeEach(() => {
  [a, b, c] = [new Replica(1), new Replica(2), new Replica(3)];
});

describe("sets", () => {
  test("an element that was added twice and removed twice does not come back from a third replica (Akka)", () => {
    a.add("x");
    b.add("x");
    c.merge(a);
    a.removeElement("x");
    a.merge(b);
    b.removeElement("x");
    expect(b.merge(a.merge(c)).value).toBeUndefined();
  });

  test("an element stays removed when an older row with it is merged", () => {
    a.add("foo");
    a.add("bar");
    b.add("baz");
    c.merge(a, b);
    a.removeElement("bar");
    expect(a.merge(c).value).toEqual(["baz", "foo"]);
  });

  test("an addition wins over a removal at the same time", () => {
    a.add("x");
    b.merge(a);
    a.removeElement("x");
    b.add("x");
    expect(a.merge(b).value).toEqual(["x"]);
    expect(b.merge(a).value).toEqual(["x"]);
  });

  test("a removal at a replica that has nothing yet holds when the element arrives (riak_dt 99)", () => {
    a.add("x");
    a.add("y");
    c.removeElement("x", [], a);
    expect(c.value).toBeUndefined();
    expect(c.merge(a).value).toEqual(["y"]);
  });

  test("a removal that waits is not forgotten when the whole value is removed meanwhile (riak_dt 99)", () => {
    b.add("x", ["f"]);
    a.removeElement("x", ["f"], b);
    a.remove({ type: "all", path: ["f"] });
    expect(a.merge(b).value).toBeUndefined();
  });
});

describe("maps", () => {
  test("removing a field removes what was seen in it, whether it is added again or not (riak_dt 92)", () => {
    a.add("old", ["f"]);
    b.merge(a);
    a.remove({ type: "all", path: ["f"] });
    b.add("new", ["f"]);
    expect(c.merge(a, b).value).toEqual({ f: ["new"] });
    a.add("again", ["f"]);
    expect(a.merge(b).value).toEqual({ f: ["again", "new"] });
  });

  test("a field that one replica removes and another updates has the update alone", () => {
    a.add("A", ["a"]);
    a.add("B", ["b"]);
    b.merge(a);
    a.remove({ type: "all", path: ["b"] });
    b.change([write("set", "B2", ["b"]), write("flag", true, ["c"])]);
    const expected = { a: ["A"], b: ["B2"], c: true };
    expect(a.merge(b).value).toEqual(expected);
    expect(b.merge(a).value).toEqual(expected);
  });

  test("a field that is removed and filled again does not get its old elements from an older row (Akka)", () => {
    a.add("old", ["f"]);
    b.merge(a);
    a.remove({ type: "all", path: ["f"] });
    a.add("new", ["f"]);
    expect(b.merge(a).value).toEqual({ f: ["new"] });
  });

  test("a removed element of a field that is updated elsewhere stays removed", () => {
    a.change([write("set", 1, ["f"]), write("set", 2, ["f"])]);
    b.merge(a);
    a.removeElement(1, ["f"]);
    b.add(3, ["f"]);
    expect(a.merge(b).value).toEqual({ f: [2, 3] });
  });
});

describe("counters in maps", () => {
  test("a node that counts while its counter is removed does not bring its old total back (riak_dt 98)", () => {
    a.increment(5, ["likes"]);
    b.merge(a);
    b.remove({ type: "all", path: ["likes"] });
    a.increment(1, ["likes"]);
    expect(a.merge(b).value).toEqual({ likes: 1 });
    expect(b.merge(a).value).toEqual({ likes: 1 });
  });

  test("a counter that is removed while another node counts has only that increment (Akka)", () => {
    a.increment(3, ["likes"]);
    a.increment(2, ["views"]);
    b.merge(a);
    a.remove({ type: "all", path: ["likes"] });
    b.increment(10, ["likes"]);
    b.increment(-7, ["views"]);
    expect(c.merge(a, b).value).toEqual({ likes: 10, views: -5 });
  });

  test("a counter that is removed and counts again does not get its higher total from an older row (riak_dt 92)", () => {
    a.increment(9, ["likes"]);
    b.merge(a);
    a.remove({ type: "all", path: ["likes"] });
    expect(c.merge(a, b).value).toBeUndefined();
    a.increment(1, ["likes"]);
    expect(b.merge(a).value).toEqual({ likes: 1 });
  });
});

test("a flag that was disabled where it was not seen enabled stays enabled", () => {
  a.change([write("flag", true)]);
  b.remove({ type: "all", path: [] });
  expect(b.merge(a).value).toBe(true);
  b.remove({ type: "all", path: [] });
  expect(a.merge(b).value).toBeUndefined();
});
