import { encodeUtf8, SeededRandom } from "@coterie/core";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import {
  AmendRingChangeRequest_Order,
  CreateBucketRequestSchema,
  create,
  Error_Code,
  ExplainKeyRequestSchema,
  GetRequestSchema,
  PutRequestSchema,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";
import { Accounts, BUCKET, told } from "./accounts.ts";

it("every node answers for a key, and a write with an old version is refused", async () => {
  const accounts = await Accounts.begin({ nodes: 5 });
  const { version } = await accounts.put("n1", "alice", "10", { ifVersion: 0 });
  for (const node of ["n1", "n2", "n3", "n4", "n5"]) {
    expect(await accounts.get(node, "alice")).toBe("10");
  }
  const second = await accounts.put("n2", "alice", "20", { ifVersion: version! });
  expect(await accounts.put("n3", "alice", "30", { ifVersion: version! })).toEqual({
    ...{ code: Error_Code.VERSION_MISMATCH, version: second.version },
  });
  expect(await accounts.put("n4", "alice", "40", { fence: 7 })).toHaveProperty("version");
  expect(await accounts.put("n5", "alice", "50", { fence: 6 })).toEqual({
    code: Error_Code.FENCED,
  });
  expect(await accounts.get("n5", "alice")).toBe("40");
  accounts.scenario.close();
});

it("a delete fences off older writers, for good", async () => {
  const accounts = await Accounts.begin({ nodes: 4, owners: 3 });
  const { scenario } = accounts;
  await accounts.delete("n1", "never written", { fence: 20 });
  await accounts.put("n1", "deleted", "1", { fence: 20 });
  await accounts.delete("n1", "deleted");
  await accounts.put("n1", "without a fence", "1");
  await accounts.delete("n1", "without a fence");
  await scenario.run(10_000);
  const joins = { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] } as const;
  expect(await scenario.changeRing("n1", joins)).toBe("done");
  await scenario.run(30_000);
  expect(accounts.held["n1"]).toBeLessThan(3);
  for (const key of ["never written", "deleted"]) {
    expect(await accounts.put("n2", key, "late", { fence: 19 }), key).toEqual({
      code: Error_Code.FENCED,
    });
  }
  scenario.close();
});

it("the side of a network partition with a majority of the replicas goes on, and the other refuses", async () => {
  const accounts = await Accounts.begin();
  const { version } = await accounts.put("n1", "alice", "10");
  accounts.scenario.isolate("n1");
  const second = await accounts.put("n2", "alice", "20", { ifVersion: version! });
  expect(second.version).toBeGreaterThan(version!);
  await accounts.scenario.run(5_000);
  expect(await accounts.put("n1", "alice", "30")).toEqual({ code: Error_Code.UNAVAILABLE });
  await expect(accounts.get("n1", "alice")).rejects.toThrow("can answer");
  accounts.scenario.heal();
  await accounts.scenario.run(5_000);
  expect(await accounts.get("n1", "alice")).toBe("20");
  accounts.scenario.close();
});

it("an operation that created a key is sent again later: it is carried out, unless the key may have been deleted and dropped", async () => {
  // In one cell, the first join does not move the key. A key that moves is written anew, and is dropped later.
  const accounts = await Accounts.begin({ nodes: 6, owners: 3, cell: "all" });
  const { scenario } = accounts;
  const { epoch } = scenario.machine("n1").storageNode!.ring!.record;
  const creates = { operationId: new Uint8Array(16).fill(7), sinceEpoch: epoch };
  const write = { ...creates, ifVersion: epoch * 2 ** 32 };
  expect((await accounts.put("n1", "alice", "10", write)).version).toBeGreaterThan(0);
  await accounts.delete("n2", "alice");
  await scenario.run(10_000);
  const joins = { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] } as const;
  expect(await scenario.changeRing("n1", joins)).toBe("done");
  await scenario.run(30_000);
  expect(accounts.held).toEqual({ n1: 0, n2: 0, n3: 0, n4: 0, n5: 0, n6: 0 });
  const again = { ...write, retry: true };
  expect(await accounts.put("n3", "alice", "10", again)).toEqual({ code: Error_Code.IN_DOUBT });
  // The nodes that own the key in the end have never had it.
  const nodes = ["n5", "n6"].map((id) => ({ id, weight: 1, zone: "" }));
  expect(await scenario.changeRing("n3", { kind: "join", nodes })).toBe("done");
  await scenario.run(30_000);
  const leaves = { kind: "leave", nodes: ["n1", "n2", "n3"] } as const;
  expect(await scenario.changeRing("n4", leaves)).toBe("done");
  await scenario.run(30_000);
  expect(await accounts.put("n4", "alice", "10", again)).toEqual({ code: Error_Code.IN_DOUBT });
  const other = { ...again, operationId: new Uint8Array(16).fill(8) };
  expect((await accounts.put("n4", "bob", "10", other)).version).toBeGreaterThan(0);
  scenario.close();
});

