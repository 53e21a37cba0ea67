import { type RingRecord, RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { expect, test } from "vitest";
import { withoutCells } from "../explore/without-cells.ts";
import { beginChange, type ChangeRequest } from "./begin-change.ts";
import { nameRegion } from "./region-changes.ts";
import { scanDuties } from "./scan-duties.ts";

const ownersOf = (region: string, prefix = region) =>
  ["a", "b", "c"].map((zone, i) => ({
    id: `${prefix}${i + 1}`,
    weight: 1,
    zone,
    ...(region && { region }),
  }));
const ringOf = (...regions: string[]) =>
  stableRing({
    epoch: 4,
    partitions: 8,
    featureLevel: 3,
    owners: regions.flatMap((each) => ownersOf(each)),
  });
const [plain, two] = [ringOf(""), ringOf("eu", "us")];
const US = ["us1", "us2", "us3"];
const join = (region: string, count = 3): ChangeRequest => ({
  kind: "join",
  nodes: ownersOf(region, "x").slice(0, count),
});

function begin(record: RingRecord, request: ChangeRequest, largestN = 3) {
  const members = new Map(["x1", "x2", "x3"].map((id) => [id, true]));
  return beginChange(record, request, {
    id: "00c0ffee00c0ffee",
    acceptLoss: false,
    members,
    largestN,
  });
}

function dutiesOf(record: RingRecord, request: ChangeRequest) {
  const verdict = begin(record, request);
  if (verdict.type === "refused") throw new Error(verdict.reason);
  return scanDuties(new RingView(withoutCells(verdict.record)), [{ n: 3, rMin: 2, wMin: 2 }]);
}

test.each([
  ["ap has 2 of the 3 owners", begin(two, join("ap", 2))],
  ["ap has 3 of the 5 owners", begin(two, join("ap"), 5)],
  ["us has 2 of the 3 owners", begin(two, { kind: "leave", nodes: ["us1"] })],
  ["x1 needs a region", begin(two, join(""))],
  ["name-region", begin(plain, join("ap"))],
  ['named "all"', begin(two, join("all"))],
  ["--accept-loss", begin(two, { kind: "remove", nodes: US })],
  [
    "(locks)",
    begin(
      { ...two, linearizable: [{ name: "locks", n: 3, home: "us" }] },
      { kind: "leave", nodes: US },
    ),
  ],
  ["not the name of a region", nameRegion(plain, "eu west")],
  ["several regions", nameRegion(two, "eu")],
])("an order is refused with the cause: %s", (cause, verdict) => {
  expect(verdict).toEqual({ type: "refused", reason: expect.stringContaining(cause) });
});

test("a node is replaced also in a region that is too small for a bucket", () => {
  expect(begin(two, { kind: "replace", old: "us1", by: "x1" }, 5).type).toBe("accepted");
});

test("the first region becomes the home of the linearizable buckets", () => {
  expect(nameRegion({ ...plain, linearizable: [{ name: "locks", n: 3 }] }, "eu")).toMatchObject({
    record: { epoch: 5, owners: ownersOf("eu", ""), linearizable: [{ home: "eu" }] },
  });
});

test("a gainer reads two primaries of its region, first that of its zone", () => {
  const duties = dutiesOf(two, join("us", 1));
  expect(duties).toHaveLength(4);
  for (const { sources, required } of duties)
    expect([sources[0], sources.toSorted(), required]).toEqual(["us1", US, 2]);
});

test("every region that stays reads one that leaves", () => {
  const duties = dutiesOf(ringOf("ap", "eu", "us"), { kind: "leave", nodes: US });
  expect(duties).toHaveLength(6 * 8);
  for (const { sources, required } of duties)
    expect([sources.toSorted(), required]).toEqual([US, 2]);
});
