// Lists of writes: `putMany`, `deleteMany` and `clear` of the SDK, and `WriteMany` of gRPC.
import { ManyError, type Store, set } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { ShardEngine } from "@coterie/shard-engine";
import {
  create,
  Encoding,
  Error_Code,
  type Error as Failure,
  WriteEffect,
  WriteManyRequestSchema,
  type WriteManyResponse,
} from "@coterie/wire";
import { afterEach, describe, expect, it, vi } from "vitest";
import { SdkProcess, type SdkProcessOptions } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
afterEach(() => {
  scenario.close();
  vi.restoreAllMocks();
});

const done = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 600_000);
const failureOf = (work: Promise<unknown>): Promise<ManyError> =>
  done(work.then(() => expect.unreachable("the call has succeeded")).catch((error) => error));
const entriesOf = (count: number, value = 1) =>
  Array.from({ length: count }, (_, i) => ({ key: `k${i}`, value }));
const lww = (at = store) => at.bucket<number>("lww", { mode: "lww" });
const exact = (at = store) => at.bucket<number>("exact", { mode: "linearizable" });
const merged = () => store.bucket<number>("merged", { merge: Math.max });
const BUCKETS = { lww, linearizable: exact } as never as Record<string, typeof exact>;

async function connect(name: string, options: Partial<SdkProcessOptions> = {}): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000 };
  const parts = { name, world, cluster, random: world.random.fork(), storeOptions };
  return (await SdkProcess.start({ ...parts, ...options })).store;
}

async function begin(options: ScenarioOptions = {}, region?: string): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  if (region !== undefined) await scenario.createAtHome("exact");
  store = await connect("app", { region });
  await done(Promise.all([lww().get("k"), exact().get("k")]));
  await scenario.run(1_000);
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** By group and key. */
async function valuesOf(bucket: {
  entries(): AsyncIterable<{ key: string; group?: string; value: unknown }>;
}): Promise<Record<string, unknown>> {
  const found = await done(all(bucket.entries()));
  return Object.fromEntries(found.map((e) => [e.group ? `${e.group}/${e.key}` : e.key, e.value]));
}

describe("a linearizable list", () => {
  it("writes and deletes each key under its own condition", async () => {
    await begin();
    const [a, b] = await done(exact().putMany(entriesOf(3)));
    const error = await failureOf(
      exact().putMany([
        { key: "k0", value: 2, ifVersion: a!.version },
        { key: "k1", value: 2, ifVersion: b!.version - 1 },
        { key: "k2", value: 2, ifVersion: 0 },
        { key: "k3", group: "g", value: 2, ifVersion: 0 },
      ]),
    );
    expect(error).toBeInstanceOf(ManyError);
    expect(error.failures).toMatchObject([
      { key: "k1", error: { code: "VERSION_MISMATCH", version: b!.version } },
      { key: "k2", error: { code: "VERSION_MISMATCH" } },
    ]);
    expect(await valuesOf(exact())).toEqual({ k0: 2, k1: 1, k2: 1, "g/k3": 2 });

    const stale = { key: "k0", ifVersion: a!.version };
    const list = [stale, { key: "k1", ifVersion: b!.version }, "k2", { key: "k3", group: "g" }];
    expect((await failureOf(exact().deleteMany(list))).failures).toMatchObject([{ key: "k0" }]);
    expect(await valuesOf(exact())).toEqual({ k0: 2 });
  });

  it("fills a field in with one loop, and keeps what a rival writes meanwhile", async () => {
    await begin();
    const rival = exact(await connect("rival"));
    const expiresAtMs = scenario.world.time.nowMs() + 3_600_000;
    await done(exact().putMany([...entriesOf(2), { key: "k", group: "g", value: 1, expiresAtMs }]));
    async function* changed() {
      for await (const entry of exact().entries()) {
        if (entry.key === "k1") await rival.put("k1", 100);
        yield { ...entry, value: entry.value + 1 };
      }
    }
    const { failures } = await failureOf(exact().putMany(changed()));
    expect(failures).toMatchObject([{ key: "k1", error: { code: "VERSION_MISMATCH" } }]);
    expect(await valuesOf(exact())).toEqual({ k0: 2, k1: 100, "g/k": 2 });
    expect(await done(exact().group("g").get("k"))).toMatchObject({ expiresAtMs });
  });

  it("copies entries of another bucket only if they name their condition", async () => {
    await begin();
    const copy = store.bucket<number>("copy", { mode: "linearizable" });
    await done(exact().putMany(entriesOf(2)));
    const entries = await done(all(exact().entries()));
    expect(await failureOf(copy.putMany(entries))).toMatchObject({ code: "VERSION_MISMATCH" });
    await done(copy.putMany(entries.map((entry) => ({ ...entry, ifVersion: 0 }))));
    expect(await valuesOf(copy)).toEqual({ k0: 1, k1: 1 });
  });

  it("lets the last entry of a key win", async () => {
    await begin();
    const values = Array.from({ length: 100 }, (_, value) => ({ key: "k", value }));
    const versions = (await done(exact().putMany(values))).map(({ version }) => version);
    expect(versions).toEqual(versions.toSorted((a, b) => a - b));
    expect(await valuesOf(exact())).toEqual({ k: 99 });
  });

  it("writes a new value for the result of an earlier write", async () => {
    await begin();
    const written = await done(exact().put("k", 1));
    await done(exact().putMany([{ ...written, key: "k", value: 2 }]));
    expect(await valuesOf(exact())).toEqual({ k: 2 });
  });

  it("is refused under an old fence", async () => {
    await begin();
    await done(exact().putMany(entriesOf(2), { fence: 7 }));
    const { failures } = await failureOf(exact().deleteMany(["k0", "k1"], { fence: 6 }));
    expect(failures.map(({ error }) => error.code)).toEqual(["FENCED", "FENCED"]);
  });
});

