import { expect, test } from "vitest";
import { exploreAttempts, type Search } from "../explore/attempt-orders.ts";
import { POLICY } from "../src/core/requests/attempts.ts";

const searches = Object.entries(POLICY).flatMap(([policy, { writes }]) =>
  (writes && policy !== "sameProcess" ? ["nothing", "inDoubt"] : ["nothing"]).map(
    (before) => ({ policy, before, attemptsMax: writes && before === "nothing" ? 3 : 2 }) as Search,
  ),
);

test.each(searches)(
  "every order of events keeps the promises of $policy, after $before",
  (search) => {
    const { violation, ends } = exploreAttempts(search);
    expect(violation).toBeUndefined();
    expect(ends).toContain("succeeded");
    expect(ends).toContain(POLICY[search.policy].writes ? "inDoubt" : "failed");
  },
);
