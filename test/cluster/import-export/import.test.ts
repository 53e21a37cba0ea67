import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { refusingAddress } from "../../support/refusing-address.ts";
import { writeNdjson } from "./cities.ts";
import { importUnderKill } from "./import-under-kill.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start(3, { partitions: 16 });
});
afterAll(() => cluster.stop());

test("an import goes on through a node's death and restart, exports the same set, and changes nothing when it is repeated", {
  tags: "long",
}, async () => {
  // An import saves its place once a second. In memory, it could end before a node is killed.
  const real = await RealCluster.start();
  onTestFinished(() => real.stop());
  const told: string[] = [];
  await importUnderKill(real, 3_000, ["--concurrency", "4"], (line) => told.push(line));
  expect(told).toHaveLength(6);
});

test("malformed lines are named by their numbers, the rest is written, and the exit code is 2", async () => {
  const file = join(cluster.directory, "bad.ndjson");
  writeFileSync(file, '{"id":"a","n":1}\nnot json\n\n{"n":2}\n[1]\n{"id":"b","n":3}');
  const { code, stdout, stderr } = await cluster.run([
    "import",
    "bad",
    file,
    "--key",
    "id",
    "--json",
  ]);
  expect(code).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({ records: 2, failed: 3 });
  const lines = stderr
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(lines.slice(0, 3).map(({ line }) => line)).toEqual([2, 4, 5]);
  const read = await cluster.run(["get", "bad", "b", "--json"]);
  expect(JSON.parse(read.stdout).values).toEqual([{ id: "b", n: 3 }]);
});

test("a malformed record of a JSON array is named by its number and by its line", async () => {
  const file = join(cluster.directory, "array.json");
  writeFileSync(file, JSON.stringify([{ id: 1, n: 1.5 }, { n: 2 }], undefined, 2));
  const args = ["import", "array", file, "--key", "id"];
  for (const more of [[], ["--dry-run"]]) {
    const { stderr } = await cluster.run([...args, ...more]);
    expect(stderr).toContain('record 2 (line 6) cannot be written: its field "id" is missing');
    const json = await cluster.run([...args, ...more, "--json"]);
    const [fault = ""] = json.stderr.split("\n");
    expect(JSON.parse(fault)).toMatchObject({ line: 6, record: 2, type: "malformed" });
  }
});

test("a dry run shows the records as they would be stored", async () => {
  const file = join(cluster.directory, "dry.ndjson");
  writeFileSync(file, '{"id": "a", "price": 2.50}\n');
  const { stdout } = await cluster.run(["import", "dry", file, "--key", "id", "--dry-run"]);
  expect(stdout.split("\n")[0]).toBe('{"key":"a","values":[{"id":"a","price":2.50}]}');
});

test("text, bytes, siblings, expiries and long numbers come back from an export as they were", async () => {
  await cluster.run(["put", "mixed", "text", "grüße"]);
  await cluster.run(["put", "mixed", "sibs", "one"]);
  await cluster.run(["put", "mixed", "sibs", "two"]);
  await cluster.run(["put", "mixed", "bytes", "-"], { stdin: Uint8Array.of(0, 200, 255) });
  await cluster.run(["put", "mixed", "long", '{"n":12345678901234567890}', "--json-value"]);
  const file = join(cluster.directory, "mixed.ndjson");
  expect((await cluster.run(["export", "mixed", file])).code).toBe(0);
  const copied = await cluster.run(["import", "copy", file]);
  expect(copied).toMatchObject({ code: 0 });
  const back = await cluster.run(["import", "mixed", file, "--json"]);
  expect(JSON.parse(back.stdout)).toMatchObject({ records: 4, failed: 0 });
  const again = join(cluster.directory, "again.ndjson");
  expect((await cluster.run(["export", "mixed", again])).code).toBe(0);
  expect(shape(again)).toEqual(shape(file));
  expect((await cluster.run(["export", "copy", again])).code).toBe(0);
  expect(shape(again)).toEqual(shape(file));
});

