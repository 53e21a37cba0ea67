import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { sortable } from "@coterie/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../support/memory-cluster.ts";

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start(1);
});
afterAll(() => cluster.stop());

/** Writes files below a directory, and returns its path. */
function folder(name: string, files: Readonly<Record<string, string | Uint8Array>>): string {
  for (const [path, content] of Object.entries(files)) {
    const file = join(cluster.directory, name, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
  return join(cluster.directory, name);
}

/** The values of all keys, as an export shows them. */
async function contents(bucket: string): Promise<Record<string, unknown[]>> {
  const lines = (await cluster.run(["export", bucket, "--no-snapshot"])).stdout
    .split("\n")
    .filter(Boolean);
  return Object.fromEntries(lines.map((line) => JSON.parse(line)).map((it) => [it.key, it.values]));
}

test("the files below a directory are imported in the order of their names, each in its own format", async () => {
  const parts = folder("parts", {
    "part-2.csv": "id,n\na,first\nb,only\n",
    "part-10.json.gz": gzipSync('{"id":"a","n":"last"}\nnot json\n'),
    "z/deep.json": '[{"id":"c"}]',
    _SUCCESS: "",
    ".part-2.csv.crc": "crc",
  });
  const { code, stdout, stderr } = await cluster.run([
    "import",
    "parts",
    parts,
    "--key",
    "id",
    "--replace",
  ]);
  expect(stderr).toContain("left out: .part-2.csv.crc\n");
  expect(stderr).toContain(`line 2 of ${parts}/part-10.json.gz cannot be written`);
  expect([code, stdout]).toEqual([2, expect.stringContaining("4 records imported, 1 failed")]);
  expect(await contents("parts")).toEqual({
    a: [{ id: "a", n: "last" }],
    b: [{ id: "b", n: "only" }],
    c: [{ id: "c" }],
  });
});

test.each(["siblings", "lww", "linearizable"])(
  "seconds that are left delete no key of mode %s, and count from the write once they are named",
  async (mode) => {
    const name = `left-${mode}`;
    const dump = folder(name, { "dump.csv": "id,ttl,v\na,3600,new\nb,-1,on\nc,60,soon\n" });
    const load = (...more: string[]) =>
      cluster.run(["import", name, dump, "--key=id", "--value=v", "--ttl-field=ttl", ...more]);
    await cluster.run(["bucket", "create", name, "--mode", mode]);
    await cluster.run(["put", name, "a", "live"]);
    expect((await load("--replace")).code).toBe(2);
    expect(await contents(name)).toEqual({ a: ["live"], b: ["on"] });

    const beganMs = Date.now();
    const left = "--ttl-means=seconds-left";
    const tried = JSON.parse(
      (await load(left, "--dry-run", "--json")).stdout.trim().split("\n").at(-1)!,
    );
    const minutesTo = (ms?: number) => ms && Math.round((ms - beganMs) / 60_000);
    const { records, firstMs, lastMs } = tried.expiring;
    expect([records, minutesTo(firstMs), minutesTo(lastMs)]).toEqual([2, 1, 60]);
    expect((await load(left, "--replace")).code).toBe(0);
    await using store = await cluster.connect();
    const minutes: Record<string, unknown> = {};
    for await (const { key, siblings } of store.rawBucket(name).entries())
      minutes[key] = siblings.map(({ expiresAtMs }) => minutesTo(expiresAtMs));
    expect(minutes).toEqual({ a: [60], b: [undefined], c: [1] });
  },
);

test("a file that does not fit is refused by its name before any record is written", async () => {
  const mixed = folder("mixed", { "a.csv": "id\n1\n", "notes.txt": "Exported by hand\n" });
  const { code, stderr } = await cluster.run(["import", "mixed", mixed, "--key", "id"]);
  expect([code, stderr]).toEqual([
    2,
    expect.stringContaining("notes.txt: it does not begin as JSON"),
  ]);
  expect((await cluster.run(["bucket", "list"])).stdout).not.toContain("mixed");
});

test.each([
  ["continues in that file", {}, /^continuing after line \d+ of .*2\.gz\n/, {}],
  [
    "begins again if an earlier file has changed",
    { "1.csv": "id\nfirst\nnew\n" },
    /^(?!continuing)/,
    { new: [{ id: "new" }] },
  ],
])("an import that has stopped in a cut file %s", async (title, changed, said, added) => {
  const name = title.split(" ")[0]!;
  const rows = Array.from({ length: 100 }, (_, id) => `${id},${"x".repeat(1_000)}`);
  const whole = gzipSync(`id,text\n${rows.join("\n")}\n`, { level: 0 });
  const parts = folder(name, {
    "1.csv": "id\nfirst\n",
    "2.gz": whole.subarray(0, 95_000),
    "3.csv": "id\nlast\n",
  });
  // As a shell expands `parts/*`.
  const all = () => readdirSync(parts).map((file) => join(parts, file));
  await cluster.run(["bucket", "create", name]);
  const stopped = await cluster.run(["import", name, ...all(), "--key", "id"]);
  expect(stopped.stderr).toMatch(/nothing after line \d+ of .*2\.gz was read/);
  expect(await contents(name)).not.toHaveProperty("last");
  folder(name, { "2.gz": whole, ...changed });
  const again = await cluster.run(["import", name, ...all(), "--key", "id"]);
  expect([again.code, again.stderr]).toEqual([0, expect.stringMatching(said)]);
  const found = await contents(name);
  expect(found).toMatchObject({ first: [{}], 99: [{}], last: [{}], ...added });
  expect(again.stdout).toContain(`${Object.keys(found).length} records imported`);
  expect(readdirSync(parts)).toEqual(["1.csv", "2.gz", "3.csv"]);
});

test("the columns of a table make a sortable key on request, and a remark names the option", async () => {
  const path = folder("typed", { "a.csv": "who,n\nz,1\na/b,10\na/b,9\n" });
  const words = ["import", "typed", path, "--group", "g", "--key", "who", "--key", "n"];
  expect((await cluster.run([...words, "--dry-run"])).stderr).toContain("--key-types text,number");
  await cluster.run([...words, "--key-types", "text,number"]);
  expect(Object.keys(await contents("typed"))).toEqual([
    sortable("a/b", 9),
    sortable("a/b", 10),
    sortable("z", 1),
  ]);
});

test.each([
  ['1\t["red","green","blue"]\tcotton\n2\t["grey","black","white"]\twool\n', "2 records"],
  ["1;2,5;3,5;x\n2;1,5;2,5;y\n3;1,5;2,5;z\n4;2;3\n", "more than one delimiter"],
  [
    "# GeoNames\t\t\n# more\t\t\n#ISO\tName\tCity\nAD\tAndorra\tVella\n",
    "the table begins in line 4",
  ],
  ['1|"Heroes"|1977\n', "add --cells quoted"],
])("with --columns, the table %j is not misread in silence", async (text, said) => {
  const path = folder("columns", { "t.txt": text });
  const words = ["import", "t", path, "--columns", "id,b,c", "--key", "id", "--dry-run"];
  const { stdout, stderr } = await cluster.run(words);
  expect(stdout + stderr).toContain(said);
  expect(stdout).not.toMatch(/"key":"(#|\d[^"])/);
});

