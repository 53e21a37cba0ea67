// The shipped backup, follower and restore, with the shipped choice of nodes. The command reaches both sides of a cut.
import { openBackup, restoreCluster } from "@coterie/backup";
import { encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { BucketMode, create, PutRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { BackupCalls, type Caller } from "../../../src/clients/backup/backup-calls.ts";
import { BackupMachine } from "../../../src/clients/backup/backup-machine.ts";
import { saveTimed, type TimedBackup } from "../../../src/clients/backup/bad-days.ts";
import { contentsIn, rowsAt, type SavedRow } from "../../../src/clients/backup/saved-rows.ts";
import { Harness } from "../../../src/clients/harness.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { longIf } from "../../long-if.ts";

const KEYS = Array.from({ length: 24 }, (_, at) => `k${at}`);
const BUCKETS = ["notes", "accounts"];
let scenario: Scenario;
let harness: Harness;
let machine: BackupMachine;

afterEach(() => {
  machine.kill();
  scenario.close();
});

/** All replicas have the value "old" for each key of an ordinary and of a linearizable bucket. */
async function begin(options: ScenarioOptions, home?: string): Promise<void> {
  scenario = await Scenario.begin(options);
  const { world, cluster } = scenario;
  harness = new Harness("operator", { world, cluster, random: world.random });
  // No call is held back.
  harness.isOver = true;
  machine = new BackupMachine(harness);
  await harness.createBucket("notes", "lww");
  await harness.createBucket("accounts", "linearizable", {}, home);
  await write(cluster.nodes[0]!.id, "old");
  await scenario.run(5_000);
}

async function write(through: string, text: string, buckets = BUCKETS): Promise<void> {
  const { clients } = scenario.machine(through).storageNode!;
  for (const bucket of buckets) {
    for (const key of KEYS) {
      const request = { bucket, key: encodeUtf8(key), value: encodeUtf8(text) };
      const answer = await harness.until(clients.serve("put", create(PutRequestSchema, request)));
      if (isFailure(answer)) throw new Error(answer.message);
    }
  }
}

async function split(some: readonly string[]): Promise<void> {
  const all = scenario.cluster.nodes.map(({ id }) => id);
  scenario.splitNetwork(
    some,
    all.filter((id) => !some.includes(id)),
  );
  await scenario.run(15_000);
}

function save(name: string, caller: Caller = {}, onProgress?: () => void): Promise<TimedBackup> {
  return harness.until(saveTimed(harness, machine.directory(`/${name}`), caller, onProgress));
}

/** The value of each key of these buckets, each once. */
function valuesIn(rows: readonly SavedRow[], buckets = BUCKETS): string[] {
  const all = buckets.flatMap((bucket) => {
    const contents = contentsIn(rows, bucket);
    return KEYS.flatMap((key) => contents.get(key) ?? "absent");
  });
  return [...new Set(all)].sort();
}

it.each([[["n1", "n2", "n3"]], [["n2", "n3"]], [["n1"]]])(
  "a backup goes around a node that is cut off from its peers, given %j",
  async (given) => {
    await begin({ nodes: 3 });
    await split(["n1"]);
    await write("n2", "new");
    const operator = new BackupCalls(harness, { given: ["n2"] });
    await harness.until(
      operator.write("createBucket", { bucket: { name: "later", mode: BucketMode.LWW, n: 3 } }),
    );
    await harness.until(operator.write("setUser", { user: { name: "ada", read: ["*"] } }));
    const { manifest, unread, rows, lacks } = await save("monday", { given });
    expect(manifest).toMatchObject({ endedAt: expect.any(String), users: [{ name: "ada" }] });
    expect(manifest.buckets.map(({ name }) => name)).toContain("later");
    expect([valuesIn(rows), [...unread.keys()], lacks]).toEqual([["new"], ["n1"], []]);
  },
);

it("what a node cannot deliver after it was cut off during the backup is read from another", async () => {
  await begin({ nodes: 3, partitions: 64 });
  let pages = 0;
  const { manifest, unread, rows } = await save("monday", {}, () => {
    if (++pages === 8) scenario.isolate("n1");
  });
  expect(manifest).toMatchObject({ endedAt: expect.any(String), incompletePartitions: [] });
  expect([valuesIn(rows), [...unread.keys()]]).toEqual([["old"], ["n1"]]);
});

it("a page that one broken link makes incomplete is read at a node that hears both ends", async () => {
  await begin({ nodes: 5 });
  const calls = new BackupCalls(harness);
  await harness.until(calls.ask("planClusterBackup", {}));
  await scenario.run(1_000);
  scenario.splitNetwork(["n1"], ["n2", "n3"]);
  for (let partition = 0; partition < 16; partition++) {
    const page = calls.ask("readClusterBackup", { partition, end: partition + 1 });
    expect(await harness.until(page)).toMatchObject({ incomplete: [] });
  }
});

it("all marks of a follower are whole while one node is cut off, and when another one is", async () => {
  await begin({ nodes: 3 });
  machine.start();
  await scenario.run(10_000);
  for (const [alone, other] of [
    ["n1", "n2"],
    ["n2", "n3"],
  ] as const) {
    await split([alone]);
    await write(other, `without ${alone}`);
    await scenario.run(30_000);
    const backup = await harness.until(openBackup(machine.directory()));
    const rows = await harness.until(rowsAt(backup, backup.timeline.newest));
    expect(valuesIn(rows)).toEqual([`without ${alone}`]);
    scenario.heal();
    await scenario.run(30_000);
  }
  expect(machine.marks.flatMap(({ incompleteBuckets }) => incompleteBuckets)).toEqual([]);
});

it("without a majority, a follower stays on one side, and leaves it for a majority", async () => {
  await begin({ nodes: 4 });
  machine.start();
  await scenario.run(10_000);
  await split(["n1", "n2"]);
  await scenario.run(15_000);
  const unreadIn = async (ms: number): Promise<string[]> => {
    const known = machine.events.length;
    await scenario.run(ms);
    const marks = machine.events.slice(known).filter((each) => each.event === "mark");
    return [...new Set(marks.map(({ unread }) => `${unread.map(({ node }) => node).sort()}`))];
  };
  const sides = await unreadIn(60_000);
  expect(sides).toEqual([expect.stringMatching(/^(n1,n2|n3,n4)$/)]);
  const alone = sides[0] === "n1,n2" ? "n3" : "n1";
  scenario.heal();
  await split([alone]);
  await scenario.run(15_000);
  expect(await unreadIn(30_000)).toEqual([alone]);
});

it("a follower that stays with a lone node finds the majority that forms without it", async () => {
  await begin({ nodes: 3 });
  machine.start();
  await scenario.run(10_000);
  for (const id of ["n1", "n2"]) await split([id]);
  await scenario.run(30_000);
  const { unread } = machine.events.findLast((each) => each.event === "mark")!;
  const alone = ["n1", "n2", "n3"].find((id) => unread.every(({ node }) => node !== id))!;
  scenario.heal();
  await split([alone]);
  await scenario.run(60_000);
  expect(machine.marks.at(-1)).toMatchObject({ incompleteBuckets: [] });
});

for (const [outage, layout, home, lost] of [
  ["half of the nodes are down", { nodes: 4 }, undefined, ["n3", "n4"]],
  ["a region is away", { regions: { eu: 3, us: 3 } }, "all", ["us1", "us2", "us3"]],
] as const) {
  it(
    `while ${outage}, a backup is as fast as usual, and says at once what it will lack`,
    longIf(home !== undefined),
    async () => {
      await begin({ ...layout, partitions: 256 }, home);
      const usual = await save("monday");
      if (home === undefined) scenario.crash(...lost);
      else scenario.cutRegion("us");
      await scenario.run(15_000);
      const { manifest, rows, lacks, firstMs, secondMs } = await save("rescue");
      expect(manifest).toMatchObject({ awaitsNodes: true });
      expect(valuesIn(rows)).toEqual(["old"]);
      // A node that does not answer gets three more chances.
      expect(secondMs - firstMs).toBeLessThan(2 * (usual.secondMs - usual.firstMs) + 8_000);
      expect(lacks.at(-1)).toMatchObject({ nodes: lost, buckets: expect.arrayContaining(BUCKETS) });
      expect(lacks[0]!.afterMs).toBeLessThan(8_000);
    },
  );
}

it("each side of a split is saved into a directory of its own, and neither replaces the other", async () => {
  await begin({ nodes: 5 });
  await split(["n4", "n5"]);
  await write("n4", "minority", ["notes"]);
  const most = await save("most", { given: ["n4"] });
  expect([valuesIn(most.rows, ["notes"]), [...most.unread.keys()].sort()]).toEqual([
    ["old"],
    ["n4", "n5"],
  ]);
  const few = await save("few", { given: ["n1"], sideOf: "n4" });
  expect(valuesIn(few.rows, ["notes"])).toEqual(["minority"]);
  const again = await save("few");
  expect(valuesIn(again.rows, ["notes"])).toEqual(["minority"]);
  expect(again.unread.get("n1")).toContain("new directory");
  scenario.heal();
  await scenario.run(15_000);
  for (const name of ["most", "few"]) {
    const { manifest, rows } = await save(name);
    expect(manifest).toMatchObject({ endedAt: expect.any(String), incompletePartitions: [] });
    expect([valuesIn(rows, ["notes"]), valuesIn(rows, ["accounts"])]).toEqual([
      ["minority"],
      ["old"],
    ]);
  }
});

it("a restore of ordinary keys sends no row to a node that is cut off", async () => {
  await begin({ nodes: 3 });
  await save("monday");
  await split(["n1"]);
  const backup = await harness.until(openBackup(machine.directory("/monday")));
  const job = { backup, mark: backup.timeline.newest, merge: true, buckets: ["notes"] };
  const calls = new BackupCalls(harness, { given: ["n1"] });
  const silent = { onNote: (): void => {}, onProgress: (): void => {} };
  const restored = restoreCluster({ ...job, ...silent, cluster: calls, patienceMs: 10_000 });
  expect(await harness.until(restored)).toMatchObject({ rows: KEYS.length });
  expect((await harness.until(calls.ask("getStatus", {}))).answeredBy).not.toBe("n1");
});
