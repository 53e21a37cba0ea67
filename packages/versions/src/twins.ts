import { compareDots } from "@coterie/vector-clock/internal";
import type { Version } from "./version.ts";

/**
 * Groups the versions of one operation. There are several if a retry was minted by a coordinator that had not
 * seen the first attempt. The version with the lowest dot represents the operation, and the others are its
 * `twins`.
 *
 * Twins cannot be dropped. Let d1 and d2 be one operation, and let e replace d1 where only d1 was known. If d2 were
 * dropped as a copy of d1, then (d1 ∪ d2) ∪ e would be {e}, because e covers d1. But d1 ∪ e is {e}, and if d2 is merged
 * after that, nothing shows that it is a copy of d1: the result is {d2, e}. So replicas that merge in different orders
 * would differ. With twins, each dot is present or gone on its own, as in any dotted version vector set.
 */
export function collapseTwins(flat: readonly Version[]): readonly Version[] {
  if (isWithoutTwins(flat)) return flat;
  const groups = new Map<string, Version[]>();
  for (const version of flat) {
    const group = groups.get(version.operationId);
    if (group === undefined) groups.set(version.operationId, [version]);
    else group.push(version);
  }
  // The spread must not come first, or V8 makes a new shape for every version.
  const collapsed: readonly Version[] = Array.from(groups.values(), ([lowest, ...twins]) =>
    twins.length === 0 ? lowest! : { twins, ...lowest! },
  );
  flatOf.set(collapsed, flat);
  return collapsed;
}

/** A row that was read is often merged next, so the ungrouped form is cached. */
const flatOf = new WeakMap<readonly Version[], readonly Version[]>();

/** Rows have few siblings, and hardly ever two of one operation. Creating a map for each row would be slow. */
function isWithoutTwins(flat: readonly Version[]): boolean {
  if (flat.length > 16)
    return new Set(flat.map((version) => version.operationId)).size === flat.length;
  for (let i = 1; i < flat.length; i++) {
    for (let j = 0; j < i; j++) if (flat[i]!.operationId === flat[j]!.operationId) return false;
  }
  return true;
}

/** The inverse of `collapseTwins`: returns every dot's version on its own, ascending by dot. */
export function expandTwins(siblings: readonly Version[]): readonly Version[] {
  if (siblings.every((version) => version.twins === undefined)) return siblings;
  const known = flatOf.get(siblings);
  if (known !== undefined) return known;
  const flat: Version[] = [];
  for (const { twins, ...version } of siblings) flat.push(version, ...(twins ?? []));
  return flat.sort((a, b) => compareDots(a.dot, b.dot));
}
