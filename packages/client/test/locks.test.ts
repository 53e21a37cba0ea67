import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { ClientCallSchema, create, Encoding, Error_Code, PutRequestSchema } from "@coterie/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { CoterieError, type Leadership, type Lock, type LockHolder } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { refuse, type Script, ScriptedCluster } from "./scripted-cluster.ts";

const NODES = ["a", "b", "c"];
const TTL_MS = 1_000;
let cluster: ScriptedCluster;
let registers: ModelRegisters;
const obeyed: Script = (call) => registers.answer(call);
const script = (each: Script): void => {
  for (const id of NODES) cluster.scripts.set(id, each);
};

beforeEach(async () => {
  cluster = new ScriptedCluster();
  registers = new ModelRegisters(() => cluster.time.nowMs());
  script(obeyed);
  await cluster.open();
});
afterEach(() => cluster.store.close());

/** The lock of a call that succeeds, and how long it took. */
async function taken(call: Promise<Lock>): Promise<{ lock: Lock; tookMs: number }> {
  const { result, tookMs } = await cluster.outcome(call);
  expect(result).toMatchObject({ token: expect.any(Number) });
  return { lock: result as Lock, tookMs };
}
/** A put that another client sends to the nodes. */
function putOf(bucket: string, key: string, json: string) {
  const operationId = new Uint8Array(16).fill(7);
  const place = { bucket, key: encodeUtf8(key), operationId };
  const value = create(PutRequestSchema, {
    ...place,
    value: encodeUtf8(json),
    encoding: Encoding.JSON,
  });
  return create(ClientCallSchema, { body: { case: "put", value } });
}

const released = (lock: Lock) => cluster.outcome(lock.release());

test("a lock goes to one claim after the other, each with a higher token", async () => {
  const { lock: first } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS, about: "db1" }));
  const holders: LockHolder[] = [];
  let second: Lock | undefined;
  const onWait = (holder: LockHolder) => holders.push(holder);
  const waiting = cluster.store.lock("job", { ttlMs: TTL_MS, onWait });
  void waiting.then((lock) => {
    second = lock;
  });
  await cluster.time.run(10 * TTL_MS);
  expect(second).toBeUndefined();
  expect(first.signal.aborted).toBe(false);
  expect(holders).toEqual([{ about: "db1", token: first.token }]);
  await released(first);
  const { lock, tookMs } = await taken(waiting);
  expect(tookMs).toBeLessThanOrEqual(600);
  expect(lock.token).toBeGreaterThan(first.token);
  await released(lock);
});

test("a release aborts the signal before anything is sent, and does not call the lock lost", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  const release = lock.release();
  expect(lock.signal.reason).toMatchObject({ code: "ABORTED", message: 'lock "job" was released' });
  await cluster.outcome(release);
});

test("the lock of a holder that has crashed is free after its own time", async () => {
  const locks = cluster.store.bucket("locks", { mode: "linearizable" });
  await cluster.outcome(locks.put("job", { holder: "crashed", about: "db1", ttlMs: 3 * TTL_MS }));
  const { lock, tookMs } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  expect(tookMs).toBeGreaterThanOrEqual(3 * TTL_MS);
  expect(tookMs).toBeLessThan(3 * TTL_MS + 100);
  await released(lock);
});

test("the signal aborts before others can have the lock, if the cluster no longer answers", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  script(() => undefined);
  const startMs = cluster.time.monotonicMs();
  let abortedMs = Number.POSITIVE_INFINITY;
  lock.signal.addEventListener("abort", () => {
    abortedMs = cluster.time.monotonicMs() - startMs;
  });
  await cluster.time.run(2 * TTL_MS);
  expect(abortedMs).toBeGreaterThan(0.8 * TTL_MS);
  expect(abortedMs).toBeLessThanOrEqual(0.9 * TTL_MS);
  expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST" });
  const put = cluster.store
    .bucket<number>("accounts", { mode: "linearizable" })
    .put("alice", 1, { signal: lock.signal });
  expect((await cluster.outcome(put)).result).toMatchObject({ code: "ABORTED" });
});

