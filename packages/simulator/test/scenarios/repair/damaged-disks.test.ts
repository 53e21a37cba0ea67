import { encodeUtf8 } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import { encodeRowKey } from "@coterie/shard-engine";
import { create, ExplainKeyRequestSchema, RepairRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";
import { Accounts } from "../linearizable/accounts.ts";

const CART = encodeRowKey("story", encodeUtf8("cart"));

it.each([
  ["key", 8 * (CART.length - 1)],
  ["token", 1],
])(
  "a row whose %s rots on one disk comes back from the other replicas, and no node stops",
  async (_, bit) => {
    const scenario = await Scenario.begin({ nodes: 3 });
    await scenario.via("n1").put("cart", "milk", { w: 3 });
    scenario.machine("n2").disk.rotKey(CART, bit);
    await scenario.run(60_000);
    await expectReplicasAgree(scenario, "cart", ["milk"]);
    expect(await scenario.machine("n2").stats()).toMatchObject({
      suspectRows: 0,
      recoveringPartitions: [],
    });
  },
);

it("a page that a disk cannot return is reported, and its rows come back when the file is put aside", async () => {
  const events: NodeEvent[] = [];
  const scenario = await Scenario.begin({ nodes: 3, onEvent: (_, event) => events.push(event) });
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  const { disk } = scenario.machine("n2");
  disk.breakPage(CART);
  await scenario.run(60_000);
  expect(await scenario.via("n1").put("cart", "eggs", { strict: true })).toMatchObject({
    outcome: "ok",
  });
  expect(events).toContainEqual(
    expect.objectContaining({ type: "fault", detail: "a page of the disk cannot be read" }),
  );
  scenario.crash("n2");
  disk.quarantine();
  await scenario.start("n2");
  await scenario.run(60_000);
  await expectReplicasAgree(scenario, "cart", ["eggs"]);
});

it("explain tells that the disk of another node cannot return the row", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  scenario.crash("n2");
  await scenario.start("n2");
  scenario.machine("n2").disk.breakPage(CART);
  await scenario.run(2_000);
  const request = create(ExplainKeyRequestSchema, { bucket: "story", key: encodeUtf8("cart") });
  const told = await scenario.world.until(
    scenario.machine("n1").storageNode!.operators.explain(request),
    5_000,
  );
  const view = "replicas" in told && told.replicas.find(({ nodeId }) => nodeId === "n2");
  expect(view).toMatchObject({ error: { message: "a page of the disk cannot be read" } });
});

it("two writes over a damaged row in one commit do not make the row look complete", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  scenario.crash("n3");
  const strict = { strict: true };
  expect(await scenario.via("n1").put("cart", "milk", strict)).toMatchObject({ outcome: "ok" });
  // Only n1 still has the milk, and n1 is away.
  scenario.crash("n1", "n2");
  scenario.machine("n2").rot([0]);
  await scenario.start("n2", "n3");
  await scenario.run(300);
  const puts = ["eggs", "tea", "salt"].map((value) =>
    scenario.client(value).via("n2").put("cart", value, strict),
  );
  expect(await Promise.all(puts)).toMatchObject(puts.map(() => ({ outcome: "ok" })));
  const read = await scenario.client("bob").via("n2").get("cart", strict);
  expect(read).toMatchObject({ outcome: "failed" });
  await scenario.start("n1");
  await scenario.run(60_000);
  await expectReplicasAgree(scenario, "cart", ["eggs", "milk", "salt", "tea"]);
});

/** Only n1 and n2 get what `write` writes. Then n2 loses a row and a linearizable key, and runs with n3 alone. */
async function loseAtOneOfTwo(scenario: Scenario, write: () => Promise<unknown>): Promise<void> {
  await scenario.run(5_000);
  scenario.crash("n3");
  await write();
  scenario.crash("n1", "n2");
  scenario.machine("n2").rot([500]);
  await scenario.start("n2", "n3");
  await scenario.run(3_000);
}

it("a row that one disk has lost is not called absent, and comes back", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const strict = { strict: true };
  await loseAtOneOfTwo(scenario, () => scenario.via("n1").put("cart", "milk", strict));
  for (const _ of [1, 2])
    expect(await scenario.via("n2").get("cart", strict)).toMatchObject({ outcome: "failed" });
  await scenario.start("n1");
  await scenario.run(60_000);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
  expect(await scenario.machine("n2").stats()).toMatchObject({
    recoveringPartitions: [],
    readFault: undefined,
  });
  scenario.close();
});

it("a linearizable key that one disk has lost does not go back to an older value", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  await accounts.put("n1", "alice", "old");
  await loseAtOneOfTwo(scenario, () => accounts.put("n1", "alice", "new"));
  for (const _ of [1, 2])
    expect(await accounts.get("n2", "alice").catch(String)).toContain("too few replicas");
  await scenario.start("n1");
  await scenario.run(60_000);
  scenario.crash("n1");
  expect(await accounts.get("n2", "alice")).toBe("new");
  scenario.close();
});

it("repair with verify finds damage at once, names its node, and brings the data back", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  await scenario.via("n1").put("cart", "milk", { w: 3 });
  await accounts.put("n1", "alice", "10");
  await scenario.run(5_000);
  scenario.machine("n2").rot([0]);
  const { operators } = scenario.machine("n1").storageNode!;
  await scenario.world.until(
    operators.repairs.begin(create(RepairRequestSchema, { verify: true })),
    5_000,
  );
  await scenario.run(1_000);
  const found = async () => {
    const told = await scenario.world.until(operators.repairs.progress(), 5_000);
    return (
      "nodes" in told &&
      told.nodes.map(({ verification, damage }) => [verification?.damageFound, damage])
    );
  };
  expect(await found()).toEqual([
    [0, undefined],
    [2, undefined],
    [0, undefined],
  ]);
  await scenario.run(30_000);
  expect(scenario.machine("n2").disk.isRotten).toBe(false);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
  scenario.close();
});
