import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
});
afterAll(() => cluster.stop());

/** The exit code, and all that the command has printed. */
async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(line.split(" "));
  return `${code}: ${stdout}\n${stderr}`.trim();
}

test("a bucket that is dropped while a node is down stays away, until a restore names it", async () => {
  const backup = join(cluster.directory, "before-drop");
  await run("put carts alice milk --w 3");
  await run("bucket create accounts --mode linearizable");
  await run("bucket drop accounts --keep-settings --yes");
  await run("put accounts alice ten");
  await run(`backup --whole-cluster ${backup}`);
  await cluster.end("n3");
  expect(await run("bucket drop carts")).toMatch(/^2: .*add --yes/s);
  expect(await run("bucket drop carts --yes")).toMatch(/^0: dropped: carts.*n3 did not confirm/s);
  expect(await run("bucket drop accounts --keep-settings --yes")).toMatch(/^0: emptied: accounts/);
  await cluster.restart("n3");
  await eventually(async () => {
    const { nodes } = JSON.parse((await cluster.run(["status", "--json"])).stdout);
    expect(nodes).toMatchObject(Array(3).fill({ rows: 0 }));
  });
  expect(await run(`restore ${backup} --merge`)).toMatch(
    /^0: 0 rows of all buckets but accounts, carts/,
  );
  expect(await run("put carts bob tea")).toContain('bucket "carts" was dropped');
  expect(await run(`restore ${backup} --merge --bucket carts --bucket accounts`)).toMatch(
    /^0: 2 rows/,
  );
  expect(await run("get carts alice")).toMatch(/^0: milk/);
  expect(await run("get accounts alice")).toMatch(/^0: ten/);
});

test("r and the time to live change at once", async () => {
  await run("put notes k text");
  expect(await run("bucket set notes --r 3 --ttl 1h")).toMatch(/^0: changed: .*R=3 W=2.* 1h/);
  expect(await run("bucket set notes --r 3 --ttl 60m")).toMatch(/^0: was set already: .* 1h$/);
  expect(await run("bucket set notes --no-ttl")).toMatch(/^0: changed: notes +siblings +N=3.*W=2$/);
});
