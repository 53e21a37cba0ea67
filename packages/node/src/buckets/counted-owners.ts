import type { Owner } from "@coterie/hash-ring";
import { ownersIn } from "@coterie/hash-ring/internal";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";

/**
 * The old or new owners of whom a majority must know a bucket. A region does not count once `ring force` has given up
 * all its owners. It can be removed only when it is the home of no bucket, so a drop must be possible without it.
 */
export function countedOwners(
  { ring, givenUp }: Pick<InstalledRing, "ring" | "givenUp">,
  side: "owners" | "next" = "owners",
): readonly Owner[] {
  const owners = ring?.record[side] ?? [];
  if (owners[0]?.region === undefined || givenUp.size === 0) return owners;
  return owners.filter(({ region }) =>
    ownersIn(owners, region!).some(({ id }) => !givenUp.has(id)),
  );
}
