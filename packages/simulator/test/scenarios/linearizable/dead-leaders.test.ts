// Transactions whose leader dies at a chosen step, while all other nodes go on.
import type { LinearizableBucket } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { CommitKey_Action as Action, CommitRequestSchema, create, Encoding } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import {
  LEADER_STEPS,
  nextSenderOf,
  unfinishedOn,
} from "../../../src/cluster/transaction-steps.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

type Step = (typeof LEADER_STEPS)[number];

/** These own nothing. So they send each step to another node, and their death takes no replica away. */
const [LEADER, OTHER_LEADER] = ["n4", "n5"];

let scenario: Scenario;
let bank: LinearizableBucket<number>;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const nowMs = (): number => scenario.world.time.monotonicMs();
const unfinished = (): string[] => unfinishedOn(scenario.cluster.nodes);

/** The keys "a" and "b" of the group "g" have the value 0. */
async function begin(): Promise<LinearizableBucket<number>> {
  scenario = await Scenario.begin({ nodes: 5, owners: 3 });
  const { world, cluster } = scenario;
  const options = { name: "app", storeOptions: { timeoutMs: 10_000 }, address: "n1" };
  const { store } = await SdkProcess.start({ world, cluster, random: world.random, ...options });
  bank = store.bucket<number>("bank", { mode: "linearizable" });
  await done(bank.group("g").atomic().put("a", 0).put("b", 0).commit());
  await scenario.run(2_000);
  return bank.group("g");
}

/** Lets a node lead a commit that puts the value into these keys of the group. */
function lead(leader: string, value: number, ...names: string[]) {
  const put = { action: Action.PUT, group: encodeUtf8("g"), encoding: Encoding.JSON };
  const keys = names.map((name) => ({
    key: encodeUtf8(name),
    value: encodeUtf8(`${value}`),
    ...put,
  }));
  const request = create(CommitRequestSchema, { bucket: "bank", keys, timeoutMs: 10_000 });
  return scenario.machine(leader).storageNode!.clients.commit(request);
}

/** The leader puts 1 into "a" and other keys. It dies when it sends this step, which is lost. */
async function dieAt(step: Step, others = ["b"]): Promise<void> {
  const sender = nextSenderOf(step, [scenario.machine(LEADER)]);
  void lead(LEADER, 1, "a", ...others);
  await done(sender.then((leader) => leader.crash()));
}

/** The leader is paused between the two phases. Its commit arrives when the returned function is called. */
async function stallCommit(): Promise<() => void> {
  const { network } = scenario.world;
  const sender = nextSenderOf("commit", [scenario.machine(LEADER)]);
  void lead(LEADER, 1, "a", "b");
  const owners = ["n1", "n2", "n3"];
  await done(
    sender.then((leader) => {
      leader.pause();
      for (const owner of owners) network.hold(LEADER, owner);
    }),
  );
  return () => {
    for (const owner of owners) network.release(LEADER, owner);
  };
}

/** The value of both keys after a death at each step. */
const AFTER: Readonly<Record<Step, number>> = { intend: 0, commit: 0, finish: 1, forget: 1 };

describe.each(LEADER_STEPS)("when the leader dies at its step %s", (step) => {
  it("readers do not wait, and a rival commits within two seconds", async () => {
    const group = await begin();
    await dieAt(step);
    const diedMs = nowMs();
    expect(await done(group.get("b"))).toMatchObject({ value: AFTER[step] });
    expect(nowMs() - diedMs).toBeLessThan(100);
    const rival = group.transact(async (tx) => {
      const found = [await tx.get("b"), await tx.get("a")];
      tx.put("b", 2);
      tx.put("a", 2);
      return found;
    });
    expect(await done(rival)).toEqual([AFTER[step], AFTER[step]]);
    expect(nowMs() - diedMs).toBeLessThan(2_000);
  });

  it("upkeep finishes the transaction, though nobody uses its keys", async () => {
    const group = await begin();
    await dieAt(step);
    await scenario.run(100);
    expect(unfinished().length > 0).toBe(step !== "intend");
    await scenario.run(30_000);
    expect(unfinished()).toEqual([]);
    const { entries } = await done(group.range());
    expect(entries.map(({ value }) => value)).toEqual([AFTER[step], AFTER[step]]);
  });
});

it("a page shows a new key of a commit that its leader has not finished", async () => {
  const group = await begin();
  await dieAt("finish", ["new"]);
  const { entries } = await done(group.range());
  expect(entries.map(({ key, value }) => `${key}=${value}`)).toEqual(["a=1", "b=0", "new=1"]);
});

it("the feed does not pass a key whose transaction may still commit", async () => {
  await begin();
  await done(bank.enableFeed());
  const pages = bank.feed({ cursor: await done(bank.feedCursor()) });
  const deliverCommit = await stallCommit();
  const copy: Record<string, number> = { a: 0, b: 0 };
  const following = (async () => {
    for await (const { entries } of pages)
      for (const { key, read } of entries) if (read.kind === "value") copy[key] = read.value;
  })();
  await scenario.run(300);
  deliverCommit();
  await Promise.race([following, scenario.run(2_000)]);
  expect(copy).toEqual({ a: 1, b: 1 });
});

it("a watch sees a commit of which the replicas of its key hear nothing", async () => {
  const group = await begin();
  const watch = group.watch("b");
  await done(watch.next());
  let seen: unknown;
  void watch.next().then(({ value }) => {
    seen = value;
  });
  const deliverCommit = await stallCommit();
  await scenario.run(500);
  deliverCommit();
  await scenario.run(350);
  expect(seen).toMatchObject({ value: 1 });
});

it("a value does not expire under an intent", async () => {
  const group = await begin();
  await done(group.put("b", 0, { ttlMs: 300 }));
  const deliverCommit = await stallCommit();
  await scenario.run(400);
  const read = group.get("b");
  await scenario.run(100);
  deliverCommit();
  expect(await done(read)).toMatchObject({ value: 1 });
});

it("two transactions that begin in the same millisecond do not wait for each other", async () => {
  await begin();
  for (let turn = 0; turn < 5; turn++) {
    const beganMs = nowMs();
    const both = await done(
      Promise.all([lead(LEADER, 1, "a", "b"), lead(OTHER_LEADER, 2, "b", "a")]),
    );
    expect(both.map(({ $typeName }) => $typeName)).not.toContain("coterie.v1.Error");
    expect(nowMs() - beganMs).toBeLessThan(500);
    await scenario.run(500);
  }
});

it("large commits of dead leaders do not keep their first key from new ones until upkeep comes", async () => {
  const group = await begin();
  for (const id of ["n1", "n2", "n3"]) {
    scenario.machine(id).comparisonIntervalMs = 86_400_000;
    scenario.crash(id);
    await scenario.start(id);
    await scenario.run(2_000);
  }
  for (let turn = 0; turn < 3; turn++) {
    const long = Array.from({ length: 99 }, (_, i) => `${turn} ${i} `.padEnd(900, "x"));
    await dieAt("finish", long);
    await scenario.start(LEADER);
    await scenario.run(2_000);
  }
  await scenario.run(10_000);
  const outcome = await done(orError(group.atomic().put("a", 2).put("b", 2).commit()));
  expect(outcome).toMatchObject({ kind: "committed" });
});
