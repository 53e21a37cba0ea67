import { expect, test } from "vitest";
import { twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const post = async (query: string, headers = {}, via = world.one) =>
  (await via.send(`POST linearizable/increment?${query}`, headers)).json;

test("twenty callers of two gateways take exactly the stock", async () => {
  await post("key=stock&by=10");
  const takes = Array.from({ length: 20 }, (_, i) =>
    post("key=stock&by=-3&min=0", {}, i % 2 ? world.one : world.other),
  );
  const answers = await Promise.all(takes);
  const refused = answers.filter(({ code }) => code !== undefined);
  const left = answers.filter(({ code }) => code === undefined).map(({ value }) => value);
  expect(left.sort()).toEqual([1, 4, 7]);
  for (const each of refused)
    expect(each).toMatchObject({ status: 409, code: "OUT_OF_RANGE", value: 1, inDoubt: false });
  expect((await world.one.send("GET linearizable/keys/stock")).json).toBe(1);
});

test("a group, a time to live and a fence reach the key", async () => {
  const endMs = Date.now() + 36_500 * 86_400_000;
  await post("key=k&group=g&ttl=36500d&fence=5");
  const { headers } = await world.one.send("GET linearizable/keys/k?group=g");
  expect(Date.parse(`${headers["coterie-expires-at"]}`)).toBeCloseTo(endMs, -5);
  expect(await post("key=k&group=g&fence=4")).toMatchObject({ code: "FENCED" });
});

test("a refusal says when its number expires, if it does", async () => {
  const refusal = async (query: string) => {
    await post(query);
    return world.one.send(`POST linearizable/increment?${query}`);
  };
  const { json, headers } = await refusal("key=credits&max=1&ttl=365d");
  const read = await world.one.send("GET linearizable/keys/credits");
  const expiresAt = read.headers["coterie-expires-at"];
  expect(json).toMatchObject({ status: 409, retryable: false, expiresAt });
  expect(Number(headers["retry-after"])).toBeCloseTo(365 * 86_400, -2);
  const lasting = await refusal("key=seats&max=1");
  expect(lasting.json.code).toBe("OUT_OF_RANGE");
  expect(lasting.headers).not.toHaveProperty("retry-after");
});

test("with an Idempotency-Key, a repeat at another gateway has the same answer", async () => {
  const { version } = await post("key=ticket&by=0");
  const send = (id: string, via = world.one) =>
    post(`key=ticket&max=2&since=${version}`, { "idempotency-key": id }, via);
  expect([(await send("a")).value, (await send("b")).value]).toEqual([1, 2]);
  expect(await send("c")).toMatchObject({ code: "OUT_OF_RANGE" });
  await post("key=ticket&by=-2");
  expect(await send("a", world.other)).toMatchObject({ value: 1 });
  expect(await send("c", world.other)).toMatchObject({ code: "OUT_OF_RANGE", value: 2 });
  expect((await world.one.send("GET linearizable/keys/ticket")).json).toBe(0);
});

test("what cannot be counted is refused with the reason", async () => {
  await world.one.send("PUT linearizable/keys/text", {}, "five");
  expect(await post("key=text")).toMatchObject({ status: 409, code: "NOT_A_NUMBER" });
  expect(await post("key=n", { "idempotency-key": "a" })).toMatchObject({ status: 422 });
  for (const query of ["by=1.5", "since=1", "min=2&max=1"])
    expect(await post(`key=n&${query}`), query).toMatchObject({ status: 400 });
  expect((await world.one.send("POST lww/increment?key=n")).json.detail).toContain("linearizable");
  expect((await world.one.send("GET linearizable/keys/n")).status).toBe(404);
});
