import { sleep } from "@coterie/core";
import type { ShardStats } from "@coterie/shard-engine";
import type { Verification } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";

/** A step that fails goes past the damage, so many fail in a row only if the shard cannot work at all. */
const FAILURES_MAX = 100_000;

/**
 * Makes each shard read all its data now, as its scrub does once a day, and keeps `progress` up to date. While clients
 * are active, they get at least half of a shard's time. Returns why a shard could not finish, if one could not.
 */
export async function verifyStore(
  { store, clock, timers, isQuiet }: CoreWith<"store" | "isQuiet">,
  progress: Verification,
  isStopped: () => boolean,
): Promise<string | undefined> {
  const before = await store.stats();
  const shares = before.map(() => 0);
  const verifyShard = async (shard: number): Promise<string | undefined> => {
    for (let steps = 0, failures = 0; shares[shard]! < 1 && !isStopped(); steps++) {
      const beganMs = clock.monotonicMs();
      // Partition p is in shard p modulo the number of shards.
      const answer = await store.ask(shard, "verify", { begin: steps === 0 });
      if (answer.type === "verified") [shares[shard], failures] = [answer.share, 0];
      else if (answer.reason !== "storage" || steps === 0 || ++failures > FAILURES_MAX)
        return answer.detail;
      progress.share = shares.reduce((sum, share) => sum + share) / shares.length;
      await sleep(timers, isQuiet() ? 0 : clock.monotonicMs() - beganMs);
    }
    return undefined;
  };
  const failures = await Promise.all(before.map(({ shard }) => verifyShard(shard)));
  const after = await store.stats();
  // Damaged rows that were known before are found again, too.
  const known = before.reduce((sum, { suspectRows }) => sum + suspectRows, 0);
  progress.damageFound = damageFoundIn(after) - damageFoundIn(before) + known;
  return failures.find((failure) => failure !== undefined);
}

function damageFoundIn(shards: readonly ShardStats[]): number {
  return shards.reduce((sum, { damageFound = 0 }) => sum + damageFound, 0);
}
