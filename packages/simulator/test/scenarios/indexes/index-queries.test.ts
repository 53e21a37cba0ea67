import { ByteWriter, compareBytes, encodeUtf8, type NodeId, xxh64 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { cutTerm, encodeRowKey, termRangeOf, VIEW } from "@coterie/shard-engine";
import {
  CommitKey_Action,
  CommitRequestSchema,
  create,
  Encoding,
  ExplainKeyRequestSchema,
  GetRequestSchema,
  type GetTopologyResponse,
  Level,
  Regions,
} from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { IndexedBucket, keysOf, type MODES, type Query } from "./indexed-bucket.ts";

let scenario: Scenario;
let people: IndexedBucket;
afterEach(() => scenario.close());

async function begin(
  mode: keyof typeof MODES,
  fields = "age",
  options: ScenarioOptions = {},
): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  people = new IndexedBucket(scenario, mode);
  expect(await people.open(scenario.cluster.nodes[0]!.id, { i: fields })).toBe("i");
}

const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
/** The keys k0, k1, … with their numbers as ages. */
const aged = (count: number, more = {}) =>
  Object.fromEntries(numbers(count).map((age) => [`k${age}`, { age, ...more }]));
const all = (count: number): string => Object.keys(aged(count)).join(" ");
const reversed = (keys: string): string => keys.split(" ").reverse().join(" ");

/** The keys come in this order, whatever the size of the pages, and in reverse. */
async function expectOrder(node: NodeId, keys: string, query: Query = {}): Promise<void> {
  for (const limit of [1, 3, 100]) {
    expect(await people.find(node, { ...query, limit })).toBe(keys);
    expect(await people.find(node, { ...query, limit, reverse: true })).toBe(reversed(keys));
  }
}

/** n3 misses what `write` does. Afterwards it runs with n2 alone, and has not caught up. */
async function behindTheBackOfN3(write: () => Promise<void>): Promise<void> {
  await scenario.run(1_000);
  scenario.crash("n3");
  await write();
  scenario.crash("n1");
  await scenario.start("n3");
  await scenario.run(200);
}

