// For the other packages of Coterie. These names may change in any release.
export { contentFlags, readContent, writeContent } from "./content-codec.ts";
export { readBareContext, writeBareContext } from "./context-token.ts";
export { covers } from "./covers.ts";
export { withoutExpiredValues } from "./expired-values.ts";
export { hasLiveValue, hasValue } from "./has-value.ts";
export { mergeEncoded } from "./merge-encoded.ts";
export { mintContent } from "./mint.ts";
export { touch } from "./touch.ts";
export { dotOfWrite } from "./version.ts";
