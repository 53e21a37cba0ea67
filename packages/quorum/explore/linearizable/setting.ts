/** What may happen in a search. */
export interface Setting {
  /** How many changes each of the two coordinators makes. */
  readonly changesOf: readonly [number, number];
  /** How many rounds a coordinator may begin for one change. Default 1. */
  readonly rounds?: number;
  readonly reads?: number;
  /** Disks that are lost. */
  readonly losses?: number;
  /** An old copy may take the place of a lost disk. */
  readonly restores?: boolean;
  /** An operator accepts the loss: replicas that recover may also read from one another. */
  readonly acceptsLoss?: boolean;
  /** Epoch steps that nobody needs for a recovery. */
  readonly steps?: number;
  /** The ring may change from A, B, C to B, C, D. */
  readonly changes?: boolean;
  readonly epochsMax?: number;
  /** Replicas repair one another. */
  readonly repairs?: boolean;
  /** A deleted key may be dropped. */
  readonly drops?: boolean;

  // Rules that are no function of their own, taken away:
  /** Rule 2: a coordinator uses the promise that came with its last proposal in a later epoch, too. */
  readonly keepsOldPromises?: boolean;
  /** Rule 4: a promise is answered before it is durable. */
  readonly forgetsPromises?: boolean;
  /** Rule 5: a node that lost its disk votes from the epoch on that another node tells it, plus one. */
  readonly takesEpochOfOthers?: boolean;
  /** Rule 5: an accepted loss ends a recovery at once. */
  readonly endsAtOnce?: boolean;
  /** Rule 6: the sources of a recovery need not be read in one epoch. */
  readonly readsInAnyEpoch?: boolean;
  /** Rule 6: a recovery keeps what only an old copy of the disk has. */
  readonly keepsOldCopies?: boolean;
  /** Rule 6: a recovery keeps an old proposal that is higher than those of all its sources. */
  readonly keepsNewerCopies?: boolean;
  /** Rule 9: a majority is enough to drop a deleted key. */
  readonly dropsByMajority?: boolean;

  /** The first events. The search begins after them. */
  readonly already?: readonly string[];
}
