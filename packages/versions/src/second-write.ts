/**
 * An ordinary write that a node has received goes to a second node no sooner than this, however late the first one is.
 * Replicas rely on it: they take an attempt that is much younger for the only one, and let it replace what the row has
 * (docs/decisions/0027).
 */
export const SECOND_WRITE_MS = 250;
