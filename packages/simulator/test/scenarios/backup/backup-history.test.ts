// How a continuous backup chooses and keeps its moments. Each episode also checks the history by itself.
import { diskError, type Faults, saveCluster } from "@coterie/backup";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { BackupCalls } from "../../../src/clients/backup/backup-calls.ts";
import { BackupMachine } from "../../../src/clients/backup/backup-machine.ts";
import {
  BackupStory,
  DAY_MS,
  HOUR_MS,
  momentAt,
} from "../../../src/clients/backup/backup-story.ts";
import {
  allGrowsOld,
  bucketsArrive,
  clocksAreWrong,
  daysPass,
  diskFills,
  fillVolume,
  outageInBacklog,
  readsFail,
} from "../../../src/clients/backup/backup-weeks.ts";

let story: BackupStory;
let machine: BackupMachine;

beforeEach(async () => {
  story = await BackupStory.begin(1, 1);
  ({ machine } = story);
  machine.limits = { steadySteps: 0, wholeCatalogBytes: 4_000 };
  await story.write("notes", "first");
  await story.settle();
});

afterEach(async () => {
  await story.checkHistory();
  expect(story.harness.violations).toEqual([]);
});

function setNodeClock(offsetMs: number): void {
  story.harness.cluster.nodes[0]!.clock.offsetMs = offsetMs;
}

it.each(["nodes", "follower", "all"] as const)(
  "clocks that are behind for seconds delete no moment: %s",
  async (whose) => {
    await clocksAreWrong(story, -8 * DAY_MS, whose);
    await daysPass(story, 25 * HOUR_MS);
    expect((await story.open()).timeline.marks[0]!.step).toBe(2);
  },
);

it.each(["nodes", "follower", "all"] as const)(
  "clocks that jump ahead twice delete no moment: %s",
  async (whose) => {
    machine.limits = { steadySteps: whose === "all" ? 30 : 0 };
    for (const days of [8, 400]) await clocksAreWrong(story, days * DAY_MS, whose);
    expect((await story.open()).timeline.marks[0]!.step).toBe(2);
  },
);

it("clocks of the nodes that stay ahead for days delete no moment", async () => {
  setNodeClock(8 * DAY_MS);
  for (let days = 0; days < 3; days++) {
    await story.skip(25 * HOUR_MS);
    await story.harness.world.run(65_000);
  }
  expect((await story.open()).timeline.marks[0]!.step).toBe(2);
});

it("a base that wrong clocks have made too early does not end the moments before it", async () => {
  await clocksAreWrong(story, 8 * DAY_MS, "all");
  await daysPass(story, 25 * HOUR_MS);
  expect(machine.events.map(({ event }) => event)).toContain("consolidated");
  expect((await story.open()).timeline.marks[0]!.step).toBe(2);
});

it("clocks that were ahead lock no later moment away, and keep none for ever", async () => {
  await clocksAreWrong(story, 400 * DAY_MS, "nodes");
  await story.settle();
  const [from, right] = [momentAt(story.nowMs), new Map(story.state)];
  await story.write("notes", "first");
  expect(await story.undo("notes", from)).toBeUndefined();
  expect(await story.read("notes", "first")).toBe(right.get("notes first"));
  story.state = right;
  await allGrowsOld(story);
});

it("a time that the clocks have shown twice is refused, and each of its moments can be named", async () => {
  const [from, right] = [momentAt(story.nowMs), story.state.get("notes first")];
  await story.harness.world.run(20_000);
  await story.write("notes", "first");
  setNodeClock(-30_000);
  await story.harness.world.run(45_000);
  const fault = await story.undo("notes", from);
  expect(fault).toMatchObject({ type: "ambiguous", marks: { length: 2 } });
  const { step } = (fault as Faults["ambiguous"]).marks[0]!;
  expect(await story.undo("notes", { text: "", step })).toBeUndefined();
  expect(await story.read("notes", "first")).toBe(right);
});

it("an outage during a backlog is a gap, and no undo reaches back over it unseen", async () => {
  const fault = await outageInBacklog(story);
  expect(fault).toMatchObject({ type: "inGap", gap: { cause: "apart" } });
  const { before } = (fault as Faults["inGap"]).gap;
  expect(before.secondMs - before.firstMs).toBeGreaterThan(2 * HOUR_MS);
  expect(await story.undo("carts", { text: "", step: before.step })).toMatchObject({
    type: "tooWide",
  });
  expect((await story.open()).timeline.gaps.map(({ cause }) => cause)).toEqual([
    "apart",
    "blurred",
  ]);
});

it("a follower leaves the room that it needs to shorten its log, although its data has grown", async () => {
  await diskFills(story);
  const said = machine.events.map(({ event }) => event).filter((event) => event !== "mark");
  expect([...new Set(said)]).toEqual(["scanning", "filling", "waiting", "consolidated"]);
});

