// Transactions that only check a key, and the readers and writers that meet them.
import type { LinearizableBucket } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import {
  CommitKey_Action as Action,
  CommitRequestSchema,
  create,
  Encoding,
  Error_Code,
  ExplainKeyRequestSchema,
} from "@coterie/wire";
import { describe, expect, it, onTestFinished } from "vitest";
import { DEADLINE_MS, transactionsAt } from "../../../explore/transactions/caller.ts";
import {
  ask,
  contentOf,
  FIRST_STORE,
  placeOf,
  valueIn,
} from "../../../explore/transactions/store.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { nextSenderOf, unfinishedOn } from "../../../src/cluster/transaction-steps.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

/** It owns nothing, so it sends each step to another node. */
const LEADER = "n4";
const OWNERS = ["n1", "n2", "n3"];

let scenario: Scenario;
let feeVersion: number;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const nowMs = (): number => scenario.world.time.monotonicMs();
const unfinished = (): string[] => unfinishedOn(scenario.cluster.nodes);

async function connect(name: string) {
  const { world, cluster } = scenario;
  const options = { name, storeOptions: { timeoutMs: 10_000 }, address: "n1" };
  const { store } = await SdkProcess.start({ world, cluster, random: world.random, ...options });
  return { store, shop: store.bucket<number>("shop", { mode: "linearizable" }) };
}

/** The keys "fee" and "order" have the value 0. */
async function begin(options: ScenarioOptions = {}) {
  scenario = await Scenario.begin({ nodes: 4, owners: 3, ...options });
  onTestFinished(() => scenario.close());
  const app = await connect("app");
  await done(app.shop.put("order", 0));
  feeVersion = (await done(app.shop.put("fee", 0))).version;
  await scenario.run(2_000);
  return app;
}

/** Puts 1 into "order", if "fee" has not changed. */
function lead(timeoutMs = 10_000) {
  const keys = [
    { key: encodeUtf8("fee"), action: Action.CHECK, ifVersion: feeVersion },
    {
      key: encodeUtf8("order"),
      action: Action.PUT,
      value: encodeUtf8("1"),
      encoding: Encoding.JSON,
    },
  ];
  const request = create(CommitRequestSchema, { bucket: "shop", keys, timeoutMs });
  return scenario.machine(LEADER).storageNode!.clients.commit(request);
}

async function dieAtCommit(): Promise<void> {
  const sender = nextSenderOf("commit", [scenario.machine(LEADER)]);
  void lead();
  await done(sender.then((leader) => leader.crash()));
}

const order = (shop: LinearizableBucket<number>, key: string): Promise<void> =>
  shop.transact(async (tx) => tx.put(key, (await tx.get("fee"))!));

async function msOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = nowMs();
  await done(work());
  return nowMs() - beganMs;
}

describe("transactions that check the same key", () => {
  it("commit side by side, from several stores", async () => {
    const shops = [(await begin()).shop, (await connect("other")).shop];
    const oneMs = await msOf(() => order(shops[0]!, "first"));
    const all = () =>
      Promise.all(Array.from({ length: 60 }, (_, i) => order(shops[i % 2]!, `${i}`)));
    expect(await msOf(all)).toBeLessThan(10 * oneMs);
  });

  it("do not keep its writer waiting, and go on with the new value", async () => {
    const { shop } = await begin();
    const aloneMs = await msOf(() => shop.put("fee", 0));
    let isOver = false;
    const clients = Array.from({ length: 16 }, async (_, i) => {
      while (!isOver) await order(shop, `${i}`);
      await order(shop, `${i}`);
    });
    await scenario.run(50);
    expect(await msOf(() => shop.put("fee", 7))).toBeLessThan(5 * aloneMs);
    isOver = true;
    await done(Promise.all(clients));
    expect(await done(shop.get("15"))).toMatchObject({ value: 7 });
  });
});

