// Backups of linearizable buckets on whole nodes. `cut-orders.test.ts` has the rare orders.
import type { LinearizableBucket, Store } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8, sleep } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { parseRowKey } from "@coterie/shard-engine";
import { decodeVersions } from "@coterie/versions";
import {
  CommitKey_Action as Action,
  AmendRingChangeRequest_Order,
  AmendRingChangeRequestSchema,
  type BackupRow,
  BucketMode,
  CommitRequestSchema,
  CreateBucketRequestSchema,
  create,
  DropBucketRequestSchema,
  Encoding,
  Error_Code,
  type ExchangeRequest,
  PutRequestSchema,
  ReadBackupChangesRequestSchema,
  ReadClusterBackupRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { nextSenderOf } from "../../../src/cluster/transaction-steps.ts";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

interface Account {
  readonly amount: number;
  readonly padding: string;
}

const KEYS = Array.from({ length: 12 }, (_, at) => `a${at}`);
const TOTAL = 100 * KEYS.length;

let scenario: Scenario;
let store: Store;
let bank: LinearizableBucket<Account>;
/** The node that serves the backup. */
let via: string;
/** False: a plain backup. */
let follows: boolean;
let cursor: Uint8Array;
let saved: Map<string, BackupRow>;
let onMessage: (message: Message) => void;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const operators = () => scenario.machine(via).storageNode!.operators;
const nowMs = (): number => scenario.world.time.monotonicMs();
const account = (amount: number, bytes = 0): Account => ({ amount, padding: "x".repeat(bytes) });

async function begin(options: ScenarioOptions = {}, bytes = 0): Promise<void> {
  onMessage = () => {};
  scenario = await Scenario.begin({ nodes: 3, ...options });
  const { world, cluster } = scenario;
  via = cluster.nodes[0]!.id;
  const app = { name: "app", storeOptions: { timeoutMs: 10_000 }, address: via };
  ({ store } = await SdkProcess.start({ world, cluster, random: world.random, ...app }));
  if (options.regions) await scenario.createAtHome("bank");
  bank = store.bucket<Account>("bank", { mode: "linearizable" });
  for (const key of KEYS) await done(bank.put(key, account(100, bytes)));
  await scenario.run(1_000);
  [follows, cursor, saved] = [false, new Uint8Array(), new Map()];
}
afterEach(() => scenario.close());

function keep(rows: readonly BackupRow[]): void {
  for (const each of rows) {
    const key = decodeUtf8(parseRowKey(each.row).key);
    if (each.versions.length === 0) saved.delete(key);
    else saved.set(key, each);
  }
}

function ask(leaseMs = 600_000) {
  const request = { follower: "f", leaseMs, onlyLinearizable: !follows, cursor };
  return operators().backupChanges.read(create(ReadBackupChangesRequestSchema, request));
}

async function next(asked = ask()) {
  const page = await done(asked);
  if (isFailure(page)) return expect.fail(page.message);
  ({ cursor } = page);
  keep(page.rows);
  return page;
}

/** `meanwhile` runs between the first cursor and the rows. Returns the buckets that are called incomplete. */
async function saveBase(meanwhile = async () => {}): Promise<string[]> {
  await next();
  await meanwhile();
  const incomplete = new Set<string>();
  const end = scenario.cluster.ring.record.partitions;
  for (let at = { partition: 0, from: new Uint8Array() as Uint8Array }; at.partition < end;) {
    const request = create(ReadClusterBackupRequestSchema, { ...at, end, cursor });
    const page = await done(operators().clusterBackup.read(request));
    if (isFailure(page)) return expect.fail(page.message);
    for (const name of page.incompleteBuckets) incomplete.add(name);
    keep(page.rows);
    at = { partition: page.nextPartition, from: page.next };
  }
  return [...incomplete];
}

function amountOf(key: string): number {
  const [version] = decodeVersions(saved.get(key)!.versions).siblings;
  return (JSON.parse(decodeUtf8(version!.value)) as Account).amount;
}

async function untilWholeMark(): Promise<void> {
  for (let pages = 0; pages < 60; pages++) {
    const { mark, more } = await next();
    if (mark?.incompleteBuckets.length === 0) return;
    if (!more) await scenario.run(500);
  }
  expect.fail("no whole mark comes");
}

async function expectAllMoney(marks: number): Promise<void> {
  for (let left = marks; left > 0; left--) {
    await scenario.run(10);
    await untilWholeMark();
    expect(KEYS.reduce((sum, key) => sum + amountOf(key), 0)).toBe(TOTAL);
  }
}

function transfer(from: string, to: string, amount: number): Promise<void> {
  return bank.transact(async (tx) => {
    const [a, b] = await Promise.all([tx.get(from), tx.get(to)]);
    tx.put(from, { ...a!, amount: a!.amount - amount });
    tx.put(to, { ...b!, amount: b!.amount + amount });
  });
}

/** Does the work while tellers move money. Afterwards the backup must come to the amounts of the cluster. */
async function besideTransfers(work: () => Promise<void>, pauseMs = 0): Promise<void> {
  let isOver = false;
  const tellers = [0, 1, 2].map(async (teller) => {
    for (let turn = teller; !isOver; turn += 3) {
      const [from, to] = [turn, 7 * turn + 1].map((at) => KEYS[at % KEYS.length]!);
      await transfer(from!, to!, 1 + (turn % 9)).catch(() => {});
      if (pauseMs > 0) await sleep(scenario.world.time, pauseMs);
    }
  });
  try {
    await work();
  } finally {
    isOver = true;
  }
  await done(Promise.all(tellers));
  await untilWholeMark();
  for (const key of KEYS)
    expect(await done(bank.get(key))).toMatchObject({ value: { amount: amountOf(key) } });
}

/** Calls `onHold` with the id of the cut whenever this node asks another one to hold. */
function watchHolds(node: string, onHold: (id: string) => void): void {
  scenario.machine(node).onSend = (frame) => {
    for (const { body } of (frame as Partial<ExchangeRequest>).requests ?? [])
      if (body.case === "cut" && body.value.step.case === "hold") onHold(body.value.id);
  };
}

it.each<[string, ScenarioOptions, number, number]>([
  ["three nodes", {}, 0, 20],
  ["seven nodes", { nodes: 7 }, 0, 10],
  ["one node", { nodes: 1 }, 0, 5],
  ["values that need several pages", {}, 150_000, 2],
])("each mark has all the money, with %s", async (_, options, bytes, marks) => {
  await begin(options, bytes);
  await besideTransfers(async () => {
    await saveBase();
    await expectAllMoney(marks);
  });
});

it("marks go on while the nodes restart one after the other, and one loses its disk", async () => {
  await begin({ nodes: 4, owners: 3 });
  via = "n4";
  await saveBase();
  await besideTransfers(async () => {
    for (const id of ["n3", "n2", "n1"]) {
      scenario.crash(id);
      await expectAllMoney(2);
      if (id === "n1") scenario.machine(id).wipe();
      await scenario.start(id);
      await expectAllMoney(2);
      await scenario.run(3_000);
    }
  }, 100);
});

it("marks go on while all replicas are replaced", async () => {
  await begin({ nodes: 6, owners: 3 });
  via = "n4";
  await saveBase();
  await besideTransfers(async () => {
    const nodes = ["n4", "n5", "n6"].map((id) => ({ id, weight: 1, zone: "" }));
    const leaving = ["n1", "n2", "n3"];
    for (const change of [
      { kind: "join", nodes } as const,
      { kind: "leave", nodes: leaving } as const,
    ]) {
      await scenario.changeRing("n4", change);
      do {
        await expectAllMoney(1);
        await scenario.run(300);
      } while (scenario.cluster.ring.record.phase !== "stable");
    }
  }, 100);
});

it("a large key that has changed often comes once", async () => {
  await begin({ nodes: 1 }, 300_000);
  await saveBase();
  for (let turn = 0; turn < 3; turn++)
    for (const key of KEYS.slice(0, 5)) await done(bank.put(key, account(turn, 300_000)));
  const pages = [await next(), await next()];
  expect(pages.map(({ rows, mark }) => [rows.length, mark !== undefined])).toEqual([
    [3, false],
    [2, true],
  ]);
});

/** Lets n4 begin to move 50 from a0 to a1. */
function leadTransfer(): void {
  const keys = ["a0", "a1"].map((key, at) => ({
    key: encodeUtf8(key),
    action: Action.PUT,
    value: encodeUtf8(JSON.stringify(account(50 + 100 * at))),
    encoding: Encoding.JSON,
  }));
  const request = create(CommitRequestSchema, { bucket: "bank", keys, timeoutMs: 10_000 });
  void scenario.machine("n4").storageNode!.clients.commit(request);
}

/** Pauses n4 when it has sent this step, and lets the step arrive. */
async function pauseAfter(step: "intend" | "commit", goOn: () => void): Promise<void> {
  const sender = nextSenderOf(step, [scenario.machine("n4")]);
  goOn();
  await done(sender.then((leader) => leader.pause()));
  await scenario.run(50);
}

it("a transaction whose leader died after its decision is finished in the backup", async () => {
  await begin({ nodes: 4, owners: 3 });
  await saveBase();
  await pauseAfter("commit", leadTransfer);
  scenario.crash("n4");
  await untilWholeMark();
  expect(["a0", "a1"].map(amountOf)).toEqual([50, 150]);
});

it("an intent that an earlier cut has seen takes effect with its commit", async () => {
  await begin({ nodes: 4, owners: 3 });
  await saveBase();
  // The backup does not wait for a node that it cannot reach.
  scenario.splitNetwork(["n4"], ["n3"]);
  via = "n3";
  await scenario.run(5_000);
  await pauseAfter("intend", leadTransfer);
  await untilWholeMark();
  expect(["a0", "a1"].map(amountOf)).toEqual([100, 100]);
  await pauseAfter("commit", () => scenario.machine("n4").resume());
  scenario.crash("n4");
  await untilWholeMark();
  expect(["a0", "a1"].map(amountOf)).toEqual([50, 150]);
});

it("a cut does not outlive its ring", async () => {
  await begin({}, 300_000);
  await saveBase();
  for (const key of KEYS) await done(bank.put(key, account(1, 300_000)));
  expect((await next()).more).toBe(true);
  await done(store.bucket("other", { mode: "linearizable" }).put("key", account(0)));
  await done(bank.put("a11", account(2)));
  await untilWholeMark();
  expect(amountOf("a11")).toBe(2);
});

it("nobody is held while nothing changes", async () => {
  await begin();
  await saveBase();
  const holds = new Set<string>();
  watchHolds(via, (id) => holds.add(id));
  await expectAllMoney(3);
  expect(holds.size).toBe(0);
  await done(bank.put("a0", account(100)));
  await scenario.run(100);
  await expectAllMoney(3);
  expect(holds.size).toBe(1);
});

it("a leader that stalls holds writers for one lease, and takes another cut", async () => {
  await begin({ nodes: 4, owners: 3 });
  via = "n4";
  await saveBase();
  await done(bank.put("a0", account(100)));
  const holds = new Set<string>();
  const holding = new Promise<void>((resolve) =>
    watchHolds(via, (id) => {
      if (holds.add(id).size === 1) resolve();
    }),
  );
  const asked = ask();
  await done(holding);
  await scenario.run(0.01);
  scenario.machine(via).pause();
  await scenario.run(10);
  const beganMs = nowMs();
  const request = {
    bucket: "bank",
    key: encodeUtf8("a1"),
    value: encodeUtf8(JSON.stringify(account(7))),
  };
  await done(
    scenario.machine("n1").storageNode!.clients.serve("put", create(PutRequestSchema, request)),
  );
  expect(nowMs() - beganMs).toBeGreaterThan(50);
  expect(nowMs() - beganMs).toBeLessThan(100);
  scenario.machine(via).resume();
  expect((await next(asked)).mark?.incompleteBuckets).toEqual([]);
  expect(holds.size).toBe(2);
});

it("a node of the home leads the holds for a backup in another region", async () => {
  await begin({ regions: { eu: 3, us: 3 } });
  via = "us1";
  await saveBase();
  await done(bank.put("a0", account(7)));
  let holds = 0;
  watchHolds(via, () => holds++);
  await untilWholeMark();
  expect([amountOf("a0"), holds]).toEqual([7, 0]);
});

it("a mark does not vouch for a bucket without a majority", async () => {
  await begin();
  await saveBase();
  await done(bank.put("a0", account(7)));
  scenario.crash("n2", "n3");
  const { mark, gaps } = await next();
  expect(mark?.incompleteBuckets).toEqual(["bank"]);
  expect(gaps.map(({ node }) => node).sort()).toEqual(["n2", "n3"]);
  await scenario.start("n3");
  await untilWholeMark();
  expect(amountOf("a0")).toBe(7);
});

it("a backup that began with one node goes on when a second one is back", async () => {
  await begin();
  scenario.crash("n2", "n3");
  await next();
  await scenario.start("n2");
  await scenario.run(3_000);
  await done(bank.put("a0", account(7)));
  await untilWholeMark();
  expect(amountOf("a0")).toBe(7);
});

it.each([
  ["a follower", true, []],
  ["a plain backup", false, ["story", "bank"]],
])(
  "%s begins while the home of a bucket is cut off, and becomes whole later",
  async (_, isFollower, lacking) => {
    await begin({ regions: { eu: 3, us: 3 } });
    [via, follows] = ["us1", isFollower];
    scenario.cutRegion("eu");
    expect(await saveBase()).toEqual(lacking);
    const { mark, gaps } = await next();
    expect(mark?.incompleteBuckets).toContain("bank");
    expect(gaps.map(({ node }) => node).sort()).toEqual(["eu1", "eu2", "eu3"]);
    scenario.heal();
    await expectAllMoney(1);
  },
);

it("a base has no linearizable key that can be dropped before a journal names it", async () => {
  await begin({ regions: { eu: 3, us: 3 } });
  via = "us1";
  scenario.cutRegion("eu");
  await saveBase(async () => {
    scenario.heal();
    await scenario.run(10_000);
  });
  expect(saved.size).toBe(0);
  await expectAllMoney(1);
});

/** After a whole mark, a region joins, and becomes the home of a new bank. */
async function moveToNewRegion(bytes: number): Promise<void> {
  await begin({ regions: { eu: 3 }, spares: { ap: 3 } });
  for (const name of ["bank", "story"]) await done(store.dropBucket(name));
  follows = true;
  await saveBase();
  await untilWholeMark();
  const join = { nodes: ["ap1", "ap2", "ap3"], region: "ap" };
  const operator = operatorAt(scenario, via);
  await operator.begin({ change: { case: "join", value: join } });
  await until(scenario, operator, ({ id }) => id === "");
  const bucket = { name: "branch", n: 3, mode: BucketMode.LINEARIZABLE, home: "ap" };
  const created = operators().createBucket(create(CreateBucketRequestSchema, { bucket }));
  expect(await done(created)).toMatchObject({ bucket });
  bank = store.bucket<Account>("branch", { mode: "linearizable" });
  for (const key of KEYS) await done(bank.put(key, account(100, bytes)));
}

it("a backup goes on when a region that it has never seen is the home of a bucket", async () => {
  await moveToNewRegion(0);
  await expectAllMoney(2);
});

it("a cursor expires if a new home loses its journals within its first cut", async () => {
  await moveToNewRegion(500_000);
  for (let pages = 0; pages < 20 && saved.size === 0; pages++) await next(ask(5_000));
  expect(saved.size).toBeGreaterThan(0);
  expect(saved.size).toBeLessThan(KEYS.length);
  await scenario.run(15_000);
  expect(await done(ask())).toMatchObject({ code: Error_Code.CURSOR_EXPIRED });
});

function putSeven(node: string): Promise<unknown> {
  const put = { bucket: "bank", key: encodeUtf8("a0"), value: encodeUtf8('{"amount":7}') };
  const request = create(PutRequestSchema, { encoding: Encoding.JSON, ...put });
  return scenario.machine(node).storageNode!.clients.serve("put", request);
}

it("a mark does not count on a replica that recovers", async () => {
  await begin();
  await saveBase();
  scenario.isolate("n1");
  await scenario.run(5_000);
  expect(await done(putSeven("n2"))).not.toHaveProperty("code");
  scenario.crash("n2", "n3");
  scenario.machine("n2").wipe();
  scenario.heal();
  await scenario.start("n2");
  for (let pages = 0; pages < 6; pages++) {
    await scenario.run(1_000);
    expect((await next()).mark?.incompleteBuckets).toEqual(["bank"]);
  }
  await scenario.start("n3");
  await untilWholeMark();
  expect(amountOf("a0")).toBe(7);
});

/** Crashes all nodes when only its proposer has accepted the next state of a0. Returns the proposer. */
async function crashInProposal(write: () => void): Promise<string> {
  const proposing = new Promise<string>((resolve) => {
    onMessage = ({ from, key, phase, isReply }) => {
      if (key === "a0" && phase === "accept" && !isReply) resolve(from);
    };
  });
  write();
  const proposer = await done(
    proposing.then((from) => {
      scenario.crash(...["n1", "n2", "n3", "n4"].filter((id) => id !== from));
      return from;
    }),
  );
  await scenario.run(100);
  scenario.crash(proposer);
  return proposer;
}

it("a proposal that one cut has seen at a minority stays the value of its key", async () => {
  await begin({ nodes: 4, owners: 3, onMessage: (message) => onMessage(message) });
  await saveBase();
  const proposer = await crashInProposal(() => void putSeven("n4"));
  const [second, third] = ["n1", "n2", "n3"].filter((id) => id !== proposer) as [string, string];
  via = second;
  await scenario.start(proposer, second);
  await untilWholeMark();
  expect(amountOf("a0")).toBe(7);
  scenario.crash(proposer);
  await scenario.start(third);
  await scenario.run(5_000);
  expect(await done(bank.get("a0"))).toMatchObject({ value: { amount: 7 } });
});

it("a commit from before the first cursor, which only one replica has, is not saved in half", async () => {
  await begin({ nodes: 4, owners: 3, onMessage: (message) => onMessage(message) });
  const proposer = await crashInProposal(leadTransfer);
  const [second, third] = ["n1", "n2", "n3"].filter((id) => id !== proposer) as [string, string];
  via = second;
  await scenario.start(proposer, second, third);
  await scenario.run(300);
  await saveBase(async () => scenario.crash(proposer));
  scenario.crash(third);
  await scenario.start(proposer);
  await expectAllMoney(1);
});

it("each layout goes on from its own positions when the region gets a name", async () => {
  await begin();
  const single = store.bucket<Account>("single", { mode: "linearizable", definition: { n: 1 } });
  const keys = KEYS.map((key) => `single ${key}`);
  for (const key of keys) await done(single.put(key, account(1)));
  await saveBase();
  for (const key of keys) await done(single.put(key, account(2)));
  // Only the bucket with three replicas is read further.
  scenario.crash("n3");
  expect((await next()).mark?.incompleteBuckets).toEqual(["single"]);
  await scenario.start("n3");
  await scenario.run(4_000);
  const naming = { order: AmendRingChangeRequest_Order.NAME_REGION, region: "eu" };
  await done(operators().rings.amend(create(AmendRingChangeRequestSchema, naming)));
  expect(scenario.cluster.ring.regions).toEqual(["eu"]);
  await untilWholeMark();
  expect(keys.map(amountOf)).toEqual(keys.map(() => 2));
});

it("a cursor expires if all journals are lost that could name a dropped key", async () => {
  await begin();
  await saveBase();
  await next(ask(1_000));
  await scenario.run(5_000);
  expect(await done(ask())).toMatchObject({ code: Error_Code.CURSOR_EXPIRED });
});

it("a base asks for a new epoch only if it cannot read a primary", async () => {
  await begin();
  const epoch = (): number => scenario.cluster.ring.record.epoch;
  const before = epoch();
  await saveBase();
  expect(epoch()).toBe(before);
  scenario.crash("n3");
  cursor = new Uint8Array();
  await saveBase();
  expect(epoch()).toBe(before + 1);
  // The base has written no key again.
  expect((await next()).rows).toEqual([]);
});

it("a cut has deletes and fences, and no row of a dropped bucket", async () => {
  await begin();
  await saveBase();
  await done(bank.delete("a0"));
  await done(bank.delete("a1", { fence: 5 }));
  await untilWholeMark();
  expect([saved.has("a0"), saved.get("a1")?.fence]).toEqual([false, 5]);
  await done(bank.put("old", account(1)));
  await done(operators().buckets.drop(create(DropBucketRequestSchema, { name: "bank" })));
  const other = store.bucket<Account>("other", { mode: "linearizable", definition: { n: 1 } });
  await done(other.put("new", account(2)));
  await untilWholeMark();
  expect([saved.has("old"), amountOf("new")]).toEqual([false, 2]);
});
