import { expect, test } from "vitest";
import { foundingRing, withFirstCells } from "./founding-ring.ts";

test("a node that founds a cluster alone owns all of it", () => {
  expect(foundingRing("n1", [], 64)).toEqual({
    epoch: 1,
    partitions: 64,
    owners: [{ id: "n1", weight: 1, zone: "" }],
    phase: "stable",
    next: [],
    change: undefined,
    removed: [],
  });
});

test("the first owners stand by id, whatever order they were given in", () => {
  const owners = ["n3", "n1", "n2"].map((id) => ({ id, weight: 1, zone: "" }));
  expect(foundingRing("n2", owners, 64).owners.map(({ id }) => id)).toEqual(["n1", "n2", "n3"]);
});

test("a bootstrap node that is no owner is refused with a sentence", () => {
  const owners = [{ id: "n2", weight: 1, zone: "" }];
  expect(() => foundingRing("n1", owners, 64)).toThrow(/do not include this node, n1/);
});

test("owners named twice are refused with a sentence", () => {
  const owners = ["n1", "n1"].map((id) => ({ id, weight: 1, zone: "" }));
  expect(() => foundingRing("n1", owners, 64)).toThrow(/no ring can be built/);
});

test("each of several regions needs as many first owners as the default N", () => {
  const owners = ["eu", "us"].map((region) => ({ id: `${region}1`, weight: 1, zone: "", region }));
  expect(() => foundingRing("eu1", owners, 64)).toThrow("region eu has 1 of the 3 owners");
  expect(foundingRing("eu1", owners, 64, 1).owners).toEqual(owners);
});

test("six first owners get cells", () => {
  const owners = ["n1", "n2", "n3", "n4", "n5", "n6"].map((id) => ({ id, weight: 1, zone: "" }));
  const ring = foundingRing("n1", owners, 64);
  const cells = withFirstCells(ring, 9, 3).owners.map(({ cell }) => cell);
  expect(cells).toEqual(["c1", "c1", "c1", "c2", "c2", "c2"]);
});

test("first owners whose named cells are too small are refused with a sentence", () => {
  const owners = ["x", "x", "x", "y"].map((cell, i) => ({
    id: `n${i}`,
    weight: 1,
    zone: "",
    cell,
  }));
  const ring = foundingRing("n1", owners, 64);
  expect(() => withFirstCells(ring, 9, 3)).toThrow("cell y would have only n3");
});
