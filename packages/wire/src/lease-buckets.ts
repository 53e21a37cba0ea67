/** The linearizable buckets whose values are leases. A read of one tells its age: see `GetResponse.ageMs`. */
export const LEASE_BUCKETS = { locks: "locks", elections: "elections" } as const;