describe.each(["siblings", "lww", "linearizable"] as const)("in a bucket of mode %s", (mode) => {
  it("equal fields and bounds find the keys of all groups in order, at any node", async () => {
    await begin(mode, "home.city age", { nodes: 5 });
    const of = (city: string, age: unknown) => ({ home: { city }, age });
    await people.put("n1", {
      a: of("Oslo", 30),
      "g/b": of("Oslo", 4),
      c: of("Oslo", -1.5),
      d: of("Oslo", "old"),
      e: of("Osaka", 30),
      f: of("Rome", 30),
      g: { age: 30 },
      h: of("Oslo", null),
    });
    await people.put("n1", { text: of("Oslo", 5) }, { encoding: Encoding.UTF8 });
    const equals = ['"Oslo"'];
    await expectOrder("n2", "e c g/b a d f");
    await expectOrder("n3", "c g/b a d", { equals });
    await expectOrder("n4", "g/b a", { equals, from: "4" });
    await expectOrder("n5", "c g/b", { equals, to: "30" });
    await expectOrder("n1", "e c g/b a d", { prefix: '"Os"' });
    await expectOrder("n1", "a", { equals: ['"Oslo"', "3e1"] });
    await people.delete("n2", "a");
    await expectOrder("n1", "c g/b d", { equals });
  });

  it("a key that one replica has missed is found, and one whose entry is stale is not", async () => {
    await begin(mode);
    await people.put("n1", aged(4));
    await behindTheBackOfN3(async () => {
      await people.put("n1", { late: { age: 1.5 } });
      await people.delete("n1", "k2");
    });
    expect(await people.find("n3", { strict: true })).toBe("k0 k1 late k3");
  });

  it("a value that has expired is neither found nor read", async () => {
    await begin(mode);
    await people.put("n1", aged(2));
    await people.put("n1", { brief: { age: 0.5 } }, { ttlMs: 2_000 });
    expect(await people.find("n1")).toBe("k0 brief k1");
    await scenario.run(5_000);
    expect(await people.find("n1")).toBe("k0 k1");
    expect((await people.page("n1")).lookedAt).toBe(2);
  });

  it("a value that is written again with a later expiry is found until then", async () => {
    await begin(mode);
    await scenario.run(3_000);
    for (const ttlMs of [50, 20_000]) await people.put("n1", aged(1), { ttlMs });
    for (const ms of [100, 2_000]) {
      await scenario.run(ms);
      expect(await people.find("n1")).toBe("k0");
    }
  });

  it("a fast clock hides no value, and a slow one shows an expired value as long as its gets do", async () => {
    await begin(mode);
    await people.put("n1", { brief: { age: 1 } }, { ttlMs: 20_000 });
    scenario.machine("n2").clock.offsetMs = 45_000;
    scenario.machine("n3").clock.offsetMs = -45_000;
    await scenario.run(10_000);
    for (const node of ["n1", "n2", "n3"]) expect(await people.find(node)).toBe("brief");
    await scenario.run(15_000);
    for (const node of ["n1", "n2"]) expect(await people.find(node)).toBe("");
    const get = create(GetRequestSchema, { bucket: people.name, key: encodeUtf8("brief") });
    const got = await people.until(people.at("n3").clients.serve("get", get));
    expect(got).toMatchObject({ siblings: { length: (await people.page("n3")).matches.length } });
    await scenario.run(45_000);
    expect(await people.find("n3")).toBe("");
  });

  it("a cursor outlasts restarts and a ring change, and queries are whole in each of its phases", async () => {
    await begin(mode, "age", { nodes: 6, owners: 3 });
    await people.put("n1", aged(60));
    const { next: after } = await people.page("n1", { limit: 50 });
    expect(await scenario.changeRing("n1", JOIN)).not.toMatch(/refused/);
    const phases = new Set<string>();
    do {
      phases.add(scenario.cluster.ring.record.phase);
      expect(await people.find("n2", { strict: true })).toBe(all(60));
      await scenario.run(50);
    } while (scenario.cluster.ring.record.phase !== "stable");
    expect([...phases]).toEqual(["joining", "switched"]);
    scenario.crash("n1", "n2", "n3", "n4", "n5", "n6");
    await scenario.start("n1", "n2", "n3", "n4", "n5", "n6");
    await scenario.run(5_000);
    expect(await people.find("n5", { after })).toBe(all(60).split(" ").slice(50).join(" "));
  });

  it("explain shows the terms that each replica has", async () => {
    await begin(mode, "tags age");
    await people.put("n1", { a: '{"tags":["x",true],"age":12345678901234567890}' });
    await scenario.run(100);
    const request = create(ExplainKeyRequestSchema, { bucket: people.name, key: encodeUtf8("a") });
    const explained = await people.until(people.at("n1").operators.explain(request));
    const terms = ['["x",12345678901234567890]', "[true,12345678901234567890]"];
    expect(explained).toMatchObject({
      replicas: Array(3).fill({ indexes: [{ index: "i", terms }] }),
    });
    await people.put("n1", { b: { tags: ["x"], age: null } });
    await scenario.run(100);
    const ofB = { ...request, key: encodeUtf8("b") };
    expect(await people.until(people.at("n1").operators.explain(ofB))).toMatchObject({
      replicas: Array(3).fill({ indexes: [{ terms: [], whyNone: 'the field "age" is null' }] }),
    });
  });
});

const JOIN = {
  kind: "join",
  nodes: ["n4", "n5", "n6"].map((id) => ({ id, weight: 1, zone: "" })),
} as const;