it("a follower on a full volume keeps all young moments, and goes on by itself when they are old", async () => {
  await fillVolume(story);
  await story.harness.world.run(70_000);
  await story.checkHistory();
  expect(machine.events.at(-1)).toMatchObject({ event: "waiting", on: "disk" });
  await story.skip(8 * DAY_MS);
  await story.settle();
});

it("a new bucket among many takes little space", async () => {
  await bucketsArrive(story);
  machine.start();
  await story.settle();
  expect((await story.open()).timeline.gaps).toEqual([]);
});

it("a file that cannot be read for a moment is not damaged", async () => {
  for (let starts = 0; starts < 3; starts++) await readsFail(story);
  expect(machine.events.filter(({ event }) => event === "scanning")).toHaveLength(1);
});

it("a file that can never be read again is replaced by a new base in the end", async () => {
  machine.limits = { markPauseMs: 50_000 };
  machine.onDiskCall = (syscall, path) => {
    if (syscall === "read" && path.includes("base-0000000001"))
      throw diskError("EIO", syscall, path);
  };
  machine.start();
  const isReplaced = (): boolean =>
    machine.events.some((each) => "cause" in each && each.cause === "damaged");
  expect(await story.until(isReplaced, 15 * 60_000)).toBe(false);
  expect(await story.until(isReplaced, 5 * 60_000)).toBe(true);
});

it("a backup whose first base never fits on its volume has a rising lag", async () => {
  const { harness } = story;
  await story.write("notes", "large", 20_000);
  const small = new BackupMachine(harness);
  small.volume.capacityBytes = 10_000;
  small.start();
  await harness.world.run(40_000);
  const { followers } = await harness.until(new BackupCalls(harness).ask("getStatus", {}));
  expect(followers.find(({ hasMark }) => !hasMark)!.lagMs).toBeGreaterThan(30_000);
});

/** Leaves only n3 up, which has missed that "notes" was created again and got a key. */
async function hideNewBucket(dropped: readonly string[]): Promise<() => Promise<void>> {
  story = await BackupStory.begin(1, 3);
  const { harness } = story;
  const { cluster, world } = harness;
  const others = cluster.nodes.slice(0, 2);
  for (const name of dropped) await harness.until(story.store.dropBucket(name));
  await story.settle();
  story.machine.kill();
  cluster.splitNetwork(["n1", "n2"], ["n3"]);
  await harness.createBucket("notes", "lww");
  await story.write("notes", "good");
  for (const node of others) node.crash();
  cluster.healNetwork();
  await world.run(5_000);
  return async () => {
    for (const node of others) cluster.bringUp(node);
    await world.run(5_000);
  };
}

async function nextMoment() {
  const { machine: follower, nowMs } = story;
  if (follower.process === undefined) follower.start();
  expect(await story.until(() => follower.marks.at(-1)!.firstMs > nowMs)).toBe(true);
  return momentAt(follower.marks.at(-1)!.secondMs);
}

describe.each([
  ["among others", ["notes"]],
  ["as the only one", ["notes", "carts", "accounts"]],
])("a bucket that only silent nodes knew, %s", (_, dropped) => {
  const REFUSAL = { type: "incompleteMark", buckets: ["notes"] };

  it("is not emptied by an undo", async () => {
    const bringBack = await hideNewBucket(dropped);
    const { step } = (await story.open()).timeline.newest;
    const from = await nextMoment();
    await bringBack();
    await story.write("notes", "wrong");
    await story.settle();
    const fault = await story.undo("notes", from);
    expect(await story.read("notes", "good")).toBe("v1");
    expect(fault).toMatchObject({ ...REFUSAL, whole: { step } });
  });

  it("is not emptied by an undo from a plain backup", async () => {
    const bringBack = await hideNewBucket(dropped);
    const { harness } = story;
    const directory = new BackupMachine(harness).directory();
    const silent = { onNote() {}, onProgress() {}, onContinue() {} };
    const cluster = new BackupCalls(harness);
    await harness.until(
      saveCluster({ cluster, directory, acceptLoss: true, once: false, ...silent }),
    );
    await bringBack();
    const fault = await story.undo("notes", undefined, undefined, directory);
    expect(await story.read("notes", "good")).toBe("v1");
    expect(fault).toMatchObject(REFUSAL);
  });
});

it("one silent node does not keep an undo from emptying a new bucket", async () => {
  story = await BackupStory.begin(1, 3);
  const { harness } = story;
  await harness.until(story.store.dropBucket("notes"));
  await story.settle();
  harness.cluster.nodes[2]!.crash();
  const from = await nextMoment();
  await harness.createBucket("notes", "lww");
  await story.write("notes", "wrong");
  await story.settle();
  expect(await story.undo("notes", from)).toBeUndefined();
  expect(await story.read("notes", "wrong")).toBeUndefined();
});
