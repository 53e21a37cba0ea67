import { below, pick, type SeededRandom } from "@coterie/core";
import type { FaultKind } from "../faults/fault.ts";
import { PEACEFUL_RING_FAULTS } from "../faults/ring-fault.ts";
import { OWNERS_MIN } from "../faults/ring-order.ts";
import type { Ambush } from "./ambush.ts";
import type { AmbushScene } from "./ambush-scene.ts";
import { COLLECTION_AMBUSHES } from "./collection-ambushes.ts";
import { noPrimary } from "./no-primary-ambush.ts";
import { RING_AMBUSHES } from "./ring-ambushes.ts";
import { sleeper } from "./sleeper-ambush.ts";
import { WRITE_AMBUSHES } from "./write-ambushes.ts";

/** Of the runs with deletes and ring changes, one in this many plays `sleeper`. */
const SLEEPER_SHARE = 6;

/** Draws the ambush that a run plays again and again, from those that make sense for it. */
export function drawAmbush(
  random: SeededRandom,
  {
    deletes = false,
    ringChanges = false,
    regions = false,
  }: { deletes?: boolean; ringChanges?: boolean; regions?: boolean },
): Ambush {
  const goesOn = { deletes, ringChanges };
  const possible = [...RING_AMBUSHES, ...WRITE_AMBUSHES, ...COLLECTION_AMBUSHES].filter(
    ({ needs, bucket }) => {
      // Nodes refuse a bucket with more copies than a region has owners.
      if (regions && (bucket?.n ?? 0) > OWNERS_MIN) return false;
      return needs.length === 0 ? !deletes && !ringChanges : needs.every((need) => goesOn[need]);
    },
  );
  // Ambushes that need both fit no other runs, so they are drawn more often.
  const shares = possible.flatMap((ambush) =>
    Array<Ambush>(Math.max(1, ambush.needs.length ** 2)).fill(ambush),
  );
  const drawn = pick(random, shares);
  // These two are drawn separately, so that they do not change which of the others a run gets.
  if (below(random, NO_PRIMARY_SHARE) === 0) return noPrimary;
  return deletes && ringChanges && below(random, SLEEPER_SHARE) === 1 ? sleeper : drawn;
}

/** One in this many runs plays `noPrimary`, whatever else happens in it. */
const NO_PRIMARY_SHARE = 5;

/**
 * The random faults that a run has besides its ambush. Every second seed has at most ring changes that cost no node. If
 * the ambush changes the bucket, one copy may be all that a write has, so no disk may be lost.
 */
export function faultsBeside(
  { bucket }: Ambush,
  {
    seed,
    faults,
    ringChanges = false,
  }: { seed: number; faults: readonly FaultKind[]; ringChanges?: boolean },
): readonly FaultKind[] {
  const peaceful: readonly FaultKind[] = ringChanges ? PEACEFUL_RING_FAULTS : [];
  if (seed % 2 === 0) return faults.filter((kind) => peaceful.includes(kind));
  return bucket === undefined ? faults : faults.filter((kind) => !LOSSES.includes(kind));
}

const LOSSES: readonly FaultKind[] = [
  "wipe",
  "restore",
  "rollback",
  "rot",
  "refound",
  "ringReplace",
  "ringRemove",
];

/** Plays the ambush again and again until the scene is stopped. */
export async function playAmbush(scene: AmbushScene, { name, play }: Ambush): Promise<void> {
  scene.note(name);
  while (scene.isActive) {
    await scene.sleep(0, 400);
    await play(scene);
    scene.heal();
  }
}