test("a lock that was lost goes to nobody while its holder is being stopped, even if the cluster is back", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  let isSilent = true;
  const late: (() => void)[] = [];
  script((call) => {
    if (!isSilent) return registers.answer(call);
    return new Promise((resolve) => late.push(() => resolve(registers.answer(call))));
  });
  await cluster.time.run(0.85 * TTL_MS);
  expect(lock.signal.aborted).toBe(false);
  while (!lock.signal.aborted) await cluster.time.run(1);
  const lostMs = cluster.time.monotonicMs();
  isSilent = false;
  for (const answer of late) answer();
  const { lock: next } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  expect(cluster.time.monotonicMs() - lostMs).toBeGreaterThan(0.1 * TTL_MS);
  await released(next);
});

test("a lock outlives outages that last for a third of its time", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  for (let i = 0; i < 5; i++) {
    // Half of the outages lose only the answers.
    script((call) => {
      if (i % 2 === 0) registers.answer(call);
      return undefined;
    });
    await cluster.time.run(0.3 * TTL_MS);
    script(obeyed);
    await cluster.time.run(TTL_MS);
  }
  expect(lock.signal.aborted).toBe(false);
  await released(lock);
});

test("a lock outlives slow answers, although other calls of its store give up sooner", async () => {
  const hasty = new ScriptedCluster({ timeoutMs: 200 });
  for (const id of NODES) hasty.scripts.set(id, obeyed);
  await hasty.open();
  const lock = (await hasty.outcome(hasty.store.lock("job", { ttlMs: 6_000 }))).result as Lock;
  for (const id of NODES) {
    hasty.scripts.set(id, async (call) => {
      await new Promise<void>((resolve) => hasty.time.after(600, resolve));
      return registers.answer(call);
    });
  }
  await hasty.time.run(20_000);
  expect(lock.signal.aborted).toBe(false);
  hasty.store.close();
});

test("a lock whose answers are lost is held once, and is free after its release", async () => {
  let calls = 0;
  for (const id of NODES) {
    cluster.scripts.set(id, (call) => {
      const answer = registers.answer(call);
      if (call.body.case === "define" || ++calls % 3 > 0) return answer;
      cluster.network.break("client", id);
      return undefined;
    });
  }
  let last = 0;
  for (let i = 0; i < 10; i++) {
    const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
    expect(lock.token).toBeGreaterThan(last);
    last = lock.token;
    await cluster.time.run(TTL_MS);
    expect(lock.signal.aborted).toBe(false);
    expect((await released(lock)).tookMs).toBeLessThan(TTL_MS / 2);
  }
});

test("who does not want to wait hears who holds the lock", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS, about: "db1" }));
  const once = await cluster.outcome(cluster.store.lock("job", { waitMs: 0 }));
  expect(once.result).toMatchObject({
    ...{ code: "LOCKED", message: expect.stringContaining('db1 holds lock "job"') },
  });
  expect(once.tookMs).toBeLessThan(20);
  const later = await cluster.outcome(cluster.store.lock("job", { waitMs: 700 }));
  expect((later.result as CoterieError).code).toBe("LOCKED");
  expect(later.tookMs).toBeGreaterThanOrEqual(700);
  expect(later.tookMs).toBeLessThan(720);
  await released(lock);
});

