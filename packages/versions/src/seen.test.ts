import { IntervalClock } from "@coterie/vector-clock";
import { expect, test } from "vitest";
import { FOLLOWS_MAX } from "./follows.ts";
import { joinSeen, type Seen } from "./seen.ts";

const ACTOR = "0123456789abcdef";

function seen(counter: number, follows: readonly string[]): Seen {
  return { context: IntervalClock.EMPTY.add({ actor: ACTOR, counter }), follows };
}

test("a join covers the dots of both, and no dot between them", () => {
  const { context } = joinSeen(seen(1, []), seen(3, []));
  const covered = [1, 2, 3].filter((counter) => context.contains({ actor: ACTOR, counter }));
  expect(covered).toEqual([1, 3]);
});

test("a join follows each operation once, and forgets the oldest one if there are too many", () => {
  const old = Array.from({ length: FOLLOWS_MAX }, (_, i) => `old${i}`);
  const { follows } = joinSeen(seen(1, old), seen(2, ["new", "old0"]));
  expect(follows).toEqual(["new", ...old.slice(0, -1)]);
});
