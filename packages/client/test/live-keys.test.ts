import { decodeUtf8, encodeUtf8, toHex } from "@coterie/core";
import { partitionOf } from "@coterie/hash-ring";
import { keyToken } from "@coterie/hash-ring/internal";
import {
  type ClientCall,
  ClientCallSchema,
  create,
  Encoding,
  Error_Code,
  GetResponseSchema,
  type ListKeysRequest,
  ListKeysResponseSchema,
  PutRequestSchema,
  ReceiptSchema,
  UpdateResponseSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type RawRead, set } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { type Answer, obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

const PARTITIONS = 1024;
const KEYS = Array.from({ length: 40 }, (_, i) => `k${i}`);
const sibling = { value: encodeUtf8("x"), encoding: Encoding.UTF8 };
const receipt = create(ReceiptSchema);

let cluster: ScriptedCluster;
beforeEach(async () => {
  cluster = new ScriptedCluster();
  cluster.partitions = PARTITIONS;
  await cluster.open();
});
afterEach(() => cluster.store.close());

/** All keys are at all nodes. `furtherMax`: so many further partitions go into one answer. */
function answer({ body }: ClientCall, furtherMax: number): Answer {
  if (body.case === "get") {
    return { case: "get", value: create(GetResponseSchema, { receipt, siblings: [sibling] }) };
  }
  const { partition, further } = body.value as ListKeysRequest;
  const told = new Set([partition, ...further.slice(0, furtherMax)]);
  const keys = KEYS.map((key) => encodeUtf8(key)).filter((key) =>
    told.has(partitionOf(keyToken("notes", key), PARTITIONS)),
  );
  return {
    case: "listKeys",
    value: create(ListKeysResponseSchema, { keys, further: told.size - 1 }),
  };
}

async function list(): Promise<{ keys: string[]; calls: number }> {
  const collect = async (): Promise<string[]> => {
    const keys: string[] = [];
    for await (const { key } of cluster.store.rawBucket("notes").entries()) keys.push(key);
    return keys.sort();
  };
  const { result } = await cluster.outcome(collect());
  const calls = cluster.asked.filter(({ call }) => call.body.case === "listKeys").length;
  return { keys: result as string[], calls };
}

test("a linearizable bucket is cleared of the versions that were read, and what was written since stays", async () => {
  const registers = new ModelRegisters();
  const scores = cluster.store.rawBucket("scores");
  let isWritten = false;
  let writes = 0;
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      if (call.body.case === "listKeys") {
        const keys = call.body.value.partition === 0 ? [encodeUtf8("ann"), encodeUtf8("ben")] : [];
        return { case: "listKeys", value: create(ListKeysResponseSchema, { keys }) };
      }
      const told = registers.answer(call);
      if (call.body.case !== "get" || isWritten || decodeUtf8(call.body.value.key) !== "ben") {
        return told;
      }
      // Somebody writes the key just after it was read.
      isWritten = true;
      const { bucket, key } = call.body.value;
      const put = create(PutRequestSchema, {
        bucket,
        key,
        operationId: new Uint8Array(16).fill(++writes),
      });
      registers.answer(create(ClientCallSchema, { body: { case: "put", value: put } }));
      return told;
    });
  }
  const value = { bytes: encodeUtf8("1"), encoding: "json" } as const;
  for (const key of ["ann", "ben"]) await cluster.outcome(scores.put(key, value, "unseen"));
  isWritten = false;
  expect((await cluster.outcome(scores.clear())).result).toBe(1);
  const left = async (key: string) =>
    ((await cluster.outcome(scores.get(key))).result as RawRead).siblings.length;
  expect([await left("ann"), await left("ben")]).toEqual([0, 1]);
});

test("a key with a data type is deleted as it is then, and each attempt removes the same", async () => {
  const carts = cluster.store.rawBucket("carts");
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, ({ body }) => {
      if (body.case === "listKeys") {
        const keys = body.value.partition === 0 ? [encodeUtf8("hits")] : [];
        return { case: "listKeys", value: create(ListKeysResponseSchema, { keys }) };
      }
      const read = { receipt, siblings: [sibling], context: Uint8Array.of(1) };
      if (body.case === "get") return { case: "get", value: create(GetResponseSchema, read) };
      // The node says what a removal takes.
      const changes = body.case === "update" ? body.value.changes : [];
      const found = changes.map((change) => ({ ...change, removed: Uint8Array.of(7) }));
      return { case: "update", value: create(UpdateResponseSchema, { receipt, changes: found }) };
    });
  }
  expect((await cluster.outcome(carts.clear())).result).toBe(1);
  const updates = cluster.asked.flatMap(({ call: { body } }) =>
    body.case === "update" ? [[body.value.lookUp, body.value.changes[0]!.removed.length]] : [],
  );
  expect(updates).toEqual([
    [true, 0],
    [false, 1],
  ]);
});

