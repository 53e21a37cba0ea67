import { expect, test } from "vitest";
import { Ring } from "./ring.ts";
import { decodeRingRecord, encodeRingRecord, stableRing } from "./ring-record.ts";
import { RingView } from "./ring-view.ts";

const ownersOf = (region: string) =>
  [1, 2, 3, 4].map((i) => ({ id: `${region}${i}`, weight: 1, zone: "", region }));
const [eu, us] = [ownersOf("eu"), ownersOf("us")];
const options = { partitions: 16, replicas: 3 };
const both = stableRing({ epoch: 5, partitions: 16, owners: [...eu, ...us], featureLevel: 3 });
const alone = (owners: typeof eu, partition: number) =>
  Ring.build(owners, options).primaries(partition);

test("each region places a partition as if it were alone", () => {
  const view = new RingView(both);
  for (let partition = 0; partition < 16; partition++) {
    const groups = [alone(eu, partition), alone(us, partition)];
    expect(view.writeGroups(partition, 3)).toEqual(groups);
    expect(view.allPrimaries(partition, 3).toSorted()).toEqual(groups.flat().sort());
    expect(view.inRegion("us").fallbacks(partition, 3)).toEqual([expect.stringMatching("us")]);
    expect(view.regionOf(view.firstPrimary(partition, 3)!)).toBe(partition % 2 ? "us" : "eu");
  }
});

test.each([
  ["joining", eu, both.owners],
  ["switched", both.owners, eu],
] as const)(
  "a region that joins or leaves gets writes but no reads in the phase %s",
  (phase, owners, next) => {
    const view = new RingView({ ...both, phase, owners, next });
    expect(view.writeGroups(0, 3)).toEqual([alone(eu, 0), alone(us, 0)]);
    expect(view.readGroups(0, 3)).toEqual([alone(eu, 0)]);
    expect([...view.gainers(0, 3), ...view.losers(0, 3)]).toEqual(alone(us, 0));
  },
);

test("a plain ring ignores a field named region", () => {
  expect(Ring.build([...both.owners, "other"], options).primaries(0)).toHaveLength(3);
});

test("a record keeps regions and homes, from feature level 3 on", () => {
  const record = { ...both, linearizable: [{ name: "locks", n: 3, home: "us" }] };
  expect(decodeRingRecord(encodeRingRecord(record))).toEqual(record);
  expect(() => encodeRingRecord({ ...both, featureLevel: 2 })).toThrow("level 3");
});

test("owners with and without a region are refused", () => {
  const owners = [...eu, { id: "x", weight: 1, zone: "" }];
  expect(() => Ring.buildByRegion(owners, options)).toThrow('"x" has no region');
  expect(() => decodeRingRecord(encodeRingRecord({ ...both, owners }))).toThrow("without a region");
});
