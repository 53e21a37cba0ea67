export { PROTOCOL_VERSION } from "@coterie/wire";

/** The version of this program. */
export const VERSION = "0.11.0";
