import {
  type ClientCall,
  ClientCallSchema,
  create,
  DeleteRequestSchema,
  Encoding,
  Error_Code,
  type PutRequest,
  PutRequestSchema,
} from "@coterie/wire";
import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { CoterieError, LinearizableBucket, VersionedWrite } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { obey, refuse, type Script, ScriptedCluster } from "./scripted-cluster.ts";

const NODES = ["a", "b", "c"];
const ZERO = new TextEncoder().encode("0");
let cluster: ScriptedCluster;
let registers: ModelRegisters;
let accounts: LinearizableBucket<number>;
let others = 0;
const obeyed: Script = (call) => registers.answer(call);
const script = (each: Script): void => {
  for (const id of NODES) cluster.scripts.set(id, each);
};
const resultOf = async <T>(call: Promise<T>) => (await cluster.outcome(call)).result;
const writes = (): readonly PutRequest[] =>
  cluster.asked.flatMap(({ call: { body } }) => (body.case === "put" ? [body.value] : []));

beforeEach(async () => {
  cluster = new ScriptedCluster();
  registers = new ModelRegisters();
  script(obeyed);
  await cluster.open();
  accounts = cluster.store.bucket("accounts", { mode: "linearizable" });
});
afterEach(() => cluster.store.close());

/** Another client writes 0 or deletes the key, whatever it has. */
function writeByOther(name: string, kind: "put" | "delete" = "put"): void {
  const operationId = new Uint8Array(16).fill(++others);
  const where = { bucket: "accounts", key: new TextEncoder().encode(name), operationId };
  const body =
    kind === "delete"
      ? { case: kind, value: create(DeleteRequestSchema, where) }
      : {
          case: kind,
          value: create(PutRequestSchema, { ...where, value: ZERO, encoding: Encoding.JSON }),
        };
  registers.answer(create(ClientCallSchema, { body }));
}

/** The first `count` writes are carried out, and their answers are lost. */
function loseAnswers(count: number): void {
  let left = count;
  for (const id of NODES) {
    cluster.scripts.set(id, (call) => {
      const answer = registers.answer(call);
      if (call.body.case !== "put" || left-- <= 0) return answer;
      cluster.network.break("client", id);
      return undefined;
    });
  }
}

test("a read has the version of the value, and a write can depend on it", async () => {
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ kind: "absent", version: 0 });
  const first = (await resultOf(accounts.put("alice", 1, { ifVersion: 0 }))) as VersionedWrite;
  expect(await resultOf(accounts.get("alice"))).toMatchObject({
    ...{ kind: "value", value: 1, version: first.version },
  });
  expect(await resultOf(accounts.put("alice", 2, { ifVersion: 0 }))).toMatchObject({
    ...{ code: "VERSION_MISMATCH", version: first.version, inDoubt: false, retryable: false },
  });
  expect(await resultOf(accounts.delete("alice", { ifVersion: first.version }))).toMatchObject({
    kind: "written",
  });
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ kind: "absent", version: 0 });
});

test("a write that loses the race for an absent key names no version that its caller has not passed", async () => {
  script((call) => {
    if (call.body.case === "put") writeByOther("alice");
    return registers.answer(call);
  });
  const error = (await resultOf<unknown>(
    accounts.put("alice", 1, { ifVersion: 0 }),
  )) as CoterieError;
  expect(writes().map(({ ifVersion }) => ifVersion)).toEqual([2 ** 32]);
  expect(error).toMatchObject({ code: "VERSION_MISMATCH", version: 2 ** 32 + 1, inDoubt: false });
  expect(error.message).toContain("the write asked for an absent one");
});

test("after a lost answer the same operation is sent again, and the answer is true", async () => {
  loseAnswers(1);
  const written = (await resultOf(accounts.put("alice", 1, { ifVersion: 0 }))) as VersionedWrite;
  expect(written.kind).toBe("written");
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ version: written.version });
  const [first, second] = writes();
  expect(second).toMatchObject({ retry: true, sinceEpoch: 1 });
  expect(second!.operationId).toEqual(first!.operationId);
});

test("a write that was certainly not carried out is sent again as a new one", async () => {
  let refusals = 2;
  script((call) =>
    call.body.case === "put" && refusals-- > 0
      ? refuse(Error_Code.UNAVAILABLE)
      : registers.answer(call),
  );
  expect(await resultOf(accounts.put("alice", 1))).toMatchObject({ kind: "written" });
  expect(writes().map(({ retry }) => retry)).toEqual([false, false, false]);
});

