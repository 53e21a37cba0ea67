// For other packages of Coterie. These names may change in any release.
export { Tick } from "@coterie/peer-session/internal";
export { withinTime } from "./local/background/within-time.ts";
export { serveOperation } from "./api/dispatch/operations.ts";
export { checkStart } from "./cluster/start/check-start.ts";