describe("each key comes once and in its place", () => {
  it("although a replica has its entry elsewhere", async () => {
    await begin("lww");
    await people.put("n1", aged(6));
    await behindTheBackOfN3(() => people.put("n1", { k0: { age: 4.5 }, k5: { age: 0.5 } }));
    expect(await people.find("n3", { limit: 2 })).toBe("k5 k1 k2 k3 k4 k0");
  });

  it("although a list gives it several entries", async () => {
    await begin("lww");
    await people.put("n1", { a: { age: [1, 5, 9] }, b: { age: [2, 3] }, c: { age: [4, 4, 7] } });
    for (const limit of [1, 100]) {
      expect(await people.find("n1", { limit })).toBe("a b c");
      expect(await people.find("n1", { limit, from: "3" })).toBe("b c a");
      expect(await people.find("n1", { limit, reverse: true })).toBe("a c b");
    }
  });

  it("although it has siblings, which all come with it", async () => {
    await begin("siblings");
    await people.put("n1", aged(4));
    await people.put("n2", { k0: { age: 9 }, k3: { age: 0.5 }, k2: {} });
    for (const limit of [1, 100]) {
      expect(await people.find("n1", { limit })).toBe("k0 k3 k1 k2");
      expect(await people.find("n1", { limit, reverse: true })).toBe("k0 k3 k2 k1");
    }
    const { matches } = await people.page("n1", { equals: ["2"] });
    expect(matches.map(({ entry }) => entry!.siblings.length)).toEqual([2]);
  });

  it("although a sibling appears behind the cursor", async () => {
    await begin("siblings");
    await people.put("n1", aged(4));
    const { next: after } = await people.page("n1", { limit: 2 });
    await people.put("n2", { k3: { age: 0.5 } });
    expect(await people.find("n1", { after })).toBe("k2 k3");
  });

  it("although hundreds of keys have the same long text", async () => {
    await begin("lww", "url age");
    const url = "茶 ".repeat(500);
    await people.put("n1", aged(200, { url }));
    const page = await people.page("n1", { equals: [`"${url}"`], reverse: true, limit: 3 });
    expect([keysOf(page), page.lookedAt]).toEqual([["k199", "k198", "k197"], 3]);
    expect(page.next.length).toBeLessThan(100);
  });

  it.each([0, 1_100])("although long texts differ only after %i characters", async (alike) => {
    await begin("lww", "url");
    for (const i of numbers(5))
      await people.put("n1", { [`k${i}`]: { url: `${"/".repeat(alike)}${10 + i}`.padEnd(9_000) } });
    await expectOrder("n1", all(5));
    expect((await people.page("n1", { limit: 3 })).next.length).toBeLessThan(alike + 100);
  });

  it("although its date has another form, unless the query compares it with other text", async () => {
    await begin("lww", "at");
    await people.put("n1", {
      a: { at: "2030-03-02T00:30:00+14:00" },
      b: { at: "2030-03-01T11:00:00Z" },
      c: { at: "2030-03-01T11:00:00.000500+00:00" },
      d: { at: "2030-03-01T11:00:00.001Z" },
      e: { at: "2030-03-02" },
    });
    const eleven = '"2030-03-01T11:00:00.000Z"';
    await expectOrder("n1", "a b c d e");
    await expectOrder("n1", "a", { to: eleven });
    await expectOrder("n1", "b c", { equals: [eleven] });
    await expectOrder("n1", "e a", { prefix: '"2030-03-02"' });
    await expectOrder("n1", "e", { equals: ['"2030-03-02"'] });
  });

  it("although its part number looks like a month, if an empty prefix asks for text", async () => {
    await begin("lww", "part");
    const parts = { a: "1000-01", b: "1000-01-001", c: "1000-01-01", d: "1000-01-010" };
    for (const [key, part] of Object.entries(parts)) await people.put("n1", { [key]: { part } });
    await expectOrder("n1", "a b c d", { prefix: '""' });
  });

  it("although its term begins like many others", async () => {
    await begin("lww", "url age");
    const url = "/".repeat(300);
    await people.put("n1", { a: { url: "", age: 0 }, z: { url: "z", age: 0 } });
    await people.put("n1", { ...aged(12, { url }), y: { url: `${url}y`, age: 0 } });
    await expectOrder("n1", `a ${all(12)} y z`);
    await expectOrder("n1", "k3 k4", { equals: [`"${url}"`], from: "3", to: "5" });
  });

  it("and still comes once if hundreds of terms begin alike", async () => {
    await begin("lww", "url age");
    await people.put("n1", aged(400, { url: "/".repeat(300) }));
    const found = await people.find("n1", { limit: 70 });
    expect(found.split(" ").sort()).toEqual(all(400).split(" ").sort());
  });
});

it("a write that one replica alone has is found once it has reached the others", async () => {
  await begin("lww");
  await scenario.run(1_000);
  scenario.crash("n2", "n3");
  await people.put("n1", { lone: { age: 1 } }, { w: 1 });
  scenario.crash("n1");
  await scenario.start("n2", "n3");
  await scenario.run(3_000);
  expect(await people.find("n2", { strict: true })).toBe("");
  await scenario.start("n1");
  await scenario.run(30_000);
  scenario.crash("n1");
  expect(await people.find("n2", { strict: true })).toBe("lone");
});

