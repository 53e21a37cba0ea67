import { join } from "node:path";
import { connect } from "@coterie/client";
import { expect, onTestFinished, test } from "vitest";
import { PATIENCE_MS } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

async function clusterIn(region: string): Promise<MemoryCluster> {
  const cluster = await MemoryCluster.start(1, { regions: [region] });
  onTestFinished(() => cluster.stop());
  return cluster;
}

test("a program that has started before a backup starts after its restore in another region, and after the next", async () => {
  let cluster = await clusterIn("us");
  const succeed = async (line: string): Promise<void> => {
    const { code, stderr } = await cluster.run(line.split(" "));
    expect(code, stderr).toBe(0);
  };
  const runProgram = async (): Promise<{ runs: unknown; warnings: string[] }> => {
    const warnings: string[] = [];
    const onWarning = (sentence: string): void => void warnings.push(sentence);
    await using store = await connect(cluster.addresses, { timeoutMs: PATIENCE_MS, onWarning });
    await store.bucket("sessions", { mode: "lww", definition: { ttlMs: 60_000 } }).put("k", 1);
    await store.bucket("notes", { mode: "lww" }).put("k", 1);
    // Nobody has changed this bucket, so another setting remains a mistake.
    const mistaken = store.bucket("notes", { mode: "lww", definition: { ttlMs: 60_000 } });
    await expect(mistaken.get("k")).rejects.toMatchObject({ code: "INVALID" });
    const runs = store.bucket<number>("runs", { mode: "linearizable", definition: { home: "us" } });
    await runs.update("k", (count = 0) => count + 1);
    return { runs: await runs.get("k"), warnings };
  };
  expect(await runProgram()).toMatchObject({ warnings: [] });
  await succeed("bucket set sessions --ttl 1h");

  for (const value of [2, 3]) {
    const backup = join(cluster.directory, "backup");
    await succeed(`backup --whole-cluster ${backup}`);
    cluster = await clusterIn("eu");
    await succeed(`restore ${backup}`);
    expect(await runProgram()).toMatchObject({
      runs: { value },
      warnings: [
        expect.stringContaining('"sessions" has ttlMs=3600000, not 60000'),
        expect.stringContaining('"runs" has home=eu, not us'),
      ],
    });
  }
});
