import { backup } from "./backup/backup.ts";
import { bookmarks } from "./bookmark-users.ts";
import { cells } from "./cell-clients.ts";
import { crowds } from "./crowds/crowds.ts";
import { feed } from "./feed/feed-load.ts";
import { consumers } from "./feed/named-consumers.ts";
import { indexes } from "./indexes/indexes.ts";
import { largeValues } from "./large-values.ts";
import { lastWrites, lwwUpdates, writeOrder } from "./last-writes.ts";
import { lateCopies } from "./late-copies.ts";
import { lifecycle } from "./lifecycle/lifecycle.ts";
import { linearizable } from "./linearizable-clients.ts";
import { listings } from "./listing-clients.ts";
import { pages } from "./pages.ts";
import { ranges } from "./range-clients.ts";
import { sdk } from "./sdk-clients.ts";
import { transactions } from "./transactions/transactions.ts";
import { types } from "./typed-keys.ts";
import { watches } from "./watchers.ts";
import type { OptionalWorkload } from "./workload.ts";
import { wrongClocks } from "./wrong-clocks.ts";

/** All workloads, in the order in which they begin. Options, flags and the replay command follow from this table. */
export const WORKLOADS = {
  lastWrites,
  sdk,
  ranges,
  feed,
  bookmarks,
  watches,
  types,
  lifecycle,
  writeOrder,
  linearizable,
  transactions,
  wrongClocks,
  cells,
  backup,
  indexes,
  consumers,
  lateCopies,
  largeValues,
  crowds,
  lwwUpdates,
  pages,
  listings,
} as const;

type Workloads = typeof WORKLOADS;

/** Each of these options adds the clients of one workload. `coterie simulate --help` describes them. */
export type WorkloadOptions = {
  [Name in keyof Workloads as Workloads[Name] extends OptionalWorkload ? Name : never]?: boolean;
};
