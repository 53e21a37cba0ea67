import type { Bucket } from "@coterie/quorum";
import { afterEach, expect, it } from "vitest";
import { CommandLine } from "../../../src/disasters/command-line.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { storedKeys } from "../../../src/scenario/stored-key.ts";
import { Accounts } from "../linearizable/accounts.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const KEYS = [..."abcdefghijkl"];
const TWO = { regions: { eu: 3, us: 3 }, partitions: 8 };
const EU = ["eu1", "eu2", "eu3"];
const US = ["us1", "us2", "us3"];
const NEW_US = ["us4", "us5", "us6"];
const JOIN = {
  kind: "join",
  nodes: ["n4", "n5"].map((id) => ({ id, weight: 1, zone: "" })),
} as const;
let s: Scenario;
afterEach(() => s.close());

const done = <T>(call: Promise<T>) => s.world.until(call, 60_000);
const operators = (id: string) => s.machine(id).storageNode!.operators;
const keysAt = (node: string) =>
  s
    .stored(node)
    .filter(({ hintFor }) => hintFor.length === 0)
    .map(({ key }) => key)
    .sort();
const gains = (node: string, name: string, key: string) =>
  s.cluster.primaries({ name, n: 3 } as Bucket, key).includes(node);
const isRecovering = async (id: string) =>
  (await s.machine(id).stats()).recoveringPartitions.length > 0;

async function write(via: string) {
  for (const key of KEYS)
    expect((await s.via(via).put(key, key, { strict: true })).outcome).toBe("ok");
  await s.run(2_000);
}

async function withAccounts(options: ScenarioOptions, home: string) {
  const accounts = await Accounts.begin(options, home);
  s = accounts.scenario;
  for (const key of KEYS) expect(await accounts.put("eu1", key, key)).not.toHaveProperty("code");
  await write("eu1");
  return (via: string) => done(Promise.all(KEYS.map((key) => accounts.sendGet(via, key))));
}

async function lose(...nodes: string[]) {
  s.crash(...nodes);
  await s.run(45_000);
}

async function untilSwitched() {
  for (let ms = 0; ms < 30_000 && s.cluster.ring.record.phase !== "switched"; ms += 10)
    await s.run(10);
  expect(s.cluster.ring.record.phase).toBe("switched");
}

async function adviceAt(at: string, maySee?: (bucket: string) => boolean) {
  const answer = await done(operators(at).rings.progress({ advice: true }, maySee));
  if ("code" in answer) throw new Error(answer.message);
  return answer.advice;
}

/** Does what `coterie LINE` does. Returns the message if it is refused. */
function run(at: string, line: string) {
  const { world, cluster } = s;
  return new CommandLine({ world, cluster, random: world.random }, [s.machine(at)]).run(line);
}

/** Runs what the node suggests until all is well, and returns these commands. None may be refused. */
async function followAdvice(at: string) {
  const lines = [];
  for (let turn = 0; turn < 30; turn++) {
    const advice = await adviceAt(at);
    if (advice === undefined) return lines;
    const line = [...advice.command, ...advice.flags].join(" ");
    if (line !== "") {
      lines.push(line);
      expect(await run(at, line), lines.join("; ")).toBeUndefined();
    }
    await s.run(line.startsWith("repair") ? 20_000 : 3_000);
  }
  return expect.fail(`the cluster is not well after: ${lines.join("; ")}`);
}

it("the successors of a whole region copy from every survivor before they are read", async () => {
  s = await Scenario.begin({ ...TWO, spares: { us: 3 } });
  await write("eu1");
  await lose(...US);
  await run("eu1", "ring force us1 us2 us3");
  s.crash("eu3");
  await run("eu1", "ring replace us1 us4 us2 us5 us3 us6 --accept-loss");
  await s.run(10_000);
  expect(await operatorAt(s, "eu1").status()).toMatchObject({
    phase: "joining",
    blockers: [{ node: "eu3" }],
  });
  await s.start("eu3");
  await untilSwitched();
  for (const node of NEW_US) expect(keysAt(node)).toEqual(KEYS);
});

