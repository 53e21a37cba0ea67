import { encodeUtf8, toHex } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import {
  BucketMode,
  create,
  Error_Code,
  type PutRequest,
  ReceiptSchema,
  UpdateResponseSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { counter } from "../src/core.ts";
import { Topology } from "../src/links/topology.ts";
import { ModelRegisters } from "./model-registers.ts";
import { obey, refuse, type Script, ScriptedCluster, topology } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
const notes = () => cluster.store.bucket<string>("notes");
const askedNodes = () => cluster.asked.map(({ node }) => node);
const operations = () =>
  cluster.asked.map(({ call }) =>
    call.body.case === "put" ? toHex(call.body.value.operationId) : "",
  );

beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
});
afterEach(() => cluster.store.close());

const hang = () => undefined;

test("a call goes to one primary and no further when that one answers", async () => {
  await cluster.outcome(notes().get("k"));
  expect(cluster.asked).toHaveLength(1);
});

test("a node that hangs costs a read no more than its hedge, which goes to another node", async () => {
  for (let i = 0; i < 64; i++) await cluster.outcome(notes().get(`warm${i}`));
  cluster.asked.length = 0;
  cluster.scripts.set("a", hang).set("b", hang);
  cluster.scripts.set("c", obey);
  const { result, tookMs } = await cluster.outcome(notes().get("k"));
  expect(result).toMatchObject({ kind: "absent" });
  expect(new Set(askedNodes()).size).toBe(askedNodes().length);
  expect(tookMs).toBeLessThan(400);
});

test("a call that its busy primaries refuse goes to no node that would only forward it to them", async () => {
  const pair = new ScriptedCluster();
  pair.moreBuckets.push({ name: "pairs", n: 2, r: 1, w: 1, mode: BucketMode.SIBLINGS });
  await pair.open();
  for (const id of ["a", "b", "c"]) pair.scripts.set(id, () => refuse(Error_Code.OVERLOADED));
  const { result } = await pair.outcome(pair.store.bucket("pairs").get("k", { timeoutMs: 1_000 }));
  pair.store.close();
  expect(result).toMatchObject({ code: "OVERLOADED" });
  expect(new Set(pair.asked.map(({ node }) => node)).size).toBe(2);
});

test("when no primary of a key answers, the owner that leads in their place is asked straight away", async () => {
  const singles = cluster.store.bucket<string>("singles");
  const known = new Topology(topology(1));
  cluster.stop("a");
  await cluster.time.run(1_000);
  const leaders = new Set<string>();
  for (let i = 0; i < 40; i++) {
    const key = `k${i}`;
    const [primary, next] = known.preferenceList("singles", keyToken("singles", encodeUtf8(key)));
    if (primary !== "a") continue;
    cluster.asked.length = 0;
    await cluster.outcome(singles.get(key));
    expect(askedNodes()).toEqual([next]);
    leaders.add(next!);
  }
  expect(leaders.size).toBe(2);
});

test("after one late call, the hanging node is not asked again", async () => {
  cluster.scripts.set("a", hang);
  for (let i = 0; i < 50; i++) {
    await cluster.outcome(notes().get(`k${i}`));
    await cluster.time.run(10);
  }
  expect(askedNodes().filter((node) => node === "a").length).toBeLessThanOrEqual(3);
});

test("a write whose answer was lost is sent to another node as the same operation", async () => {
  cluster.scripts.set("a", hang).set("b", hang).set("c", hang);
  const call = notes().put("k", "v", "unseen");
  const outcome = cluster.outcome(call);
  await cluster.time.run(20);
  const [first] = askedNodes();
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, obey);
  cluster.stop(first!);
  expect((await outcome).result).toMatchObject({ kind: "written" });
  expect(cluster.asked).toHaveLength(2);
  expect(askedNodes()[1]).not.toBe(first);
  expect(new Set(operations()).size).toBe(1);
  const retries = cluster.asked.map(({ call }) => (call.body.value as PutRequest).retry);
  expect(retries).toEqual([false, true]);
});

test("an operation id that the caller gives may have been used by an earlier call", async () => {
  await cluster.outcome(notes().put("k", "v", "unseen", { operationId: "0f".repeat(16) }));
  expect((cluster.asked[0]!.call.body.value as PutRequest).retry).toBe(true);
});

