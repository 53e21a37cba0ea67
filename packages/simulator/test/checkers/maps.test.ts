import { describe, expect, test } from "vitest";
import { faultsOfMap, type MapChange } from "../../src/checkers/maps.ts";

type Call = Pick<MapChange, "outcome" | "strict">;

/** A strict call that was acknowledged. It begins at this time, and takes one millisecond. */
function at(beganMs: number, over: Partial<Call> = {}) {
  return { beganMs, endMs: beganMs + 1, strict: true, outcome: "ok", ...over } as const;
}

function increment(by: number, beganMs: number, over?: Partial<Call>): MapChange {
  return { type: "increment", path: ["stats", "likes"], by, ...at(beganMs, over) };
}

function clear(path: string[], beganMs: number, over?: Partial<Call>): MapChange {
  return { type: "clear", path, lookedUntilMs: beganMs + 1, ...at(beganMs, over) };
}

function faults(changes: readonly MapChange[], likes: number): string {
  return faultsOfMap(changes, { stats: { likes } }).join("; ");
}

describe("a counter that was cleared between two increments", () => {
  const changes = [increment(1, 0), clear(["stats"], 10), increment(2, 20)];

  test("has the second one alone", () => {
    expect(faults(changes, 2)).toBe("");
    expect(faults(changes, 3)).toBe("stats.likes is 3, and 1 counts though it was cleared");
    expect(faults(changes, 0)).toContain("2 was lost");
    expect(faults(changes, 6)).toContain("no sum of its increments");
  });

  test("may have both, if the clear was sloppy or is in doubt", () => {
    for (const over of [{ strict: false }, { outcome: "inDoubt" }] as const) {
      const unsure = changes.with(1, clear(["stats"], 10, over));
      expect([faults(unsure, 2), faults(unsure, 3)]).toEqual(["", ""]);
    }
  });

  test("must have both, if the clear failed or was for another field", () => {
    for (const idle of [clear(["stats"], 10, { outcome: "failed" }), clear(["tags"], 10)]) {
      expect(faults(changes.with(1, idle), 2)).toContain("1 was lost");
    }
  });
});

test("an increment that failed may not count", () => {
  expect(faults([increment(1, 0, { outcome: "failed" })], 1)).toContain("no sum");
});

test("a field that nobody has removed keeps what was acknowledged, and gets nothing else", () => {
  const changes: MapChange[] = [
    { type: "add", path: ["tags"], value: "a", ...at(0) },
    { type: "set", path: ["title"], value: "v1", ...at(0) },
    { type: "set", path: ["title"], value: "v2", ...at(5, { outcome: "failed" }) },
  ];
  expect(faultsOfMap(changes, { tags: ["a"], title: "v1" })).toEqual([]);
  expect(faultsOfMap(changes, { title: "v2" })).toEqual([
    "tags is absent, though a was acknowledged and nobody has removed it",
    'title is "v2", and nobody has written v2 there',
  ]);
});
