// For the other packages of Coterie. These names may change in any release.
export { TransientMap } from "./transient-map.ts";
