import type { Owner, RingRecord } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { expect, it } from "vitest";
import { checkRegionReceipts } from "../../src/checkers/regions.ts";
import { checkStaleReads } from "../../src/checkers/stale-reads.ts";
import type { CallReceipt, ReadRecord, WriteRecord } from "../../src/history/history.ts";
import { historyOf, MINTED_ONCE, read, receipt, written } from "./hand-made.ts";

/** "each eu us" has asked for `each`, and two nodes of each of these regions have answered. */
function told(
  words: string,
  others: Partial<CallReceipt> = {},
): Pick<ReadRecord, "regions" | "receipts"> {
  const [asked, ...regions] = words.split(" ");
  const nodes = regions.flatMap((region) => [`${region}1`, `${region}2`]);
  return {
    regions: asked as "local" | "each",
    receipts: [receipt(nodes, { regions, epoch: 1, ...others })],
  };
}

function isStale(...calls: (ReadRecord | WriteRecord)[]): boolean {
  return checkStaleReads(historyOf(...calls), MINTED_ONCE).length > 0;
}

it.each([
  ["local eu", "local eu", true],
  ["local eu", "local us", false],
  ["local eu us", "local us", true],
  ["each eu us", "local us", true],
  ["each eu", "local us", true],
  ["local us", "each eu us", true],
  ["local us", "each eu", true],
])("after a put (%s), a read (%s) must see it: %s", (put, get, mustSee) => {
  expect(isStale(written("milk", [0, 5], told(put)), read([], [6, 8], told(get)))).toBe(mustSee);
});

it.each([
  ["local eu", true],
  ["local us", false],
  ["each eu us", true],
])(
  "what a monotonic read has found in eu, or found gone, binds a later read (%s): %s",
  (get, binds) => {
    const monotonic = { monotonic: true, ...told("local eu") };
    const found = [
      written("milk", [0, 5], { outcome: "inDoubt" }),
      read(["milk"], [6, 8], monotonic),
    ];
    expect(isStale(...found, read([], [9, 10], told(get)))).toBe(binds);
    const deleted = written("none", [9, 10], {
      kind: "delete",
      covers: ["milk"],
      outcome: "inDoubt",
    });
    expect(
      isStale(
        ...found,
        deleted,
        read([], [11, 12], monotonic),
        read(["milk"], [13, 14], told(get)),
      ),
    ).toBe(binds);
  },
);

function ownersOf(...regions: string[]): Owner[] {
  return regions.flatMap((region) =>
    [1, 2, 3].map((i) => ({ id: `${region}${i}`, weight: 1, zone: "", region })),
  );
}

const stable = stableRing({ epoch: 1, partitions: 16, owners: ownersOf("eu", "us") });
const joining: RingRecord = {
  ...stable,
  epoch: 2,
  phase: "joining",
  next: ownersOf("eu", "jp", "us"),
};
const RINGS = new Map([stable, joining].map((ring) => [ring.epoch, ring]));

it.each([
  [{ receipts: [receipt(["eu1", "eu2"])] }, "names no region"],
  [told("each eu"), "has no quorum in us"],
  [told("each eu us", { epoch: 2 }), "has no quorum in jp"],
  [told("local eu", { via: "us3" }), "has no quorum in us"],
  [
    told("each eu us", { acknowledged: ["eu1", "eu2", "eu3", "us1"] }),
    "needs 2 nodes in us, and has 1",
  ],
])("the receipt of a put is wrong, case %#", (answer, fault) => {
  const violations = checkRegionReceipts(historyOf(written("milk", [0, 5], answer)), RINGS);
  expect(violations).toMatchObject([{ detail: expect.stringContaining(fault) }]);
});

it("a joining region answers no reads, and passes on the calls that it gets", () => {
  const history = historyOf(
    read([], [0, 1], told("each eu us", { epoch: 2 })),
    written("milk", [2, 3], told("local eu", { epoch: 2, via: "jp1" })),
  );
  expect(checkRegionReceipts(history, RINGS)).toEqual([]);
});
