import { RELEASE_OF_LEVEL } from "@coterie/core";

/** The newest feature level that this version knows. A cluster uses a level only when all its nodes know it. */
export const FEATURE_LEVEL = RELEASE_OF_LEVEL.length;
