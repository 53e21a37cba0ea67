// The SDK behind a tunnel or a load balancer, on virtual time.
import { counter, openStore, type Store, type StoreOptions } from "@coterie/client/core";
import { Scenario } from "@coterie/simulator";
import { afterEach, expect, test } from "vitest";

const KEYS = Array.from({ length: 40 }, (_, i) => `k${i}`).sort();
const STRICT = { strict: true } as const;

let scenario: Scenario;
let store: Store;
/** The node to which an address leads from the client's machine. Undefined: its packets vanish. */
let leadsTo: (address: string) => string | undefined;
/** The client's connections that have led to a node. */
let sessions: Set<{ readonly address: string; readonly node: string; reset(): void }>;
let dials: string[];
/** Called with each frame that arrives, before the client sees it. */
let onFrame: (frame: { responses: { body: { case?: string } }[] }) => void;

afterEach(async () => {
  store.close();
  await scenario.close();
});

const until = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const story = () => store.bucket<string>("story");
const addresses = () => [...sessions].map(({ address }) => address).sort();
const tunnelTo = (node: string) => (address: string) => (address === "entry" ? node : undefined);

function balancerOf(...nodes: string[]): typeof leadsTo {
  let turn = 0;
  return (address) => (address === "entry" ? nodes[turn++ % nodes.length] : undefined);
}

async function begin(
  cluster: Parameters<typeof Scenario.begin>[0],
  way: typeof leadsTo,
  options: StoreOptions = {},
  seed = "entry",
): Promise<void> {
  scenario = await Scenario.begin(cluster);
  [leadsTo, sessions, dials, onFrame] = [way, new Set(), [], () => {}];
  const { world } = scenario;
  const network = world.network.dialer("sdk");
  world.endpoints.add("sdk");
  const dialer: Parameters<typeof openStore>[1]["dialer"] = {
    dial: (address, events) => {
      dials.push(address);
      const node = leadsTo(address);
      if (node === undefined) return { send() {}, pause() {}, resume() {}, close() {} };
      const close = (reason: string): void => {
        sessions.delete(session);
        channel.close(reason);
      };
      const closed = (reason: string): void => {
        close(reason);
        events.closed(reason);
      };
      const frame = (each: never): void => {
        onFrame(each);
        if (sessions.has(session)) events.frame(each);
      };
      const session = { address, node, reset: () => closed("reset") };
      const channel = network.dial(`${node}/clients`, { frame, closed } as never);
      sessions.add(session);
      return {
        send: (sent, written) => channel.send(sent as never, written),
        pause() {},
        resume() {},
        close,
      };
    },
  };
  const ports = { dialer, clock: world.time, timers: world.time, random: world.random.fork() };
  store = await until(openStore([seed], ports, options));
}

async function fill(): Promise<void> {
  await until(story().putMany(KEYS.map((key) => ({ key, value: "v", basis: "unseen" as const }))));
}

async function listed(options = {}): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of story().keys(options)) keys.push(key);
  return keys.sort();
}

async function msOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = scenario.world.time.monotonicMs();
  await work();
  return scenario.world.time.monotonicMs() - beganMs;
}

test.each([true, false])(
  "a new client lists all keys at once through a node that owns none (discover: %s)",
  async (discover) => {
    await begin({ nodes: 7, owners: 6 }, tunnelTo("n7"), { discover });
    const tookMs = await msOf(async () => {
      await fill();
      expect(await until(listed())).toEqual(KEYS);
    });
    expect(tookMs).toBeLessThan(1_000);
    expect(await until(story().clear())).toBe(KEYS.length);
  },
);

test("a listing passes over a replica that its relay does not reach", async () => {
  await begin({ nodes: 5 }, tunnelTo("n5"));
  await fill();
  scenario.crash("n1");
  await scenario.run(1_000);
  expect(await msOf(async () => expect(await until(listed())).toEqual(KEYS))).toBeLessThan(1_000);
});

test("a listing does not take one node for another whose address leads to it", async () => {
  await begin({ nodes: 5 }, () => "n2", {}, "n1");
  await fill();
  await scenario.run(1_000);
  expect(await until(listed({ r: 1 }))).toEqual(KEYS);
});