test.each([
  { clock: "right", offsetMs: 0, waitMs: 0 },
  { clock: "right", offsetMs: 0, waitMs: TTL_MS / 2 },
  { clock: "a day ahead", offsetMs: 86_400_000, waitMs: 0 },
])(
  "who waits for $waitMs ms gets the lock of a holder that has crashed, and whose clock was $clock",
  async ({ offsetMs, waitMs }) => {
    const renewedAtMs = cluster.time.nowMs() + offsetMs;
    const record = { holder: "crashed", ttlMs: TTL_MS, renewedAtMs };
    const locks = cluster.store.bucket("locks", { mode: "linearizable" });
    await cluster.outcome(locks.put("job", record));
    await cluster.time.run(2 * TTL_MS);
    // Nobody else changes the lock, so no wait for a change is answered.
    script((call, nth) => (call.waitId === undefined ? obeyed(call, nth) : undefined));
    const askedBefore = cluster.asked.length;
    const { lock, tookMs } = await taken(cluster.store.lock("job", { waitMs }));
    // Whatever the wall clocks say, it has watched the lock for its whole time.
    expect(tookMs).toBeGreaterThanOrEqual(TTL_MS);
    expect(tookMs).toBeLessThan(TTL_MS + 100);
    expect(cluster.asked.length - askedBefore).toBeLessThan(20);
    await released(lock);
  },
);

test("an outage does not end the watch of a holder that has crashed", async () => {
  const locks = cluster.store.bucket("locks", { mode: "linearizable" });
  await cluster.outcome(locks.put("job", { holder: "crashed", ttlMs: 15_000, renewedAtMs: -1e9 }));
  cluster.time.after(7_000, () => script(() => undefined));
  cluster.time.after(10_000, () => script(obeyed));
  const { lock, tookMs } = await taken(cluster.store.lock("job", { waitMs: 0 }));
  expect(tookMs).toBeLessThan(15_100);
  await released(lock);
});

test("a lock that is confirmed shortly before its end is renewed before the caller gets it", async () => {
  await cluster.outcome(cluster.store.bucket("locks", { mode: "linearizable" }).get("job"));
  const backMs = cluster.time.monotonicMs() + 0.6 * TTL_MS;
  script((call) => {
    const answer = registers.answer(call);
    return call.body.case === "put" && cluster.time.monotonicMs() < backMs ? undefined : answer;
  });
  const taking = cluster.store.lock("job", { ttlMs: TTL_MS });
  void taking.then(() => script(() => undefined));
  const { lock } = await taken(taking);
  await cluster.time.run(0.5 * TTL_MS);
  expect(lock.signal.aborted).toBe(false);
});

test("who does not want to wait gives up at the first renewal of a holder whose clock is wrong", async () => {
  const locks = cluster.store.bucket("locks", { mode: "linearizable" });
  const record = { holder: "alive", about: "db1", ttlMs: TTL_MS, renewedAtMs: -86_400_000 };
  await cluster.outcome(locks.put("job", record));
  cluster.time.after(TTL_MS / 3, () => void locks.put("job", record));
  const { result, tookMs } = await cluster.outcome(cluster.store.lock("job", { waitMs: 0 }));
  expect(result).toMatchObject({ code: "LOCKED" });
  expect(tookMs).toBeLessThan(0.6 * TTL_MS);
});

test("a lock is renewed while its store refuses other calls, because too many are under way", async () => {
  const busy = new ScriptedCluster({ callsMax: 1 });
  for (const id of NODES) busy.scripts.set(id, obeyed);
  await busy.open();
  const accounts = busy.store.bucket("accounts", { mode: "linearizable" });
  await busy.outcome(accounts.get("alice"));
  const lock = (await busy.outcome(busy.store.lock("job", { ttlMs: TTL_MS }))).result as Lock;
  const slowGets: Script = (call) =>
    call.body.case === "get" ? undefined : registers.answer(call);
  for (const id of NODES) busy.scripts.set(id, slowGets);
  accounts.get("alice", { timeoutMs: 10 * TTL_MS }).catch(() => {});
  await busy.time.run(2 * TTL_MS);
  expect((await busy.outcome(accounts.get("bob"))).result).toMatchObject({ code: "OVERLOADED" });
  expect(lock.signal.aborted).toBe(false);
  busy.store.close();
});

