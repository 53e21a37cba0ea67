import { BackupError, type Directory, openBackup, saveCluster } from "@coterie/backup";
import { below, pick } from "@coterie/core";
import type { BackupMark } from "@coterie/wire";
import {
  type Contents,
  checkItems,
  checkReceiptsAddUp,
  checkSavedHistory,
  type MarkTimes,
  violationOf,
} from "../../checkers/backup.ts";
import type { Violation } from "../../checkers/violation.ts";
import { keepLooking } from "../feed/expiry-causes.ts";
import type { Harness } from "../harness.ts";
import { contentOf, LEDGER } from "../transactions/ledger.ts";
import type { OptionalWorkload, RunFacts } from "../workload.ts";
import { BackupCalls } from "./backup-calls.ts";
import { BackupMachine } from "./backup-machine.ts";
import { playWeeks } from "./backup-weeks.ts";
import { saveAroundCut, saveWithoutMajority } from "./bad-days.ts";
import { CursorWatch, type OfferedMark } from "./cursor-watch.ts";
import { playForgetting } from "./forgetting.ts";
import { ItemWriters, SHED, SHELF, TILL } from "./item-writers.ts";
import { checkRestore } from "./restore.ts";
import { contentsIn, rowsAt, type SavedRow } from "./saved-rows.ts";

const MARK_TRIES = { tries: 120, pauseMs: 500 };
/** The time in which a node that has started meets the others. */
const MEET_MS = 3_000;
/** While the clients work, a follower lives for at most this many steps. A mark takes about ten. */
const STEPS_MAX = 500;
/** One run in this many ends with weeks in the life of another backup, and one with a cluster that forgets. */
const WEEKS_SHARE = 5;

/** A backup follows the cluster. All its marks are checked, and one of them is restored. */
export const backup: OptionalWorkload = {
  help: "a backup follows the cluster and is killed; its marks are checked, and one is restored",
  stream: 127 * 2 ** 46,
  endsWithFaults: true,
  async begin(harness, facts) {
    const { world, random } = harness;
    const writers = new ItemWriters(harness, facts.areClocksRight);
    await writers.begin();
    const watch = new CursorWatch(harness);
    const machine = new BackupMachine(harness, watch);
    const leaseMs = pick(random, [20_000, 3_600_000, 3_600_000]);
    machine.limits = { ...machine.limits, leaseMs, markPauseMs: pick(random, [200, 700]) };
    machine.caller = { isBlind: world.seed % 2 === 0 };
    const stopLooking = keepLooking(world, () => watch.losses.look());
    machine.start();
    harness.loop(() => killOnce(harness, machine));
    const judge = async (): Promise<void> => {
      const whole = await harness.until(compareWithCluster(harness, { machine, watch }));
      // Two owners have no majority without one.
      const { ring } = harness.cluster;
      if (ring.regions.every((region) => ring.inRegion(region).record.owners.length >= 3)) {
        if (whole !== undefined && world.seed % 3 === 1)
          await harness.until(saveWithoutMajority(harness, machine, whole));
        if (whole !== undefined && world.seed % 3 === 2)
          await harness.until(saveAroundCut(harness, machine, writers));
        await harness.until(followWithoutOne(harness, { machine, watch }));
      }
      machine.kill();
      stopLooking();
      const violations: Violation[] = [];
      if (machine.marks.length > 0) {
        const saved = await openBackup(machine.directory());
        const { marks } = saved.timeline;
        if (saved.flaws.length > 0 || marks.length < machine.marks.length)
          harness.blame("follower", undefined, "the backup has lost marks that it had reported");
        for (const mark of marks) {
          const offered = watch.offerOf(mark);
          if (mark.incompleteBuckets.join() !== offered.told.incompleteBuckets.join())
            violations.push(
              violationOf("", offered, "vouches for other buckets than the nodes did"),
            );
          violations.push(
            ...checkMark(offered, await rowsAt(saved, mark), harness, writers, facts),
          );
          // Later marks mostly repeat the fault of the first.
          if (violations.length > 0) break;
        }
        violations.push(...(await checkRestore(machine, pick(random, marks), world)));
      }
      if (world.seed % WEEKS_SHARE === 3) {
        violations.push(...(await playWeeks(world.seed)));
        harness.count("backup weeks", "played");
      }
      if (world.seed % WEEKS_SHARE === 4) {
        violations.push(...(await playForgetting(world.seed)));
        harness.count("backup forgetting", "played");
      }
      for (const { checker, key, detail } of violations) harness.blame(checker, key, detail);
    };
    const blame = (error: unknown): void => {
      if (!(error instanceof BackupError)) throw error;
      machine.kill();
      stopLooking();
      harness.blame("follower", undefined, `the backup cannot be read: ${error.message}`);
    };
    return { judge: () => judge().catch(blame) };
  },
};

interface Following {
  readonly machine: BackupMachine;
  readonly watch: CursorWatch;
}

/** Kills the follower at any of its steps, and starts it again after a while. */
async function killOnce(harness: Harness, machine: BackupMachine): Promise<void> {
  const { world, random } = harness;
  machine.killAt(1 + below(random, STEPS_MAX));
  while (machine.process !== undefined && !harness.isOver) await world.sleep(200);
  if (machine.process !== undefined) return machine.process.disarm();
  await world.sleep(pick(random, [0, 0, 1_000, 5_000, 25_000]));
  machine.start();
}