test("an import that is interrupted says where it was, goes on there, and writes every record once", async () => {
  const file = join(cluster.directory, "stopped.ndjson");
  writeNdjson(
    file,
    Array.from({ length: 2_000 }, (_, id) => ({ id, text: "x".repeat(20) })),
  );
  const args = ["import", "stopped", file, "--key", "id", "--json", "--cluster", cluster.addresses];
  const stopped = new CoterieProcess([...args, "--concurrency", "1"]);
  await eventually(() => JSON.parse(readFileSync(`${file}.coterie-import`, "utf8")));
  stopped.signal("SIGINT");
  const { code, stdout, stderr } = await stopped.finished;
  expect(code).toBe(4);
  const { records } = JSON.parse(stdout);
  expect(records).toBeGreaterThan(0);
  expect(records).toBeLessThan(2_000);
  expect(stderr).toContain(`continue after line ${records}`);
  const rest = await cluster.run([...args]);
  expect(rest).toMatchObject({ code: 0, stderr: `continuing after line ${records}\n` });
  expect(JSON.parse(rest.stdout)).toMatchObject({ records: 2_000, failed: 0 });
  expect(existsSync(`${file}.coterie-import`)).toBe(false);
  const exported = await cluster.run(["export", "stopped"]);
  const lines = exported.stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(new Set(lines.map(({ key }) => key)).size).toBe(2_000);
  expect(lines.every(({ values }) => values.length === 1)).toBe(true);
});

test("if a file cannot be read to its end, the import says where it stopped, and goes on there when the file is repaired", async () => {
  const file = join(cluster.directory, "cut.json");
  const args = ["import", "cut", file, "--key", "id"];
  writeFileSync(file, '[{"id":1},\n{"id":2},\n{"id":');
  const cut = await cluster.run(args);
  expect(cut.stderr).toContain("nothing after record 2 was read: remove the cause");
  expect(cut.code).toBe(2);
  writeFileSync(file, '[{"id":1},\n{"id":2},\n{"id":3}]');
  const rest = await cluster.run([...args, "--json"]);
  expect(rest).toMatchObject({ code: 0, stderr: "continuing after record 2\n" });
  expect(JSON.parse(rest.stdout)).toMatchObject({ records: 3, failed: 0 });
});

test("an import that was stopped begins again if its bucket was dropped", async () => {
  const file = join(cluster.directory, "dropped.json");
  const args = ["import", "dropped", file, "--key", "id"];
  writeFileSync(file, '[{"id":1},\n{"id":2},\n{"id":');
  await cluster.run(args);
  await cluster.run(["bucket", "drop", "dropped", "--keep-settings", "--yes"]);
  expect((await cluster.run(args)).stderr).not.toContain("continuing");
  writeFileSync(file, '[{"id":1},\n{"id":2},\n{"id":3}]');
  expect(await cluster.run(args)).toMatchObject({ code: 0, stderr: "continuing after record 2\n" });
  expect(await keysOf("dropped")).toEqual(["1", "2", "3"]);
});

async function keysOf(bucket: string): Promise<string[]> {
  return (await cluster.run(["keys", bucket])).stdout.trim().split("\n").sort();
}

test("records go into the named group or that of their field, and an export keeps groups and expiries", async () => {
  const table = join(cluster.directory, "rooms.csv");
  const file = join(cluster.directory, "rooms.ndjson");
  writeFileSync(table, "room,day,id\na/b,1,1\nc,1,1\n");
  const args = ["import", "rooms", table, "--key", "day", "--key", "id", "--ttl", "1h"];
  expect((await cluster.run([...args, "--group", "all", "--dry-run"])).stdout).toContain(
    '{"group":"all","key":"1/1",',
  );
  expect(await cluster.run([...args, "--group", "all", "--group-field", "room"])).toMatchObject({
    code: 2,
  });
  await cluster.run([...args, "--group-field", "room"]);
  await cluster.run([...args, "--group", "all"]);
  expect(await keysOf("rooms")).toEqual(["a/b\t1/1", "all\t1/1", "c\t1/1"]);
  await cluster.run(["export", "rooms", file]);
  await cluster.run(["bucket", "drop", "rooms", "--keep-settings", "--yes"]);
  const expiriesIn = (text: string): string[] =>
    text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line))
      .map(({ group, expiresAtMs }) => `${group} ${expiresAtMs.sort()}`)
      .sort();
  for (const bucket of ["rooms", "rooms-copy"]) {
    expect(await cluster.run(["import", bucket, file])).toMatchObject({ code: 0 });
    expect(expiriesIn((await cluster.run(["export", bucket])).stdout)).toEqual(
      expiriesIn(readFileSync(file, "utf8")),
    );
  }
  const merged = await cluster.run(["import", "one-room", file, "--group", "c"]);
  expect(merged).toMatchObject({ code: 2, stderr: expect.stringContaining("another group") });
});

