// The shipped follower and restore, over real nodes and a disk in memory.
import {
  endJournals,
  Follower,
  type Mark,
  type Moment,
  markToContinue,
  restoreCluster,
  rowsOfFiles,
  saveCluster,
  writeManifest,
} from "@coterie/backup";
import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupCalls } from "../../../src/clients/backup/backup-calls.ts";
import { BackupMachine } from "../../../src/clients/backup/backup-machine.ts";
import { BackupStory, DAY_MS, momentAt } from "../../../src/clients/backup/backup-story.ts";
import { allGrowsOld } from "../../../src/clients/backup/backup-weeks.ts";
import { startWorld } from "../../../src/clients/backup/start-world.ts";
import type { SimulatedMachine } from "../../../src/cluster/simulated-machine.ts";

const SILENT = {
  onNote: (): void => {},
  onProgress: (): void => {},
  onContinue: (): void => {},
  onEvent: (): void => {},
};
let story: BackupStory;
let machine: BackupMachine;

beforeEach(async () => {
  story = await BackupStory.begin(1, 1);
  ({ machine } = story);
  await story.write("notes", "first");
});

afterEach(() => expect(story.harness.violations).toEqual([]));

function pathOfLast(start: string): string {
  return [...machine.volume.files.keys()]
    .filter((path) => path.includes(`live/${start}`))
    .sort()
    .at(-1)!;
}

function scans(): string[] {
  return machine.events.flatMap((each) => (each.event === "scanning" ? each.cause : []));
}

it("a follower that is killed at any of its steps continues without a gap", async () => {
  story.harness.isOver = true;
  for (let step = 1; machine.marks.length < 12; step++) {
    expect(step).toBeLessThan(500);
    await story.write("notes", `key${step % 7}`);
    machine.start();
    machine.killAt(step);
    await story.until(() => machine.process === undefined);
  }
  await story.settle();
  await story.checkHistory();
  expect((await story.open()).timeline.gaps).toEqual([]);
  expect([...machine.volume.files.keys()].filter((path) => path.includes("scan"))).toEqual([]);
});

it("each mark has the users of its time", async () => {
  await story.settle();
  await story.harness.until(
    new BackupCalls(story.harness).write("setUser", { user: { name: "ada", read: ["*"] } }),
  );
  await story.settle();
  const backup = await story.open();
  const { marks, newest } = backup.timeline;
  expect([marks[0]!, newest].map((mark) => backup.stateAt(mark).users)).toMatchObject([
    [],
    [{ name: "ada" }],
  ]);
});

it("a follower waits for its cluster and for its disk, and says so", async () => {
  const node = story.harness.cluster.nodes[0]!;
  await story.settle();
  await story.write("carts", "bob");
  node.crash();
  await story.harness.world.run(10_000);
  expect(machine.events.at(-1)).toMatchObject({ event: "waiting", on: "cluster" });
  machine.volume.capacityBytes = 0;
  await story.harness.until(node.start());
  await story.harness.world.run(10_000);
  expect(machine.events.at(-1)).toMatchObject({ event: "waiting", on: "disk" });
  machine.volume.capacityBytes = Infinity;
  await story.settle();
  await story.checkHistory();
});

it("after its cursor has expired, a follower compares and records a gap", async () => {
  await story.settle();
  machine.kill();
  await story.harness.until(
    endJournals(new BackupCalls(story.harness), (await story.open()).manifest.id),
  );
  await story.write("notes", "first", "delete");
  await story.write("accounts", "g/bob");
  await story.settle();
  await story.checkHistory();
  expect(scans()).toEqual(["new", "expired"]);
  expect((await story.open()).timeline.gaps).toMatchObject([{ cause: "compared" }]);
});

it.each(["log-", "base-"])(
  "after a file %s… was cut, a follower saves a new base",
  async (start) => {
    await story.settle();
    machine.kill();
    const path = pathOfLast(start);
    const file = machine.volume.files.get(path)!;
    file.bytes = file.bytes.subarray(0, -1);
    await story.settle();
    const { flaws, timeline } = await story.open();
    expect(scans()).toEqual(["new", "damaged"]);
    expect(flaws[0]).toMatchObject({ type: "file", path });
    // The moments before a file of the log stay.
    expect(timeline.gaps).toHaveLength(start === "log-" ? 1 : 0);
  },
);

