import { expect, test } from "vitest";
import { exploreAttempts, type Search } from "../explore/attempt-orders.ts";
import { POLICY } from "../src/attempts/attempts.ts";

const searches: Search[] = [
  { policy: "read", before: "nothing", attemptsMax: 2 },
  { policy: "unhedgedRead", before: "nothing", attemptsMax: 2 },
  { policy: "repeatableWrite", before: "nothing", attemptsMax: 3 },
  { policy: "repeatableWrite", before: "inDoubt", attemptsMax: 2 },
  { policy: "exactWrite", before: "nothing", attemptsMax: 2 },
  { policy: "exactWrite", before: "inDoubt", attemptsMax: 2 },
  { policy: "serialWrite", before: "nothing", attemptsMax: 3 },
  { policy: "serialWrite", before: "inDoubt", attemptsMax: 2 },
  { policy: "sameProcess", before: "nothing", attemptsMax: 3 },
];

test("every policy is explored", () => {
  expect(new Set(searches.map(({ policy }) => policy))).toEqual(new Set(Object.keys(POLICY)));
});

test.each(searches)(
  "every order of events keeps the promises of $policy, after $before",
  (search) => {
    const { violation, ends } = exploreAttempts(search);
    expect(violation).toBeUndefined();
    expect(ends).toContain("succeeded");
    expect(ends).toContain(POLICY[search.policy].writes ? "inDoubt" : "failed");
  },
);
