import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";

/** Longer than a command needs to load, plus the time that the SDK waits for a first answer by default. */
const SILENT_MS = 12_000;

test("commands wait for their first answer as long as --timeout-ms says", async () => {
  const cluster = await RealCluster.start(1);
  onTestFinished(() => cluster.stop());
  await cluster.run(["put", "carts", "alice", "milk"]);
  cluster.process("n1").signal("SIGSTOP");
  const commands = [
    "keys carts",
    "count carts",
    "export carts",
    "bench --records 2 --seconds 1 --warmup 0 --rate 5",
  ].map((words) => cluster.run([...words.split(" "), "--timeout-ms", String(PATIENCE_MS)]));
  await sleep(SILENT_MS);
  cluster.process("n1").signal("SIGCONT");
  const ended = await Promise.all(commands);
  expect(ended.filter(({ code }) => code !== 0)).toEqual([]);
  expect(ended.slice(0, 2).map(({ stdout }) => stdout)).toEqual(["alice\n", "1\n"]);
});