test("a lock that was confirmed too late, and that another one has taken since, is waited for again", async () => {
  const locks = cluster.store.bucket("locks", { mode: "linearizable" });
  await cluster.outcome(locks.get("job"));
  let isMute = true;
  script((call) => {
    const answer = registers.answer(call);
    return isMute && call.body.case === "put" ? undefined : answer;
  });
  const waiting = cluster.store.lock("job", { ttlMs: TTL_MS });
  await cluster.time.run(0.9 * TTL_MS);
  const record = JSON.stringify({ holder: "rival", ttlMs: 2 * TTL_MS });
  registers.answer(putOf("locks", "job", record));
  isMute = false;
  const { lock } = await taken(waiting);
  expect(lock.signal.aborted).toBe(false);
  await released(lock);
});

test("who does not want to wait hears that the cluster refuses", async () => {
  script((call) =>
    call.body.case === "put" ? refuse(Error_Code.UNAVAILABLE) : registers.answer(call),
  );
  const { result } = await cluster.outcome(cluster.store.lock("job", { waitMs: 0 }));
  expect(result).toMatchObject({ code: "UNAVAILABLE" });
  const later = await cluster.outcome(cluster.store.lock("job", { waitMs: 5_000 }));
  expect(later.result).toMatchObject({ code: "UNAVAILABLE" });
  expect(later.tookMs).toBeGreaterThanOrEqual(5_000);
});

test("a silent cluster has the time of a call to answer, or what the caller gives it, however long others are waited for", async () => {
  script(() => undefined);
  for (const [options, endsMs] of [
    [{ waitMs: 0 }, 5_000],
    [{ waitMs: 30 * 60_000 }, 5_000],
    [{ waitMs: 0, timeoutMs: 1_000 }, 1_000],
    [{ timeoutMs: 7_000 }, 7_000],
  ] as const) {
    const { result, tookMs } = await cluster.outcome(cluster.store.lock("job", options));
    expect(result).toMatchObject({ code: "UNAVAILABLE" });
    expect(tookMs).toBeGreaterThanOrEqual(endsMs - 300);
    expect(tookMs).toBeLessThanOrEqual(endsMs + 10);
  }
});

test("who does not want to wait for others gets a free lock, although the cluster is slow for a while", async () => {
  for (const slow of ["get", "put"]) {
    const endsMs = cluster.time.monotonicMs() + 3_000;
    script(async (call) => {
      const lateMs = call.body.case === slow ? endsMs - cluster.time.monotonicMs() : 0;
      if (lateMs > 0) await new Promise<void>((resolve) => cluster.time.after(lateMs, resolve));
      return registers.answer(call);
    });
    const asked = { ttlMs: TTL_MS, waitMs: 0, timeoutMs: 10_000 };
    const { lock, tookMs } = await taken(cluster.store.lock("job", asked));
    expect(tookMs).toBeGreaterThanOrEqual(3_000);
    await released(lock);
  }
});

test("a store that is closed ends its locks and whatever waits for one at once", async () => {
  const { lock } = await taken(cluster.store.lock("job"));
  const waiting = cluster.outcome(cluster.store.lock("job"));
  const following = (async () => {
    for await (const _ of cluster.store.election("scheduler").follow());
  })();
  await cluster.time.run(1_000);
  cluster.store.close();
  expect(lock.signal.reason).toMatchObject({
    ...{ code: "LOCK_LOST", message: expect.stringContaining("the store was closed") },
  });
  expect(await waiting).toMatchObject({ result: { code: "CLOSED" } });
  expect((await cluster.outcome(following)).tookMs).toBeLessThan(10);
  await released(lock);
  // The nodes soon notice that the sessions have ended. Then no timer is left that would keep the process alive.
  await cluster.time.run(2_000);
  expect(cluster.time.nextMs).toBe(Number.POSITIVE_INFINITY);
});

test("a wait that is aborted leaves nothing behind", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  const controller = new AbortController();
  const waiting = cluster.store.lock("job", { ttlMs: TTL_MS, signal: controller.signal });
  cluster.time.after(300, () => controller.abort());
  expect((await cluster.outcome(waiting)).result).toMatchObject({ code: "ABORTED" });
  await released(lock);
  const asked = cluster.asked.length;
  await cluster.time.run(3 * TTL_MS);
  expect(cluster.asked).toHaveLength(asked);
  expect((await taken(cluster.store.lock("job", { waitMs: 0 }))).tookMs).toBeLessThan(20);
});

