import { type Feed, JOURNAL_TICK_MS } from "@coterie/shard-engine";
import type { Core } from "../../cluster/core/core.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import { withoutFeeds } from "./set-feed.ts";

export type JournalMaintenanceParts = Pick<
  Core,
  "clock" | "timers" | "cluster" | "store" | "buckets" | "ringRegister"
>;

/** Between two steps of a long piece of work, the shards belong to clients. */
const STEP_PAUSE_MS = 5;

/**
 * Lets the shards refill, trim and remove their journals, and ends the feeds of dropped buckets. The loop rests while
 * there is neither a journal nor anything left of one. Each new ring and each new lease must start it.
 */
export function journalMaintenance({
  clock,
  timers,
  cluster,
  store,
  buckets,
  ringRegister,
}: JournalMaintenanceParts): PassLoop {
  const isEnded = ({ name, generation }: Feed): boolean => buckets.isDropped(name, generation);
  let tickedAtMs = clock.monotonicMs();
  let isBehind = false;
  return new PassLoop({
    timers,
    pauseMs: () => {
      if (!cluster.hasRing) return undefined;
      if (isBehind) return STEP_PAUSE_MS;
      const hasWork =
        cluster.ring.record.feeds ?? store.lastStats?.some(({ journals }) => journals);
      // Timers can fire up to 1 ms early.
      return hasWork ? JOURNAL_TICK_MS + 1 : undefined;
    },
    pass: async () => {
      const tick = clock.monotonicMs() - tickedAtMs >= JOURNAL_TICK_MS;
      if (tick) tickedAtMs = clock.monotonicMs();
      isBehind = false;
      await store.maintainJournals(tick);
      isBehind = (await store.stats()).some(({ journals }) => journals?.isBehind);
      const { feeds, phase } = cluster.ring.record;
      if (tick && phase === "stable" && feeds?.some(isEnded)) {
        await ringRegister.replaceRecord((record) => withoutFeeds(record, isEnded));
      }
    },
  });
}
