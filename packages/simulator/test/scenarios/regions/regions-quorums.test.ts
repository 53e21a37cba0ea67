import { encodeUtf8 } from "@coterie/core";
import {
  create,
  Error_Code,
  GetRangeRequestSchema,
  GetRequestSchema,
  PutRequestSchema,
  Regions,
  TouchRequestSchema,
  UpdateRequestSchema,
} from "@coterie/wire";
import { describe, expect, it } from "vitest";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const LOCAL = { strict: true } as const;
const EACH = { strict: true, regions: "each" } as const;
const OK = { outcome: "ok" };
const BOTH = { receipt: { regions: { names: ["eu", "us"] } } };
const CART = { bucket: "story", key: encodeUtf8("cart") };
/** After this time, the nodes know who does not answer. */
const NOTICED_MS = 7_000;
const HOUR_MS = 3_600_000;

type Nodes = [string, string, string, string];

/** Two regions, 80 ms apart. `eu` and `us` begin with the primaries of "cart". */
async function begin(options: ScenarioOptions = {}) {
  const sent: Message[] = [];
  const onMessage = (message: Message): void => {
    if (!message.isReply && message.key !== undefined) sent.push(message);
  };
  const s = await Scenario.begin({ regions: { eu: 3, us: 3 }, onMessage, ...options });
  const far = (kind: string) => sent.filter((each) => each.kind === kind && s.crossesRegions(each));
  const holders = (nodes: readonly string[]) =>
    nodes.filter((id) =>
      s.stored(id).some(({ key, hintFor }) => key === "cart" && hintFor.length === 0),
    );
  const clients = (id: string) => s.machine(id).storageNode!.clients;
  const wait = <T>(call: Promise<T>) => s.world.until(call, 60_000);
  const timed = async <T>(call: () => Promise<T>): Promise<[T, number]> => {
    const { clock } = s.cluster.nodes[0]!;
    const fromMs = clock.monotonicMs();
    return wait(call().then((result) => [result, clock.monotonicMs() - fromMs]));
  };
  const putMany = (id: string, count: number, bytes: number, prefix = "k") =>
    Promise.all(
      Array.from({ length: count }, (_, i) =>
        clients(id).serve(
          "put",
          create(PutRequestSchema, {
            ...CART,
            key: encodeUtf8(prefix + i),
            value: new Uint8Array(bytes),
          }),
        ),
      ),
    );
  const [eu, us] = ["eu", "us"].map((name) => s.nodesOf("cart", name)) as [Nodes, Nodes];
  return { s, eu, us, far, holders, clients, wait, timed, putMany };
}

