// The checkers of further clients expect that all strict calls see each other. With regions, that holds because each
// of these calls has a quorum in the first region: it is `local` there, and `each` anywhere else.

import type { Store } from "@coterie/client/core";
import type { ClientCall } from "@coterie/wire";
import { Regions } from "@coterie/wire";
import type { World } from "../world/world.ts";

/** Turns a strict call to a node outside the first region into an `each` call. */
export function includeFirstRegion(
  { geography }: World,
  address: string,
  { body: { value } }: ClientCall,
): void {
  if (geography.regionOf(address) === geography.regions[0]) return;
  if (value !== undefined && "strict" in value && value.strict)
    Object.assign(value, { regions: Regions.EACH });
}

/** The option of a call that every strict one must see, whichever node gets it. */
export function inEachRegion({ geography }: World): { readonly regions?: "each" } {
  return geography.regions.length > 0 ? { regions: "each" } : {};
}

/** The options of a strict call through the SDK. `farStore` is outside the first region. */
export function strictCallOf(
  store: Store,
  farStore: Store | undefined,
): { readonly strict: true; readonly regions?: "each" } {
  return store === farStore ? { strict: true, regions: "each" } : { strict: true };
}
