// Each test provokes an error of the SDK, checks what its message advises, and does that.
import {
  type ClientDialer,
  type CoterieError,
  counter,
  type ErrorCode,
  type ManyError,
  Store,
  set,
} from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SdkProcess, type SdkProcessOptions } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
/** Another program, whose connections stay well. */
let other: Store;
/** Called once, when the next get is answered. */
let onReply: (() => void) | undefined;

async function connect(name: string, more: SdkProcessOptions["storeOptions"] = {}): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 2_000, ...more };
  return (
    await SdkProcess.start({
      name,
      world,
      cluster,
      random: world.random,
      storeOptions,
      onReply: (_, body) => {
        if (body.case !== "get") return;
        onReply?.();
        onReply = undefined;
      },
    })
  ).store;
}

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  store = await connect("app");
  other = await connect("other");
});
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const notes = (of = store) => of.bucket<number>("notes");
const last = (of = store) => of.bucket<number>("last", { mode: "lww" });
const highest = (of = store) => of.bucket<number>("highest", { merge: Math.max });
const bank = (of = store) => of.bucket<number>("bank", { mode: "linearizable" });
const pay = (balance = 0): number => balance - 30;

async function advised(
  call: Promise<unknown>,
  code: ErrorCode,
  advice: string,
): Promise<CoterieError> {
  const error = (await done(orError(call))) as CoterieError;
  expect(error).toMatchObject({ code, message: expect.stringContaining(advice) });
  return error;
}

/** Holds back the answers of all nodes to the store, or its requests. */
function hold(what: "answers" | "requests" = "answers"): void {
  for (const { clientAddress: door } of scenario.cluster.nodes) {
    if (what === "answers") scenario.world.network.hold(door, "app");
    else scenario.world.network.hold("app", door);
  }
}

async function release(): Promise<void> {
  for (const { clientAddress: door } of scenario.cluster.nodes) {
    scenario.world.network.release(door, "app");
    scenario.world.network.release("app", door);
  }
  await scenario.run(3_000);
}

async function inDoubt(call: Promise<unknown>, advice: string): Promise<CoterieError> {
  const error = await advised(call, "IN_DOUBT", advice);
  await release();
  return error;
}

/** Calls `write` twice: while its answer is lost, and then as its error says. */
async function repeated(
  write: (options: { operationId?: string }) => Promise<unknown>,
): Promise<void> {
  const { message, retryable } = await inDoubt(write({}), "call again with operationId");
  expect(retryable).toBe(true);
  await done(write({ operationId: /operationId "(\w+)", which is safe/.exec(message)![1]! }));
}

/** A change whose write loses its answer the first time. */
function losing<A, R>(change: (before: A) => R): (before: A) => R {
  let runs = 0;
  return (before) => {
    if (runs++ === 0) hold();
    return change(before);
  };
}

async function expectValue(read: Promise<unknown>, value: unknown): Promise<void> {
  expect(await done(read)).toMatchObject(
    value === undefined ? { kind: "absent" } : { kind: "value", value },
  );
}

