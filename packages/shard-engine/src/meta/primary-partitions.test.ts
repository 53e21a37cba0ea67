import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { expect, test } from "vitest";
import { PrimaryPartitions } from "./primary-partitions.ts";

test("a node is a primary where its ring says so, for every N and however often it is asked", () => {
  const owners = ["a", "b", "c", "d"].map((id) => ({ id, weight: 1, zone: "" }));
  const ring = new RingView(stableRing({ epoch: 1, partitions: 32, owners }));
  const primaryOf = new PrimaryPartitions("b", ring);
  const answers = new Set<boolean>();
  for (let round = 0; round < 2; round++) {
    for (let partition = 0; partition < 32; partition++) {
      for (const n of [3, 1, 2, 2]) {
        expect(primaryOf.has(partition, n)).toBe(ring.isPrimary("b", partition, n));
        answers.add(primaryOf.has(partition, n));
      }
    }
  }
  expect(answers.size).toBe(2);
});
