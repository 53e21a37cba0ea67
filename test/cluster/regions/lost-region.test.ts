// The drill of "A region is lost" in docs/zones-and-regions.md, on nine nodes and under load.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@coterie/client";
import { expect, onTestFinished, test } from "vitest";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

const WRITES_MAX = 5_000;

test("an operator who follows ring status loses no each write with a region", async () => {
  const regions = ["eu", "eu", "eu", "us", "us", "us"];
  const cluster = await MemoryCluster.start(9, { owners: 6, regions, partitions: 16 });
  onTestFinished(() => cluster.stop());
  const run = async (line: string, ...more: string[]) => {
    const { code, stdout, stderr } = await cluster.run([...line.split(" "), ...more]);
    expect(code, `${line}: ${stderr}`).toBe(0);
    return stdout + stderr;
  };
  const ordersAt = async (id: string, region: string) => {
    const store = await connect(cluster.node(id).address, { region, timeoutMs: PATIENCE_MS });
    onTestFinished(() => store.close());
    return store.bucket("orders", { merge: "lww" });
  };
  const backup = join(cluster.directory, "backup");
  await run("bucket create accounts --mode linearizable --home us");
  await run("put accounts alice 100");
  await eventually(() => run("backup --whole-cluster", backup));

  const inEu = await ordersAt("n1", "eu");
  const acknowledged: string[] = [];
  let begun = 0;
  const stopLoad = () => {
    begun = WRITES_MAX;
  };
  onTestFinished(stopLoad);
  const load = [inEu, await ordersAt("n4", "us")].map(async (orders) => {
    while (begun < WRITES_MAX) {
      const key = `order ${begun++}`;
      const put = orders.put(key, key, { strict: true, regions: "each", timeoutMs: 2_000 });
      await put.then(
        () => acknowledged.push(key),
        () => sleep(200),
      );
      await sleep(20);
    }
  });
  const untilMoreWrites = (count = acknowledged.length + 100) =>
    eventually(async () => expect(acknowledged.length).toBeGreaterThan(count));
  await untilMoreWrites();

  await cluster.kill("n4", "n5", "n6");
  const told = [];
  while (told.length < 5 && (await run("ring")).includes("n4")) {
    const next = await eventually(
      async () => /^Next: .*?coterie (.*) --cluster/m.exec(await run("ring status"))![1]!,
    );
    told.push([next, await run(next)]);
  }
  expect(told).toEqual([
    ["ring force n4 n5 n6 --yes", expect.stringContaining("accounts: keys")],
    ["bucket drop accounts --yes", expect.anything()],
    ["ring remove n4 n5 n6 --accept-loss", expect.stringContaining("orders: `local` writes")],
  ]);
  await untilMoreWrites();
  await run(/ring join .* REGION/.exec(await run("status"))![0].replace("REGION", "us"));
  await untilMoreWrites();
  stopLoad();
  await Promise.all(load);

  for (const orders of [inEu, await ordersAt("n7", "us")]) {
    for (const key of acknowledged)
      expect(await orders.get(key, { strict: true })).toMatchObject({ value: key });
  }
  await run("restore --merge --bucket accounts", backup);
  expect(await run("get accounts alice")).toContain("100");
});