describe("a write in doubt, repeated as its error says, counts once", () => {
  it("put, update and delete with siblings", async () => {
    const bucket = notes();
    const first = await done(bucket.put("k", 1, "unseen"));
    hold();
    await repeated((options) => bucket.put("k", 100, first, options));
    const change = losing((read: { kind: string; value?: number }) => pay(read.value));
    await repeated((options) => bucket.update("k", change, options));
    await expectValue(bucket.get("k"), 70);
    const read = await done(bucket.get("k"));
    hold();
    await repeated((options) => bucket.delete("k", read, options));
    await expectValue(bucket.get("k"), undefined);
  });

  it.each([
    ["the last write", last],
    ["a merge function", highest],
  ])("put, update and delete with %s", async (_, open) => {
    const bucket = open();
    const basis = await done(bucket.put("k", 1));
    hold();
    await repeated((options) => bucket.put("k", 100, { basis, ...options }));
    const change = losing(pay);
    await repeated((options) => bucket.update("k", change, options));
    await expectValue(bucket.get("k"), 70);
    const read = await done(bucket.get("k"));
    hold();
    await repeated((options) => bucket.delete("k", { basis: read, ...options }));
    await expectValue(bucket.get("k"), undefined);
  });

  it("put, update, transact, atomic and delete of linearizable keys, also through a new object", async () => {
    await done(bank().put("k", 1));
    hold();
    await repeated((options) => bank().put("k", 100, options));
    for (const key of ["k", "absent"]) {
      const change = losing(pay);
      await repeated((options) => bank().update(key, change, options));
    }
    const change = losing(pay);
    await repeated((options) =>
      bank().transact(async (tx) => tx.put("k", change(await tx.get("k"))), options),
    );
    await expectValue(bank().get("absent"), -30);
    await expectValue(bank().get("k"), 40);
    const { version: ifVersion } = await done(bank().get("k"));
    hold();
    await repeated((options) => bank().atomic().put("k", 5, { ifVersion }).commit(options));
    await expectValue(bank().get("k"), 5);
    hold();
    await repeated((options) => bank().delete("k", options));
    await expectValue(bank().get("k"), undefined);
  });

  it("a linearizable update that another write has overtaken is decided anew, and only once", async () => {
    await done(bank().put("k", 100));
    const held = (balance?: number): number => {
      hold("requests");
      return pay(balance);
    };
    const { operationId } = await advised(bank().update("k", held), "IN_DOUBT", "call again");
    await done(bank(other).put("k", 200));
    await release();
    await done(bank().update("k", pay, { operationId }));
    await done(bank().update("k", pay, { operationId }));
    await advised(bank(other).update("k", pay, { operationId }), "IN_DOUBT", "read the key");
    await expectValue(bank().get("k"), 170);
  });

  it("a linearizable update that its key has forgotten advises a read instead", async () => {
    await done(bank().put("k", 100));
    const { operationId } = await inDoubt(bank().update("k", losing(pay)), "call again");
    for (let i = 0; i < 10; i++) await done(bank(other).update("k", (balance) => balance));
    const error = await advised(
      bank().update("k", pay, { operationId }),
      "IN_DOUBT",
      "read the key",
    );
    expect(error.retryable).toBe(false);
    await expectValue(bank().get("k"), 70);
  });

  it("a new linearizable key with an id of the program's own is told of firstAttempt", async () => {
    const options = { ifVersion: 0, operationId: "ab".repeat(16) };
    await advised(bank().put("k", 1, options), "IN_DOUBT", "pass { firstAttempt: true }");
    await done(bank().put("k", 1, { ...options, firstAttempt: true }));
    await expectValue(bank().get("k"), 1);
    const operationId = "cd".repeat(16);
    const atomic = () => bank().atomic().put("a", 2, { ifVersion: 0 }).put("b", 3);
    await advised(atomic().commit({ operationId }), "IN_DOUBT", "pass { firstAttempt: true }");
    await done(atomic().commit({ operationId, firstAttempt: true }));
    await expectValue(bank().get("b"), 3);
  });

  it("a linearizable write or commit that is repeated in another form is advised to be as it was", async () => {
    const { version: ifVersion } = await done(bank().put("k", 1));
    const commit = (key: string, options = {}) =>
      bank().atomic().put("k", 3).put(key, 3).commit(options);
    hold();
    const { operationId } = await inDoubt(bank().put("k", 2, { ifVersion }), "call again");
    await advised(bank().put("k", 2, { operationId }), "INVALID", "repeat it as it was");
    const written = await done(bank().put("k", 2, { ifVersion, operationId }));
    expect(await done(bank().get("k"))).toMatchObject({ value: 2, version: written.version });
    hold();
    const again = { operationId: (await inDoubt(commit("a"), "call again")).operationId };
    await advised(commit("b", again), "INVALID", "repeat it as it was");
    await done(commit("a", again));
    await expectValue(bank().get("a"), 3);
    await expectValue(bank().get("b"), undefined);
  });

  it("an addition to a set, and a raw put", async () => {
    const sets = store.bucket("sets", { type: set<string>() });
    await done(Promise.all([sets.add("k", "a"), notes().get("k")]));
    hold();
    await repeated((options) => sets.add("k", "b", options));
    await expectValue(sets.get("k"), ["a", "b"]);
    const value = { bytes: encodeUtf8("1"), encoding: "json" } as const;
    hold();
    await repeated((options) => store.rawBucket("notes").put("k", value, "unseen", options));
    await expectValue(notes().get("k"), 1);
  });

  it("a touch", async () => {
    const bucket = last();
    await done(bucket.put("k", 1, { ttlMs: 20_000 }));
    hold();
    await inDoubt(bucket.touch("k", { ttlMs: 60_000 }), "call again, which is safe");
    expect(await done(bucket.touch("k", { ttlMs: 60_000 }))).toBe(true);
    await scenario.run(30_000);
    await expectValue(bucket.get("k"), 1);
  });

  it("an increment is not repeated, but read", async () => {
    const views = store.bucket("views", { type: counter() });
    await done(views.increment("k"));
    hold();
    const error = await inDoubt(views.increment("k"), "read the key before you repeat");
    expect(error).toMatchObject({ retryable: false, operationId: undefined });
    await expectValue(views.get("k"), 2);
  });

  it("an increment that too few replicas confirm is not advised to be retried", async () => {
    const views = store.bucket("views", { type: counter() });
    await done(views.increment("k"));
    for (const { id } of scenario.cluster.nodes) scenario.isolate(id);
    const { message } = await advised(views.increment("k"), "IN_DOUBT", "read the key");
    expect(message).not.toContain("operation id");
  });

  it("the entries of putMany and the keys of deleteMany", async () => {
    const bucket = notes();
    await done(bucket.get("a"));
    const entries = ["a", "b"].map((key) => ({ key, value: 1, basis: "unseen" as const }));
    const advice = "repeat each of them with the operationId of its error";
    hold();
    const { failures, message } = (await inDoubt(bucket.putMany(entries), advice)) as ManyError;
    expect(message).not.toContain("call again");
    const again = failures.map(({ key, error: { operationId } }) => ({
      ...entries.find((entry) => entry.key === key)!,
      operationId,
    }));
    await done(bucket.putMany(again));
    await expectValue(bucket.get("b"), 1);
    const read = await done(bucket.get("a"));
    hold();
    const deletes = (await inDoubt(
      bucket.deleteMany([{ key: "a", ...read }]),
      advice,
    )) as ManyError;
    await done(bucket.delete("a", read, { operationId: deletes.failures[0]!.error.operationId }));
    await expectValue(bucket.get("a"), undefined);
  });

  it("an entry of putMany that has siblings is written again on a read", async () => {
    const [source, copy] = [notes().group("source"), notes().group("copy")];
    for (const value of [1, 2]) await done(source.put("k", value, "unseen"));
    const entry = (await done(source.range())).entries[0]!;
    hold();
    await inDoubt(copy.putMany([{ ...entry, basis: "unseen" }]), "with that read as its basis");
    await done(copy.putMany([{ ...entry, basis: await done(copy.get("k")) }]));
    expect(await done(copy.get("k"))).toMatchObject({ siblings: { length: 2 } });
  });

  it.each([
    ["lww", last],
    ["linearizable", bank],
  ])("clear in a bucket that is %s", async (_, open) => {
    const group = open().group("g");
    for (const key of "abc") await done<unknown>(group.put(key, 1));
    const clearing = group.clear({ concurrency: 1, onProgress: () => hold() });
    const { message } = await inDoubt(clearing, "clear it again to go on");
    expect(message).not.toContain("operationId");
    await done(group.clear());
    expect((await done<{ entries: unknown[] }>(group.range())).entries).toEqual([]);
  });

  it("the renewal of a lease", async () => {
    const lease = store.lease("job");
    const { token } = await done(lease.take({ ttlMs: 60_000 }));
    onReply = hold; // The read is answered, and the write is not.
    await inDoubt(lease.renew(token), "call again, which is safe");
    expect(await done(lease.renew(token))).toMatchObject({ token });
  });
});