describe("a page", () => {
  // A monotonic query gets each key after it has read the entries.
  it.each(["linearizable", "lww"] as const)(
    "has a key that is edited between the reads of its entry and of its value, if %s",
    async (mode) => {
      await begin(mode);
      await people.put("n1", aged(100));
      for (const age of [100, 101, 102]) {
        const asking = people.ask("n1", { limit: 1_000, monotonic: mode === "lww" });
        await people.put("n2", { k99: { age } });
        expect(await people.until(asking)).toMatchObject({ matches: { length: 100 } });
      }
    },
  );

  it("goes only as far as every answer is complete", async () => {
    await begin("lww");
    await people.put("n1", { k0: { age: 0 }, k8: { age: 8 }, k9: { age: 9 } });
    await behindTheBackOfN3(async () => {
      await people.put("n1", aged(8));
      await people.put("n1", { k0: { age: numbers(30).map((i) => i / 30) } });
    });
    expect(await people.find("n2", { limit: 3 })).toBe(all(10));
  });

  it("is empty if no value can lie between its bounds", async () => {
    await begin("lww");
    await people.put("n1", aged(5));
    for (const reverse of [false, true])
      expect(await people.find("n2", { from: "3", to: "1", reverse })).toBe("");
  });

  it("ends early among entries of keys that came before, and the query goes on", async () => {
    await begin("lww");
    const twice = numbers(2_200).map((age) => [`k${age}`, { age: [age, 5_000 + age] }]);
    await people.put("n1", { ...Object.fromEntries(twice), last: { age: 9_999 } });
    let next: Uint8Array = new Uint8Array();
    for (const limit of [1_000, 1_000, 200])
      ({ next } = await people.page("n1", { limit, after: next }));
    const { matches, next: after, lookedAt } = await people.page("n1", { after: next });
    expect([matches.length, after.length > 0, lookedAt < 2_200]).toEqual([0, true, true]);
    expect(await people.find("n1", { after })).toBe("last");
  });

  it("ends early among large values, and reads few that it does not return", async () => {
    await begin("lww");
    await people.put("n1", aged(20, { photo: "x".repeat(400_000) }));
    await people.page("n1");
    const { matches, lookedAt } = await people.page("n1");
    expect([matches.length, lookedAt]).toEqual([3, 3]);
    expect(await people.find("n1", { keysOnly: true })).toBe(all(20));
  });

  it("names a key whose siblings are too large for it, if one of them matches", async () => {
    await begin("siblings", "age", { nodes: 5, hintBytesMax: 1 << 24, timeoutMs: 10_000 });
    for (const { id } of scenario.cluster.nodes) scenario.isolate(id);
    await scenario.run(10_000);
    for (const age of numbers(8))
      await people.put(`n${1 + (age % 5)}`, { big: { age, photo: "x".repeat(1e6) } }, { w: 1 });
    scenario.heal();
    await scenario.run(30_000);
    for (const equals of [["0"], ["7"]]) {
      const { matches } = await people.page("n1", { equals });
      expect(matches).toMatchObject([{ entry: { tooLarge: true, siblings: [] } }]);
    }
  });

  it("shows a transaction that is acknowledged, although its intents are still there", async () => {
    let intents = 0;
    await begin("linearizable", "age", { nodes: 5 });
    await people.put("n1", aged(8));
    const keys = numbers(8).map((i) => ({
      action: CommitKey_Action.PUT,
      key: encodeUtf8(`k${i}`),
      value: encodeUtf8(`{"age":${100 - i}}`),
      encoding: Encoding.JSON,
    }));
    const request = create(CommitRequestSchema, { bucket: people.name, keys });
    const crash = (answer: object): boolean => {
      scenario.crash("n1");
      return isFailure(answer);
    };
    expect(await people.until(people.at("n1").clients.commit(request).then(crash))).toBe(false);
    for (const { key } of keys) {
      const asked = create(ExplainKeyRequestSchema, { bucket: people.name, key });
      const explained = await people.until(people.at("n2").operators.explain(asked));
      if (!isFailure(explained) && explained.replicas.some(({ intent }) => intent)) intents++;
    }
    expect(intents).toBeGreaterThan(0);
    expect(await people.find("n2", { from: "50" })).toBe(reversed(all(8)));
    expect(await people.find("n2", { to: "50" })).toBe("");
  });
});

