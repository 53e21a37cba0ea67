import type { NodeId } from "@coterie/core";
import type { LinearizableBucket, RingView } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";

/** How many buckets one sentence names. */
const NAMED_MAX = 20;

const RISKS = {
  keys: "keys that had all their replicas there are lost, and come back only from a backup",
  unproven:
    "the keys that the recovering nodes still have stay. Only what they lack is lost, such as their last writes and deletes, or the keys of a damaged file",
  writes: "recent writes and deletes that only these nodes had are lost",
  local: "`local` writes and deletes that had reached no other node are lost. `each` writes stay",
  feed: "the feed cannot catch up without these nodes, and its cursors can expire if they are given up",
  order:
    "linearizable keys can go back to older values, deleted ones can return, a transaction can lose some of its writes, and a lock can get two holders",
};

interface Losses {
  readonly lost: readonly NodeId[];
  readonly withKeys: readonly NodeId[];
}

/**
 * Says what can happen to which buckets if the data of the `lost` nodes is given up. Safe buckets are not named. Those
 * `withKeys` run and have keys, but cannot prove that they have all.
 */
export function bucketsAtRisk(
  ring: RingView,
  { lost, withKeys }: Losses,
  buckets: readonly (Pick<Bucket, "name" | "n" | "wMin"> | LinearizableBucket)[],
): string[] {
  if (lost.length === 0) return [];
  const names = new Map<string, string[]>();
  const known = new Map<string, ReadonlySet<string>>();
  for (const bucket of buckets) {
    const isOrdinary = "wMin" in bucket;
    const placement = isOrdinary ? `${bucket.n} ${bucket.wMin}` : `${bucket.n}/${bucket.home}`;
    const risks =
      known.get(placement) ??
      (isOrdinary
        ? risksOf(ring, { lost, withKeys }, bucket, RISKS.writes)
        : risksOf(
            ring.atHome(bucket.home),
            { lost, withKeys },
            { n: bucket.n, wMin: Math.floor(bucket.n / 2) + 1 },
            RISKS.order,
          ));
    known.set(placement, risks);
    const hasFeed = ring.record.feeds?.some(({ name }) => name === bucket.name);
    for (const risk of hasFeed && risks.size > 0 ? [...risks, RISKS.feed] : risks) {
      if (!names.has(risk)) names.set(risk, []);
      names.get(risk)!.push(bucket.name);
    }
  }
  return [...names].map(([risk, all]) => {
    const more = all.length > NAMED_MAX ? ` and ${all.length - NAMED_MAX} more` : "";
    return `${all.sort().slice(0, NAMED_MAX).join(", ")}${more}: ${risk}`;
  });
}

/** A write is at risk if a whole quorum is lost in each region that it waited for. */
function risksOf(
  ring: RingView,
  { lost, withKeys }: Losses,
  { n, wMin }: Pick<Bucket, "n" | "wMin">,
  ofLostQuorums: string,
): ReadonlySet<string> {
  const isLost = (id: NodeId): boolean => lost.includes(id);
  const hasLostQuorum = (group: readonly NodeId[]): boolean =>
    group.filter(isLost).length >= Math.min(wMin, group.length);
  const risks = new Set<string>();
  for (let partition = 0; partition < ring.record.partitions; partition++) {
    const groups = ring.readGroups(partition, n);
    const replicas = groups.flat();
    const isAllLost = replicas.every(isLost);
    if (isAllLost && !replicas.some((id) => withKeys.includes(id))) risks.add(RISKS.keys);
    else if (isAllLost && ofLostQuorums === RISKS.writes) risks.add(RISKS.unproven);
    else if (groups.every(hasLostQuorum)) risks.add(ofLostQuorums);
    else if (groups.some(hasLostQuorum)) risks.add(RISKS.local);
  }
  if (risks.size > 1) risks.delete(RISKS.local);
  return risks;
}
