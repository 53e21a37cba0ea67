// What a named consumer keeps in the bucket of the locks. The SDK writes it, nodes read it for operators, and
// `coterie consumer` changes it. Keys, groups and prefixes are in hexadecimal digits, and times are the cluster's.

/** This group has a key for each consumer, named like its lock. So nodes find consumers without a scan. */
export const CONSUMERS_GROUP = "consumers";
export const CONSUMER_LOCK_PREFIX = "consumer/";
/** The key of a consumer's position is that of its lock, with this end. */
export const POSITION_SUFFIX = ":place";

export interface ConsumerId {
  readonly bucket: string;
  readonly name: string;
  readonly group?: string | undefined;
}

export function lockOfConsumer({ bucket, name, group }: ConsumerId): string {
  return `${CONSUMER_LOCK_PREFIX}${bucket}/${name}${group ? `/${group}` : ""}`;
}

export function consumerOfLock(lock: string): ConsumerId | undefined {
  const [, bucket, name, group] =
    /^consumer\/([\w.-]{1,64})\/([\w.-]{1,64})(?:\/((?:[\da-f]{2}){1,1024}))?$/.exec(lock) ?? [];
  return bucket && name ? { bucket, name, group } : undefined;
}

export type SavedKey = readonly [key: string, group?: string];

/** How far a consumer has come. */
export interface ConsumerPosition {
  /** A restore brings positions to a cluster that does not know their cursors. The consumer then begins again. */
  readonly clusterId: string;
  readonly cursor: string;
  /** Until the existing keys are handled: the last one that is, and when the listing began. */
  readonly listing?: {
    readonly lastKey?: string | undefined;
    readonly lastGroup?: string | undefined;
    /** The last key that a release up to 0.9.0 has handled, in the order of tokens. */
    readonly after?: string | undefined;
    readonly afterGroup?: string | undefined;
    readonly sinceMs?: number | undefined;
    readonly task?: ConsumerTask | undefined;
  };
  /** What is left of the page after `cursor`, and the cursor after that page. `keys` is absent if they are too long. */
  readonly rest?: { readonly cursor: string; readonly keys?: readonly SavedKey[] | undefined };
  /** Use `taskOf` and `withTask`. */
  readonly task?: ConsumerTask | undefined;
  /** Keys without this prefix were passed over. */
  readonly prefix?: string | undefined;
  /** The token of the tenure that has saved this. The last save of a tenure has none, so a crash leaves it behind. */
  readonly token?: number | undefined;
}

/** The key that a consumer has begun and not finished. */
export interface ConsumerTask {
  /** Absent for the call of `onBegin`. */
  readonly key?: SavedKey | undefined;
  readonly sinceMs: number;
  /** The calls of the handler that have begun. */
  readonly attempts: number;
  /** Why the last one has failed. */
  readonly error?: string | undefined;
  /** An operator has given the key up in the state with this `timestampOf`. Any other state is still handled. */
  readonly skip?: string;
}

export function timestampOf(siblings: readonly { readonly writtenAtMs: number }[]): string {
  return JSON.stringify(siblings.map(({ writtenAtMs }) => writtenAtMs).sort());
}

/** It belongs to no cluster, so its consumer begins with all existing keys. */
export const POSITION_AT_START: ConsumerPosition = { clusterId: "", cursor: "" };

export function taskOf(position: ConsumerPosition): ConsumerTask | undefined {
  return (position.listing ?? position).task;
}

/** The task stands in the part that release 0.6.0 replaces when it gets further. So it never outlives its key. */
export function withTask(
  position: ConsumerPosition,
  task: ConsumerTask | undefined,
): ConsumerPosition {
  return position.listing
    ? { ...position, listing: { ...position.listing, task } }
    : { ...position, task };
}