const takesOnlyNumbers = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value: unknown) =>
      typeof value === "number" ? { value } : { issues: [{ message: "no number" }] },
  },
} as const;

/** A store whose hellos name protocol 0, as if its release were older than all that the nodes still serve. */
function outdatedStore(): Store {
  const { time, network, random } = scenario.world;
  const real: ClientDialer = network.dialer("outdated");
  const dial: ClientDialer["dial"] = (to, events) => {
    const channel = real.dial(to, events);
    const send = channel.send.bind(channel);
    channel.send = ({ hello, ...frame }, ...rest) =>
      send(
        {
          ...frame,
          ...(hello && { hello: { ...hello, protocolVersion: 0, highestProtocol: 0 } }),
        },
        ...rest,
      );
    return channel;
  };
  const addresses = scenario.cluster.nodes.map(({ clientAddress }) => clientAddress);
  return new Store(addresses, { dialer: { dial }, clock: time, timers: time, random }, {});
}

/**
 * The simulator has no users, so FORBIDDEN is missing: the SDK's reach.test.ts has it. advice-invalid.test.ts and
 * advice-limits.test.ts have more messages of INVALID.
 */
const BY_CODE: Record<Exclude<ErrorCode, "FORBIDDEN">, () => Promise<void>> = {
  async UNAVAILABLE() {
    await done(bank().put("k", 100));
    const [, ...two] = scenario.cluster.nodes.map(({ id }) => id);
    type Change = (balance?: number) => number | Promise<number>;
    const writes = [
      (change: Change, options: object) => bank().update("k", change, options),
      (change: Change, options: object) =>
        bank().transact(async (tx) => tx.put("k", await change(await tx.get("k"))), options),
    ];
    for (const write of writes) {
      // The nodes die after the read, and the write is sent when the last one knows of that.
      const slowly = async (balance?: number): Promise<number> => {
        scenario.crash(...two);
        await new Promise<void>((resolve) => scenario.world.time.after(15_000, resolve));
        return pay(balance);
      };
      const failing = write(slowly, { timeoutMs: 20_000 });
      const { retryable, operationId } = await advised(failing, "UNAVAILABLE", "nothing was done");
      expect(retryable).toBe(true);
      await scenario.start(...two);
      await done<unknown>(write(pay, { operationId, timeoutMs: 30_000 }));
    }
    await expectValue(bank().get("k"), 40);
  },
  async IN_DOUBT() {
    const bucket = last();
    await done(bucket.get("k"));
    hold();
    const { operationId } = await inDoubt(bucket.put("k", 1), "which is safe");
    await done(last(other).put("k", 2));
    await done(bucket.put("k", 1, { operationId }));
    await expectValue(bucket.get("k"), 2);
  },
  async OVERLOADED() {
    const bucket = last(await connect("small", { callsMax: 1 }));
    await done(bucket.get("k"));
    const others = Promise.allSettled([bucket.get("a"), bucket.get("b"), bucket.get("c")]);
    const { operationId } = await advised(bucket.put("k", 1), "OVERLOADED", "wait for some to end");
    await done(others);
    await done(bucket.put("k", 1, { operationId }));
  },
  async INVALID() {
    const seconds = Math.floor(scenario.world.time.nowMs() / 1000) + 60;
    await advised(
      last().put("k", 1, { expiresAtMs: seconds }),
      "INVALID",
      "multiply seconds by 1000",
    );
    await done(last().put("k", 1, { expiresAtMs: seconds * 1000 }));
    await expectValue(last().get("k"), 1);
    await advised(
      last().range({ bookmark: store.bookmark() }),
      "INVALID",
      "use bucket.group(name)",
    );
    await done(last().group("g").range({ bookmark: store.bookmark() }));
    await advised(last().get("k", { r: 4 }), "INVALID", "Use 1 to 3");
    await done(last().get("k", { r: 3 }));
  },
  async SCHEMA() {
    await done(store.bucket("notes").put("k", "text", "unseen"));
    const checked = store.bucket<number>("notes", { schema: takesOnlyNumbers });
    await advised(
      checked.get("k"),
      "SCHEMA",
      'store.rawBucket("notes") reads it as it is, also as the basis',
    );
    await done(checked.put("k", 1, await done(store.rawBucket("notes").get("k"))));
    await expectValue(checked.get("k"), 1);
  },
  async UNREADABLE() {
    const bytes = store.bucket("last", { mode: "lww", encoding: "bytes" });
    await done(bytes.put("k", Uint8Array.of(255)));
    await advised(last().get("k"), "UNREADABLE", 'open it with { encoding: "bytes" }');
    expect(await done(bytes.get("k"))).toMatchObject({ value: { 0: 255 } });
    await advised(last().get("k"), "UNREADABLE", "You can replace or delete the key");
    await done(last().put("k", 1));
    await expectValue(last().get("k"), 1);
  },
  async MODE_MISMATCH() {
    await done(Promise.all([last().put("k", 1), bank().put("k", 1)]));
    await advised(store.bucket("last").get("k"), "MODE_MISMATCH", 'open it with { mode: "lww" }');
    await expectValue(store.bucket("last", { mode: "lww" }).get("k"), 1);
    await advised(
      store.bucket("bank").get("k"),
      "MODE_MISMATCH",
      'open it with { mode: "linearizable" }',
    );
    await expectValue(bank().get("k"), 1);
  },
  async VERSION_MISMATCH() {
    const old = await done(bank().put("k", 1));
    await done(bank(other).put("k", 2));
    await advised(
      bank().put("k", 3, { ifVersion: old.version }),
      "VERSION_MISMATCH",
      "Read it, and decide again",
    );
    await done(bank().put("k", 3, { ifVersion: (await done(bank().get("k"))).version }));
  },
  async FENCED() {
    const old = await done(store.lease("job").take({ ttlMs: 1_000 }));
    const next = await done(other.lock("job"));
    await done(bank(other).put("k", 1, { fence: next.token }));
    await advised(
      bank().put("k", 2, { fence: old.token }),
      "FENCED",
      "The lock has another holder",
    );
    await done(next.release());
    await done(bank().put("k", 2, { fence: (await done(store.lock("job"))).token }));
  },
  async OUT_OF_RANGE() {
    await done(bank().put("k", 2));
    const { value } = await advised(
      bank().increment("k", -3, { min: 0 }),
      "OUT_OF_RANGE",
      "below 0",
    );
    await done(bank().increment("k", -value!, { min: 0 }));
  },
  async NOT_A_NUMBER() {
    await done(bank().put("k", 0.5));
    await advised(bank().increment("k"), "NOT_A_NUMBER", "Delete the key");
    await done(bank().delete("k"));
    await done(bank().increment("k"));
  },
  async LOCKED() {
    await done(other.lease("job").take({ ttlMs: 5_000 }));
    await advised(store.lock("job", { waitMs: 0 }), "LOCKED", "job");
    await done(store.lock("job", { waitMs: 20_000 }));
  },
  async LOCK_LOST() {
    const lease = store.lease("job");
    const { token } = await done(lease.take({ ttlMs: 1_000 }));
    await done((await done(other.lock("job"))).release());
    await advised(lease.renew(token), "LOCK_LOST", "job");
    await done(lease.renew((await done(lease.take())).token));
  },
  async CURSOR_EXPIRED() {
    const bucket = last();
    await done(bucket.enableFeed());
    const old = await done(bucket.feedCursor());
    await done(bucket.disableFeed());
    await done(bucket.enableFeed());
    await scenario.run(3_000);
    await advised(bucket.feed({ cursor: old }).next(), "CURSOR_EXPIRED", "new cursor");
    await done(bucket.feed({ cursor: await done(bucket.feedCursor()) }).next());
  },
  async BEHIND() {
    const bookmark = store.bookmark();
    const bucket = notes();
    await done(bucket.get("k"));
    await scenario.run(3_000);
    const ids = scenario.cluster.nodes.map(({ id }) => id);
    for (const id of ids) scenario.isolate(id);
    const { receipt } = await done(bucket.put("k", 1, "unseen", { w: 1, bookmark }));
    scenario.crash(receipt.coordinator);
    scenario.heal();
    await advised(
      bucket.get("k", { bookmark, timeoutMs: 10_000 }),
      "BEHIND",
      "Try again later, or go on without",
    );
    await expectValue(bucket.get("k"), undefined);
    await scenario.start(receipt.coordinator);
    await expectValue(bucket.get("k", { bookmark, timeoutMs: 30_000 }), 1);
  },
  async ABORTED() {
    await done(bank().put("k", 100));
    const controller = new AbortController();
    const update = bank().update("k", losing(pay), { signal: controller.signal });
    scenario.world.time.after(500, () => controller.abort());
    const { operationId } = await advised(update, "ABORTED", "may have been done");
    await release();
    await done(bank().update("k", pay, { operationId }));
    await expectValue(bank().get("k"), 70);
  },
  async WRONG_CLUSTER() {
    const outdated = outdatedStore();
    await advised(outdated.ready(10_000), "WRONG_CLUSTER", "upgrade the client");
    outdated.close();
    await done(last(await connect("upgraded")).put("k", 1));
  },
  async CLOSED() {
    store.close();
    await advised(last().put("k", 1), "CLOSED", "connect again");
    await done(last(await connect("again")).put("k", 1));
  },
};

it.each(Object.entries(BY_CODE))("the advice of %s leads on", (_, follow) => follow());

it("a store whose cluster was replaced by a new one is advised to connect again", async () => {
  const bucket = last();
  await done(bucket.put("k", 1));
  for (const node of scenario.cluster.nodes) {
    node.crash();
    node.wipe();
  }
  await scenario.cluster.startAll();
  await advised(bucket.put("k", 2), "UNAVAILABLE", "connect again if the cluster was replaced");
  const again = await connect("again");
  expect(again.clusterId).not.toBe(store.clusterId);
  await expectValue(last(again).get("k"), undefined);
  await done(last(again).put("k", 2));
});
