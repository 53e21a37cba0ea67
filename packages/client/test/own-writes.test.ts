import { VirtualTime } from "@coterie/core/testing";
import { IntervalClock } from "@coterie/vector-clock";
import { encodeContextToken, foldCountAfter, readContextToken } from "@coterie/versions";
import {
  create,
  Error_Code,
  GetResponseSchema,
  PutResponseSchema,
  ReceiptSchema,
  WriteEffect,
} from "@coterie/wire";
import { expect, test } from "vitest";
import type { SettledPutOptions, SettledRead } from "../src/core.ts";
import type { Receipt, Written } from "../src/result.ts";
import { ownWritesOfStore } from "../src/writes/own-writes.ts";
import { type Answer, obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

/** What a node tells a client that has written. */
const SEEN = {
  context: IntervalClock.EMPTY.add({ actor: "a1b2c3d4e5f60718", counter: 1 }),
  timestamp: { wallMs: 1_700_000_000_000, logical: 0 },
  follows: [],
};

const CONTEXT = encodeContextToken(SEEN, { high: 0, low: 0 });

/** A client that merges has put "milk". Nodes that know nothing of it answer its reads. */
async function withMilk() {
  const cluster = new ScriptedCluster();
  await cluster.open();
  const receipt = create(ReceiptSchema, { epoch: 1, required: 2 });
  let refusal: Error_Code | undefined;
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => {
      if (call.body.case === "put") {
        return { case: "put", value: create(PutResponseSchema, { receipt, context: CONTEXT }) };
      }
      const isRefused = call.body.case === "delete" && refusal !== undefined;
      return isRefused ? refuse(refusal!) : obey(call);
    });
  }
  const bucket = cluster.store.bucket<string>("notes", { merge: ([first]) => first! });
  const put = async (options?: SettledPutOptions): Promise<void> => {
    const { result } = await cluster.outcome(bucket.put("k", "milk", options));
    expect(result).toMatchObject({ kind: "written" });
  };
  await put();
  return {
    cluster,
    put,
    read: async () => (await cluster.outcome(bucket.get("k"))).result,
    /** `code`: how the nodes refuse. */
    delete: async (code?: Error_Code) => {
      refusal = code;
      await cluster.outcome(bucket.delete("k", { timeoutMs: 1_000 }));
    },
  };
}

test("a client that merges keeps its own write if its delete has certainly not happened", async () => {
  const milk = await withMilk();
  await milk.delete(Error_Code.INVALID);
  expect(await milk.read()).toMatchObject({ value: "milk" });
});

test.each([undefined, Error_Code.IN_DOUBT])(
  "a client that merges does not bring back what it has deleted, or may have (%s)",
  async (code) => {
    const milk = await withMilk();
    await milk.delete(code);
    expect(await milk.read()).toMatchObject({ kind: "absent" });
  },
);

test("a client that merges forgets its own write before nodes forget that others have deleted it", async () => {
  const { cluster, read, put } = await withMilk();
  await cluster.time.run(29 * 60_000);
  expect(await read()).toMatchObject({ value: "milk" });
  await cluster.time.run(60_000);
  expect(await read()).toMatchObject({ kind: "absent" });
  await put();
  // The machine has slept.
  cluster.time.jumpWallMs(3_600_000);
  expect(await read()).toMatchObject({ kind: "absent" });
});

test("a client that merges does not bring back its own write from a key that was folded since", async () => {
  const { cluster, read } = await withMilk();
  const folded = { ...SEEN, context: foldCountAfter(SEEN.context) };
  const context = encodeContextToken(folded, { high: 0, low: 0 });
  const value = create(GetResponseSchema, { context, receipt: { epoch: 1, required: 2 } });
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => ({ case: "get", value }));
  expect(await read()).toMatchObject({ kind: "absent" });
});

test("a client that merges does not bring back its own write after its expiry", async () => {
  const { cluster, read, put } = await withMilk();
  await put({ ttlMs: 5_000 });
  await cluster.time.run(4_000);
  expect(await read()).toMatchObject({ value: "milk" });
  await cluster.time.run(1_000);
  expect(await read()).toMatchObject({ kind: "absent" });
});

test("a delete that is based on a read with the client's own write replaces that write", async () => {
  const milk = await withMilk();
  await milk.delete();
  const { body } = milk.cluster.asked.at(-1)!.call;
  const told = body.case === "delete" ? readContextToken(body.value.context) : undefined;
  expect(told?.context.descends(SEEN.context)).toBe(true);
});

test("a client that merges keeps its own bytes when the caller uses the buffers again", async () => {
  const { cluster } = await withMilk();
  const merge = (a: Uint8Array): Uint8Array => a;
  const bucket = cluster.store.bucket("notes", { encoding: "bytes", merge });
  const buffer = Buffer.from("tea");
  await cluster.outcome(bucket.put("k", buffer));
  buffer.fill(0);
  for (const _ of ["first read", "second read"]) {
    const { result } = await cluster.outcome<SettledRead<Uint8Array>>(bucket.get("k"));
    const { value } = result as { readonly value: Uint8Array };
    expect(new TextDecoder().decode(value)).toBe("tea");
    value.fill(0);
  }
});

