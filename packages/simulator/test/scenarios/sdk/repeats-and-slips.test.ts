import { AsyncLocalStorage } from "node:async_hooks";
import type { CoterieError, Store, Transaction } from "@coterie/client/core";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const NODES = ["n1/clients", "n2/clients", "n3/clients"];
let scenario: Scenario;
let warnings: string[];
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const failure = async (call: Promise<unknown>) => (await done(orError(call))) as CoterieError;
const bankOf = (store: Store) => store.bucket<number>("bank", { mode: "linearizable" });
const never = () => new Promise<never>(() => {});
const CANNOT_TELL = { code: "IN_DOUBT", inDoubt: true, retryable: false };

async function connect(name: string, tableSize = 10_000): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000, onWarning: (each: string) => warnings.push(each) };
  const ports = { asyncStorage: new AsyncLocalStorage(), tableSize };
  const where = { name, world, cluster, random: world.random };
  return (await SdkProcess.start({ ...where, storeOptions, ports })).store;
}

async function begin(tableSize?: number) {
  scenario = await Scenario.begin({ nodes: 3 });
  warnings = [];
  const [store, other] = [await connect("app", tableSize), await connect("other")];
  await done(bankOf(store).atomic().put("alice", 100).put("bob", 0).commit());
  return { store, other, bank: bankOf(store), rival: bankOf(other) };
}

/** Holds back the requests or the answers of the app. Returns a function that lets them arrive. */
function holdBack(what: "requests" | "answers"): () => Promise<void> {
  const { network } = scenario.world;
  const routes = NODES.map((node): [string, string] =>
    what === "requests" ? ["app", node] : [node, "app"],
  );
  for (const route of routes) network.hold(...route);
  return async () => {
    for (const route of routes) network.release(...route);
    await scenario.run(3_000);
  };
}

const balanceOf = async (bank: ReturnType<typeof bankOf>, key: string) =>
  ((await done(bank.get(key))) as { value?: number }).value;