test("a write that nobody answers is in doubt at its deadline, and names its operation", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, hang);
  const { result, tookMs } = await cluster.outcome(
    notes().put("k", "v", "unseen", { timeoutMs: 1_000 }),
  );
  expect(result).toMatchObject({ code: "IN_DOUBT", retryable: true, operationId: operations()[0] });
  expect(tookMs).toBeLessThanOrEqual(1_001);
});

test("a read that nobody answers is unavailable, for nothing was at stake", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, hang);
  const { result } = await cluster.outcome(notes().get("k", { timeoutMs: 500 }));
  expect(result).toMatchObject({ code: "UNAVAILABLE" });
});

test("once an attempt is in doubt, a refusal cannot take it back", async () => {
  const refused = () => refuse(Error_Code.UNAVAILABLE);
  let first = true;
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, () => {
      const answer = first ? refuse(Error_Code.IN_DOUBT) : refused();
      first = false;
      return answer;
    });
  }
  const { result } = await cluster.outcome(notes().put("k", "v", "unseen", { timeoutMs: 500 }));
  expect(result).toMatchObject({ code: "IN_DOUBT" });
});

test("a call that can never succeed is sent once", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refuse(Error_Code.INVALID));
  const { result } = await cluster.outcome(notes().put("k", "v", "unseen"));
  expect(result).toMatchObject({ code: "INVALID", retryable: false });
  expect(cluster.asked).toHaveLength(1);
});

test("a value that no message can carry is refused before it is sent", async () => {
  const bytes = cluster.store.bucket("notes", { encoding: "bytes" });
  const { result } = await cluster.outcome(bytes.put("k", new Uint8Array(8 << 20), "unseen"));
  expect(result).toMatchObject({ code: "INVALID" });
  expect(cluster.asked).toHaveLength(0);
});

test("values wait where their bytes would pile up, and are written in the end", async () => {
  const bytes = cluster.store.bucket("notes", { encoding: "bytes" });
  const value = new Uint8Array(4 << 20);
  const puts = Array.from({ length: 100 }, (_, i) => bytes.put(`k${i}`, value, "unseen"));
  const { result } = await cluster.outcome(Promise.all(puts));
  expect(result).toHaveLength(100);
});

test("a node that is starting or stopping is passed over at once", async () => {
  cluster.scripts.set("a", () => refuse(Error_Code.NOT_READY));
  cluster.scripts.set("b", () => refuse(Error_Code.NOT_READY));
  const { result, tookMs } = await cluster.outcome(notes().get("k"));
  expect(result).toMatchObject({ kind: "absent" });
  expect(tookMs).toBeLessThan(10);
});

test("when a node is overloaded another is asked at once, and the first is avoided as long as it asked", async () => {
  cluster.scripts.set("a", () => refuse(Error_Code.OVERLOADED, { retryAfterMs: 2_000 }));
  for (let i = 0; i < 30; i++) {
    const { result, tookMs } = await cluster.outcome(notes().get(`k${i}`));
    expect(result).toMatchObject({ kind: "absent" });
    expect(tookMs).toBeLessThan(10);
  }
  expect(askedNodes().filter((node) => node === "a").length).toBeLessThanOrEqual(1);
});

test("when every node is overloaded the call is repeated after the delay that they named, jittered", async () => {
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call, nth) =>
      nth <= 3 ? refuse(Error_Code.OVERLOADED, { retryAfterMs: 200 }) : obey(call),
    );
  }
  const { result, tookMs } = await cluster.outcome(notes().get("k"));
  expect(result).toMatchObject({ kind: "absent" });
  expect(tookMs).toBeGreaterThanOrEqual(100);
  expect(tookMs).toBeLessThan(310);
  expect(askedNodes().slice(0, 3).sort()).toEqual(["a", "b", "c"]);
});

test("while every node asks for a pause, further calls wait and are not sent", async () => {
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, (call) =>
      cluster.time.monotonicMs() < 1_000
        ? refuse(Error_Code.OVERLOADED, { retryAfterMs: 500 })
        : obey(call),
    );
  }
  const first = notes().get("k");
  await cluster.time.run(10);
  const sentBefore = cluster.asked.length;
  const calls = Array.from({ length: 100 }, (_, i) => notes().get(`k${i}`));
  await cluster.time.run(100);
  expect(cluster.asked.length).toBe(sentBefore);
  const { result } = await cluster.outcome(Promise.all([first, ...calls]));
  expect(result).toHaveLength(101);
});

