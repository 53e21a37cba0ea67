import type { Identity } from "@coterie/core";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { create, NodeHelloSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { removalNoticeIn, whyRemovedIsRefused } from "./removed-node.ts";

const owners = ["n1", "n2"].map((id) => ({ id, weight: 1, zone: "" }));
const cluster = {
  self: "n2",
  clusterId: new Uint8Array(16).fill(1),
  ring: new RingView(stableRing({ epoch: 1, partitions: 1, owners })),
  memberAt: (address: string) => (address === "n1:7400" ? "n1" : undefined),
};
const refused = { message: whyRemovedIsRefused("n2") };

test("another cluster that has removed a node of the same id does not remove this one", () => {
  const noticeOf = (clusterId: Uint8Array) => {
    const hello = create(NodeHelloSchema, { nodeId: "n1", clusterId, refused });
    return removalNoticeIn(hello, "n1:7400", undefined, cluster);
  };
  expect(noticeOf(cluster.clusterId)).toBe("certain");
  expect(noticeOf(new Uint8Array(16).fill(2))).toBeUndefined();
});

test.each([
  ["node", "n1", "n1:7400", "certain"],
  ["node", "n1", "seed:7400", "likely"],
  ["node", "n7", "n1:7400", "likely"],
  ["user", "n1", "n1:7400", undefined],
] as const)(
  "if %s %s at %s refuses the certificate, the notice is %s",
  (kind, name, at, notice) => {
    const identity: Identity = { cluster: "shop", kind, name, isAdmin: false };
    expect(removalNoticeIn(create(NodeHelloSchema, { refused }), at, identity, cluster)).toBe(
      notice,
    );
  },
);
