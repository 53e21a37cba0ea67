// N and the mode of a bucket cannot change. The refusal prints the commands that move its data, and this runs them.
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MemoryCluster } from "../../support/memory-cluster.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start(3, { partitions: 16 });
});
afterAll(() => cluster.stop());

test.each([
  ["lww", "--n 2", { n: 2, mode: "lww" }],
  ["linearizable", "--n 1", { n: 1, mode: "linearizable" }],
  ["siblings", "--mode lww", { n: 3, mode: "lww" }],
  ["lww", "--mode linearizable", { n: 3, mode: "linearizable" }],
  ["linearizable", "--mode siblings", { n: 3, mode: "siblings" }],
])("a bucket that is %s gets %s as its refusal says", async (mode, change, wanted) => {
  const name = `${mode}-${change.split(" ")[1]}`;
  const run = async (line: string): Promise<string> => {
    const ended = await cluster.run(
      line.split(" ").map((word) => {
        if (word === "NEW_NAME") return `${name}-new`;
        return /^DIRECTORY$|\.ndjson$/.test(word) ? join(cluster.directory, name + word) : word;
      }),
    );
    expect(ended.code, `${line}: ${ended.stderr}`).toBe(0);
    return ended.stdout;
  };
  await run(`bucket create ${name} --mode ${mode}`);
  await run(`put ${name} k alone`);
  await run(`put ${name} k grouped --group g`);

  const { stderr } = await cluster.run(["bucket", "set", name, ...change.split(" ")]);
  const lines = [...stderr.matchAll(/^ {2}coterie (.*)$/gm)].map(([, line]) => line!);
  expect(lines, stderr).toHaveLength(4);
  for (const line of lines) await run(line);

  const moved = change.startsWith("--n") ? name : `${name}-new`;
  await using store = await cluster.connect();
  expect((await store.buckets()).find((each) => each.name === moved)).toMatchObject(wanted);
  expect(JSON.parse(await run(`get ${moved} k --json`)).values).toEqual(["alone"]);
  expect(JSON.parse(await run(`get ${moved} k --group g --json`)).values).toEqual(["grouped"]);
});
