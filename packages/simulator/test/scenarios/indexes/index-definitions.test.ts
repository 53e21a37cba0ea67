import { isFailure } from "@coterie/node";
import { BucketSchema, create, Error_Code, ErrorSchema } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { IndexedBucket, type Indexes, indexesToWire, MODES } from "./indexed-bucket.ts";

let scenario: Scenario;
let people: IndexedBucket;
afterEach(() => scenario.close());

async function begin(mode: keyof typeof MODES, options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  people = new IndexedBucket(scenario, mode);
}

const everywhere = (): string[] => [
  ...new Set(scenario.cluster.nodes.map(({ id }) => people.indexesAt(id))),
];
const adding = (indexes: Indexes) => ({ addIndexes: indexesToWire(indexes) });
const many = (prefix: string, count: number): Indexes =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [prefix + i, prefix + i]));
const PEOPLE = { ada: { age: 36, city: "Oslo" }, bob: { age: 7, city: "Rome" } };

describe.each(["siblings", "linearizable"] as const)("in a bucket of mode %s", (mode) => {
  it("a program adds the indexes that it declares, and drops none", async () => {
    await begin(mode);
    await people.open("n1", {});
    await people.put("n1", PEOPLE);
    expect(await people.open("n2", { i: "age" })).toBe("i");
    expect(await people.find("n3")).toBe("bob ada");
    expect(await people.open("n3", { j: "city" })).toBe("i j");
    expect(await people.open("n1", {})).toBe("i j");
    expect(await people.open("n1", { i: "city" })).toMatch(
      /^INVALID.*"i" exists with the fields age, not city/,
    );
    scenario.crash("n1", "n2", "n3");
    await scenario.start("n1", "n2", "n3");
    expect(everywhere()).toEqual(["i(age) j(city)"]);
  });

  it("programs that create the bucket with different indexes at once get them all", async () => {
    await begin(mode);
    const opened = ["n1", "n2", "n3"].map((node) => {
      const indexes = indexesToWire({ [node]: "age" });
      return people
        .at(node)
        .clients.define(create(BucketSchema, { name: people.name, mode: MODES[mode], indexes }));
    });
    expect((await people.until(Promise.all(opened))).filter(isFailure)).toEqual([]);
    expect(everywhere()).toEqual(["n1(age) n2(age) n3(age)"]);
  });

  it("a dropped index does not come back with a node that was away, and its name can be used again", async () => {
    await begin(mode);
    await people.open("n1", { i: "age" });
    await people.put("n1", PEOPLE);
    scenario.crash("n3");
    expect(await people.alter("n1", { dropIndexes: ["i"] })).toBe("changed");
    expect(await people.alter("n2", { dropIndexes: ["i"] })).toBe("unchanged");
    scenario.crash("n1", "n2");
    await scenario.start("n3", "n1", "n2");
    await scenario.run(3_000);
    expect(everywhere()).toEqual([""]);
    expect(await people.find("n3")).toMatch(/^INVALID.*has no index "i" \(it has none\)/);
    expect(await people.open("n3", { i: "city" })).toBe("i");
    expect(await people.find("n1")).toBe("ada bob");
    const replacing = { dropIndexes: ["i"], ...adding({ i: "age" }) };
    expect(await people.alter("n1", replacing)).toBe("changed");
    expect(await people.alter("n1", replacing)).toBe("unchanged");
    expect(await people.find("n2")).toBe("bob ada");
  });

  it("a bucket that is emptied keeps its indexes, and one that is created anew has none", async () => {
    await begin(mode);
    await people.open("n1", { i: "age" });
    await people.put("n1", PEOPLE);
    await people.drop("n2", true);
    await people.put("n1", { eve: { age: 1 } });
    expect(await people.find("n3")).toBe("eve");
    scenario.crash("n3");
    await people.drop("n2");
    expect(await people.find("n1")).toMatch(/^BUCKET_UNKNOWN.*was dropped/);
    expect(await people.open("n1", {})).toBe("");
    await scenario.start("n3");
    await scenario.run(3_000);
    expect(everywhere()).toEqual([""]);
  });

  it("whoever may only create the bucket cannot add an index to it", async () => {
    await begin(mode);
    const forbidden = create(ErrorSchema, { code: Error_Code.FORBIDDEN });
    const open = (indexes: Indexes) => {
      const asked = { name: people.name, mode: MODES[mode], indexes: indexesToWire(indexes) };
      return people.until(
        people.at("n1").clients.define(create(BucketSchema, asked), () => forbidden),
      );
    };
    expect([await open({ i: "age" }), await open({ i: "age" })].filter(isFailure)).toEqual([]);
    expect(await open({ i: "age", j: "city" })).toMatchObject({ code: Error_Code.FORBIDDEN });
    expect(everywhere()).toEqual(["i(age)"]);
  });

  it("indexes beyond the limits are refused, and create no bucket", async () => {
    await begin(mode);
    const refusals: [Indexes, string][] = [
      [many("f", 9), "at most 8 indexes"],
      [{ i: "a b c d e" }, "1 to 4 fields"],
      [{ i: "a a" }, "names a field twice"],
      [{ i: "a..b" }, '"a..b" cannot be a field'],
      [{ "by age": "age" }, "cannot name an index"],
    ];
    for (const [indexes, why] of refusals) expect(await people.open("n1", indexes)).toContain(why);
    expect(people.indexesAt("n1")).toMatch(/^BUCKET_UNKNOWN/);
    await people.open("n1", many("f", 8));
    expect(await people.alter("n1", adding({ i: "age" }))).toMatch(/^INVALID.*at most 8 indexes/);
    expect(await people.alter("n1", { dropIndexes: ["f0"], ...adding({ i: "a b c d" }) })).toBe(
      "changed",
    );
  });
});

