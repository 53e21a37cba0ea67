import { expect, test } from "vitest";
import { groupByReason, nodesInWords } from "./nodes-in-words.ts";

const ids = Array.from({ length: 33 }, (_, i) => `n${i + 1}`);

test("ten nodes are all named, and more are counted", () => {
  expect(nodesInWords(ids.slice(0, 10))).toBe("n1, n2, n3, n4, n5, n6, n7, n8, n9, n10");
  expect(nodesInWords(ids)).toBe("n1, n2, n3, n4, n5 and 28 more");
});

test("a rare reason keeps its own entry among many similar ones", () => {
  const copying = ids.map((node, i) => ({ node, reason: `${node} lacks ${i + 2} partitions` }));
  const full = { node: "n40", reason: "its disk is full" };
  expect(groupByReason([...copying, full])).toEqual([
    { node: nodesInWords(ids), reason: "n1 lacks 2 partitions (at n1, and 32 similar)" },
    full,
  ]);
  expect(groupByReason(copying.slice(0, 3))).toEqual(copying.slice(0, 3));
});
