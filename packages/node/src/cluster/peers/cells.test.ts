import { expect, test } from "vitest";
import { mostInOneCell } from "./cells.ts";

const owners = (count: number) =>
  Array.from({ length: count }, (_, i) => ({
    id: `n${i + 1}`,
    zone: "",
    weight: 1,
    cell: `c${Math.floor(i / 3) + 1}`,
  }));

test("nodes of different cells count apart only while no cell borrows owners", () => {
  expect(mostInOneCell(owners(9), ["n1", "n4", "n7"])).toBe(1);
  expect(mostInOneCell(owners(8), ["n1", "n4", "n7"])).toBe(3);
});
