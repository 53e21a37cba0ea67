import { expect, test } from "vitest";
import { CollectionRound, Ripening, type RoundAnswer } from "./legacy-collection.ts";

test("the grace period of a deleted row can still be used under its old name", () => {
  const candidates = new Map([["k", "x"]]);
  expect([...new Ripening(100).ripe("p", candidates, 5)]).toEqual([]);
  expect([...new Ripening(0).ripe("p", candidates, 5)]).toEqual(["k"]);
});

const OPTIONS = { primaries: ["a"], owners: ["a"], rows: ["k"], sweptBefore: 0 };
const VOTE = { type: "vote", holds: [true], era: { swept: 4, collected: 3 }, voter: "p" } as const;

test("a collection round still has the kinds of messages and steps of release 0.1.0", () => {
  const round = new CollectionRound(OPTIONS);
  const ended: RoundAnswer = { type: "ended", deleted: 1, folded: 2, kept: 0 };
  const answers: RoundAnswer[] = [{ ...VOTE, recovering: false }, { type: "swept" }, ended, ended];
  expect([...round.begin(), ...answers.flatMap((answer) => round.receive("a", answer))]).toEqual([
    { type: "vote", to: "a", rows: ["k"] },
    { type: "sweep", to: "a", swept: 5, collected: 3, voter: "p" },
    { type: "end", to: "a", rows: [] },
    { type: "end", to: "a", rows: ["k"] },
  ]);
  expect(round.step).toBe("end");
  expect(round.outcome).toEqual({ type: "collected", swept: 5, deleted: 1, folded: 2 });
});

test("a vote that says `recovering` still blocks the round", () => {
  const round = new CollectionRound(OPTIONS);
  round.begin();
  round.receive("a", { ...VOTE, recovering: true });
  const by = [{ node: "a", reason: "it is recovering the partition" }];
  expect(round.outcome).toEqual({ type: "blocked", at: "vote", by });
});