describe("quorums in regions", () => {
  it("a local call takes no long trip, an each call takes one, and a value crosses once", async () => {
    const { s, eu, us, far, holders, timed } = await begin({ regions: { eu: 4, us: 3 } });
    const client = s.via(eu[3]).inBackground;
    for (const [options, regions, tripMs] of [
      [LOCAL, ["eu"], 0],
      [EACH, ["eu", "us"], 80],
    ] as const) {
      for (const call of [
        () => client.put("cart", "milk", options),
        () => client.get("cart", options),
        () => client.delete("cart", options),
      ]) {
        const [told, tookMs] = await timed(call);
        expect(told).toMatchObject({ ...OK, regions, intersects: true });
        expect(tookMs).toBeGreaterThan(tripMs);
        expect(tookMs).toBeLessThan(tripMs + 40);
        await s.run(200);
      }
    }
    expect(far("merge").map(({ to }) => to)).toEqual(Array(4).fill(us[0]));
    expect(holders(us)).toEqual(us);
    expect(await s.settle()).toEqual([]);
  });

  it("an each read sees a local write of the other region, and repairs across regions", async () => {
    const { s, eu, us, holders } = await begin();
    s.world.network.delay(eu[0], us[0], () => 1_500);
    await s.via(eu[0]).put("cart", "milk", LOCAL);
    const local = s.client("bob").via(us[1]).inBackground;
    const reads = [LOCAL, LOCAL, EACH].map((options) => local.get("cart", options));
    const told = await s.world.until(Promise.all(reads), 1_000);
    expect(told.map(({ values }) => values)).toEqual([[], [], ["milk"]]);
    await s.via(eu[1]).get("cart", { ...EACH, r: 3 });
    await s.run(200);
    expect(holders(us)).toEqual(us);
    expect(await s.settle()).toEqual([]);
  });

  it("touches, ranges, updates and reads of absent buckets can ask each region", async () => {
    const { s, eu, clients, wait } = await begin({
      bucket: { mode: "lww" },
      otherKeys: new Map([["set", "types"]]),
    });
    const node = clients(eu[0]);
    const each = { ...CART, regions: Regions.EACH };
    const expiresAtMs = Math.floor(s.machine(eu[0]).clock.nowMs()) + HOUR_MS;
    await wait(node.serve("put", create(PutRequestSchema, { ...CART, expiresAtMs })));
    const touch = create(TouchRequestSchema, { ...each, expiresAtMs: expiresAtMs + HOUR_MS });
    expect(await wait(node.serve("touch", touch, undefined))).toMatchObject({
      found: true,
      ...BOTH,
    });
    const range = create(GetRangeRequestSchema, { ...each, group: CART.key });
    expect(await wait(node.serve("getRange", range, undefined))).toMatchObject(BOTH);
    for (const lookUp of [true, false]) {
      const update = create(UpdateRequestSchema, {
        ...each,
        bucket: "types",
        lookUp,
        changes: [{ act: { case: "clear", value: true } }],
      });
      expect(await wait(node.serve("update", update))).toMatchObject(BOTH);
    }
    for (const more of [{ bucket: "absent" }, { monotonic: true }]) {
      expect(
        await wait(node.serve("get", create(GetRequestSchema, { ...each, ...more }))),
      ).toMatchObject(BOTH);
    }
    s.close();
  });

  it("without regions, each is local, and an unknown choice is invalid", async () => {
    const s = await Scenario.begin({ nodes: 3 });
    const put = (regions: number) =>
      s.world.until(
        s.cluster.nodes[0]!.storageNode!.clients.serve(
          "put",
          create(PutRequestSchema, { ...CART, regions }),
        ),
        1_000,
      );
    expect(await put(7)).toMatchObject({
      code: Error_Code.INVALID,
      message: "regions 7 is not known: use local or each",
    });
    const answer = await put(Regions.EACH);
    expect(answer).toMatchObject({ receipt: { intersects: true } });
    expect(answer).not.toHaveProperty("receipt.regions");
    s.close();
  });

  it("a fallback counts only for its own region", async () => {
    const { s, eu, us } = await begin({ regions: { eu: 5, us: 4 } });
    s.crash(us[0], us[1]);
    await s.run(NOTICED_MS);
    const told = await s.via(eu[0]).put("cart", "milk", { regions: "each" });
    expect(told).toMatchObject({ ...OK, intersects: false });
    expect(told.acknowledged).toContain(us[3]);
    s.crash(us[3]);
    await s.run(NOTICED_MS);
    const refused = { outcome: "failed", reason: expect.stringContaining("in region us") };
    expect(await s.via(eu[0]).put("cart", "eggs", { regions: "each" })).toMatchObject(refused);
    expect(await s.via(eu[0]).get("cart", { regions: "each" })).toMatchObject(refused);
    s.close();
  });

  it("calls that wait for a silent region hold up no local one", async () => {
    const { s, eu, clients, timed } = await begin({
      regions: { eu: 4, us: 3 },
      timeoutMs: 3_000,
      otherKeys: new Map([["set", "types"]]),
    });
    s.cutRegion("us");
    const node = clients(eu[0]);
    const get = (regions: Regions) =>
      node.serve("get", create(GetRequestSchema, { ...CART, regions }));
    const count = (regions: Regions) =>
      node.serve(
        "update",
        create(UpdateRequestSchema, {
          ...CART,
          bucket: "types",
          regions,
          changes: [{ act: { case: "increment", value: 1 } }],
        }),
      );
    void count(Regions.EACH);
    for (let i = 0; i < 4_096; i++) void get(Regions.EACH);
    expect(await get(Regions.EACH)).toMatchObject({ code: Error_Code.OVERLOADED });
    const [answers, tookMs] = await timed(() =>
      Promise.all([get(Regions.LOCAL), count(Regions.LOCAL)]),
    );
    expect(answers).toMatchObject(Array(2).fill({ receipt: { regions: { names: ["eu"] } } }));
    expect(tookMs).toBeLessThan(40);
    s.close();
  });

  it("forwarded each calls take no place on a link, and open no circuit", async () => {
    const circuits: string[] = [];
    const { s, eu, clients, wait, timed } = await begin({
      regions: { eu: 4, us: 3 },
      onEvent: (node, event) => {
        if (event.type === "circuit") circuits.push(`${node} ${event.id}`);
      },
    });
    s.cutRegion("us");
    const get = (regions: Regions) =>
      clients(eu[3]).serve(
        "get",
        create(GetRequestSchema, { ...CART, regions, timeoutMs: 20_000 }),
      );
    const waiting = Promise.all(Array.from({ length: 3_200 }, () => get(Regions.EACH)));
    // The gate lets them begin by and by.
    await s.run(3_500);
    const [answer, tookMs] = await timed(() => get(Regions.LOCAL));
    expect(answer).toMatchObject({ receipt: { regions: { names: ["eu"] } } });
    expect(tookMs).toBeLessThan(40);
    await wait(waiting);
    expect(circuits.filter((pair) => !pair.includes("us"))).toEqual([]);
    s.close();
  });
});

