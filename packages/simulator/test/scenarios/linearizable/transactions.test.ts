import type { CoterieError, Store } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { create, GetRangeRequestSchema } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const failure = async (call: Promise<unknown>) => (await done(orError(call))) as CoterieError;
const saying = (code: string, words: string) => ({ code, message: expect.stringContaining(words) });
const bankOf = (store: Store) => store.bucket<number>("bank", { mode: "linearizable" });
type Bank = ReturnType<typeof bankOf>;

async function connect(name: string): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 10_000 };
  return (await SdkProcess.start({ name, world, cluster, random: world.random, storeOptions }))
    .store;
}

async function begin(options: ScenarioOptions = {}) {
  scenario = await Scenario.begin(options);
  const store = await connect("app");
  return { store, bank: bankOf(store) };
}

async function valuesOf(bank: Bank, ...keys: string[]) {
  const reads = await done(Promise.all(keys.map((key) => bank.get(key))));
  return reads.map((read) => (read.kind === "value" ? read.value : undefined));
}

const transfer = (bank: Bank, from: string, to: string, options = {}) =>
  bank.transact(async (tx) => {
    const [one = 0, other = 0] = await Promise.all([tx.get(from), tx.get(to)]);
    tx.put(from, one - 1);
    tx.put(to, other + 1);
  }, options);

describe("atomic", () => {
  it("puts, deletes and checks keys of any groups, and gives the written ones one version", async () => {
    const { bank } = await begin();
    const old = await done(bank.put("old", 1));
    const rate = await done(bank.put("rate", 5));
    const { version } = await done(
      bank
        .atomic()
        .put("a", 10, { ifVersion: 0 })
        .put("b", 20, { group: "g" })
        .delete("old", { ifVersion: old.version })
        .check("rate", rate.version)
        .check("none", 0)
        .commit(),
    );
    expect(await done(bank.get("a"))).toMatchObject({ value: 10, version });
    expect(await done(bank.group("g").get("b"))).toMatchObject({ value: 20, version });
    expect(await valuesOf(bank, "b", "old", "none")).toEqual([undefined, undefined, undefined]);
    expect(await done(bank.get("rate"))).toMatchObject({ value: 5, version: rate.version });
    await done(bank.put("a", 11, { ifVersion: version }));
  });

  it("writes nothing if a condition fails, and names the key", async () => {
    const { bank } = await begin();
    const a = await done(bank.put("a", 1));
    const b = await done(bank.put("b", 1));
    const later = await done(bank.put("b", 2));
    for (const finish of ["put", "check"]) {
      const atomic = bank.atomic().put("a", 9, { ifVersion: a.version }).put("c", 9);
      if (finish === "put") atomic.put("b", 9, { ifVersion: b.version });
      else atomic.check("b", b.version);
      expect(await failure(atomic.commit())).toMatchObject({
        code: "VERSION_MISMATCH",
        mismatches: [{ key: "b", version: later.version }],
      });
    }
    expect(await valuesOf(bank, "a", "b", "c")).toEqual([1, 2, undefined]);
    await done(bank.put("a", 3, { ifVersion: a.version }));
  });

  it("takes 100 keys, and refuses what is no transaction with the reason", async () => {
    const { store, bank } = await begin();
    const of = (count: number) => {
      const atomic = bank.atomic();
      for (let i = 0; i < count; i++) atomic.put(`k${i}`, count);
      return atomic;
    };
    await done(of(100).commit());
    const other = store.bucket<number>("other", { mode: "linearizable" });
    await done(store.bucket<number>("plain", { merge: "lww" }).put("k", 1));
    const refused = {
      "at most 100 keys": of(101),
      twice: of(2).delete("k1"),
      bucket: of(2).in(other).put("k", 1),
      linearizable: store.rawBucket("plain").atomic().delete("k").delete("l"),
    };
    for (const [words, atomic] of Object.entries(refused))
      expect(await failure(atomic.commit()), words).toMatchObject(saying("INVALID", words));
    expect(await valuesOf(bank, "k0", "k99", "k100")).toEqual([100, 100, undefined]);
  });

  it("lets a value expire that a transaction has written", async () => {
    const { bank } = await begin();
    await done(bank.atomic().put("a", 1, { ttlMs: 5_000 }).put("b", 1, { ttlMs: 5_000 }).commit());
    expect(await valuesOf(bank, "a", "b")).toEqual([1, 1]);
    await scenario.run(6_000);
    expect(await valuesOf(bank, "a", "b")).toEqual([undefined, undefined]);
    await done(bank.atomic().put("a", 2, { ifVersion: 0 }).put("b", 2, { ifVersion: 0 }).commit());
  });

  it("a commit whose answer is lost counts once when it is repeated", async () => {
    const { bank } = await begin({ nodes: 3 });
    const first = await done(bank.atomic().put("a", 0).put("b", 0).commit());
    const atomic = bank.atomic().put("a", 1, { ifVersion: first.version }).put("b", 1);
    const { network } = scenario.world;
    const doors = scenario.cluster.nodes.map(({ clientAddress }) => clientAddress);
    for (const door of doors) network.hold(door, "app");
    const { inDoubt, operationId } = await failure(atomic.commit({ timeoutMs: 500 }));
    expect(inDoubt).toBe(true);
    for (const door of doors) network.release(door, "app");
    const others = bankOf(await connect("other"));
    const made = await done(others.get("a"));
    await done(others.put("b", 2));
    expect(await done(atomic.commit({ operationId }))).toMatchObject({ version: made.version });
    expect(await valuesOf(bank, "a", "b")).toEqual([1, 2]);
    for (let value = 0; value < 10; value++) await done(others.put("a", value));
    expect(await done(atomic.commit({ operationId }))).toMatchObject({ version: made.version });
    const same = others.atomic().put("a", 1, { ifVersion: first.version }).put("b", 1);
    const forgotten = await failure(same.commit({ operationId }));
    expect(forgotten).toMatchObject({ inDoubt: true, retryable: false });
    expect(forgotten.message).not.toContain("call again");
  });

  it("a single write that its key has forgotten says that no repeat can tell", async () => {
    const { bank } = await begin({ nodes: 3 });
    const { version: ifVersion } = await done(bank.put("a", 0));
    const { operationId } = await done(bank.put("a", 1, { ifVersion }));
    for (let value = 0; value < 10; value++) await done(bank.put("a", value));
    const other = bankOf(await connect("other"));
    const forgotten = await failure(other.put("a", 1, { ifVersion, operationId }));
    const refusal = { cannotTell: true };
    expect(forgotten).toMatchObject({ code: "IN_DOUBT", retryable: false, refusal });
    expect(forgotten.message).not.toContain("call again");
    // Without a version, the first attempt may still arrive, and a repeat would then find it.
    const open = await failure(other.put("b", 1, { ifVersion: 0, operationId }));
    expect(open).toMatchObject({ code: "IN_DOUBT", retryable: true });
  });
});