it("with new nodes at hand, the advice also says how to keep a lost region", async () => {
  s = await Scenario.begin({ ...TWO, spares: { us: 3 } });
  await write("eu1");
  await lose(...US);
  await run("eu1", "ring force us1 us2 us3");
  const [, line] = /keep it with `coterie (.*?)`/.exec((await adviceAt("eu1"))!.text)!;
  expect(line).toBe("ring replace us1 us4 us2 us5 us3 us6 --accept-loss");
  await run("eu1", line!);
  await untilSwitched();
  for (const node of NEW_US) expect(keysAt(node)).toEqual(KEYS);
});

it("nodes that take over from removed ones get from another region what their own has lost", async () => {
  s = await Scenario.begin({ ...TWO, regions: { eu: 3, us: 6 }, partitions: 32 });
  await write("eu1");
  const lost = s.nodesOf("a", "us").slice(0, 3);
  const left = s.nodesOf("a", "us").slice(3);
  await lose(...lost);
  await run("eu1", `ring remove ${lost.join(" ")} --accept-loss`);
  await untilSwitched();
  for (const node of left) expect(keysAt(node)).toEqual(KEYS);
});

it.each(["wiped", "restored"])(
  "a region of %s disks recovers only when it has read the other region",
  async (how) => {
    s = await Scenario.begin({ ...TWO, regions: { eu: 4, us: 3 } });
    const copies = US.map((id) => s.machine(id).disk.copy());
    await write("eu1");
    s.crash(...US);
    for (const [i, id] of US.entries()) {
      if (how === "wiped") s.machine(id).wipe();
      else s.machine(id).restoreCopy(copies[i]!);
    }
    await s.start(...US);
    await s.run(20_000);
    expect(await adviceAt("eu1")).toMatchObject({
      command: ["repair"],
      atRisk: [expect.stringContaining("story: `local` writes")],
    });
    s.cutRegion("us");
    await run("us1", "repair --accept-loss");
    await s.run(20_000);
    expect((await s.via("us1").get("a", { strict: true })).outcome).not.toBe("ok");
    s.heal();
    await s.run(30_000);
    expect(await adviceAt("eu1")).toBeUndefined();
    for (const node of US) expect(keysAt(node)).toEqual(KEYS);
  },
);

/** Leaves the only copy of "a" as a hint. Returns the lost primaries, and the other nodes. */
async function loseAllButHint() {
  s = await Scenario.begin({ nodes: 7, partitions: 8 });
  const [lost, left] = [s.nodesOf("a").slice(0, 3), s.nodesOf("a").slice(3)];
  await lose(lost[2]!);
  expect((await s.via(lost[0]!).put("a", "last")).outcome).toBe("ok");
  await s.run(2_000);
  await lose(lost[0]!, lost[1]!);
  return { lost, left };
}

it("a write that survives as a hint reaches the gainers before they are read", async () => {
  const { lost, left } = await loseAllButHint();
  await run(left[0]!, `ring remove ${lost.join(" ")} --accept-loss`);
  await untilSwitched();
  expect(left.filter((node) => keysAt(node).includes("a"))).toHaveLength(3);
});

it("wiped replicas that accept loss wait for a write that survives as a hint", async () => {
  const { lost, left } = await loseAllButHint();
  const keeper = left.find((id) => s.stored(id).length > 0)!;
  s.splitNetwork([keeper], [lost[2]!]);
  for (const id of lost) s.machine(id).wipe();
  await s.start(...lost);
  await s.run(20_000);
  await run(lost[0]!, "repair --accept-loss");
  await s.run(20_000);
  expect((await s.via(lost[0]!).get("a", { strict: true })).outcome).not.toBe("ok");
  s.heal();
  await s.run(30_000);
  for (const id of lost) expect([keysAt(id), await isRecovering(id)]).toEqual([["a"], false]);
});

