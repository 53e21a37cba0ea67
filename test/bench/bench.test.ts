import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type BenchResult, PLAN_DEFAULTS, runBench } from "@coterie/bench";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runSkeleton } from "../proof/skeleton/run-skeleton.ts";
import { command } from "../support/coterie-process.ts";
import { MemoryCluster } from "../support/memory-cluster.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { refusingAddress } from "../support/refusing-address.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start(3);
});
afterAll(() => cluster.stop());

const short = ["--records", "200", "--seconds", "1", "--warmup", "0", "--concurrency", "8"];

test("a run loads the keys, measures without an error, and keeps its result for comparison", async () => {
  const file = join(cluster.directory, "f.json");
  const { code, stdout, stderr } = await cluster.run([
    ...["bench", "--workload", "f", "--processes", "2", "--out", file, "--json"],
    ...short,
  ]);
  expect(stderr).toBe("");
  expect(code).toBe(0);
  const result = JSON.parse(stdout) as BenchResult;
  expect(result).toMatchObject({ workload: "f", seconds: 1, errors: 0, errorsByKind: {} });
  expect(result.operations).toBeGreaterThan(0);
  expect(Object.keys(result.latencyMsByOperation).sort()).toEqual(["modify", "read"]);
  expect(result.load?.records).toBe(200);
  expect(result.siblings.keys).toBeGreaterThan(0);
  expect(JSON.parse(readFileSync(file, "utf8"))).toEqual(result);
  // On Linux, the nodes of this machine are found by their ports.
  if (process.platform === "linux") {
    expect(Object.keys(result.cpuUsPerOperation.nodes).sort()).toEqual(
      cluster.nodes.map(({ address }) => address).sort(),
    );
    expect(result.cpuUsPerOperation.allNodes).toBeGreaterThan(0);
    expect(result.cpuUsPerOperation.load).toBeGreaterThan(0);
  }
  const compared = await command(["bench", "compare", file, file]);
  expect(compared.stdout).toMatch(/operations\/s .* 1\.000/);
});

test("an open loop offers its rate to an lww bucket, and a run without a load finds the keys of the one before", async () => {
  const args = ["bench", "--workload", "a", "--mode", "lww", "--bucket", "lww", "--json"];
  const loaded = await cluster.run([...args, ...short]);
  expect(loaded.code).toBe(0);
  const { stdout } = await cluster.run([...args, ...short, "--rate", "50", "--no-load"]);
  const result = JSON.parse(stdout) as BenchResult;
  expect(result.errors).toBe(0);
  expect(result.latencyMs.count).toBeLessThanOrEqual(50);
  expect(result.load).toBeUndefined();
  expect(result.siblings).toMatchObject({ mean: 1, max: 1 });
  expect(result.readsBeforeWrites).toBeGreaterThan(0);
});

test("in a linearizable bucket, updates compare and set, and each one succeeds", async () => {
  const args = ["bench", "--mode", "linearizable", "--bucket", "accounts", "--workload", "a"];
  const { code, stdout } = await cluster.run([...args, "--processes", "2", ...short, "--json"]);
  expect(code).toBe(0);
  const result = JSON.parse(stdout) as BenchResult;
  expect(result).toMatchObject({ errors: 0, readsWithoutValue: 0, siblings: { mean: 1, max: 1 } });
  expect(result.latencyMsByOperation["update"]?.count).toBeGreaterThan(0);
  const refused = await cluster.run([...args, "--r", "1", ...short]);
  expect(refused.code).toBe(2);
  expect(refused.stderr).toContain("each call needs a majority");
});

test.each(["siblings", "linearizable"])(
  "many clients share the calls to a bucket of mode %s, and what they have seen of its keys",
  async (mode) => {
    const args = ["bench", "--workload", "put", "--mode", mode, "--bucket", `crowd-${mode}`];
    const { stdout } = await cluster.run([...args, ...short, "--clients", "8", "--json"]);
    const result = JSON.parse(stdout) as BenchResult;
    expect(result).toMatchObject({ errors: 0, readsBeforeWrites: 0, plan: { clients: 8 } });
    expect(result.operations).toBeGreaterThan(0);
  },
);

test.each([
  [["--clients", "9"], "each client needs a call"],
  [["--clients", "2", "--processes", "3"], "each process needs a client"],
])("%j is refused, because %s", async (flags, reason) => {
  const { code, stderr } = await cluster.run(["bench", ...short, ...flags]);
  expect(code).toBe(2);
  expect(stderr).toContain(reason);
});

test("a run over keys that nobody has written says that its reads found nothing, and why", async () => {
  const args = ["bench", "--workload", "c", "--bucket", "empty", "--no-load", ...short];
  const { code, stdout } = await cluster.run(args);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^[\d,]+ reads? found no value: leave out --no-load, /m);
  const loaded = JSON.parse((await cluster.run(["bench", "--json", ...short])).stdout);
  expect(loaded.readsWithoutValue).toBe(0);
});

test("records that the cluster cannot store end the run with the reason", async () => {
  await cluster.run(["bucket", "create", "large", "--n", "5", "--w", "4", "--w-min", "4"]);
  const { code, stderr } = await cluster.run(["bench", "--bucket", "large", "--json", ...short]);
  expect(code).toBe(4);
  expect(JSON.parse(stderr.trim().split("\n").at(-1)!).error).toMatchObject({
    code: "unavailable",
    message: expect.stringContaining("4 durable copies"),
  });
});

test("a cluster that is not there, and a file that is no result, are said", async () => {
  const nobody = await command(["bench", "--cluster", await refusingAddress(), ...short]);
  expect(nobody.code).toBe(4);
  expect(nobody.stderr).toMatch(/does not answer: connection refused \(`npx coterie dev` starts /);
  const wrong = await command(["bench", "compare", "/dev/null", "/dev/null"]);
  expect(wrong.code).toBe(2);
});

test("the skeleton takes the same load", async () => {
  const directory = temporaryDirectory();
  const skeleton = await runSkeleton(directory.path);
  try {
    const plan = { ...PLAN_DEFAULTS, addresses: skeleton.addresses, records: 200 };
    const result = await runBench({ ...plan, seconds: 1, warmupSeconds: 0 });
    expect(result.errors).toBe(0);
    expect(result.operations).toBeGreaterThan(0);
    expect(result.siblings).toMatchObject({ mean: 1, max: 1 });
  } finally {
    await skeleton.close();
    directory.remove();
  }
});
