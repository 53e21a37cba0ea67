import type { Receipt } from "@coterie/client";

/** The JSON form of a receipt, which is stable. */
export function receiptToJson(receipt: Receipt) {
  const { epoch, coordinator, acknowledged, primaries, required, intersects, regions } = receipt;
  return {
    epoch,
    coordinator,
    acknowledged,
    primaries,
    required,
    intersects,
    ...(regions && { regions }),
  };
}

/** Returns a text such as "n1, n2 (w=2)". */
export function receiptToText(receipt: Receipt, letter: "r" | "w"): string {
  const { acknowledged, primaries, required, intersects, regions } = receipt;
  const where = regions === undefined ? "" : ` in ${regions.join(" and ")}`;
  // During a ring change, old and new primaries together can be more than are required.
  const hasFallback = primaries < acknowledged.length;
  const why = hasFallback ? "a fallback stood in for a primary" : "R+W does not exceed N";
  const weak = intersects ? "" : `; ${why}, so a read may miss a write`;
  return `${[...acknowledged].sort().join(", ")} (${letter}=${required}${where}${weak})`;
}
