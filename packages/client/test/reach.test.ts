import { create, Error_Code, ReceiptSchema, UpdateResponseSchema } from "@coterie/wire";
import { afterEach, describe, expect, test } from "vitest";
import { connect, counter } from "../src/index.ts";
import { type Answer, obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
const notes = () => cluster.store.rawBucket("notes");
const askedNodes = () => cluster.asked.map(({ node }) => node);
const value = { bytes: new Uint8Array(1), encoding: "bytes" } as const;

afterEach(() => cluster.store.close());

test("a store that does not discover nodes asks only the given addresses, whichever nodes have the key", async () => {
  cluster = new ScriptedCluster({ discover: false });
  await cluster.open();
  for (let i = 0; i < 20; i++) await cluster.outcome(notes().get(`k${i}`));
  expect(new Set(askedNodes())).toEqual(new Set(["a"]));
  cluster.stop("a");
  const { result } = await cluster.outcome(notes().get("k", { timeoutMs: 500 }));
  expect(result).toMatchObject({ code: "UNAVAILABLE" });
});

test("while a node is down, the others are asked for the addresses less and less often", async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
  cluster.stop("c");
  const before = cluster.topologies;
  await cluster.time.run(2_000);
  const soon = cluster.topologies - before;
  expect(soon).toBeGreaterThanOrEqual(2);
  await cluster.time.run(600_000);
  // Without a node that is down, this would be once in 30 s.
  expect(cluster.topologies - before).toBeLessThan(soon + 30);
});

test("a store that is closed while it looks for its nodes connects to none of them again", async () => {
  // A seed that is no address of a member is forgotten, and asked again when no member answers.
  cluster = new ScriptedCluster({}, ["x"]);
  cluster.start("x");
  await cluster.open();
  for (const id of ["a", "b", "c"]) cluster.stop(id);
  const buckets = cluster.outcome(cluster.store.buckets());
  await cluster.time.run(5_000);
  cluster.store.close();
  await buckets;
  await cluster.time.run(10_000);
  expect(cluster.network.sessions).toBe(0);
  cluster.stop("x");
});

test("a store waits for a node that belongs to no cluster yet, and says in the end what it says", async () => {
  cluster = new ScriptedCluster();
  cluster.isFounded = false;
  const { result, tookMs } = await cluster.outcome(cluster.store.ready(3_000));
  expect(result).toMatchObject({ code: "UNAVAILABLE", message: "a says: scripted" });
  expect(tookMs).toBeGreaterThan(2_500);
  cluster.time.after(10_000, () => {
    cluster.isFounded = true;
  });
  const opened = await cluster.outcome<unknown>(cluster.store.ready(20_000));
  expect(opened.result).toBeUndefined();
  expect(opened.tookMs).toBeLessThan(10_500);
});

test("a call under way at a seed gets its answer, although the members have other addresses", async () => {
  cluster = new ScriptedCluster({}, ["x"]);
  const members = ["a", "b", "c"];
  cluster.start("x");
  await cluster.open();
  expect(cluster.network.sessions).toBe(members.length);
  for (const id of members) cluster.stop(id);
  await cluster.time.run(10);
  // The seed says again which addresses the members have before it answers the increment.
  const value = create(UpdateResponseSchema, { receipt: create(ReceiptSchema) });
  const answer = (resolve: (answer: Answer) => void): void => {
    cluster.time.after(3_000, () => resolve({ case: "update", value }));
  };
  cluster.scripts.set("x", () => new Promise(answer));
  const hits = cluster.store.bucket("carts", { type: counter() });
  expect(
    (await cluster.outcome(hits.increment("k", 1, { timeoutMs: 20_000 }))).result,
  ).toMatchObject({ kind: "written" });
  expect(askedNodes()).toEqual(["x"]);
  for (const id of members) cluster.start(id);
  await cluster.time.run(40_000);
  expect(cluster.network.sessions).toBe(members.length);
  cluster.stop("x");
});

