import { afterEach, beforeEach, expect, test } from "vitest";
import type { Lock } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

const TTL_MS = 1_000;
let cluster: ScriptedCluster;

beforeEach(async () => {
  cluster = new ScriptedCluster();
  const registers = new ModelRegisters(() => cluster.time.nowMs());
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, (call) => registers.answer(call));
  await cluster.open();
});
afterEach(() => cluster.store.close());

const done = async <T>(call: Promise<T>): Promise<T> => (await cluster.outcome(call)).result as T;

test("a lease excludes a lock for as long as it is renewed, and ends by itself afterwards", async () => {
  const lease = cluster.store.lease("job");
  const { token } = await done(lease.take({ ttlMs: TTL_MS, about: "cron" }));
  let lock: Lock | undefined;
  const waiting = cluster.store.lock("job", { ttlMs: TTL_MS });
  void waiting.then((each) => {
    lock = each;
  });
  for (let i = 0; i < 5; i++) {
    await cluster.time.run(TTL_MS / 2);
    expect(await done(cluster.store.lease("job").renew(token))).toEqual({ token, validMs: 900 });
  }
  expect(await done(lease.holder())).toEqual({ token, about: "cron", overdue: false });
  await cluster.time.run(0.9 * TTL_MS);
  expect(lock).toBeUndefined();
  await done(waiting);
  expect(lock!.token).toBeGreaterThan(token);
  expect(await done(lease.renew(token))).toMatchObject({ code: "LOCK_LOST" });
  expect(await done(lease.release(token))).toBe(false);
  expect(await done(lease.holder())).toMatchObject({ token: lock!.token });
  await done(lock!.release());
});

test("the term of a lease counts from the beginning of its call, and so includes the wait", async () => {
  const lock = await done(cluster.store.lock("job", { ttlMs: TTL_MS }));
  const lease = cluster.store.lease("job");
  const taking = lease.take({ ttlMs: TTL_MS });
  await cluster.time.run(5 * TTL_MS);
  await done(lock.release());
  const { token, validMs } = await done(taking);
  expect(validMs).toBeGreaterThanOrEqual(5.5 * TTL_MS);
  expect(validMs).toBeLessThan(6.6 * TTL_MS);
  await cluster.time.run(2 * TTL_MS);
  expect(await done(lease.holder())).toMatchObject({ token, overdue: true });
  expect(await done(lease.release(token))).toBe(true);
  expect(await done(lease.holder())).toBeUndefined();
});

test("two renewals of a lease at the same time both succeed", async () => {
  const lease = cluster.store.lease("job");
  const { token } = await done(lease.take({ ttlMs: TTL_MS }));
  const both = await done(Promise.all([lease.renew(token), lease.renew(token)]));
  expect(both.map((term) => term.token)).toEqual([token, token]);
});
