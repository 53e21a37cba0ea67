// A write that is ordered by time does not undo a later one, wherever it sleeps and whichever clock is wrong.
import { type CoterieError, register, type Store } from "@coterie/client/core";
import { dateOfId, encodeUtf8 } from "@coterie/core";
import { ClientCallSchema, create, Encoding } from "@coterie/wire";
import { afterEach, describe, expect, test } from "vitest";
import { ClientLinks } from "../../../src/clients/client-links.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const HOUR_MS = 3_600_000;
const KEYS = ["a", "b", "c", "d", "e", "f"];
const ALL = { level: "all" } as const;
let scenario: Scenario;
afterEach(() => scenario.close());

const until = <T>(work: Promise<T>) => scenario.world.until(work, 120_000);
const lww = (store: Store) =>
  store.bucket<string>("story", { mode: "lww", defaults: { strict: true } });
const openRegisters = (store: Store) =>
  store.bucket("types", { type: register<string>(), defaults: { strict: true } });
const opened = new WeakMap<Store, ReturnType<typeof openRegisters>>();

/** Unlike `lww`, it keeps its bucket objects. The calls of one that is in use begin at once. */
function registers(store: Store) {
  return opened.get(store) ?? opened.set(store, openRegisters(store)).get(store)!;
}

async function begin(nodes = 3): Promise<void> {
  const quorum = Math.min(nodes, 2);
  const n = Math.min(nodes, 3);
  const bucket = { mode: "lww", n, r: quorum, w: quorum, rMin: quorum, wMin: quorum } as const;
  scenario = await Scenario.begin({ nodes, bucket, replicasDefault: n });
  // The node that creates a bucket seems slow to that program, which then prefers the others.
  await until(registers(await program("creator", "n1")).update("first", (it) => it.set("value")));
}

/** A program that has its time from this node. */
async function program(name: string, address: string, discover = true): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000, limits: {}, discover };
  const options = { name, world, cluster, random: world.random, address, storeOptions };
  return (await SdkProcess.start(options)).store;
}

/** Calls that begin together would all go to one node. */
function forKeys<T>(work: (key: string) => Promise<T>): Promise<T[]> {
  return Promise.all(KEYS.map((key, i) => scenario.world.sleep(0.1 * i).then(() => work(key))));
}

interface Limits {
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
  readonly operationId?: string;
}
/** Two writes of a key, and whether the key shows the later one. */
interface Pair {
  first(store: Store, key: string, limits?: Limits): Promise<unknown>;
  later(store: Store, key: string): Promise<unknown>;
  showsLater(store: Store, key: string): Promise<boolean>;
}

const PUTS: Pair = {
  first: (store, key, limits) => lww(store).put(key, "first", limits),
  later: (store, key) => lww(store).put(key, "later", { ttlMs: HOUR_MS }),
  async showsLater(store, key) {
    const read = await lww(store).get(key, ALL);
    if (read.kind !== "value") return false;
    return (
      read.value === "later" && (read.expiresAtMs ?? 0) < scenario.world.time.nowMs() + 9 * HOUR_MS
    );
  },
};
const REGISTERS: Pair = {
  first: (store, key, limits) => registers(store).update(key, (it) => it.set("first"), limits),
  later: (store, key) => registers(store).update(key, (it) => it.set("later")),
  showsLater: async (store, key) => (await registers(store).get(key, ALL)).value === "later",
};
const PAIRS: Record<string, Pair> = {
  "two puts": PUTS,
  "a put and a delete": {
    ...PUTS,
    later: (store, key) => lww(store).delete(key),
    showsLater: async (store, key) => (await lww(store).get(key, ALL)).kind === "absent",
  },
  "a delete and a put": { ...PUTS, first: (store, key, limits) => lww(store).delete(key, limits) },
  "a touch and a put": {
    ...PUTS,
    first: (store, key, limits) => lww(store).touch(key, { ttlMs: 99 * HOUR_MS, ...limits }),
  },
  "two values of a register": REGISTERS,
};

/** Returns the keys that do not show the later write in the end. */
async function undone({ showsLater }: Pair, store: Store): Promise<string[]> {
  await scenario.run(1_000);
  const shown = await until(forKeys((key) => showsLater(store, key)));
  return KEYS.filter((_, i) => !shown[i]);
}

/** The first attempts wait for n1. Each function returns the one that lets them go on. */
const DELAYS = {
  "is frozen": () => {
    scenario.machine("n1").pause();
    return () => scenario.machine("n1").resume();
  },
  "gets them late": () => {
    const { clientAddress } = scenario.machine("n1");
    scenario.world.network.hold("own", clientAddress);
    return () => scenario.world.network.release("own", clientAddress);
  },
};

