import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RealCluster } from "../support/real-cluster.ts";

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(() => cluster.stop());

/** The exit code, and all that the command has printed. */
async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(line.split(" "));
  return `${code}: ${stdout}\n${stderr}`.trim();
}

const KEYS = ["a", "g\ta", "g\tb", "h\ta"];
const keysOf = async (bucket: string): Promise<string[]> =>
  (await run(`keys ${bucket}`)).slice(3).split("\n").sort();

async function fill(bucket: string): Promise<void> {
  for (const rest of ["a plain", "a ga --group g", "b gb --group g", "a ha --group h"]) {
    expect(await run(`put ${bucket} ${rest} --w 3`)).toMatch(/^0: /);
  }
}

test("the commands for one key take its group", async () => {
  await run("bucket create one --mode lww");
  await fill("one");
  expect(await run("touch one b --group g --ttl 1h")).toBe("0: touched");
  expect(await run("explain one b --group g")).toMatch(/one \/ g \/ b.*row of/s);
  await run("delete one a --group g");
  expect(await run("get one a --group g")).toContain('no key "a" in group "g"');
  expect(await run("get one a --group h")).toMatch(/^0: ha/);
  expect(await run("bucket clear one --yes --group=")).toMatch(/^2: .*empty/s);
  expect(await run("bucket clear one --yes --group h")).toMatch(/^0: 1 key /);
  expect(await keysOf("one")).toEqual(["a", "g\tb"]);
  await run("add typed s x y --group g");
  await run("remove typed s x --group g");
  await run("incr typed n --group g");
  expect(await run("get typed s --group g")).toMatch(/^0: \["y"\]/);
  expect(await run("keys typed --group g")).toBe("0: n\ns");
  expect(await run("keys typed --limit 1")).toContain("--after n --after-group g");
  expect(await run("keys typed --after n --after-group g --json")).toBe(
    '0: {"group":"g","key":"s"}',
  );
});

test("export and import keep groups", async () => {
  const file = join(cluster.directory, "export.ndjson");
  await fill("source");
  await run(`export source ${file}`);
  expect(await run(`import copy ${file}`)).toMatch(/^0: /);
  expect(await keysOf("copy")).toEqual(KEYS);
  await run(`export source ${file} --group h`);
  const line = JSON.parse(await readFile(file, "utf8"));
  expect([line.group, line.key, line.context]).toEqual(["h", "a", undefined]);
  const lines = [
    { ...line, values: ["edited"] },
    { ...line, group: "" },
  ];
  await writeFile(file, lines.map((each) => `${JSON.stringify(each)}\n`).join(""));
  expect(await run(`import source ${file}`)).toContain('its "group" is empty');
  expect(await run("get source a --group h")).toMatch(/^0: edited/);
});

test("a backup brings groups back after a delete and after a drop", async () => {
  const backup = join(cluster.directory, "backup");
  await fill("saved");
  await run(`backup --whole-cluster ${backup}`);
  expect(JSON.parse(await readFile(join(backup, "backup.json"), "utf8")).format).toBe(2);
  for (const loss of ["clear saved --group g", "drop saved"]) {
    expect(await run(`bucket ${loss} --yes`)).toMatch(/^0: /);
    expect(await run(`restore ${backup} --merge --undelete --bucket saved`)).toMatch(/^0: 4 rows/);
    expect(await keysOf("saved")).toEqual(KEYS);
  }
});
