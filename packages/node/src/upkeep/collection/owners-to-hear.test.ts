import { describe, expect, test } from "vitest";
import { countOwnersToHear, type EraAnswers } from "./owners-to-hear.ts";

/**
 * The state of a node after the whole cluster was stopped, some time after a collection. `joined`: it has just become
 * an owner and has heard nothing yet. `restored` and `wiped`: its disk had a fault.
 */
const KINDS = {
  sound: { isMarked: true, isStale: false, isFault: false },
  joined: { isMarked: false, isStale: true, isFault: false },
  restored: { isMarked: true, isStale: true, isFault: true },
  wiped: { isMarked: false, isStale: true, isFault: true },
} as const;
type Kind = keyof typeof KINDS;

/**
 * `isMarked`: its directory has the mark. `isStale`: it does not know of the collection. `isKnowing`: it
 * keeps hints.
 */
interface Node {
  readonly isUp: boolean;
  readonly isMarked: boolean;
  readonly isStale: boolean;
  readonly isKnowing: boolean;
}

type Rule = (hearing: EraAnswers) => number;

/**
 * Starts the owners in any order, and lets each hear any of those that run. Looks for wMin nodes that would acknowledge
 * a write and discard it when they hear of the collection: the coordinator, and fallbacks that keep hints.
 */
function findLoss(kinds: readonly Kind[], wMin: number, rule: Rule): readonly Node[] | undefined {
  const start = kinds.map((kind): Node => ({ ...KINDS[kind], isUp: false, isKnowing: false }));
  const met = new Set<string>();
  const stack: (readonly Node[])[] = [start];
  for (let nodes = stack.pop(); nodes !== undefined; nodes = stack.pop()) {
    // The names of the nodes make no difference.
    const name = nodes
      .map((node) => JSON.stringify(node))
      .sort()
      .join();
    if (met.has(name)) continue;
    met.add(name);
    const stale = nodes.filter(({ isUp, isStale }) => isUp && isStale);
    const standIns = stale.filter(({ isKnowing }) => isKnowing);
    if (stale.length >= wMin && standIns.length >= wMin - 1) return nodes;
    for (const [at, node] of nodes.entries()) {
      if (!node.isUp) {
        stack.push(nodes.with(at, { ...node, isUp: true }));
        continue;
      }
      const running = nodes.filter((other, i) => i !== at && other.isUp);
      for (let some = 1; some < 2 ** running.length; some++) {
        const heard = running.filter((_, i) => (some >> i) & 1);
        const isStale = node.isStale && heard.every((other) => other.isStale);
        const missing = rule({
          hasEverKnownEras: node.isMarked,
          heard: heard.map((each) => ({
            knowsEras: each.isKnowing,
            hasEverKnownEras: each.isMarked,
          })),
          others: nodes.length - 1,
          wMin,
        });
        const isKnowing = node.isKnowing || missing === 0;
        const isMarked = node.isMarked || isKnowing;
        stack.push(nodes.with(at, { isUp: true, isMarked, isStale, isKnowing }));
      }
    }
  }
  return undefined;
}

/** Returns every possible cluster with this number of owners, fewer than wMin faults and at least one sound node. */
function clusters(owners: number, wMin: number): Kind[][] {
  let all: Kind[][] = [[]];
  const order = Object.keys(KINDS) as Kind[];
  for (let i = 0; i < owners; i++) {
    // Only in one order, because the names of the nodes make no difference.
    all = all.flatMap((kinds) =>
      order.slice(order.indexOf(kinds.at(-1) ?? "sound")).map((kind) => [...kinds, kind]),
    );
  }
  return all.filter(
    (kinds) => kinds.includes("sound") && kinds.filter((kind) => KINDS[kind].isFault).length < wMin,
  );
}

describe("after a full stop, nodes that keep hints again lose no acknowledged write", () => {
  test.each([
    [4, 2],
    [5, 2],
    [4, 3],
  ])(
    "%i owners, wMin %i: in whatever order they start and hear one another",
    (owners, wMin) => {
      for (const kinds of clusters(owners, wMin)) {
        expect(findLoss(kinds, wMin, countOwnersToHear), kinds.join(", ")).toBeUndefined();
      }
    },
    30_000,
  );

  test("one marked directory is not enough for a node that has no mark itself", () => {
    const looser: Rule = (hearing) => countOwnersToHear({ ...hearing, hasEverKnownEras: true });
    const lost = clusters(4, 2).filter((kinds) => findLoss(kinds, 2, looser) !== undefined);
    expect(lost).toContainEqual(["sound", "sound", "joined", "restored"]);
  });
});

test("one primary and one fallback that are back after a full stop are enough for W=2", () => {
  const heard = [{ knowsEras: false, hasEverKnownEras: true }];
  expect(countOwnersToHear({ hasEverKnownEras: true, heard, others: 4, wMin: 2 })).toBe(0);
  expect(countOwnersToHear({ hasEverKnownEras: true, heard: [], others: 4, wMin: 2 })).toBe(1);
  expect(countOwnersToHear({ hasEverKnownEras: false, heard, others: 4, wMin: 2 })).toBe(1);
});