describe("the relay", () => {
  it("does not confirm alone", async () => {
    const { s, eu, us } = await begin();
    for (const id of us)
      s.splitNetwork(
        [id],
        us.filter((other) => other !== id),
      );
    s.crash(us[1]);
    await s.run(NOTICED_MS);
    s.machine(us[2]).disk.failNextCommit();
    expect(await s.via(eu[0]).put("cart", "milk", EACH)).toMatchObject({
      outcome: "inDoubt",
      reason: expect.stringContaining("in region us, and 1 confirmed"),
    });
    s.close();
  });

  it("leaves a write in doubt that its own region has refused", async () => {
    const { s, eu, us, holders } = await begin({ bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } });
    s.machine(eu[0]).disk.failNextCommit();
    expect(await s.via(eu[0]).put("cart", "milk", LOCAL)).toMatchObject({ outcome: "inDoubt" });
    await s.run(200);
    expect(holders(us)).toEqual([us[0]]);
    s.close();
  });

  it("is replaced by the next primary, which keeps a hint for it", async () => {
    const { s, eu, us, holders } = await begin();
    const told = s.via(eu[0]).inBackground.put("cart", "milk", EACH);
    await s.run(20);
    s.crash(us[0]);
    expect(await s.world.until(told, 2_000)).toMatchObject(OK);
    await s.run(1_000);
    expect(s.stored(us[1]).flatMap(({ hintFor }) => hintFor)).toEqual([us[0]]);
    await s.start(us[0]);
    await s.run(3_000);
    expect(holders(us)).toEqual(us);
    expect(await s.settle()).toEqual([]);
  });

  it("brings no collected key back with a delayed copy", async () => {
    const { s, eu, us, far, holders } = await begin({
      collection: { graceMs: 0, intervalMs: 200 },
    });
    await s.via(eu[1]).put("cart", "milk", { w: 3 });
    const { carrier } = far("merge")[0]!;
    carrier.hold();
    await s.via(eu[2]).delete("cart", { ...EACH, w: 3 });
    await s.run(2_800);
    expect(holders([...eu, ...us])).toEqual([]);
    carrier.release();
    await s.run(500);
    expect(carrier.state).toBe("delivered");
    expect(holders([...eu, ...us])).toEqual([]);
    s.close();
  });

  it("refuses a copy of an earlier ring, so that a region that has joined since gets the write", async () => {
    const { s, eu, us, far, holders, wait } = await begin({ spares: { ap: 3 }, timeoutMs: 5_000 });
    const told = s.via(us[0]).inBackground.put("cart", "milk", EACH);
    await s.run(20);
    const { carrier } = far("merge")[0]!;
    carrier.hold();
    const ap = ["ap1", "ap2", "ap3"];
    const nodes = ap.map((id) => ({ id, weight: 1, zone: "", region: "ap" }));
    await s.changeRing(eu[1], { kind: "join", nodes });
    await s.run(500);
    carrier.release();
    expect(await wait(told)).toMatchObject({ ...OK, regions: ["ap", "eu", "us"] });
    expect(holders(ap).length).toBeGreaterThan(1);
    s.close();
  });

  /** The last `count` primaries in us have a value that was written while all clocks were ahead. */
  async function withFutureTimestamp(aheadMs: number, count: number) {
    const { s, eu, us, holders } = await begin({ bucket: { mode: "lww" } });
    for (const machine of s.cluster.nodes) machine.comparisonIntervalMs = 24 * HOUR_MS;
    s.crash(...eu, ...us);
    await s.start(...eu, ...us);
    const jumpAll = (byMs: number) => {
      for (const { clock } of s.cluster.nodes) clock.offsetMs += byMs;
      return s.run(20_000);
    };
    await jumpAll(aheadMs);
    const others = [...eu, ...us.slice(0, -count)];
    for (const id of others) s.world.network.hold(us[2], id);
    expect(await s.via(us[2]).put("cart", "future", { w: count })).toMatchObject(OK);
    // It stops before it keeps hints.
    s.splitNetwork([us[2]], others);
    s.crash(us[2]);
    await jumpAll(-aheadMs);
    s.heal();
    await s.start(us[2]);
    await s.run(3_000);
    expect(holders(others)).toEqual([]);
    return { s, eu, us };
  }

  it("reports a timestamp from the future", async () => {
    const { s, eu, us } = await withFutureTimestamp(55_000, 3);
    expect(await s.client("bob").via(eu[1]).put("cart", "now", EACH)).toMatchObject(OK);
    expect((await s.via(us[2]).get("cart", LOCAL)).values).toEqual(["now"]);
    s.close();
  });

  it("loses no write to such a timestamp at a replica that replies late", async () => {
    const { s, eu, us } = await withFutureTimestamp(HOUR_MS, 1);
    s.world.network.delay(us[0], us[2], () => 100);
    expect(await s.client("bob").via(eu[1]).put("cart", "now", EACH)).toMatchObject(OK);
    await s.run(500);
    expect((await s.via(us[2]).get("cart", LOCAL)).values).toEqual(["now"]);
    s.close();
  });
});

