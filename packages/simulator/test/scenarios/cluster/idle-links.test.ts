import { create } from "@bufbuild/protobuf";
import { counter, type Store } from "@coterie/client/core";
import { PeerLink } from "@coterie/peer-session";
import {
  type ClientCall,
  type ClientHello,
  ClientHelloSchema,
  type ClientReply,
  type ServerHello,
} from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { longIf } from "../../long-if.ts";

let scenario: Scenario;
let heartbeats: number;
afterEach(() => scenario.close());

async function begin(options: ScenarioOptions): Promise<void> {
  scenario = await Scenario.begin({
    ...options,
    onMessage: ({ kind }) => {
      if (kind === "heartbeat") heartbeats++;
    },
  });
}

const until = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);

/** An SDK with the shipped limits, whose only call was ten seconds ago. */
async function idleStore(region?: string): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000, limits: {}, failover: true };
  const where = { name: "app", world, cluster, random: world.random, region };
  const { store } = await SdkProcess.start({ ...where, storeOptions });
  await until(store.bucket("story").put("k", 1, "unseen"));
  await scenario.run(10_000);
  return store;
}

function hideFromApp(nodes: readonly string[]): void {
  for (const id of nodes) {
    const { clientAddress } = scenario.machine(id);
    scenario.world.network.hold(clientAddress, "app");
    scenario.world.network.hold("app", clientAddress);
  }
}

it("idle nodes and an idle SDK send no heartbeat for half a minute", async () => {
  await begin({ nodes: 6 });
  await idleStore();
  heartbeats = 0;
  await scenario.run(30_000);
  expect(heartbeats).toBe(0);
});

it.each([
  ["get", 1, 0.2],
  ["get", 4, 0.2],
  ["put", 1, 3],
  ["put", 4, 4.2],
] as const)("an SDK that makes one %s in %i s causes few heartbeats", async (call, s, max) => {
  let own = 0;
  scenario = await Scenario.begin({
    nodes: 3,
    onMessage: ({ kind, from, to }) => {
      if (kind === "heartbeat" && [from, to].includes("app")) own++;
    },
  });
  const bucket = (await idleStore()).bucket("story");
  own = 0;
  for (let i = 0; i < 50; i++) {
    await until<unknown>(call === "get" ? bucket.get(`k${i}`) : bucket.put(`k${i}`, 1, "unseen"));
    await scenario.run(1_000 * s);
  }
  // Each of the three sessions has two heartbeats in 55 s in any case.
  expect((own - (6 * 50 * s) / 55) / 50).toBeLessThanOrEqual(max);
});

it("a client whose hello names no pace gets two heartbeats a second", async () => {
  await begin({ nodes: 3 });
  const { time, network, random } = scenario.world;
  let arrivals = 0;
  new PeerLink<ClientHello, ClientCall, ClientReply, ServerHello>({
    address: scenario.machine("n1").clientAddress,
    dialer: network.dialer("released"),
    clock: time,
    timers: time,
    random,
    hello: () => create(ClientHelloSchema, { protocolVersion: 1 }),
    check: () => undefined,
    onArrival: () => arrivals++,
  }).connect();
  await scenario.run(10_250);
  expect(arrivals).toBe(21);
});

it("all idle links across a silent cut are down within eight seconds", async () => {
  const down = new Set<string>();
  await begin({
    nodes: 15,
    onEvent: (node, event) => {
      if (event.type === "circuit" && event.isOpen) down.add(`${node} ${event.id}`);
    },
  });
  await scenario.run(8_000);
  down.clear();
  const ids = scenario.cluster.nodes.map(({ id }) => id);
  scenario.splitNetwork(ids.slice(0, 5), ids.slice(5));
  await scenario.run(8_000);
  expect(down.size).toBe(2 * 5 * 10);
});

it("a copy is refused beside an original whose links are idle", async () => {
  await begin({ nodes: 5 });
  await scenario.run(10_000);
  const original = scenario.machine("n2");
  const copy = scenario.cluster.copyOf(original, original.disk.copy());
  await expect(until(copy.start())).rejects.toThrow("was its data directory copied");
});

