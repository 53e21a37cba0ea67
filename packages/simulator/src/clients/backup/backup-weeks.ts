// What can happen to a continuous backup in weeks. Each episode begins and ends with right clocks.
import { diskError, type Fault } from "@coterie/backup";
import { below, pick } from "@coterie/core";
import type { Violation } from "../../checkers/violation.ts";
import { BackupCalls } from "./backup-calls.ts";
import {
  BackupStory,
  DAY_MS,
  HOUR_MS,
  momentAt,
  STORY_BUCKETS,
  type StoryBucket,
} from "./backup-story.ts";
import { checkRestore } from "./restore.ts";

const BUCKETS = Object.keys(STORY_BUCKETS) as StoryBucket[];
const KEYS = ["k0", "k1", "k2", "g/k3", "g/k4"];
const PAGES = ["page0", "page1", "page2", "page3"];
const ERRORS_MS = [
  -400 * DAY_MS,
  -8 * DAY_MS,
  -HOUR_MS,
  -20_000,
  HOUR_MS,
  DAY_MS,
  8 * DAY_MS,
  400 * DAY_MS,
];
/** With two days between them on average. */
const EPISODES = 8;

/** Draws episodes with days between them, and checks the whole history after each. */
export async function playWeeks(seed: number): Promise<Violation[]> {
  const story = await BackupStory.begin(seed, seed % 4 === 0 ? 3 : 1);
  const { harness, machine } = story;
  const { random } = harness;
  machine.keepMs = pick(random, [2 * DAY_MS, 7 * DAY_MS]);
  const drawn = [
    clocksAreWrong,
    clocksAreWrong,
    outageInBacklog,
    diskFills,
    readsFail,
    isKilledOften,
    isPaused,
    bucketsArrive,
    undoMistake,
  ];
  for (let left = EPISODES; left > 0 && harness.violations.length === 0; left--) {
    await work(story);
    await story.settle();
    const episode = pick(random, drawn);
    await episode(story);
    await story.settle();
    await story.checkHistory();
    await daysPass(story, pick(random, [HOUR_MS, 25 * HOUR_MS, 2 * DAY_MS, 5 * DAY_MS]));
    await story.checkHistory();
    const where = `in episode ${EPISODES - left + 1} of the weeks (${episode.name})`;
    harness.violations = harness.violations.map((each) => ({
      ...each,
      detail: `${where}, ${each.detail}`,
    }));
  }
  if (harness.violations.length > 0) return harness.violations;
  const { marks } = (await story.open()).timeline;
  const restored = await checkRestore(machine, pick(random, marks), harness.world);
  await allGrowsOld(story);
  return [...restored, ...harness.violations];
}

async function work(story: BackupStory, buckets: readonly StoryBucket[] = BUCKETS): Promise<void> {
  const { random } = story.harness;
  for (let left = 1 + below(random, 5); left > 0; left--)
    await story.write(
      pick(random, buckets),
      pick(random, KEYS),
      below(random, 4) === 0 ? "delete" : 0,
    );
}

/** The follower looks after its log when it starts, and by then it has a mark with the new time. */
export async function daysPass(story: BackupStory, ms: number): Promise<void> {
  await story.skip(ms);
  await story.settle();
  story.machine.start();
  await story.settle();
}

export async function clocksAreWrong(
  story: BackupStory,
  errorMs: number = pick(story.harness.random, ERRORS_MS),
  whose: "nodes" | "follower" | "all" = pick(story.harness.random, ["nodes", "follower", "all"]),
): Promise<void> {
  const { harness, machine } = story;
  const clocks = [
    ...(whose === "follower" ? [] : harness.cluster.nodes),
    ...(whose === "nodes" ? [] : [machine]),
  ].map(({ clock }) => clock);
  await story.write("notes", "k0");
  for (const offsetMs of [errorMs, 0]) {
    for (const clock of clocks) clock.offsetMs = offsetMs;
    await harness.world.run(12_000);
    machine.start();
    await harness.world.run(4_000);
  }
}

/** The follower is killed before it has caught up, and stays away for two hours. Their last write is undone. */
export async function outageInBacklog(story: BackupStory): Promise<Fault | undefined> {
  const { machine } = story;
  // The journals tell of large rows, so two of them fill a page. The backup stays small, because they are gone.
  const load = async (pages: number): Promise<void> => {
    const keys = Array.from({ length: 2 * pages }, (_, i) => `bulk${pages}-${i}`);
    for (const bytes of [550_000, "delete"] as const)
      for (const key of keys) await story.write("notes", key, bytes);
  };
  machine.kill();
  await load(3);
  machine.limits = { ...machine.limits, stepBytes: 1 };
  machine.onDiskCall = (syscall, path) => {
    if (syscall === "rename" && /log-(\d+)-\1-/.test(path)) machine.killAt(1);
  };
  machine.start();
  await story.until(() => machine.process === undefined);
  machine.onDiskCall = () => {};
  await story.skip(HOUR_MS);
  await story.write("carts", "good");
  // With a backlog that goes on, the next mark keeps its first time from before the outage.
  await load(1);
  await story.skip(HOUR_MS);
  const from = momentAt(story.nowMs);
  machine.start();
  await story.harness.world.run(10_000);
  const fault = await story.undo("carts", from);
  if ((await story.read("carts", "good")) !== story.state.get("carts good"))
    story.blame("an undo takes back a write from an hour before its window");
  return fault;
}

