import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import {
  create,
  Encoding,
  Error_Code,
  GetResponseSchema,
  type PutRequest,
  PutResponseSchema,
  ReceiptSchema,
  WriteEffect,
} from "@coterie/wire";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type CoterieError,
  counter,
  register,
  type Store,
  set,
  type WriteOptions,
  type Written,
} from "../src/core.ts";
import { type Answer, obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

/** What a node makes of one attempt at a write: a refusal by name has done nothing, an answer that is lost may have. */
interface Attempt {
  readonly says: "done" | "nothing" | "breaks" | keyof typeof Error_Code;
  /** Counts where `says` leaves it open. */
  readonly does: boolean;
  readonly afterMs: number;
}

const REFUSALS = [
  "INVALID",
  "UNAVAILABLE",
  "OVERLOADED",
  "NOT_READY",
  "WRONG_CLUSTER",
  "FORBIDDEN",
  "BUCKET_EXISTS",
  "BUCKET_UNKNOWN",
] as const;
const DOUBTS = ["nothing", "breaks", "IN_DOUBT", "INTERNAL"] as const;
const isDone = ({ says, does }: Attempt): boolean =>
  says === "done" || (does && (DOUBTS as readonly string[]).includes(says));

const attempt = fc.record<Attempt>({
  says: fc.constantFrom("done", ...REFUSALS, ...DOUBTS),
  does: fc.boolean(),
  afterMs: fc.constantFrom(0, 5, 200, 400, 900),
});

/** Puts once; each attempt goes as the next of `attempts` says, and the last one stands for all after it. */
async function putOnce(attempts: readonly Attempt[], interrupt?: { atMs: number; by: string }) {
  const cluster = new ScriptedCluster();
  await cluster.open();
  const met: Attempt[] = [];
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      const next = attempts[Math.min(met.length, attempts.length - 1)]!;
      met.push(next);
      const answer = (): Answer | undefined => {
        if (next.says === "done") return obey(call);
        if (next.says === "nothing") return undefined;
        if (next.says !== "breaks") return refuse(Error_Code[next.says], { retryAfterMs: 50 });
        cluster.network.break("client", id);
        return undefined;
      };
      return new Promise((resolve) => {
        cluster.time.after(next.afterMs, () => {
          const body = answer();
          if (body !== undefined) resolve(body);
        });
      });
    });
  }
  const controller = new AbortController();
  const { signal } = controller;
  const put = cluster.store.bucket("notes").put("k", "v", "unseen", { timeoutMs: 1_000, signal });
  if (interrupt !== undefined) {
    const { atMs, by } = interrupt;
    cluster.time.after(atMs, () => (by === "abort" ? controller.abort() : cluster.store.close()));
  }
  const { result } = await cluster.outcome<unknown>(put);
  await cluster.time.run(2_000);
  cluster.store.close();
  for (const id of ["a", "b", "c"]) cluster.stop(id);
  return { met, result: result as CoterieError | { kind: "written" } };
}

test("a write that any attempt has done is never said to have failed, and one that none can have done is never in doubt", async () => {
  await fc.assert(
    fc.property(fc.array(attempt, { minLength: 1, maxLength: 5 }), async (attempts) => {
      const { met, result } = await putOnce(attempts);
      if ("kind" in result) {
        expect(met.some(isDone)).toBe(true);
        return;
      }
      if (met.some(isDone)) expect(result).toMatchObject({ code: "IN_DOUBT", inDoubt: true });
      // A refusal that comes too late is none.
      const isCertain = met.every(
        ({ says, afterMs }) => afterMs === 0 && (REFUSALS as readonly string[]).includes(says),
      );
      if (isCertain) expect(result.inDoubt).toBe(false);
    }),
    { numRuns: 120 },
  );
});

test("a call that is aborted or closed midway says whether its write may have been done", async () => {
  const interruption = fc.record({
    atMs: fc.constantFrom(0, 1, 30, 250, 700),
    by: fc.constantFrom("abort", "close"),
  });
  await fc.assert(
    fc.property(
      fc.array(attempt, { minLength: 1, maxLength: 4 }),
      interruption,
      async (attempts, interrupt) => {
        const { met, result } = await putOnce(attempts, interrupt);
        if (!("kind" in result) && met.some(isDone)) expect(result.inDoubt).toBe(true);
      },
    ),
    { numRuns: 80 },
  );
});

