import type { ReplicaRefusalReason } from "@coterie/quorum";
import { Refusal } from "@coterie/wire";
import { expect, test } from "vitest";
import { refusalFromWire, refusalToWire } from "./refusal.ts";

const about = { epoch: 3, detail: "the reason in words" };

test("reasons with a number of their own reach the other node", () => {
  const reasons: readonly ReplicaRefusalReason[] = ["epoch", "notPrimary", "storage", "bucket"];
  for (const reason of reasons) {
    const refused = { type: "refused", reason, ...about } as const;
    expect(refusalFromWire(refusalToWire(refused))).toEqual(refused);
  }
});

test("other reasons, and those of newer nodes, count as a fault of the storage", () => {
  const closed = refusalToWire({ reason: "closed", ...about });
  for (const sent of [closed, { refusal: 999 as Refusal, ...about }]) {
    expect(refusalFromWire(sent)).toEqual({ type: "refused", reason: "storage", ...about });
  }
  expect(refusalFromWire({ refusal: Refusal.UNSPECIFIED, ...about })).toBeUndefined();
});