test("a lock that cannot be asked for is refused at once, with the reason", async () => {
  expect(() => cluster.store.lock("job", { ttlMs: 5 })).toThrow(/^ttlMs is 5/);
  const locks = cluster.store.bucket("locks", { mode: "linearizable" });
  await cluster.outcome(locks.put("job", { size: 7 }));
  const { result } = await cluster.outcome(cluster.store.lock("job"));
  expect(result).toMatchObject({
    ...{ code: "INVALID", message: expect.stringContaining("is no lock") },
  });
});

test("an error of the caller's own code ends its wait", async () => {
  const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS }));
  const onWait = (): void => {
    throw new TypeError("a bug");
  };
  const { result } = await cluster.outcome(cluster.store.lock("job", { onWait }));
  expect(result).toEqual(new TypeError("a bug"));
  await released(lock);
});

test("an election has one leader at a time, and its followers hear of each", async () => {
  const election = cluster.store.election("scheduler", { ttlMs: TTL_MS });
  const controller = new AbortController();
  const seen: (string | undefined)[] = [];
  const following = (async () => {
    for await (const leader of election.follow({ signal: controller.signal })) {
      seen.push(leader?.about);
    }
  })();
  await cluster.time.run(TTL_MS);
  const first = (await cluster.outcome(election.campaign("db1"))).result as Leadership;
  const next = election.campaign("db2");
  await cluster.time.run(3 * TTL_MS);
  expect((await cluster.outcome(election.leader())).result).toEqual({
    ...{ about: "db1", token: first.token },
  });
  await cluster.outcome(first.resign());
  const second = (await cluster.outcome(next)).result as Leadership;
  expect(second.token).toBeGreaterThan(first.token);
  await cluster.time.run(TTL_MS);
  // The second leader crashes: it neither renews nor resigns.
  const bucket = cluster.store.bucket("elections", { mode: "linearizable" });
  await cluster.outcome(bucket.put("scheduler", { holder: "x", about: "db2", ttlMs: TTL_MS }));
  await cluster.time.run(3 * TTL_MS);
  expect(second.signal.aborted).toBe(true);
  controller.abort();
  await cluster.outcome(following);
  expect(seen.filter((about, index) => index === 0 || about !== seen[index - 1])).toEqual([
    ...[undefined, "db1", "db2", undefined],
  ]);
});

const waitersOf = async (name: string): Promise<unknown> => {
  const locks = cluster.store.bucket("locks", { mode: "linearizable" });
  return (await cluster.outcome(locks.get(`.waiters/${name}`))).result;
};

test("workers that ask again at once take turns in the order of their arrival", async () => {
  const turns: string[] = [];
  const work = async (name: string, at: number): Promise<void> => {
    await new Promise<void>((resolve) => cluster.time.after(50 * at, resolve));
    for (let job = 0; job < 3; job++) {
      const lock = await cluster.store.lock("job");
      turns.push(name);
      await new Promise<void>((resolve) => cluster.time.after(400, resolve));
      await lock.release();
    }
  };
  await cluster.outcome(Promise.all([..."abcd"].map(work)));
  expect(turns.join("")).toBe("abcdabcdabcd");
  expect(await waitersOf("job")).toMatchObject({ kind: "absent" });
});

test("who does not want to wait does not pass those who do", async () => {
  const { lock } = await taken(cluster.store.lock("job"));
  const waiting = cluster.store.lock("job", { about: "patient" });
  await cluster.time.run(2_000);
  await released(lock);
  const { result } = await cluster.outcome(cluster.store.lock("job", { waitMs: 0 }));
  expect(result).toMatchObject({ code: "LOCKED", message: expect.stringMatching(/^patient/) });
  await taken(waiting);
});