describe("repeats", () => {
  it.each(["transact", "update"])(
    "two repeats of %s at once pay once, although the first call has lost to another client",
    async (call) => {
      const { bank, rival } = await begin();
      let release: (() => Promise<void>) | undefined;
      let runs = 0;
      const less = (balance = 0) => {
        runs++;
        release ??= holdBack("requests");
        return balance - 30;
      };
      const pay = (options: object) =>
        call === "update"
          ? bank.update("alice", less, options)
          : bank.transact(async (tx) => {
              tx.put("bob", (await tx.get("bob"))! + 30);
              tx.put("alice", less(await tx.get("alice")));
              return { paid: true };
            }, options);
      const { operationId, inDoubt } = await failure(pay({ timeoutMs: 500 }));
      expect(inDoubt).toBe(true);
      await done(rival.update("alice", (balance) => balance! + 1_000));
      await release!();
      const [first, second] = await done(Promise.all([pay({ operationId }), pay({ operationId })]));
      expect(second).toEqual(first);
      for (let i = 0; i < 12; i++) await done(rival.update("alice", (balance) => balance));
      expect(await done<unknown>(pay({ operationId }))).toEqual(first);
      expect(await balanceOf(rival, "alice")).toBe(1_070);
      expect(runs).toBe(2);
    },
  );

  it("two repeats that share no key make one order, after a repeat that has ended the doubt", async () => {
    const { bank, rival } = await begin();
    let release: (() => Promise<void>) | undefined;
    const lost = async (tx: Transaction<number>) => {
      tx.put("alice", (await tx.get("alice"))! - 30);
      release = holdBack("requests");
    };
    const { operationId } = await failure(bank.transact(lost, { timeoutMs: 500 }));
    await done(rival.put("alice", 1));
    await release!();
    const refuse = () => Promise.reject(new Error("not now"));
    await expect(done(bank.transact(refuse, { operationId }))).rejects.toThrow("not now");
    let orders = 0;
    const order = () => bank.transact((tx) => tx.put(`order${++orders}`, 30), { operationId });
    await done(Promise.all([order(), order()]));
    expect([await balanceOf(rival, "order1"), await balanceOf(rival, "order2")]).toEqual([
      30,
      undefined,
    ]);
  });

  it.each([
    { tableSize: 10_000, told: 150 },
    { tableSize: 15, told: 15 },
  ])(
    "of 150 transfers whose answers were lost, none is denied (a store that remembers $tableSize)",
    async ({ tableSize, told }) => {
      const { bank, rival } = await begin(tableSize);
      const keys = Array.from({ length: 150 }, (_, i) => `to${i}`);
      const transfer = (key: string, options: object) =>
        orError(bank.transact((tx) => tx.put(key, 30), options)) as Promise<CoterieError>;
      let waiting = 0;
      let releaseAnswers: (() => Promise<void>) | undefined;
      const lost = keys.map((key) =>
        orError(
          bank.transact(async (tx) => {
            tx.put(key, ((await tx.get(key)) ?? 0) + 30);
            if (++waiting === keys.length) releaseAnswers = holdBack("answers");
            while (waiting < keys.length) await scenario.world.sleep(5);
          }),
        ),
      );
      const errors = (await done(Promise.all(lost))) as CoterieError[];
      await releaseAnswers!();
      const ends = await done(
        Promise.all(keys.map((key, i) => transfer(key, { operationId: errors[i]!.operationId }))),
      );
      expect(ends.filter((end) => end === undefined)).toHaveLength(told);
      for (const end of ends) if (end !== undefined) expect(end).toMatchObject(CANNOT_TELL);
      for (const read of (await done(rival.getMany(keys))).values())
        expect(read).toMatchObject({ value: 30 });
    },
  );

  it("a repeat of a commit with its keys in another order is not told that nothing was written", async () => {
    const { bank } = await begin();
    const { version: ifVersion } = await done(bank.get("alice"));
    const commit = ([one, two]: string[], options: object) =>
      bank.atomic().put(one!, 1, { ifVersion }).put(two!, 1, { ifVersion }).commit(options);
    const release = holdBack("answers");
    const { operationId } = await failure(commit(["alice", "bob"], { timeoutMs: 500 }));
    await release();
    const repeat = await failure(commit(["bob", "alice"], { operationId }));
    expect(repeat).toMatchObject({ code: "INVALID", inDoubt: true });
  });

  it.each([{ mode: "lww" }, { merge: Math.max }] as const)(
    "another store does not apply an update again that is there, or that others may have replaced (%o)",
    async (options) => {
      const { store, other } = await begin();
      const [mine, theirs] = [store, other].map((each) => each.bucket<number>("sums", options));
      await done(mine!.put("k", 0));
      const add = (sum = 0) => sum + 1;
      const ids = [];
      for (const key of ["k", "replaced"])
        ids.push((await done(mine!.update(key, add))).operationId);
      await done(theirs!.update("replaced", (sum) => sum! + 100));
      await done(theirs!.update("k", add, { operationId: ids[0] }));
      const repeat = await failure(theirs!.update("replaced", add, { operationId: ids[1] }));
      expect(repeat).toMatchObject(CANNOT_TELL);
      const reads = await done(theirs!.getMany(["k", "replaced"]));
      expect([...reads.values()]).toMatchObject([{ value: 1 }, { value: 101 }]);
    },
  );

  it("the repeat of an update in doubt does not run its function on what others have made of its result", async () => {
    const { store, other } = await begin();
    const [mine, theirs] = [store, other].map((each) => each.bucket<number>("b", { mode: "lww" }));
    await done(mine!.put("k", 0));
    let release: (() => Promise<void>) | undefined;
    const add = (sum = 0) => {
      release ??= holdBack("answers");
      return sum + 1;
    };
    const { operationId, inDoubt } = await failure(mine!.update("k", add, { timeoutMs: 500 }));
    expect(inDoubt).toBe(true);
    await release!();
    await done(theirs!.update("k", (sum) => sum! + 100));
    await done(mine!.update("k", add, { operationId }));
    expect(await done(theirs!.get("k"))).toMatchObject({ value: 101 });
  });

  it("the repeat of an lww put in another store does not win over what that store has written since", async () => {
    const { store, other } = await begin();
    const [mine, theirs] = [store, other].map((each) => each.bucket<string>("b", { mode: "lww" }));
    const { operationId } = await done(mine!.put("k", "earlier"));
    await scenario.run(10);
    await done(theirs!.put("k", "later"));
    await done(theirs!.put("k", "earlier", { operationId }));
    expect(await done(theirs!.get("k"))).toMatchObject({ value: "later" });
  });

  it("a clear that fails counts the deletes that have ended beside the failure", async () => {
    const { store, other } = await begin();
    const [mine, theirs] = [store, other].map((each) =>
      each.bucket("b", { mode: "lww" }).group("g"),
    );
    await done(
      mine!.putMany(Array.from({ length: 200 }, (_, value) => ({ key: `${value}`, value }))),
    );
    const ended = new AbortController();
    const onProgress = (count: number) => count === 10 && ended.abort();
    const error = await failure(mine!.clear({ signal: ended.signal, onProgress }));
    await scenario.run(1_000);
    const deleted = 200 - (await done(theirs!.range({ limit: 200 }))).entries.length;
    const told = Number(/but (\d+) keys are/.exec(error.message)![1]);
    expect(error.inDoubt ? Math.min(told, deleted) : deleted).toBe(told);
  });
});

