import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { expectReplicasAgree } from "../agreement.ts";

it("a cart that is changed on both sides of a network partition keeps both changes [Dynamo §4.4]", async () => {
  const scenario = await Scenario.begin({ seed: 7 });
  const [a, b, c, ...others] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk");
  scenario.splitNetwork([a!, others[0]!], [b!, c!, others[1]!]);
  await scenario.run(40_000);
  expect((await scenario.via(a!).put("cart", "milk and eggs")).outcome).toBe("ok");
  expect((await scenario.client("bob").via(b!).get("cart")).values).toEqual(["milk"]);
  expect((await scenario.client("bob").via(b!).put("cart", "milk and bread")).outcome).toBe("ok");
  await expectReplicasAgree(scenario, "cart", ["milk and bread", "milk and eggs"]);
});

it("a node that lost its disk mints no dot of its past: an old write and a new one both stay", async () => {
  const scenario = await Scenario.begin({ seed: 1 });
  const [a, b] = scenario.nodesOf("cart").filter((id) => id !== "n1");
  const node = scenario.nodesOf("cart").slice(0, 3).includes(a!) ? a! : b!;
  await scenario.via(node).put("cart", "milk", { strict: true });
  scenario.crash(node);
  scenario.machine(node).wipe();
  await scenario.start(node);
  await scenario.run(2_000);
  const told = await scenario.client("bob").via(node).put("cart", "eggs", { blind: true });
  expect(told.outcome).toBe("ok");
  await expectReplicasAgree(scenario, "cart", ["eggs", "milk"]);
});

it("a write whose commit failed at its coordinator lives on where it was sent, and no later clock covers it", async () => {
  const scenario = await Scenario.begin({ seed: 2 });
  const [a, b, c, ...others] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk");
  scenario.machine(a!).disk.failNextCommit();
  const bob = scenario.client("bob").via(a!);
  expect(await bob.put("cart", "eggs", { blind: true })).toMatchObject({ outcome: "ok" });
  scenario.splitNetwork([a!, ...others], [b!, c!]);
  const carol = scenario.client("carol").via(a!);
  expect(await carol.put("cart", "bread", { blind: true, w: 1 })).toMatchObject({ outcome: "ok" });
  await expectReplicasAgree(scenario, "cart", ["bread", "eggs", "milk"]);
});

it("a writer that never read a sibling does not erase it with its next write", async () => {
  const scenario = await Scenario.begin({ seed: 3 });
  const [a] = scenario.nodesOf("cart");
  await scenario.client("alice").via(a!).put("cart", "milk");
  const bob = scenario.client("bob").via(a!);
  await bob.put("cart", "eggs");
  await bob.put("cart", "bread");
  await expectReplicasAgree(scenario, "cart", ["bread", "milk"]);
});

it("interleaved writers that do not see each other leave only two siblings", async () => {
  const scenario = await Scenario.begin({ seed: 4 });
  const nodes = scenario.nodesOf("cart");
  for (let i = 0; i < 30; i++) {
    await scenario
      .client("alice")
      .via(nodes[i % 3]!)
      .put("cart", `alice ${i}`);
    await scenario
      .client("bob")
      .via(nodes[(i + 1) % 3]!)
      .put("cart", `bob ${i}`);
  }
  await expectReplicasAgree(scenario, "cart", ["alice 29", "bob 29"]);
});

it("a key may have too many siblings for clients, and is repaired all the same", async () => {
  const scenario = await Scenario.begin({ seed: 5 });
  const [a, b, c, d, e] = scenario.nodesOf("cart");
  scenario.splitNetwork([a!, d!], [b!, c!, e!]);
  const values: string[] = [];
  for (let i = 0; i < 80; i++) {
    for (const node of [a!, b!]) {
      values.push(`${node} ${i}`);
      await scenario.client("flood").via(node).put("cart", `${node} ${i}`, { blind: true });
    }
  }
  scenario.heal();
  await scenario.run(15_000);
  const full = await scenario.client("bob").via(a!).put("cart", "one more", { blind: true });
  expect(full.outcome).toBe("invalid");
  const alice = scenario.client("alice").via(a!);
  expect((await alice.get("cart", { r: 3 })).values).toHaveLength(values.length);
  expect((await alice.put("cart", "settled")).outcome).toBe("ok");
  await expectReplicasAgree(scenario, "cart", ["settled"]);
});

it("a write that was minted twice does not survive its client's delete, even if the node that leads the delete knows only one of the versions", async () => {
  const scenario = await Scenario.begin({ seed: 9 });
  const [a, ...others] = scenario.nodesOf("cart");
  // This is the old name of `splitNetwork`.
  scenario.splitNetwork([a!], others);
  const alice = scenario.client("alice").via(a!);
  expect((await alice.put("cart", "milk", { w: 1 })).outcome).toBe("ok");
  expect((await alice.retry(others[0]!)).outcome).toBe("ok");
  expect((await alice.get("cart", { r: 1 })).values).toEqual(["milk"]);
  expect((await alice.delete("cart", { w: 1 })).outcome).toBe("ok");
  await expectReplicasAgree(scenario, "cart", []);
});

it("with lww one client's later write wins through a node whose clock is 20 s behind", async () => {
  const scenario = await Scenario.begin({ seed: 6, bucket: { mode: "lww" } });
  const [a, b] = scenario.nodesOf("cart");
  scenario.machine(b!).clock.offsetMs -= 20_000;
  await scenario.via(a!).put("cart", "first");
  scenario.isolate(b!);
  await scenario.via(b!).put("cart", "second", { w: 1 });
  await expectReplicasAgree(scenario, "cart", ["second"]);
});

it("clocks that are half a minute off, and a long pause, lose nothing", async () => {
  const scenario = await Scenario.begin({ seed: 8 });
  const [a, b, c] = scenario.nodesOf("cart");
  scenario.machine(a!).clock.offsetMs += 27_000;
  await scenario.via(a!).put("cart", "milk", { strict: true });
  scenario.machine(b!).clock.offsetMs -= 27_000;
  scenario.machine(c!).pause();
  await scenario.client("bob").via(b!).put("cart", "eggs", { strict: true, blind: true });
  await scenario.run(27_000);
  scenario.machine(c!).resume();
  scenario.machine(a!).clock.offsetMs = 0;
  await scenario.client("carol").via(c!).put("cart", "bread", { strict: true, blind: true });
  await expectReplicasAgree(scenario, "cart", ["bread", "eggs", "milk"]);
});
