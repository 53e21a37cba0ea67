import { expect, test } from "vitest";
import { NodeChoice, type NodeReply, type NodeView } from "./node-choice.ts";

const IDS = ["a", "b", "c"];
const OURS = Uint8Array.of(1);

/** Three nodes whose addresses are their ids. */
class Cluster {
  readonly silent: Record<string, string[]> = { a: [], b: [], c: [] };
  readonly clusterIds: Record<string, Uint8Array> = {};
  readonly looked: string[] = [];
  readonly reconnected: string[] = [];
  readonly choice: NodeChoice;
  nowMs = 0;

  constructor(given: readonly string[]) {
    this.choice = new NodeChoice({
      given,
      clock: { monotonicMs: () => this.nowMs },
      reconnect: (address) => this.reconnected.push(address),
      look: async (address): Promise<NodeView | undefined> => {
        this.looked.push(address);
        const silent = this.silent[address];
        const owners = IDS.map((id) => ({ id }));
        const addresses = IDS.map((each) => ({ address: each }));
        const clusterId = this.clusterIds[address] ?? OURS;
        return silent && { clusterId, owners, addresses, otherRegions: [], silent };
      },
    });
  }

  async meetAll(): Promise<void> {
    this.choice.meet(
      OURS,
      IDS.map((address) => ({ address })),
    );
    this.choice.reachable();
    await Promise.resolve();
  }

  /** Who answers these many questions, one after the other. */
  async answering(count: number): Promise<(string | undefined)[]> {
    const all = [];
    while (all.length < count) all.push(await this.choice.ask(async (at) => answer(at)));
    return all;
  }
}

function answer(value: string): NodeReply<string> {
  return { type: "answer", value };
}

test("a short command leaves its first node only for a given one with a majority", async () => {
  for (const [given, chosen] of [
    [["a", "b"], "b"],
    [["a"], "a"],
  ] as const) {
    const { choice, silent } = new Cluster(given);
    Object.assign(silent, { a: ["b", "c"], b: ["a"], c: ["a"] });
    expect(await choice.begin("a", 1_000, false)).toBe(chosen);
  }
});

test("the nodes of a healthy cluster take turns, and each is asked for its view once", async () => {
  const cluster = new Cluster(["a"]);
  await cluster.choice.begin("a", 1_000, true);
  await cluster.meetAll();
  cluster.nowMs += 3_600_000;
  expect(await cluster.answering(4)).toEqual(["a", "b", "c", "a"]);
  expect(cluster.looked).toEqual(IDS);
});

test("an advertised address that leads to another cluster, or nowhere, gets no question", async () => {
  const cluster = new Cluster(["a"]);
  cluster.clusterIds["b"] = Uint8Array.of(2);
  delete cluster.silent["c"];
  await cluster.meetAll();
  expect(await cluster.answering(3)).toEqual(["a", "a", "a"]);
});

test("while a node keeps one question waiting, the others go elsewhere", async () => {
  const cluster = new Cluster(["a", "b"]);
  cluster.choice.reachable();
  await Promise.resolve();
  void cluster.choice.ask(() => new Promise(() => {}));
  expect(await cluster.answering(3)).toEqual(["b", "b", "b"]);
});

test("a node that is cut off gets no question that the majority has refused", async () => {
  const cluster = new Cluster(IDS);
  Object.assign(cluster.silent, { a: ["b", "c"], b: ["a"], c: ["a"] });
  await cluster.meetAll();
  const refusing = async (at: string): Promise<NodeReply<string>> =>
    at === "a" ? answer(at) : { type: "failed", isSilent: false };
  expect(await cluster.choice.ask(refusing)).toBeUndefined();
});

test("a lone node is asked when the majority is out of reach", async () => {
  const cluster = new Cluster(IDS);
  Object.assign(cluster.silent, { a: ["b", "c"], b: ["a"], c: ["a"] });
  await cluster.meetAll();
  for (const id of ["b", "c"]) delete cluster.silent[id];
  cluster.nowMs += 1_000;
  const lone = async (at: string): Promise<NodeReply<string>> =>
    at === "a" ? answer(at) : { type: "failed", isSilent: true };
  expect((await cluster.choice.ask(lone)) ?? (await cluster.choice.ask(lone))).toBe("a");
});

test("an answer without a majority ends its connection, which a load balancer may then lead elsewhere", async () => {
  const cluster = new Cluster(["a"]);
  await cluster.choice.begin("a", 1_000, false);
  const unread = { nodes: ["b", "c"], isComplete: false };
  expect(await cluster.choice.ask(async (value) => ({ type: "answer", value, unread }))).toBe("a");
  expect(cluster.reconnected).toEqual(["a"]);
});