describe("a function that hangs", () => {
  it("in a run after a conflict ends with its timeout, and frees the turn of its key", async () => {
    const { bank, rival } = await begin();
    let runs = 0;
    const hung = bank.transact(
      async (tx) => {
        await tx.get("alice");
        await (++runs === 1 ? rival.put("alice", 99) : never());
        tx.put("alice", 0);
      },
      { timeoutMs: 3_000 },
    );
    expect(await failure(hung)).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
    await done(bank.transact(async (tx) => tx.put("alice", (await tx.get("alice"))! - 1)));
    expect([runs, await balanceOf(bank, "alice")]).toEqual([2, 98]);
  });

  it("is not blamed if it waits for silent nodes", async () => {
    const { bank } = await begin();
    holdBack("answers");
    const error = await failure(bank.transact((tx) => tx.get("alice"), { timeoutMs: 500 }));
    expect(error.message).toContain("no reply");
  });

  it("in an lww update has a minute, unless the call names a timeout", async () => {
    const { store } = await begin();
    const bucket = store.bucket<number>("b", { mode: "lww" });
    const slow = () => scenario.world.sleep(50_000).then(() => 1);
    expect(await done(bucket.update("k", slow))).toMatchObject({ kind: "written" });
    const late = { code: "UNAVAILABLE", message: expect.stringContaining("raise timeoutMs") };
    expect(await failure(bucket.update("k", slow, { timeoutMs: 1_000 }))).toMatchObject(late);
    expect(await failure(bucket.update("k", never))).toMatchObject(late);
    expect(await done(bucket.put("k", 2))).toMatchObject({ kind: "written" });
  });

  it("as the source of a list is left at an abort or a close, and the error counts the writes", async () => {
    const { store } = await begin();
    const bucket = store.bucket<number>("b", { mode: "lww" });
    async function* source<T>(first: T) {
      yield first;
      await never();
    }
    const ended = new AbortController();
    const deleting = orError(bucket.deleteMany(source("a"), { signal: ended.signal }));
    const putting = orError(bucket.putMany(source({ key: "b", value: 1 })));
    await scenario.run(1_000);
    const message = expect.stringContaining("1 writes were done");
    ended.abort();
    expect(await done(deleting)).toMatchObject({ code: "ABORTED", message });
    store.close();
    expect(await done(putting)).toMatchObject({ code: "CLOSED", message });
  });

  it("as the schema of a read ends with the call or the loop", async () => {
    const { store } = await begin();
    const plain = store.bucket<number>("b", { mode: "lww" });
    await done(plain.enableFeed());
    const cursor = await done(plain.feedCursor());
    await done(plain.group("g").put("k", 1));
    const schema = { "~standard": { version: 1, vendor: "test", validate: never } } as const;
    const bucket = store.bucket<number>("b", { mode: "lww", schema });
    const group = bucket.group("g");
    expect(await failure(group.get("k", { timeoutMs: 300 }))).toMatchObject({
      code: "UNAVAILABLE",
    });
    expect(await failure(group.range({ timeoutMs: 300 }))).toMatchObject({ code: "UNAVAILABLE" });
    const loops = [group.watch("k"), group.watchRange(), group.entries(), bucket.feed({ cursor })];
    const steps = loops.map((loop) => orError<unknown>(loop.next()));
    await scenario.run(10_000);
    store.close();
    expect(await done(Promise.all(steps))).toHaveLength(4);
  });
});

