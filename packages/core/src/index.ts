export { ADDRESS_FORM, type Address, formatAddress, parseAddress } from "./address.ts";
export { AssertionError, assert, assertNever } from "./assert.ts";
export { Backoff, backoffMs } from "./backoff.ts";
export { ByteReader, ByteWriter, CodecError, decodeOrUndefined, readList } from "./byte-codec.ts";
export { ByteWindow, type CallInWindow, expectedReplyBytes } from "./byte-window.ts";
export { bytesEqual, compareBytes, fromHex, toHex } from "./bytes.ts";
export {
  checkOptions,
  OPTION,
  type OptionRules,
  optionsFor,
  warnOfLikelyNames,
} from "./check-options.ts";
export { CLOCK_DIFFERENCE_MS_MAX, type Clock, sleep, type Timer, type Timers } from "./clock.ts";
export { cutBytes } from "./cut-bytes.ts";
export { dateOfId, newDatedId } from "./dated-id.ts";
export { durationMsOf, durationToText } from "./duration.ts";
export { epochWarning, LAST_EPOCH } from "./epoch-limit.ts";
export { LEVEL_OF, LOWEST_RUNNING_LEVEL, RELEASE_OF_LEVEL } from "./feature-levels.ts";
export { COMBINATIONS_MAX, type FieldTuples, fieldAt, tuplesAt } from "./field-path.ts";
export { type Identity, identityInWords, identityOfUris, urisOfIdentity } from "./identity.ts";
export { inLanes } from "./in-lanes.ts";
export { momentMsOf, namesMoment, sortableMoment, timeToText } from "./iso-moment.ts";
export { checkJsonDepth, VALUE_DEPTH_MAX } from "./json-depth.ts";
export {
  hasMethods,
  isRestored,
  type JsonLoss,
  jsonLosses,
  losslessJson,
  pathToText,
  withSortedFields,
} from "./json-loss.ts";
export { whyNotJson } from "./json-syntax.ts";
export {
  isNodeId,
  isNodeName,
  listNodeIds,
  NODE_NAME_FORM,
  type NodeId,
  type NodeIdList,
  nodeIdsIn,
} from "./node-id.ts";
export { groupByReason, nodesInWords } from "./nodes-in-words.ts";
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
export {
  hasDecimals,
  integerOf,
  isDecimal,
  isJsonScalar,
  keepsItsValue,
  whyRounded,
  withNumbersAsText,
} from "./rounded-numbers.ts";
export type { RowKey } from "./row-key.ts";
export { shareInstances } from "./share-instances.ts";
export {
  SORTABLE_DIGITS,
  SORTABLE_END,
  sortableDecimal,
  sortableNumber,
  sortableText,
} from "./sortable-parts.ts";
export { surplusKeys } from "./surplus-keys.ts";
export { systemClock, systemTimers } from "./system-clock.ts";
export { systemRandom } from "./system-random.ts";
export { systemWarning, warnOnce } from "./system-warning.ts";
export { compareTokens, type Token, xxh64, xxh64Between } from "./token.ts";
export { TRAFFIC } from "./traffic-limits.ts";
export { TransientMap } from "./transient-map.ts";
export { decodeUtf8, encodeUtf8, isWellFormed } from "./utf8.ts";