it("a lost disk with the only copy in its region waits for the other region", async () => {
  const bucket = { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 };
  s = await Scenario.begin({ ...TWO, bucket });
  await write("eu1");
  const [far, own] = [s.nodesOf("a", "eu")[0]!, s.nodesOf("a", "us")[0]!];
  s.crash(far, own);
  s.machine(own).wipe();
  await s.start(own);
  await s.run(20_000);
  expect((await s.via(own).get("a", { strict: true })).outcome).not.toBe("ok");
  await s.start(far);
  await s.run(20_000);
  expect((await s.via(own).get("a", { strict: true })).values).toEqual(["a"]);
});

it("four lost disks of five do not recover from each other while the fifth is away", async () => {
  s = await Scenario.begin({ partitions: 8, bucket: { n: 5, r: 3, w: 3, rMin: 3, wMin: 3 } });
  await write("n1");
  const wiped = ["n2", "n3", "n4", "n5"];
  s.crash(...wiped);
  for (const id of wiped) s.machine(id).wipe();
  await s.start(...wiped);
  s.crash("n1");
  await s.run(5_000);
  await run("n2", "repair --accept-loss");
  await s.run(25_000);
  expect(await isRecovering("n2")).toBe(true);
  await s.start("n1");
  // The first pass may still find another replica recovering, and the next one comes ten seconds later.
  await s.run(20_000);
  expect([await isRecovering("n2"), keysAt("n2")]).toEqual([false, KEYS]);
});

it("the advice leads through the loss of a home region, and first names the buckets", async () => {
  await withAccounts(TWO, "us");
  s.crash(...US);
  expect(await adviceAt("eu1")).toMatchObject({
    command: [],
    text: expect.stringContaining("may still be alive"),
  });
  await s.run(20_000);
  expect((await adviceAt("eu1"))!.atRisk).toEqual([
    expect.stringMatching(/^story: `local` writes/),
    expect.stringMatching(/^accounts: keys .* are lost/),
  ]);
  expect(await followAdvice("eu1")).toEqual([
    "ring force us1 us2 us3 --yes",
    "bucket drop accounts --yes",
    "ring remove us1 us2 us3 --accept-loss",
  ]);
});

it("the advice names no bucket that the caller may not see", async () => {
  await withAccounts({ ...TWO, regions: { eu: 4, us: 3 } }, "us");
  await lose(...US);
  const advice = await adviceAt("eu1", (bucket) => bucket === "story");
  expect(advice!.command).toEqual(["bucket", "drop", "NAME"]);
  expect(JSON.stringify(advice)).not.toContain("accounts");
});

it("a region and one more node can be given up, also after a wrong first command", async () => {
  const readAll = await withAccounts(
    { partitions: 32, regions: { eu: 3, us: 3, ap: 3 }, spares: { eu: 1, ap: 1 } },
    "all",
  );
  await lose(...US, "eu2");
  expect((await adviceAt("eu1"))!.atRisk).toContainEqual(
    expect.stringMatching(/^accounts: .* go back/),
  );
  expect(await run("eu1", "ring remove us1 us2 us3 --accept-loss")).toBeUndefined();
  expect(await followAdvice("eu1")).toEqual([
    "ring abort",
    "ring replace eu2 eu4 --accept-loss",
    "ring force eu2 us1 us2 us3 --yes",
    "ring remove us1 us2 us3 --accept-loss",
  ]);
  expect(await readAll("eu4")).toEqual(KEYS);
});

it("one survivor of two regions is enough, and a change that could never end is refused", async () => {
  await withAccounts({ ...TWO, spares: { eu: 2 } }, "all");
  await lose(...US, "eu2", "eu3");
  await run("eu1", "ring force eu2 eu3 us1 us2 us3");
  expect(await run("eu1", "ring remove us1 us2 us3 --accept-loss")).toMatch(/^eu. was given up/);
  await followAdvice("eu1");
  for (const node of ["eu1", "eu4", "eu5"]) expect(keysAt(node)).toEqual(KEYS);
});