test("a refusal does not settle an earlier call of the same operation, an answer does", async () => {
  const cluster = new ScriptedCluster({ failFast: true });
  await cluster.open();
  const answers = [refuse(Error_Code.IN_DOUBT), refuse(Error_Code.INVALID)];
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => answers.shift() ?? obey(call));
  }
  const operationId = "0f".repeat(16);
  const put = async (options: { readonly signal?: AbortSignal } = {}) => {
    const { store } = cluster;
    const write = store.bucket("notes").put("k", "v", "unseen", { operationId, ...options });
    return (await cluster.outcome<unknown>(write)).result;
  };
  expect(await put()).toMatchObject({ code: "IN_DOUBT" });
  answers.push(refuse(Error_Code.INVALID));
  expect(await put({ signal: AbortSignal.abort() })).toMatchObject({ inDoubt: true });
  expect(await put()).toMatchObject({ code: "IN_DOUBT", refusal: { code: "INVALID" } });
  expect(await put()).toMatchObject({ kind: "written" });
  answers.push(refuse(Error_Code.INVALID));
  const message = expect.stringContaining("was carried out");
  expect(await put()).toMatchObject({ code: "INVALID", inDoubt: true, message });
  cluster.store.close();
});

test("if a hedge is refused, the first attempt decides", async () => {
  const late: Attempt = { says: "done", does: true, afterMs: 900 };
  const refused: Attempt = { says: "INVALID", does: false, afterMs: 5 };
  expect((await putOnce([late, refused])).result).toMatchObject({ kind: "written" });
  const lost: Attempt = { says: "nothing", does: true, afterMs: 0 };
  expect((await putOnce([lost, refused])).result).toMatchObject({
    code: "IN_DOUBT",
    refusal: { code: "INVALID", message: "scripted" },
  });
});

test("a caller with its own operation id hears what the call has changed, unless a lost attempt may have done it", async () => {
  const cluster = new ScriptedCluster();
  await cluster.open();
  const put = async (effect: WriteEffect, options: { operationId?: string }, lost = 0) => {
    let left = lost;
    for (const id of ["a", "b", "c"]) {
      cluster.scripts.set(id, () => {
        const value = create(PutResponseSchema, { receipt: create(ReceiptSchema), effect });
        return left-- > 0 ? undefined : { case: "put", value };
      });
    }
    const { result } = await cluster.outcome(
      cluster.store.bucket("notes").put("k", "v", "unseen", options),
    );
    return (result as Written).effect;
  };
  const given = { operationId: "0f".repeat(16) };
  expect(await put(WriteEffect.WRITTEN, given)).toBe("written");
  expect(await put(WriteEffect.UNCHANGED, given)).toBe("unchanged");
  expect(await put(WriteEffect.SUPERSEDED, given)).toBe("superseded");
  expect(await put(WriteEffect.UNSPECIFIED, given)).toBeUndefined();
  expect(await put(WriteEffect.UNCHANGED, given, 1)).toBeUndefined();
  expect(await put(WriteEffect.WRITTEN, {})).toBeUndefined();
  cluster.store.close();
});

describe("a write with the operation id of another process", () => {
  const operationId = "0F".repeat(16);
  type Options = Pick<WriteOptions, "operationId" | "firstAttempt">;
  const writes: Record<string, (store: Store, options: Options) => Promise<unknown>> = {
    put: (store, options) => store.bucket("notes").put("k", "v", "unseen", options),
    "put that reads first": (store, options) =>
      store.bucket<string>("notes", { merge: (a) => a }).put("k", "v", options),
    update: (store, options) => store.bucket("notes").update("k", () => "v", options),
    "delete of bytes": (store, options) =>
      store.rawBucket("notes").delete("k", { context: new Uint8Array(1) }, options),
    removal: (store, options) =>
      store.bucket("carts", { type: set<string>() }).remove("k", "v", options),
    "linearizable put": (store, options) =>
      store
        .bucket<string>("scores", { mode: "linearizable" })
        .put("k", "v", { ...options, ifVersion: 7 }),
  };

  test.each(Object.keys(writes))("is in doubt if it fails (%s)", async (kind) => {
    const cluster = new ScriptedCluster({ failFast: true });
    await cluster.open();
    const result = async (answer: Answer, options: Options) => {
      for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => answer);
      return (await cluster.outcome(writes[kind]!(cluster.store, options))).result;
    };
    const silent = refuse(Error_Code.UNAVAILABLE);
    for (const _ of ["first", "second"]) {
      expect(await result(silent, { operationId })).toMatchObject({
        code: "IN_DOUBT",
        inDoubt: true,
        retryable: true,
        operationId: operationId.toLowerCase(),
      });
    }
    // What is wrong with this call was also wrong with the earlier one.
    const wrong = refuse(Error_Code.INVALID);
    expect(await result(wrong, { operationId })).toMatchObject({ code: "INVALID", inDoubt: false });
    const first = { operationId, firstAttempt: true };
    expect(await result(silent, first)).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
    cluster.store.close();
  });

  test("waits like others while too many calls are under way", async () => {
    const cluster = new ScriptedCluster({ callsMax: 1 });
    await cluster.open();
    const entries = ["1", "2", "3"].map((digit) => {
      return { key: digit, value: "v", basis: "unseen", operationId: digit.repeat(32) } as const;
    });
    const { result } = await cluster.outcome(cluster.store.bucket("notes").putMany(entries));
    expect(result).toHaveLength(3);
    cluster.store.close();
  });
});

