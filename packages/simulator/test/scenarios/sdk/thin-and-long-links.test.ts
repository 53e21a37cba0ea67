// Distance and a thin link are neither load nor a fault.
import type { Store } from "@coterie/client/core";
import { afterEach, expect, test } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { longIf } from "../../long-if.ts";
import { weigh } from "../weigh.ts";

const MIB = 1 << 20;
let scenario: Scenario;
afterEach(() => scenario.close());

const until = <T>(work: Promise<T>) => scenario.world.until(work, 120_000);
const succeeds = async (work: Promise<unknown>) =>
  expect(await until(work.then(() => "done", String))).toBe("done");
const nowMs = () => scenario.world.time.monotonicMs();
const files = (store: Store) => store.bucket("story", { mode: "lww", encoding: "bytes" });
const hostOf = (address: string): string => address.split("/")[0]!;

/** `roundTripsMs` has pairs of hosts, such as "app n1". */
async function begin(roundTripsMs: Record<string, number>): Promise<Store> {
  scenario = await Scenario.begin({ nodes: 3, timeoutMs: 5_000, bucket: { mode: "lww" } });
  const { world, cluster } = scenario;
  for (const [pair, ms] of Object.entries(roundTripsMs)) {
    const hosts = pair.split(" ");
    const isPair = (from: string, to: string) =>
      hostOf(from) !== hostOf(to) && hosts.includes(hostOf(from)) && hosts.includes(hostOf(to));
    world.network.lengthen(isPair, ms / 2);
  }
  // Nodes take a longer route for distance when it has lasted for two minutes.
  if (Object.keys(roundTripsMs).some((pair) => !pair.includes("app"))) await scenario.run(125_000);
  const storeOptions = { timeoutMs: 5_000, limits: {} };
  const app = { name: "app", world, cluster, random: world.random, storeOptions };
  return (await SdkProcess.start(app)).store;
}

/** Returns the bytes that have crossed a link of 5 Mbit/s while the work was done, and soon after. */
async function overThinLink(direction: "up" | "down", work: () => Promise<unknown>) {
  const crosses = (from: string, to: string) => (direction === "up" ? from : to) === "app";
  const link = scenario.world.network.narrow(crosses, 625_000, weigh);
  await succeeds(work());
  await scenario.run(3_000);
  return link.carriedBytes;
}

const FAR_CLIENT = { "app n1": 80, "app n2": 80, "app n3": 80 };

test.each([MIB, 100_000])("a large put of %d bytes crosses a thin link once", async (bytes) => {
  const bucket = files(await begin(FAR_CLIENT));
  const count = Math.round((3 * MIB) / bytes);
  const carried = await overThinLink("up", async () => {
    for (let i = 0; i < count; i++) await bucket.put(`${i}`, new Uint8Array(bytes));
  });
  expect(carried / (count * bytes)).toBeLessThan(1.05);
});

test("a large get crosses a thin link once, also after many small ones", async () => {
  const bucket = files(await begin(FAR_CLIENT));
  await until(bucket.put("large", new Uint8Array(MIB), { level: "all" }));
  for (let i = 0; i < 100; i++) await until(bucket.get("small"));
  const carried = await overThinLink("down", async () => {
    for (let i = 0; i < 3; i++) await bucket.get("large");
  });
  expect(carried / (3 * MIB)).toBeLessThan(1.05);
});

test("many puts that wait for a thin link cross it once", async () => {
  const bucket = files(await begin(FAR_CLIENT));
  const put = (_: unknown, i: number) => bucket.put(`${i}`, new Uint8Array(10_000));
  const carried = await overThinLink("up", () => Promise.all(Array.from({ length: 200 }, put)));
  expect(carried / (200 * 10_000)).toBeLessThan(1.1);
});

test("a node that freezes while its large answer is arriving is passed", async () => {
  const bucket = files(await begin(FAR_CLIENT));
  const { network } = scenario.world;
  await until(bucket.put("large", new Uint8Array(MIB), { level: "all" }));
  const links = scenario.cluster.nodes.map(({ clientAddress }) => {
    return { clientAddress, link: network.narrow([[clientAddress, "app"]], 625_000, weigh) };
  });
  const beganMs = nowMs();
  const get = bucket.get("large");
  await scenario.run(1_000);
  network.hold(links.find(({ link }) => link.carriedBytes > MIB / 4)!.clientAddress, "app");
  expect(await until(get)).toMatchObject({ kind: "value" });
  expect(nowMs() - beganMs).toBeLessThan(3_500);
});

