/** The linearizable buckets whose values are leases. A read of one tells its age: see `GetResponse.ageMs`. */
export const LEASE_BUCKETS = { locks: "locks", elections: "elections" } as const;

/** The key with the queue of a lock or an election is its name after this prefix. */
export const QUEUE_PREFIX = ".waiters/";

export function isLeaseBucket(name: string): boolean {
  return name === LEASE_BUCKETS.locks || name === LEASE_BUCKETS.elections;
}
