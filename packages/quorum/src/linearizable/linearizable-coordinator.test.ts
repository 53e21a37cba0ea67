import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, test } from "vitest";
import { changeTo, KEY, LinearizableCluster } from "../../test/linearizable-cluster.ts";
import type { ReadOutcome } from "./pending-request.ts";

const FAR_MS = 10_000;

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

function valueIn(outcome: ReadOutcome): string | undefined {
  if (outcome.type === "failed") throw new Error(outcome.detail);
  const value = outcome.state?.content?.value;
  return value && new TextDecoder().decode(value);
}

describe("a change", () => {
  test("takes two round trips at first, and one as long as nobody else writes the key", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    const first = await cluster.until(a.change(KEY, changeTo("x"), FAR_MS));
    expect(first).toMatchObject({ type: "ok", effect: "written", receipt: { required: 2 } });
    expect(cluster.sent).toEqual(["a prepare b", "a prepare c", "a accept b", "a accept c"]);
    cluster.sent = [];
    await cluster.until(a.change(KEY, changeTo("y"), FAR_MS));
    expect(cluster.sent).toEqual(["a accept b", "a accept c"]);
  });

  test("is prepared again in a new epoch", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    await cluster.until(a.change(KEY, changeTo("x"), FAR_MS));
    cluster.stepEpoch();
    cluster.sent = [];
    const changed = await cluster.until(a.change(KEY, changeTo("y"), FAR_MS));
    expect(changed).toMatchObject({ type: "ok", version: 2 * 2 ** 32 + 1 });
    expect(cluster.sent).toContain("a prepare b");
  });

  test("is carried out if the epoch steps between its two phases", async () => {
    const cluster = new LinearizableCluster();
    const outcome = cluster.coordinator("a").change(KEY, changeTo("x"), FAR_MS);
    while (!cluster.answered.includes("c prepare a")) await cluster.time.advance(0.5);
    cluster.stepEpoch();
    expect(await cluster.until(outcome)).toMatchObject({ type: "ok", version: 2 * 2 ** 32 + 1 });
    expect(cluster.sent.filter((each) => each === "a accept b")).toHaveLength(2);
  });

  test("that creates a key can be sent again in a later epoch, also if no replica has heard of it", async () => {
    const cluster = new LinearizableCluster();
    cluster.stepEpoch();
    const again = { retry: true, ifVersion: 2 ** 32, sinceEpoch: 1 };
    const outcome = cluster.coordinator("a").change(KEY, changeTo("x", again), FAR_MS);
    expect(await cluster.until(outcome)).toMatchObject({ type: "ok", effect: "written" });
  });

  test("is refused in one round with all others that have lost the same race", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    const { version } = (await cluster.until(a.change(KEY, changeTo("0"), FAR_MS))) as {
      version: number;
    };
    cluster.sent = [];
    const rivals = Array.from({ length: 200 }, (_, i) =>
      a.change(KEY, changeTo(`${i}`, { ifVersion: version }), FAR_MS),
    );
    const outcomes = await cluster.until(Promise.all(rivals));
    expect(outcomes.filter(({ type }) => type === "ok")).toHaveLength(1);
    expect(cluster.sent.length).toBeLessThan(10);
  });

  test("goes into the next round together with others that wait for the key", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    const changes = Array.from({ length: 9 }, (_, i) => a.change(KEY, changeTo(`${i}`), FAR_MS));
    const outcomes = await cluster.until(Promise.all(changes));
    const versions = outcomes.map((each) => (each.type === "ok" ? each.version : each.type));
    expect(versions).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9].map((each) => 2 ** 32 + each));
    expect(cluster.sent.filter((each) => each === "a accept b")).toHaveLength(2);
  });

  test("of one version succeeds for one of several coordinators, and the others are told the new version", async () => {
    const cluster = new LinearizableCluster();
    const coordinators = ["a", "b", "c"].map((id) => cluster.coordinator(id));
    const outcomes = await cluster.until(
      Promise.all(
        coordinators.map((each) => each.change(KEY, changeTo("x", { ifVersion: 0 }), FAR_MS)),
      ),
    );
    const won = outcomes.filter(({ type }) => type === "ok");
    expect(won).toHaveLength(1);
    const { version } = won[0] as { version: number };
    const others = outcomes.filter(({ type }) => type !== "ok");
    expect(others).toEqual([1, 2].map(() => ({ type: "versionMismatch", version })));
  });

  test("fails at once if no majority can be reached, and nothing is written", async () => {
    const cluster = new LinearizableCluster();
    cluster.stop("b", "c");
    const outcome = await cluster.until(
      cluster.coordinator("a").change(KEY, changeTo("x"), FAR_MS),
    );
    expect(outcome).toMatchObject({ type: "failed", reason: "unreachable", required: 2 });
    expect(cluster.time.monotonicMs()).toBeLessThan(100);
  });

  test("says what hindered its coordinator, and does not blame the replicas", async () => {
    const cluster = new LinearizableCluster();
    const change = changeTo("x", { sinceEpoch: 5 });
    const outcome = await cluster.until(cluster.coordinator("a").change(KEY, change, FAR_MS));
    const detail = "the client knows epoch 5 of the ring, and this node only 1";
    expect(outcome).toMatchObject({ type: "failed", detail });
  });

  test("of a client that knows a later ring does not hold up the others of its round", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    const first = a.change(KEY, changeTo("x"), FAR_MS);
    const ahead = a.change(KEY, changeTo("y", { sinceEpoch: 5 }), FAR_MS);
    const usual = a.change(KEY, changeTo("z"), FAR_MS);
    const outcomes = await cluster.until(Promise.all([first, ahead, usual]));
    expect(outcomes.map(({ type }) => type)).toEqual(["ok", "failed", "ok"]);
  });

  test("is in doubt if its proposal was sent and no majority answers", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    await cluster.until(a.change(KEY, changeTo("x"), FAR_MS));
    cluster.stop("b", "c");
    const outcome = await cluster.until(a.change(KEY, changeTo("y"), 500));
    expect(outcome.type).toBe("inDoubt");
  });

  test("is in doubt if the commit of its proposal has failed at every replica, because it may be there", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    await cluster.until(a.change(KEY, changeTo("x"), FAR_MS));
    cluster.failSyncs("a", "b", "c");
    const outcome = await cluster.until(a.change(KEY, changeTo("y"), 500));
    expect(outcome.type).toBe("inDoubt");
  });

  test("has failed for certain if every replica has refused its proposal", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    await cluster.until(a.change(KEY, changeTo("x"), FAR_MS));
    cluster.stop("a", "b", "c");
    const outcome = await cluster.until(a.change(KEY, changeTo("y"), 500));
    expect(outcome).toMatchObject({ type: "failed", reason: "unreachable" });
  });
});