test.each([
  { crashed: 1, delayMs: 1_500 },
  { crashed: 256, delayMs: 6_000 },
])("$crashed waiters that have crashed delay the lock once", async ({ crashed, delayMs }) => {
  const ids = Array.from({ length: crashed }, (_, at) => `crashed ${at}`);
  registers.answer(putOf("locks", ".waiters/job", JSON.stringify(ids)));
  const { lock, tookMs } = await taken(cluster.store.lock("job", { waitMs: 0 }));
  expect(tookMs).toBeGreaterThanOrEqual(delayMs);
  expect(tookMs).toBeLessThan(delayMs + 100);
  await released(lock);
  expect(await waitersOf("job")).toMatchObject({ kind: "absent" });
});

test.each([
  { crashed: 1, waitMs: undefined },
  { crashed: 1, waitMs: 0 },
  { crashed: 256, waitMs: undefined },
])(
  "callers that give up after a second get past $crashed crashed waiters (waitMs $waitMs)",
  async ({ crashed, waitMs }) => {
    const ids = Array.from({ length: crashed }, (_, at) => `crashed ${at}`);
    registers.answer(putOf("locks", ".waiters/job", JSON.stringify(ids)));
    let result: unknown = new Error("not tried");
    for (let tries = 0; tries < 12 && result instanceof Error; tries++) {
      const limit = new AbortController();
      cluster.time.after(1_000, () => limit.abort());
      ({ result } = await cluster.outcome(
        cluster.store.lock("job", { waitMs, signal: limit.signal }),
      ));
    }
    expect(result).toMatchObject({ token: expect.any(Number) });
  },
);

test("a queue that was joined while the lock was free lasts as long as the next holder works", async () => {
  registers.answer(putOf("locks", ".waiters/job", '["crashed"]'));
  const first = cluster.store.lock("job");
  await cluster.time.run(100);
  cluster.store.lock("job").catch(() => {});
  await taken(first);
  await cluster.time.run(100);
  const before = await waitersOf("job");
  await cluster.time.run(20_000);
  expect(before).toMatchObject({ value: [expect.any(String)] });
  expect(await waitersOf("job")).toEqual(before);
});

test("a waiter whose time is over has left the queue when it hears so", async () => {
  await taken(cluster.store.lock("job"));
  await cluster.outcome(cluster.store.lock("job", { waitMs: 300 }));
  expect(await waitersOf("job")).toMatchObject({ kind: "absent" });
});

test("a lock works without a queue if its name leaves no room for that key", async () => {
  const name = "x".repeat(4_096);
  const { lock } = await taken(cluster.store.lock(name));
  const waiting = cluster.store.lock(name);
  await cluster.time.run(100);
  await released(lock);
  await taken(waiting);
});

test("a lock that is lost says why", async () => {
  const { lock: changed } = await taken(cluster.store.lock("one", { ttlMs: TTL_MS }));
  const { lock: denied } = await taken(cluster.store.lock("two", { ttlMs: TTL_MS }));
  registers.answer(putOf("locks", "one", "{}"));
  await cluster.time.run(TTL_MS);
  expect(changed.signal.reason.message).toContain("has changed or deleted its key");
  script(() => refuse(Error_Code.FORBIDDEN));
  await cluster.time.run(TTL_MS);
  const { message, cause } = denied.signal.reason;
  expect(message).toContain(`it cannot be renewed (${cause.message})`);
});

test("a follower that is cut off names no leader once the lease is over, and again when it is back", async () => {
  await cluster.outcome(cluster.store.election("chief", { ttlMs: TTL_MS }).campaign("db1"));
  // Its own time to live is ten times that of the leader.
  const leaders = cluster.store.election("chief").follow();
  expect((await cluster.outcome(leaders.next())).result).toMatchObject({ value: { about: "db1" } });
  script((call) => (call.body.case === "get" ? undefined : registers.answer(call)));
  const { result, tookMs } = await cluster.outcome(leaders.next());
  expect(result).toEqual({ done: false, value: undefined });
  expect(tookMs).toBeLessThan(1.1 * TTL_MS);
  script(obeyed);
  expect((await cluster.outcome(leaders.next())).result).toMatchObject({ value: { about: "db1" } });
});

