import { type OperatorsFeature, wireOperators } from "./api/operators/wire-operators.ts";
import type { Core } from "./cluster/core/core.ts";
import { type Answerers, answerersOf, type Feature } from "./cluster/core/feature.ts";
import { wireBuckets, wireMembers, wireRing, wireStorage } from "./cluster/core/wire-core.ts";
import { type StartFeature, type StartHooks, wireStart } from "./cluster/start/wire-start.ts";
import { wireCuts } from "./features/backup/cut/wire-cuts.ts";
import { wireBackup } from "./features/backup/wire-backup.ts";
import { type FeedFeature, wireFeed } from "./features/feed/wire-feed.ts";
import { wireIndexMaintenance } from "./features/indexes/index-maintenance.ts";
import { wireQueries } from "./features/indexes/wire-queries.ts";
import { type LinearizableFeature, wireLinearizable } from "./linearizable/wire-linearizable.ts";
import { type RequestsFeature, wireRequests } from "./requests/wire-requests.ts";
import { wireCollection } from "./upkeep/collection/wire-collection.ts";
import { wireHints } from "./upkeep/hints/wire-hints.ts";
import { wireRepair } from "./upkeep/repair/wire-repair.ts";
import { wireRingChanges } from "./upkeep/ring-changes/wire-ring-changes.ts";

/** The features of a node, and those of them that the node itself uses. */
export interface Features {
  readonly list: readonly Feature[];
  readonly answerers: Answerers;
  readonly start: StartFeature;
  readonly linearizable: LinearizableFeature;
  readonly requests: RequestsFeature;
  readonly feed: FeedFeature;
  readonly operators: OperatorsFeature;
}

export function wireFeatures(core: Core, hooks: StartHooks): Features {
  const start = wireStart(core, hooks);
  const hints = wireHints(core);
  const linearizable = wireLinearizable(core);
  const ringChanges = wireRingChanges(core, hints, linearizable);
  const repair = wireRepair(core, linearizable);
  const collection = wireCollection(core, hints, ringChanges);
  const requests = wireRequests(core, hints, collection, linearizable);
  const feed = wireFeed(core, linearizable);
  const backup = wireBackup(core, linearizable, feed, ringChanges);
  const operators = wireOperators(core, {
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
    wireRing(core),
    ringChanges,
    // The features above have started before the first member is dialled.
    wireMembers(core),
    wireStorage(core),
    hints,
    repair,
    linearizable,
    wireBuckets(core),
    feed,
    backup,
    wireCuts(core),
    wireIndexMaintenance(core),
    wireQueries(core),
    collection,
    requests,
    operators,
  ] as const;
  return { list, answerers: answerersOf(list), start, linearizable, requests, feed, operators };
}
