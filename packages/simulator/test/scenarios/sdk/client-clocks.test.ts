import { CoterieError, type Store } from "@coterie/client/core";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess, type SdkProcessOptions } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const HOUR_MS = 3_600_000;
const TTL_MS = 8_000;
let scenario: Scenario;
let processes = 0;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);

function start(options: Partial<SdkProcessOptions> = {}): Promise<SdkProcess> {
  const { world, cluster } = scenario;
  const name = `app${processes++}`;
  return SdkProcess.start({ name, world, cluster, random: world.random, ...options });
}

describe("leases", () => {
  /** A process that lives for a quarter of the TTL. Returns "taken", or the code of its error. */
  async function shortJob(options: Partial<SdkProcessOptions> = {}): Promise<string> {
    const { store } = await start(options);
    const life = new AbortController();
    scenario.world.time.after(TTL_MS / 4, () => life.abort());
    const taking = store.lease("job").take({ ttlMs: TTL_MS, waitMs: 0, signal: life.signal });
    const result = await done(orError(taking));
    store.close();
    return result instanceof CoterieError ? result.code : "taken";
  }

  async function crashedHolder(options: ScenarioOptions = {}, errorMs = 0): Promise<void> {
    scenario = await Scenario.begin({ nodes: 3, ...options });
    const { store } = await start({ errorMs });
    await done(store.lease("job").take({ ttlMs: TTL_MS, timeoutMs: 10_000 }));
    store.close();
  }

  it.each([
    { nodes: 1, holderMs: 0, jobMs: 0 },
    { nodes: 3, holderMs: HOUR_MS, jobMs: -HOUR_MS },
    { nodes: 5, holderMs: -HOUR_MS, jobMs: HOUR_MS },
  ])(
    "the first short job takes the lease of a crashed holder: %j",
    async ({ nodes, holderMs, jobMs }) => {
      await crashedHolder(
        { nodes, ...(nodes === 1 && { bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } }) },
        holderMs,
      );
      await scenario.run(1.2 * TTL_MS);
      expect(await shortJob({ errorMs: jobMs })).toBe("taken");
    },
  );

  it("a job with a wrong clock is refused at once while the holder's time runs", async () => {
    await crashedHolder({}, -HOUR_MS);
    await scenario.run(0.8 * TTL_MS);
    expect(await shortJob({ errorMs: HOUR_MS })).toBe("LOCKED");
  });

  it("a waiter gets the lease no sooner than the TTL, although the nodes' clocks run fast", async () => {
    await crashedHolder();
    const takenMs = scenario.world.time.monotonicMs();
    for (const { clock } of scenario.cluster.nodes) clock.rate = 1.1;
    await scenario.run(0.85 * TTL_MS);
    const { store } = await start();
    await done(store.lock("job"));
    const waitedMs = scenario.world.time.monotonicMs() - takenMs;
    expect(waitedMs).toBeGreaterThan(0.99 * TTL_MS);
    expect(waitedMs).toBeLessThan(1.1 * TTL_MS);
  });

  it.each(["n1", "n2", "n3"])("the age outlives the crash of %s", async (node) => {
    await crashedHolder();
    await scenario.run(100);
    scenario.crash(node);
    await scenario.run(1.2 * TTL_MS);
    expect(await shortJob()).toBe("taken");
  });

  it("the age outlives a ring change", async () => {
    await crashedHolder({ nodes: 4 });
    const operator = operatorAt(scenario, "n1");
    const { epoch, owners } = scenario.cluster.ring.record;
    await scenario.run(0.6 * TTL_MS);
    await done((await start()).store.bucket("other", { mode: "linearizable" }).get("k"));
    await until(scenario, operator, () => scenario.cluster.ring.record.epoch > epoch);
    expect(scenario.cluster.ring.record.owners).toEqual(owners);
    await scenario.run(0.6 * TTL_MS);
    expect(await shortJob()).toBe("taken");
  });

  it("after a restart of all nodes, the age begins again with the first job that asks", async () => {
    await crashedHolder();
    await scenario.run(2 * TTL_MS);
    scenario.crash("n1", "n2", "n3");
    await scenario.start("n1", "n2", "n3");
    await scenario.run(5_000);
    expect(await shortJob()).toBe("ABORTED");
    const later: string[] = [];
    while (later.length < 3 && !later.includes("taken")) {
      await scenario.run(1.2 * TTL_MS);
      later.push(await shortJob());
    }
    expect(later).toContain("taken");
  });

  it("an election knows at once that its leader has crashed, and a short candidate wins it", async () => {
    scenario = await Scenario.begin({ nodes: 3 });
    const election = ({ store }: SdkProcess) => store.election("e", { ttlMs: TTL_MS });
    const crashed = await start();
    await done(election(crashed).campaign("old", { timeoutMs: 10_000 }));
    crashed.store.close();
    await scenario.run(1.2 * TTL_MS);
    const next = election(await start({ errorMs: -1.2 * TTL_MS }));
    const beganMs = scenario.world.time.monotonicMs();
    expect(await done(next.leader())).toBeUndefined();
    await done(next.campaign("new", { waitMs: 0 }));
    expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(500);
  });
});