it("a region that is lost after its switch does not take the linearizable keys with it", async () => {
  const readAll = await withAccounts({ ...TWO, regions: { eu: 3 }, spares: { us: 3 } }, "all");
  await operatorAt(s, "eu1").begin({
    change: { case: "join", value: { nodes: US, region: "us" } },
  });
  await untilSwitched();
  await lose(...US);
  expect(await followAdvice("eu1")).toEqual(["ring force us1 us2 us3 --yes", "ring abort"]);
  expect(await readAll("eu1")).toEqual(KEYS);
});

it("former replicas erase a linearizable key although all new ones are lost, and no read calls it absent", async () => {
  const accounts = await Accounts.begin({ nodes: 7, owners: 4 });
  s = accounts.scenario;
  for (const key of KEYS) await accounts.put("n1", key, key);
  const [stayers, joiners] = [
    ["n1", "n2", "n3", "n4"],
    ["n5", "n6", "n7"],
  ];
  const holdersOf = (key: string) =>
    stayers.filter((id) =>
      storedKeys(s.machine(id).disk.copy(), () => "accounts").some((each) => each.key === key),
    );
  const nodes = joiners.map((id) => ({ id, weight: 100, zone: "" }));
  await s.changeRing("n1", { kind: "join", nodes });
  await untilSwitched();
  while (s.cluster.ring.record.phase !== "stable") await s.run(1);
  const moved = KEYS.filter((key) => joiners.every((id) => gains(id, "accounts", key)));
  const key = moved.find((each) => holdersOf(each).length > 0)!;
  expect(key, "a key that a former replica still has").toBeDefined();

  await lose(...joiners);
  expect(holdersOf(key)).toEqual([]);
  await expect(accounts.get("n1", key)).rejects.toThrow();
  expect((await adviceAt("n1"))!.atRisk).toContainEqual(
    expect.stringMatching(/^accounts.* all their replicas there are lost/),
  );
});

/** n4 and n5 join, but n5 is lost, so the change cannot end. Returns keys that n4 has and n1 has missed. */
async function withStuckJoin() {
  const accounts = await Accounts.begin({ nodes: 5, owners: 3 });
  s = accounts.scenario;
  s.crash("n5");
  await s.changeRing("n2", JOIN);
  await s.run(5_000);
  s.crash("n1");
  const written = [];
  for (const key of KEYS) if (!("code" in (await accounts.put("n2", key, key)))) written.push(key);
  const keys = written.filter((key) => gains("n4", "accounts", key));
  expect(keys).not.toEqual([]);
  await lose("n2", "n3");
  return { keys, readAll: () => done(Promise.all(keys.map((key) => accounts.sendGet("n1", key)))) };
}

async function startEmpty(...nodes: string[]) {
  for (const id of nodes) {
    s.machine(id).wipe();
    await s.start(id);
    await s.run(10_000);
  }
}

it("an abort keeps the linearizable writes that only a gainer still has", async () => {
  const { keys, readAll } = await withStuckJoin();
  await s.start("n1");
  await s.run(45_000);
  expect(await run("n1", "ring force n2 n3 n5")).toBeUndefined();
  expect(await run("n1", "ring abort")).toBeUndefined();
  await startEmpty("n2", "n3");
  await followAdvice("n1");
  expect(await readAll()).toEqual(keys);
});

it("an abort is refused while no old primary can take the linearizable keys of a gainer", async () => {
  const { keys, readAll } = await withStuckJoin();
  expect(await run("n4", "ring abort")).toMatch(/n4: it has the last copies/);
  await run("n4", "ring force n1 n2 n3 n5");
  await s.run(60_000);
  expect((await adviceAt("n4"))!.text).toContain("Start n1, n2, n3, n5");
  await startEmpty("n1", "n2", "n3", "n5");
  await followAdvice("n4");
  await s.run(20_000);
  expect(await readAll()).toEqual(keys);
});

