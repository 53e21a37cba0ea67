// n1 does not reach n2 and n3, nor do they reach n1. A command reaches both sides of this cut.
import { afterAll, beforeAll, expect, test } from "vitest";
import { ClusterWatcher } from "../../../apps/cli/src/cluster/console/cluster-watcher.ts";
import { command } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

let cluster: MemoryCluster;
let addresses: string[];

beforeAll(async () => {
  cluster = await MemoryCluster.start();
  await cluster.run(["bucket", "create", "notes", "--mode", "lww"]);
  addresses = cluster.nodes.map(({ address }) => address);
  await cluster.cutOff("n1");
});

afterAll(() => cluster.stop());

const run = (...words: string[]) => command(words, addresses.join());

test("commands show the view of the majority, and advise to give up no node that runs", async () => {
  await eventually(async () => {
    const { answeredBy, nodes } = JSON.parse((await run("status", "--json")).stdout);
    expect(answeredBy).toMatch(/n[23]/);
    expect(nodes.find(({ id }: { id: string }) => id === "n1")).toMatchObject({ cutOff: true });
    expect(JSON.parse((await run("members", "--json")).stdout).answeredBy).toMatch(/n[23]/);
    for (const words of [["status"], ["ring", "status"]]) {
      const { stdout } = await run(...words);
      expect(stdout).toMatch(
        /The nodes disagree: n1 answers this machine, but n[23] does not hear it/,
      );
      expect(stdout).not.toMatch(/^(Next|Start)/m);
    }
  });
});

test("a backup reads the majority, unless --node names the other side", async ({
  onTestFinished,
}) => {
  const { path, remove } = temporaryDirectory();
  onTestFinished(remove);
  await eventually(async () => {
    expect(await command(["put", "notes", "a", "1"], addresses.slice(1).join())).toMatchObject({
      code: 0,
    });
  });
  const save = (name: string, ...more: string[]) =>
    command(
      ["backup", "--whole-cluster", `${path}/${name}`, ...more],
      `${addresses[0]},${addresses[1]}`,
    );
  expect(await save("most")).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^1 row /),
    stderr: expect.stringMatching(/lacks what only the other side has.* --node n1/),
  });
  const { code, stderr } = await save("lone", "--node", "n1");
  expect([code, stderr]).toEqual([
    4,
    expect.stringMatching(/will lack .*n2.*n3.*is split.* --node n2/s),
  ]);
});

test("the console shows the view of the majority", async ({ onTestFinished }) => {
  const watcher = new ClusterWatcher({ cluster: addresses.join(), timeoutMs: 20_000 }, process);
  onTestFinished(() => watcher.close());
  await eventually(async () => {
    const { look } = await watcher.look();
    expect(look.advice).toEqual([
      expect.stringMatching(/disagree: n1 answers this machine, but n[23] does not/),
    ]);
  });
});

test.each([[["force", "n1", "--yes"]], [["remove", "n1"]], [["replace", "n1", "n4"]]])(
  "ring %j is refused while that node serves",
  async (words) => {
    const { code, stderr } = await run("ring", ...words);
    expect([code, stderr]).toEqual([2, expect.stringContaining("stop it first")]);
  },
);