test("a mismatch after a lost attempt says that nothing was written", async () => {
  await resultOf(accounts.put("alice", 1));
  let isFirst = true;
  for (const id of NODES) {
    cluster.scripts.set(id, (call) => {
      if (!isFirst) return registers.answer(call);
      isFirst = false;
      cluster.network.break("client", id);
      return undefined;
    });
  }
  expect(await resultOf(accounts.put("alice", 2, { ifVersion: 5 }))).toMatchObject({
    ...{ code: "VERSION_MISMATCH", inDoubt: false },
  });
});

test("a late answer is awaited: no second node is asked meanwhile", async () => {
  script(async (call) => {
    if (call.body.case === "put") {
      await new Promise<void>((resolve) => cluster.time.after(1_500, resolve));
    }
    return registers.answer(call);
  });
  const { result, tookMs } = await cluster.outcome(accounts.put("alice", 1, { ifVersion: 0 }));
  expect(result).toMatchObject({ kind: "written" });
  expect(tookMs).toBeGreaterThanOrEqual(1_500);
  expect(writes()).toHaveLength(1);
});

test("a put without a version replaces whatever is there, and reads only a key that is new to the client", async () => {
  await resultOf(accounts.put("alice", 1));
  await resultOf(accounts.put("alice", 2));
  expect(cluster.asked.map(({ call }) => call.body.case)).toEqual(["define", "get", "put", "put"]);
  registers = new ModelRegisters(); // as if another client had deleted the key
  expect(await resultOf(accounts.put("alice", 3))).toMatchObject({ kind: "written" });
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 3 });
});

test("a put without a version gets its turn, although others write the key all the time", async () => {
  script((call) => {
    // Between any two requests of this client, another one writes.
    if (call.body.case === "put") writeByOther("alice");
    return registers.answer(call);
  });
  expect(await resultOf(accounts.put("alice", 7))).toMatchObject({ kind: "written" });
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 7 });
  const asked = { ifVersion: 0, timeoutMs: 500 };
  expect(await resultOf(accounts.put("alice", 7, asked))).toMatchObject({
    code: "VERSION_MISMATCH",
  });
  const update = accounts.update("alice", (n = 0) => n + 1, { timeoutMs: 500 });
  expect(await resultOf(update)).toMatchObject({
    ...{ code: "UNAVAILABLE", message: expect.stringContaining("others write") },
  });
});

test("a node that does not know the bucket's mode yet has no say", async () => {
  await resultOf(accounts.put("alice", 1));
  cluster.scripts.set("a", obey);
  cluster.scripts.set("b", obey);
  for (let i = 2; i < 12; i++) {
    expect(await resultOf(accounts.put("alice", i))).toMatchObject({ kind: "written" });
    expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: i });
  }
});

test("updates at the same time all count", async () => {
  const add = () => accounts.update("alice", (balance = 0) => balance + 1);
  const all = await resultOf(Promise.all(Array.from({ length: 12 }, add)));
  expect(all).toHaveLength(12);
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 12 });
});

test("whatever answers are lost, a count is never wrong by more than the updates in doubt", async () => {
  const fate = fc.constantFrom("answered", "answered", "unsent", "unanswered", "refused");
  const run = async (fates: readonly string[]): Promise<void> => {
    const key = `k${cluster.asked.length}`;
    let next = 0;
    for (const id of NODES) {
      cluster.scripts.set(id, (call) => {
        const now = call.body.case === "put" ? fates[next++] : undefined;
        if (now === "refused") return refuse(Error_Code.UNAVAILABLE);
        const answer = now === "unsent" ? undefined : registers.answer(call);
        if (now !== "unsent" && now !== "unanswered") return answer;
        cluster.network.break("client", id);
        return undefined;
      });
    }
    const add = () => accounts.update(key, (balance = 0) => balance + 1, { timeoutMs: 2_000 });
    const results = await Promise.all([add(), add(), add()].map((each) => resultOf(each)));
    script(obeyed);
    const read = (await resultOf(accounts.get(key))) as { readonly value?: number };
    const done = results.filter((result) => (result as VersionedWrite).kind === "written").length;
    const doubts = results.filter((result) => (result as CoterieError).inDoubt).length;
    expect(read.value ?? 0).toBeGreaterThanOrEqual(done);
    expect(read.value ?? 0).toBeLessThanOrEqual(done + doubts);
  };
  await fc.assert(fc.property(fc.array(fate, { minLength: 1, maxLength: 8 }), run), {
    numRuns: 60,
  });
});