describe("bookmarks", () => {
  const profiles = (store: Store) => store.bucket<string>("profiles", { merge: "lww" });
  const REGIONS = { regions: { eu: 3, us: 3 }, roundTripMs: 600 };

  /** Writes in one region, and returns what the other one reads with the text of the bookmark. */
  async function handedOver(writer: SdkProcess, reader: () => Promise<SdkProcess> | SdkProcess) {
    const far = await reader();
    const bookmark = writer.store.bookmark();
    await done(profiles(writer.store).put("ada", "new", { bookmark }));
    const marked = { bookmark: far.store.bookmark(`${bookmark}`), timeoutMs: 10_000 };
    return done(profiles(far.store).get("ada", marked));
  }

  async function writerWith(errorMs: number): Promise<SdkProcess> {
    scenario = await Scenario.begin(REGIONS);
    const writer = await start({ region: "eu", errorMs });
    await done(profiles(writer.store).put("ada", "old", { regions: "each", timeoutMs: 20_000 }));
    await scenario.run(2_000);
    return writer;
  }

  it.each([
    { writerMs: 0, readerMs: HOUR_MS },
    { writerMs: 0, readerMs: -HOUR_MS },
    { writerMs: -HOUR_MS, readerMs: 0 },
    { writerMs: HOUR_MS, readerMs: 0 },
  ])(
    "a reader whose clock differs, and who has just connected, sees the write: %j",
    async ({ writerMs, readerMs }) => {
      const writer = await writerWith(writerMs);
      const reader = () => start({ region: "us", errorMs: readerMs });
      expect(await handedOver(writer, reader)).toMatchObject({ value: "new" });
    },
  );

  it("clocks that jump after the stores have connected lose no write", async () => {
    const writer = await writerWith(0);
    const reader = await start({ region: "us" });
    writer.clock.offsetMs -= HOUR_MS;
    reader.clock.offsetMs += HOUR_MS;
    expect(await handedOver(writer, () => reader)).toMatchObject({ value: "new" });
  });

  it("one node whose clock is ahead does not age the bookmarks of its clients", async () => {
    const writer = await writerWith(0);
    const fast = scenario.machine("us1");
    fast.clock.offsetMs = HOUR_MS;
    const { store } = await start({ region: "us", address: fast.address });
    const bookmark = writer.store.bookmark();
    await done(profiles(writer.store).put("ada", "new", { bookmark }));
    expect(store.bookmark(`${bookmark}`).dropped).toBe(0);
  });
});

it("an update that builds on an own write keeps its expiry, although the client's clock is behind", async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { store } = await start({ errorMs: -HOUR_MS });
  const bucket = store.bucket<number>("b", { merge: Math.max });
  await done(bucket.get("k"));
  scenario.isolate("n1");
  const { network, time } = scenario.world;
  const name = `app${processes - 1}`;
  for (const node of ["n2", "n3"]) network.hold(name, `${node}/clients`);
  await scenario.run(10_000);
  const expiresAtMs = time.nowMs() + 600_000;
  await done(bucket.put("k", 1, { ttlMs: 600_000, w: 1, basis: "unseen" }));
  scenario.crash("n1");
  for (const node of ["n2", "n3"]) network.release(name, `${node}/clients`);
  await scenario.run(10_000);
  await done(bucket.update("k", (count = 0) => count + 1, { keepExpiry: true }));
  const read = await done((await start()).store.bucket("b", { merge: Math.max }).get("k"));
  expect(read).toMatchObject({ value: 2, expiresAtMs: expect.closeTo(expiresAtMs, -4) });
});

it.each([
  { failFast: false, frozenMs: 4_950 },
  { failFast: false, frozenMs: 60_000 },
  { failFast: true, frozenMs: 60_000 },
])("a store connects after its process was frozen: %j", async ({ failFast, frozenMs }) => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  const options = { name: "frozen", world, cluster, random: world.random };
  const { store, process } = new SdkProcess({ ...options, storeOptions: { failFast } });
  const ready = orError(store.ready(5_000));
  process.pause();
  await scenario.run(frozenMs);
  process.resume();
  expect(await done(ready)).toBeUndefined();
});