test("what is remembered of an own write does not keep the whole message in memory", () => {
  const message = new Uint8Array(1 << 20);
  message.set(CONTEXT);
  const receipt = { intersects: false } as Receipt;
  const own = ownWritesOfStore(new VirtualTime(), () => 3_600_000)("notes");
  const value = { bytes: message.subarray(0, 3), encoding: "bytes" } as const;
  const context = message.subarray(0, CONTEXT.length);
  own.keep("k", value, { context, receipt } as Written);
  const missing = own.missingFrom("k", { siblings: [], context: new Uint8Array(0), receipt });
  expect(missing?.context.buffer.byteLength).toBe(CONTEXT.length);
  expect(missing?.value.bytes.buffer.byteLength).toBe(3);
});

test("two objects of one bucket each keep their own write, and large values share one budget", () => {
  const ownWritesOf = ownWritesOfStore(new VirtualTime(), () => 3_600_000);
  const receipt = { intersects: false } as Receipt;
  const objects = ["notes", "notes", ...Array.from({ length: 40 }, (_, i) => `job-${i}`)].map(
    ownWritesOf,
  );
  objects.forEach((own, i) => {
    const bytes = new Uint8Array(i < 2 ? i + 1 : 1 << 20);
    own.keep("k", { bytes, encoding: "bytes" }, { context: CONTEXT, receipt } as Written);
  });
  const read = { siblings: [], context: new Uint8Array(0), receipt };
  const sizes = objects.map((own) => own.missingFrom("k", read)?.value.bytes.length ?? 0);
  expect([sizes[0], sizes[1], sizes.at(-1)]).toEqual([1, 2, 1 << 20]);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(17 << 20);
});

test.each([
  { answered: ["n2", "n3"], intersects: true, isMerged: false },
  { answered: ["n2", "n3"], intersects: false, isMerged: true },
  // Another region, or a lower quorum than the bucket has.
  { answered: ["n4", "n5"], intersects: true, isMerged: true },
])("an own write to n1 and n2 that a read lacks: %j", ({ answered, intersects, isMerged }) => {
  const own = ownWritesOfStore(new VirtualTime(), () => 3_600_000)("notes");
  const receipt = { intersects: true, acknowledged: ["n1", "n2"] } as unknown as Receipt;
  const value = { bytes: Uint8Array.of(1), encoding: "bytes" } as const;
  own.keep("k", value, { context: CONTEXT, receipt } as Written);
  const read = { ...receipt, intersects, acknowledged: answered };
  const missing = own.missingFrom("k", { siblings: [], context: new Uint8Array(0), receipt: read });
  expect(missing?.value).toEqual(isMerged ? value : undefined);
});

/** A client that merges texts. Its reads find nothing, and its puts are answered one after the other. */
async function withAnswers(...answers: (Answer | undefined)[]) {
  const cluster = new ScriptedCluster();
  await cluster.open();
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) => (call.body.case === "put" ? answers.shift() : obey(call)));
  }
  const bucket = cluster.store.bucket<string>("notes", { merge: (a, b) => `${a} ${b}` });
  const put = async (value: string, options: SettledPutOptions = {}): Promise<Written> =>
    (await cluster.outcome(bucket.put("k", value, options))).result as Written;
  const read = async () => (await cluster.outcome(bucket.get("k"))).result;
  return { cluster, bucket, put, read };
}

/** The answer to a put whose client has seen the writes up to this one. */
function done(counter: number, effect = WriteEffect.WRITTEN): Answer {
  let { context } = SEEN;
  for (let i = 2; i <= counter; i++)
    context = context.add({ actor: "a1b2c3d4e5f60718", counter: i });
  const token = encodeContextToken({ ...SEEN, context }, { high: 0, low: 0 });
  const receipt = create(ReceiptSchema, { epoch: 1, required: 2 });
  return { case: "put", value: create(PutResponseSchema, { receipt, context: token, effect }) };
}

const operationId = "0f".repeat(16);

test("a client that merges does not bring back what others had replaced before its write was acknowledged", async () => {
  const given = await withAnswers(done(1), done(2, WriteEffect.SUPERSEDED));
  await given.put("milk");
  expect(await given.put("tea", { operationId })).toMatchObject({ effect: "superseded" });
  expect(await given.read()).toMatchObject({ kind: "absent" });
  // The first attempt has no answer, so the client asks another node.
  const attempted = await withAnswers(undefined, done(1, WriteEffect.SUPERSEDED));
  expect(await attempted.put("milk")).toMatchObject({ kind: "written" });
  expect(await attempted.read()).toMatchObject({ kind: "absent" });
});

test.each([WriteEffect.WRITTEN, WriteEffect.UNCHANGED, WriteEffect.SUPERSEDED])(
  "a client that merges keeps its newest write when it repeats an older one (%s)",
  async (effect) => {
    const { put, read } = await withAnswers(done(2), done(1, effect));
    await put("new");
    await put("old", { operationId, basis: "unseen" });
    expect(await read()).toMatchObject({ value: "new" });
  },
);

test("a client that merges keeps its own write if it deletes only what was there before", async () => {
  const { cluster, bucket, put, read } = await withAnswers(done(1), done(2));
  const before = await put("old");
  await put("new");
  await cluster.outcome(bucket.delete("k", { basis: before }));
  expect(await read()).toMatchObject({ value: "new" });
  await cluster.outcome(bucket.delete("k"));
  expect(await read()).toMatchObject({ kind: "absent" });
});