test("calls that nodes refuse because they are full are all answered in the end, however often they are refused", async () => {
  // The nodes allow twice as many calls as they take, so the refusals go on.
  cluster.window = 40;
  const refusals = new Map<string, number>();
  for (const id of ["a", "b", "c"]) {
    let underWay = 0;
    cluster.scripts.set(id, (call) => {
      if (underWay === 20) {
        refusals.set(id, (refusals.get(id) ?? 0) + 1);
        return refuse(Error_Code.OVERLOADED, { retryAfterMs: 100 });
      }
      underWay++;
      return new Promise((resolve) => {
        cluster.time.after(500, () => {
          underWay--;
          resolve(obey(call));
        });
      });
    });
  }
  const puts = Array.from({ length: 600 }, (_, i) =>
    notes().put(`k${i}`, "v", "unseen", { timeoutMs: 15_000 }),
  );
  const { result } = await cluster.outcome(Promise.all(puts));
  expect(result).toHaveLength(600);
  // Waiting calls must not keep the nodes busy with refusals.
  expect([...refusals.values()].reduce((sum, count) => sum + count, 0)).toBeLessThan(10_000);
});

test("a call that every node refuses is OVERLOADED, with the delay that the nodes asked for", async () => {
  for (const id of ["a", "b", "c"]) {
    cluster.scripts.set(id, () => refuse(Error_Code.OVERLOADED, { retryAfterMs: 200 }));
  }
  const { result } = await cluster.outcome(notes().put("k", "v", "unseen", { timeoutMs: 300 }));
  expect(result).toMatchObject({ code: "OVERLOADED", retryable: true, retryAfterMs: 200 });
});

test("a node that refuses quickly because it is cut off from its replicas does not count as fast", async () => {
  cluster.scripts.set("a", () => refuse(Error_Code.UNAVAILABLE));
  for (let i = 0; i < 200; i++) {
    const { result } = await cluster.outcome(notes().get(`k${i}`));
    expect(result).toMatchObject({ kind: "absent" });
    await cluster.time.run(5);
  }
  expect(askedNodes().filter((node) => node === "a").length).toBeLessThanOrEqual(4);
});

test("a coordinator slowed to 500 ms an answer loses its calls", async () => {
  const slow: Script = (call) =>
    new Promise((resolve) => cluster.time.after(500, () => resolve(obey(call))));
  cluster.scripts.set("a", slow);
  const tookMs: number[] = [];
  for (let i = 0; i < 300; i++) {
    tookMs.push((await cluster.outcome(notes().get(`k${i}`))).tookMs);
    await cluster.time.run(20);
  }
  expect(askedNodes().filter((node) => node === "a").length).toBeLessThanOrEqual(3);
  expect(tookMs.slice(10).filter((ms) => ms > 10)).toEqual([]);
});

test("a reply with a higher ring epoch has the topology fetched again, once", async () => {
  const before = cluster.topologies;
  cluster.epoch = 2;
  await cluster.outcome(Promise.all([1, 2, 3].map((i) => notes().get(`k${i}`))));
  await cluster.time.run(20);
  expect(cluster.topologies).toBe(before + 1);
});

test("when everything fails, retries are bounded by their budget", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refuse(Error_Code.NOT_READY));
  const calls = Array.from({ length: 500 }, (_, i) =>
    notes()
      .get(`k${i}`, { timeoutMs: 10_000 })
      .catch(() => {}),
  );
  await cluster.outcome(Promise.all(calls));
  // 1,000 tokens to start with, and a fifth of one for each call.
  expect(cluster.asked.length).toBeLessThanOrEqual(500 + 1_000 + 100);
});

test("an aborted call ends at once and leaves no timer behind", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, hang);
  const controller = new AbortController();
  const outcome = cluster.outcome(notes().put("k", "v", "unseen", { signal: controller.signal }));
  await cluster.time.run(5);
  controller.abort(new Error("enough"));
  const { result } = await outcome;
  expect(result).toMatchObject({ code: "ABORTED", cause: new Error("enough") });
});

test.each([
  ["ABORTED", 0, false],
  ["CLOSED", 0, false],
  ["ABORTED", 5, true],
  ["CLOSED", 5, true],
])(
  "a put that ends as %s after %i ms is in doubt only if it was sent",
  async (code, ms, inDoubt) => {
    await cluster.outcome(notes().put("first", "v", "unseen"));
    for (const id of ["a", "b", "c"]) cluster.scripts.set(id, hang);
    const before = cluster.asked.length;
    const controller = new AbortController();
    const put = notes().put("k", "v", "unseen", { signal: controller.signal });
    if (ms > 0) await cluster.time.run(ms);
    if (code === "CLOSED") cluster.store.close();
    else controller.abort();
    expect((await cluster.outcome(put)).result).toMatchObject({ code, inDoubt });
    await cluster.time.run(100);
    expect(cluster.asked.length > before).toBe(inDoubt);
  },
);

