// Indexes of which several fields lead into lists.
import { encodeUtf8 } from "@coterie/core";
import { create, Encoding, Error_Code, PutRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { IndexedBucket, type MODES } from "./indexed-bucket.ts";

const ORDERS = {
  one: {
    items: [
      { sku: "milk", n: 1 },
      { sku: "tea", n: 5 },
    ],
  },
  two: { items: [{ sku: "milk", n: 3 }] },
};
const BY_ITEM = { i: "items.sku items.n" };
const MILK = { equals: ['"milk"'] };

let scenario: Scenario;
let orders: IndexedBucket;
afterEach(() => scenario.close());

async function begin(mode: keyof typeof MODES, options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  orders = new IndexedBucket(scenario, mode);
}

const range = (length: number): number[] => [...Array(length).keys()];

it.each(["siblings", "lww", "linearizable"] as const)(
  "a query finds the fields of one item together (%s)",
  async (mode) => {
    await begin(mode);
    await orders.open("n1", BY_ITEM);
    await orders.put("n1", ORDERS);
    await scenario.run(1_000);
    expect(await orders.find("n2", MILK)).toBe("one two");
    expect(await orders.find("n2", { ...MILK, from: "2" })).toBe("two");
    expect(await orders.find("n2", { reverse: true, limit: 1 })).toBe("one two");
  },
);

it.each(["lww", "linearizable"] as const)(
  "a put with two different lists is refused (%s)",
  async (mode) => {
    await begin(mode);
    await orders.open("n1", { i: "a b" });
    const value = encodeUtf8('{"a":[1],"b":[2]}');
    const put = { bucket: orders.name, key: encodeUtf8("k"), value, encoding: Encoding.JSON };
    const answer = orders.at("n1").clients.serve("put", create(PutRequestSchema, put));
    expect(await orders.until(answer)).toMatchObject({
      code: Error_Code.INVALID,
      message: expect.stringContaining("lead into different lists"),
    });
  },
);

it("different lists that were stored before the index are found by each combination", async () => {
  await begin("lww");
  await orders.open("n1", {});
  await orders.put("n1", { k: { a: [1, 2], b: [3, 4] } });
  await orders.open("n1", { i: "a b" });
  await scenario.run(3_000);
  expect(await orders.find("n2", { equals: ["2", "3"] })).toBe("k");
  const [state] = await orders.until(orders.at("n1").operators.indexStates(orders.name));
  expect(state).toMatchObject({ ready: true, entries: 4, longLists: 1 });
});

it("a query names a key with too many combinations, until that key is changed", async () => {
  await begin("lww");
  await orders.open("n1", {});
  await orders.put("n1", { "g/huge": { a: range(200), b: range(200) }, k: { a: 1, b: 1 } });
  await orders.open("n1", { i: "a b" });
  await scenario.run(3_000);
  expect(await orders.find("n2", { equals: ["1"] })).toMatch(
    /^INVALID.*the key "huge" of the group "g".*more than 10000 combinations/,
  );
  await orders.put("n1", { "g/huge": { a: range(200), b: 0 } }, { w: 3 });
  expect(await orders.find("n2", { equals: ["1"] })).toBe("g/huge k");
});