test("a write that has failed for certain is not in doubt if its repetition fails as well", async () => {
  const cluster = new ScriptedCluster({ failFast: true });
  await cluster.open();
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, () => refuse(Error_Code.UNAVAILABLE));
  }
  let operationId: string | undefined;
  for (const _ of ["first", "second", "third"]) {
    const put = cluster.store.bucket("notes").put("k", "v", "unseen", { operationId });
    const { result } = await cluster.outcome<unknown>(put);
    expect(result).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
    ({ operationId } = result as CoterieError);
    expect(operationId).toHaveLength(32);
  }
  cluster.store.close();
});

test("a write that is repeated after it ended in doubt began when it was first sent", async () => {
  const cluster = new ScriptedCluster({ failFast: true });
  await cluster.open();
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refuse(Error_Code.IN_DOUBT));
  const { store } = cluster;
  const titles = store.bucket("carts", { type: register<string>() });
  const writes: ((options: WriteOptions) => Promise<unknown>)[] = [
    (options) => store.bucket("notes").put("k", "v", "unseen", options),
    (options) => store.bucket("notes").delete("k", { context: new Uint8Array() }, options),
    (options) => titles.set("k", "v", options),
  ];
  for (const write of writes) {
    cluster.asked.length = 0;
    const { result } = await cluster.outcome(write({}));
    const { operationId, inDoubt } = result as CoterieError;
    expect(inDoubt).toBe(true);
    await cluster.time.run(5_000);
    await cluster.outcome(write({ operationId }));
    const begun = cluster.asked.map(({ call }) => (call.body.value as PutRequest).begunAtMs);
    expect(begun.length).toBeGreaterThan(1);
    expect(begun[0]).toBeGreaterThan(0);
    // A repeat loses against the writes of the same millisecond.
    expect(new Set(begun)).toEqual(new Set([begun[0], begun[0]! - 2]));
  }
  store.close();
});

test("a refusal of a repeated call says nothing about a call of another process", async () => {
  const cluster = new ScriptedCluster({ failFast: true });
  await cluster.open();
  const notes = cluster.store.bucket("notes");
  for (const [code, answer] of [
    [Error_Code.INVALID, { code: "INVALID", inDoubt: false }],
    [Error_Code.UNAVAILABLE, { code: "IN_DOUBT", inDoubt: true }],
  ] as const) {
    for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refuse(code));
    const put = notes.put("k", "v", "unseen", { operationId: "5".repeat(32) });
    expect((await cluster.outcome<unknown>(put)).result).toMatchObject(answer);
  }
  cluster.store.close();
});

test("the error of an increment names no operation id, because no call takes it", async () => {
  const cluster = new ScriptedCluster({ failFast: true });
  await cluster.open();
  const hits = cluster.store.bucket("carts", { type: counter() });
  for (const [code, answer] of [
    [Error_Code.UNAVAILABLE, { code: "UNAVAILABLE", inDoubt: false, retryable: true }],
    [Error_Code.IN_DOUBT, { code: "IN_DOUBT", inDoubt: true, retryable: false }],
  ] as const) {
    for (const id of ["a", "b", "c"]) {
      cluster.scripts.set(id, (call) => (call.body.case === "update" ? refuse(code) : obey(call)));
    }
    const { result } = await cluster.outcome<unknown>(hits.increment("k"));
    expect(result).toMatchObject({ ...answer, operationId: undefined });
  }
  cluster.store.close();
});

test("an update that was certainly not carried out is decided anew when it is repeated", async () => {
  const cluster = new ScriptedCluster();
  await cluster.open();
  let stored = "1";
  let isRefusing = true;
  const written: string[] = [];
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      const { body } = call;
      if (body.case === "get") {
        const siblings = [{ value: encodeUtf8(stored), encoding: Encoding.JSON }];
        return {
          case: "get",
          value: create(GetResponseSchema, { siblings, receipt: create(ReceiptSchema) }),
        };
      }
      if (body.case !== "put") return obey(call);
      if (isRefusing) return refuse(Error_Code.UNAVAILABLE);
      written.push(decodeUtf8(body.value.value));
      return obey(call);
    });
  }
  const counts = cluster.store.bucket<number>("notes");
  const increase = () =>
    cluster.outcome(
      counts.update("k", (read) => (read.kind === "value" ? read.value : 0) + 1, {
        operationId: "5".repeat(32),
      }),
    );
  expect((await increase()).result).toHaveProperty("code", "IN_DOUBT");
  stored = "10";
  isRefusing = false;
  expect((await increase()).result).toHaveProperty("kind", "written");
  expect(written).toEqual(["11"]);
  cluster.store.close();
});