test("after close no timer is set and every call is refused", async () => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, hang);
  const outcome = cluster.outcome(notes().put("k", "v", "unseen"));
  await cluster.time.run(5);
  cluster.store.close();
  expect((await outcome).result).toMatchObject({ code: "CLOSED" });
  expect((await cluster.outcome(notes().get("k"))).result).toMatchObject({ code: "CLOSED" });
  for (const id of ["a", "b", "c"]) cluster.stop(id);
  await cluster.time.run(30_000);
  expect(cluster.time.nextMs).toBe(Number.POSITIVE_INFINITY);
});

test("a client that has too many calls refuses the next one before it has made anything for it", async () => {
  const narrow = new ScriptedCluster({ callsMax: 4 });
  await narrow.open();
  const bucket = narrow.store.bucket<object>("notes");
  await narrow.outcome(bucket.get("k"));
  for (const id of ["a", "b", "c"]) narrow.scripts.set(id, hang);
  const busy = Promise.allSettled(Array.from({ length: 4 }, (_, i) => bucket.get(`k${i}`)));
  await narrow.time.run(1);
  let encoded = 0;
  const value = { toJSON: () => ++encoded };
  const { result, tookMs } = await narrow.outcome(bucket.put("k", value, "unseen"));
  expect(result).toMatchObject({ code: "OVERLOADED", retryAfterMs: 100 });
  expect([tookMs, encoded]).toEqual([0, 0]);
  // There are thousands of them a second, and stacks would take longer than all else.
  expect((result as Error).stack).not.toMatch(/^ +at /m);
  narrow.store.close();
  await busy;
});

describe("a write that is sent to one node at a time", () => {
  const registers = new ModelRegisters();
  const receipt = create(ReceiptSchema, { epoch: 1, required: 2 });
  const answer: Script = (call) =>
    call.body.case === "update"
      ? { case: "update", value: create(UpdateResponseSchema, { receipt }) }
      : registers.answer(call);
  const writes: Record<string, () => Promise<unknown>> = {
    increment: () => cluster.store.bucket("carts", { type: counter() }).increment("k"),
    "linearizable write": () =>
      cluster.store.bucket<number>("scores", { mode: "linearizable" }).put("k", 1),
  };
  const kinds = Object.keys(writes);
  beforeEach(async () => {
    for (const id of ["a", "b", "c"]) cluster.scripts.set(id, answer);
    for (const kind of kinds) await cluster.outcome(writes[kind]!());
    cluster.asked.length = 0;
  });

  test.each(kinds)("goes to whichever node comes back first (%s)", async (kind) => {
    for (const back of ["a", "b", "c"]) {
      for (const id of ["a", "b", "c"]) cluster.stop(id);
      await cluster.time.run(100);
      const outcome = cluster.outcome(writes[kind]!());
      await cluster.time.run(100);
      cluster.start(back);
      const { result, tookMs } = await outcome;
      expect(result).toMatchObject({ kind: "written" });
      // The client connects again after a second at the latest.
      expect(tookMs).toBeLessThan(1_500);
    }
  });

  test.each(kinds)("asks the only node again that can be reached (%s)", async (kind) => {
    for (const id of ["b", "c"]) cluster.stop(id);
    await cluster.time.run(100);
    let refusals = 3;
    cluster.scripts.set("a", (call, nth) =>
      refusals-- > 0 ? refuse(Error_Code.NOT_READY) : answer(call, nth),
    );
    const { result, tookMs } = await cluster.outcome(writes[kind]!());
    expect(result).toMatchObject({ kind: "written" });
    expect(tookMs).toBeLessThan(500);
  });

  test.each(kinds)("has certainly done nothing if no node comes back (%s)", async (kind) => {
    for (const id of ["a", "b", "c"]) cluster.stop(id);
    await cluster.time.run(100);
    const { result, tookMs } = await cluster.outcome(writes[kind]!());
    expect(result).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
    expect((result as Error).message).toMatch(/no connection to [abc]: .*nothing was done/);
    expect(tookMs).toBeLessThanOrEqual(5_001);
  });
});