it("a node whose disk hangs leads a write all the same, as soon as the other replicas are there", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const { ring } = scenario.machine("n1").storageNode!;
  const rowKey = encodeRowKey(BUCKET.name, encodeUtf8("alice"));
  const [coordinator, , last] = ring!.ownersRing(3).primaries(partitionOfRow(rowKey, 16));
  await accounts.put(coordinator!, "alice", "10");
  scenario.crash(last!);
  scenario.machine(coordinator!).disk.commitMs = 1e9;
  const waiting = accounts.put(coordinator!, "alice", "20", { timeoutMs: 20_000 });
  await scenario.run(500);
  await scenario.start(last!);
  expect((await waiting).version).toBeGreaterThan(0);
  scenario.close();
});

it("a write is not forgotten when one replica has missed it and another has lost its disk", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const { version } = await accounts.put("n1", "alice", "10");
  scenario.isolate("n3");
  await accounts.put("n1", "alice", "20", { ifVersion: version! });
  scenario.crash("n1");
  scenario.machine("n1").disk.wipe();
  scenario.heal();
  scenario.isolate("n2");
  await scenario.start("n1");
  await scenario.run(10_000);
  await expect(accounts.get("n3", "alice")).rejects.toThrow("can answer");
  scenario.heal();
  await scenario.run(20_000);
  for (const node of ["n1", "n2", "n3"]) expect(await accounts.get(node, "alice")).toBe("20");
  scenario.close();
});

it("a restored copy of one node keeps what the others have, in buckets with any N", async () => {
  const accounts = await Accounts.begin({ nodes: 5 });
  const { scenario } = accounts;
  await accounts.createBucket("a5", 5);
  for (let i = 0; i < 40; i++) {
    await accounts.put("n1", `k${i}`, "x", { bucket: i % 2 === 0 ? "a5" : BUCKET.name });
  }
  await scenario.run(10_000);
  const before = accounts.held["n2"];
  const copy = scenario.machine("n2").disk.copy();
  scenario.crash("n2");
  scenario.machine("n2").restoreCopy(copy);
  await scenario.start("n2");
  // Looked at often, because repair would soon bring back what is missing.
  do {
    expect(accounts.held["n2"]).toBe(before);
    await scenario.run(100);
  } while ((await scenario.machine("n2").stats()).recoveringPartitions.length > 0);
  expect(accounts.held["n2"]).toBe(before);
  scenario.close();
});

it("keys have their values of the backup after all nodes were restored in place", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const nodes = ["n1", "n2", "n3"];
  const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);
  for (const key of keys) await accounts.put("n1", key, `old ${key}`);
  const copies = nodes.map((id) => scenario.machine(id).disk.copy());
  for (const key of keys.slice(10)) await accounts.put("n1", key, `new ${key}`);
  // The last node was backed up later than the others.
  copies[2] = scenario.machine("n3").disk.copy();
  scenario.crash(...nodes);
  for (const [i, id] of nodes.entries()) scenario.machine(id).restoreCopy(copies[i]!);
  await scenario.start(...nodes);
  await scenario.run(10_000);
  expect(await operatorAt(scenario, "n2").force()).toMatchObject({ state: { phase: "stable" } });
  await accounts.acceptLoss("n1");
  for (const [i, key] of keys.entries()) {
    for (const node of nodes) {
      expect(await accounts.get(node, key)).toBe(`${i < 10 ? "old" : "new"} ${key}`);
    }
  }
  const { version } = await accounts.put("n1", "k0", "after");
  expect(await accounts.put("n2", "k0", "late", { ifVersion: version! - 1 })).toMatchObject({
    version,
  });
  scenario.close();
});