test("a write whose time is over gives its memory back, although an earlier one still waits", async () => {
  const cluster = new LinearizableCluster();
  const a = cluster.coordinator("a");
  cluster.hang("b", "c");
  void a.change(KEY, changeTo("long"), FAR_MS);
  const values = await Promise.all(
    ["1", "2", "3"].map(async (value) => {
      const change = changeTo(value);
      const waiting = a.change(KEY, change, 100);
      const held = new WeakRef(change.content!.value);
      expect(await cluster.until(waiting)).toMatchObject({ type: "failed", reason: "deadline" });
      return held;
    }),
  );
  // What a `WeakRef` was made of lives until this turn of the event loop ends.
  await new Promise((resolve) => setImmediate(resolve));
  collectGarbage();
  expect(values.map((value) => value.deref())).toEqual([undefined, undefined, undefined]);
});

describe("a read", () => {
  test("takes one round trip and writes nothing if the replicas agree", async () => {
    const cluster = new LinearizableCluster();
    await cluster.until(cluster.coordinator("a").change(KEY, changeTo("x"), FAR_MS));
    await cluster.time.advance(50);
    cluster.sent = [];
    const b = cluster.coordinator("b");
    expect(valueIn(await cluster.until(b.read(KEY, FAR_MS)))).toBe("x");
    expect(cluster.sent).toEqual(["b ballot a"]);
  });

  test("of a new epoch has the value chosen again, once", async () => {
    const cluster = new LinearizableCluster();
    await cluster.until(cluster.coordinator("a").change(KEY, changeTo("x"), FAR_MS));
    cluster.stepEpoch();
    const b = cluster.coordinator("b");
    expect(valueIn(await cluster.until(b.read(KEY, FAR_MS)))).toBe("x");
    expect(cluster.sent).toContain("b accept a");
    await cluster.time.advance(50);
    cluster.sent = [];
    expect(valueIn(await cluster.until(b.read(KEY, FAR_MS)))).toBe("x");
    expect(cluster.sent).toEqual(["b ballot a"]);
  });

  test("finds no value that has expired, and nobody finds it later", async () => {
    const cluster = new LinearizableCluster();
    const a = cluster.coordinator("a");
    const nowMs = cluster.time.nowMs();
    const { content, ...fields } = changeTo("x");
    const mortal = { ...content!, expiresAtMs: nowMs + 100 };
    await cluster.until(a.change(KEY, { ...fields, content: mortal }, FAR_MS));
    expect(valueIn(await cluster.until(a.read(KEY, FAR_MS)))).toBe("x");
    await cluster.time.advance(100);
    expect(valueIn(await cluster.until(a.read(KEY, FAR_MS)))).toBeUndefined();
    cluster.time.jumpWallMs(-1_000);
    expect(valueIn(await cluster.until(a.read(KEY, FAR_MS)))).toBeUndefined();
  });
});

test("a node that does not lead a key reads it without a round, or leaves it to the one that does", async () => {
  const cluster = new LinearizableCluster();
  await cluster.until(cluster.coordinator("a").change(KEY, changeTo("x"), FAR_MS));
  await cluster.time.advance(50);
  const b = cluster.coordinator("b");
  const read = await cluster.until(b.readQuietly(KEY, FAR_MS));
  expect(read && valueIn(read)).toBe("x");
  cluster.stepEpoch();
  cluster.sent = [];
  expect(await cluster.until(b.readQuietly(KEY, FAR_MS))).toBeUndefined();
  expect(cluster.sent).not.toContain("b prepare a");
});

test("gets of a hot key share a read, but never one that began before them", async () => {
  const cluster = new LinearizableCluster();
  const [a, b] = [cluster.coordinator("a"), cluster.coordinator("b")];
  await cluster.until(a.change(KEY, changeTo("x"), FAR_MS));
  await cluster.time.advance(50);
  const gets = Array.from({ length: 20 }, () => b.readQuietly(KEY, FAR_MS));
  const [first, ...later] = await cluster.until(Promise.all(gets));
  expect(later.map((read) => read && valueIn(read))).toEqual(Array(19).fill("x"));
  // Gets that have shared a read have the same outcome, also by identity.
  expect(new Set(later).size).toBe(1);
  expect(later[0]).not.toBe(first);
});
