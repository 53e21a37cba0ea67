// For the other packages of Coterie. These names may change in any release.

export { ascend, itemDifferences } from "./item-difference.ts";
export type { Slice, SliceRequest } from "./slice.ts";
export { sameDigest } from "./sum.ts";
export { type Bytes, decoded, type Send } from "./transport.ts";
export type { TreeId } from "./tree-id.ts";
