// For the other packages of Coterie. These names may change in any release.
export { whyNoClusterRing } from "./cluster-ring.ts";
export { ownersIn, regionsOf } from "./owner.ts";
