export { ADDRESS_FORM, type Address, formatAddress, parseAddress } from "./address.ts";
export { AssertionError, assert, assertNever } from "./assert.ts";
export { ByteReader, ByteWriter, CodecError } from "./byte-codec.ts";
export { bytesEqual, compareBytes, fromHex, toHex } from "./bytes.ts";
export { Capacity } from "./capacity.ts";
export { CLOCK_DIFFERENCE_MS_MAX, type Clock, sleep, type Timer, type Timers } from "./clock.ts";
export { cutBytes } from "./cut-bytes.ts";
export { type Identity, identityInWords, identityOfUris, urisOfIdentity } from "./identity.ts";
export { inLanes } from "./in-lanes.ts";
export { isNodeId, listNodeIds, type NodeId, type NodeIdList, nodeIdsIn } from "./node-id.ts";
export {
  below,
  fraction,
  pick,
  type Random,
  randomBytes,
  SeededRandom,
  shuffle,
} from "./random.ts";
export { RecentPeak } from "./recent-peak.ts";
export type { RowKey } from "./row-key.ts";
export { surplusKeys } from "./surplus-keys.ts";
export { systemClock, systemTimers } from "./system-clock.ts";
export { systemRandom } from "./system-random.ts";
export { compareTokens, type Token, xxh64 } from "./token.ts";
export { decodeUtf8, encodeUtf8, isWellFormed } from "./utf8.ts";
