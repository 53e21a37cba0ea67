export { copyMessage } from "./testing/copy-message.ts";
export { MemoryNetwork } from "./testing/memory-network.ts";
export type { CarriedFrame } from "./testing/memory-pipe.ts";
export { type TransportHarness, transportContract } from "./testing/transport-contract.ts";