test("a removal that its caller may repeat says so when it asks what to take", async () => {
  const operationId = "7".repeat(32);
  const baskets = cluster.store.bucket("carts", { type: set<string>() });
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      const { body } = call;
      if (body.case !== "update") return obey(call);
      const changes = body.value.changes.map((change) => ({
        ...change,
        removed: Uint8Array.of(7),
      }));
      return { case: "update", value: create(UpdateResponseSchema, { receipt, changes }) };
    });
  }
  const removed = await cluster.outcome(baskets.remove("alice", "eggs", { operationId }));
  expect(removed.result).toHaveProperty("kind", "written");
  const ids = cluster.asked.flatMap(({ call: { body } }) =>
    body.case === "update" ? [toHex(body.value.operationId)] : [],
  );
  expect(ids).toEqual([operationId, operationId]);
});

test("a small bucket is listed in few calls, however many partitions there are", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, (call) => answer(call, PARTITIONS));
  const { keys, calls } = await list();
  expect(keys).toEqual([...KEYS].sort());
  expect(calls).toBeLessThan(60);
});

test("the keys of a strict listing come from as many replicas as its reads ask", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, (call) => answer(call, 0));
  const askedFor = async (strict: boolean): Promise<number> => {
    cluster.asked.length = 0;
    await cluster.outcome(cluster.store.rawBucket("quick").keys({ strict }).next());
    const lists = cluster.asked.flatMap(({ call: { body } }) =>
      body.case === "listKeys" && body.value.partition === 0 ? [body.value] : [],
    );
    return lists.length;
  };
  expect(await askedFor(false)).toBe(1);
  expect(await askedFor(true)).toBe(2);
});

test("a large bucket is read while it is listed, a few keys at a time", async () => {
  const many = Array.from({ length: 3_000 }, (_, i) => encodeUtf8(`k${i}`));
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) =>
      call.body.case === "listKeys"
        ? { case: "listKeys", value: create(ListKeysResponseSchema, { keys: many }) }
        : answer(call, 0),
    );
  }
  const first = async () => {
    for await (const { key } of cluster.store.rawBucket("notes").entries()) return key;
    return undefined;
  };
  expect((await cluster.outcome(first())).result).toMatch(/^k/);
  const listed = cluster.asked.flatMap(({ call }) =>
    call.body.case === "listKeys" ? [call.body.value.partition] : [],
  );
  expect(new Set(listed).size).toBe(2);
});

test("nodes that answer for one partition at a time, as those of f98fe97, are asked for each", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, (call) => answer(call, 0));
  const { keys, calls } = await list();
  expect(keys).toEqual([...KEYS].sort());
  expect(calls).toBe(2 * PARTITIONS);
});

test("if one node refuses to list a partition, another one is asked, and too few answers are an error", async () => {
  const refusing = (call: ClientCall): Answer =>
    call.body.case === "listKeys" && call.body.value.partition % 3 === 0
      ? refuse(Error_Code.UNAVAILABLE)
      : answer(call, 5);
  for (const id of ["a", "b"]) cluster.scripts.set(id, (call) => answer(call, 5));
  cluster.scripts.set("c", refusing);
  expect((await list()).keys).toEqual([...KEYS].sort());
  cluster.scripts.set("b", refusing);
  await expect(cluster.outcome(list())).resolves.toMatchObject({
    result: { keys: { code: "UNAVAILABLE", required: 2 } },
  });
});

test("a listing by a node with an old ring does not count, and nodes are asked again while too few are up to date", async () => {
  const without = (key: string) => (call: ClientCall) => {
    const told = answer(call, PARTITIONS);
    if (told.case !== "listKeys") return told;
    const keys = told.value.keys.filter((each) => decodeUtf8(each) !== key);
    return { ...told, value: { ...told.value, keys } };
  };
  for (const id of ["a", "b"]) cluster.scripts.set(id, without("k7"));
  cluster.scripts.set("c", (call) => answer(call, PARTITIONS));
  cluster.behind.add("a");
  expect((await list()).keys).toEqual([...KEYS].sort());
  cluster.behind.add("b");
  cluster.time.after(300, () => cluster.behind.delete("b"));
  expect((await list()).keys).toEqual([...KEYS].sort());
  cluster.behind.add("b");
  await expect(cluster.outcome(list())).resolves.toMatchObject({
    result: { keys: { code: "UNAVAILABLE", required: 2, received: 1 } },
  });
});
