import type { Core } from "../../cluster/core/core.ts";
import type { Answering } from "../../cluster/core/feature.ts";
import type { HintsFeature } from "../hints/hints-feature.ts";
import type { RingChangesFeature } from "../ring-changes/ring-changes-feature.ts";
import { CollectionLeader } from "./collection-leader.ts";
import { CollectionParticipant } from "./collection-participant.ts";
import { EraSync } from "./era-sync.ts";
import { ExpiredValueRemover } from "./expired-value-remover.ts";

export interface CollectionFeature extends Answering<"collection"> {
  readonly eraSync: EraSync;
  readonly collectionLeader: CollectionLeader;
}

/** Removes for good what was deleted. */
export function collectionFeature(
  core: Core,
  { handoff }: HintsFeature,
  { leftoverRemover }: RingChangesFeature,
): CollectionFeature {
  const eraSync = new EraSync(core);
  const collectionParticipant = new CollectionParticipant({
    ...core,
    eraSync,
    drainHints: () => handoff.drain(),
    leftovers: () => leftoverRemover.report().partitions,
  });
  const collectionLeader = new CollectionLeader({ ...core.config.collection, ...core, eraSync });
  return {
    eraSync,
    collectionLeader,
    work: [
      { start: ({ isFounding }) => eraSync.start(isFounding), stop: () => eraSync.stop() },
      collectionLeader.loop,
      new ExpiredValueRemover({ ...core.config.collection, ...core, collectionLeader }).loop,
    ],
    onRing: (record) => eraSync.onRing(record),
    answers: { collection: (request) => collectionParticipant.answer(request) },
  };
}
