import { BucketMode } from "@coterie/wire";
import type { OptionalWorkload } from "../workload.ts";
import { BucketOperator, TENANT } from "./bucket-operator.ts";
import { DAY_MS, LifecycleClient } from "./lifecycle-client.ts";
import { NewBuckets } from "./new-buckets.ts";
import { TenantKeys } from "./tenant-keys.ts";
import { SESSIONS, TouchedSessions } from "./touched-sessions.ts";

/** Clients that touch sessions, race for new buckets, or use a bucket that an operator drops, creates and changes. */
export const lifecycle: OptionalWorkload = {
  help: "more clients touch sessions, and an operator drops, creates and changes a bucket that is in use",
  stream: 19 * 2 ** 48,
  async begin(harness, { options, areClocksRight }) {
    await harness.createBucket(SESSIONS.name, SESSIONS.mode, SESSIONS);
    await harness.createBucket(TENANT, SESSIONS.mode, { ...SESSIONS, ttlMs: DAY_MS });
    const app = options.sdk && (await harness.startProcess("tenant-app"));
    const modes = [BucketMode.SIBLINGS, BucketMode.LWW];
    if (options.linearizable) modes.push(BucketMode.LINEARIZABLE, BucketMode.LINEARIZABLE);
    const client = new LifecycleClient(harness, "life");
    const operator = new BucketOperator(harness, client, modes);
    const sessions = new TouchedSessions(harness, client);
    const keys = new TenantKeys(harness, client, operator);
    harness.repeat(50 * 2 ** (harness.world.seed % 4), () => operator.act());
    const newBuckets = new NewBuckets(harness, client, modes);
    harness.repeat(500, () => newBuckets.race());
    harness.repeat(200, () => sessions.beginAndEnd());
    harness.repeat(200, () => keys.putInAnyGeneration());
    if (app) {
      harness.disturb(app);
      harness.repeat(120, () => keys.useSdk(app.store));
    }
    // Two of each, because one often waits for a node that is away.
    for (let i = 0; i < 2; i++) {
      harness.repeat(80, () => sessions.touch());
      harness.repeat(120, () => keys.put());
      harness.repeat(120, () => keys.get());
    }
    return {
      isPromised: (operation) => keys.isPromised(operation),
      judge: () => {
        newBuckets.judge();
        return harness.until(Promise.all([sessions.judge(areClocksRight), keys.judge()]));
      },
    };
  },
};