test("a leader whose renewal is overdue is named only if it renews", async () => {
  const election = cluster.store.election("chief");
  const bucket = cluster.store.bucket("elections", { mode: "linearizable" });
  const record = { holder: "x", about: "db1", ttlMs: TTL_MS, renewedAtMs: -86_400_000 };
  await cluster.outcome(bucket.put("chief", record));
  const both = Promise.all([election.leader(), election.follow().next()]);
  expect((await cluster.outcome(both)).result).toEqual([undefined, { done: false }]);
  cluster.time.after(TTL_MS / 3, () => void bucket.put("chief", record));
  expect((await cluster.outcome(election.leader())).result).toMatchObject({ about: "db1" });
});

test("a hundred claims that come at once are served without a storm of calls", async () => {
  const claims = Array.from({ length: 100 }, async () =>
    (await cluster.store.lock("job")).release(),
  );
  const { result } = await cluster.outcome(Promise.all(claims));
  expect(result).toHaveLength(100);
  expect(cluster.asked.length).toBeLessThan(3_000);
});

test("a waiter that has only seen the lock free looks often while its queue moves", async () => {
  const locks = cluster.store.bucket<string[]>("locks", { mode: "linearizable" });
  const others = Array.from({ length: 30 }, (_, at) => `waiter ${at}`);
  await cluster.outcome(locks.put(".waiters/job", others));
  for (const at of others.keys()) {
    cluster.time.after(
      100 * (at + 1),
      () => void locks.update(".waiters/job", (ids) => ids?.slice(1)),
    );
  }
  const { tookMs } = await taken(cluster.store.lock("job"));
  expect(tookMs).toBeGreaterThanOrEqual(3_000);
  expect(tookMs).toBeLessThan(3_080);
});

test("a waiter far behind does not read the queue at each of its moves", async () => {
  const locks = cluster.store.bucket<string[]>("locks", { mode: "linearizable" });
  const others = Array.from({ length: 20 }, (_, at) => `waiter ${at}`);
  await cluster.outcome(locks.put(".waiters/job", others));
  for (const at of others.keys()) {
    const move = () => void locks.update(".waiters/job", (ids) => ids?.slice(1));
    cluster.time.after(200 * (at + 1), move);
  }
  let looks = 0;
  script((call, ...rest) => {
    if (call.body.case === "get" && decodeUtf8(call.body.value.key) === "job") looks++;
    return obeyed(call, ...rest);
  });
  await taken(cluster.store.lock("job"));
  expect(looks).toBeLessThan(2 * others.length);
});

const THROWN = [new Error("no watchdog"), new CoterieError("UNAVAILABLE", "no watchdog")];

test.each(THROWN)(
  "if the first onRenew throws %s, the lock is free when the call fails",
  async (error) => {
    const onRenew = (): void => {
      throw error;
    };
    const call = cluster.store.lock("job", { ttlMs: TTL_MS, onRenew });
    expect((await cluster.outcome(call)).result).toBe(error);
    await released((await taken(cluster.store.lock("job", { waitMs: 0 }))).lock);
  },
);

test.each(THROWN)(
  "if a later onRenew throws %s, the lock is lost, and its work has time to stop",
  async (error) => {
    let calls = 0;
    const onRenew = (): void => {
      if (calls++ > 0) throw error;
    };
    const { lock } = await taken(cluster.store.lock("job", { ttlMs: TTL_MS, onRenew }));
    await cluster.time.run(TTL_MS / 2);
    expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", cause: error });
    const { result } = await cluster.outcome(cluster.store.lock("job", { waitMs: 0 }));
    expect(result).toMatchObject({ code: "LOCKED" });
  },
);