test("an export from before a drop replaces no value of the new bucket, and can move into a group", async () => {
  const file = join(cluster.directory, "reborn.ndjson");
  await cluster.run(["put", "reborn", "k", "old"]);
  await cluster.run(["export", "reborn", file]);
  await cluster.run(["bucket", "drop", "reborn", "--keep-settings", "--yes"]);
  await cluster.run(["put", "reborn", "k", "new"]);
  await cluster.run(["import", "reborn", file]);
  const { stdout } = await cluster.run(["get", "reborn", "k", "--json"]);
  expect(JSON.parse(stdout).values.sort()).toEqual(["new", "old"]);
  await cluster.run(["import", "reborn", file, "--group", "g"]);
  expect(await keysOf("reborn")).toEqual(["g\tk", "k"]);
});

test("with --replace, the last of several records with one key wins", async () => {
  const file = join(cluster.directory, "last.ndjson");
  const records = Array.from({ length: 300 }, (_, n) => ({ id: n % 3, n }));
  writeNdjson(file, records);
  await cluster.run(["bucket", "create", "last", "--mode", "lww"]);
  expect(await cluster.run(["import", "last", file, "--key", "id", "--replace"])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("297 records were replaced, because the file repeats the key"),
  });
  for (const record of records.slice(-3)) {
    const { stdout } = await cluster.run(["get", "last", String(record.id)]);
    expect(JSON.parse(stdout)).toEqual(record);
  }
});

test.each(["siblings", "lww", "linearizable"])(
  "without --replace, an import overwrites nothing in mode %s",
  async (mode) => {
    const file = join(cluster.directory, `${mode}.ndjson`);
    await cluster.run(["bucket", "create", mode, "--mode", mode]);
    await cluster.run(["put", mode, "ada", "stored"]);
    const line = (await cluster.run(["export", mode])).stdout.replace("stored", "edited");
    writeFileSync(file, line + line.replace('"ada"', '"ben"'));
    const { code, stdout } = await cluster.run(["import", mode, file, "--json"]);
    const isBeside = mode === "siblings";
    expect(code).toBe(isBeside ? 0 : 2);
    expect(JSON.parse(stdout)).toMatchObject(
      isBeside ? { written: 2 } : { written: 1, skipped: 1 },
    );
    const { values } = JSON.parse((await cluster.run(["get", mode, "ada", "--json"])).stdout);
    expect(values.sort()).toEqual(isBeside ? ["edited", "stored"] : ["stored"]);
  },
);

test.each(["lww", "linearizable"])(
  "a key that the file repeats with another value is named, and fails the import in mode %s",
  async (mode) => {
    const [name, file] = [`orders-${mode}`, join(cluster.directory, `orders-${mode}.csv`)];
    await cluster.run(["bucket", "create", name, "--mode", mode]);
    const args = ["import", name, file, "--key", "id"];
    writeFileSync(file, "id,item\no1,tea\no1,tea\n");
    for (const _ of [1, 2]) expect(await cluster.run(args)).toMatchObject({ code: 0, stderr: "" });
    writeFileSync(file, 'id,item\no2,tea\no2,milk\no3,"rice');
    expect((await cluster.run(args)).stderr).toContain(
      'line 3 is skipped: it repeats the key "o2"',
    );
    appendFileSync(file, '"\n');
    const resumed = await cluster.run(args);
    expect(resumed).toMatchObject({ code: 2, stderr: expect.stringContaining("1 record is not") });
    expect(resumed.stderr).toContain("continuing after line 3");
  },
);

