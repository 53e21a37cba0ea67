import { expect, test } from "vitest";
import { twoGateways } from "./two-gateways.ts";

const world = twoGateways();

/** Sends the request that the refusal of `line` names. */
async function follow(line: string, headers = {}, body?: object): Promise<void> {
  const { detail } = (await world.one.send(line, headers, body)).json;
  const [, method, path] = /(GET|PUT) (\/v1\/[\w/?=]+)/.exec(detail) ?? expect.fail(detail);
  const { status } = await world.one.send(`${method} ${path!.replace("MODE", "lww")}`);
  expect(status, detail).toBeLessThan(300);
}

test("the request that an error names is one of HTTP, and lets the refused request succeed", async () => {
  await world.one.send("PUT dropped?mode=lww");
  await world.one.send("DELETE dropped?confirm=dropped");
  for (const [line, headers, body] of [
    ["GET lww/feed/cursor", {}, undefined],
    ["PUT dropped/keys/a", {}, [1]],
    ["PUT names/keys/a", { "if-none-match": "*" }, [1]],
    ["POST bank/commit", {}, [{ put: "a", value: 1 }]],
  ] as const) {
    await follow(line, headers, body);
    expect((await world.one.send(line, headers, body)).status, line).toBeLessThan(300);
  }
});

test.each([
  ["PUT missing/feed", {}, /GET \/v1\/buckets/],
  ["PUT lww/feed?keep=1ms", {}, /^keep is/],
  ["PUT brief?mode=linearizable&ttl=1h", {}, /^ttl is 3600000ms/],
  ["POST /v1/locks/a?ttl=10ms", {}, /^ttl: .*100ms/],
  ["GET lww/keys/a", { "coterie-bookmark": "x" }, /Coterie-Bookmark: new/],
  ["PUT siblings/keys/a", { "coterie-context": "null" }, /send its Coterie-Context/],
  ["PUT siblings/keys/a", { "coterie-contxt": "a" }, /takes .*Coterie-Context/],
  ["PUT linearizable/keys/a?ifVersion=1", {}, /If-Match/],
  ["DELETE lww", {}, /add \?confirm=… to the URL.*name of the bucket/],
  ["PUT modeless", {}, /add \?mode=siblings\|lww\|types\|linearizable/],
  ["PUT linearizable/keys/a", { "idempotency-key": "k" }, /send its ETag/],
])("the refusal of %s with %j speaks of HTTP", async (line, headers, detail) => {
  expect((await world.one.send(line, headers)).json.detail).toMatch(detail);
});

test("locks work again once an ordinary bucket of their name is dropped, as the error says", async () => {
  expect((await world.one.send("PUT locks/keys/a", {}, [1])).json.detail).toContain("linearizable");
  await world.one.send("PUT locks?mode=lww");
  expect((await world.one.send("POST /v1/locks/b")).json.detail).toMatch(/bucket "locks".*drop it/);
  await world.one.send("DELETE locks?confirm=locks");
  expect((await world.one.send("POST /v1/locks/b")).status).toBe(200);
});