/** The first writes go around n1. Another program replaces them, and then n1 carries out their first attempts. */
async function replaceBehindN1(pair: Pair, own: Store, delay: () => () => void): Promise<string[]> {
  const other = await program("other", scenario.cluster.nodes.at(-1)!.address, false);
  await until(forKeys((key) => pair.later(own, key)));
  await scenario.run(300);
  const release = delay();
  const writes = forKeys((key) => pair.first(own, key).then(() => pair.later(other, key)));
  await until(Promise.race([writes, scenario.world.sleep(1_500)]));
  release();
  await until(writes);
  return undone(pair, other);
}

describe.each(Object.entries(DELAYS))("n1 %s", (_, delay) => {
  describe.each(Object.entries(PAIRS))("%s keep their order", (_, pair) => {
    test.each([
      ["n1", 3_000],
      ["n1", -3_000],
      ["n2", 3_000],
    ])("if the clock of %s, which tells the time, is %i ms ahead", async (wrong, aheadMs) => {
      await begin();
      scenario.machine(wrong).clock.offsetMs = aheadMs;
      await scenario.run(3_000);
      expect(await replaceBehindN1(pair, await program("own", wrong), delay)).toEqual([]);
    });
  });

  test.each([100, 300, 30_000, 5 * HOUR_MS, -100, -300, -30_000, -5 * HOUR_MS])(
    "a put stays replaced if its clock has jumped by %i ms just before a program asks for the time",
    async (byMs) => {
      await begin();
      await scenario.run(3_000);
      scenario.machine("n1").clock.offsetMs = byMs;
      expect(await replaceBehindN1(PUTS, await program("own", "n1"), delay)).toEqual([]);
    },
  );

  test.each([3_000, -3_000])(
    "a put stays replaced if its clock jumps by %i ms meanwhile",
    async (byMs) => {
      await begin();
      const jumping = () => {
        scenario.world.time.after(200, () => {
          scenario.machine("n1").clock.offsetMs = byMs;
        });
        return delay();
      };
      expect(await replaceBehindN1(PUTS, await program("own", "n1"), jumping)).toEqual([]);
    },
  );
});

test.each([3_000, -3_000, 5 * HOUR_MS, -5 * HOUR_MS])(
  "two nodes agree on the order of writes if their clocks differ by %i ms",
  async (aheadMs) => {
    await begin(2);
    scenario.machine("n1").clock.offsetMs = aheadMs;
    await scenario.run(3_000);
    const own = await program("own", "n1");
    expect(await replaceBehindN1(PUTS, own, DELAYS["gets them late"])).toEqual([]);
  },
);

describe.each(Object.entries(PAIRS))(
  "after all clocks were set ahead, %s keep their order",
  (_, pair) => {
    test.each([1, 3])("on %i nodes, if the later write has the old time", async (nodes) => {
      await begin(nodes);
      const running = await program("running", "n1");
      await until(forKeys((key) => pair.later(running, key)));
      for (const { clock } of scenario.cluster.nodes) clock.offsetMs = 2_000;
      await scenario.run(1_500);
      const fresh = await program("fresh", "n1");
      await until(forKeys((key) => pair.first(fresh, key)));
      await until(forKeys((key) => pair.later(running, key)));
      expect(await undone(pair, fresh)).toEqual([]);
    });
  },
);

test("a put with the time from before a step wins, although its coordinator has missed the earlier one", async () => {
  await begin();
  const running = await program("running", "n1", false);
  await until(PUTS.later(running, "warm"));
  for (const { clock } of scenario.cluster.nodes) clock.offsetMs = 2_000;
  await scenario.run(1_500);
  const fresh = await program("fresh", "n2", false);
  scenario.world.network.hold("n2", "n1");
  await until(PUTS.first(fresh, "a"));
  await until(PUTS.later(running, "a"));
  scenario.world.network.release("n2", "n1");
  expect(await until(PUTS.showsLater(fresh, "a"))).toBe(true);
});

test("a node that has started alone tells no time, and its program learns the right one soon", async () => {
  await begin();
  const { world } = scenario;
  scenario.crash("n1", "n2", "n3");
  scenario.machine("n1").clock.offsetMs = -20_000;
  await scenario.start("n1");
  expect(scenario.machine("n1").storageNode!.clients.topology()).toMatchObject({ wallMs: 0 });
  const own = await program("own", "n1");
  await scenario.start("n2", "n3");
  await scenario.run(3_000);
  const { operationId } = await until(lww(own).put("k", "value"));
  expect(dateOfId(operationId)).toBeCloseTo(world.time.nowMs(), -3);
});

test("a machine that has slept does not take the readings from before for the time", async () => {
  await begin();
  const own = await program("own", "n1");
  const n1 = scenario.machine("n1");
  const sleep = () => {
    n1.clock.rate = 0;
    const release = DELAYS["is frozen"]();
    return () => {
      n1.clock.rate = 1;
      release();
    };
  };
  expect(await replaceBehindN1(PAIRS["a touch and a put"]!, own, sleep)).toEqual([]);
});