test.each(["lww", "linearizable"] as const)(
  "a large %s value crosses the thin link of a node that forwards it once",
  async (mode) => {
    const otherKeys = new Map(mode === "lww" ? [] : [["large", mode]]);
    const layout = { nodes: 4, timeoutMs: 5_000, otherKeys };
    scenario = await Scenario.begin({ ...layout, bucket: { mode: "lww" } });
    const { world, cluster } = scenario;
    const { address } = scenario.machine(scenario.nodesOf("large")[3]!);
    const storeOptions = { timeoutMs: 5_000, limits: {}, discover: false };
    const app = { name: "app", world, cluster, random: world.random, address, storeOptions };
    const { store } = await SdkProcess.start(app);
    const bucket = mode === "lww" ? files(store) : store.bucket(mode, { mode, encoding: "bytes" });
    const peers = cluster.nodes.map((node) => node.address).filter((each) => each !== address);
    const routes = peers.flatMap((peer) => [[address, peer] as const, [peer, address] as const]);
    const link = world.network.narrow(routes, 625_000, weigh);
    await succeeds(bucket.put("large", new Uint8Array(MIB)));
    const read = await until<unknown>(bucket.get("large").catch(String));
    expect(read).toMatchObject({ kind: "value" });
    await scenario.run(3_000);
    expect(link.carriedBytes / (2 * MIB)).toBeLessThan(1.1);
  },
);

const THREE_SITES = {
  ...{ "app n1": 2, "app n2": 30, "app n3": 70 },
  ...{ "n1 n2": 30, "n1 n3": 70, "n2 n3": 50 },
};

/** The coordinators of gets that begin at this rate. */
async function coordinators(store: Store, perSecond: number, seconds: number): Promise<string[]> {
  const gets = [];
  for (let i = 0; i < perSecond * seconds; i++) {
    gets.push(files(store).get(`${i}`));
    await scenario.run(1_000 / perSecond);
  }
  return (await until(Promise.all(gets))).map(({ receipt }) => receipt.coordinator);
}

for (const [rate, seconds] of [
  [0.2, 100],
  [80, 5],
  [1_000, 2],
] as const) {
  test(
    `a client with ${rate} calls a second keeps to the near one of three sites`,
    longIf(rate !== 80),
    async () => {
      const asked = await coordinators(await begin(THREE_SITES), rate, seconds);
      expect(asked.filter((id) => id === "n1").length / asked.length).toBeGreaterThan(0.94);
    },
  );
}

test("calls of many round trips do not drive a client away from its near node", async () => {
  const far = ["app n2", "app n3", "n1 n2", "n1 n3", "n2 n3"].map((pair) => [pair, 120]);
  const store = await begin(Object.fromEntries(far));
  const accounts = store.bucket("accounts", { mode: "linearizable" });
  await coordinators(store, 5, 2);
  for (let i = 0; i < 10; i++) {
    for (const key of [`a${i}`, `b${i}`, `c${i}`])
      await until(accounts.atomic().put(key, 1).put(`${key}+`, 1).commit());
    expect(await coordinators(store, 1, 1)).toEqual(["n1"]);
  }
});

test("while the near site is frozen, a client uses the next one, and then comes back", async () => {
  const store = await begin(THREE_SITES);
  await coordinators(store, 20, 1);
  scenario.machine("n1").pause();
  await coordinators(store, 20, 1);
  expect(new Set(await coordinators(store, 20, 1))).toEqual(new Set(["n2"]));
  scenario.machine("n1").resume();
  await coordinators(store, 20, 5);
  expect(new Set(await coordinators(store, 20, 1))).toEqual(new Set(["n1"]));
});

test("a far node that has stalled is not avoided for long, by nodes or by clients", async () => {
  const store = await begin({ "app n3": 120, "n1 n3": 120, "n2 n3": 120 });
  const accounts = store.bucket("accounts", { mode: "linearizable" });
  const load = async (seconds: number) => {
    const puts = [];
    for (let i = 0; i < 20 * seconds; i++) {
      puts.push(files(store).put(`${i}`, Uint8Array.of(1)), accounts.put(`${i % 40}`, i));
      await scenario.run(50);
    }
    return (await until(Promise.all(puts))).map(({ receipt }) => receipt.coordinator);
  };
  const avoided = () => scenario.machine("n1").storageNode!.monitoring.node().avoided;
  await load(7);
  scenario.machine("n3").pause();
  await load(2);
  expect(avoided()).toMatchObject([{ id: "n3" }]);
  scenario.machine("n3").resume();
  await load(10);
  expect(await load(2)).toContain("n3");
  expect(avoided()).toEqual([]);
});
