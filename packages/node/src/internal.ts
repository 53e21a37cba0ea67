// For other packages of Coterie. These names may change in any release.
export { Tick } from "@coterie/peer-session/internal";
export { withinTime } from "./background/within-time.ts";
export { serveOperation } from "./operations/operations.ts";
export { checkStart } from "./start/check-start.ts";
