import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { create, NodeStatusSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { type RingAdviceParts, ringAdvice } from "./ring-advice.ts";

const owners = ["n1", "n2"].map((id) => ({ id, weight: 1, zone: "" }));
// In a real cluster, a race decides which state gossip gives an owner whose name cannot be looked up.
const parts = {
  cluster: { ring: new RingView(stableRing({ epoch: 1, partitions: 8, owners })) },
  buckets: { list: () => [] },
  peers: {
    isUp: () => false,
    nameFaultOf: (id: string) => (id === "n1" ? "DNS is busy" : undefined),
  },
} as unknown as RingAdviceParts;

test.each(["unknown", "alive", "suspect", "dead"])(
  "the advice blames DNS for an owner that is %s, and does not call it lost",
  async (state) => {
    const nodes = [create(NodeStatusSchema, { id: "n1", state })];
    expect(await ringAdvice(parts, new Map(), nodes, () => true)).toMatchObject({
      text: expect.stringContaining("n1 may be running: DNS is busy"),
      lost: ["n2"],
      undecided: true,
      command: [],
    });
  },
);