test("the client connects directly when it can, and returns to its address when it cannot", async () => {
  await begin({ nodes: 3 }, tunnelTo("n1"));
  await scenario.run(60_000);
  expect(addresses()).toEqual(["entry"]);
  expect(dials.filter((address) => address === "n2").length).toBeLessThan(20);

  leadsTo = (address) => (address === "entry" ? "n1" : address);
  await scenario.run(10_000);
  expect(addresses()).toEqual(["n1", "n2", "n3"]);

  leadsTo = tunnelTo("n1");
  for (const session of [...sessions]) session.reset();
  expect(await msOf(fill)).toBeLessThan(1_000);
  expect(addresses()).toEqual(["entry"]);
});

test.each(["entry", "n1"])(
  "after a reset, a call waits for %s and for none of 11 unreachable nodes",
  async (seed) => {
    await begin({ nodes: 12 }, (address) => (address === seed ? "n1" : undefined), {}, seed);
    await scenario.run(2_000);
    onFrame = ({ responses }) => {
      if (!responses.some(({ body }) => body.case === "put")) return;
      onFrame = () => {};
      for (const session of [...sessions]) session.reset();
    };
    expect(await msOf(() => until(story().put("k", "v", "unseen")))).toBeLessThan(1_000);
  },
);

test("an increment whose answer is lost counts once, although the next connection reaches another node", async () => {
  await begin({ nodes: 4 }, balancerOf("n1", "n2"));
  const hits = store.bucket("hits", { type: counter() });
  await until(hits.increment("k"));
  onFrame = ({ responses }) => {
    if (!responses.some(({ body }) => body.case === "update")) return;
    onFrame = () => {};
    for (const session of [...sessions]) session.reset();
  };
  await until(hits.increment("k"));
  expect([...sessions].map(({ node }) => node)).toEqual(["n2"]);
  expect((await until(hits.get("k", { level: "all" }))).value).toBe(2);
});

test.each([true, false])(
  "every call stays in the client's region, wherever its address leads (discover: %s)",
  async (discover) => {
    await begin({ regions: { eu: 4, us: 3 } }, balancerOf("us1", "eu2", "us3"), {
      region: "eu",
      discover,
    });
    await fill();
    for (const turn of [1, 2, 3]) {
      const states = story().watch(`watched ${turn}`);
      await until(states.next());
      const changed = states.next();
      const { receipt } = await until(story().put(`watched ${turn}`, "new", "unseen", STRICT));
      expect(receipt.regions).toEqual(["eu"]);
      expect((await until(changed)).value).toMatchObject({
        value: "new",
        receipt: { regions: ["eu"] },
      });
      await until(states.return());
      expect((await until(store.bucket("hits", { type: counter() }).increment("k"))).value).toBe(
        turn,
      );
      expect(await until(listed({ ...STRICT, prefix: "k" }))).toEqual(KEYS);
      expect(await until(listed({ regions: "each", prefix: "k" }))).toEqual(KEYS);
      for (const session of [...sessions]) session.reset();
    }
  },
);

test("the calls that may fail over do so when the relay loses the client's region, and come back", async () => {
  await begin({ regions: { eu: 3, us: 3 } }, tunnelTo("us1"), { region: "eu" });
  const regionsOf = async (options = {}) =>
    (await until(story().get("k", options))).receipt.regions;
  expect(await regionsOf()).toEqual(["eu"]);
  scenario.cutRegion("eu");
  await scenario.run(15_000);
  expect(await regionsOf()).toEqual(["us"]);
  await expect(regionsOf(STRICT)).rejects.toThrow("no node of region eu answers");
  scenario.heal();
  await scenario.run(35_000);
  expect(await regionsOf(STRICT)).toEqual(["eu"]);
});

test("a client leaves a node behind a load balancer that is cut off from the others", async () => {
  await begin({ nodes: 3 }, balancerOf("n1", "n2"));
  await fill();
  scenario.splitNetwork(["n1"], ["n2", "n3"]);
  await scenario.run(15_000);
  await until(story().put("k", "v", "unseen", STRICT));
  expect([...sessions].map(({ node }) => node)).toEqual(["n2"]);
});
