import { CoterieError, type Leadership, type Lock, type Store } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import { checkLocks, type Tenure } from "../checkers/locks.ts";
import { COUNTERS_BUCKET, CounterLoad } from "./counter-load.ts";
import { ExpiringKeys } from "./expiring-keys.ts";
import type { Harness } from "./harness.ts";
import { RecordedClient } from "./recorded-client.ts";
import { orError, SingleWrites } from "./single-writes.ts";
import type { OptionalWorkload } from "./workload.ts";

const BUCKETS = [
  ["sdk-siblings", "siblings"],
  ["sdk-lww", "lww"],
  ["sdk-types", "types"],
  ["locks", "linearizable"],
  ["elections", "linearizable"],
] as const;
const THINK_MS = 300;
/** Each client stops after this many turns, so that runs of many virtual minutes stay cheap. */
const STEPS_MAX = 40;
const LEASE_MS = 3_000;
/** In every third seed, two calls make the second process busy, and its answers become slow. */
const BUSY = { inFlightMax: 24, afterMs: 1_500, delayMsMax: 120 };

/** Two processes that use every kind of bucket, a lock and an election through the SDK, over unreliable connections. */
export const sdk: OptionalWorkload = {
  help: "more clients use all kinds of buckets, locks and elections through the SDK, over unreliable connections",
  stream: 15 * 2 ** 49,
  isDue: ({ options }) => options.expiry === true,
  async begin(harness, facts) {
    const { world, random } = harness;
    const { regions } = world.geography;
    const { expiry } = facts.options;
    for (const [name, mode] of BUCKETS) await harness.createBucket(name, mode);
    if (expiry) await harness.createBucket(COUNTERS_BUCKET, "types");
    const first = await harness.startProcess("sdk1", { region: regions[0] });
    const isBusy = world.seed % 3 === 0;
    const second = await harness.startProcess("sdk2", {
      region: regions.at(-1),
      ...(isBusy && { inFlightMax: BUSY.inFlightMax }),
    });
    if (isBusy) world.time.after(BUSY.afterMs, () => second.slowDownAnswers(BUSY.delayMsMax));
    const stores = [first.store, second.store];
    const farStore = regions.length > 0 ? second.store : undefined;
    const parts = { ...facts, world, random, farStore, log: world.log };
    const writes = new SingleWrites(parts);
    const tenures: Tenure[] = [];
    const steps = stores.flatMap((store, i) => {
      const write = (): Promise<void> => writes.writeOne(store, stores[1 - i]!);
      const client = new RecordedClient({
        ...parts,
        store,
        clock: world.time,
        name: `sdk${i + 1}`,
      });
      const share = (): Promise<void> => client.act(`k${below(random, 2)}`);
      const hold = (): Promise<void> => lead(harness, store, tenures);
      const job = (): Promise<void> => runShortJob(harness, store, tenures);
      return [write, write, write, hold, job, ...(facts.keepsDeletes ? [share] : [])];
    });
    const expiring = expiry && new ExpiringKeys(parts);
    if (expiring) steps.push(...[...stores, ...stores].map((store) => () => expiring.act(store)));
    const limits = { timeoutMs: 3_000, stepsMax: STEPS_MAX };
    const counters = expiry && new CounterLoad({ ...parts, ...limits, stores, timers: world.time });
    if (counters) harness.run(harness.ended.then(() => counters.stop()));
    for (const step of steps) {
      if (facts.isLong) harness.repeat(5 * THINK_MS, step);
      else harness.run(takeTurns(harness, step));
    }
    for (const process of [first, second]) harness.disturb(process);
    return {
      async judge() {
        const wrong = await harness.until(writes.judge(first.store));
        if (counters && expiring) {
          await harness.until(expiring.readAll(first.store));
          const { owners } = harness.cluster.ring.record;
          wrong.push(
            ...expiring.violations,
            ...(await harness.until(counters.judge(owners.length))),
          );
        }
        harness.violations.push(...wrong, ...checkLocks(tenures));
      },
    };
  },
};

async function takeTurns(harness: Harness, step: () => Promise<void>): Promise<void> {
  const { world, random } = harness;
  for (let steps = 0; steps < STEPS_MAX && !harness.isOver; steps++) {
    await world.sleep(below(random, THINK_MS));
    await step();
  }
}

/**
 * A job that lives shorter than the lease that it wants. If it gets the lease, it crashes half of the time. So the next
 * holder depends on the age that the nodes tell.
 */
async function runShortJob(harness: Harness, store: Store, tenures: Tenure[]): Promise<void> {
  const { world, random } = harness;
  const key = pick(random, ["lock", "job"]);
  const life = new AbortController();
  world.time.after(LEASE_MS / 3, () => life.abort());
  const lease = store.lease(key);
  const beganMs = world.time.monotonicMs();
  const term = await orError(lease.take({ ttlMs: LEASE_MS, waitMs: 0, signal: life.signal }));
  if (term instanceof CoterieError) return;
  const { token, validMs } = term;
  const tenure = { key, token, fromMs: world.time.monotonicMs(), untilMs: beganMs + validMs };
  tenures.push(tenure);
  world.log.add("sdk", `holds token ${token} for a short job`, key);
  if (below(random, 2) === 0) return;
  tenure.untilMs = tenure.fromMs;
  await orError(lease.release(token));
}

/** Takes the lock or leads the election for a while. */
async function lead(harness: Harness, store: Store, tenures: Tenure[]): Promise<void> {
  const { world, random } = harness;
  const key = pick(random, ["lock", "election"]);
  const held = await orError<Lock | Leadership>(
    key === "lock"
      ? store.lock(key, { ttlMs: LEASE_MS, waitMs: 2 * LEASE_MS })
      : store.election(key, { ttlMs: LEASE_MS }).campaign("", { waitMs: 2 * LEASE_MS }),
  );
  if (held instanceof CoterieError || held.signal.aborted) return;
  const fromMs = world.time.monotonicMs();
  const tenure: Tenure = { key, token: held.token, fromMs, untilMs: Number.POSITIVE_INFINITY };
  tenures.push(tenure);
  world.log.add("sdk", `holds token ${held.token}`, key);
  held.signal.addEventListener("abort", () => {
    tenure.untilMs = world.time.monotonicMs();
  });
  await world.sleep(below(random, pick(random, [THINK_MS, 2 * LEASE_MS])));
  await held[Symbol.asyncDispose]();
}