describe("a store that fails fast", () => {
  test("says at once at which address nothing listens", async () => {
    cluster = new ScriptedCluster({ failFast: true }, ["x", "y"]);
    const { result, tookMs } = await cluster.outcome(cluster.store.ready(5_000));
    expect(result).toMatchObject({ code: "UNAVAILABLE" });
    expect((result as Error).message).toMatch(/^none of x, y answers: /);
    expect(tookMs).toBeLessThan(10);
  });

  test("quotes nodes without a ring once, without advice to check them", async () => {
    cluster = new ScriptedCluster({ failFast: true }, ["a", "b", "c"]);
    cluster.isFounded = false;
    const { result } = await cluster.outcome(cluster.store.ready(5_000));
    expect(result).toMatchObject({
      code: "UNAVAILABLE",
      message: "a says: scripted",
      refusal: { code: "NOT_READY", message: "scripted" },
    });
  });

  test("asks each node once, and says what the last one said", async () => {
    cluster = new ScriptedCluster({ failFast: true });
    await cluster.open();
    for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refuse(Error_Code.NOT_READY));
    const { result, tookMs } = await cluster.outcome(notes().put("k", value, "unseen"));
    expect(result).toMatchObject({
      code: "UNAVAILABLE",
      message: "scripted (nothing was done)",
      refusal: { code: "NOT_READY", message: "scripted" },
    });
    expect([...askedNodes()].sort()).toEqual(["a", "b", "c"]);
    expect(tookMs).toBeLessThan(10);
  });

  test("says only once that nothing was done", async () => {
    cluster = new ScriptedCluster({ failFast: true });
    await cluster.open();
    const refusal = refuse(Error_Code.NOT_READY, { message: "too far: nothing was done" });
    for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refusal);
    const { result } = await cluster.outcome(notes().put("k", value, "unseen"));
    expect(result).toMatchObject({ message: "too far (nothing was done)" });
  });

  test("does not wait for a node that is gone, and asks it again in the next call", async () => {
    cluster = new ScriptedCluster({ failFast: true, discover: false });
    await cluster.open();
    cluster.stop("a");
    await cluster.time.run(1);
    const gone = await cluster.outcome(notes().put("k", value, "unseen"));
    expect(gone.result).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
    expect(gone.tookMs).toBeLessThan(10);
    cluster.start("a");
    expect((await cluster.outcome(notes().get("k"))).result).toMatchObject({ siblings: [] });
  });

  test("leaves a write in doubt whose answer was lost", async () => {
    cluster = new ScriptedCluster({ failFast: true });
    await cluster.open();
    cluster.scripts.set("a", () => undefined).set("b", () => undefined);
    cluster.scripts.set("c", () => refuse(Error_Code.UNAVAILABLE));
    const { result } = await cluster.outcome(notes().put("k", value, "unseen"));
    expect(result).toMatchObject({ code: "IN_DOUBT" });
  });
});

test("addresses come first or with the options, and an empty list is refused either way", async () => {
  await expect(connect([], { timeoutMs: 100 })).rejects.toThrow("no address is given: HOST:PORT");
  await expect(connect({ addresses: [], timeoutMs: 100 })).rejects.toThrow("no address");
  await expect(connect({ addresses: "127.0.0.1:7400", timeoutMs: 0 })).rejects.toThrow(
    "timeoutMs is 0",
  );
});

test.each(["db1", "127.0.0.1", "[::1]", "http://127.0.0.1:7400"])(
  "%s is refused before anything is dialled",
  async (address) => {
    await expect(connect(`127.0.0.1:7400,${address}`)).rejects.toThrow(
      `"${address}" is not HOST:PORT, such as 127.0.0.1:7400`,
    );
  },
);

describe("an open store whose certificate is revoked", () => {
  const FORBIDDEN = { code: "FORBIDDEN", retryable: false, message: "it is revoked" };
  async function revokeAt(...nodes: string[]): Promise<void> {
    cluster = new ScriptedCluster();
    await cluster.open();
    for (const id of nodes) {
      cluster.forbidding.add(id);
      cluster.stop(id);
      cluster.start(id);
    }
  }

  test("says so without waiting for its time limit, and works as soon as that is undone", async () => {
    await revokeAt("a", "b", "c");
    const likes = cluster.store.bucket("carts", { type: counter() });
    for (const call of [
      () => notes().get("k"),
      () => notes().put("k", value, "unseen"),
      () => likes.increment("k"),
    ]) {
      const { result, tookMs } = await cluster.outcome<unknown>(call());
      expect(result).toMatchObject(FORBIDDEN);
      expect(tookMs).toBeLessThan(1_000);
      await cluster.time.run(20_000);
    }
    expect((await cluster.outcome(cluster.store.buckets())).result).toMatchObject(FORBIDDEN);
    cluster.forbidding.clear();
    expect((await cluster.outcome(notes().get("k"))).result).toMatchObject({ siblings: [] });
  });

  test("uses a node that still serves it, and names the cause when that one is down", async () => {
    await revokeAt("a", "b");
    await cluster.time.run(2_000);
    expect((await cluster.outcome(notes().get("k"))).result).toMatchObject({ siblings: [] });
    cluster.stop("c");
    expect((await cluster.outcome(notes().get("k"))).result).toMatchObject(FORBIDDEN);
  });
});

test.each([true, false])(
  "a call that meets a node which is not ready connects to its only address again (failFast: %s)",
  async (failFast) => {
    cluster = new ScriptedCluster({ failFast, discover: false }, ["x"]);
    cluster.start("x");
    await cluster.open();
    const first = cluster.greetings;
    // Only the first connection leads to that node.
    cluster.scripts.set("x", (call) =>
      cluster.greetings === first ? refuse(Error_Code.NOT_READY) : obey(call),
    );
    expect((await cluster.outcome(notes().get("k"))).result).toMatchObject({ siblings: [] });
    cluster.stop("x");
  },
);

test("the list of buckets waits for the only address as long as other calls do", async () => {
  cluster = new ScriptedCluster({ discover: false, timeoutMs: 20_000 });
  await cluster.open();
  cluster.stop("a");
  cluster.time.after(8_000, () => cluster.start("a"));
  expect((await cluster.outcome(cluster.store.buckets())).result).toHaveLength(5);
});