test("file names stay text in remarks and errors", async () => {
  const name = "x\u001b[31m\ny";
  const path = folder("names", {
    [`_${name}`]: "x",
    "a.csv": "id\n1\n",
    [name]: "Title\nid,n\n2,3\n",
  });
  for (const words of [
    ["import", "names", path, "--key", "id"],
    ["import", "names", path, "--key", "id", "--dry-run"],
    ["import", "names", name],
    ["export", "names", join(name, "out")],
    ["restore", name],
  ]) {
    const { stderr } = await cluster.run(words);
    expect(stderr).toContain("x\\u001b[31m\\ny");
    expect(stderr).not.toContain(name);
  }
});

describe("an export of DynamoDB", () => {
  const ID = "12345678901234567891";
  const md5 = (content: string | Uint8Array) => createHash("md5").update(content).digest("base64");
  const item = (id: string, n: string) => ({ id: { N: id }, n: { S: n } });
  const change = (id: string, n?: string, hour = 1) => ({
    Metadata: { WriteTimestampMicros: { N: `${Date.parse(at(hour))}001` } },
    Keys: { id: { N: id } },
    ...(n && { NewImage: item(id, n) }),
  });
  const at = (hour: number) => `2026-01-01T0${hour}:00:00.000Z`;

  /** The files of one export, as they lie in S3. The data of an incremental one is in a folder that all share. */
  function exported(id: string, summary: object, records: readonly object[]) {
    const data = "exportFromTime" in summary ? "data" : `${id}/data`;
    const parts = [
      [`${data}/${id}-x.json.gz`, records] as const,
      [`${data}/${id}-empty.json.gz`, []] as const,
    ];
    const lines = (all: readonly object[]) =>
      all.map((each) => `${JSON.stringify(each)}\n`).join("");
    const listed = lines(
      parts.map(([path, all]) => ({
        itemCount: all.length,
        md5Checksum: md5(gzipSync(lines(all))),
        dataFileS3Key: `prefix/AWSDynamoDB/${path}`,
      })),
    );
    return {
      [`${id}/_started`]: "",
      [`${id}/manifest-summary.json`]: JSON.stringify({
        tableArn: "t",
        outputFormat: "DYNAMODB_JSON",
        itemCount: records.length,
        ...summary,
      }),
      [`${id}/manifest-files.md5`]: md5(listed),
      [`${id}/manifest-files.json`]: listed,
      ...Object.fromEntries(parts.map(([path, all]) => [path, gzipSync(lines(all))])),
    };
  }
  const FULL = exported(
    "c",
    { exportTime: at(1) },
    ["1", "2", ID].map((id) => ({ Item: item(id, "old") })),
  );
  const CHANGES = {
    ...exported("b", { exportFromTime: at(1), exportToTime: at(2) }, [
      change("1"),
      change("2", "newer"),
      change("9"),
    ]),
    ...exported("a", { exportFromTime: at(2), exportToTime: at(3) }, [change("2", "newest", 2)]),
  };
  const load = (bucket: string, path: string, ...flags: string[]) =>
    cluster.run(["import", bucket, path, "--key", "id", ...flags]);

  test.each(["siblings", "lww", "linearizable"])(
    "and its changes give the latest state, in a bucket of mode %s",
    async (mode) => {
      await cluster.run(["bucket", "create", mode, "--mode", mode]);
      const path = folder(mode, { ...FULL, ...CHANGES });
      const { code, stdout, stderr } = await load(mode, path, "--dynamodb", "--replace", "--json");
      expect(code, stderr).toBe(0);
      expect(JSON.parse(stdout)).toMatchObject({ written: 5, deleted: 2, failed: 0 });
      expect(await contents(mode)).toEqual({
        2: [{ id: 2, n: "newest" }],
        [ID]: [`{"id":${ID},"n":"old"}`],
      });
    },
  );

  const ALL: Record<string, string | Uint8Array> = { ...FULL, ...CHANGES };
  const NEWEST_FIRST = ["data/a-x.json.gz", "data/b-x.json.gz", "c/data/c-x.json.gz"];
  const LATEST = { 2: [{ id: 2, n: "newest" }], [ID]: [`{"id":${ID},"n":"old"}`] };
  const BARE = Object.fromEntries(NEWEST_FIRST.map((name) => [name, ALL[name]!]));
  const UNZIPPED = Object.fromEntries(NEWEST_FIRST.map((name) => [name, gunzipSync(ALL[name]!)]));

  async function replace(bucket: string, ...words: string[]) {
    const ended = await load(bucket, "--dynamodb", "--replace", ...words);
    expect(ended.code, ended.stderr).toBe(0);
    return ended;
  }

  test.each([
    ["directories", ALL, ["a", "b", "c"]],
    ["data-folders", ALL, ["data", "c/data"]],
    ["files", ALL, NEWEST_FIRST],
    ["unzipped-files", { ...ALL, ...UNZIPPED }, NEWEST_FIRST],
    ["files-without-manifests", BARE, NEWEST_FIRST],
  ])(
    "gives the latest state from %s, newest first, in one run or in several",
    async (name, files, parts) => {
      const paths = parts.map((part) => join(folder(name, files), part));
      await replace(name, ...paths);
      expect(await contents(name)).toEqual(LATEST);
      await cluster.run(["bucket", "create", `${name}-2`, "--mode", "linearizable"]);
      for (const path of paths) await replace(`${name}-2`, path);
      expect(await contents(`${name}-2`)).toEqual(LATEST);
    },
  );

  test("refuses changes from before it, until the bucket or its times are dropped", async () => {
    const path = folder("later", {
      ...ALL,
      ...exported("d", { exportTime: at(4) }, [{ Item: item("7", "only") }]),
    });
    for (const [bucket, dropped] of [
      ["later", "later"],
      ["again", "again.import-times"],
    ] as const) {
      await replace(bucket, join(path, "d"));
      expect(await refusalOf(bucket, join(path, "a"))).toContain("is older than the full export");
      await cluster.run(["bucket", "drop", dropped, "--yes"]);
      await cluster.run(["bucket", "create", bucket]);
      expect((await replace(bucket, join(path, "a"))).stdout).toContain("1 record imported");
    }
    expect(await refusalOf("later", join(path, "d"))).toContain("is newer than the changes");
  });

  async function refusalOf(bucket: string, ...words: string[]): Promise<string> {
    const before = await contents(bucket);
    const { code, stderr } = await load(bucket, "--dynamodb", "--replace", ...words);
    expect([code, await contents(bucket)], stderr).toEqual([2, before]);
    return stderr;
  }

  test("of another table is refused, however its files are named", async () => {
    const other = { tableArn: "u", exportFromTime: at(1), exportToTime: at(2) };
    const path = folder("tables", { ...ALL, ...exported("u", other, [change("2")]) });
    await replace("tables", join(path, "c"));
    for (const part of ["", "u", "data", "data/u-x.json.gz"])
      expect(await refusalOf("tables", join(path, part))).toContain("is of another table (u)");
    await replace("tables", join(path, "a"), join(path, "b"));
    expect(await contents("tables")).toEqual(LATEST);
  });

  test("is refused after a gap, until the gap is closed or accepted", async () => {
    const last = exported("z", { exportFromTime: at(4), exportToTime: at(5) }, [change("5", "z")]);
    const path = folder("gaps", { ...ALL, ...last });
    const [a, b, c, z] = [..."abcz"].map((id) => join(path, id)) as [
      string,
      string,
      string,
      string,
    ];
    expect((await replace("gaps", c)).stdout).toContain(`has the table t as of ${at(1)}`);
    expect(await refusalOf("gaps", a)).toContain(`from ${at(1)} to ${at(2)} are missing`);
    // Without --replace, no change is written.
    expect((await load("gaps", b, "--dynamodb")).code).toBe(2);
    expect(await refusalOf("gaps", c, a)).toContain("leaves a gap");
    await replace("gaps", b);
    await replace("gaps", a);
    expect(await refusalOf("gaps", z)).toContain("add --accept-mismatch");
    expect((await replace("gaps", z, "--accept-mismatch")).stdout).toContain("may not be complete");
    expect((await replace("gaps", z)).stdout).toContain("1 unchanged");
  });

  test("without changes closes a gap, alone or beside the next one", async () => {
    const quiet = (id: string, hour: number) => ({
      [`${id}/manifest-files.json`]: "",
      [`${id}/manifest-summary.json`]: JSON.stringify({
        tableArn: "t",
        exportFromTime: at(hour),
        exportToTime: at(hour + 1),
      }),
    });
    const last = exported("z", { exportFromTime: at(3), exportToTime: at(4) }, [change("5", "z")]);
    await replace("quiet", folder("quiet-0", FULL));
    const { stdout } = await replace("quiet", folder("quiet-1", quiet("q", 1)));
    expect(stdout).toContain(`as of ${at(2)}`);
    await replace("quiet", join(folder("quiet-2", { ...quiet("r", 2), ...last }), "data"));
    expect(await contents("quiet")).toHaveProperty("5");
  });

  test("for each tenant is imported only on request, and then whole", async () => {
    const second = exported("d", { exportTime: at(2) }, [{ Item: item("7", "south") }]);
    const path = folder("tenants", { ...FULL, ...second });
    await replace("tenants", join(path, "d"));
    expect(await refusalOf("tenants", join(path, "c"))).toContain("filtered");
    await replace("tenants", path, "--accept-mismatch");
    expect(Object.keys(await contents("tenants")).sort()).toEqual(["1", ID, "2", "7"]);
    expect(await refusalOf("tenants", join(folder("tenants", CHANGES), "a"))).toContain(
      "several full exports",
    );
  });

  test("takes no other options later, and no file without a manifest", async () => {
    await replace("vouched", folder("vouched", FULL));
    expect(await refusalOf("vouched", folder("vouched", ALL), "--group-field", "n")).toContain(
      "was filled with --key id, and this import has --key id --group-field n",
    );
    expect(await refusalOf("vouched", folder("bare", BARE))).toContain("no manifest lists");
  });

  test("lets its items expire by an attribute, as DynamoDB does", async () => {
    const now = Math.floor(Date.now() / 1_000);
    const session = (id: string, until?: object) => ({ id: { S: id }, ...(until && { until }) });
    const seconds = { live: now + 3_600, over: now - 60, zero: 0, far: 253_402_300_799 };
    const items = [
      ...Object.entries(seconds).map(([id, n]) => session(id, { N: `${n}` })),
      session("text", { S: `${now - 60}` }),
      session("ended"),
    ];
    const ttl = ["--ttl-field", "until"];
    await replace("sessions", folder("sessions", { f: JSON.stringify(items) }), ...ttl);
    const ended = folder("ended", { f: JSON.stringify(session("ended", { N: `${now - 1}` })) });
    await replace("sessions", ended, ...ttl);
    await using store = await cluster.connect();
    const expiries: Record<string, unknown> = {};
    for await (const { key, siblings } of store.rawBucket("sessions").entries())
      expiries[key] = siblings[0]!.expiresAtMs ?? "never";
    expect(expiries).toEqual({
      live: 1_000 * seconds.live,
      zero: "never",
      far: "never",
      text: "never",
    });
    const inMs = folder("ms", { f: JSON.stringify(session("ms", { N: `${Date.now()}` })) });
    expect((await replace("sessions", inMs, ...ttl)).stderr).toContain("no record expires");
    const table = folder("ms-table", { "t.csv": `id,until\nlasting,0\nms,${Date.now()}\n` });
    const { stderr } = await load("sessions", table, ...ttl);
    expect(stderr).toContain("is no time in seconds");
    expect(stderr).not.toContain("no record expires");
    expect((await load("sessions", ended, "--dynamodb", ...ttl)).stdout).toContain(
      "nothing was written",
    );
  });

  test("has its times in a bucket whose quorums the cluster can meet", async () => {
    await cluster.run(["bucket", "create", "few", "--n", "2", "--r", "1", "--w", "1"]);
    await replace("few", folder("few", ALL));
    await using store = await cluster.connect();
    expect(store.rawBucket("few.import-times").readNumbers).toMatchObject({ n: 1, r: 1, w: 1 });
  });

  test("keeps the newer changes of a run that it continues", async () => {
    const older = Array.from({ length: 100 }, (_, i) => change(`${101 - i}`, "x".repeat(1_000)));
    const whole = gzipSync(older.map((each) => JSON.stringify(each)).join("\n"), { level: 0 });
    const path = folder("resumed", {
      1: JSON.stringify(change("2", undefined, 2)),
      2: whole.subarray(0, 95_000),
    });
    await cluster.run(["bucket", "create", "resumed"]);
    expect((await load("resumed", path, "--dynamodb", "--replace")).code).toBe(2);
    const { stdout, stderr } = await replace("resumed", folder("resumed", { 2: whole }), "--json");
    expect(stderr).toContain("continuing after");
    expect(JSON.parse(stdout)).toMatchObject({ records: 99, deleted: 1, outdated: 1 });
    expect(await contents("resumed")).not.toHaveProperty("2");
  });

  describe("with a sort key", () => {
    const grouped = (bucket: string, records: object[], ...flags: string[]) =>
      replace(
        bucket,
        folder(bucket, { f: JSON.stringify(records) }),
        "--group-field",
        "n",
        ...flags,
      );

    test("keeps the order of numbers, and finds their keys for a delete", async () => {
      const numbers = [1n - 10n ** 38n, -10, -9.5, 0, 2, 10, 10n ** 38n - 2n, 10n ** 38n - 1n];
      await grouped(
        "numbers",
        [...numbers, 7].map((n) => item(`${n}`, "g")),
      );
      await grouped("numbers", [{ Keys: item("7.0", "g") }]);
      expect(Object.keys(await contents("numbers"))).toEqual(numbers.map((n) => sortable(n)));
    });

    test("has its range queries after the commands of the manual", async () => {
      const versions = Array.from({ length: 12 }, (_, i) => i + 1);
      const items = versions.map((n) => ({
        Item: { page: { S: "home" }, version: { N: `${n}` } },
      }));
      const path = folder("recipe", exported("a", { exportTime: at(1) }, items));
      const page = readFileSync(new URL("../../../docs/coming-from.md", import.meta.url), "utf8");
      let printed = "";
      for (const [command] of page.matchAll(/(?<=^coterie ).* pages [^#\n]*/gm)) {
        const words = command.trim().split(" ");
        const ended = await cluster.run(words.map((word) => word.replace("./AWSDynamoDB", path)));
        expect(ended.code, ended.stderr).toBe(0);
        printed = ended.stdout;
      }
      expect(printed).toContain('"version":12');
      await using store = await cluster.connect();
      const home = store.rawBucket("pages").group("home");
      const keys: string[] = [];
      for await (const { key } of home.entries({ from: sortable(2), to: sortable(12) }))
        keys.push(key);
      expect(keys).toEqual(versions.slice(1, 11).map((n) => sortable(n)));
    });

    test("is not assumed if all items go into one group", async () => {
      await replace("one", folder("one", { f: JSON.stringify(item("7", "x")) }), "--group", "g");
      expect(await contents("one")).toHaveProperty("7");
    });

    test("keeps the order of bytes", async () => {
      await grouped(
        "bytes",
        ["/w==", "AA==", "AAE="].map((B) => ({ id: { B }, n: { S: "g" } })),
      );
      expect(Object.keys(await contents("bytes"))).toEqual(["00+", "0001+", "ff+"]);
    });

    test("goes on with text in a bucket that has such keys, also in a new group", async () => {
      await grouped("texts", [item("9", "g"), item("10", "g")], "--key-types", "text");
      await grouped("texts", [item("11", "new"), { Keys: item("9", "g") }]);
      expect(Object.keys(await contents("texts"))).toEqual(["10", "11"]);
    });

    test("finds such keys behind many keys without a group", async () => {
      await grouped("behind", [item("9", "g")], "--key-types", "text");
      await using store = await cluster.connect();
      const plain = Array.from({ length: 100 }, (_, at) => `plain-${at}`);
      await Promise.all(plain.map((key) => store.bucket("behind").put(key, 1, "unseen")));
      await grouped("behind", [item("11", "new")]);
      expect((await cluster.run(["keys", "behind", "--group", "new"])).stdout).toBe("11\n");
    });
  });

  test("is unwrapped only on request, and the fault names the option", async () => {
    expect((await load("b", folder("plain", FULL), "--dry-run")).stderr).toContain(
      "add --dynamodb",
    );
  });

  test.each([
    ["data/c-x.json.gz is missing", {}, "c/data/c-x.json.gz"],
    ["manifest-summary.json is missing", {}, "c/manifest-summary.json"],
    ["has another checksum", { "c/data/c-x.json.gz": gzipSync("{}\n{}\n{}\n") }, "nothing"],
    ["has 2 items instead of 3", { "c/data/c-x.json": "{}\n{}\n" }, "c/data/c-x.json.gz"],
    ["lists 0 of 3 items", { "c/manifest-files.json": "" }, "c/manifest-files.md5"],
    ["files.json does not fit its checksum", { "c/manifest-files.json": "" }, "nothing"],
    [
      "summary.json does not fit its checksum",
      { "c/manifest-summary.checksum": md5("") },
      "nothing",
    ],
    ["leaves a gap in time", CHANGES, "b"],
    ["is a full export, and newer", exported("d", { exportTime: at(2) }, []), "nothing"],
    ["is of another table", exported("d", { exportTime: at(2), tableArn: "u" }, []), "nothing"],
    [
      "another table (arn:other:table/t)",
      exported("d", { exportTime: at(2), tableArn: "arn:other:table/t" }, []),
      "nothing",
    ],
    ["has the format ION", exported("c", { outputFormat: "ION" }, []), "nothing"],
  ])("is refused: %s", async (sentence, more, missing) => {
    const path = folder(sentence.replaceAll(/\W/g, "").concat("-"), { ...FULL, ...more });
    rmSync(join(path, missing), { recursive: true, force: true });
    const { code, stderr } = await load("refused", path, "--dynamodb", "--replace");
    expect([code, stderr]).toEqual([2, expect.stringContaining(sentence)]);
  });
});
