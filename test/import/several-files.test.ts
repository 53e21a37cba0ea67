import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RealCluster } from "../support/real-cluster.ts";

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start(1, ["--replicas-default", "1"]);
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
  const lines = (await cluster.run(["export", bucket])).stdout.split("\n").filter(Boolean);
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

test("a file that does not fit is refused by its name before any record is written", async () => {
  const mixed = folder("mixed", { "a.csv": "id\n1\n", "notes.txt": "Exported by hand\n" });
  const { code, stderr } = await cluster.run(["import", "mixed", mixed, "--key", "id"]);
  expect([code, stderr]).toEqual([2, expect.stringContaining("notes.txt: it looks like a table")]);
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

describe("an export of DynamoDB", () => {
  const ID = "12345678901234567891";
  const item = (id: string, n: string) => ({ id: { N: id }, n: { S: n } });
  const change = (id: string, n?: string) => ({
    Metadata: { WriteTimestampMicros: { N: "1" } },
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
    return {
      [`${id}/_started`]: "",
      [`${id}/manifest-summary.json`]: JSON.stringify({
        tableArn: "t",
        outputFormat: "DYNAMODB_JSON",
        ...summary,
      }),
      [`${id}/manifest-files.checksum`]: "sQMSpEILNgoQmarvDFonGQ==",
      [`${id}/manifest-files.json`]: lines(
        parts.map(([path, all]) => ({
          itemCount: all.length,
          dataFileS3Key: `prefix/AWSDynamoDB/${path}`,
        })),
      ),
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
    ...exported("a", { exportFromTime: at(2), exportToTime: at(3) }, [change("2", "newest")]),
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

  test("is unwrapped only on request, and the fault names the option", async () => {
    expect((await load("b", folder("plain", FULL), "--dry-run")).stderr).toContain(
      "add --dynamodb",
    );
  });

  test.each([
    ["data/c-x.json.gz is missing", {}, "c/data/c-x.json.gz"],
    ["manifest-summary.json is missing", {}, "c/manifest-summary.json"],
    ["leaves a gap in time", CHANGES, "b"],
    ["is a full export, and newer", exported("d", { exportTime: at(2) }, []), "nothing"],
    ["is of another table", exported("d", { exportTime: at(2), tableArn: "u" }, []), "nothing"],
    ["has the format ION", exported("c", { outputFormat: "ION" }, []), "nothing"],
  ])("is refused: %s", async (sentence, more, missing) => {
    const path = folder(sentence.replaceAll(/\W/g, "").concat("-"), { ...FULL, ...more });
    rmSync(join(path, missing), { recursive: true, force: true });
    const { code, stderr } = await load("refused", path, "--dynamodb", "--replace");
    expect([code, stderr]).toEqual([2, expect.stringContaining(sentence)]);
  });
});