describe("deleteMany", () => {
  const NAMES = [{ key: "a" }, { key: "a", group: "g" }, { key: Uint8Array.of(255), group: "h" }];

  it.each(["siblings", "merged", "lww", "linearizable", "types"])(
    "takes the keys of a listing, with their groups: %s",
    async (mode) => {
      await begin();
      const [siblings, sets] = [store.bucket("siblings"), store.bucket("sets", { type: set() })];
      const bucket = { siblings, merged: merged(), types: sets }[mode] ?? BUCKETS[mode]!();
      const write = (key: string | Uint8Array, group?: string): Promise<unknown> => {
        if (mode === "types") return (group ? sets.group(group) : sets).add(key, 1);
        const basis = mode === "siblings" && { basis: "unseen" };
        return (bucket as ReturnType<typeof exact>).putMany([{ key, group, value: 1, ...basis }]);
      };
      await done(Promise.all(NAMES.map(({ key, group }) => write(key, group))));
      const group = bucket.group("g");
      expect(await done<unknown>(group.deleteMany(group.keys()))).toHaveLength(1);
      expect((await done(all(bucket.keys()))).map((each) => each.group)).toEqual([undefined, "h"]);
      expect(await done<unknown>(bucket.deleteMany(bucket.keys()))).toHaveLength(2);
      expect(await done(all(bucket.keys()))).toEqual([]);
    },
  );

  it("does not take an entry of a group for the key of its name outside the group", async () => {
    await begin();
    const bucket = BUCKETS["lww"]!();
    const group = bucket.group("g");
    await done(Promise.all([bucket.put("a", 1), group.put("a", 2)]));
    const { entries } = await done(group.range());
    const calls = [
      () => bucket.deleteMany(group.keys()),
      () => bucket.deleteMany(entries),
      () => bucket.putMany(entries.map((entry) => ({ ...entry, value: 3 }))),
    ];
    for (const call of calls) {
      const refusal = await done(call().catch((error) => error));
      expect(refusal.code).toBe("INVALID");
      expect(refusal.message).toMatch(/Many of that group/);
    }
    expect(await done(bucket.get("a"))).toMatchObject({ value: 1 });
    await done(bucket.deleteMany(entries.map(({ key }) => ({ key }))));
    expect(await done(all(bucket.entries()))).toMatchObject([{ key: "a", group: "g", value: 2 }]);
  });

  it("leaves what was written after an entry was read", async () => {
    await begin();
    for (const bucket of [merged() as never, exact()] as ReturnType<typeof exact>[]) {
      await done(bucket.putMany(entriesOf(2)));
      const entries = await done(all(bucket.entries()));
      await done(bucket.put("k1", 2));
      await done(bucket.deleteMany(entries).catch(() => {}));
      expect(await valuesOf(bucket)).toEqual({ k1: 2 });
    }
  });
});

