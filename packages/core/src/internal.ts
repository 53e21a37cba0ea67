// For the other packages of Coterie. These names may change in any release.
export { Backoff, backoffMs } from "./backoff.ts";
export { decodeOrUndefined, readList } from "./byte-codec.ts";
export { ByteWindow, type CallInWindow, expectedReplyBytes } from "./byte-window.ts";
export {
  checkOptions,
  OPTION,
  type OptionRules,
  optionsFor,
  warnOfLikelyNames,
  withTypes,
} from "./check-options.ts";
export { dateOfId, newDatedId } from "./dated-id.ts";
export { durationMsOf, durationToText } from "./duration.ts";
export { epochWarning, LAST_EPOCH } from "./epoch-limit.ts";
export { LEVEL_OF, RELEASE_OF_LEVEL } from "./feature-levels.ts";
export { fieldAt } from "./field-path.ts";
export { namesMoment, sortableMoment } from "./iso-moment.ts";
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
export { isNodeName, NODE_NAME_FORM } from "./node-id.ts";
export { groupByReason, nodesInWords } from "./nodes-in-words.ts";
export {
  hasDecimals,
  integerOf,
  isDecimal,
  keepsItsValue,
  whyRounded,
  withNumbersAsText,
} from "./rounded-numbers.ts";
export { shareInstances } from "./share-instances.ts";
export {
  SORTABLE_DIGITS,
  SORTABLE_END,
  sortableDecimal,
  sortableNumber,
  sortableText,
} from "./sortable-parts.ts";
export { systemWarning, warnOnce } from "./system-warning.ts";
export { xxh64Between } from "./token.ts";
export { TRAFFIC } from "./traffic-limits.ts";
export { TransientMap } from "./transient-map.ts";
