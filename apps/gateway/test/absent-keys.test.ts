import { testCluster } from "@coterie/testing";
import { expect, test } from "vitest";
import { Gateway } from "../src/index.ts";
import { Client } from "./two-gateways.ts";

test("an absent key is a plain 404 only if enough primaries have said so", async () => {
  await using cluster = await testCluster({ nodes: 5 });
  const carts = cluster.store.bucket("carts", { mode: "lww" });
  await carts.put("bob", 1, { level: "all" });
  const [left, ...gone] = (await carts.get("ada", { level: "all" })).receipt.acknowledged;
  const store = await cluster.via(left!);
  const gateway = await Gateway.start({
    store,
    host: "127.0.0.1",
    port: 0,
    version: "1.0.0",
    onFault: () => {},
  });
  const client = new Client(gateway);
  const get = async (query = "") => (await client.send(`GET carts/keys/ada${query}`)).json;
  const read = async (query = "") =>
    (await client.send(`POST carts/read${query}`, {}, [{ key: "ada" }])).json;
  try {
    expect(await get()).toMatchObject({ status: 404, detail: "the key has no value" });
    expect(await get("?level=one")).toMatchObject({ status: 404, unsure: true });
    expect((await read()).entries[0]).not.toHaveProperty("unsure");
    expect((await read("?level=one")).entries).toMatchObject([{ kind: "absent", unsure: true }]);
    for (const id of gone) cluster.crash(id);
    expect(await get()).toMatchObject({ status: 503, retryable: true, unsure: true });
    expect(await read()).toMatchObject({ status: 503, unsure: true });
  } finally {
    await gateway.close();
  }
});
