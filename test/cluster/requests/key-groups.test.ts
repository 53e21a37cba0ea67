import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { type Cluster, RealCluster } from "../../support/real-cluster.ts";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start(3, { partitions: 16 });
});
afterAll(() => cluster.stop());

/** The exit code, and all that the command has printed. */
async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(line.split(" "));
  return `${code}: ${stdout}\n${stderr}`.trim();
}

/** The exit code, with the last line of the result or the error. */
async function json(line: string, entries?: object[]) {
  const stdin = JSON.stringify(entries ?? "");
  const { code, stdout, stderr } = await cluster.run(`${line} --json`.split(" "), { stdin });
  return { code, ...JSON.parse((code === 0 ? stdout : stderr).trim().split("\n").at(-1)!) };
}

const KEYS = ["a", "g\ta", "g\tb", "h\ta"];
const keysOf = async (bucket: string): Promise<string[]> =>
  (await run(`keys ${bucket}`)).slice(3).split("\n");

async function fill(bucket: string): Promise<void> {
  for (const rest of ["a plain", "a ga --group g", "b gb --group g", "a ha --group h"]) {
    expect(await run(`put ${bucket} ${rest} --w 3`)).toMatch(/^0: /);
  }
}

describe.each(["lww", "linearizable"])("the tenants of a %s bucket", (mode) => {
  const name = `tenants-${mode}`;
  const LINES = ["a", "t/", "t/1\ta", "t/1\tb", "t/2\tc", "u\tb"];
  const output = async (line: string): Promise<string[]> => {
    const { code, stdout, stderr } = await cluster.run(line.replace("B", name).split(" "));
    expect(code, stderr).toBe(0);
    return stdout.split("\n").slice(0, -1);
  };
  /** Runs a command, and then each command that it names for its next page. */
  const pages = async (line: string): Promise<string[][]> => {
    const { stdout, stderr } = await cluster.run(line.replace("B", name).split(" "));
    const [, next] = /^ {2}(?:npx )?coterie (.*)$/m.exec(stderr) ?? [];
    return [stdout.trim().split("\n"), ...(next === undefined ? [] : await pages(next))];
  };
  beforeAll(async () => {
    await output(`bucket create B --mode ${mode} --index byN=n`);
    for (const [n, line] of [...LINES.entries()].reverse()) {
      const place = line.replace(/(.*)\t(.*)/, "$2 --group $1");
      await output(`put B ${place} {"n":${n}} --json-value`);
    }
  });

  test("are listed in order, and each page names the command for the next one", async () => {
    expect(await pages("keys B --limit 3")).toEqual([LINES.slice(0, 3), LINES.slice(3)]);
    expect(await pages("keys B --from b --to c --reverse --limit 1")).toEqual([
      ["u\tb"],
      ["t/1\tb"],
    ]);
    expect(await pages("range B --group-prefix t/ --limit 2")).toEqual([
      ['t/1\ta\t{"n":2}', 't/1\tb\t{"n":3}'],
      ['t/2\tc\t{"n":4}'],
    ]);
    expect(await pages("groups B --prefix t/ --reverse --limit 1")).toEqual([["t/2"], ["t/1"]]);
    expect(await output("groups B --after t/2 --json")).toEqual(['{"group":"u"}']);
  });

  test.each([
    ["count B", "6"],
    ["count B --group t/1 --from b", "1"],
    ["count B --prefix b --json", '{"keys":2}'],
    ["count B --group-prefix t/ --to c --bytes", "2\t16"],
    ["count B --group u --bytes --json", '{"keys":1,"bytes":8}'],
    ["query B byN --from 2 --count --timeout-ms 30000", "4"],
    ["query B byN 9 --count --json", '{"keys":0}'],
  ])("are counted by %s", async (line, expected) => {
    expect(await output(line)).toEqual([expected]);
  });

  test("are exported and cleared one at a time", async () => {
    const exported = (await output("export B --group-prefix t/")).map((line) => {
      const { group, key } = JSON.parse(line);
      return `${group}\t${key}`;
    });
    // A snapshot has no order.
    expect(mode === "lww" ? exported : exported.sort()).toEqual(LINES.slice(2, 5));
    expect(await run(`bucket clear ${name} --group-prefix t/`)).toMatch(
      /^2: .*groups that begin with "t\/".* 3 at present: add --yes/s,
    );
    expect(await run(`bucket clear ${name} --group-prefix t/ --yes`)).toMatch(/^0: 3 keys /);
    expect(await keysOf(name)).toEqual(["a", "t/", "u\tb"]);
  });
});

