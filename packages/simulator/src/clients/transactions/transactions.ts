import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import { LEADER_STEPS, nextSenderOf, unfinishedOn } from "../../cluster/transaction-steps.ts";
import { keepLooking } from "../feed/expiry-causes.ts";
import type { Harness } from "../harness.ts";
import type { SdkProcess } from "../sdk-process.ts";
import type { OptionalWorkload } from "../workload.ts";
import { LEDGER, Ledger } from "./ledger.ts";
import { LedgerClient } from "./ledger-client.ts";
import { LedgerFollower } from "./ledger-follower.ts";

const CLIENTS = 5;
/** A run waits for its share of calls, but no longer than this for each. Under some faults, most calls time out. */
const CALL_MS = 50;
const LAST_TRIES = { tries: 120 };
/** Longer than the age at which upkeep finishes a transaction, and several of its passes. */
const UPKEEP_TRIES = { tries: 60, pauseMs: 1_000 };
const PAIRS = "pairs";

/** Transactions, single calls, pages and the feed on the same keys of a linearizable bucket, all through the SDK. */
export const transactions: OptionalWorkload = {
  help: "more clients use transactions, pages and the feed of a linearizable bucket, while leaders die",
  stream: 109 * 2 ** 46,
  endsWithFaults: true,
  async begin(harness, { areClocksRight, mayCrash }) {
    const { world, cluster, random } = harness;
    const { regions } = world.geography;
    const home = regions.length > 0 ? pick(random, [...cluster.ring.regions, "all"]) : undefined;
    await harness.createBucket(LEDGER, "linearizable", {}, home);
    // With more time than a rival waits for, it outlasts a dead leader. With less, more calls end in doubt.
    const storeOptions = { timeoutMs: pick(random, [1_000, 2_500, 5_000]) };
    const processes: SdkProcess[] = [];
    for (const [i, name] of ["bank1", "bank2"].entries())
      processes.push(await harness.startProcess(name, { region: regions.at(-i), storeOptions }));
    const stores = processes.map(({ store }) => store);
    const buckets = stores.map((store) => store.bucket<string>(LEDGER, { mode: "linearizable" }));
    const ledger = new Ledger(harness, areClocksRight);
    const follower = new LedgerFollower(harness, ledger, buckets, home);
    // In the other seeds, the feed is enabled amid faults.
    if (below(random, 4) > 0) await harness.until(follower.poll().then(() => follower.poll()));
    await world.run(1);
    const clients = Array.from(
      { length: CLIENTS },
      (_, i) => new LedgerClient(i, harness, ledger, buckets),
    );
    const pauseMsMax = pick(random, [100, 400, 400]);
    for (const client of clients) harness.repeat(pauseMsMax, () => client.act());
    harness.repeat(1_000, () => follower.poll());
    const stopLooking = keepLooking(world, () => follower.look());
    if (below(random, 2) === 0) harness.disturb(processes[0]!);
    let isAtWork = false;
    if (mayCrash && below(random, 3) > 0)
      harness.repeat(3_000, () => strikeLeader(harness, () => isAtWork));
    if (below(random, 3) === 0) {
      for (const store of stores) harness.repeat(600, () => usePair(harness, store, home));
      harness.repeat(4_000, () => harness.call("drop", stores[1]!.dropBucket(PAIRS)));
    }
    return {
      async work(operations) {
        isAtWork = true;
        const untilMs = ledger.nowMs + operations * CALL_MS;
        while (harness.calls < operations && ledger.nowMs < untilMs) await world.sleep(100);
      },
      judge: () =>
        harness.until(judge(harness, ledger, clients[1]!, follower).finally(stopLooking)),
    };
  },
};

/**
 * Kills or pauses the next node that sends some step: before the step arrives, or a moment later. It waits for
 * `isAtWork`, because the workloads that begin after this one need all nodes to create their buckets.
 */
async function strikeLeader(harness: Harness, isAtWork: () => boolean): Promise<void> {
  const { world, cluster, random } = harness;
  const step = pick(random, LEADER_STEPS);
  const leader = await Promise.race([nextSenderOf(step, cluster.nodes), world.sleep(2_000)]);
  const afterMs = pick(random, [0, 0, 1, 5]);
  if (afterMs > 0) await world.sleep(afterMs);
  if (!isAtWork() || harness.isOver || !leader?.isRunning || leader.isPaused) return;
  const how = pick(random, ["killed", "killed", "paused"]);
  world.log.add("nemesis", `${leader.id} is ${how} at its step "${step}"`);
  harness.count(`ledger leader at ${step}`, how);
  if (how === "paused") leader.pause();
  else leader.crash(below(random, 4) === 0);
  await world.sleep(pick(random, [50, 500, 2_500]));
  if (leader.isPaused) leader.resume();
  cluster.bringUp(leader);
}

/** Two keys always have the same value, in a bucket that is dropped again and again. To open it creates it anew. */
async function usePair(harness: Harness, store: Store, home: string | undefined): Promise<void> {
  const definition = home === undefined ? {} : { home };
  const bucket = store.bucket<number>(PAIRS, { mode: "linearizable", definition });
  const value = below(harness.random, 2) === 0 ? harness.calls : undefined;
  const work = bucket.transact(async (tx) => {
    const pair = [await tx.get("left"), await tx.get("right")];
    if (value !== undefined) for (const key of ["left", "right"]) tx.put(key, value);
    return pair;
  });
  const pair = await harness.call("pair", work, "left");
  harness.count("ledger pair", pair instanceof CoterieError ? "failed" : "ok");
  if (!(pair instanceof CoterieError) && pair[0] !== pair[1])
    harness.blame("serializable", "left", `a transaction reads the pair ${JSON.stringify(pair)}`);
}

async function judge(
  harness: Harness,
  ledger: Ledger,
  client: LedgerClient,
  follower: LedgerFollower,
): Promise<void> {
  const { cluster } = harness;
  // Nobody reads meanwhile, so upkeep alone must finish what dead leaders have left.
  for (let { tries } = UPKEEP_TRIES; tries > 0 && unfinishedOn(cluster.nodes).length > 0; tries--)
    await harness.world.sleep(UPKEEP_TRIES.pauseMs);
  for (const left of unfinishedOn(cluster.nodes)) harness.blame("intents", undefined, left);
  const insist = (key: string | undefined, fault: string, attempt: () => Promise<boolean>) =>
    harness.insist(key, fault, attempt, LAST_TRIES);
  for (const book of ledger.books) {
    await insist(book.group, "its keys cannot be read", () => client.audit(book, book.keys));
    await insist(book.group, "its pages cannot be read", () => client.browse(book));
  }
  await insist(undefined, "a consumer does not catch up", () => follower.poll());
  ledger.judge();
}