it("both sides of a cut add indexes, and all of them stay", async () => {
  await begin("lww");
  await people.open("n1", {});
  await people.put("n1", PEOPLE, { w: 3 });
  scenario.isolate("n3");
  await people.open("n1", { ...many("a", 4), i: "age" });
  expect(await people.alter("n2", { w: 3 })).toBe("changed");
  await people.open("n3", { ...many("b", 4), i: "city" });
  expect(await people.find("n3", { r: 1 })).toBe("ada bob");
  scenario.heal();
  await scenario.run(10_000);
  const [names, other] = everywhere();
  expect([names!.split(" ").length, other]).toEqual([9, undefined]);
  expect(await people.find("n1", { fields: ["city"] })).toBe("ada bob");
  expect(await people.find("n1", { fields: ["age"] })).toMatch(
    /^INVALID.*expects age: .*index drop/,
  );
  expect(await people.alter("n1", { r: 1, dropIndexes: ["a0"] })).toBe("changed");
});

it("a field in the syntax of another query language is refused, with advice", async () => {
  await begin("lww");
  const advice = {
    "items[0].sku": "as in items.sku",
    "items[].sku": "as in items.sku",
    "items.*.sku": "as in items.sku",
    "email,at": "without a comma",
    "-at": "in reverse",
    "$.at": 'without "$."',
    "at\t": "a space",
  };
  for (const [i, why] of Object.entries(advice))
    expect(await people.open("n1", { i })).toContain(why);
  expect(await people.open("n1", { i: "weight[kg] first-name $id" })).toBe("i");
  expect(await people.alter("n1", adding({ j: "-at" }))).toMatch(/^INVALID.*in reverse/);
});

it("the state of an index counts its entries and the lists that are too long, also after a crash", async () => {
  await begin("lww", { nodes: 5 });
  const tags = Array.from({ length: 300 }, (_, i) => i);
  const states = async () => {
    await scenario.run(3_000);
    const all = await people.until(people.at("n1").operators.indexStates(people.name));
    return all.map(({ name, entries, longLists }) => `${name} ${entries} ${longLists}`);
  };
  await people.open("n1", { age: "age", typo: "aeg" });
  await people.put("n1", { ...PEOPLE, long: { tags } }, { w: 3 });
  await people.open("n1", { atOnce: "tags" });
  expect(await states()).toEqual(["age 2 0", "atOnce 300 1", "typo 0 0"]);
  await people.alter("n1", { dropIndexes: ["atOnce"] });
  await scenario.run(1_000);
  const nodes = scenario.cluster.nodes.map(({ id }) => id);
  scenario.crash(...nodes);
  await scenario.start(...nodes);
  await people.open("n1", { walked: "tags" });
  expect(await states()).toEqual(["age 2 0", "typo 0 0", "walked 300 1"]);
  await people.put("n1", { long: { tags: [1] } }, { w: 3 });
  expect(await states()).toEqual(["age 2 0", "typo 0 0", "walked 1 0"]);
});

it("a bucket with data types has no indexes", async () => {
  await begin("types");
  expect(await people.open("n1", { i: "age" })).toMatch(/^INVALID.*has data types/);
  await people.open("n1", {});
  expect(await people.alter("n1", adding({ i: "age" }))).toMatch(/^INVALID.*has data types/);
  expect(await people.find("n1")).toMatch(/^INVALID.*has data types/);
});
