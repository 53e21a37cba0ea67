// For the other packages of Coterie. These names may change in any release.

export { readActor, writeActor } from "./actor.ts";
export { compareDots } from "./dot.ts";
export { nextOwnDot } from "./own-dots.ts";
