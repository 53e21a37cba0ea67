import { pick } from "@coterie/core";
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
import { Follower, type Mark } from "./follower.ts";
import { ItemWriters, SHED, SHELF, TILL } from "./item-writers.ts";
import { checkRestore } from "./restore.ts";
import type { SavedRows } from "./saved-rows.ts";

/** The first feature level with backups that follow. */
const FEATURE_LEVEL = 6;
const MARK_TRIES = { tries: 120, pauseMs: 500 };
/** The time in which a node that has started meets the others. */
const MEET_MS = 3_000;

/** A backup follows the cluster. All its marks are checked, and one of them is restored. */
export const backup: OptionalWorkload = {
  help: "a backup follows the cluster and is killed; its marks are checked, and one is restored",
  stream: 127 * 2 ** 46,
  endsWithFaults: true,
  async begin(harness, facts) {
    const { world, cluster, random } = harness;
    const writers = new ItemWriters(harness, facts.areClocksRight);
    await writers.begin();
    const follower = new Follower(harness);
    const stopLooking = keepLooking(world, () => follower.losses.look());
    const following = follower.run().finally(stopLooking);
    return {
      async judge() {
        if ((cluster.ring.record.featureLevel ?? 1) >= FEATURE_LEVEL) {
          await harness.until(compareWithCluster(harness, follower));
          await harness.until(followWithoutOne(harness, follower));
        }
        follower.stop();
        await harness.until(following);
        const faults = follower.marks.map((mark) => checkMark(mark, harness, writers, facts));
        // Later marks mostly repeat the fault of the first.
        const violations = faults.find((found) => found.length > 0) ?? [];
        if (follower.marks.length > 0)
          violations.push(...(await checkRestore(pick(random, follower.marks), world)));
        for (const { checker, key, detail } of violations) harness.blame(checker, key, detail);
      },
    };
  },
};

function checkMark(
  mark: Mark,
  { cluster }: Harness,
  writers: ItemWriters,
  { bucket, history }: RunFacts,
): Violation[] {
  const check = (name: string, rule: (contents: Contents) => Violation[]): Violation[] =>
    mark.told.incompleteBuckets.includes(name) ? [] : rule(mark.saved.contentsOf(name));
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

/** When nobody writes any more, a whole mark comes that has what a plain backup has, in all buckets. */
async function compareWithCluster(harness: Harness, follower: Follower): Promise<void> {
  const { world } = harness;
  const read = async (): Promise<SavedRows | undefined> => {
    let { tries } = MARK_TRIES;
    return new BackupCalls(harness).base(async () => tries-- > 0);
  };
  const plain = await read();
  const mark = await nextMark(
    harness,
    follower,
    "no whole mark comes",
    (gaps) => gaps.length === 0,
  );
  if (plain === undefined) harness.blame("answers", undefined, "no plain backup can be read");
  if (plain === undefined || mark === undefined) return;
  const offsetsMs = harness.cluster.nodes.flatMap(({ clock }) => [...clock.offsetsMs]);
  const latestMs = world.time.nowMs() + Math.max(...offsetsMs);
  const byName = ({ rows }: SavedRows) => new Map(rows.map((r) => [`${r.bucket} ${r.key}`, r]));
  const [ours, theirs] = [byName(mark.saved), byName(plain)];
  for (const [name, { bucket, key }] of new Map([...ours, ...theirs])) {
    const rows = [ours.get(name), theirs.get(name)];
    if (rows.some((row) => row !== undefined && row.expiresAtMs <= latestMs)) continue;
    const [saved, stored] = rows.map((row) => row?.values.join(" ") ?? "");
    const detail = `the last mark has [${saved}] in ${bucket}, and the cluster has [${stored}]`;
    if (saved !== stored) harness.blame("marks", key, detail);
  }
}

/** One node that is down does not keep a mark from vouching for the buckets with the usual quorums. */
async function followWithoutOne(harness: Harness, follower: Follower): Promise<void> {
  const { world, cluster, random } = harness;
  const { ring } = cluster;
  // Two owners have no majority without one.
  if (ring.regions.some((region) => ring.inRegion(region).record.owners.length < 3)) return;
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
  { marks }: Follower,
  fault: string,
  isGood: (incompleteBuckets: readonly string[]) => boolean,
): Promise<Mark | undefined> {
  const nowMs = harness.world.time.monotonicMs();
  // The round of the first one may have begun before the call that has ended it.
  const find = async (): Promise<Mark | undefined> =>
    marks.filter(({ askedMs, told }) => askedMs > nowMs && isGood(told.incompleteBuckets))[1];
  return harness.insist(undefined, fault, find, MARK_TRIES);
}
