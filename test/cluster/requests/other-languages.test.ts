import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { coterie } from "../../support/coterie-process.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const root = join(import.meta.dirname, "../../..");
let cluster: MemoryCluster;

beforeAll(async () => {
  cluster = await MemoryCluster.start();
});

afterAll(() => cluster.stop());

describe("buf curl, which knows nothing but what reflection tells it,", () => {
  const buf = async (method: string, request: object) => {
    const url = `http://${cluster.nodes[0]!.address}/${method}`;
    const flags = ["curl", "--protocol", "grpc", "--http2-prior-knowledge"];
    const data = JSON.stringify(request);
    const program = join(root, "test/node_modules/.bin/buf");
    const { stdout, stderr } = await coterie([...flags, "-d", data, url], { program });
    return { answer: stdout === "" ? undefined : JSON.parse(stdout), stderr };
  };
  const base64 = (text: string) => Buffer.from(text).toString("base64");

  test("puts and gets", async () => {
    const key = base64("buf");
    const value = base64("milk");
    const put = await buf("coterie.v1.KvService/Put", { bucket: "carts", key, value });
    expect(put.stderr).toBe("");
    expect(put.answer.receipt.acknowledged.length).toBeGreaterThanOrEqual(2);
    const get = await buf("coterie.v1.KvService/Get", { bucket: "carts", key });
    expect(get.answer.siblings).toEqual([expect.objectContaining({ value })]);
  });

  test("compares and sets a linearizable key, and is fenced off", async () => {
    const bucket = { name: "balances", mode: "BUCKET_MODE_LINEARIZABLE" };
    expect((await buf("coterie.v1.AdminService/CreateBucket", { bucket })).stderr).toBe("");
    const place = { bucket: "balances", key: base64("alice") };
    const put = (text: string, conditions: object) =>
      buf("coterie.v1.KvService/Put", { ...place, value: base64(text), ...conditions });
    const get = async () => (await buf("coterie.v1.KvService/Get", place)).answer;

    const { version } = (await put("10", { ifVersion: 0 })).answer;
    expect(await get()).toMatchObject({ version, siblings: [{ value: base64("10") }] });
    expect((await put("11", { ifVersion: 0 })).stderr).toContain('"code": "aborted"');
    expect((await put("12", { ifVersion: version, fence: 7 })).stderr).toBe("");
    expect((await put("13", { ifVersion: version })).stderr).toContain('"code": "aborted"');
    expect((await put("14", { fence: 6 })).stderr).toContain('"code": "failed_precondition"');
    const last = await get();
    expect(last.siblings).toMatchObject([{ value: base64("12") }]);

    const deleted = await buf("coterie.v1.KvService/Delete", { ...place, ifVersion: last.version });
    expect(deleted.stderr).toBe("");
    expect((await get()).siblings).toBeUndefined();
  });

  test("commits a transaction, and reads its keys as they were at one moment", async () => {
    const bucket = { name: "ledger", mode: "BUCKET_MODE_LINEARIZABLE" };
    expect((await buf("coterie.v1.AdminService/CreateBucket", { bucket })).stderr).toBe("");
    const names = [{ key: base64("alice") }, { key: base64("bob"), group: base64("g") }];
    const commit = (each: object) =>
      buf("coterie.v1.KvService/Commit", {
        bucket: "ledger",
        keys: names.map((name) => ({ ...name, ...each })),
      });
    const create = { action: "ACTION_PUT", value: base64("10"), ifVersion: 0 };
    const { version } = (await commit(create)).answer;
    expect((await commit(create)).stderr).toContain('"code": "aborted"');
    const read = { version, siblings: [{ value: base64("10") }] };
    expect((await commit({ action: "ACTION_READ" })).answer).toMatchObject({ reads: [read, read] });
    expect((await commit({})).stderr).toMatch(/invalid_argument.*none of check, put/s);
  });

  test("changes a map with a set and a counter, and reads it as JSON", async () => {
    const place = { bucket: "posts", key: base64("p1") };
    const update = async (...changes: object[]) =>
      (await buf("coterie.v1.KvService/Update", { ...place, changes })).stderr;
    const tag = (act: string, item: string) => ({ path: ["tags"], [act]: base64(`"${item}"`) });
    const like = { path: ["likes"], increment: 10 };
    expect(await update(tag("add", "old"), tag("add", "new"), like)).toBe("");
    expect(await update(tag("remove", "old"), like)).toBe("");
    const { siblings } = (await buf("coterie.v1.KvService/Get", place)).answer;
    expect(siblings).toMatchObject([{ value: base64('{"likes":20,"tags":["new"]}') }]);
  });

  test("is told in a sentence what is wrong", async () => {
    const { stderr } = await buf("coterie.v1.KvService/Get", { bucket: "carts", key: "" });
    expect(stderr).toMatch(/invalid_argument/);
    expect(stderr).toMatch(/1 to 4096 bytes/);
  });

  test("sees the nodes, and their health", async () => {
    const status = await buf("coterie.v1.AdminService/GetStatus", {});
    expect(status.answer.nodes).toHaveLength(3);
    const health = await buf("grpc.health.v1.Health/Check", { service: "coterie.v1.KvService" });
    expect(health.answer).toEqual({ status: "SERVING" });
  });
});

const python = "/usr/bin/python3";
const tools = [
  spawnSync("protoc", ["--version"]),
  spawnSync("which", ["grpc_python_plugin"]),
  spawnSync(python, ["-c", "import grpc, google.protobuf"]),
];
const hasDebianTools = tools.every(({ status }) => status === 0);

test.skipIf(!hasDebianTools)(
  "a Python client generated with Debian's protobuf and gRPC tools puts and gets (skipped without protobuf-compiler-grpc and python3-grpcio)",
  async () => {
    const generated = temporaryDirectory();
    try {
      const plugin = execFileSync("which", ["grpc_python_plugin"], { encoding: "utf8" }).trim();
      execFileSync("protoc", [
        `--proto_path=${join(root, "proto")}`,
        `--python_out=${generated.path}`,
        `--grpc_python_out=${generated.path}`,
        `--plugin=protoc-gen-grpc_python=${plugin}`,
        ...["common", "kv"].map((name) => `coterie/v1/${name}.proto`),
      ]);
      const program = join(import.meta.dirname, "other-client.py");
      const { stdout } = await coterie([program, cluster.nodes[1]!.address], {
        program: python,
        env: { PYTHONPATH: generated.path },
      });
      expect(stdout).toMatch(/^\['Käse'\]\nINVALID_ARGUMENT a key has 1 to 4096 bytes/);
      const seen = await cluster.run(["get", "carts", "python"]);
      expect(seen.stdout).toBe("Brot");
    } finally {
      generated.remove();
    }
  },
);
