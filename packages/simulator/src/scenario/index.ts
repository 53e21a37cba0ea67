// What runs in a browser as well: no module here needs Node.
export { SdkProcess } from "../clients/sdk-process.ts";
export { checkRegisters, type KeyedOperation } from "../linearizability/register.ts";
export type { Message, MessageWork } from "../recording/messages.ts";
export { Scenario, type ScenarioOptions } from "./scenario.ts";
export { ScenarioClient, type Told, type ToldValues } from "./scenario-client.ts";
export type { StoredKey, StoredVersion } from "./stored-key.ts";
export type { StoredTree } from "./stored-tree.ts";