it("within one region too, a gainer copies from another one what no old primary is left to give", async () => {
  s = await Scenario.begin({ nodes: 5, owners: 3 });
  await write("n1");
  s.crash("n5");
  await s.changeRing("n1", JOIN);
  await s.run(10_000);
  s.crash("n1", "n2", "n3");
  s.machine("n1").wipe();
  await s.start("n5", "n1");
  await s.run(45_000);
  await run("n4", "ring force n2 n3");
  await run("n4", "ring resume --accept-loss");
  await untilSwitched();
  await s.run(10);
  const shared = keysAt("n4").filter((key) => gains("n5", "story", key));
  expect(shared).not.toEqual([]);
  expect(keysAt("n5")).toEqual(expect.arrayContaining(shared));
});

it("the advice cancels a leave whose node keeps hints for a lost region", async () => {
  s = await Scenario.begin({ ...TWO, regions: { eu: 4, us: 3, ap: 3 } });
  await write("eu1");
  await lose(...US);
  await write("eu4");
  expect(await run("eu1", "ring leave eu4")).toBeUndefined();
  await untilSwitched();
  await s.run(10_000);
  expect(await followAdvice("eu1")).toEqual([
    "ring abort",
    "ring remove us1 us2 us3 --accept-loss",
  ]);
});

it("a leaving region stays if the other one is lost", async () => {
  s = await Scenario.begin(TWO);
  await write("eu1");
  await operatorAt(s, "eu1").begin({ change: { case: "leave", value: { nodes: US } } });
  await untilSwitched();
  await s.run(200);
  await lose(...EU);
  await run("us1", "ring force eu1 eu2 eu3");
  await s.run(10_000);
  const { phase, blockers } = await operatorAt(s, "us1").status();
  expect([phase, blockers.map(({ node }) => node)]).toEqual(["switched", EU]);
  await followAdvice("us1");
  for (const key of KEYS)
    expect((await s.via("us1").get(key, { strict: true })).values).toEqual([key]);
});

it("a joining region goes on with its copies if the only old one is lost", async () => {
  s = await Scenario.begin({ ...TWO, regions: { eu: 3 }, spares: { us: 3 } });
  await write("eu1");
  await operatorAt(s, "eu1").begin({
    change: { case: "join", value: { nodes: US, region: "us" } },
    throttle: 1,
  });
  s.crash("us3");
  await operatorAt(s, "eu1").throttle(0);
  await until(s, operatorAt(s, "eu1"), ({ blockers }) =>
    blockers.every(({ node }) => node === "us3"),
  );
  s.crash(...EU);
  await s.start("us3");
  await s.run(30_000);
  await run("us1", "ring force eu1 eu2 eu3");
  expect(await run("us1", "ring abort")).toMatch(/^all old owners were given up/);
  await followAdvice("us1");
  expect(keysAt("us3")).toEqual(KEYS);
});

it("owners that were given up get no vote back because gossip still calls them alive", async () => {
  s = await Scenario.begin({ ...TWO, regions: { eu: 3, us: 6 } });
  await write("eu1");
  const lost = [...US, ...NEW_US, "eu3"];
  s.crash(...lost);
  expect(await run("eu1", `ring force ${lost.join(" ")}`)).toBeUndefined();
  await s.run(10_000);
  const { register, acceptor } = s.machine("eu1").storageNode!;
  expect([...register!.value.acceptors.keys()]).toEqual(["eu1", "eu2"]);
  expect(acceptor.acceptedVersion).toBeLessThanOrEqual(register!.value.version);
});

it("status forgets a failed comparison as soon as the other node is replaced", async () => {
  s = await Scenario.begin({ nodes: 4, owners: 3 });
  const failures = async () => {
    const status = await done(operators("n1").status());
    if ("code" in status) throw new Error(status.message);
    return status.nodes.map(({ repairFailure }) => repairFailure).join("");
  };
  await lose("n3");
  for (let i = 0; i < 100 && (await failures()) === ""; i++) await s.run(10_000);
  expect(await failures()).toContain("n3");
  await run("n1", "ring replace n3 n4");
  await until(s, operatorAt(s, "n1"), ({ phase }) => phase === "stable");
  expect(await failures()).toBe("");
});