test("incr changes a linearizable number of a group within its limits", async () => {
  await run("bucket create seats --mode linearizable");
  expect(await run("incr seats row 5 --group g --fence 2")).toMatch(/^0: counted.*value 5$/s);
  expect(await run("incr seats row --group g --min 0 -- -3")).toMatch(/value 2$/);
  expect(await run("incr seats row --group g --min 0 --json -- -3")).toMatch(
    /^4: .*"out_of_range".*"value":2/s,
  );
  expect(await run("incr seats row --group g --max 2")).toMatch(/^4: .*above 2/s);
  expect(await run("incr seats row --group g --fence 1")).toMatch(/^4: .*fence 2/s);
  expect(await run("incr seats row --group g --w 3")).toMatch(/^2: /);
  expect(await run("incr seats row --group g --field a")).toMatch(/^2: .*--field/s);
  expect(await run("incr nowhere row --max 9")).toMatch(/^3: .*--mode linearizable/s);
  expect(await run("get seats row --group g")).toMatch(/^0: 2\b/);
});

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
  expect(await run(`import source ${file} --replace`)).toContain('its "group" is empty');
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

describe("in a linearizable bucket", () => {
  const FILLING = [
    { put: "a", value: "plain" },
    ...["g a", "g b", "h a"].map((name) => ({ group: name[0], put: name[2], value: name })),
  ];
  async function filled(bucket: string): Promise<number> {
    await eventually(async () =>
      expect(await run(`bucket create ${bucket} --mode linearizable`)).toMatch(/^0: /),
    );
    const committed = await json(`commit ${bucket}`, FILLING);
    expect(committed).toMatchObject({ code: 0 });
    return committed.version;
  }

  test("commit writes all keys or none, and says which condition has failed", async () => {
    const version = await filled("bank");
    const entries = [
      { put: "a", value: { sum: 90 }, ifVersion: version, ttl: "1h" },
      { delete: "a", group: "g" },
      { check: "b", group: "g", ifVersion: version - 1 },
    ];
    expect(await json("commit bank", entries)).toMatchObject({
      code: 4,
      error: { code: "version_mismatch", mismatches: [{ key: "b", group: "g", version }] },
    });
    expect(await keysOf("bank")).toEqual(KEYS);
    Object.assign(entries[2]!, { ifVersion: version });
    const file = join(cluster.directory, "transfer.json");
    await writeFile(file, JSON.stringify(entries, null, 2));
    expect(await run(`commit bank ${file} --fence 7`)).toMatch(/^0: committed\nversion \d+$/);
    expect(await run("get bank a")).toMatch(/^0: {"sum":90}.*expires/s);
    expect(await keysOf("bank")).toEqual(["a", "g\tb", "h\ta"]);
    expect(await json("commit bank", entries.slice(2))).toMatchObject({ code: 0, version: 0 });
    expect(JSON.stringify(await json("top --limit 100"))).toContain('"bucket":"bank","group":"h"');

    await run("bucket create plain --mode lww");
    for (const [line, given, code, words] of [
      ["bank --fence 6", FILLING, 4, "fence"],
      ["bank", [...FILLING, { delete: "a" }], 2, "twice"],
      ["bank missing.json", FILLING, 2, "cannot read missing.json"],
      ["plain", FILLING, 2, "not linearizable"],
      ["typo", FILLING, 3, "--mode linearizable"],
    ] as const) {
      const error = { message: expect.stringContaining(words) };
      expect(await json(`commit ${line}`, [...given]), line).toMatchObject({ code, error });
    }
    expect(await run("bucket list")).not.toContain("typo");
  });

  test("a commit that is repeated with its id counts once, and the id fits no other input", async () => {
    const version = await filled("repeats");
    const entries = [
      { put: "a", value: "new", ifVersion: version },
      { put: "b", value: "new" },
    ];
    const first = await json("commit repeats", entries);
    await run("put repeats b later");
    const repeat = `commit repeats --operation-id ${first.operationId}`;
    expect(await json(repeat, entries)).toEqual(first);
    expect(await run("get repeats b")).toMatch(/^0: later/);
    expect(await json(repeat, FILLING)).toMatchObject({ code: 2, error: { code: "usage" } });
  });

  test("groups are read, watched, followed, cleared and copied, with their versions", async () => {
    const version = await filled("exact");
    const file = join(cluster.directory, "exact.ndjson");
    const feed = `feed read exact --cursor-file ${file}.cursor`;
    expect(await run("range exact g --reverse")).toBe("0: b\tg b\na\tg a");
    expect(await json("range exact g --from b")).toMatchObject({ key: "b", version });
    expect(await run("keys exact --group g --after a")).toBe("0: b");
    expect(await run("explain exact b --group g")).toContain(`version ${version}`);
    expect(await run("range exact g --level all")).toMatch(/^2: .*linearizable/s);
    for (const line of ["range exact h --follow", "watch exact a --group h"]) {
      const env = { COTERIE_CLUSTER: cluster.addresses };
      const watch = new CoterieProcess(`${line} --json`.split(" "), { env });
      onTestFinished(() => watch.signal("SIGKILL"));
      await watch.firstLine();
      const changed = await json("commit exact", FILLING);
      await eventually(() => expect(watch.stdout).toContain(`"version":${changed.version}`));
    }

    await eventually(async () => expect(await run("feed enable exact")).toMatch(/^0: /));
    await run(feed);
    const put = await json("put exact a again --group h");
    await eventually(async () =>
      expect(await run(feed)).toMatch(new RegExp(`"group":"h".*"again".*"version":${put.version}`)),
    );
    await run(`export exact ${file}`);
    expect(await readFile(file, "utf8")).toContain(`"version":${put.version}`);
    expect(await json(`import exact-copy ${file}`)).toMatchObject({ code: 0, written: 4 });
    expect(await keysOf("exact-copy")).toEqual(KEYS);
    expect(await run("delete exact a --group h")).toMatch(/^0: /);
    expect(await run("bucket clear exact --yes --group g")).toMatch(/^0: 2 keys /);
    expect(await keysOf("exact")).toEqual(["a"]);
  });

  test("a backup brings groups back after a delete and after a drop", async () => {
    const backup = join(cluster.directory, "exact-backup");
    await filled("kept");
    await eventually(async () =>
      expect(await run(`backup --whole-cluster ${backup}`)).toMatch(/^0: /),
    );
    for (const loss of ["clear kept --group g", "drop kept"]) {
      expect(await run(`bucket ${loss} --yes`)).toMatch(/^0: /);
      expect(await run(`restore ${backup} --merge --bucket kept`)).toMatch(/^0: 4 rows/);
      expect(await keysOf("kept")).toEqual(KEYS);
    }
  });
});