/** Writes until the follower waits for its disk. */
export async function fillVolume(story: BackupStory): Promise<void> {
  const { machine, harness } = story;
  const { volume, events } = machine;
  const known = events.length;
  const isFull = (): boolean =>
    events.slice(known).some((each) => each.event === "waiting" && each.on === "disk");
  // The volume begins with room for any new base.
  const roomBytes = 260_000 + Math.ceil(1.2 * volume.usedBytes);
  volume.capacityBytes = volume.usedBytes + roomBytes;
  for (let round = 0; round < 200 && !isFull(); round++) {
    await story.write("notes", PAGES[round % PAGES.length]!, 14_000);
    await harness.world.run(3_500);
  }
  if (!events.slice(known).some(({ event }) => event === "filling"))
    story.blame("the volume fills without a warning");
}

/** The log fills its volume. The operator starts the follower with a short time to keep, and that must help. */
export async function diskFills(story: BackupStory): Promise<void> {
  const { machine } = story;
  const { volume, keepMs } = machine;
  await fillVolume(story);
  machine.keepMs = 5_000;
  machine.start();
  await story.settle();
  story.forgetOld();
  machine.keepMs = keepMs;
  volume.capacityBytes = Infinity;
  machine.start();
  for (const key of PAGES) await story.write("notes", key, "delete");
}

/** For some seconds after a start, the disk fails some of its calls. No file is damaged. */
export async function readsFail(story: BackupStory): Promise<void> {
  const { machine, harness } = story;
  const known = machine.events.length;
  const share = pick(harness.random, [3, 30]);
  machine.onDiskCall = (syscall, path) => {
    if (below(harness.random, share) === 0) throw diskError("EIO", syscall, path);
  };
  machine.start();
  await work(story);
  await harness.world.run(20_000);
  machine.onDiskCall = () => {};
  await story.settle();
  if (
    machine.events
      .slice(known)
      .some((each) => each.event === "scanning" && each.cause === "damaged")
  )
    story.blame("the follower takes a file for damaged that it could not read for a moment");
}

/** Days have passed, so the kills also hit merges, consolidations and deletions. */
async function isKilledOften(story: BackupStory): Promise<void> {
  const { machine, harness } = story;
  await story.skip(DAY_MS);
  for (let kills = 0; kills < 6; kills++) {
    await work(story);
    machine.start();
    machine.onDiskCall = (syscall) => {
      const isChange = ["creat", "write", "fsync", "rename", "unlink"].includes(syscall);
      if (isChange && below(harness.random, 8) === 0) machine.killAt(1);
    };
    await story.until(() => machine.process === undefined);
  }
  machine.onDiskCall = () => {};
}

async function isPaused(story: BackupStory): Promise<void> {
  const { machine, harness } = story;
  const process = machine.process!;
  machine.onDiskCall = () => below(harness.random, 5) === 0 && process.pause();
  await story.until(() => process.isPaused);
  machine.onDiskCall = () => {};
  await work(story);
  await story.skip(pick(harness.random, [0, HOUR_MS, 3 * DAY_MS]));
  process.resume();
}

/** Among many buckets, a step with one more takes little space. */
export async function bucketsArrive(story: BackupStory): Promise<void> {
  const { machine, harness } = story;
  const cluster = new BackupCalls(harness);
  const add = (name: string): Promise<unknown> =>
    cluster.write("createBucket", { bucket: { name, n: 1, r: 1, w: 1 } });
  await harness.until(Promise.all(Array.from({ length: 30 }, (_, i) => add(`customer-${i}`))));
  await story.settle();
  const known = new Set(machine.volume.files.keys());
  const name = `customer-${story.nowMs}`;
  await harness.until(add(name));
  await story.settle();
  const steps = [...machine.volume.files].filter(
    ([path]) => !known.has(path) && /log-(\d+)-\1-/.test(path),
  );
  const bytes = Math.max(...steps.map(([, file]) => file.bytes.length));
  if (bytes > 2_500) story.blame(`a step with one new bucket takes ${bytes} bytes`);
  const backup = await story.open();
  if (backup.lastMarkWith(name)?.step !== backup.timeline.newest.step)
    story.blame("the backup lacks a new bucket");
}

/** Wrong writes are undone. A write after their window stays. */
async function undoMistake(story: BackupStory): Promise<void> {
  const { random } = story.harness;
  const bucket = pick(random, BUCKETS);
  const [from, right] = [momentAt(story.nowMs), new Map(story.state)];
  await work(story, [bucket]);
  await story.harness.world.run(100);
  const to = below(random, 2) === 0 ? undefined : momentAt(story.nowMs);
  if (to !== undefined) {
    await story.settle();
    await story.write(bucket, "k0");
    right.set(`${bucket} k0`, story.state.get(`${bucket} k0`)!);
  }
  const fault = await story.undo(bucket, from, to);
  // Clocks that were ahead may have shown these times before.
  if (fault?.type === "ambiguous") return;
  if (fault !== undefined) return story.blame(`an undo is refused: ${fault.type}`);
  story.state = right;
  for (const key of KEYS) {
    const [found, old] = [await story.read(bucket, key), right.get(`${bucket} ${key}`)];
    if (found !== old)
      story.blame(`after an undo, ${key} of ${bucket} has ${found} in place of ${old}`);
  }
}

/** Whatever the clocks have said, the backup lets go of its moments in the end. */
export async function allGrowsOld(story: BackupStory): Promise<void> {
  const { step } = (await story.open()).timeline.newest;
  for (let rounds = 0; rounds < 12; rounds++) {
    await daysPass(story, story.machine.keepMs + HOUR_MS);
    if ((await story.open()).timeline.marks[0]!.step > step) return story.checkHistory();
  }
  story.blame("the backup keeps moments for twelve times as long as it should");
}
