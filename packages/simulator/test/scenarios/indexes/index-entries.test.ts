// What one replica keeps of an index, as its queries show it. The cluster has one node, so no other can hide a fault.
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  AlterBucketRequestSchema,
  BucketMode,
  BucketSchema,
  CommitKey_Action,
  CommitRequestSchema,
  create,
  Encoding,
  PutRequestSchema,
  QueryIndexRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const bucket = "people";
const encoding = Encoding.JSON;
let scenario: Scenario;
let mode: BucketMode;

const clients = () => scenario.machine("n1").storageNode!.clients;
const until = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 60_000);

async function define(...fields: string[]): Promise<void> {
  const indexes = fields.length > 0 ? [{ name: "i", fields }] : [];
  const answer = await until(
    clients().define(create(BucketSchema, { name: bucket, n: 1, mode, indexes })),
  );
  expect(isFailure(answer) && answer.message).toBe(false);
}

async function begin(fields: string[], wanted = BucketMode.SIBLINGS): Promise<void> {
  scenario = await Scenario.begin({ nodes: 1, bucket: { n: 1, r: 1, w: 1 } });
  mode = wanted;
  await define(...fields);
  await scenario.run(100);
}

/** "ok", or the message of the failure. */
async function put(key: string, json: string): Promise<string> {
  const request = { bucket, key: encodeUtf8(key), value: encodeUtf8(json), encoding };
  const answer = await until(clients().serve("put", create(PutRequestSchema, request)));
  return isFailure(answer) ? answer.message : "ok";
}

/** The keys that are found, or "fails". */
async function find(...equals: string[]): Promise<string[] | "fails"> {
  const request = create(QueryIndexRequestSchema, { bucket, index: "i", equals, limit: 1_000 });
  const answer = await until(clients().queryIndex(request));
  return isFailure(answer) ? "fails" : answer.matches.map(({ entry }) => decodeUtf8(entry!.key));
}

const withTags = (length: number): string =>
  JSON.stringify({ tags: Array.from({ length }, (_, i) => i) });

afterEach(() => scenario.close());

it("long integers keep their digits", async () => {
  await begin(["id"]);
  await put("odd", '{"id":9007199254740993}');
  await put("even", '{"id":9007199254740992}');
  expect(await find("9007199254740993")).toEqual(["odd"]);
});

it("a term that is cut is found, and values without the fields are stored", async () => {
  await begin(["name"]);
  const long = (end: string) => JSON.stringify("x".repeat(3_000) + end);
  for (const key of "ab") await put(key, `{"name":${long(key)}}`);
  expect(await put("other", "[1]")).toBe("ok");
  expect(await find(long("b"))).toEqual(["b"]);
});

it("each sibling has its entries", async () => {
  await begin(["age"]);
  for (const age of [1, 2]) await put("ada", `{"age":${age}}`);
  expect([await find("1"), await find("2")]).toEqual([["ada"], ["ada"]]);
});

it.each([BucketMode.SIBLINGS, BucketMode.LINEARIZABLE])(
  "a list that is too long is refused, but one that was there before has all its entries (mode %i)",
  async (wanted) => {
    await begin([], wanted);
    await put("old", withTags(300));
    await define("tags");
    await scenario.run(2_000);
    expect(await find("299")).toEqual(["old"]);
    expect(await put("new", withTags(256))).toBe("ok");
    expect(await put("new", withTags(257))).toContain("256 is the most");
    if (wanted !== BucketMode.LINEARIZABLE) return;
    const keys = [
      {
        key: encodeUtf8("new"),
        action: CommitKey_Action.PUT,
        value: encodeUtf8(withTags(257)),
        encoding,
      },
    ];
    const answer = await until(clients().commit(create(CommitRequestSchema, { bucket, keys })));
    expect(answer).toMatchObject({ message: expect.stringContaining("256 is the most") });
  },
);

it("an index answers only when it is built, and building waits for a full disk and outlasts a crash", async () => {
  await begin([]);
  for (let age = 0; age < 200; age++) await put(`p${age}`, `{"age":${age}}`);
  await define("age");
  const machine = scenario.machine("n1");
  const share = async () => (await machine.stats()).indexes?.[0]?.builtShare ?? 0;
  while ((await share()) < 0.1) await scenario.run(1);
  machine.disk.isFull = true;
  await scenario.run(3_000);
  expect(await find()).toBe("fails");
  scenario.crash("n1");
  machine.disk.heal();
  await scenario.start("n1");
  await scenario.run(5_000);
  expect(await find()).toHaveLength(200);
});

it("after a crash, a node with indexes counts its rows, so that a new bucket needs no building", async () => {
  await begin(["age"]);
  for (let age = 0; age < 50; age++) await put(`p${age}`, `{"age":${age}}`);
  scenario.crash("n1");
  await scenario.start("n1");
  await scenario.run(1_000);
  const indexes = [{ name: "i", fields: ["age"] }];
  const defined = clients().define(create(BucketSchema, { name: "new", n: 1, indexes }));
  const machine = scenario.machine("n1");
  const ofFields = async () => (await machine.stats()).indexes!.filter(({ fields }) => fields[0]);
  while ((await ofFields()).length < 2) await scenario.run(1);
  expect(await ofFields()).toMatchObject([{ builtShare: 1 }, { builtShare: 1 }]);
  await until(defined);
});

it("a lost entry is not taken for an absent one, and its index is built again", async () => {
  await begin(["age"]);
  for (const age of [1, 2, 3]) await put(`p${age}`, `{"age":${age}}`);
  // The first three entries are those of the order of the keys.
  scenario.machine("n1").disk.loseIndexEntry(4);
  for (const _ of [1, 2]) expect(["fails", ["p1", "p2", "p3"]]).toContainEqual(await find());
  await scenario.run(3_000);
  expect(await find()).toEqual(["p1", "p2", "p3"]);
});

it("the entries of the last index are deleted, although the node crashes after the drop", async () => {
  await begin(["age"]);
  for (let age = 0; age < 200; age++) await put(`p${age}`, `{"age":${age}}`);
  const machine = scenario.machine("n1");
  const entries = () =>
    machine.disk.copy().spaces.indexEntries!.range(new Uint8Array(), undefined, Infinity);
  const drop = create(AlterBucketRequestSchema, { name: bucket, dropIndexes: ["i"] });
  await until(machine.storageNode!.operators.buckets.alter(drop));
  scenario.crash("n1");
  // The order of the keys has one entry for each key.
  expect(entries().length).toBeGreaterThan(200);
  await scenario.start("n1");
  await scenario.run(5_000);
  expect(entries()).toHaveLength(200);
});