/** A cursor of the index on "url" and "age" as release 0.6.0 has made it, for a query without bounds. */
function cursorOfFirstFormat(edge: Uint8Array, reverse: boolean): Uint8Array {
  const body = new ByteWriter().uint8(1).block(edge).finish();
  const { from, to } = termRangeOf({ equals: [] }, VIEW.firstFormat);
  const query = new ByteWriter()
    .block((people.at("n1").clients.topology() as GetTopologyResponse).clusterId)
    .block(encodeUtf8(JSON.stringify([people.name, 0, ["url", "age"], reverse])))
    .block(from)
    .block(to)
    .finish();
  const { high, low } = xxh64(new ByteWriter().block(query).raw(body).finish());
  return new ByteWriter().raw(body).uint32(high).uint32(low).finish();
}

it("a stored cursor of the first format goes on, also from among terms that were cut alike", async () => {
  await begin("lww", "url age");
  const url = "/".repeat(300);
  await people.put("n1", { ...aged(200, { url }), z: { url: "z", age: 0 } });
  const rowOf = (key: string): Uint8Array => encodeRowKey(people.name, encodeUtf8(key));
  const term = cutTerm(termRangeOf({ equals: [url] }).from);
  const edge = Uint8Array.of(...term, 0, ...rowOf("k7"));
  const keys = all(200).split(" ");
  const before = keys.filter((key) => compareBytes(rowOf(key), rowOf("k7")) < 0);
  const ahead = keys.filter((key) => !before.includes(key));
  const rest = (reverse: boolean): Promise<string> =>
    people.find("n2", { reverse, limit: 30, after: cursorOfFirstFormat(edge, reverse) });
  expect(await rest(false)).toBe([...ahead, "z"].join(" "));
  expect(await rest(true)).toBe(before.toReversed().join(" "));
});

describe("the owners that a query asks", () => {
  it("are R in each cell, and others take the place of one that hangs", async () => {
    await begin("lww", "age", { nodes: 9 });
    await people.put("n1", aged(40));
    const { receipt } = await people.page("n1", { strict: true });
    expect([receipt!.acknowledged.length, receipt!.intersects]).toEqual([6, true]);
    scenario.machine(receipt!.acknowledged.find((id) => id !== "n1")!).pause();
    const beganMs = scenario.world.time.monotonicMs();
    expect(await people.find("n1", { equals: ["99"] })).toBe("");
    expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(200);
    expect(await people.find("n1", { timeoutMs: 5_000 })).toBe(all(40));
  });

  it("are those of its region, of each region, or of the home", async () => {
    await begin("lww", "age", { regions: { eu: 3, us: 3 } });
    const [near, far] = ["eu1", "us1"];
    scenario.cutRegion("us");
    await people.put(far, aged(3), { strict: true });
    expect(await people.find(far, { strict: true })).toBe(all(3));
    expect(await people.find(near, { strict: true })).toBe("");
    expect(await people.find(near, { regions: Regions.EACH })).toMatch(/^UNAVAILABLE/);
    scenario.heal();
    await scenario.run(3_000);
    expect(await people.find(near, { regions: Regions.EACH })).toBe(all(3));
    await people.drop(near);
    people = new IndexedBucket(scenario, "linearizable");
    await people.open(near, { i: "age" }, { home: "us" });
    await people.put(far, aged(5));
    expect(await people.find(near, { limit: 2 })).toBe(all(5));
  });
});

