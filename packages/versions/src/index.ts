export {
  type Causality,
  causalityOf,
  decodeCausality,
  decodeCausalityOf,
  encodeCausality,
  subsumes,
} from "./causality.ts";
export {
  type CausalContext,
  type DecodedContext,
  decodeContextToken,
  encodeContextToken,
  followInContextToken,
  hasLaterStamp,
  joinContextTokens,
  readContextToken,
} from "./context-token.ts";
export { isBehind, isOutdated, type Minted, type OwnedRow } from "./deprecated.ts";
export {
  commonEra,
  type Era,
  FIRST_ERA,
  hasMissedRound,
  predatesClosedRound,
  type RoundNumber,
} from "./era.ts";
export { foldClock, isFoldOf } from "./fold.ts";
export { FOLLOWS_MAX, followedBy } from "./follows.ts";
export { type LoneClock, loneClockOf } from "./lone-clock.ts";
export { type LoneVersion, loneVersionOf } from "./lone-version.ts";
export {
  changedAtMs,
  EMPTY_VERSIONS,
  findOperation,
  highestStamp,
  mergeVersions,
} from "./merge.ts";
export {
  claimsFuture,
  type MintedSet,
  type MintRequest,
  mint,
  type RowToMint,
  seenByRepeat,
  versionOf,
} from "./mint.ts";
export { isOperationAt } from "./operation-id.ts";
export { type Outline, outlineOf } from "./outline.ts";
export { JoinedParts, partOfVersions, type VersionsPart } from "./part.ts";
export { type Concern, PartlyDecoded } from "./partly-decoded.ts";
export { RepeatedOperations } from "./repeated-operations.ts";
export { joinSeen, type Seen } from "./seen.ts";
export {
  type Encoding,
  isLive,
  live,
  type Mode,
  timeOfWrite,
  type ValueEncoding,
  type Version,
  type VersionSet,
  type WriteContent,
} from "./version.ts";
export {
  decodeVersions,
  encodeVersions,
  type Operations,
  operationsOf,
} from "./version-codec.ts";
