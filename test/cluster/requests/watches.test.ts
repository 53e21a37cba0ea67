import { kvClient } from "@coterie/transport-grpc";
import { afterAll, assert, beforeAll, expect, onTestFinished, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

const PATIENT = { timeout: 15_000 };
let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
  await cluster.run(["bucket", "create", "notes", "--mode", "lww"]);
});
afterAll(() => cluster.stop());

function follow(...args: string[]): CoterieProcess {
  const running = new CoterieProcess([...args, "--follow"], {
    env: { COTERIE_CLUSTER: cluster.addresses },
  });
  onTestFinished(() => running.signal("SIGKILL"));
  return running;
}

test("a plain gRPC get waits for a change", async () => {
  const client = kvClient(cluster.nodes[0]!.address);
  onTestFinished(() => client.close());
  const get = async (wait: object) => {
    const result = await client.get(
      { bucket: "notes", key: Buffer.from("plain"), wait },
      { timeoutMs: 20_000 },
    );
    assert(result.type === "ok");
    return result.response;
  };
  const { digest } = await get({});
  const waiting = get({ digest });
  expect(await get({ digest, waitMs: 200 })).toMatchObject({ unchanged: true });
  await cluster.run(["put", "notes", "plain", "new"]);
  expect(await waiting).toMatchObject({ unchanged: false, siblings: [{}] });
});

test("--follow refuses what cannot be watched", async () => {
  for (const args of [
    ["range", "notes", "g", "--limit", "1001"],
    ["get", "notes", "k", "--r", "9"],
  ])
    expect(await cluster.run([...args, "--follow"])).toMatchObject({ code: 2, stdout: "" });
});

test("get and range print each state, also after their node was killed", async () => {
  const key = ["notes", "k", "--group", "g"];
  const [text, json, page] = [
    follow("get", ...key),
    follow("get", ...key, "--json"),
    follow("range", "notes", "g", "--json"),
  ];
  await Promise.all([text.firstLine(), page.firstLine()]);
  await cluster.kill(JSON.parse(await json.firstLine()).receipt.coordinator);
  await cluster.run(["put", ...key, "two\nlines"]);
  await expect.poll(() => text.stdout, PATIENT).toMatch(/^\(absent\)\ntwo.+lines\n$/);
  const pages = () =>
    page.stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  await expect
    .poll(pages, PATIENT)
    .toMatchObject([
      { entries: [], more: false },
      { entries: [{ key: "k", values: ["two\nlines"] }] },
    ]);
});
