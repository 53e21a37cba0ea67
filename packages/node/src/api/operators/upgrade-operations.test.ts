import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { RingView } from "@coterie/hash-ring";
import { FEATURE_LEVEL, stableRing } from "@coterie/hash-ring/internal";
import { type NodeStatus, NodeStatusSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { UpgradeOperations } from "./upgrade-operations.ts";

const owners = [{ id: "n1", weight: 1, zone: "" }];
const ring = new RingView(stableRing({ epoch: 1, partitions: 8, owners }));
const upgrades = new UpgradeOperations({
  cluster: { ring, rivals: [], isOldOrNewOwner: (id) => id === "n1" },
  ringRegister: { replaceRecord: () => Promise.reject(new Error("nothing is finalized here")) },
  status: () => Promise.reject(new Error("nothing is finalized here")),
});

const n1 = { id: "n1", state: "alive", uptimeMs: 1, featureLevel: FEATURE_LEVEL };

function blockersOf(...nodes: MessageInitShape<typeof NodeStatusSchema>[]): string[] {
  const all: NodeStatus[] = nodes.map((node) => create(NodeStatusSchema, node));
  return upgrades.report(all).upgradeBlockers.map(({ node }) => node);
}

test("an upgrade does not wait for members without data that are dead or were stopped", () => {
  const gone = ["dead", "left"].map((state) => ({ id: state, state }));
  expect(blockersOf(n1, ...gone)).toEqual([]);
  expect(blockersOf(n1, { id: "n2", state: "suspect" })).toEqual(["n2"]);
});

test("an upgrade waits for an owner that was stopped", () => {
  expect(blockersOf({ ...n1, id: "n2" }, { id: "n1", state: "left" })).toEqual(["n1"]);
});
