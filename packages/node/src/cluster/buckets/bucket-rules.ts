import type { RingRecord } from "@coterie/hash-ring";
import { regionsOf } from "@coterie/hash-ring/internal";
import type { QuorumRules } from "@coterie/rebalance";

const RULES = new WeakMap<readonly QuorumRules[], readonly QuorumRules[]>();

/**
 * The numbers of these buckets that decide where data is and how many replicas must be read, each combination once.
 * There may be thousands of buckets, and background work asks for each partition. So the result is remembered for as
 * long as the list is the same object.
 */
export function rulesOf(buckets: readonly QuorumRules[]): readonly QuorumRules[] {
  const known = RULES.get(buckets);
  if (known !== undefined) return known;
  const rules = new Map<string, QuorumRules>();
  for (const { n, rMin, wMin } of buckets) {
    const name = `${n} ${rMin} ${wMin}`;
    if (!rules.has(name)) rules.set(name, { n, rMin, wMin });
  }
  const found = [...rules.values()];
  RULES.set(buckets, found);
  return found;
}

/** Each N of these buckets, once. */
export function replicationFactorsOf(buckets: readonly QuorumRules[]): ReadonlySet<number> {
  return new Set(rulesOf(buckets).map(({ n }) => n));
}

/**
 * What ring changes must know of the linearizable buckets, as of the others: how many replicas each write and each read
 * needs. With several regions, `scanDuties` and `nextStep` take that from the ring record, home by home.
 */
function linearizableQuorumRules({
  linearizable = [],
  owners,
  next,
}: RingRecord): readonly QuorumRules[] {
  if (regionsOf([...owners, ...next]).length > 1) return [];
  return linearizable.map(({ n }) => {
    const majority = Math.floor(n / 2) + 1;
    return { n, rMin: majority, wMin: majority };
  });
}

/** The rules that a ring change must keep: those of the ordinary buckets and of the linearizable ones. */
export function allRulesOf(buckets: readonly QuorumRules[], record: RingRecord): QuorumRules[] {
  return [...rulesOf(buckets), ...linearizableQuorumRules(record)];
}
