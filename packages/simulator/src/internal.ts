// For Coterie's own packages. These names may change in any release.
export { CounterLoad } from "./clients/counter-load.ts";
export { LinearizableLoad } from "./clients/linearizable-load.ts";
export { RecordedClient } from "./clients/recorded-client.ts";
export { SdkProcess } from "./clients/sdk-process.ts";
export { whyNoRegions } from "./faults/region-plan.ts";
export { SWITCHES } from "./simulation-report.ts";