test("a write in doubt can be repeated with its operation id, and is done once", async () => {
  for (const id of NODES) {
    cluster.scripts.set(id, (call) => {
      const answer = registers.answer(call);
      return call.body.case === "put" ? refuse(Error_Code.IN_DOUBT) : answer;
    });
  }
  const doubt = (await resultOf(accounts.put("alice", 1, { timeoutMs: 300 }))) as CoterieError;
  expect(doubt).toMatchObject({ code: "IN_DOUBT", inDoubt: true });
  script(obeyed);
  const found = (await resultOf(accounts.get("alice"))) as { readonly version: number };
  await resultOf(accounts.put("alice", 2, { ifVersion: found.version }));
  const { operationId } = doubt;
  const repeated = await resultOf(accounts.put("alice", 1, { operationId }));
  expect(repeated).toMatchObject({ kind: "written", version: found.version });
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 2 });
  const foreign = { operationId: "0f".repeat(16) };
  expect(await resultOf(accounts.put("alice", 1, foreign))).toMatchObject({
    ...{
      code: "IN_DOUBT",
      retryable: false,
      message: expect.stringMatching(/ifVersion.*firstAttempt/),
    },
  });
  const first = { ...foreign, firstAttempt: true };
  expect(await resultOf(accounts.put("alice", 1, first))).toMatchObject({
    ...{ kind: "written", ...foreign },
  });
});

test("a write that has failed for certain can be repeated with its operation id, whatever the key has become since", async () => {
  await resultOf(accounts.put("alice", 0));
  const refusing = (kind: "get" | "put") => (call: ClientCall) =>
    call.body.case === kind ? refuse(Error_Code.UNAVAILABLE) : registers.answer(call);
  const failed = { code: "UNAVAILABLE", inDoubt: false, retryable: true };
  for (const [key, asked] of [
    ["alice", {}],
    ["ada", { ifVersion: 0 }],
  ] as const) {
    script(refusing("put"));
    const failure = await resultOf(accounts.put(key, 1, { ...asked, timeoutMs: 300 }));
    expect(failure).toMatchObject(failed);
    // More changes than a key remembers, by another client.
    for (let n = 1; key === "alice" && n < 12; n++) writeByOther(key);
    script(obeyed);
    const { operationId } = failure as CoterieError;
    expect(await resultOf(accounts.put(key, 1, { ...asked, operationId }))).toMatchObject({
      kind: "written",
    });
    expect(await resultOf(accounts.get(key))).toMatchObject({ value: 1 });
  }
  script(refusing("get"));
  const operationId = "0f".repeat(16);
  const first = { operationId, firstAttempt: true, timeoutMs: 300 };
  expect(await resultOf(accounts.put("bob", 1, first))).toMatchObject(failed);
  script(obeyed);
  expect(await resultOf(accounts.put("bob", 1, { operationId }))).toMatchObject({
    kind: "written",
  });
});

