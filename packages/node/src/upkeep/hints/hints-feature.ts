import type { Core } from "../../cluster/core/core.ts";
import type { Feature } from "../../cluster/core/feature.ts";
import { Handoff } from "./handoff.ts";

export interface HintsFeature extends Feature {
  readonly handoff: Handoff;
}

/** Keeps the copies that a replica has missed, and delivers them. */
export function hintsFeature(core: Core): HintsFeature {
  const handoff = new Handoff(core);
  core.replicas.onMissed = (node, rowKey, versions, era) =>
    handoff.keepHint(node, rowKey, versions, era);
  return {
    handoff,
    work: [handoff],
    // Hints may now belong to other primaries, and a node that leaves must deliver the hints that it keeps.
    onRing: () => handoff.passNow(),
    onPeerUp: () => handoff.passNow(),
  };
}