test("a write without a date gets the time of most owners from a node whose clock is ahead", async () => {
  await begin();
  const { world } = scenario;
  scenario.machine("n1").clock.offsetMs = 3_000;
  await scenario.run(3_000);
  const links = new ClientLinks({ name: "plain", world, random: world.random });
  const value = {
    bucket: "story",
    key: encodeUtf8("k"),
    value: encodeUtf8("1"),
    encoding: Encoding.JSON,
  };
  const call = create(ClientCallSchema, { body: { case: "put", value } });
  await until(links.call(scenario.machine("n1").clientAddress, call, 5_000));
  const reader = await program("reader", "n2");
  const { siblings } = await until(reader.rawBucket("story").get("k", ALL));
  expect(siblings[0]!.writtenAtMs).toBeLessThanOrEqual(world.time.nowMs());
});

describe.each([
  ["a put", PUTS],
  ["a value of a register", REGISTERS],
])("the repeat of %s loses against a write that its coordinator has missed", (_, pair) => {
  test.each([
    ["n1", 3_000, 500],
    ["n2", -3_000, 500],
    ["n1", 0, 70_000],
  ])("if the clock of %s is %i ms ahead, %i ms later", async (wrong, aheadMs, afterMs) => {
    await begin();
    scenario.machine(wrong).clock.offsetMs = aheadMs;
    await scenario.run(3_000);
    const [own, other] = [await program("own", "n1", false), await program("other", "n2", false)];
    await until(pair.first(own, "warm"));
    const { world } = scenario;
    const { disk, clientAddress } = scenario.machine("n1");
    world.network.hold("own", clientAddress);
    const doubt = await until(pair.first(own, "a", { timeoutMs: 50 }).catch((error) => error));
    expect(doubt).toMatchObject({ inDoubt: true });
    world.network.break("own", clientAddress);
    world.network.release("own", clientAddress);
    await scenario.run(afterMs);
    disk.isFull = true;
    await until(forKeys((key) => pair.later(other, key)));
    await scenario.run(5);
    disk.heal();
    // So the answer of n2 decides.
    world.network.delay("n3", "n1", 20);
    await until(pair.first(own, "a", { operationId: (doubt as CoterieError).operationId! }));
    expect(await undone(pair, other)).toEqual([]);
  });
});

const OWN_PAIRS: Record<string, Pair> = {
  ...PAIRS,
  "a put and a putMany": {
    ...PUTS,
    later: (store, key) => lww(store).putMany([{ key, value: "later" }]),
  },
  "a put and an update": {
    ...PUTS,
    later: (store, key) => lww(store).update(key, () => "later", { ttlMs: HOUR_MS }),
  },
  "a raw put and a put": {
    ...PUTS,
    first: (store, key, limits) =>
      store
        .rawBucket("story")
        .put(key, { bytes: encodeUtf8('"first"'), encoding: "json" }, "unseen", limits),
  },
};

describe.each(Object.entries(OWN_PAIRS))("%s of one store keep their order", (_, pair) => {
  test.each([
    ["is aborted", 0, 95],
    ["is aborted", -3_000, 400],
    ["is aborted in the same turn", 0, 95],
    ["times out", 0, 95],
  ])(
    "if the first %s, n1 is %i ms ahead, and gets it after %i ms",
    async (end, aheadMs, heldMs) => {
      await begin();
      const { world } = scenario;
      scenario.machine("n1").clock.offsetMs = aheadMs;
      await scenario.run(3_000);
      const own = await program("own", "n1");
      await until(forKeys((key) => pair.later(own, key)));
      await scenario.run(300);
      world.time.after(heldMs, DELAYS["gets them late"]());
      let doubts = 0;
      const writes = forKeys(async (key) => {
        const abort = new AbortController();
        const limits = end === "times out" ? { timeoutMs: 75 } : { signal: abort.signal };
        const first = pair.first(own, key, limits).catch(({ inDoubt }) => {
          doubts += Number(inDoubt);
        });
        await world.sleep(75);
        abort.abort();
        if (end !== "is aborted in the same turn") await first;
        await pair.later(own, key);
      });
      await until(writes);
      expect(doubts).toBeGreaterThan(0);
      expect(await undone(pair, own)).toEqual([]);
    },
  );
});

test("a write that waits behind one in doubt fails without doubt if its time ends, and other keys do not wait", async () => {
  await begin(1);
  const own = lww(await program("own", "n1"));
  await until(own.put("k", "zero"));
  const abort = new AbortController();
  const first = own.put("k", "first", { signal: abort.signal }).catch((error) => error);
  scenario.world.time.after(0.1, () => abort.abort());
  expect(await until(first)).toMatchObject({ inDoubt: true });
  await until(own.put("another", "value", { timeoutMs: 50 }));
  const hasty = own.put("k", "hasty", { timeoutMs: 50 }).catch((error) => error);
  expect(await until(hasty)).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
});
