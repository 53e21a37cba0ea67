import type { MessageInitShape } from "@bufbuild/protobuf";
import { encodeUtf8, toHex } from "@coterie/core";
import {
  ClientCallSchema,
  create,
  Encoding,
  Error_Code,
  ErrorSchema,
  type GetResponse,
  GetResponseSchema,
  ListResponseSchema,
  ReceiptSchema,
  UpdateResponseSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type RawRead, set } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { type Answer, obey, ScriptedCluster } from "./scripted-cluster.ts";

const sibling = { value: encodeUtf8("x"), encoding: Encoding.UTF8 };
const receipt = create(ReceiptSchema);

let cluster: ScriptedCluster;
beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
});
afterEach(() => cluster.store.close());

function listed(keys: readonly string[], { next = new Uint8Array() } = {}): Answer {
  const matches = keys.map((key) => ({ entry: { key: encodeUtf8(key) } }));
  return { case: "list", value: create(ListResponseSchema, { matches, next, receipt }) };
}

async function keysOf(options = {}): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of cluster.store.rawBucket("notes").keys(options)) keys.push(key);
  return keys;
}

test("a linearizable bucket is cleared of the versions that were read, and what was written since stays", async () => {
  const registers = new ModelRegisters();
  const scores = cluster.store.rawBucket("scores");
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      if (call.body.case !== "list") return registers.answer(call);
      const ask = (body: MessageInitShape<typeof ClientCallSchema>["body"] & {}) =>
        registers.answer(create(ClientCallSchema, { body }));
      const { bucket } = call.body.value;
      const matches = ["ann", "ben"].map(encodeUtf8).map((key) => {
        const { version } = (ask({ case: "get", value: { bucket, key } }) as { value: GetResponse })
          .value;
        return { entry: { key, version } };
      });
      // Somebody writes a key just after it was listed.
      const operationId = new Uint8Array(16).fill(1);
      ask({ case: "put", value: { bucket, key: encodeUtf8("ben"), operationId } });
      return {
        case: "list",
        value: create(ListResponseSchema, { matches, receipt, linearizable: true }),
      };
    });
  }
  const value = { bytes: encodeUtf8("1"), encoding: "json" } as const;
  for (const key of ["ann", "ben"]) await cluster.outcome(scores.put(key, value, "unseen"));
  expect((await cluster.outcome(scores.clear())).result).toBe(1);
  const left = async (key: string) =>
    ((await cluster.outcome(scores.get(key))).result as RawRead).siblings.length;
  expect([await left("ann"), await left("ben")]).toEqual([0, 1]);
});

test("a key with a data type is deleted as it is then, and each attempt removes the same", async () => {
  const carts = cluster.store.rawBucket("carts");
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, ({ body }) => {
      if (body.case === "list") return listed(["hits"]);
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

test("a listing goes on after an empty page, asks for small pages first, and stops at its limit", async () => {
  const pages = [[], ["a", "b"], ["c"]];
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, ({ body }) => {
      const at = body.case === "list" ? (body.value.after[0] ?? 0) : 0;
      return listed(pages[at]!, { next: Uint8Array.of(at + 1) });
    });
  }
  expect((await cluster.outcome(keysOf({ limit: 3 }))).result).toEqual(["a", "b", "c"]);
  const asked = cluster.asked.flatMap(({ call: { body } }) =>
    body.case === "list" ? body.value : [],
  );
  expect(asked).toMatchObject([3, 3, 1].map((limit) => ({ limit, keysOnly: true })));
});

test("a listing waits beyond its timeout while the nodes get on with ordering their keys, and no longer", async () => {
  for (const [sharePerCall, outcome] of [
    [0.05, { result: ["a"] }],
    [0, { result: { code: "UNAVAILABLE" } }],
  ] as const) {
    let builtShare = 0;
    for (const id of ["a", "b", "c"]) {
      cluster.scripts.set(id, () => {
        builtShare += sharePerCall;
        const unbuilt = create(ErrorSchema, { code: Error_Code.UNAVAILABLE, builtShare });
        return builtShare < 1 ? { case: "error", value: unbuilt } : listed(["a"]);
      });
    }
    expect(await cluster.outcome(keysOf({ timeoutMs: 2_000 }))).toMatchObject(outcome);
  }
});

test("a group is listed, although the key that a node has named for it is gone when the client reads it", async () => {
  const matches = [{ group: encodeUtf8("g"), entry: { key: encodeUtf8("k"), tooLarge: true } }];
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, ({ body }) =>
      body.case === "list"
        ? { case: "list", value: create(ListResponseSchema, { matches, receipt }) }
        : { case: "get", value: create(GetResponseSchema, { receipt }) },
    );
  }
  const groups = Array.fromAsync(cluster.store.rawBucket("notes").groups());
  expect((await cluster.outcome(groups)).result).toMatchObject([{ group: "g" }]);
  expect((await cluster.outcome(keysOf())).result).toEqual([]);
});
