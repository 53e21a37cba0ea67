import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

it.each(["put", "delete"] as const)(
  "in lww, an attempt that a stalled node carries out late does not undo the %s that its client made afterwards",
  async (kind) => {
    const scenario = await Scenario.begin({ bucket: { mode: "lww" }, timeoutMs: 1_000 });
    const [a, b] = scenario.nodesOf("cart") as [string, string];
    const atA = scenario.client("alice").via(a);
    const atB = scenario.client("alice").via(b);
    await atA.put("cart", "zero");
    scenario.machine(a).pause();
    // The first attempt waits at a. A second attempt of the same operation succeeds at b. The SDK sends it after 250 to
    // 500 ms.
    expect((await atA.put("cart", "first")).outcome).toBe("inDoubt");
    expect((await atA.retry(b)).outcome).toBe("ok");
    if (kind === "put") expect((await atB.put("cart", "second")).outcome).toBe("ok");
    else expect((await atB.delete("cart")).outcome).toBe("ok");
    const left = kind === "put" ? ["second"] : [];
    expect((await atB.get("cart")).values).toEqual(left);
    scenario.machine(a).resume();
    await scenario.run(2_000);
    expect((await atB.get("cart", { strict: true })).values).toEqual(left);
  },
);

it.each([0, 5_000])(
  "in lww, a write that has seen another one is not undone by it (a replica's clock is %i ms behind)",
  async (behindMs) => {
    const scenario = await Scenario.begin({ bucket: { mode: "lww" }, timeoutMs: 5_000 });
    const [a, b, c] = scenario.nodesOf("cart") as [string, string, string];
    scenario.machine(c).clock.offsetMs -= behindMs;
    await scenario.run(2_000);
    // The copies of the first write are delayed.
    for (const node of [b, c]) scenario.world.network.hold(a, node);
    const first = scenario.client("alice").via(a).put("cart", "first");
    await scenario.run(50);
    const carol = scenario.client("carol");
    expect((await carol.via(a).get("cart", { r: 1 })).values).toHaveLength(1);
    expect((await carol.via(b).put("cart", "second")).outcome).toBe("ok");
    scenario.world.network.release(a, c);
    expect((await scenario.world.until(first, 10_000)).outcome).toBe("ok");
    scenario.heal();
    await scenario.run(3_000);
    expect((await carol.via(b).get("cart", { strict: true })).values).toEqual(["second"]);
  },
);

it("in lww, an attempt that a stalled node carries out late does not undo a later write of another client", async () => {
  const scenario = await Scenario.begin({ nodes: 3, bucket: { mode: "lww" } });
  const [a, b] = scenario.nodesOf("cart") as [string, string];
  const alice = scenario.via(a);
  const bob = scenario.client("bob").via(b);
  await alice.put("cart", "zero");
  scenario.machine(a).pause();
  // So a knows of no other write when it goes on.
  scenario.isolate(a);
  expect((await alice.put("cart", "first")).outcome).toBe("inDoubt");
  expect((await alice.retry(b)).outcome).toBe("ok");
  expect((await bob.put("cart", "second")).outcome).toBe("ok");
  await scenario.run(100);
  scenario.machine(a).resume();
  await scenario.run(100);
  scenario.heal();
  await scenario.run(5_000);
  expect((await bob.get("cart", { r: 3 })).values).toEqual(["second"]);
  scenario.close();
});
