import type { Receipt } from "@coterie/client";
import { expect, test } from "vitest";
import { receiptToText } from "./receipt.ts";

test("a receipt says why a read may miss a write", () => {
  const receipt: Receipt = {
    epoch: 1,
    coordinator: "n1",
    acknowledged: ["n3", "n1"],
    primaries: 2,
    required: 2,
    intersects: true,
  };
  const weak = { ...receipt, intersects: false };
  expect(receiptToText(receipt, "w")).toBe("n1, n3 (w=2)");
  expect(receiptToText(weak, "w")).toContain("R+W does not exceed N");
  expect(receiptToText({ ...weak, primaries: 1 }, "w")).toContain(
    "a fallback stood in for a primary",
  );
  const inChange = { ...weak, acknowledged: ["n3", "n4", "n5", "n6"], primaries: 3 };
  expect(receiptToText(inChange, "w")).toContain("a fallback stood in for a primary");
});
