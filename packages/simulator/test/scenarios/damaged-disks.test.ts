import { encodeUtf8 } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import { rowKey } from "@coterie/shard-engine";
import { create, ExplainKeyRequestSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "./agreement.ts";

const CART = rowKey("story", encodeUtf8("cart"));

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
