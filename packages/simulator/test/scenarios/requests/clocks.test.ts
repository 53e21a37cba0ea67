import { isFailure } from "@coterie/node";
import { describe, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const HOUR_MS = 3_600_000;
const LWW = { mode: "lww" } as const;
/** After this time, the nodes have heard from one another that their clocks agree. */
const AGREED_MS = 20_000;

/** Moves all clocks together, and waits until the nodes know that they agree. */
async function jumpAll(scenario: Scenario, byMs: number): Promise<void> {
  for (const { clock } of scenario.cluster.nodes) clock.offsetMs += byMs;
  await scenario.run(AGREED_MS);
}

it("keys that were written while all clocks ran two hours ahead are overwritten and deleted as soon as the clocks are right", async () => {
  const scenario = await Scenario.begin({ bucket: LWW });
  const [a, b, c] = scenario.nodesOf("cart") as [string, string, string];
  await jumpAll(scenario, 2 * HOUR_MS);
  expect(await scenario.via(a).put("cart", "future")).toMatchObject({ outcome: "ok" });
  await jumpAll(scenario, -2 * HOUR_MS);
  const strict = { strict: true, blind: true };
  expect(await scenario.client("bob").via(b).put("cart", "now", strict)).toMatchObject({
    outcome: "ok",
  });
  expect((await scenario.via(c).get("cart", { strict: true })).values).toEqual(["now"]);
  expect(await scenario.client("carol").via(c).delete("cart", strict)).toMatchObject({
    outcome: "ok",
  });
  expect((await scenario.via(a).get("cart", { strict: true })).values).toEqual([]);
});

it("a write through a replica that missed a version from the future is not lost", async () => {
  const scenario = await Scenario.begin({ bucket: LWW, seed: 3 });
  const [a, b] = scenario.nodesOf("cart") as [string, string];
  scenario.crash(a);
  await jumpAll(scenario, 2 * HOUR_MS);
  expect(await scenario.via(b).put("cart", "future")).toMatchObject({ outcome: "ok" });
  await jumpAll(scenario, -2 * HOUR_MS);
  await scenario.start(a);
  await scenario.run(1_000);
  const told = await scenario
    .client("bob")
    .via(a)
    .put("cart", "now", { strict: true, blind: true });
  expect(told).toMatchObject({ outcome: "ok" });
  expect((await scenario.via(b).get("cart", { strict: true })).values).toEqual(["now"]);
  await scenario.run(30_000);
  expect(Object.values(await scenario.replicas("cart"))).toEqual([["now"], ["now"], ["now"]]);
});

it.each([
  ["two hours", 2 * HOUR_MS],
  ["a second", AGREED_MS + 1_000],
])(
  "if a key is stamped %s in the future, a write through a replica that missed the last versions is not lost",
  async (_, aheadMs) => {
    const scenario = await Scenario.begin({ bucket: LWW, seed: 5 });
    const [a, b, c] = scenario.nodesOf("cart") as [string, string, string];
    await jumpAll(scenario, aheadMs);
    expect(await scenario.via(a).put("cart", "future")).toMatchObject({ outcome: "ok" });
    await jumpAll(scenario, -aheadMs);
    const strict = { strict: true, blind: true };
    scenario.machine(c).disk.isFull = true;
    for (const value of ["one", "two"]) {
      expect(await scenario.via(a).put("cart", value, strict)).toMatchObject({ outcome: "ok" });
    }
    scenario.machine(c).disk.heal();
    // It must not know the timestamps of the copies that it could not store.
    scenario.crash(c);
    await scenario.start(c);
    expect(await scenario.via(c).put("cart", "three", strict)).toMatchObject({ outcome: "ok" });
    expect((await scenario.via(b).get("cart", { strict: true })).values).toEqual(["three"]);
  },
);

it("a node with a wrong clock refuses writes that are decided by timestamps, and says why", async () => {
  const scenario = await Scenario.begin({ bucket: LWW, seed: 4 });
  const [a, b] = scenario.nodesOf("cart") as [string, string];
  await scenario.run(10_000);
  scenario.machine(a).clock.offsetMs += 2 * HOUR_MS;
  expect(await scenario.via(a).put("cart", "future")).toMatchObject({ outcome: "failed" });
  expect(await scenario.via(b).put("cart", "now")).toMatchObject({ outcome: "ok" });
  const status = await scenario.world.until(
    scenario.machine(b).storageNode!.operators.status(),
    5_000,
  );
  const wrong = isFailure(status) ? undefined : status.nodes.find(({ id }) => id === a);
  expect(wrong?.degraded).toBe("its clock is 7200 s ahead of those of most nodes");
  scenario.machine(a).clock.offsetMs -= 2 * HOUR_MS;
  expect(await scenario.via(a).put("cart", "again")).toMatchObject({ outcome: "ok" });
});

it.each([-2, 2])("a node whose clock is %i hours off lets no value expire early", async (hours) => {
  const scenario = await Scenario.begin({ bucket: { ttlMs: HOUR_MS } });
  const [wrong, right] = scenario.nodesOf("cart") as [string, string];
  await scenario.run(10_000);
  scenario.machine(wrong).clock.offsetMs += hours * HOUR_MS;
  expect(await scenario.via(right).put("cart", "eggs")).toMatchObject({ outcome: "ok" });
  expect((await scenario.via(wrong).get("cart")).values).toEqual(["eggs"]);
  expect(await scenario.via(wrong).put("cart", "milk")).toMatchObject({ outcome: "ok" });
  const read = async (): Promise<unknown[]> => [
    (await scenario.via(wrong).get("cart")).values,
    (await scenario.via(right).get("cart")).values,
  ];
  expect(await read()).toEqual([["milk"], ["milk"]]);
  await jumpAll(scenario, 3 * HOUR_MS);
  expect(await read()).toEqual([[], []]);
});

describe("a key that is stamped two hours ahead", () => {
  const BLIND = { blind: true };
  const STRICT = { strict: true, blind: true };
  /** After this time, nodes know who is away, and hints are delivered to those who are back. */
  const NOTICED_MS = 15_000;

  async function stampedAhead(): Promise<{
    scenario: Scenario;
    primaries: string[];
    fallbacks: string[];
  }> {
    const scenario = await Scenario.begin({ bucket: LWW });
    const nodes = scenario.nodesOf("cart");
    await jumpAll(scenario, 2 * HOUR_MS);
    await scenario.client("early").via(nodes[0]!).put("cart", "future", { w: 3 });
    await jumpAll(scenario, -2 * HOUR_MS);
    return { scenario, primaries: nodes.slice(0, 3), fallbacks: nodes.slice(3) };
  }

  async function expectEverywhere(scenario: Scenario, values: string[]): Promise<void> {
    await scenario.run(NOTICED_MS);
    expect(Object.values(await scenario.replicas("cart"))).toEqual([values, values, values]);
  }

  it("takes a delete that only fallbacks have acknowledged", async () => {
    const { scenario, primaries, fallbacks } = await stampedAhead();
    scenario.splitNetwork(primaries, fallbacks);
    await scenario.run(NOTICED_MS);
    const deleted = await scenario.via(fallbacks[0]!).delete("cart", BLIND);
    expect(deleted).toMatchObject({ outcome: "ok", primaries: 0 });
    scenario.heal();
    await scenario.run(NOTICED_MS);
    expect((await scenario.via(primaries[0]!).get("cart", { r: 3 })).values).toEqual([]);
  });

  it.each(["fallbacks", "primaries"])(
    "ends with the later of two writes in a network partition, which the %s took",
    async (last) => {
      const { scenario, primaries, fallbacks } = await stampedAhead();
      scenario.splitNetwork(primaries, fallbacks);
      await scenario.run(NOTICED_MS);
      const [earlier, later] =
        last === "fallbacks" ? [primaries, fallbacks] : [fallbacks, primaries];
      await scenario.client("bob").via(earlier[0]!).put("cart", "earlier", BLIND);
      await scenario.run(100);
      await scenario.client("carol").via(later[0]!).put("cart", "later", BLIND);
      scenario.heal();
      await expectEverywhere(scenario, ["later"]);
    },
  );

  it("keeps a write of a primary that came after a hint was minted again", async () => {
    const { scenario, primaries, fallbacks } = await stampedAhead();
    const [a, b, c] = primaries as [string, string, string];
    scenario.crash(...primaries);
    await scenario.run(NOTICED_MS);
    await scenario.via(fallbacks[0]!).put("cart", "hinted", BLIND);
    await scenario.start(a, b);
    await scenario.run(NOTICED_MS);
    const put = await scenario.client("bob").via(a).put("cart", "last", STRICT);
    expect(put.outcome).toBe("ok");
    await scenario.start(c);
    await expectEverywhere(scenario, ["last"]);
  });

  it("takes a write whose hint arrives after a read has met both versions", async () => {
    const scenario = await Scenario.begin({ bucket: LWW });
    const [a, b, c, ...fallbacks] = scenario.nodesOf("cart") as [string, string, string];
    // `a` misses the version from the future. The hint for it is at `b`.
    scenario.machine(a).disk.isFull = true;
    await jumpAll(scenario, 2 * HOUR_MS);
    await scenario.client("early").via(b).put("cart", "future", STRICT);
    scenario.crash(a, b, c);
    await jumpAll(scenario, -2 * HOUR_MS);
    scenario.machine(a).disk.heal();
    await scenario.start(a);
    await scenario.run(NOTICED_MS);
    // The primary answers before the fallbacks.
    for (const id of fallbacks) scenario.machine(id).disk.commitMs = 50;
    const put = await scenario.via(a).put("cart", "now", BLIND);
    expect(put).toMatchObject({ outcome: "ok", primaries: 1 });
    scenario.splitNetwork([a, b, c], fallbacks);
    await scenario.start(b, c);
    await scenario.client("reader").via(b).get("cart", { r: 3 });
    await scenario.run(1_000);
    scenario.heal();
    await expectEverywhere(scenario, ["now"]);
  });

  it("is not replaced by an old version that it had replaced", async () => {
    const scenario = await Scenario.begin({ bucket: LWW });
    const [a, , c] = scenario.nodesOf("cart") as [string, string, string];
    await scenario.via(a).put("cart", "old", { w: 3 });
    scenario.crash(c);
    await jumpAll(scenario, 2 * HOUR_MS);
    await scenario.via(a).put("cart", "future");
    await jumpAll(scenario, -2 * HOUR_MS);
    await scenario.start(c);
    await expectEverywhere(scenario, ["future"]);
  });
});