it("a node that joins gets the keys of a single restored one, if the loss is accepted", async () => {
  const accounts = await Accounts.begin({ nodes: 2, owners: 1 });
  const { scenario } = accounts;
  const keys = Array.from({ length: 20 }, (_, i) => `k${i}`);
  for (const key of keys) await accounts.put("n1", key, key);
  const copy = scenario.machine("n1").disk.copy();
  scenario.crash("n1");
  scenario.machine("n1").restoreCopy(copy);
  await scenario.start("n1");
  await scenario.run(5_000);
  const operator = operatorAt(scenario, "n1");
  expect(await operator.force()).toMatchObject({ state: { phase: "stable" } });
  const change = { case: "join" as const, value: { nodes: ["n2"], zone: "", weight: 0 } };
  expect(await operator.begin({ change })).toMatchObject({ state: { phase: "joining" } });
  await scenario.run(10_000);
  expect(JSON.stringify(await operator.status())).toContain("it is recovering");
  await operator.amend(AmendRingChangeRequest_Order.RESUME, true);
  await until(scenario, operator, ({ phase }) => phase === "stable");
  await scenario.run(30_000);
  expect((await scenario.machine("n1").stats()).recoveringPartitions).toEqual([]);
  for (const key of keys) expect(await accounts.get("n2", key)).toBe(key);
  scenario.close();
});

it("the copy of one node serves its keys in a cluster of its own", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const { version } = await accounts.put("n1", "alice", "10");
  await accounts.put("n1", "bob", "10");
  await accounts.delete("n1", "bob");
  await scenario.run(1_000);
  const { disk } = scenario.machine("n2");
  const copy = disk.copy();
  scenario.crash("n1", "n2", "n3");
  disk.restoreAsNew(copy, "n2", new SeededRandom(1));
  await scenario.start("n2");
  expect(await accounts.get("n2", "alice")).toBe("10");
  expect(await accounts.get("n2", "bob")).toBeUndefined();
  const second = await accounts.put("n2", "alice", "20", { ifVersion: version! });
  expect(second.version).toBeGreaterThan(version!);
  expect(await accounts.put("n2", "carol", "10", { ifVersion: 0 })).toHaveProperty("version");
  expect((await scenario.machine("n2").stats()).linearizableKeys).toBe(accounts.held["n2"]);
  scenario.close();
});

it("a single node with damaged rows keeps the keys that are whole, if the loss is accepted", async () => {
  const accounts = await Accounts.begin({ nodes: 1 });
  const { scenario } = accounts;
  await scenario.via("n1").put("cart", "milk", { w: 1 });
  const keys = Array.from({ length: 60 }, (_, i) => `k${i}`);
  for (const key of keys) await accounts.put("n1", key, key);
  // This damages one ordinary row and one linearizable key.
  scenario.machine("n1").rot([0]);
  await scenario.run(60_000);
  expect((await scenario.machine("n1").stats()).recoveringPartitions).not.toEqual([]);
  await accounts.acceptLoss("n1");
  const left: (string | undefined)[] = [];
  for (const key of keys) left.push(await accounts.get("n1", key));
  expect(left.filter((value) => value === undefined)).toHaveLength(1);
  scenario.close();
});

it("keys survive a ring change and a lost disk, and deleted ones leave nothing behind", async () => {
  const accounts = await Accounts.begin({ nodes: 4, owners: 3 });
  const { scenario } = accounts;
  const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
  for (const key of keys) await accounts.put("n1", key, key);
  for (const key of keys.slice(6)) await accounts.delete("n2", key);
  await scenario.run(10_000);
  const joins = { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] } as const;
  expect(await scenario.changeRing("n1", joins)).toBe("done");
  await scenario.run(30_000);
  scenario.crash("n1");
  scenario.machine("n1").disk.wipe();
  await scenario.start("n1");
  await scenario.run(30_000);
  expect(await scenario.changeRing("n1", { kind: "leave", nodes: ["n2"] })).toBe("done");
  await scenario.run(30_000);
  for (const key of keys)
    expect(await accounts.get("n4", key)).toBe(keys.indexOf(key) < 6 ? key : undefined);
  await scenario.run(10_000);
  expect(accounts.held["n2"]).toBe(0);
  for (const { id } of scenario.cluster.nodes) {
    expect((await scenario.machine(id).stats()).linearizableKeys, id).toBe(accounts.held[id]);
  }
  expect(accounts.held["n4"]).toBeLessThan(12);
  scenario.close();
});