describe("a slip inside transact", () => {
  type Bank = ReturnType<typeof bankOf>;
  const SLIPS: Record<string, (bank: Bank, store: Store) => Promise<unknown>> = {
    put: (bank) => bank.put("alice", 70),
    update: (bank) => bank.update("alice", (balance) => balance! - 30),
    commit: (bank) => bank.atomic().put("order", 1).put("alice", 70).commit(),
    transact: (bank) => bank.transact(async (tx) => tx.put("alice", (await tx.get("alice"))! - 30)),
    "raw delete": (_, store) =>
      store.rawBucket("bank").delete("alice", { context: new Uint8Array() }),
  };

  it.each(Object.keys(SLIPS))("is named at the first run, and not refused: %s", async (name) => {
    const { store, bank } = await begin();
    const seen: number[] = [];
    const work = async (tx: Transaction<number>) => {
      await tx.get("alice");
      if (seen.length < 2) await SLIPS[name]!(bank, store);
      seen.push(warnings.length);
      tx.put("alice", 1);
    };
    // In the second run, the outer call has the turn of the key.
    expect(await failure(bank.transact(work))).toBeUndefined();
    expect(new Set(seen)).toEqual(new Set([1]));
    expect(warnings[0]).toContain("tx.put");
  });

  it.each(["transact", "update"])(
    "that goes on until the timeout is in the error of %s, which denies no write",
    async (call) => {
      const { bank } = await begin();
      const pay = (balance = 0) => bank.put("alice", balance - 30).then(() => 0);
      const error = await failure(
        call === "update"
          ? bank.update("alice", pay)
          : bank.transact(async (tx) => tx.put("order", await pay(await tx.get("alice")))),
      );
      expect(error).toMatchObject({ inDoubt: true, retryable: false });
      expect(error.message).toContain('has written "alice" with another call');
      expect(error.message).not.toMatch(/nothing was|others write/);
    },
  );

  it("is not seen in writes of other keys, or in calls that only run at the same time", async () => {
    const { bank } = await begin();
    const work = async (tx: Transaction<number>) => {
      tx.put("alice", (await tx.get("alice"))!);
      await bank.put("log", 1);
    };
    const beside = scenario.world.sleep(1).then(() => bank.put("alice", 5));
    await done(Promise.all([bank.transact(work), bank.transact(work), beside]));
    expect(warnings).toEqual([]);
  });
});

it("tx.put keeps an expiry on request, also one that the transaction has given", async () => {
  const { bank } = await begin();
  const keys = ["read", "unread", "plain", "absent", "own"];
  for (const key of keys.slice(0, 3)) await done(bank.put(key, 1, { ttlMs: 10_000 }));
  const keep = { keepExpiry: true, ttlMs: 60_000 };
  await done(
    bank.transact(async (tx) => {
      tx.put("read", (await tx.get("read"))! + 1, keep);
      tx.put("unread", 2, keep);
      tx.put("plain", 2);
      tx.put("absent", 2, keep);
      tx.put("own", 1, { ttlMs: 5_000 });
      tx.put("own", 2, keep);
    }),
  );
  const values = async () => {
    const reads = await done(bank.getMany(keys));
    return [...reads]
      .filter(([, read]) => read.kind === "value" && read.value === 2)
      .map(([key]) => key);
  };
  expect(await values()).toEqual(keys);
  await scenario.run(11_000);
  expect(await values()).toEqual(["plain", "absent"]);
  await scenario.run(50_000);
  expect(await values()).toEqual(["plain"]);
});
