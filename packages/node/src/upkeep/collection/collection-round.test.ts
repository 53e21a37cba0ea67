import type { Era } from "@coterie/versions";
import { describe, expect, test } from "vitest";
import { CollectionRound, type RoundAnswer, type RoundOptions } from "./collection-round.ts";

const ROWS = ["k1", "k2"];

function start(options: Partial<RoundOptions<string>> = {}) {
  const round = new CollectionRound<string>({
    primaries: ["a", "b"],
    owners: ["a", "b", "c"],
    rows: ROWS,
    sweptBefore: 0,
    ...options,
  });
  round.begin();
  return round;
}

function vote(holds: boolean[], era: Partial<Era> = {}): RoundAnswer {
  return { type: "vote", holds, era: { swept: 0, lastClosed: 0, ...era }, actor: "p" };
}

const SWEPT: RoundAnswer = { type: "sweep" };
const CLOSED: RoundAnswer = { type: "close" };

describe("a collection round", () => {
  test("asks every primary whether it holds exactly these rows", () => {
    const round = new CollectionRound<string>({
      primaries: ["a", "b"],
      owners: ["a", "b", "c"],
      rows: ROWS,
      sweptBefore: 0,
    });
    expect(round.begin()).toEqual([
      { type: "vote", to: "a", rows: ROWS },
      { type: "vote", to: "b", rows: ROWS },
    ]);
  });

  test("sweeps every owner, and only once all primaries have voted, above every round they know", () => {
    const round = start();
    expect(round.receive("a", vote([true, true], { swept: 4, lastClosed: 2 }))).toEqual([]);
    expect(round.receive("b", vote([true, true], { swept: 3, lastClosed: 3 }))).toEqual(
      ["a", "b", "c"].map((to) => {
        const actor = to === "c" ? undefined : "p";
        return { type: "sweep", to, roundNumber: 5, lastClosed: 3, actorAtVote: actor };
      }),
    );
  });

  test("goes on with the rows on which all agree", () => {
    const round = start({ sweptBefore: 8 });
    round.receive("a", vote([true, true]));
    expect(round.receive("b", vote([false, true]))[0]).toMatchObject({ roundNumber: 9 });
    for (const node of ["a", "b"]) round.receive(node, SWEPT);
    round.receive("c", SWEPT);
    for (const node of ["a", "b"]) round.receive(node, CLOSED);
    expect(round.receive("c", CLOSED)).toEqual([
      { type: "delete", to: "a", rows: ["k2"] },
      { type: "delete", to: "b", rows: ["k2"] },
    ]);
    round.receive("a", { type: "delete", deleted: 1, folded: 0 });
    round.receive("b", { type: "delete", deleted: 0, folded: 0 });
    expect(round.outcome).toEqual({ type: "collected", roundNumber: 9, deleted: 1, folded: 0 });
  });

  test("ends without a sweep when the primaries agree on no row", () => {
    const round = start();
    round.receive("a", vote([true, false]));
    expect(round.receive("b", vote([false, true]))).toEqual([]);
    expect(round.outcome).toEqual({ type: "unequal" });
  });

  test("deletes nothing anywhere while one owner has not answered the sweep, and names it", () => {
    const round = start();
    for (const node of ["a", "b"]) round.receive(node, vote([true, true]));
    for (const node of ["a", "b"]) expect(round.receive(node, SWEPT)).toEqual([]);
    expect(round.outcome).toEqual({ type: "pending" });
    expect(round.receive("c", { type: "no", reason: "it did not answer" })).toEqual([]);
    expect(round.outcome).toEqual({
      type: "blocked",
      at: "sweep",
      by: [{ node: "c", reason: "it did not answer" }],
    });
  });

  test("deletes nothing anywhere while one owner has not closed it, and names that owner", () => {
    const round = start();
    for (const node of ["a", "b"]) round.receive(node, vote([true, true]));
    for (const node of ["a", "b"]) round.receive(node, SWEPT);
    expect(round.receive("c", SWEPT)).toEqual(["a", "b", "c"].map((to) => ({ type: "close", to })));
    for (const node of ["a", "b"]) expect(round.receive(node, CLOSED)).toEqual([]);
    expect(round.outcome).toEqual({ type: "pending" });
    expect(round.receive("c", { type: "no", reason: "it did not answer" })).toEqual([]);
    const by = [{ node: "c", reason: "it did not answer" }];
    expect(round.outcome).toEqual({ type: "blocked", at: "close", by });
  });

  test("has a number above all rounds of earlier rings, whatever its primaries know of them", () => {
    const numberIn = (epoch: number, swept: number): number => {
      const round = start({ epoch });
      round.receive("a", vote([true, true], { swept }));
      const [message] = round.receive("b", vote([true, true]));
      return message?.type === "sweep" ? message.roundNumber : 0;
    };
    const first = numberIn(7, 0);
    expect(numberIn(7, first)).toBe(first + 1);
    expect(numberIn(8, 0)).toBeGreaterThan(first + 10_000);
  });

  test("takes no number that belongs to a later epoch, or that is not exact", () => {
    const after = (epoch: number, swept: number): unknown => {
      const round = start({ epoch });
      round.receive("a", vote([true, true], { swept }));
      return round.receive("b", vote([true, true]))[0] ?? round.outcome;
    };
    const blocked = (reason: RegExp) => ({ by: [{ reason: expect.stringMatching(reason) }] });
    expect(after(7, 8 * 2 ** 32 - 2)).toMatchObject({ roundNumber: 8 * 2 ** 32 - 1 });
    expect(after(7, 8 * 2 ** 32 - 1)).toMatchObject(blocked(/change the ring/));
    expect(after(8, 0)).toMatchObject({ roundNumber: 8 * 2 ** 32 + 1 });
    expect(after(2 ** 21, 0)).toMatchObject(blocked(/used up its epochs/));
  });

  test("takes one answer of each node for each step, and none of another step's", () => {
    const round = start();
    round.receive("a", vote([true, true]));
    round.receive("a", vote([true, true]));
    expect(round.step).toBe("vote");
    round.receive("b", SWEPT);
    expect(round.outcome).toMatchObject({ type: "blocked", at: "vote" });
  });
});
