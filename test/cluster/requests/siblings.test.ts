import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { WriteOptions } from "@coterie/client";
import { encodeUtf8 } from "@coterie/core";
import { kvClient, type UnaryClient } from "@coterie/transport-grpc";
import { Encoding, type GetResponse, type KvService } from "@coterie/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

type Kv = UnaryClient<typeof KvService>;

let cluster: MemoryCluster;
let clients: Kv[];

beforeAll(async () => {
  cluster = await MemoryCluster.start();
  clients = cluster.nodes.map(({ address }) => kvClient(address, { timeoutMs: 20_000 }));
});

afterAll(async () => {
  for (const client of clients) client.close();
  await cluster.stop();
});

const bucket = "carts";

async function get(client: Kv, key: string): Promise<GetResponse> {
  const result = await client.get({ bucket, key: encodeUtf8(key), timeoutMs: 20_000 });
  if (result.type === "failed") throw new Error(result.error.message);
  return result.response;
}

/** Returns the context of the put. */
async function put(
  client: Kv,
  key: string,
  value: string,
  context: Uint8Array,
): Promise<Uint8Array> {
  const request = { bucket, key: encodeUtf8(key), value: encodeUtf8(value), context };
  const options = { encoding: Encoding.UTF8, timeoutMs: 20_000 };
  const result = await client.put({ ...request, ...options });
  if (result.type === "failed") throw new Error(result.error.message);
  return result.response.context;
}

function values({ siblings }: GetResponse): string[] {
  return siblings.map(({ value }) => Buffer.from(value).toString()).sort();
}

const nothing = new Uint8Array(0);

test("a put's own context never erases a sibling that its writer has not seen", async () => {
  const [a, b, c] = clients as [Kv, Kv, Kv];
  await put(b, "bob", "unseen", nothing);
  const first = await put(a, "bob", "mine, 1", nothing);
  await put(a, "bob", "mine, 2", first);
  expect(values(await get(c, "bob"))).toEqual(["mine, 2", "unseen"]);
});

test("put says when it has left siblings, and --replace leaves none", async () => {
  const run = (...more: string[]) => cluster.run(["put", bucket, "typed", ...more, "--w", "3"]);
  expect((await run("milk")).stderr).toBe("");
  await eventually(async () => expect((await run("eggs")).stderr).toMatch(/\d values .*--replace/));
  expect((await run("tea", "--replace")).stderr).toBe("");
  expect(values(await get(clients[0]!, "typed"))).toEqual(["tea"]);
});

test("100 clients doing 10 read-then-put rounds on one key leave at most 100 siblings, and one after a resolve", async () => {
  const rounds = async (client: Kv, name: number): Promise<void> => {
    for (let round = 0; round < 10; round++) {
      const { context } = await get(client, "hot");
      await put(client, "hot", `${name}-${round}`, context);
    }
  };
  await Promise.all(
    Array.from({ length: 100 }, (_, name) => rounds(clients[name % clients.length]!, name)),
  );
  const found = await get(clients[0]!, "hot");
  expect(found.siblings.length).toBeGreaterThanOrEqual(1);
  expect(found.siblings.length).toBeLessThanOrEqual(100);
  await put(clients[1]!, "hot", "settled", found.context);
  for (const client of clients) expect(values(await get(client, "hot"))).toEqual(["settled"]);
});

test("of 200 records of one key that are imported at once, none is called failed and is stored", async () => {
  const records = Array.from({ length: 200 }, (_, n) => JSON.stringify({ id: "crowded", n }));
  const file = join(cluster.directory, "crowded.ndjson");
  writeFileSync(file, `${records.join("\n")}\n`);
  const options = ["--key", "id", "--timeout-ms", "60000", "--json"];
  const { stdout } = await cluster.run(["import", bucket, file, ...options]);
  const { written, failed, inDoubt = 0 } = JSON.parse(stdout);
  const { siblings } = await get(clients[0]!, "crowded");
  // A key takes 128 siblings.
  expect(failed).toBeGreaterThan(0);
  expect(siblings.length).toBeGreaterThanOrEqual(written);
  expect(siblings.length).toBeLessThanOrEqual(written + inDoubt);
});

test("a retry from another process that meets too many siblings is in doubt, a first attempt has failed", async () => {
  // Below the limit, the key would take the write.
  const { siblings } = await get(clients[0]!, "crowded");
  for (let n = siblings.length; n < 128; n++)
    await put(clients[0]!, "crowded", `${n}`, new Uint8Array());
  const everywhere = { bucket, key: encodeUtf8("crowded"), r: 3, monotonic: true };
  expect((await clients[0]!.get(everywhere)).type).toBe("ok");
  const store = await cluster.connect();
  const write = (options: WriteOptions): Promise<unknown> =>
    store.bucket(bucket).put("crowded", "one more", "unseen", options);
  try {
    await expect(write({ operationId: "5".repeat(32) })).rejects.toMatchObject({
      code: "INVALID",
      inDoubt: true,
      retryable: false,
    });
    await expect(write({ operationId: "6".repeat(32), firstAttempt: true })).rejects.toMatchObject({
      code: "INVALID",
      inDoubt: false,
    });
  } finally {
    store.close();
  }
});

test("plain gRPC and coterie range read a group in order, with all siblings", async () => {
  const group = encodeUtf8("alice");
  for (const [key, value] of [
    ["b", "tea"],
    ["a", "two\nlines"],
    ["b", "tea"],
    ["c", "jam"],
  ] as const) {
    const groupedKey = { group, key: encodeUtf8(key) };
    await clients[0]!.put({
      bucket,
      groupedKey,
      value: encodeUtf8(value),
      encoding: Encoding.UTF8,
    });
  }
  expect(await clients[1]!.getRange({ bucket, group, limit: 2 })).toMatchObject({
    response: { entries: [{ siblings: [{}] }, { siblings: [{}, {}] }] },
  });
  const range = (...flags: string[]) => cluster.run(["range", bucket, "alice", ...flags]);
  const first = await range("--reverse", "--limit", "2");
  expect(first).toMatchObject({ code: 4, stdout: "c\tjam\nb\ttea\nb\ttea\n" });
  expect(first.stderr).toContain('key "b" has 2 values');
  expect((await range("--reverse", "--limit", "1")).stderr).toContain(
    "--reverse --limit 1 --after c",
  );
  const rest = await range("--reverse", "--after", "b", "--json");
  expect(JSON.parse(rest.stdout)).toMatchObject({ key: "a", values: ["two\nlines"] });
  expect(await range("--limit", "0")).toMatchObject({ code: 2, stdout: "" });
  for (const nothing of [
    ["--from", "b", "--to", "a"],
    ["--to", ""],
  ])
    expect(await range(...nothing)).toMatchObject({ code: 0, stdout: "" });
});