describe.each(["lww", "linearizable"])("a long list in a bucket with %s", (mode) => {
  const open = BUCKETS[mode]!;
  const count = async (): Promise<number> => Object.keys(await valuesOf(open())).length;

  it("shares each commit among more keys than 64 calls can", { tags: "long" }, async () => {
    await begin();
    for (const { clientAddress } of scenario.cluster.nodes)
      scenario.world.network.delay("app", clientAddress, 20);
    const commits = vi.spyOn(ShardEngine.prototype, "stageAll");
    const commitsOf = async (work: () => Promise<unknown>): Promise<number> => {
      commits.mockClear();
      await done(work());
      return commits.mock.calls.length;
    };
    const [few, paged] = [open().group("few"), open().group("paged")];
    const limited = { concurrency: 64 };
    const ofFew = await commitsOf(() => few.putMany(entriesOf(2_000), limited));
    expect(await commitsOf(() => paged.putMany(entriesOf(2_000)))).toBeLessThan(0.7 * ofFew);
    const ofFewDeletes = await commitsOf(() => few.clear(limited));
    expect(await commitsOf(() => paged.clear())).toBeLessThan(0.7 * ofFewDeletes);
  });

  it("tells its progress, and stops with its signal", async () => {
    await begin();
    const stop = new AbortController();
    const told: number[] = [];
    const onProgress = (written: number, failed: number): void => {
      if (told.push(written + failed) === 100) stop.abort();
    };
    const error = await failureOf(
      open().putMany(entriesOf(2_000), { signal: stop.signal, onProgress }),
    );
    expect(error.code).toBe("ABORTED");
    expect(told).toEqual(Array.from({ length: 2_000 }, (_, i) => i + 1));
    await scenario.run(1_000);
    const stored = await valuesOf(open());
    const unsent = error.failures.filter((each) => !each.error.inDoubt);
    expect(unsent.length).toBeGreaterThan(1_000);
    expect(unsent.filter(({ key }) => `${key}` in stored)).toEqual([]);
    expect(await count()).toBeGreaterThanOrEqual(2_000 - error.failures.length);
  });

  it("leaves room in its store for other calls", async () => {
    await begin();
    store = await connect("small", { storeOptions: { timeoutMs: 5_000, callsMax: 800 } });
    let [ended, mostUnderWay] = [0, 0];
    function* entries() {
      for (const [begun, entry] of entriesOf(700).entries()) {
        mostUnderWay = Math.max(mostUnderWay, begun - ended);
        yield entry;
      }
    }
    await done(open().putMany(entries(), { onProgress: (written) => (ended = written) }));
    expect(mostUnderWay).toBeGreaterThan(64);
    expect(mostUnderWay).toBeLessThanOrEqual(800 / 4);
  });

  it("is written whole although a node crashes under it", async () => {
    await begin();
    const onProgress = (written: number): void => void (written === 600 && scenario.crash("n2"));
    await done(open().putMany(entriesOf(2_000), { onProgress }));
    expect(await count()).toBe(2_000);
    expect(await done(open().clear())).toBe(2_000);
  });

  it("is written whole during a join", async () => {
    await begin({ nodes: 4, owners: 3 });
    const nodes = [{ id: "n4", weight: 1, zone: "" }];
    let written = 0;
    async function* entries() {
      const isJoined = () => scenario.cluster.ring.record.owners.length === 4;
      while (!isJoined() || scenario.cluster.ring.record.phase !== "stable") {
        for (let i = 0; i < 100; i++) yield { key: `k${written++}`, value: 1 };
        await scenario.world.sleep(300);
      }
    }
    const writing = open().putMany(entries());
    expect(await scenario.changeRing("n2", { kind: "join", nodes })).toBe("done");
    await done(writing);
    expect(await count()).toBe(written);
  });

  it.each<[string, ScenarioOptions, string?]>([
    ["one node", { nodes: 1, replicasDefault: 1, bucket: { n: 1, r: 1, w: 1 } }],
    ["two regions", { regions: { eu: 3, us: 3 } }, "us"],
  ])("keeps expiries and a bookmark, with %s", async (_, options, region) => {
    await begin(options, region);
    const bookmark = store.bookmark(undefined, { bytesMax: 100_000 });
    const entries = entriesOf(200).map((each, i) => ({ ...each, ...(i % 2 && { ttlMs: 20_000 }) }));
    await done(open().putMany(entries, { bookmark }));
    const far = open(await connect("reader", { region: region && "eu" }));
    const reads = await done(far.getMany(["k0", "k199"], { bookmark }));
    expect([...reads.values()]).toMatchObject([{ value: 1 }, { value: 1 }]);
    await scenario.run(30_000);
    expect(await count()).toBe(100);
  });
});