it("values whose time is over leave the disks, although nobody asks for them again", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const expiresAtMs = scenario.machine("n1").clock.nowMs() + 5_000;
  const long = "x".repeat(1_000);
  for (let i = 0; i < 12; i++) {
    await accounts.put("n1", `s${i}`, i % 2 === 0 ? long : "short", { expiresAtMs });
  }
  await accounts.put("n1", "later", long, { expiresAtMs: expiresAtMs + 1e9 });
  await scenario.run(20);
  expect(accounts.held).toEqual({ n1: 13, n2: 13, n3: 13 });
  await scenario.run(30_000);
  // Deleted keys are dropped in the next epoch, and a new bucket brings one.
  await accounts.createBucket("another");
  await scenario.run(10_000);
  expect(accounts.held).toEqual({ n1: 1, n2: 1, n3: 1 });
  expect(await accounts.get("n2", "later")).toBe(long);
  scenario.close();
});

it.each([undefined, 0])(
  "a node that has not heard of the bucket yet does not serve it as an ordinary one, also with if_version=%s",
  async (ifVersion) => {
    const scenario = await Scenario.begin({ nodes: 3 });
    scenario.isolate("n3");
    const { operators, clients } = scenario.machine("n1").storageNode!;
    const request = create(CreateBucketRequestSchema, { bucket: BUCKET });
    await scenario.world.until(operators.createBucket(request), 60_000);
    scenario.heal();
    const place = { bucket: BUCKET.name, key: encodeUtf8("alice") };
    const late = scenario.machine("n3").storageNode!.clients;
    const put = late.serve(
      "put",
      create(PutRequestSchema, {
        ...place,
        value: encodeUtf8("10"),
        timeoutMs: 20_000,
        ...(ifVersion === undefined ? {} : { ifVersion }),
      }),
    );
    expect(told(await scenario.world.until(put, 60_000)).version).toBeGreaterThan(0);
    const got = await scenario.world.until(
      clients.serve("get", create(GetRequestSchema, place)),
      60_000,
    );
    expect(got).toMatchObject({ siblings: [{ value: encodeUtf8("10") }] });
    scenario.close();
  },
);

it("clients that create one bucket at the same time all get it", async () => {
  const scenario = await Scenario.begin({ nodes: 5, seed: 2 });
  const createAtAll = (bucket: { name: string; n?: number }) =>
    scenario.cluster.nodes.map(({ storageNode }) =>
      storageNode!.operators.createBucket(
        create(CreateBucketRequestSchema, { bucket: { ...BUCKET, ...bucket } }),
      ),
    );
  const answers = await scenario.world.until(
    Promise.all(createAtAll({ name: "accounts" })),
    60_000,
  );
  expect(answers).toEqual(
    answers.map(() => expect.objectContaining({ bucket: expect.anything() })),
  );
  const others = await scenario.world.until(
    Promise.all(createAtAll({ name: "accounts", n: 5 })),
    60_000,
  );
  expect(others).toEqual(
    others.map(() => expect.objectContaining({ code: Error_Code.BUCKET_EXISTS })),
  );
  scenario.close();
});

it("an operator sees what each replica of a key has accepted, and how many keys each node has", async () => {
  const accounts = await Accounts.begin();
  const { scenario } = accounts;
  const { operators } = scenario.machine("n2").storageNode!;
  const explain = async (key: string) => {
    const request = create(ExplainKeyRequestSchema, { bucket: BUCKET.name, key: encodeUtf8(key) });
    const told = await scenario.world.until(operators.explain(request), 60_000);
    if (told.$typeName === "coterie.v1.Error") throw new Error(told.message);
    return told.replicas;
  };
  await accounts.put("n1", "bob", "0");
  const { version } = await accounts.put("n1", "alice", "1234");
  await scenario.run(1_000);
  const [first, ...others] = await explain("alice");
  const held = { tombstone: false, valueBytes: 4, version };
  expect(first).toMatchObject({ recovering: false, versions: [held] });
  for (const { versions } of others) expect(versions).toEqual(first!.versions);
  await accounts.delete("n1", "alice");
  await scenario.run(1_000);
  expect((await explain("alice"))[0]!.versions).toMatchObject([{ tombstone: true, valueBytes: 0 }]);
  expect((await explain("nobody")).map(({ versions }) => versions)).toEqual([[], [], []]);
  scenario.crash("n3");
  const silent = (await explain("alice")).find(({ nodeId }) => nodeId === "n3");
  expect(silent?.error?.message).toBeTruthy();
  await scenario.start("n3");
  await scenario.run(5_000);
  const counted = expect.objectContaining({ linearizableKeys: 2 });
  expect(await scenario.world.until(operators.status(), 60_000)).toMatchObject({
    nodes: [counted, counted, counted],
  });
  scenario.close();
});
