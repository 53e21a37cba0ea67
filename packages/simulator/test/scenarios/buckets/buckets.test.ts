import { create, toBinary } from "@bufbuild/protobuf";
import { encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import type { Bucket } from "@coterie/quorum";
import { encodeRowKey, putMeta } from "@coterie/shard-engine";
import {
  BucketMode,
  BucketSchema,
  ChangeSchema,
  CreateBucketRequestSchema,
  type Encoding,
  GetRequestSchema,
  type Level,
  PutRequestSchema,
  UpdateRequestSchema,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

/** An operator and a client at one node. */
function at(scenario: Scenario, id: string) {
  const node = scenario.machine(id).storageNode!;
  const heard = async <T extends { readonly $typeName: string }>(answer: Promise<T>) => {
    const told = await scenario.world.until(answer, 60_000);
    return isFailure(told) ? told.message : "ok";
  };
  const bytes = encodeUtf8;
  return {
    make: (n: number, more: { w?: number; ttlMs?: number; mode?: BucketMode } = {}) =>
      heard(
        node.operators.createBucket(
          create(CreateBucketRequestSchema, { bucket: { name: "carts", n, ...more } }),
        ),
      ),
    put: (key: string, w = 0) =>
      heard(
        node.clients.serve(
          "put",
          create(PutRequestSchema, { bucket: "carts", key: bytes(key), value: bytes(id), w }),
        ),
      ),
    get: (level = 0) =>
      heard(
        node.clients.serve(
          "get",
          create(GetRequestSchema, { bucket: "carts", key: bytes("key"), level }),
        ),
      ),
    update: (lookUp: boolean, act: "add" | "remove" = "add") => {
      const changes = [create(ChangeSchema, { act: { case: act, value: bytes('"milk"') } })];
      const asked = { bucket: "carts", key: bytes("key"), changes, lookUp };
      return heard(node.clients.serve("update", create(UpdateRequestSchema, asked)));
    },
    definition: () => node.operators.listBuckets().buckets.find(({ name }) => name === "carts"),
  };
}

/** Restarts a node with a definition on its disk that release 0.9.0 could have made behind a cut. */
async function plant(scenario: Scenario, id: string, fields: object): Promise<void> {
  scenario.crash(id);
  const writing = scenario.machine(id).disk.open().begin();
  const stored = create(BucketSchema, { name: "carts", ...fields });
  putMeta(writing, "node/bucket/carts", toBinary(BucketSchema, stored));
  writing.commit();
  await scenario.start(id);
}

it("two stored definitions of one bucket become the safer one, and its rows reach all primaries of the higher N", async () => {
  const scenario = await Scenario.begin({ nodes: 7, seed: 33 });
  const ids = scenario.cluster.nodes.map(({ id }) => id);
  const bucket = { name: "carts", n: 4, r: 3, w: 2, rMin: 3, wMin: 3, mode: "siblings" as const };
  const primariesOf = (key: string, n: number) => scenario.cluster.primaries({ ...bucket, n }, key);
  // With the higher N, one of its primaries is a primary no longer.
  const keys = Array.from({ length: 200 }, (_, i) => `key${i}`);
  const odd = keys.find((key) =>
    primariesOf(key, 3).some((id) => !primariesOf(key, 4).includes(id)),
  )!;
  const side = primariesOf(odd, 3);
  const kept = keys.filter((key) => primariesOf(key, 3).every((id) => side.includes(id)));
  expect(kept.length).toBeGreaterThan(2);
  expect(await at(scenario, "n1").make(3, { ttlMs: 90_000_000 })).toBe("ok");
  for (const key of kept) expect(await at(scenario, "n1").put(key)).toBe("ok");
  const stranger = ids.find((id) => !side.includes(id))!;
  await plant(scenario, stranger, { n: 4, w: 2, ttlMs: 80_000_000 });
  await scenario.run(45_000);
  for (const id of ids) {
    expect(at(scenario, id).definition()).toMatchObject({ n: 4, r: 3, w: 2, ttlMs: 90_000_000 });
  }
  expect(await at(scenario, "n2").make(3, { ttlMs: 90_000_000 })).toMatch(
    /exists with another definition \(n=4, not 3; r=3, not 2/,
  );
  for (const key of kept) {
    const rowKey = encodeRowKey("carts", encodeUtf8(key));
    const holds = async (id: string) =>
      (await scenario.world.until(scenario.machine(id).held(bucket, rowKey), 1_000))?.versions;
    const holders = await Promise.all(ids.map(async (id) => ((await holds(id)) ? [id] : [])));
    expect(holders.flat(), key).toEqual([...primariesOf(key, 4)].sort());
  }
  // Nodes have deleted the rows that are no longer theirs.
  const stats = ids.map((id) => scenario.machine(id).stats());
  const rows = (await scenario.world.until(Promise.all(stats), 1_000)).map((each) => each.rows);
  expect(rows.reduce((sum, each) => sum + each)).toBe(4 * kept.length);
});

it("a linearizable bucket hides a stored ordinary one of its name", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  expect(await at(scenario, "n1").make(3, { mode: BucketMode.LINEARIZABLE })).toBe("ok");
  expect(await at(scenario, "n1").put("key")).toBe("ok");
  await plant(scenario, "n3", { unchosen: 7 });
  await scenario.run(5_000);
  const asked = create(GetRequestSchema, { bucket: "carts", key: encodeUtf8("key") });
  for (const { storageNode } of scenario.cluster.nodes) {
    const read = await scenario.world.until(storageNode!.clients.serve("get", asked), 60_000);
    expect(read).toMatchObject({ siblings: [{}], version: expect.any(Number) });
  }
});

it.each([
  ["data types", BucketMode.TYPES],
  ["linearizable keys", BucketMode.LINEARIZABLE],
])("a name that was only read is free for %s", async (_, mode) => {
  const scenario = await Scenario.begin();
  const { get, update, make } = at(scenario, "n1");
  expect(await get()).toBe("ok");
  expect(await update(true, "remove")).toBe("ok");
  expect(await make(3, { mode })).toBe("ok");
});

it.each([
  ["a condition that only linearizable buckets have", { ifVersion: 0 }, /create it first/],
  ["a fence", { fence: 7 }, /create it first/],
  ["an unknown encoding", { encoding: 99 as Encoding }, /encoding 99 is not known/],
  ["an unknown level", { level: 99 as Level }, /level 99 is not known/],
  ["a wrong time of expiry", { expiresAtMs: 0.5 }, /expires_at_ms/],
])("a write that is refused for %s leaves the name of its bucket free", async (_, wrong, why) => {
  const scenario = await Scenario.begin();
  const place = { bucket: "carts", key: encodeUtf8("key"), value: encodeUtf8("milk") };
  const { clients } = scenario.machine("n1").storageNode!;
  const put = clients.serve("put", create(PutRequestSchema, { ...place, ...wrong }));
  expect(await scenario.world.until(put, 60_000)).toMatchObject({
    message: expect.stringMatching(why),
  });
  expect(await at(scenario, "n2").make(3, { mode: BucketMode.LINEARIZABLE })).toBe("ok");
});

it.each([{ ifVersion: 0 }, { fence: 7 }])(
  "an ordinary bucket refuses a write with %o",
  async (asked) => {
    const scenario = await Scenario.begin();
    expect(await at(scenario, "n1").put("key")).toBe("ok");
    const place = { bucket: "carts", key: encodeUtf8("key"), value: encodeUtf8("milk") };
    const { clients } = scenario.machine("n1").storageNode!;
    const put = clients.serve("put", create(PutRequestSchema, { ...place, ...asked }));
    expect(await scenario.world.until(put, 60_000)).toMatchObject({
      message: expect.stringMatching(/"carts" is not linearizable/),
    });
  },
);

it("the first update of a key gives its bucket data types, also after a read", async () => {
  const scenario = await Scenario.begin();
  expect(await at(scenario, "n1").get()).toBe("ok");
  expect(await at(scenario, "n2").update(false)).toBe("ok");
  expect(at(scenario, "n1").definition()).toMatchObject({ mode: BucketMode.TYPES });
});

it("a node that has not heard of a bucket with data types changes its keys, whatever its number of copies", async () => {
  const scenario = await Scenario.begin();
  scenario.crash("n3");
  expect(await at(scenario, "n1").make(5, { mode: BucketMode.TYPES })).toBe("ok");
  await scenario.start("n3");
  expect(await at(scenario, "n3").update(false)).toBe("ok");
});

it.each([0, 2, 10])(
  "a node that was down when a linearizable bucket was created finds its keys, also %i ms after its start",
  async (afterMs) => {
    const scenario = await Scenario.begin();
    scenario.crash("n3");
    await scenario.run(5_000);
    const { make, put } = at(scenario, "n1");
    expect(await make(3, { mode: BucketMode.LINEARIZABLE })).toBe("ok");
    expect(await put("key")).toBe("ok");
    await scenario.start("n3");
    await scenario.run(afterMs);
    const asked = create(GetRequestSchema, { bucket: "carts", key: encodeUtf8("key") });
    const read = scenario.machine("n3").storageNode!.clients.serve("get", asked);
    expect(await scenario.world.until(read, 60_000)).toMatchObject({ siblings: [{}] });
  },
);

const CHOSEN: Bucket = {
  name: "carts",
  n: 2,
  r: 2,
  w: 2,
  rMin: 2,
  wMin: 2,
  mode: "lww",
  ttlMs: 90_000_000,
};
const ON_THE_WIRE = { n: 2, r: 2, w: 2, mode: BucketMode.LWW, ttlMs: 90_000_000 };

/** A cluster at rest. n3 was down when the bucket was created. */
async function withoutN3(): Promise<Scenario> {
  const scenario = await Scenario.begin();
  scenario.crash("n3");
  await createBucket(scenario.world, scenario.cluster, CHOSEN);
  await scenario.run(5_000);
  return scenario;
}

it.each([0, 2, 10])(
  "a node that was down when a bucket was created uses its definition, also for a request %i ms after its start",
  async (afterMs) => {
    const scenario = await withoutN3();
    await scenario.start("n3");
    await scenario.run(afterMs);
    expect(await at(scenario, "n3").put("key")).toBe("ok");
    await scenario.run(5_000);
    for (const id of ["n1", "n3"]) expect(at(scenario, id).definition()).toMatchObject(ON_THE_WIRE);
  },
);

it("a node that has not heard of a bucket refuses to create it with another definition, and nothing changes", async () => {
  const scenario = await withoutN3();
  await scenario.start("n3");
  expect(await at(scenario, "n3").make(5)).toMatch(/exists with another definition \(n=2, not 5/);
  await scenario.run(5_000);
  for (const id of ["n1", "n3"]) expect(at(scenario, id).definition()).toMatchObject(ON_THE_WIRE);
});

it("what an operator chose for a bucket wins over the defaults that a node has stored for it", async () => {
  const scenario = await withoutN3();
  await scenario.start("n3");
  await plant(scenario, "n3", { unchosen: 7 });
  await scenario.run(5_000);
  for (const { id } of scenario.cluster.nodes)
    expect(at(scenario, id).definition()).toMatchObject(ON_THE_WIRE);
});

it("each node stores and reports a bucket once, although many are first used at the same time", async () => {
  const reports: string[] = [];
  const scenario = await Scenario.begin({
    nodes: 3,
    onEvent: (id, event) => {
      if (event.type === "bucketKnown" && event.name.startsWith("tenant-"))
        reports.push(`${id} ${event.name}`);
    },
  });
  const { clients } = scenario.machine("n1").storageNode!;
  const puts = Array.from({ length: 40 }, (_, tenant) =>
    clients.serve(
      "put",
      create(PutRequestSchema, { bucket: `tenant-${tenant}`, key: encodeUtf8("k") }),
    ),
  );
  const answers = await scenario.world.until(Promise.all(puts), 60_000);
  expect(answers.filter(isFailure)).toEqual([]);
  await scenario.run(1_000);
  expect([reports.length, new Set(reports).size]).toEqual([120, 120]);
});
