import { encodeUtf8 } from "@coterie/core";
import { adminClient } from "@coterie/transport-grpc";
import { afterAll, beforeAll, expect, test } from "vitest";
import { hintsDrained } from "../../failures/on-all-primaries.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

let cluster: MemoryCluster;

/** Five nodes own all partitions, and the sixth owns nothing. */
beforeAll(async () => {
  cluster = await MemoryCluster.start(6, { owners: 5 });
});

afterAll(() => cluster.stop());

async function replicasOf(bucket: string, key: string) {
  const client = adminClient(cluster.nodes[0]!.address);
  const explained = await client.explainKey({ bucket, key: encodeUtf8(key) });
  client.close();
  if (explained.type === "failed") throw new Error(explained.error.message);
  return explained.response.replicas;
}

async function json(...args: string[]) {
  const { code, stdout, stderr } = await cluster.run([...args, "--json"]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return JSON.parse(stdout);
}

test("with all three primaries dead, two fallbacks take puts, gets and deletes; the primaries have them when they return", async () => {
  await json("put", "carts", "bob", "milk");
  await json("add", "baskets", "alice", "milk");
  const primaries = (await replicasOf("carts", "alice")).map(({ nodeId }) => nodeId);
  expect(primaries).toHaveLength(3);
  await cluster.kill(...primaries);

  const put = await json("put", "carts", "alice", "milk");
  expect(put.receipt).toMatchObject({ primaries: 0, required: 2, intersects: false });
  expect(put.receipt.acknowledged).toHaveLength(2);
  for (const { id, address } of cluster.nodes) {
    if (primaries.includes(id)) continue;
    expect((await json("get", "carts", "alice", "--cluster", address)).values).toEqual(["milk"]);
  }
  const ownsNothing = ["--cluster", cluster.node("n6").address];
  await json("delete", "carts", "alice", ...ownsNothing);
  expect((await cluster.run(["get", "carts", "alice"])).code).toBe(3);
  // The replicas that were asked for may have a value, and cannot say so.
  for (const words of [
    ["delete", "carts", "alice"],
    ["remove", "baskets", "alice", "eggs"],
  ]) {
    const { code, stderr } = await cluster.run([...words, "--strict", "--level", "all"]);
    expect({ code, stderr }).toEqual({ code: 4, stderr: expect.stringContaining("strict") });
  }
  await json("put", "carts", "alice", "butter", ...ownsNothing);
  // A new bucket needs a majority, and a node that lacks one does not say which buckets there are.
  for (const line of [
    "put unheard alice bread",
    "bucket show unheard",
    "keys unheard",
    "bucket list",
  ])
    expect(await cluster.run(`${line} --timeout-ms 2000`.split(" ")), line).toMatchObject({
      code: 4,
    });

  const strict = await cluster.run(["put", "carts", "alice", "no", "--strict", "--json"]);
  expect(JSON.parse(strict.stderr).error.message).toContain("strict");

  await cluster.restart(...primaries);
  await cluster.settled();
  await hintsDrained(cluster);
  const sizes = (await replicasOf("carts", "alice")).map(({ versions }) =>
    versions.filter(({ tombstone }) => !tombstone).map(({ valueBytes }) => valueBytes),
  );
  expect(sizes).toEqual(primaries.map(() => ["butter".length]));
  expect((await json("get", "carts", "alice", "--strict")).values).toEqual(["butter"]);
  expect(await cluster.run(["bucket", "show", "unheard"])).toMatchObject({ code: 3 });
});
