// For the other packages of Coterie. These names may change in any release.
export { nextOwnDot } from "./own-dots.ts";
