import { LINK_LIMITS, SERVER_LIMITS } from "@coterie/peer-session";

/**
 * The most bytes of a row's versions, or of a client's values, in one message. It is the limit of sessions less some
 * room for the key, clocks and other fields. Concurrent writers can leave more than this side by side, for example on
 * two sides of a network partition. So larger sets travel in parts, and only a single value has to fit.
 */
export const ROOM_BYTES =
  Math.min(LINK_LIMITS.callBytesMax, SERVER_LIMITS.replyBytesMax) - 64 * 1024;

/**
 * The largest `valueBytesMax` that a node accepts. Clients of every language must be able to receive it: see the limit
 * that `KvService` asks them to set.
 */
export const VALUE_BYTES_LARGEST = 4 << 20;