describe("WriteMany", () => {
  type Writes = NonNullable<Parameters<typeof create<typeof WriteManyRequestSchema>>[1]>["writes"];
  const put = (bucket: string, key: string, fields: object = {}) => {
    const value = { bucket, key: encodeUtf8(key), value: encodeUtf8("1"), encoding: Encoding.JSON };
    return { write: { case: "put", value: { ...value, ...fields } } } as const;
  };
  const remove = (bucket: string, key: string, fields: object = {}) =>
    ({ write: { case: "delete", value: { bucket, key: encodeUtf8(key), ...fields } } }) as const;
  const serve = (writes: Writes): Promise<object> => {
    const call = { caller: { identity: undefined, from: "python" }, leftMs: 5_000 };
    const request = create(WriteManyRequestSchema, { writes } as never);
    const { storageNode } = scenario.machine("n1");
    return done(
      storageNode!.serve("writeMany", request, { traceparent: undefined, show: String, ...call }),
    );
  };
  const outcomesOf = async (writes: Writes) =>
    ((await serve(writes)) as WriteManyResponse).outcomes.map(({ outcome }) => outcome);

  it("gives each key its own outcome, whichever nodes have it", async () => {
    await begin({ nodes: 5 });
    await done(Promise.all([lww().put("old", 0), exact().putMany(entriesOf(2, 0))]));
    const outcomes = await outcomesOf([
      remove("lww", "old"),
      put("exact", "k0", { ifVersion: 0 }),
      put("lww", "bad", { value: encodeUtf8("{") }),
      remove("exact", "k1"),
      ...entriesOf(996).map(({ key }, i) => put(i % 2 ? "lww" : "exact", `new-${key}`)),
    ]);
    expect(outcomes.slice(0, 4)).toMatchObject([
      { case: "delete" },
      { case: "error", value: { code: Error_Code.VERSION_MISMATCH } },
      { case: "error", value: { code: Error_Code.INVALID } },
      { case: "delete", value: { version: expect.any(Number) } },
    ]);
    expect(outcomes.slice(4).filter((each) => each.case === "put")).toHaveLength(996);
    expect(Object.keys(await valuesOf(lww()))).toHaveLength(498);
    expect(Object.keys(await valuesOf(exact()))).toHaveLength(499);
  });

  it("recognises each repeated write by its operation id", async () => {
    await begin();
    const operationId = new Uint8Array(16).fill(7);
    const writes = (retry: boolean) =>
      ["a", "b"].map((key) => put("siblings", key, { operationId, retry }));
    await outcomesOf(writes(false));
    const unchanged = { case: "put", value: { effect: WriteEffect.UNCHANGED } };
    expect(await outcomesOf(writes(true))).toMatchObject([unchanged, unchanged]);
    expect(await valuesOf(store.bucket<number>("siblings") as never)).toEqual({ a: 1, b: 1 });
  });

  it.each<[string, Writes]>([
    ["has the key of writes[0]", [put("lww", "a"), put("exact", "a"), remove("lww", "a")]],
    ["writes[1] is neither", [put("lww", "a"), {}]],
    ["at most 1000 writes", entriesOf(1_001).map(({ key }) => put("lww", key))],
  ])("does nothing if the list is wrong: %s", async (words, writes) => {
    await begin();
    const { code, message } = (await serve(writes)) as Failure;
    expect([code, message]).toEqual([Error_Code.INVALID, expect.stringContaining(words)]);
    expect(await valuesOf(lww())).toEqual({});
  });
});
