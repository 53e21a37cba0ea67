import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { longIf } from "../../long-if.ts";

const MINUTE_MS = 60_000;
const REGIONS = ["eu", "us"];

for (const minutes of [1, 10]) {
  it(
    `both regions work through a cut of ${minutes} min, and have all writes two minutes after it`,
    longIf(minutes > 1),
    async () => {
      const scenario = await Scenario.begin({ regions: { eu: 3, us: 3 }, partitions: 4 });
      const { world } = scenario;
      const alive = async (): Promise<string[]> => {
        const status = await world.until(
          scenario.machine("eu1").storageNode!.operators.status(),
          MINUTE_MS,
        );
        return "nodes" in status
          ? status.nodes.filter(({ state }) => state !== "dead").map(({ id }) => id)
          : [];
      };
      scenario.cutRegion("us");
      const endMs = world.time.monotonicMs() + minutes * MINUTE_MS;
      const lastTurns = new Map<string, number>();
      for (let turn = 0; world.time.monotonicMs() < endMs; turn++) {
        const key = `cart${turn % 41}`;
        const strict = turn % 2 === 0;
        for (const region of REGIONS) {
          const client = scenario.client(`in ${region}`).via(`${region}${1 + (turn % 3)}`);
          const value = `${region} ${turn}`;
          expect(await client.put(key, value, { strict })).toMatchObject({
            outcome: "ok",
            regions: [region],
          });
          expect(await client.get(key, { strict })).toMatchObject({
            outcome: "ok",
            values: [value],
          });
        }
        lastTurns.set(key, turn);
        await scenario.run(Math.min(100 * turn, 5_000));
      }
      expect(await alive()).toEqual(["eu1", "eu2", "eu3"]);

      scenario.heal();
      await scenario.run(2 * MINUTE_MS);
      expect(await alive()).toHaveLength(6);
      for (const [key, turn] of lastTurns) {
        const both = REGIONS.map((region) => `${region} ${turn}`);
        expect(Object.values(await scenario.replicas(key))).toEqual(Array(6).fill(both));
      }
      expect(await scenario.settle()).toEqual([]);
    },
  );
}

it("a node that forwards an each write gives the first coordinator time for its long trips", async () => {
  const scenario = await Scenario.begin({
    regions: { eu: 4, us: 3 },
    spares: { us: 1 },
    roundTripMs: 150,
    timeoutMs: 500,
  });
  for (const forwarder of [scenario.nodesOf("cart", "eu")[3]!, "us4"]) {
    expect(await scenario.via(forwarder).put("cart", forwarder, { regions: "each" })).toMatchObject(
      { outcome: "ok" },
    );
  }
  expect(await scenario.settle()).toEqual([]);
});