test("a key with siblings is refused by a bucket that would keep only one of them", async () => {
  const file = join(cluster.directory, "two.ndjson");
  writeNdjson(
    file,
    [["a", "b"], ["c"]].map((values, i) => ({ key: `k${i}`, values, context: "" })),
  );
  await cluster.run(["bucket", "create", "two", "--mode", "lww"]);
  const { code, stderr } = await cluster.run(["import", "two", file]);
  expect([code, stderr]).toEqual([
    2,
    expect.stringContaining("line 1 cannot be written: it has 2"),
  ]);
  expect(await keysOf("two")).toEqual(["k1"]);
});

test("lines of JSON spell out the characters that would control a terminal", async () => {
  const text = "a\u202eb\u009b";
  await cluster.run(["put", "controls", text, text, "--group", text]);
  for (const [command, ...more] of [
    ["export"],
    ["keys", "--json"],
    ["groups", "--json"],
    ["range", "--json"],
    ["watch", text, "--group", text, "--json", "--count", "1"],
  ]) {
    const { stdout } = await cluster.run([command!, "controls", ...more]);
    expect(stdout, command).toContain('"a\\u202eb\\u009b"');
    expect(stdout, command).not.toMatch(/[\u202e\u009b]/);
  }
});

test("linearizable keys that have values are noticed after many new ones", async () => {
  await cluster.run(["bucket", "create", "late", "--mode", "linearizable"]);
  const file = join(cluster.directory, "late.ndjson");
  const imported = async (records: readonly object[], ...more: string[]) => {
    writeFileSync(file, records.map((each) => JSON.stringify(each)).join("\n"));
    const args = ["import", "late", file, "--key", "id", "--concurrency", "1", "--json", ...more];
    return JSON.parse((await cluster.run(args)).stdout);
  };
  const after = (prefix: string, last: object): object[] => [
    ...Array.from({ length: 20 }, (_, i) => ({ id: `${prefix}${i}` })),
    last,
  ];
  const stored = async () => JSON.parse((await cluster.run(["get", "late", "old"])).stdout);
  await imported([{ id: "old", n: 1 }]);
  expect(await imported(after("a", { id: "old", n: 1 }))).toMatchObject({ unchanged: 1 });
  expect(await imported(after("b", { id: "old", n: 2 }))).toMatchObject({
    records: 20,
    skipped: 1,
  });
  expect(await stored()).toEqual({ id: "old", n: 1 });
  expect(await imported(after("c", { id: "old", n: 3 }), "--replace")).toMatchObject({
    records: 21,
  });
  expect(await stored()).toEqual({ id: "old", n: 3 });
});

