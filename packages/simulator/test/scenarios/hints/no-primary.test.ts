import { describe, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";

/** Longer than nodes need to learn that another one does not answer. */
const NOTICED_MS = 5_000;

/** Six nodes. The three primaries of "cart" are cut off from the others, and the last of the others owns nothing. */
async function cutOff(seed: number): Promise<{ scenario: Scenario; side: readonly string[] }> {
  const scenario = await Scenario.begin({ seed, nodes: 6, owners: 5 });
  const nodes = scenario.nodesOf("cart");
  const side = nodes.slice(3).sort();
  scenario.splitNetwork(nodes.slice(0, 3), side);
  return { scenario, side };
}

describe("a side of a network partition that has no primary of a key", () => {
  it("writes, reads and deletes from any of its nodes, and all of it is there when the network heals", async () => {
    const { scenario, side } = await cutOff(1);
    await scenario.run(NOTICED_MS);
    for (const [at, node] of side.entries()) {
      const alice = scenario.client(`alice${at}`).via(node);
      const put = await alice.put("cart", `milk${at}`);
      expect(put).toMatchObject({ outcome: "ok", primaries: 0, intersects: false });
      expect(new Set(put.acknowledged).size).toBe(2);
    }
    for (const node of side) {
      const read = await scenario.client("bob").via(node).get("cart");
      expect(read).toMatchObject({ outcome: "ok", values: ["milk0", "milk1", "milk2"] });
    }
    const bob = scenario.client("bob");
    expect((await bob.via(side[0]!).put("cart", "eggs")).outcome).toBe("ok");
    expect((await bob.via(side[1]!).get("cart")).values).toEqual(["eggs"]);
    expect((await bob.via(side[2]!).delete("cart")).outcome).toBe("ok");
    expect(await bob.via(side[1]!).get("cart")).toMatchObject({ outcome: "ok", values: [] });
    expect((await bob.via(side[2]!).put("cart", "bread")).outcome).toBe("ok");
    await expectReplicasAgree(scenario, "cart", ["bread"]);
  });

  it("keeps its writes beside those of the other side, and replaces values that were read before the cut", async () => {
    const scenario = await Scenario.begin({ seed: 2 });
    const [a, b, c, d, e] = scenario.nodesOf("cart");
    const alice = scenario.client("alice");
    const bob = scenario.client("bob");
    await alice.via(a!).put("cart", "old");
    await bob.via(d!).get("cart");
    scenario.splitNetwork([a!, b!, c!], [d!, e!]);
    await scenario.run(NOTICED_MS);
    expect((await alice.via(a!).put("cart", "theirs")).outcome).toBe("ok");
    expect((await bob.via(d!).put("cart", "ours")).outcome).toBe("ok");
    await expectReplicasAgree(scenario, "cart", ["ours", "theirs"]);
  });

  it("does not report a key as absent, because only primaries can know that", async () => {
    const { scenario, side } = await cutOff(3);
    await scenario.run(NOTICED_MS);
    expect((await scenario.client("bob").via(side[0]!).get("cart")).outcome).toBe("failed");
  });

  it("refuses strict writes and monotonic reads, and nothing of them appears", async () => {
    const { scenario, side } = await cutOff(4);
    await scenario.run(NOTICED_MS);
    const alice = scenario.client("alice").via(side[0]!);
    expect((await alice.put("cart", "milk", { strict: true })).outcome).toBe("failed");
    expect((await alice.put("cart", "eggs")).outcome).toBe("ok");
    expect((await alice.get("cart", { monotonic: true })).outcome).toBe("failed");
    await expectReplicasAgree(scenario, "cart", ["eggs"]);
  });

  it("goes on before anybody knows that the primaries are away", async () => {
    const { scenario, side } = await cutOff(5);
    const put = await scenario.client("alice").via(side[0]!).put("cart", "milk");
    expect(put.outcome).toBe("ok");
    await expectReplicasAgree(scenario, "cart", ["milk"]);
  });

  it("makes one write of an operation that is retried at a primary after the cut", async () => {
    const { scenario, side } = await cutOff(6);
    await scenario.run(NOTICED_MS);
    const alice = scenario.client("alice").via(side[0]!);
    expect((await alice.put("cart", "milk")).outcome).toBe("ok");
    const [a] = scenario.nodesOf("cart");
    scenario.heal();
    await scenario.run(1_000);
    expect((await alice.retry(a!)).outcome).toBe("ok");
    await expectReplicasAgree(scenario, "cart", ["milk"]);
  });
});

it("a write without primaries reaches each as it comes back, though another stays away", async () => {
  const scenario = await Scenario.begin({ seed: 7 });
  const [a, b, c, d] = scenario.nodesOf("cart");
  scenario.crash(a!, b!, c!);
  await scenario.run(NOTICED_MS);
  expect((await scenario.via(d!).put("cart", "milk")).outcome).toBe("ok");
  await scenario.start(a!, c!);
  await scenario.run(30_000);
  const strict = await scenario.client("bob").via(a!).get("cart", { strict: true });
  expect(strict).toMatchObject({ outcome: "ok", values: ["milk"] });
  await scenario.start(b!);
  await expectReplicasAgree(scenario, "cart", ["milk"]);
});

describe("after a full stop of the cluster", () => {
  it("one primary and one fallback that are back accept writes, and the others get them later", async () => {
    const scenario = await Scenario.begin({ seed: 8 });
    const nodes = scenario.nodesOf("cart");
    const [a, , , d] = nodes;
    await scenario.via(a!).put("cart", "old");
    scenario.crash(...nodes);
    await scenario.start(a!, d!);
    await scenario.run(NOTICED_MS);
    const alice = scenario.client("alice");
    expect((await alice.via(d!).get("cart")).values).toEqual(["old"]);
    expect(await alice.via(a!).put("cart", "new")).toMatchObject({ outcome: "ok", primaries: 1 });
    await scenario.start(...nodes.filter((node) => node !== a && node !== d));
    await expectReplicasAgree(scenario, "cart", ["new"]);
  });

  it("a fallback that has lost its disk keeps no hint, and the answer says at once for whom it waits", async () => {
    const scenario = await Scenario.begin({ seed: 8 });
    const nodes = scenario.nodesOf("cart");
    const [a] = nodes;
    const fallback = nodes.slice(3).find((node) => node !== "n1")!;
    scenario.crash(...nodes);
    scenario.machine(fallback).wipe();
    await scenario.start(a!, fallback);
    await scenario.run(NOTICED_MS);
    const beganMs = scenario.world.time.monotonicMs();
    const put = await scenario.via(a!).put("cart", "new");
    expect(put.outcome).toBe("inDoubt");
    expect(put.reason).toMatch(
      /has not heard yet what was collected .* it waits for 1 of n\d, n\d, n\d/,
    );
    expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(100);
  });

  it("two fallbacks that are back take writes, too", async () => {
    const scenario = await Scenario.begin({ seed: 9 });
    const nodes = scenario.nodesOf("cart");
    scenario.crash(...nodes);
    await scenario.start(...nodes.slice(3));
    await scenario.run(NOTICED_MS);
    const put = await scenario.via(nodes[4]!).put("cart", "milk");
    expect(put).toMatchObject({ outcome: "ok", primaries: 0 });
    await scenario.start(...nodes.slice(0, 3));
    await expectReplicasAgree(scenario, "cart", ["milk"]);
  });
});

it("primaries that are slow are waited for, and lead", async () => {
  const scenario = await Scenario.begin({ seed: 10 });
  const nodes = scenario.nodesOf("cart");
  for (const node of nodes.slice(0, 3)) scenario.machine(node).disk.commitMs = 200;
  for (const node of nodes.slice(3)) {
    const put = await scenario.client(node).via(node).put("cart", node);
    expect(put).toMatchObject({ outcome: "ok", primaries: 2 });
  }
  await expectReplicasAgree(scenario, "cart", nodes.slice(3).sort());
});
