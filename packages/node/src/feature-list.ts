import { type OperatorsFeature, operatorsFeature } from "./api/operators/operators-feature.ts";
import type { Core } from "./cluster/core/core.ts";
import {
  bucketsFeature,
  membersFeature,
  ringFeature,
  storageFeature,
} from "./cluster/core/core-features.ts";
import { type Answerers, answerersOf, type Feature } from "./cluster/core/feature.ts";
import { type StartFeature, type StartHooks, startFeature } from "./cluster/start/start-feature.ts";
import { backupFeature } from "./features/backup/backup-feature.ts";
import { cutsFeature } from "./features/backup/cut/cuts-feature.ts";
import { type FeedFeature, feedFeature } from "./features/feed/feed-feature.ts";
import { indexesFeature } from "./features/indexes/indexes-feature.ts";
import {
  type LinearizableFeature,
  linearizableFeature,
} from "./linearizable/linearizable-feature.ts";
import { type RequestsFeature, requestsFeature } from "./requests/requests-feature.ts";
import { collectionFeature } from "./upkeep/collection/collection-feature.ts";
import { hintsFeature } from "./upkeep/hints/hints-feature.ts";
import { repairFeature } from "./upkeep/repair/repair-feature.ts";
import { ringChangesFeature } from "./upkeep/ring-changes/ring-changes-feature.ts";

/** The features of a node, and those of them that the node itself uses. */
export interface Features {
  readonly list: readonly Feature[];
  /** Those of the list that may work at present. */
  readonly running: () => readonly Feature[];
  readonly answerers: Answerers;
  readonly start: StartFeature;
  readonly linearizable: LinearizableFeature;
  readonly requests: RequestsFeature;
  readonly feed: FeedFeature;
  readonly operators: OperatorsFeature;
}

export function featuresOf(core: Core, hooks: StartHooks): Features {
  const start = startFeature(core, hooks);
  const hints = hintsFeature(core);
  const linearizable = linearizableFeature(core);
  const ringChanges = ringChangesFeature(core, hints, linearizable);
  const repair = repairFeature(core, linearizable);
  const collection = collectionFeature(core, hints, ringChanges);
  const requests = requestsFeature(core, hints, collection, linearizable);
  const feed = feedFeature(core, linearizable);
  const backup = backupFeature(core, linearizable, feed, ringChanges);
  const operators = operatorsFeature(core, {
    ...start,
    ...hints,
    ...linearizable,
    ...ringChanges,
    ...repair,
    ...collection,
    ...requests,
    ...feed,
    ...backup,
  });
  // Features are loaded, started, notified and stopped in this order.
  const list = [
    start,
    ringFeature(core),
    ringChanges,
    // The features above have started before the first member is dialled.
    membersFeature(core),
    storageFeature(core),
    hints,
    repair,
    linearizable,
    bucketsFeature(core),
    feed,
    backup,
    cutsFeature(core),
    indexesFeature(core),
    collection,
    requests,
    operators,
  ] as const;
  const early = list.filter(({ runsBeforeRaise }) => runsBeforeRaise);
  const running = (): readonly Feature[] => (core.cluster.isRaised ? list : early);
  return {
    list,
    running,
    answerers: answerersOf(list),
    start,
    linearizable,
    requests,
    feed,
    operators,
  };
}