describe("transact", () => {
  it("keeps the sum of accounts that many clients change and read at once", async () => {
    const { bank } = await begin();
    const names = ["a", "b", "c", "d"];
    await done(transfer(bank, "a", "b"));
    const banks = [bank, bankOf(await connect("two")), bankOf(await connect("three"))];
    const moving = banks.map(async (each, i) => {
      for (let turn = 0; turn < 15; turn++) await transfer(each, names[i]!, names[i + 1]!);
    });
    const sums: number[] = [];
    const adding = (async () => {
      while (sums.length < 15) {
        const all = await bank.transact((tx) => Promise.all(names.map((name) => tx.get(name))));
        sums.push(all.reduce<number>((sum, each) => sum + (each ?? 0), 0));
      }
    })();
    await done(Promise.all([...moving, adding]));
    expect(new Set(sums)).toEqual(new Set([0]));
    expect(await valuesOf(bank, ...names)).toEqual([-16, 1, 0, 15]);
  });

  it("calls of one store that want the same key take turns, so each runs only a few times", async () => {
    const { bank } = await begin();
    await done(transfer(bank, "stock", "first"));
    let runs = 0;
    const order = (name: string) =>
      bank.transact(async (tx) => {
        runs++;
        tx.put("stock", (await tx.get("stock"))! - 1);
        tx.put(name, 1);
      });
    const buyer = async (_: unknown, i: number) => {
      for (const turn of [1, 2]) await order(`order/${i}/${turn}`);
    };
    await done(Promise.all(Array.from({ length: 40 }, buyer)));
    expect(await valuesOf(bank, "stock")).toEqual([-81]);
    expect(runs).toBeLessThan(3 * 80);
  });

  it("writes nothing after a slip of its caller, and says which", async () => {
    const { bank } = await begin();
    const slips = {
      "await each tx.get": () =>
        bank.transact((tx) => {
          tx.put("a", 1);
          void tx.get("b");
        }),
      "bucket.group(name)": () => bank.transact((tx) => tx.put("a", 1), { group: "g" } as object),
      "raise timeoutMs": () =>
        bank.transact((tx) => scenario.world.sleep(700).then(() => tx.put("a", 1)), {
          timeoutMs: 500,
        }),
    };
    for (const [words, slip] of Object.entries(slips))
      expect((await failure(slip())).message).toContain(words);
    expect(await valuesOf(bank, "a")).toEqual([undefined]);
  });

  it("moves a key from its own group to another", async () => {
    const { bank } = await begin();
    const [open, closed] = [bank.group("open"), bank.group("closed")];
    await done(open.put("a", 1));
    const move = open.transact(async (tx) => {
      tx.put("a", (await tx.get("a"))!, { group: "closed" });
      tx.delete("a");
    });
    await done(move);
    expect([await valuesOf(open, "a"), await valuesOf(closed, "a")]).toEqual([[undefined], [1]]);
  });

  it("allows no write skew: of two doctors on call, one stays", async () => {
    const { bank } = await begin();
    await done(bank.atomic().put("x", 1).put("y", 1).commit());
    const leave = (each: Bank, own: string) =>
      each.transact(async (tx) => {
        if ((await tx.get("x"))! + (await tx.get("y"))! === 2) tx.put(own, 0);
      });
    const other = bankOf(await connect("other"));
    await done(Promise.all([leave(bank, "x"), leave(other, "y")]));
    expect((await valuesOf(bank, "x", "y")).sort()).toEqual([0, 1]);
  });

  it("returns what the function returns, sees its own writes, and writes nothing if it throws", async () => {
    const { bank } = await begin();
    const seen = bank.transact(async (tx) => {
      tx.put("a", 1);
      tx.delete("b");
      return [await tx.get("a"), await tx.get("b")];
    });
    expect(await done(seen)).toEqual([1, undefined]);
    const thrown = bank.transact(async (tx) => {
      tx.put("a", (await tx.get("a"))! + 1);
      throw new RangeError("too little");
    });
    expect(await done(thrown.catch((error: unknown) => error))).toBeInstanceOf(RangeError);
    expect(await valuesOf(bank, "a")).toEqual([1]);
  });
});

