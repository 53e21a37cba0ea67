import { BACKUP_LOG } from "./backup-log.ts";
import { BUCKET_CREATION } from "./bucket-creation.ts";
import { CUTS } from "./cuts.ts";
import { DELETES } from "./deletes.ts";
import { FAILURE_MODEL } from "./failure-model.ts";
import { FEED } from "./feed.ts";
import { GOING_BACK } from "./going-back.ts";
import { LINEARIZABLE_ROUNDS } from "./linearizable-rounds.ts";
import type { Mutation } from "./mutation.ts";
import { REGIONS } from "./regions.ts";
import { RING_CHANGES } from "./ring-changes.ts";
import { TRANSACTIONS } from "./transactions.ts";

/** All planted bugs. Each name begins with the page of the manual that has the rule. */
export const MUTATIONS: readonly Mutation[] = Object.entries({
  "failure-model": FAILURE_MODEL,
  "linearizable-rounds": LINEARIZABLE_ROUNDS,
  transactions: TRANSACTIONS,
  "bucket-creation": BUCKET_CREATION,
  "ring-changes": RING_CHANGES,
  regions: REGIONS,
  feed: FEED,
  "backup-log": BACKUP_LOG,
  "going-back": GOING_BACK,
  cuts: CUTS,
  deletes: DELETES,
}).flatMap(([page, bugs]) => bugs.map((bug) => ({ ...bug, name: `${page}, ${bug.name}` })));
