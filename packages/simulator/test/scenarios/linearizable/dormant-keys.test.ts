// Reads of keys whose last round was in an earlier epoch of the ring: the exception of rule 7.
import { encodeUtf8 } from "@coterie/core";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { create, RepairRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import type { Message } from "../../../src/recording/messages.ts";
import type { ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { Accounts, BUCKET } from "./accounts.ts";

let accounts: Accounts;
/** The calls between nodes that concern "alice", since the last new epoch. */
let calls: Message[];
let holds: (message: Message) => boolean;
let held: Message[];
afterEach(() => accounts.scenario.close());

/** Writes "old" to "alice". Returns its version, and its primaries. */
async function begin(options: ScenarioOptions, home?: string) {
  [calls, held, holds] = [[], [], () => false];
  const onMessage = (message: Message): void => {
    if (message.key === "alice" && !message.isReply) calls.push(message);
    if (!holds(message)) return;
    message.carrier.hold();
    held.push(message);
  };
  accounts = await Accounts.begin({ partitions: 1, onMessage, ...options }, home);
  const { scenario } = accounts;
  const first = scenario.cluster.nodes[0]!.id;
  const ring = scenario.machine(first).storageNode!.ring!.atHome(home);
  const row = encodeRowKey(BUCKET.name, encodeUtf8("alice"));
  const [a, b, c] = ring.readGroups(partitionOfRow(row, ring.record.partitions), 3)[0]!;
  const { version } = await accounts.put(first, "alice", "old");
  await scenario.run(1_000);
  return { scenario, version: version!, a: a!, b: b!, c: c! };
}

async function newEpoch(home?: string): Promise<void> {
  await accounts.createBucket("jobs", 3, home);
  await accounts.scenario.run(500);
  calls = [];
}

const votes = (): number => calls.filter(({ phase }) => phase !== undefined).length;

/** Proposes "new" through `at`, while the disks of `full` take nothing. */
async function leaveInDoubt(at: string, full: readonly string[], version: number): Promise<void> {
  const { scenario } = accounts;
  for (const id of full) scenario.machine(id).disk.isFull = true;
  await accounts.put(at, "alice", "new", { ifVersion: version, timeoutMs: 50 });
  await scenario.run(100);
  for (const id of full) scenario.machine(id).disk.heal();
}

it("gets through any node write nothing after another bucket was created", async () => {
  const { scenario } = await begin({ nodes: 5 });
  await newEpoch();
  for (const { id } of [...scenario.cluster.nodes, ...scenario.cluster.nodes])
    expect(await accounts.get(id, "alice")).toBe("old");
  expect(votes()).toBe(0);
});

it("a get after a write in the new epoch returns that write", async () => {
  const { a, b, c } = await begin({ nodes: 3 });
  await newEpoch();
  for (const id of [a, b, c]) await accounts.get(id, "alice");
  await accounts.put(a, "alice", "new");
  for (const id of [c, b, a]) expect(await accounts.get(id, "alice")).toBe("new");
});

it("a get does without a primary that is cut off, and takes a round only once", async () => {
  const { scenario, a, c } = await begin({ nodes: 3 });
  await newEpoch();
  scenario.isolate(c);
  expect(await accounts.get(a, "alice")).toBe("old");
  expect(votes()).toBeGreaterThan(0);
  calls = [];
  expect(await accounts.get(a, "alice")).toBe("old");
  expect(votes()).toBe(0);
});

it("a key that is read again and again gets one round, and then needs only a majority", async () => {
  const { scenario, a } = await begin({ nodes: 3 });
  await newEpoch();
  for (let i = 0; i < 100; i++) await accounts.get(a, "alice");
  await scenario.run(100);
  expect(votes()).toBe(4);
  calls = [];
  await accounts.get(a, "alice");
  expect(calls).toHaveLength(1);
});

it("gets of a deleted key never write it again, so they do not delay its removal", async () => {
  const { scenario, a } = await begin({ nodes: 3 });
  await accounts.delete(a, "alice");
  await scenario.run(100);
  await newEpoch();
  for (let i = 0; i < 100; i++) expect(await accounts.get(a, "alice")).toBeUndefined();
  expect(votes()).toBe(0);
});

it("gets do not go on waiting for a primary in a far region, if the majority is near", async () => {
  const { scenario, a, b, c } = await begin({ regions: { eu: 3, us: 3 } }, "all");
  await scenario.run(10_000);
  await newEpoch("all");
  const inEu = [a, b, c].filter((id) => scenario.nodesOf("alice", "eu").includes(id));
  const near = inEu.length > 1 ? inEu[0]! : [a, b, c].find((id) => !inEu.includes(id))!;
  await accounts.get(near, "alice");
  await scenario.run(1_000);
  calls = [];
  expect(await accounts.get(near, "alice")).toBe("old");
  expect(calls.filter((call) => scenario.crossesRegions(call))).toEqual([]);
});

it("a value that only two of three primaries have is chosen again before it is returned", async () => {
  const { scenario, a, c } = await begin({ nodes: 3 });
  scenario.machine(c).disk.isFull = true;
  await accounts.put(a, "alice", "new");
  await scenario.run(100);
  scenario.machine(c).disk.heal();
  await newEpoch();
  expect(await accounts.get(a, "alice")).toBe("new");
  expect(votes()).toBeGreaterThan(0);
});

it("a get does not trust copies at primaries that have promised a round", async () => {
  const { scenario, version, a, b, c } = await begin({ nodes: 3 });
  await leaveInDoubt(a, [a, b], version);
  await newEpoch();
  // Only a and b promise the next round. Both have "old", and the answer of b is on its way for long.
  scenario.machine(c).disk.isFull = true;
  holds = ({ from, to, isReply, key }) => from === b && to === a && isReply && key === "alice";
  const second = accounts.send(a, "alice", "second", { ifVersion: version, timeoutMs: 9_000 });
  await scenario.run(20);
  expect(held).toHaveLength(1);
  scenario.machine(c).disk.heal();
  // Now they fetch "new" from c. Its own comparison is held back, because that would end in a round.
  holds = ({ from, isReply, kind }) => from === c && !isReply && kind === "scanLinearizableKeys";
  void scenario.machine(c).storageNode!.operators.repairs.begin(create(RepairRequestSchema));
  await scenario.run(100);
  const reading = accounts.sendGet(b, "alice");
  await scenario.run(50);
  holds = () => false;
  for (const { carrier } of held) carrier.release();
  const read = await scenario.world.until(reading, 60_000);
  const { code } = await scenario.world.until(second, 60_000);
  // Both writes have asked for the same version, so one of them at most can have been carried out.
  expect(read).toBe(code === undefined ? "second" : "new");
});

it("an old disk does not bring back a proposal that all primaries have denied since", async () => {
  const { scenario, version, a, b, c } = await begin({ nodes: 3 });
  const before = scenario.machine(a).disk.copy();
  await leaveInDoubt(a, [b, c], version);
  for (const copy of [before, scenario.machine(a).disk.copy()]) {
    scenario.crash(a);
    scenario.machine(a).restoreCopy(copy);
    await scenario.start(a);
    await scenario.run(30_000);
    expect(await accounts.get(a, "alice")).toBe("old");
  }
});
