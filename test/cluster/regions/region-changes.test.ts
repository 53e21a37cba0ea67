// Follows the procedures of docs/zones-and-regions.md. With N=1, a region needs only one node.
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

test("a region joins, leaves, joins again, and goes on alone when the first one is lost", async () => {
  const cluster = await MemoryCluster.start(2, { replicasDefault: 1, owners: 1 });
  onTestFinished(() => cluster.stop());
  const run = async (line: string, code = 0): Promise<string> => {
    const ended = await cluster.run(line.split(" "));
    expect(ended.code, `${line}: ${ended.stderr}`).toBe(code);
    return code === 0 ? ended.stdout : ended.stderr;
  };
  await run("put carts alice milk");
  await run("bucket create locks --mode linearizable --n 1");

  expect(await run("ring join n2:a --region us", 2)).toContain("name-region");
  await run("ring name-region eu");
  expect(await run("ring join n2:a --region us --plan")).toContain("region us joins with 1 owner");
  await run("ring join n2:a --region us");
  expect(JSON.parse(await run("ring --json")).owners).toMatchObject([
    { id: "n1", region: "eu", share: 1, fair: 1 },
    { id: "n2", region: "us", zone: "a", share: 1, fair: 1 },
  ]);
  expect(await run("bucket create wide --n 2", 2)).toContain("eu has 1 of the 2 owners");

  expect(await run("ring leave --region asia", 2)).toContain("the cluster has eu, us");
  await run("ring leave --region us");
  expect(JSON.parse(await run("ring status --json")).regions).toMatchObject([{ name: "eu" }]);
  await run("ring join n2 --region us");

  await cluster.kill("n1");
  await eventually(async () => expect(await run("members")).toContain("dead"));
  await run("ring force --region eu --yes");
  expect(await run("ring remove --region eu --accept-loss", 2)).toContain("(locks)");
  await run("bucket drop locks --yes");
  await run("ring remove --region eu --accept-loss");
  await run("bucket create locks --mode linearizable --n 1");
  await run("put locks leader n2");
  expect(await run("get carts alice --strict")).toContain("milk");
});