it("an increment is not in doubt if its primaries fell silent while the SDK was idle", async () => {
  await begin({ nodes: 5, otherKeys: new Map([["hits", "types"]]) });
  const counters = (await idleStore()).bucket("types", { type: counter() });
  await until(counters.increment("hits"));
  await scenario.run(10_000);
  hideFromApp(scenario.nodesOf("hits").slice(0, 3));
  // Otherwise another node would relay the repeat to it.
  scenario.isolate(scenario.nodesOf("hits")[0]!);
  expect(await until(counters.increment("hits")).catch(String)).toHaveProperty("receipt");
  expect(await until(counters.get("hits"))).toMatchObject({ value: 2 });
});

it("the first call of an idle SDK fails over to another region in time", async () => {
  await begin({ regions: { eu: 7, us: 3 } });
  // An increment has no hedges, which would wake the other links.
  const counters = (await idleStore("eu")).bucket("types", { type: counter() });
  await until(counters.increment("hits"));
  await scenario.run(10_000);
  hideFromApp(scenario.nodesOf("k", "eu"));
  const outcome = await until(counters.increment("hits", 1, { timeoutMs: 3_500 })).catch(String);
  expect(outcome).toMatchObject({ receipt: { regions: ["us"] } });
});

describe("with nine of nineteen nodes gone", () => {
  const ids = Array.from({ length: 19 }, (_, i) => `n${i + 1}`);
  const [living, gone] = [ids.slice(0, 10), ids.slice(10)];
  const down = new Set<string>();

  beforeEach(async () => {
    down.clear();
    await begin({
      nodes: ids.length,
      onEvent: (node, event) => {
        if (event.type === "circuit") down[event.isOpen ? "add" : "delete"](`${node} ${event.id}`);
      },
    });
  });

  it("each is dialled by a few, and one that returns is reached by all within a second", async () => {
    scenario.crash(...gone);
    await scenario.run(40_000);
    let dials = 0;
    scenario.world.network.listen(scenario.machine("n18").address, {
      accept: (channel) => {
        dials++;
        return { frame: () => channel.close("nobody is here"), closed: () => {} };
      },
    });
    await scenario.run(9_000);
    // One node dials twelve times in nine seconds.
    expect(dials).toBeGreaterThan(2.5 * 12);
    expect(dials).toBeLessThan(5 * 12);
    await scenario.start("n19");
    await scenario.run(1_000);
    expect(living.filter((id) => down.has(`${id} n19`))).toEqual([]);
  });

  it("all links are up two seconds after a cut has healed", { tags: "long" }, async () => {
    // Three times, because SWIM's own attempt to reconnect may come just in time.
    for (let cuts = 0; cuts < 3; cuts++) {
      scenario.splitNetwork(living, gone);
      await scenario.run(40_000);
      expect(down.size).toBe(2 * 9 * 10);
      scenario.heal();
      await scenario.run(2_000);
      expect([...down]).toEqual([]);
      await scenario.run(10_000);
    }
  });
});

for (const nodes of [4, 12]) {
  describe(
    `after a firewall has forgotten the idle connections to ${nodes} nodes`,
    longIf(nodes > 4),
    () => {
      const CALLS: Record<string, (store: Store, key: string) => Promise<unknown>> = {
        get: (store, key) => store.bucket("story").get(key),
        put: (store, key) => store.bucket("story").put(key, 1, "unseen"),
        "linearizable put": (store, key) =>
          store.bucket("cas", { mode: "linearizable" }).put(key, 1),
        increment: (store, key) => store.bucket("sums", { type: counter() }).increment(key),
        lock: async (store, key) => (await store.lock(key, { waitMs: 0 })).release(),
        listing: async (store) => {
          for await (const _ of store.bucket("story").keys());
        },
      };

      it.each(Object.keys(CALLS))(
        "the first %s succeeds within the default timeout",
        async (kind) => {
          await begin({ nodes });
          const store = await idleStore();
          await until(CALLS[kind]!(store, "k"));
          for (const key of ["a", "b", "c"]) {
            await scenario.run(10_000);
            for (let i = 1; i <= nodes; i++)
              scenario.world.network.hang("app", scenario.machine(`n${i}`).clientAddress);
            const beganMs = scenario.world.time.monotonicMs();
            await until(CALLS[kind]!(store, key));
            expect(scenario.world.time.monotonicMs() - beganMs).toBeGreaterThan(2_000);
            expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(4_000);
          }
        },
      );
    },
  );
}
