import { deepStrictEqual } from "node:assert/strict";
import type { Dot } from "@coterie/vector-clock";
import { encodeVersions, type RowToMint } from "@coterie/versions";
import {
  applyChanges,
  type ChangedRow,
  type ChangesRequest,
  type KindClash,
} from "../src/apply-changes.ts";
import { applyToEncoded } from "../src/apply-to-encoded.ts";

/**
 * Carries out changes on a decoded row, and again on the encoded one, as a shard does. Throws if the results differ.
 */
export function applyBothWays(row: RowToMint, request: ChangesRequest): ChangedRow | KindClash {
  const dots: Dot[] = [];
  const whole = applyChanges(row, {
    ...request,
    nextDot: () => {
      dots.push(request.nextDot());
      return dots.at(-1)!;
    },
  });
  const encoded = { versions: encodeVersions(row.set), lastOwnCounter: row.lastOwnCounter };
  const again = applyToEncoded(encoded, { ...request, nextDot: () => dots.shift()! });
  if (whole.type === "clash" || again.type === "clash") {
    deepStrictEqual(again, whole);
  } else {
    const { set, ...rest } = whole;
    const { set: _, ...others } = again;
    deepStrictEqual(others, { ...rest, versions: encodeVersions(set) });
  }
  return whole;
}