describe("while the process of a node stands still", () => {
  let real: RealCluster;
  beforeAll(async () => {
    await cluster.stop();
    cluster = real = await RealCluster.start();
  });

  test("a put and an increment in doubt advise a read, which shows them, and no operation id", async () => {
    await run("put doubts first x --w 3");
    await run("incr doubted first --w 3");
    real.process("n1").signal("SIGSTOP");
    onTestFinished(() => {
      real.process("n1").signal("SIGCONT");
      return cluster.settled();
    });
    const at = `--cluster ${cluster.node("n2").address}`;
    for (const [write, read] of [
      ["put doubts k 1", "get doubts k"],
      ["incr doubted k", "get doubted k"],
    ]) {
      const told = await run(`${write} --w 3 ${at}`);
      // Once the nodes know that the third replica is away, they refuse before they write.
      if (/^5: /.test(told)) expect(told).toContain("read the key before you");
      expect(told).not.toMatch(/operation ?id/i);
      expect(await run(`${read} ${at}`)).toMatch(/^5: /.test(told) ? /^0: 1/ : /no key/);
    }
  });

  test("a commit whose first key does not answer is in doubt, is explained, and can be repeated", async () => {
    await run("bucket create lone --mode linearizable --n 1");
    const keyAt = async (id: string): Promise<string> => {
      for (let i = 0; ; i++)
        if ((await json(`explain lone k${i}`)).preferenceList[0] === id) return `k${i}`;
    };
    const [first, other] = [await keyAt("n1"), await keyAt("n2")];
    const { version } = await json(`put lone ${first} old`);
    const entries = [
      { put: first, value: "new", ifVersion: version },
      { put: other, value: "new" },
    ];
    const at = `--cluster ${cluster.node("n2").address}`;
    real.process("n1").signal("SIGSTOP");
    const doubt = await json(`commit lone ${at}`, entries);
    const repeat = `--operation-id ${doubt.error.operationId}`;
    expect(doubt).toMatchObject({ code: 5, error: { message: expect.stringContaining(repeat) } });
    expect(await run(`explain lone ${other} ${at}`)).toContain(
      `intent to put this key, and is decided in key "${first}". That key has no majority`,
    );
    await cluster.kill("n1");
    await cluster.restart("n1");
    await cluster.settled();
    expect(await json(`commit lone ${repeat}`, entries)).toMatchObject({ code: 0 });
    expect(await run(`get lone ${other}`)).toMatch(/^0: new/);
  });
});
