import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { encodeUtf8 } from "@coterie/core";
import { kvClient } from "@coterie/transport-grpc";
import { Level } from "@coterie/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CoterieProcess, coterie } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";
import { refusingAddress } from "../../support/refusing-address.ts";

const root = join(import.meta.dirname, "../../..");
const STATUS = ["--status-listen", "127.0.0.1:0"];
let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start(3, [...STATUS, "--collect-interval-ms", "100"]);
});

afterAll(() => cluster.stop());

/** The address of metrics and health, from a log. */
function statusAddress(log: string): string {
  const address = /"statusAddress":"([^"]+)"/.exec(log)?.[1];
  if (address === undefined) throw new Error(`no status address in: ${log}`);
  return address;
}

async function scrape(id: string): Promise<string> {
  const response = await fetch(`http://${statusAddress(cluster.log(id))}/metrics`);
  expect(response.headers.get("content-type")).toMatch(/^text\/plain; version=0.0.4/);
  return response.text();
}

/** The sum over these nodes of the samples that begin so. */
async function total(sample: string, of = ["n1", "n2", "n3"]): Promise<number> {
  const texts = await Promise.all(of.map(scrape));
  return texts
    .flatMap((text) => text.split("\n"))
    .filter((line) => line.startsWith(sample))
    .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

const requests = (operation: string, level: string, result: string) =>
  total(
    `coterie_request_duration_seconds_count{operation="${operation}",level="${level}",result="${result}"}`,
  );

test("each request of a client is counted", async () => {
  // The SDK and the command line would ask a second node if the first one is slow.
  const client = kvClient(cluster.node("n1").address, { timeoutMs: PATIENCE_MS });
  const of = (key: string) => ({ bucket: "carts", key: encodeUtf8(key) });
  for (const key of ["a", "b", "c", "d"]) {
    await client.put({ ...of(key), value: encodeUtf8("milk") });
  }
  await client.get(of("a"));
  await client.get(of("nothing"));
  await client.get({ ...of("b"), level: Level.ALL });
  const read = await client.get(of("d"));
  if (read.type !== "ok") throw new Error("the key cannot be read");
  await client.delete({ ...of("d"), context: read.response.context });
  client.close();
  expect(await requests("put", "default", "ok")).toBe(4);
  expect(await requests("delete", "default", "ok")).toBe(1);
  expect(await requests("get", "default", "ok")).toBe(3);
  expect(await requests("get", "all", "ok")).toBe(1);
  expect(await total("coterie_ready ")).toBe(3);
  expect(await total('coterie_members{state="alive",owner="true"}')).toBe(6);
  await eventually(async () => {
    expect(await total("coterie_rows ")).toBe(12);
    expect(await total('coterie_tombstones{reason="grace"}')).toBe(1);
  });
});

test("a request that is forwarded counts only where the client sent it", async () => {
  await cluster.run(["bucket", "create", "single", "--n", "1"]);
  const before = await requests("put", "number", "ok");
  // One node has the key. The two others forward the request.
  for (const { address } of cluster.nodes) {
    const client = kvClient(address, { timeoutMs: PATIENCE_MS });
    const key = encodeUtf8("k");
    expect(await client.put({ bucket: "single", key, w: 1 })).toMatchObject({ type: "ok" });
    client.close();
  }
  expect(await requests("put", "number", "ok")).toBe(before + 3);
  expect(await total('coterie_request_duration_seconds_count{operation="put"')).toBe(4 + 3);
});

test("a transaction counts as one commit, however many keys it has", async () => {
  await eventually(async () => {
    const made = await cluster.run("bucket create bank --mode linearizable".split(" "));
    expect(made.code).toBe(0);
  });
  const stdin = '{"put":"a","value":1} {"put":"b","value":2}';
  expect(await cluster.run(["commit", "bank"], { stdin })).toMatchObject({ code: 0 });
  expect(await requests("commit", "default", "ok")).toBe(1);
});

test("the metrics that the documentation and the alerts name are there", async () => {
  const text = await scrape("n1");
  const named = ["docs/reference/monitoring.md", "monitoring/alerts.yaml"].flatMap(
    (file) => readFileSync(join(root, file), "utf8").match(/\bcoterie_\w+/g) ?? [],
  );
  const missing = new Set(named.filter((name) => !text.includes(`\n${name}`)));
  expect([...missing]).toEqual([]);
  const there = [...text.matchAll(/^# TYPE (coterie_\w+)/gm)].map(([, name]) => name!);
  expect(there.filter((name) => !named.includes(name))).toEqual([]);
});

test("a node that waits for its cluster is alive and not ready, and says why", async () => {
  const directory = temporaryDirectory();
  const where = ["--listen", "127.0.0.1:0", "--data", join(directory.path, "n9"), "--id", "n9"];
  const nobody = await refusingAddress();
  const node = new CoterieProcess(["node", ...where, ...STATUS, "--join", nobody]);
  try {
    const address = await eventually(() => statusAddress(node.stderr));
    expect((await fetch(`http://${address}/livez`)).status).toBe(200);
    await eventually(async () => {
      const ready = await fetch(`http://${address}/readyz`);
      expect(ready.status).toBe(503);
      expect(await ready.text()).toMatch(/belongs to no cluster yet, and 127.0.0.1:\d+ does not/);
    });
    expect(await (await fetch(`http://${address}/metrics`)).text()).toMatch(/\ncoterie_ready 0\n/);
  } finally {
    node.signal("SIGTERM");
    await node.finished;
    directory.remove();
  }
  const served = await fetch(`http://${statusAddress(cluster.log("n1"))}/readyz`);
  expect([served.status, await served.text()]).toEqual([200, "ok\n"]);
});

test("a node does not start when the port for its status is taken", async () => {
  const directory = temporaryDirectory();
  const where = ["--listen", "127.0.0.1:0", "--data", directory.path, "--log-level", "silent"];
  const taken = statusAddress(cluster.log("n1"));
  const refused = await coterie(["node", ...where, "--status-listen", taken]);
  directory.remove();
  expect(refused.code).toBe(4);
  expect(refused.stderr).toMatch(
    /^coterie: status-listen: port \d+ on 127.0.0.1 is already in use/,
  );
});

const hasPromtool = spawnSync("promtool", ["--version"]).status === 0;

test.skipIf(!hasPromtool)(
  "promtool accepts the metrics and the alert rules (skipped without Debian's package prometheus)",
  async () => {
    const promtool = (args: readonly string[], input = "") => {
      const cwd = join(root, "monitoring");
      const { status, stdout, stderr } = spawnSync("promtool", args, {
        ...{ cwd, input },
        encoding: "utf8",
      });
      return { status, said: `${stdout}${stderr}` };
    };
    expect(promtool(["check", "metrics"], await scrape("n1"))).toEqual({ status: 0, said: "" });
    expect(promtool(["check", "rules", "alerts.yaml"])).toMatchObject({ status: 0 });
    expect(promtool(["test", "rules", "alerts.test.yaml"])).toMatchObject({ status: 0 });
  },
);

test("the others tell that a node is dead, and how long they have kept its writes", async () => {
  const living = ["n1", "n2"];
  await cluster.kill("n3");
  await cluster.run(["put", "carts", "late", "milk"]);
  await eventually(async () => {
    expect(await total('coterie_members{state="dead",owner="true"}', living)).toBe(2);
    expect(await total("coterie_open_circuits ", living)).toBe(2);
    expect(await total("coterie_hints ", living)).toBeGreaterThan(0);
    expect(await total("coterie_oldest_hint_age_seconds ", living)).toBeGreaterThan(0);
  });
  await cluster.restart("n3");
  await eventually(async () => {
    expect(await total("coterie_hints ", living)).toBe(0);
    expect(await total("coterie_oldest_hint_age_seconds ", living)).toBe(0);
  });
});