describe("a write that goes on with another version, because others have come first", () => {
  // With a date in its id, the write names the version that it knows, and does not read first.
  const operationId = `${"0f".repeat(12)}c07e21e6`;
  const first = { operationId, firstAttempt: true, timeoutMs: 300 };
  const doubt = { code: "IN_DOUBT", operationId };
  const done = { kind: "written", operationId };
  /** No write is answered, unless it is refused. */
  const unanswered: Script = (call) => {
    const answer = registers.answer(call);
    return answer?.case === "put" ? refuse(Error_Code.IN_DOUBT) : answer;
  };

  test("is done once if its call ends in doubt and is repeated", async () => {
    await resultOf(accounts.put("alice", 1));
    writeByOther("alice");
    script(unanswered);
    expect(await resultOf(accounts.put("alice", 2, first))).toMatchObject(doubt);
    writeByOther("alice");
    script(obeyed);
    expect(await resultOf(accounts.put("alice", 2, { operationId }))).toMatchObject(done);
    expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 0 });
  });

  test("is done once if a repetition went on and ended in doubt as well", async () => {
    await resultOf(accounts.put("alice", 1));
    script(() => refuse(Error_Code.IN_DOUBT));
    expect(await resultOf(accounts.put("alice", 2, first))).toMatchObject(doubt);
    writeByOther("alice");
    script(unanswered);
    const again = { operationId, timeoutMs: 300 };
    expect(await resultOf(accounts.put("alice", 2, again))).toMatchObject(doubt);
    writeByOther("alice");
    script(obeyed);
    expect(await resultOf(accounts.put("alice", 2, again))).toMatchObject(done);
    expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 0 });
  });

  test("is not done again if its call succeeded, or is still under way", async () => {
    await resultOf(accounts.put("alice", 1));
    writeByOther("alice");
    let repetition: Promise<unknown> | undefined;
    script(async (call) => {
      const answer = registers.answer(call);
      if (answer?.case === "put" && repetition === undefined) {
        repetition = accounts.put("alice", 2, { operationId });
        await new Promise<void>((resolve) => cluster.time.after(100, resolve));
      }
      return answer;
    });
    expect(await resultOf(accounts.put("alice", 2, first))).toMatchObject(done);
    writeByOther("alice");
    expect(await resultOf(repetition!)).toMatchObject(done);
    expect(await resultOf(accounts.put("alice", 2, { operationId }))).toMatchObject(done);
    expect(await resultOf(accounts.get("alice"))).toMatchObject({ value: 0 });
  });

  test("finds the key that it has created", async () => {
    await resultOf(accounts.get("alice"));
    writeByOther("alice");
    writeByOther("alice", "delete");
    script(unanswered);
    const created = await resultOf(accounts.put("alice", 2, { ...first, ifVersion: 0 }));
    expect(created).toMatchObject(doubt);
    script(obeyed);
    const again = accounts.put("alice", 2, { operationId, ifVersion: 0 });
    expect(await resultOf(again)).toMatchObject(done);
  });
});

test("what the function of an update throws ends the update, also if it is about another key's version", async () => {
  await resultOf(accounts.put("bob", 1));
  let runs = 0;
  const update = accounts.update("alice", async (balance = 0) => {
    runs++;
    await accounts.put("bob", 2, { ifVersion: 7 });
    return balance + 1;
  });
  expect(await resultOf<unknown>(update)).toMatchObject({ code: "VERSION_MISMATCH" });
  expect(runs).toBe(1);
  expect(await resultOf(accounts.get("alice"))).toMatchObject({ kind: "absent" });
});

test("a write with an older fence than the key has seen is refused", async () => {
  await resultOf(accounts.put("alice", 1, { fence: 7 }));
  expect(await resultOf(accounts.put("alice", 2, { fence: 6 }))).toMatchObject({
    code: "FENCED",
  });
  expect(await resultOf(accounts.put("alice", 3, { fence: 8 }))).toMatchObject({
    kind: "written",
  });
});

test("the first use of a linearizable bucket makes it, and one of another mode is not opened", async () => {
  await resultOf(accounts.get("alice"));
  expect(cluster.asked[0]!.call.body).toMatchObject({
    ...{ case: "define", value: { name: "accounts", mode: 3, r: 0, w: 0 } },
  });
  const notes = cluster.store.bucket<number>("notes", { mode: "linearizable" });
  expect(await resultOf(notes.get("k"))).toMatchObject({
    code: "MODE_MISMATCH",
    message:
      'bucket "notes" has mode siblings: its nodes keep concurrent writes. Either open it with neither "lww" nor a mode, or take another name',
  });
});

test("options of other buckets are refused with the reason", async () => {
  const open = (options: object) => () => cluster.store.bucket("accounts", options);
  expect(open({ mode: "linear" })).toThrow(/^mode is "linear"; it must be .* or "linearizable"/);
  expect(open({ mode: "linearizable", merge: "lww" })).toThrow(/^merge is "lww"; .* left out/);
  expect(open({ mode: "linearizable", definition: { w: 1 } })).toThrow(/needs a majority/);
  for (const options of [{ r: 1 }, { level: "one" }, { mode: "sloppy" }, { ifVersion: -1 }]) {
    const name = Object.keys(options)[0]!;
    expect(await resultOf(accounts.put("alice", 1, options as object))).toMatchObject({
      ...{ code: "INVALID", message: expect.stringMatching(new RegExp(`^${name} is `)) },
    });
  }
  const raw = cluster.store.rawBucket("notes");
  const value = { bytes: new Uint8Array(1), encoding: "bytes" } as const;
  expect(await resultOf(raw.put("k", value, "unseen", { ifVersion: 0 }))).toMatchObject({
    ...{ code: "INVALID", message: expect.stringContaining("--mode linearizable") },
  });
});