describe("a query fails and says why", () => {
  it("if a single partition has too few replicas", async () => {
    await begin("lww", "age", { nodes: 5 });
    await people.put("n1", aged(20), { w: 3 });
    scenario.crash("n4", "n5");
    expect(await people.find("n1", { equals: ["99"] })).toMatch(
      /^UNAVAILABLE: a query of index "i" of bucket "people" needs 2 answers for each partition, and at most 1 can come for partition \d+ \(.*n4: .*ask for fewer answers/,
    );
    expect(await people.find("n1", { level: Level.ONE })).toBe(all(20));
  });

  it("if its time runs out, without calling the nodes down", async () => {
    await begin("lww");
    await scenario.run(1_000);
    scenario.isolate("n1");
    expect(await people.find("n1", { timeoutMs: 100 })).toMatch(
      /had 1 when the time ran out \(n\d: no answer in time; n\d: no answer in time\). Try again with a longer timeout/,
    );
  });

  it("if it would have to count a replica that has lost its disk", async () => {
    await begin("lww");
    await people.put("n1", aged(5));
    scenario.crash("n2", "n3");
    scenario.machine("n3").wipe();
    await scenario.start("n3");
    await scenario.run(3_000);
    expect(await people.find("n1", { equals: ["99"] })).toMatch(
      /^UNAVAILABLE.*n3: it is recovering/,
    );
    expect(await people.find("n3", { r: 1 })).toBe(all(5));
  });

  it("while the index is not built, and tells how far it is", async () => {
    await begin("lww", "other");
    await people.put("n1", aged(3_000));
    await people.alter("n1", { dropIndexes: ["i"], addIndexes: [{ name: "i", fields: ["age"] }] });
    for (const { disk } of scenario.cluster.nodes) disk.commitMs = 400;
    const shares: number[] = [];
    let answer = await people.until(people.ask("n1", { from: "2990" }));
    expect(answer).toMatchObject({
      message: expect.stringMatching(/is not built yet: about \d+ %/),
    });
    const [state] = await people.until(people.at("n2").operators.indexStates(people.name));
    expect(state).toMatchObject({ name: "i", ready: false, building: ["n1", "n2", "n3"] });
    while (isFailure(answer)) {
      shares.push(answer.builtShare!);
      answer = await people.until(people.ask("n1", { from: "2990" }));
    }
    expect(shares.at(-1)).toBeGreaterThan(shares[0]!);
    // On such disks, a page may end early.
    expect(keysOf(answer)[0]).toBe("k2990");
    await scenario.run(5_000);
    const later = await people.until(people.ask("n1", { from: "2990" }));
    expect(isFailure(later) ? later : keysOf(later)).toHaveLength(10);
    scenario.crash("n3");
    await scenario.run(5_000);
    expect(await people.until(people.at("n2").operators.indexStates(people.name))).toMatchObject([
      { ready: true, builtShare: 1, building: [], unheard: ["n3"] },
    ]);
  });

  it("if its cursor is from another query, or from before a drop", async () => {
    await begin("lww");
    await people.put("n1", aged(5));
    const { next: after } = await people.page("n1", { limit: 2 });
    const refused = /^INVALID: the cursor is not from this query/;
    for (const other of [{ reverse: true }, { from: "1" }, { after: after.subarray(1) }])
      expect(await people.find("n2", { after, ...other })).toMatch(refused);
    expect(await people.find("n2", { after, limit: 1, strict: true })).toBe("k2 k3 k4");
    await people.drop("n1", true);
    expect(await people.find("n2", { after })).toMatch(refused);
  });

  it("if it cannot be right as it is", async () => {
    await begin("linearizable", "city age");
    const refusals: [Query, string][] = [
      [{ index: "j" }, 'has no index "j" (it has i)'],
      [{ bucket: "peeple" }, 'BUCKET_UNKNOWN: there is no bucket "peeple"'],
      [{ fields: ["age"] }, "has the fields city, age, and the query expects age: declare"],
      [{ equals: ["Oslo"] }, 'value 1 of "equals" must be the JSON text of a string'],
      [{ to: "null" }, '"to" must be the JSON text'],
      [{ equals: ["1", "2", "3"] }, '"equals" has 3 values'],
      [{ equals: ["1", "2"], from: "3" }, '"equals" leaves none for "from"'],
      [{ from: "1", to: '"2"' }, '"from" is a number, and "to" is a string'],
      [{ prefix: "1" }, '"prefix" is a number'],
      [{ limit: 0 }, "a limit of 1 to 1000"],
      [{ r: 1 }, "takes no r, w or level"],
      [{ generation: 7 }, "is for generation 7"],
    ];
    for (const [query, why] of refusals) expect(await people.find("n2", query)).toContain(why);
  });
});