describe("when a leader dies after it has read a checked key,", () => {
  it("a writer of that key does not wait, and a reader of a written key waits briefly", async () => {
    const { shop } = await begin();
    await dieAtCommit();
    expect(await msOf(() => shop.put("fee", 7))).toBeLessThan(100);
    const read = shop.get("order");
    expect(await msOf(() => read)).toBeLessThan(400);
    expect(await read).toMatchObject({ value: 0 });
  });

  it("explain shows the intent of the first key, until upkeep has removed it", async () => {
    await begin();
    await dieAtCommit();
    await scenario.run(100);
    const request = create(ExplainKeyRequestSchema, { bucket: "shop", key: encodeUtf8("order") });
    const intent = { action: "write", firstKey: encodeUtf8("order"), fate: "open" };
    const explained = await done(scenario.machine("n1").storageNode!.operators.explain(request));
    expect(explained).toMatchObject({ replicas: Array(3).fill({ intent }) });
    await scenario.run(30_000);
    expect(unfinished()).toEqual([]);
  });
});

it("readers do not starve a transaction whose commit steps are slow", async () => {
  const { shop } = await begin();
  const { world } = scenario;
  let outcome: unknown;
  let attempts = 0;
  const slowDown = async (): Promise<void> => {
    await nextSenderOf("commit", [scenario.machine(LEADER)]);
    attempts++;
    for (const owner of OWNERS) world.network.hold(LEADER, owner);
    await world.sleep(350);
    for (const owner of OWNERS) world.network.release(LEADER, owner);
    return slowDown();
  };
  void slowDown();
  void lead(3_000).then((answer) => {
    outcome = answer;
  });
  while (outcome === undefined) await done(shop.get("order"));
  expect(outcome).toMatchObject({ $typeName: "coterie.v1.CommitResponse" });
  expect(attempts).toBe(2);
});

it("a checked key that was never written has not changed in a new epoch", async () => {
  const { store, shop } = await begin();
  let runs = 0;
  const work = shop.transact(async (tx) => {
    tx.put("order", (await tx.get("closed")) ?? 1);
    runs++;
    await store.bucket("other", { mode: "linearizable" }).put("k", 1);
    await scenario.world.sleep(500);
  });
  await done(work);
  expect(runs).toBe(1);
});

it("a commit with too little time for its last step is refused without doubt", async () => {
  await begin();
  for (const owner of OWNERS) scenario.world.network.delay(owner, LEADER, 200);
  expect(await done(lead(700))).toMatchObject({ code: Error_Code.UNAVAILABLE });
  await scenario.run(1_000);
  expect(unfinished()).toEqual([]);
});

describe("in one order of events,", () => {
  it("writers do not starve a reader, although each read finds another one checking", async () => {
    let attempts = 0;
    const { intents } = transactionsAt(1, async (key, question) => {
      const ticket = { epoch: 1, atUs: ++attempts };
      const attempt = { id: `${attempts}`, firstRow: placeOf(key).rowKey, ticket, begunAtMs: 0 };
      const state = { ...FIRST_STORE.states[key]!, intent: { attempt, write: undefined } };
      expect(attempts).toBeLessThan(20);
      const read = { type: "ok", state, receipt: { epoch: 1 } };
      return question.type === "read" ? read : { type: "closed", ticket };
    });
    const read = await intents.read(placeOf("a"), { deadlineMs: DEADLINE_MS });
    expect(read.type === "ok" && valueIn(read.state)).toBe("0");
  });

  it("two keys that were never absent together fail a check that both are absent", async () => {
    let store = FIRST_STORE;
    const transactions = transactionsAt(1, async (key, question) => {
      // Another client deletes a key just before each read of it, and then writes it again.
      const state = store.states[key]!;
      if (question.type === "read" && key !== "a") {
        store = {
          ...store,
          states: { ...store.states, [key]: { ...state, version: state.version + 2 } },
        };
        const deleted = { ...state, content: undefined, version: state.version + 1 };
        return { type: "ok", state: deleted, receipt: { epoch: 1 } };
      }
      const { answer, after } = ask(store, key, question);
      store = after;
      return answer.outcome;
    });
    const keys = [
      {
        ...placeOf("a"),
        ifVersion: undefined,
        write: { content: contentOf("1"), fence: undefined },
      },
      { ...placeOf("b"), ifVersion: 0, write: undefined },
      { ...placeOf("c"), ifVersion: 0, write: undefined },
    ];
    const transaction = { keys, operationId: "1".repeat(32), retry: false, sinceEpoch: 1 };
    expect(await transactions.commit(transaction, DEADLINE_MS)).toMatchObject({
      type: "versionMismatch",
    });
  });
});
