export { CoterieSessionStore, type CoterieSessionStoreOptions } from "./coterie-session-store.ts";