test("an export is private, and has the format of its name", async () => {
  const file = join(cluster.directory, "named.ndjson.gz");
  await cluster.run(["put", "named", "k", "v"]);
  await cluster.run(["export", "named", file]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(JSON.parse(gunzipSync(readFileSync(file)).toString())).toMatchObject({ values: ["v"] });
  expect((await cluster.run(["export", "named", join(cluster.directory, "named.csv")])).code).toBe(
    2,
  );
});

test("the feed moves its cursor only past lines that a program has handled", async () => {
  const read = ["feed", "read", "fed", "--cursor-file", join(cluster.directory, "fed.cursor")];
  const handled = join(cluster.directory, "fed.ndjson");
  await cluster.run(["bucket", "create", "fed"]);
  await cluster.run(["feed", "enable", "fed"]);
  await eventually(async () => expect((await cluster.run(read)).code).toBe(0));
  await cluster.run(["put", "fed", "k", "v"]);
  const piped = await new CoterieProcess([...read, "--cluster", cluster.addresses]).finished;
  expect(piped).toMatchObject({ code: 2, stdout: "" });
  await eventually(async () => expect((await cluster.run([...read, "false"])).code).toBe(4));
  expect((await cluster.run([...read, "sh", "-c", `cat >> ${handled}`])).code).toBe(0);
  expect(readFileSync(handled, "utf8")).toContain('"key":"k"');
});

test("the same records are unchanged however they are formatted, and an export has them as plain JSON", async () => {
  const file = join(cluster.directory, "formatted.json");
  const records = [
    { id: 1, name: "Ada L" },
    { id: 2, name: "Ben" },
  ];
  const indented = JSON.stringify(records, undefined, 2);
  const spaced = '[{"id": 1, "name": "Ada L"}, {"id": 2, "name": "Ben"}]';
  const written: number[] = [];
  for (const text of [
    indented,
    JSON.stringify(records),
    indented.replaceAll("\n", "\r\n"),
    spaced,
  ]) {
    writeFileSync(file, text);
    const { stdout } = await cluster.run(["import", "formatted", file, "--key", "id", "--json"]);
    written.push(JSON.parse(stdout).written);
  }
  expect(written).toEqual([2, 0, 0, 0]);
  const exported = (await cluster.run(["export", "formatted"])).stdout.trim().split("\n");
  const values = exported.map((line) => JSON.parse(line).values);
  expect(values).toEqual(expect.arrayContaining(records.map((record) => [record])));
});

test("a record that its key already has is unchanged, wherever it stands and with whatever white space it was stored", async () => {
  await cluster.run(["put", "spaced", "1", '{ "id": 1, "n": 1.0 }', "--json-value"]);
  const file = join(cluster.directory, "spaced.ndjson");
  writeFileSync(file, '{"id":2}\n{"id":1,"n":1.0}\n');
  const args = ["import", "spaced", file, "--key", "id", "--json"];
  const counts = { written: 1, unchanged: 1, conflicts: 0 };
  expect(JSON.parse((await cluster.run(args)).stdout)).toMatchObject(counts);
  writeFileSync(file, '{"id":1,"n":1.0}\n{"id":2}\n');
  const none = { written: 0, unchanged: 2, conflicts: 0 };
  expect(JSON.parse((await cluster.run(args)).stdout)).toMatchObject(none);
  expect(JSON.parse((await cluster.run([...args, "--replace"])).stdout)).toMatchObject(none);
});

test("an import says how many keys it leaves with several values, and how to settle them", async () => {
  const file = join(cluster.directory, "conflicts.ndjson");
  const args = ["import", "conflicts", file, "--key", "id"];
  writeNdjson(file, [{ id: "a" }, { id: "b" }, { id: "c" }]);
  expect((await cluster.run(args)).stdout).not.toContain("more than one value");
  writeNdjson(file, [{ id: "a", n: 1 }, { id: "b", n: 1 }, { id: "c" }]);
  const { stdout } = await cluster.run(args);
  expect(stdout).toMatch(/2 keys have more than one value now\. `.*get conflicts [ab] .*--replace/);
  await cluster.run([...args, "--replace"]);
  expect(JSON.parse((await cluster.run([...args, "--json"])).stdout).conflicts).toBe(0);
  writeNdjson(file, [
    { id: "d", n: 1 },
    { id: "d", n: 2 },
  ]);
  expect((await cluster.run(args)).stdout).toMatch(/1 key has .* several records with this key/);
});

test("--replace writes over what is there, and leaves alone what is equal", async () => {
  const file = join(cluster.directory, "replace.ndjson");
  writeNdjson(file, [{ id: "a", n: 1 }]);
  const replace = ["import", "replaced", file, "--key", "id", "--replace"];
  await cluster.run(replace);
  const first = JSON.parse((await cluster.run(["get", "replaced", "a", "--json"])).stdout);
  await cluster.run(replace);
  const same = JSON.parse((await cluster.run(["get", "replaced", "a", "--json"])).stdout);
  expect(same.context).toBe(first.context);
  writeNdjson(file, [{ id: "a", n: 2 }]);
  await cluster.run(replace);
  const last = JSON.parse((await cluster.run(["get", "replaced", "a", "--json"])).stdout);
  expect(last.values).toEqual([{ id: "a", n: 2 }]);
});

test("an import that is repeated after a delete says that it skips the record, and --replace brings it back", async () => {
  const file = join(cluster.directory, "deleted.ndjson");
  writeNdjson(file, [{ id: "a" }, { id: "b" }]);
  const args = ["import", "deleted", file, "--key", "id", "--json"];
  const counts = async (...more: string[]) => {
    const { written, unchanged, skipped } = JSON.parse(
      (await cluster.run([...args, ...more])).stdout,
    );
    return { written, unchanged, skipped };
  };
  expect(await counts()).toEqual({ written: 2, unchanged: 0, skipped: 0 });
  await cluster.run(["delete", "deleted", "a"]);
  expect(await counts()).toEqual({ written: 0, unchanged: 1, skipped: 1 });
  expect((await cluster.run(["get", "deleted", "a"])).code).toBe(3);
  expect(await counts("--replace")).toEqual({ written: 1, unchanged: 1, skipped: 0 });
  expect((await cluster.run(["get", "deleted", "a"])).code).toBe(0);
});

test("a file that is imported again with another field or time to live is written, and with the same ones it is not", async () => {
  const file = join(cluster.directory, "fields.ndjson");
  writeNdjson(file, [{ id: "1", name: "Ada", email: "ada@example.org" }]);
  const written = async (...options: string[]): Promise<number> => {
    const args = ["import", "people", file, "--key", "id", "--json", ...options];
    return JSON.parse((await cluster.run(args)).stdout).written;
  };
  const name = ["--value", "name"];
  const email = ["--value", "email"];
  for (const options of [name, email, [...email, "--ttl", "1h"], [...email, "--ttl", "2h"], []]) {
    expect(await written(...options), options.join(" ")).toBe(1);
    expect(await written(...options), `${options.join(" ")} again`).toBe(0);
  }
  const { values } = JSON.parse((await cluster.run(["get", "people", "1", "--json"])).stdout);
  expect(values).toEqual(expect.arrayContaining(["Ada", "ada@example.org"]));
});

test("an export carries what its bucket is, and an import makes the bucket so", async () => {
  const file = join(cluster.directory, "kind.ndjson");
  await cluster.run(["bucket", "create", "kind", "--mode", "lww", "--ttl", "3h"]);
  await cluster.run(["put", "kind", "a", "1"]);
  await cluster.run(["export", "kind", file]);
  expect((await cluster.run(["import", "kind2", file])).code).toBe(0);
  const made = await cluster.run(["bucket", "show", "kind2", "--json"]);
  expect(JSON.parse(made.stdout).bucket).toMatchObject({ mode: "lww", ttlMs: 10_800_000 });
  await cluster.run(["put", "plain", "b", "1"]);
  const other = await cluster.run(["import", "plain", file]);
  expect(other.stderr).toContain("bucket plain is siblings; the export is of one that is lww");
});

test("an import that cannot write fails with exit code 4, and says that an earlier one may have written the record", async () => {
  const file = join(cluster.directory, "early.ndjson");
  writeFileSync(file, '{"id":"a"}\n');
  const args = ["import", "early", file, "--key", "id", "--timeout-ms", "1000", "--json"];
  const { address } = cluster.node("n1");
  const withoutQuorum = async () => {
    await cluster.kill("n2", "n3");
    const { code, stderr } = await cluster.run([...args, "--cluster", address]);
    await cluster.restart("n2", "n3");
    await cluster.settled();
    const told = JSON.parse(stderr.split("\n")[0]!);
    const { inDoubt = false, message } = told.error ?? told;
    return { code, inDoubt, isRepeated: message.includes("An earlier import may") };
  };
  expect(await cluster.run(args)).toMatchObject({ code: 0 });
  expect(await withoutQuorum()).toEqual({ code: 4, inDoubt: false, isRepeated: true });
});

test("an import without a cluster fails with exit code 4, and keeps its place", async () => {
  const file = join(cluster.directory, "none.ndjson");
  writeFileSync(file, '{"id":"a"}\n');
  const { code, stderr } = await cluster.run([
    "import",
    "none",
    file,
    "--key",
    "id",
    "--cluster",
    await refusingAddress(),
    "--timeout-ms",
    "1000",
    "--json",
  ]);
  expect(code).toBe(4);
  expect(JSON.parse(stderr).error.code).toBe("unavailable");
});

function shape(file: string): unknown[] {
  return readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .map(({ key, values, encodings }) => ({
      key,
      values: values.map((value: unknown) => JSON.stringify(value)).sort(),
      encodings,
    }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
}
