// Loops and locks end by their signal, their time or `close`, whatever the user's functions and the cluster do.
import { encodeUtf8 } from "@coterie/core";
import { create, Encoding, GetResponseSchema, ReadFeedResponseSchema } from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ModelRegisters } from "./model-registers.ts";
import { type Script, ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
});
afterEach(() => cluster.store.close());

function answerWith(script: Script): void {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, script);
}

describe.each(["signal", "close"])("while a schema hangs, %s ends", (way) => {
  const siblings = [{ value: encodeUtf8("1"), encoding: Encoding.JSON }];
  let isValidating: boolean;
  const validate = (): Promise<never> => {
    isValidating = true;
    return new Promise(() => {});
  };
  const notes = () =>
    cluster.store.bucket("notes", {
      schema: { "~standard": { version: 1, vendor: "test", validate } },
    });

  async function endOf(begin: (signal: AbortSignal) => AsyncGenerator<unknown>): Promise<unknown> {
    isValidating = false;
    const stop = new AbortController();
    const next = begin(stop.signal).next();
    await cluster.time.run(100);
    expect(isValidating).toBe(true);
    if (way === "signal") stop.abort();
    else cluster.store.close();
    return (await cluster.outcome(next)).result;
  }

  test("a watch", async () => {
    answerWith(() => ({
      case: "get",
      value: create(GetResponseSchema, { siblings, receipt: {} }),
    }));
    expect(await endOf((signal) => notes().watch("k", { signal }))).toMatchObject({ done: true });
  });

  test("a feed", async () => {
    const entries = [{ entry: { key: encodeUtf8("k"), siblings } }];
    answerWith(() => ({ case: "readFeed", value: create(ReadFeedResponseSchema, { entries }) }));
    expect(await endOf((signal) => notes().feed({ cursor: "AAAA", signal }))).toMatchObject({
      code: way === "signal" ? "ABORTED" : "CLOSED",
    });
  });
});

describe("a lock", () => {
  const ttlMs = 600_000;
  let serve: Script;
  beforeEach(() => {
    const registers = new ModelRegisters();
    serve = (call) => registers.answer(call);
    answerWith(serve);
  });

  async function done<T>(call: Promise<T>): Promise<T> {
    return (await cluster.outcome(call)).result as T;
  }

  test("is released within the store's time limit in an outage, and is free when that is over", async () => {
    const lock = await done(cluster.store.lock("job", { ttlMs }));
    for (const id of ["a", "b", "c"]) cluster.stop(id);
    expect((await cluster.outcome(lock.release())).tookMs).toBeLessThanOrEqual(5_001);
    expect(lock.signal.aborted).toBe(true);
    for (const id of ["a", "b", "c"]) cluster.start(id);
    await cluster.time.run(10_000);
    expect(await done(cluster.store.lease("job").holder())).toBeUndefined();
  });

  test("is no longer waited for after an abort, also while the claim leaves a queue that hangs", async () => {
    await done(cluster.store.lock("job", { ttlMs }));
    const stop = new AbortController();
    const waiting = cluster.store.lock("job", { waitMs: 500, signal: stop.signal });
    waiting.catch(() => {});
    await cluster.time.run(400);
    answerWith(() => undefined);
    await cluster.time.run(200);
    stop.abort();
    expect(await cluster.outcome(waiting)).toMatchObject({
      result: { code: "ABORTED" },
      tookMs: 0,
    });
  });

  test("whose holder seems to have crashed does not keep `leader` waiting after an abort", async () => {
    const elections = cluster.store.bucket("elections", { mode: "linearizable" });
    await done(elections.put("e", { holder: "h", ttlMs, renewedAtMs: 1 - 2 * ttlMs }));
    const stop = new AbortController();
    const asking = cluster.store.election("e").leader({ signal: stop.signal });
    await cluster.time.run(1_000);
    stop.abort();
    expect(await done(asking)).toMatchObject({ code: "ABORTED" });
  });
});