it("a follower ends when its address leads to another cluster, later or at the start", async () => {
  const { harness } = story;
  const other = await startWorld("other", 2, 1);
  const cluster = new BackupCalls(harness);
  const follow = (): Promise<void> =>
    new Follower({ cluster, directory: machine.directory(), keepMs: DAY_MS, ...SILENT }).run();
  const running = follow();
  await harness.world.run(10_000);
  (harness.cluster.nodes as SimulatedMachine[])[0] = other.cluster.nodes[0]!;
  await expect(harness.until(running)).rejects.toThrow("clusterChanged");
  await expect(harness.until(follow())).rejects.toThrow("ofOtherCluster");
});

it("the directory of a plain backup is neither followed nor overwritten", async () => {
  const { harness } = story;
  const options = {
    cluster: new BackupCalls(harness),
    directory: machine.directory(),
    acceptLoss: false,
    once: false,
    ...SILENT,
  };
  await harness.until(saveCluster(options));
  await expect(harness.until(saveCluster(options))).rejects.toThrow("completeAlready");
  await expect(harness.until(new Follower({ ...options, keepMs: DAY_MS }).run())).rejects.toThrow(
    "ofOtherKind",
  );
});

it("an interrupted restore continues with its own mark, and refuses another one", async () => {
  await story.settle();
  const target = await startWorld("target", 2, 1);
  const backup = await story.open();
  const mark = backup.timeline.marks[0]!;
  const onProgress = (): never => {
    throw new Error("interrupted");
  };
  const job = { backup, mark, typed: "15m ago", merge: false, patienceMs: 10_000 };
  const restoring = restoreCluster({
    ...SILENT,
    ...job,
    cluster: new BackupCalls(target),
    onProgress,
  });
  await expect(target.until(restoring)).rejects.toThrow("interrupted");
  const again = async (at: Moment | undefined, into = target): Promise<Mark | undefined> =>
    into.until(markToContinue(await story.open(), new BackupCalls(into), at, { role: "at" }));
  expect(await again({ text: "15m ago", ms: story.nowMs })).toEqual(mark);
  expect(await again(momentAt(mark.secondMs))).toEqual(mark);
  expect(await again(undefined, story.harness)).toBeUndefined();
  await expect(again(undefined)).rejects.toMatchObject({ fault: { begun: mark, isKept: true } });
  await allGrowsOld(story);
  await expect(again(undefined)).rejects.toMatchObject({ fault: { isKept: false } });
});

it("a plain backup that is continued after a day reads all rows again", async () => {
  // With a linearizable bucket, a backup that has lost its cursor reads all rows anyway.
  const harness = await startWorld("plain", 1, 1);
  await harness.createBucket("notes", "lww", { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 });
  const { store } = await harness.startProcess("writer");
  const directory = new BackupMachine(harness).directory();
  const options = {
    cluster: new BackupCalls(harness),
    directory,
    acceptLoss: false,
    once: false,
    ...SILENT,
  };
  const { manifest: first } = await harness.until(saveCluster(options));
  const { endedAt: _, ...unfinished } = first;
  const rowsAfter = async (ageMs: number): Promise<number> => {
    const begunAt = new Date(Date.parse(first.begunAt) - ageMs).toISOString();
    await harness.until(writeManifest(directory, { ...unfinished, begunAt }));
    const { manifest } = await harness.until(saveCluster(options));
    expect(manifest).toMatchObject({ endedAt: expect.any(String), incompletePartitions: [] });
    return rowsOfFiles(manifest.files);
  };
  await harness.until(store.bucket("notes", { mode: "lww" }).put("later", 1));
  expect(await rowsAfter(DAY_MS / 2)).toBe(rowsOfFiles(first.files));
  expect(await rowsAfter(2 * DAY_MS)).toBe(rowsOfFiles(first.files) + 1);
});
