import { expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { startLoad } from "../../support/load.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

test("a fourth node joins under strict load and leaves again: no call fails, and what was acknowledged is readable all along", async () => {
  const cluster = await MemoryCluster.start(4, { owners: 3 });
  try {
    const load = startLoad({
      via: cluster.nodes.map(({ address }) => address),
      pace: { clients: 4 },
      consistency: "strict",
    });
    const after = async (calls: number): Promise<void> => {
      const goal = load.calls.length + calls;
      await eventually(() => expect(load.calls.length).toBeGreaterThan(goal));
    };
    await after(150);
    const joined = await cluster.run(["ring", "join", "n4", "--timeout-ms", "120000"]);
    expect(joined.code, joined.stderr).toBe(0);
    await after(150);
    const left = await cluster.run(["ring", "leave", "n1", "--timeout-ms", "120000"]);
    expect(left.code, left.stderr).toBe(0);
    await after(150);
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(load.misses).toEqual([]);
    const shares = JSON.parse((await cluster.run(["ring", "--json"])).stdout);
    expect(shares.owners.map(({ id }: { id: string }) => id)).toEqual(["n2", "n3", "n4"]);
    await eventually(async () => {
      const status = JSON.parse((await cluster.run(["status", "--json"])).stdout);
      const gone = status.nodes.find(({ id }: { id: string }) => id === "n1");
      expect(gone.rows).toBe(0);
    });
  } finally {
    await cluster.stop();
  }
});

test("a change that needs a dead bystander warns of it, and names the way out", async () => {
  const cluster = await MemoryCluster.start(5, { partitions: 16 });
  try {
    await cluster.kill("n5");
    for (const flag of ["--plan", "--no-wait"]) {
      const { code, stderr } = await cluster.run(["ring", "leave", "n4", flag]);
      expect(code, stderr).toBe(0);
      expect(stderr).toMatch(/will wait for.*n5: it does not answer, and is to copy.*ring abort/s);
    }
  } finally {
    await cluster.stop();
  }
});