describe("hints for another region", () => {
  it("cross the link once each, and many at a time", async () => {
    const { s, eu, us, far, wait, putMany } = await begin();
    s.cutRegion("us");
    await s.run(NOTICED_MS);
    await wait(putMany(eu[0], 600, 10));
    await s.run(100);
    expect((await wait(s.machine(eu[0]).stats())).hints).toBe(600);
    s.heal();
    await s.run(5_000);
    expect(us.map((id) => s.stored(id).length)).toEqual([600, 600, 600]);
    const times = far("merge").map(({ carrier }) => carrier.sentMs);
    expect(times).toHaveLength(600);
    expect(times.at(-1)! - times[0]!).toBeLessThan(200);
    expect((await wait(s.machine(eu[0]).stats())).hints).toBe(0);
    s.close();
  });

  it("stay while there is space, when this region has got them", async () => {
    const { s, eu } = await begin();
    s.cutRegion("us");
    s.crash(eu[1]);
    await s.run(NOTICED_MS);
    await s.via(eu[0]).put("cart", "milk");
    await s.start(eu[1]);
    await s.run(3_000);
    s.heal();
    expect(await s.settle()).toEqual([]);
  });

  it("fill half of the space, also after they were hints for this region", async () => {
    const { s, eu, wait, putMany } = await begin();
    const share = async () => {
      await s.run(3_000);
      return (await wait(s.machine(eu[0]).stats())).hintBytes / 2 ** 20;
    };
    s.cutRegion("us");
    await s.run(NOTICED_MS);
    await wait(putMany(eu[0], 60, 20_000));
    expect(await share()).toBeCloseTo(0.5, 1);
    s.crash(eu[1]);
    await wait(putMany(eu[0], 15, 20_000, "near"));
    expect(await share()).toBeGreaterThan(0.75);
    await s.start(eu[1]);
    expect(await share()).toBeCloseTo(0.5, 1);
    expect(s.stored(eu[1])).toHaveLength(75);
    expect(s.cluster.watch.hints.droppedEarly).toEqual([]);
    s.close();
  });
});

describe("requests during a ring change", () => {
  it("a joining region forwards, and only each writes wait for it", async () => {
    const { s } = await begin({ regions: { eu: 3 }, spares: { us: 3 } });
    expect(await s.via("us1").put("cart", "milk", LOCAL)).toMatchObject({ ...OK, regions: ["eu"] });
    const nodes = ["us1", "us2", "us3"].map((id) => ({ id, weight: 1, zone: "", region: "us" }));
    await s.changeRing("eu1", { kind: "join", nodes });
    s.crash("us3");
    await s.run(NOTICED_MS);
    expect(s.cluster.ring.record.phase).toBe("joining");
    expect(await s.via("us1").get("cart", LOCAL)).toMatchObject({
      values: ["milk"],
      regions: ["eu"],
    });
    expect(await s.via("eu1").put("cart", "eggs", LOCAL)).toMatchObject({ regions: ["eu"] });
    expect(await s.via("eu1").put("cart", "tea", EACH)).toMatchObject({ regions: ["eu", "us"] });
    s.close();
  });

  it("a leaving region writes to each, and forwards after the switch", async () => {
    const { s, us } = await begin();
    await s.changeRing("eu1", { kind: "leave", nodes: us });
    s.crash("eu3");
    await s.run(NOTICED_MS);
    expect(await s.via("us1").put("cart", "milk", LOCAL)).toMatchObject({ regions: ["eu", "us"] });
    expect(await s.via("us1").get("cart", LOCAL)).toMatchObject({ regions: ["us"] });
    await s.start("eu3");
    const phase = () => s.machine("us1").storageNode!.ring!.record.phase;
    for (let i = 0; i < 6_000 && phase() === "joining"; i++) await s.run(10);
    expect(phase()).toBe("switched");
    expect(await s.via("us1").get("cart", LOCAL)).toMatchObject({
      values: ["milk"],
      regions: ["eu"],
    });
    expect(await s.settle()).toEqual([]);
  });
});
