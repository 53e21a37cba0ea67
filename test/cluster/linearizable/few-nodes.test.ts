// All that works on three nodes works on one and on two.
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { COMMAND_CASES } from "../../bad-network/command-cases.ts";
import { SDK_CASES } from "../../bad-network/sdk-cases.ts";
import { Testbed } from "../../bad-network/testbed.ts";
import { collect, keysOf, type Trial, tryAll, type Way } from "../../bad-network/trial.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { succeed } from "../../support/moves.ts";

const AT_ONCE = 6;

// The SDK warns of each bucket that has fewer copies than its N.
beforeAll(() => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  return () => warn.mockRestore();
});

for (const size of [1, 2])
  test(`every call of the SDK and every command succeeds on ${size} node(s)`, {
    tags: size === 1 ? [] : ["long"],
  }, async () => {
    const bed = await Testbed.start(size);
    onTestFinished(() => bed.stop());
    const way = (prefix: string): Way => ({
      prefix,
      address: bed.cluster.addresses,
      direct: bed.cluster.addresses,
      env: {},
      isLossy: false,
      isInProcess: true,
      timeoutMs: PATIENCE_MS,
      valueBytes: 500,
      seed: 1,
    });
    const commands = Object.entries(COMMAND_CASES).map(
      ([name, run]) => [name, (trial: Trial) => run(trial, bed)] as const,
    );
    expect((await tryAll(way("sdk"), Object.entries(SDK_CASES), AT_ONCE)).faults).toEqual([]);
    expect((await tryAll(way("cli"), commands, AT_ONCE)).faults).toEqual([]);

    // Those cases use only some kinds of bucket for what concerns a whole one.
    await using store = await bed.cluster.connect();
    const run = (line: string) => succeed(bed.cluster, ...line.split(" "));
    expect(await keysOf(store.rawBucket("never-written"))).toEqual([]);
    for (const name of ["lww", "siblings", "types", "exact"]) {
      const bucket = store.rawBucket(name);
      await bucket.enableFeed();
      const cursor = await bucket.feedCursor();
      await run(`${name === "types" ? "incr" : "put"} ${name} new 1`);
      await run(`${name === "types" ? "incr" : "put"} ${name} grouped 1 --group g`);
      const changed: string[] = [];
      for await (const { entries, caughtUp } of bucket.feed({ cursor })) {
        changed.push(...entries.map(({ key }) => key));
        if (caughtUp) break;
      }
      expect(new Set(changed), name).toEqual(new Set(["new", "grouped"]));
      expect(await keysOf(bucket), name).toEqual(expect.arrayContaining(changed));
      expect(await collect(bucket.group("g").entries()), name).toHaveLength(1);
      await run(`export ${name} ${bed.directory}/${name}.ndjson`);
      await run(`bucket create ${name}-copy --mode ${name === "exact" ? "linearizable" : "lww"}`);
      await run(`import ${name}-copy ${bed.directory}/${name}.ndjson`);
      expect(await keysOf(store.rawBucket(`${name}-copy`)), name).toEqual(await keysOf(bucket));
      await bucket.clear();
      expect(await keysOf(bucket), name).toEqual([]);
    }
  });

test("a linearizable bucket of one node is whole while the cluster grows, and then survives the loss of that node", async () => {
  const cluster = await MemoryCluster.start(3, { replicasDefault: 1, owners: 1 });
  onTestFinished(() => cluster.stop());
  await using store = await cluster.connect();
  const bucket = store.bucket<number>("accounts", { mode: "linearizable" });
  const keys: string[] = [];
  const addAndList = async (step: string): Promise<void> => {
    const added = [..."abcdefgh"].map((letter) => `${step} ${letter}`);
    await added.reduce((atomic, key) => atomic.put(key, 1), bucket.atomic()).commit();
    keys.push(...added);
    expect(await eventually(() => keysOf(bucket))).toEqual(keys.toSorted());
  };
  await addAndList("n1");
  for (const id of ["n2", "n3"]) {
    await succeed(cluster, "ring", "join", id);
    await addAndList(id);
  }
  await cluster.kill("n1");
  await addAndList("without n1");
});