describe("groups", () => {
  const listed = async (bank: Bank, options = {}) =>
    (await done(bank.range(options))).entries.map((entry) => `${entry.key}=${entry.value}`).join();

  it("have ranges in both directions, whose entries have versions", async () => {
    const { bank } = await begin();
    const group = bank.group("g");
    for (const [i, key] of ["c", "a", "d", "b"].entries()) await done(group.put(key, i));
    await done(bank.group("h").put("a", 9));
    await done(group.delete("c"));
    expect(await listed(group)).toBe("a=1,b=3,d=2");
    expect(await listed(group, { reverse: true, limit: 2 })).toBe("d=2,b=3");
    const [first] = (await done(group.range())).entries;
    await done(group.put("a", 5, { ifVersion: first!.version }));
    await done(group.clear());
    expect([await listed(group), await listed(bank.group("h"))]).toEqual(["", "a=9"]);
  });

  it("a page has every acknowledged write, whichever replica has missed it", async () => {
    const { bank } = await begin({ nodes: 3 });
    const group = bank.group("g");
    await done(group.put("gone", 0));
    for (const [i, node] of ["n1", "n2", "n3"].entries()) {
      scenario.crash(node);
      await done(bank.atomic().in(group).put(`k${i}`, i).delete("gone").commit());
      await scenario.start(node);
      await scenario.run(3_000);
    }
    for (const node of ["n1", "n2", "n3"]) {
      scenario.crash(node);
      expect(await listed(group), node).toBe("k0=0,k1=1,k2=2");
      await scenario.start(node);
      await scenario.run(3_000);
    }
  });

  it("a value that only one replica had accepted stays once a page has shown it", async () => {
    const { bank } = await begin({ nodes: 3 });
    const group = bank.group("g");
    const { version } = await done(group.put("k", 0));
    await scenario.run(100);
    const shownAt = async (node: string) => {
      const request = create(GetRangeRequestSchema, { bucket: "bank", group: encodeUtf8("g") });
      const { clients } = scenario.machine(node).storageNode!;
      const page = await done(clients.serve("getRange", request, undefined));
      return "entries" in page && decodeUtf8(page.entries[0]!.siblings[0]!.value);
    };
    for (const node of ["n2", "n3"]) scenario.machine(node).disk.isFull = true;
    await failure(group.put("k", 1, { ifVersion: version, timeoutMs: 100 }));
    await scenario.run(200);
    for (const node of ["n2", "n3"]) scenario.machine(node).disk.heal();
    scenario.isolate("n3");
    expect(await shownAt("n1")).toBe("1");
    scenario.crash("n1");
    scenario.heal();
    await scenario.run(6_000);
    expect(await shownAt("n2")).toBe("1");
  });

  it("a watch of a range sees a transaction", async () => {
    const { bank } = await begin();
    const group = bank.group("g");
    await done(group.put("a", 0));
    const watch = group.watchRange();
    await done(watch.next());
    const next = watch.next();
    await done(bank.atomic().put("first", 1).in(group).put("b", 1).commit());
    expect((await done(next)).value).toMatchObject({ entries: [{ key: "a" }, { key: "b" }] });
  });
});

it("the feed brings every key that a put, a delete or a transaction has changed, with its version", async () => {
  const { bank } = await begin();
  await done(bank.put("old", 1));
  await done(bank.enableFeed());
  const pages = bank.feed({ cursor: await done(bank.feedCursor()) });
  await done(bank.delete("old"));
  const { version } = await done(bank.atomic().put("a", 1).put("b", 2, { group: "g" }).commit());
  await scenario.run(500);
  const last = new Map<string, unknown>();
  for (let isCaughtUp = false; !isCaughtUp;) {
    const page = (await done(pages.next())).value!;
    for (const { group = "", key, read } of page.entries) last.set(`${group}/${key}`, read);
    isCaughtUp = page.caughtUp;
  }
  expect(Object.fromEntries(last)).toMatchObject({
    "/old": { kind: "absent" },
    "/a": { value: 1, version },
    "g/b": { value: 2, version },
  });
});