function checkMark(
  mark: OfferedMark,
  rows: readonly SavedRow[],
  { cluster }: Harness,
  writers: ItemWriters,
  { bucket, history }: RunFacts,
): Violation[] {
  const { incompleteBuckets } = mark.told;
  // An incomplete mark may lack a new bucket that only the silent nodes know (docs/reference/backup.md).
  const mayBeUnknown = (name: string): boolean =>
    incompleteBuckets.length > 0 && !mark.buckets.some((each) => each.name === name);
  const check = (name: string, rule: (contents: Contents) => Violation[]): Violation[] =>
    incompleteBuckets.includes(name) || mayBeUnknown(name) ? [] : rule(contentsIn(rows, name));
  const { timesMinted } = cluster.watch;
  return [
    ...check(bucket.name, (contents) => checkSavedHistory(history, timesMinted, contents, mark)),
    ...[SHELF, SHED, TILL].flatMap((name) =>
      check(name, (contents) => checkItems(writers.itemsOf(name), contents, mark)),
    ),
    ...check(TILL, (contents) => checkReceiptsAddUp(contents, mark)),
    ...check(LEDGER, (contents) => checkBooksAddUp(contents, mark)),
  ];
}

/** The accounts in each book of the workload `transactions` add up to 0. */
function checkBooksAddUp(contents: Contents, times: MarkTimes): Violation[] {
  const sums = new Map<string, number>();
  for (const [key, [text]] of contents) {
    const book = /^(b\d+).a\d$/.exec(key)?.[1];
    if (book) sums.set(book, (sums.get(book) ?? 0) + Number(contentOf(JSON.parse(text!))));
  }
  return [...sums].flatMap(([book, sum]) =>
    sum === 0 ? [] : violationOf(book, times, `has accounts that add up to ${sum}`),
  );
}

/** When nobody writes any more, a whole mark comes that has what a plain backup has, in all buckets. Returns that. */
async function compareWithCluster(
  harness: Harness,
  follower: Following,
): Promise<SavedRow[] | undefined> {
  const { world } = harness;
  const { machine } = follower;
  const read = () => savePlain(harness, machine.directory("/backups/plain"));
  const plain = await harness.insist(undefined, "no plain backup can be read", read, MARK_TRIES);
  const mark = await nextMark(
    harness,
    follower,
    "no whole mark comes",
    (gaps) => gaps.length === 0,
  );
  if (plain === undefined || mark === undefined) return undefined;
  const offsetsMs = harness.cluster.nodes.flatMap(({ clock }) => [...clock.offsetsMs]);
  const latestMs = world.time.nowMs() + Math.max(...offsetsMs);
  const saved = await openBackup(machine.directory());
  const stored = saved.timeline.marks.findLast(({ secondMs }) => secondMs === mark.secondMs)!;
  const byName = (rows: SavedRow[]) => new Map(rows.map((r) => [`${r.bucket} ${r.key}`, r]));
  const [ours, theirs] = [byName(await rowsAt(saved, stored)), byName(plain)];
  for (const [name, { bucket, key }] of new Map([...ours, ...theirs])) {
    const rows = [ours.get(name), theirs.get(name)];
    if (rows.some((row) => row !== undefined && row.expiresAtMs <= latestMs)) continue;
    const [has, should] = rows.map((row) => row?.values.join(" ") ?? "");
    const detail = `the last mark has [${has}] in ${bucket}, and the cluster has [${should}]`;
    if (has !== should) harness.blame("marks", key, detail);
  }
  return plain;
}

/** Undefined if the backup is not complete yet. The next call continues it. */
async function savePlain(harness: Harness, directory: Directory): Promise<SavedRow[] | undefined> {
  const silent = { onContinue: (): void => {}, onProgress: (): void => {} };
  try {
    await saveCluster({
      cluster: new BackupCalls(harness),
      directory,
      acceptLoss: false,
      once: true,
      ...silent,
    });
    const plain = await openBackup(directory);
    return await rowsAt(plain, plain.timeline.newest);
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    return undefined;
  }
}

/** One node that is down does not keep a mark from vouching for the buckets with the usual quorums. */
async function followWithoutOne(harness: Harness, follower: Following): Promise<void> {
  const { world, cluster, random } = harness;
  const node = pick(random, cluster.nodes);
  world.log.add("backup", `stops ${node.id}`);
  node.crash();
  const isGood = (gaps: readonly string[]): boolean =>
    !gaps.includes(SHELF) && !gaps.includes(TILL);
  await nextMark(harness, follower, `no mark comes while only ${node.id} is down`, isGood);
  cluster.bringUp(node);
  await world.sleep(MEET_MS);
}

/** Waits for a mark of the present. `isGood` gets the buckets that it does not vouch for. */
function nextMark(
  harness: Harness,
  { machine, watch }: Following,
  fault: string,
  isGood: (incompleteBuckets: readonly string[]) => boolean,
): Promise<BackupMark | undefined> {
  const nowMs = harness.world.time.monotonicMs();
  // The round of the first one may have begun before the call that has ended it.
  const find = async (): Promise<BackupMark | undefined> => {
    // All owners refuse if the median clock is that of a node which owns nothing, or has just stopped.
    const { cluster } = harness;
    if (!cluster.ring.record.owners.some(({ id }) => cluster.node(id).tellsTime))
      await harness.correctClocks(0);
    return machine.marks.filter(
      (told) => watch.offerOf(told).askedMs > nowMs && isGood(told.incompleteBuckets),
    )[1];
  };
  return harness.insist(undefined, fault, find, MARK_TRIES);
}
