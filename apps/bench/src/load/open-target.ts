import { CoterieError, connect } from "@coterie/client";
import { type BenchPlan, PLAN_DEFAULTS } from "../plan.ts";
import { CoterieTarget } from "./coterie-target.ts";
import type { LoadTarget } from "./load-target.ts";
import { VersionedTarget } from "./versioned-target.ts";

/**
 * Connects to the store that the plan names. `isNew` means that nothing was ever written to the bucket. Rejects if
 * nobody answers. The new client shares what it sees of the keys with `peer`, which has the same plan.
 */
export async function openTarget(
  plan: BenchPlan,
  peer?: LoadTarget,
): Promise<{ readonly target: LoadTarget; readonly isNew: boolean }> {
  const { addresses, callsMax, bucket, tls } = plan;
  // The calls of the load name their own deadline. A short one must not end the run while it connects.
  const timeoutMs = Math.max(plan.timeoutMs, PLAN_DEFAULTS.timeoutMs);
  const store = await connect(addresses, {
    tls,
    timeoutMs,
    connectTimeoutMs: timeoutMs,
    callsMax,
    name: "coterie-bench",
  });
  try {
    const there = (await store.buckets()).find(({ name }) => name === bucket);
    const { mode } = plan;
    if (there !== undefined && there.mode !== mode) {
      const message = `bucket "${bucket}" has mode ${there.mode}, and the load is for ${mode}: name another bucket`;
      throw new CoterieError("MODE_MISMATCH", message);
    }
    const isNew = there === undefined;
    const target =
      mode === "linearizable"
        ? new VersionedTarget(store, plan, peer as VersionedTarget)
        : new CoterieTarget(store, plan, peer as CoterieTarget);
    return { target, isNew };
  } catch (error) {
    store.close();
    throw error;
  }
}
