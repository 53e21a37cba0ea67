import { EMPTY_VERSIONS, encodeVersions } from "@coterie/versions";

const touchOf = { actor: "a".repeat(16), counter: 1 };
const dot = { ...touchOf, counter: 2 };

/** An `lww` set whose value was put at 1 ms, and was extended to 50 ms. */
export const TOUCHED: Uint8Array = encodeVersions({
  context: EMPTY_VERSIONS.context.add(touchOf).add(dot),
  siblings: [
    {
      dot,
      touchOf,
      timestamp: { wallMs: 1, logical: 0 },
      operationId: "0".repeat(32),
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: 50,
      value: new Uint8Array(1),
    },
  ],
});
