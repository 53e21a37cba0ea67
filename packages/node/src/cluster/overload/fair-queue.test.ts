import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FairQueue, type Queued } from "./fair-queue.ts";

/** "b/x" is a request for bucket b from connection x. */
function request(name: string, permits = 1, priority: "new" | "begun" = "new"): Queued {
  const [bucket = "", from = ""] = name.split("/");
  return { bucket, permits, origin: { from, priority } };
}

const nameOf = ({ bucket, origin }: Queued): string => `${bucket}/${origin.from}`;
const times = (length: number, each: Queued): Queued[] =>
  Array.from({ length }, () => ({ ...each }));

function queueOf(...requests: (Queued | Queued[])[]): FairQueue<Queued> {
  const queue = new FairQueue<Queued>();
  for (const each of requests.flat()) queue.push(each);
  return queue;
}

function served(queue: FairQueue<Queued>, count: number): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const name of Array.from({ length: count }, () => nameOf(queue.shift())))
    counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

test("a bucket with one connection gets as much as one with many, which share equally", () => {
  const queue = queueOf(...["job/a", "job/b", "job/c", "shop/d"].map((n) => times(50, request(n))));
  expect(served(queue, 60)).toEqual({ "job/a": 10, "job/b": 10, "job/c": 10, "shop/d": 30 });
});

test("buckets and connections share permits, and not requests", () => {
  const small = times(50, request("b/small"));
  expect(served(queueOf(times(9, request("a/x", 8)), small), 27)).toEqual({
    "a/x": 3,
    "b/small": 24,
  });
  expect(served(queueOf(times(9, request("b/x", 8)), small), 27)).toEqual({
    "b/x": 3,
    "b/small": 24,
  });
});

test("a request of a call that has begun goes before all new ones", () => {
  const queue = queueOf(times(3, request("a/x")), request("b/y", 1, "begun"));
  expect(served(queue, 1)).toEqual({ "b/y": 1 });
});

test("only the longest bucket gives a place up, and only to a shorter one or to a begun call", () => {
  const queue = queueOf(times(5, request("job/a")), times(2, request("shop/b")));
  expect(queue.shedFor(request("job/c"))).toBeUndefined();
  expect(queue.shedFor(request("shop/b"))).toMatchObject({ bucket: "job" });
  expect(queue.shedFor(request("job/a", 1, "begun"))).toMatchObject({ bucket: "job" });
  expect([queue.length, queue.lengthOf("job", "a")]).toEqual([5, 3]);
});

test("each request leaves once, and those of a connection in their order", async () => {
  const requests = fc.array(
    fc
      .tuple(fc.constantFrom("a/x", "a/y", "b/x"), fc.constantFrom(1 / 8, 1, 32), fc.boolean())
      .map(([name, permits, isBegun]) => request(name, permits, isBegun ? "begun" : "new")),
  );
  await fc.assert(
    fc.property(requests, fc.nat(3), (all, nth) => {
      const queue = queueOf(all);
      const removed = queue.remove((each) => all.indexOf(each) % 4 === nth);
      const rest = Array.from({ length: queue.length }, () => queue.shift());
      const places = (some: Queued[]): number[] => some.map((each) => all.indexOf(each));
      expect(places([...removed, ...rest]).sort((a, b) => a - b)).toEqual(places(all));
      const own = places(rest.filter((r) => nameOf(r) === "a/x" && r.origin.priority === "new"));
      expect(own).toEqual(own.toSorted((a, b) => a - b));
      expect(queue.connectionsIn("a") + queue.connectionsIn("b")).toBe(0);
    }),
  );
});
